package io.millrace.model.status;

import java.util.Optional;

/**
 * The status of a replica's key index.
 *
 * @param keys how many it has; a key that was written again may count more than once
 * @param fileBytes the size of its files
 * @param unreadRecords how many offsets it has yet to read until it is built
 * @param unreadBatch the last batch of the log that it could not read
 * @param writeFailure why it cannot write its files
 */
public record KeyIndexStatus(
    State state,
    long keys,
    long fileBytes,
    long unreadRecords,
    Optional<UnreadBatch> unreadBatch,
    Optional<String> writeFailure) {
  /** A batch whose keys are unknown, so that only later records are known to be the latest. */
  public record UnreadBatch(long baseOffset, long nextOffset, String cause) {}

  /** The states of an index. */
  public enum State {
    /** It loads its files, and reads the other records that the log had when the index began. */
    BUILDING,
    READY,
    /** It cannot write its files, and has no memory for more keys. */
    FULL
  }
}
