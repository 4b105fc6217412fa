package io.millrace.model;

/**
 * The status of a replica's key index.
 *
 * @param keys how many it has; 0 if it is full
 * @param droppedKeys how many it had when it became full; otherwise 0
 * @param unreadRecords how many offsets it has yet to read until it is built
 */
public record KeyIndexStatus(State state, long keys, long droppedKeys, long unreadRecords) {
  /** The states of an index. */
  public enum State {
    /** It reads the records that the log had when the index began. */
    BUILDING,
    READY,
    /** It could not grow, and has released its memory. */
    FULL
  }
}
