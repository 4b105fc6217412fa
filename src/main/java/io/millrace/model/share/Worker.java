package io.millrace.model.share;

/**
 * A worker of a queue, which owns the locks on the records that it gets.
 *
 * @param connectionId tells the connections of a Kafka client apart, so that the end of one frees
 *     only its own locks. A native worker has one connection, and sends the number of its fetch, or
 *     else 0.
 */
public record Worker(String groupId, String memberId, long connectionId) {
  /** The same native worker in one of its fetches. */
  public Worker inFetch(long number) {
    return new Worker(groupId, memberId, number);
  }
}
