package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/** The user that a client is logged in as. Users of all endpoints share one namespace. */
public record Principal(String name) {
  /** A client that has not logged in. */
  public static final Principal ANONYMOUS = new Principal("ANONYMOUS");

  /** In ACLs: every client, logged in or not. */
  public static final Principal EVERYONE = new Principal("*");

  private static final String TYPE = "User:";

  /**
   * Reads the form that {@link #toString} writes.
   *
   * @throws StreamException INVALID_REQUEST if the text is of another form
   */
  public static Principal parse(String text) {
    if (!text.startsWith(TYPE) || text.length() == TYPE.length()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the principal is '" + text + "', expected User:NAME");
    }
    return new Principal(text.substring(TYPE.length()));
  }

  /** Reads a name that may have {@code User:} before it. */
  public static Principal typed(String text) {
    return text.startsWith(TYPE) ? parse(text) : new Principal(text);
  }

  /** In the form that ACLs use: {@code User:name}. */
  @Override
  public String toString() {
    return TYPE + name;
  }
}
