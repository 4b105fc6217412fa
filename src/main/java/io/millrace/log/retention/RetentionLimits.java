package io.millrace.log.retention;

/**
 * The retention settings of a topic, per partition.
 *
 * @param retentionMs retention.ms, -1 for no limit
 * @param retentionBytes retention.bytes, -1 without bound
 * @param queueRetentionMs queue.retention.ms, which holds for the records that queues need
 * @param neededOffset the first offset that a queue may need
 */
public record RetentionLimits(
    long retentionMs, long retentionBytes, long queueRetentionMs, long neededOffset) {
  /** Limits that wait for no queue. */
  public RetentionLimits(long retentionMs, long retentionBytes) {
    this(retentionMs, retentionBytes, 0, 0);
  }

  /** The age from which the records that end at an offset are deleted, if age has a limit. */
  public long maxAgeMs(long nextOffset) {
    return nextOffset > neededOffset ? Math.max(retentionMs, queueRetentionMs) : retentionMs;
  }
}
