package io.millrace.endpoint.session.read;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.Subscribe;

/**
 * The options of a stream.
 *
 * @param onSlow what a client gets that does not keep up
 * @param whenOutOfRange what to do if the position is not in the log
 * @param selfGranting whether the server renews the credit as it is used
 */
public record StreamOptions(OnSlow onSlow, OutOfRange whenOutOfRange, boolean selfGranting) {
  enum OnSlow {
    WAIT,
    SKIP,
    /** Only the latest record of each key, for a table. */
    LATEST
  }

  enum OutOfRange {
    EARLIEST,
    LATEST,
    /** The oldest record after a deletion, and the end for a position beyond it. */
    NEAREST,
    ERROR
  }

  /**
   * @throws StreamException INVALID_REQUEST for a word that is not known
   */
  public static StreamOptions of(Subscribe message, boolean selfGranting) {
    OnSlow onSlow =
        switch (message.getOnSlow()) {
          case "wait" -> OnSlow.WAIT;
          case "skip" -> OnSlow.SKIP;
          case "latest" -> OnSlow.LATEST;
          default -> throw invalid("onSlow", message.getOnSlow(), "wait, skip or latest");
        };
    OutOfRange outOfRange =
        switch (message.getOnOutOfRange()) {
          case "earliest" -> OutOfRange.EARLIEST;
          case "latest" -> OutOfRange.LATEST;
          case "nearest" -> OutOfRange.NEAREST;
          case "error" -> OutOfRange.ERROR;
          default ->
              throw invalid(
                  "onOutOfRange", message.getOnOutOfRange(), "earliest, latest, nearest or error");
        };
    return new StreamOptions(onSlow, outOfRange, selfGranting);
  }

  boolean skipWhenSlow() {
    return onSlow == OnSlow.SKIP;
  }

  /** Whether it leaves out outdated records, which only a table can. */
  public boolean keepsLatest() {
    return onSlow == OnSlow.LATEST;
  }

  private static StreamException invalid(String field, String value, String expected) {
    String shown = value.length() > 40 ? value.substring(0, 40) + "..." : value;
    return new StreamException(
        ErrorCode.INVALID_REQUEST, field + " is '" + shown + "', expected " + expected);
  }
}
