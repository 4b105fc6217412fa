package io.millrace.log;

/** A read from disk that has not run yet. */
@FunctionalInterface
public interface ColdRead extends LogTask<ReadOutcome> {

  /**
   * The same read for a caller that would drop some of its batches. A read that costs little may
   * ignore these bounds.
   *
   * @param roomBytes a larger first batch is not read, and the outcome is {@link
   *     ReadOutcome.Nothing}
   * @param lastOffset no batch after the one with this offset is read
   */
  default ColdRead within(int roomBytes, long lastOffset) {
    return this;
  }
}
