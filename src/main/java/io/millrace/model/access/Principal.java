package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * The user that a client is logged in as, or a group that its token names. Users of all endpoints
 * share one namespace.
 *
 * @param name that of a group begins with {@code Group:}
 */
public record Principal(String name) {
  /** A client that has not logged in. */
  public static final Principal ANONYMOUS = new Principal("ANONYMOUS");

  /** In ACLs: every client, logged in or not. */
  public static final Principal EVERYONE = new Principal("*");

  private static final String TYPE = "User:";
  private static final String GROUP = "Group:";

  /** The group of this name. */
  public static Principal group(String name) {
    return new Principal(GROUP + name);
  }

  public boolean isGroup() {
    return name.startsWith(GROUP);
  }

  /**
   * Reads the form that {@link #toString} writes.
   *
   * @throws StreamException INVALID_REQUEST if the text is of another form
   */
  public static Principal parse(String text) {
    Principal read = new Principal(text.startsWith(TYPE) ? text.substring(TYPE.length()) : text);
    if (read.name.isEmpty() || !read.toString().equals(text)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the principal is '" + text + "', expected User:NAME or Group:NAME");
    }
    return read;
  }

  /** Reads a name that may have {@code User:} before it. */
  public static Principal typed(String text) {
    return text.startsWith(TYPE) ? parse(text) : new Principal(text);
  }

  /** In the form that ACLs use: {@code User:name} or {@code Group:name}. */
  @Override
  public String toString() {
    return isGroup() ? name : TYPE + name;
  }
}
