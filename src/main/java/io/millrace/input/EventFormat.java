package io.millrace.input;

/** The way in which a text is divided into events. */
public enum EventFormat {
  /** One array of events, or objects one after the other, in any layout. */
  JSON,
  /** One JSON value in each line. */
  NDJSON,
  /** Any bytes in each line. */
  LINES;

  /**
   * The name of an event in a message.
   *
   * @param index from 0
   */
  public String place(int index, int line) {
    return this == JSON ? "event %s (line %s)".formatted(index + 1, line) : "line " + line;
  }
}
