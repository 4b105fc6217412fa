package io.millrace.model.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * The error of a group request, or of one entry in it.
 *
 * @param code {@link ErrorCode#NONE} on success
 * @param reason what was wrong, what was expected and what to do; empty on success
 */
public record GroupError(ErrorCode code, String reason) {
  public static final GroupError NONE = new GroupError(ErrorCode.NONE, "");

  /** The error with its standard message. */
  public static GroupError of(ErrorCode code) {
    return code == ErrorCode.NONE ? NONE : new GroupError(code, code.sentence());
  }

  public boolean isError() {
    return code != ErrorCode.NONE;
  }

  /** Throws this as a {@link StreamException} if it is an error. */
  public void requireNone() {
    if (isError()) {
      throw new StreamException(code, reason);
    }
  }
}
