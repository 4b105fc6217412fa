package io.millrace.model;

import java.util.Locale;

/** The place from which the records of a topic are restored. */
public enum RestoreSource {
  /** The server chooses. */
  AUTO,
  /** The trash and the logs of the nodes. */
  TRASH,
  /** A backup in the object store. */
  STORE;

  /**
   * @throws StreamException INVALID_REQUEST unless the text is that of a source
   */
  public static RestoreSource parse(String text) {
    for (RestoreSource source : values()) {
      if (source.toString().equals(text)) {
        return source;
      }
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST,
        "cannot restore from '" + text + "', expected auto, trash or store");
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
