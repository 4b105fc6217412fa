package io.millrace.model;

import java.util.Locale;

/**
 * The state of an output.
 *
 * <pre>
 *   none, OPEN, FAILED -- opening --> OPEN
 *   OPEN -- its writer --> FINISHED, FAILED
 *   none, OPEN -- cancel --> CANCELLED
 *   none, OPEN -- dead letter --> FAILED
 * </pre>
 */
public enum OutputState {
  OPEN,
  FINISHED,
  FAILED,
  CANCELLED,

  /** Retention or an erasure has removed it, or it was not opened in time. It is never stored. */
  EXPIRED;

  private final String text = name().toLowerCase(Locale.ROOT);

  /** Its name in headers and messages. */
  public String text() {
    return text;
  }

  /**
   * The state with this name.
   *
   * @throws StreamException INVALID_REQUEST if there is none
   */
  public static OutputState of(String text) {
    for (OutputState state : values()) {
      if (state.text.equals(text)) {
        return state;
      }
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST, "unknown state of an output, expected open, finished or failed");
  }
}
