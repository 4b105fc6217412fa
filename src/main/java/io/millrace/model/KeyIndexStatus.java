package io.millrace.model;

import java.util.Optional;

/**
 * The status of a replica's key index.
 *
 * @param keys how many it has; 0 if it is full
 * @param droppedKeys how many it had when it became full; otherwise 0
 * @param unreadRecords how many offsets it has yet to read until it is built
 * @param unreadBatch the last batch of the log that it could not read
 */
public record KeyIndexStatus(
    State state,
    long keys,
    long droppedKeys,
    long unreadRecords,
    Optional<UnreadBatch> unreadBatch) {
  /** A batch whose keys are unknown, so that only later records are known to be the latest. */
  public record UnreadBatch(long baseOffset, long nextOffset, String cause) {}

  /** The states of an index. */
  public enum State {
    /** It reads the records that the log had when the index began. */
    BUILDING,
    READY,
    /** It could not grow, and has released its memory. */
    FULL
  }
}
