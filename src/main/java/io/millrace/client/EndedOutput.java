package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/** The cause of an OUTPUT_ENDED, by which a worker tells its job's output from any other. */
final class EndedOutput extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String key;

  private EndedOutput(String key) {
    super("the output's key is '" + key + "'", null, false, false);
    this.key = key;
  }

  /** The failure of a request about this key, with such a cause if it is OUTPUT_ENDED. */
  static StreamException attach(String key, StreamException failure) {
    return failure.code() == ErrorCode.OUTPUT_ENDED
        ? new StreamException(
            failure.code(), String.valueOf(failure.getMessage()), new EndedOutput(key))
        : failure;
  }

  boolean isOf(QueueRecord job) {
    return key.equals(job.record().keyText());
  }
}
