package io.millrace.log.directory;

/**
 * The checkpoint of one partition: offsets that recovery after a restart relies on.
 *
 * @param recoveryPoint all records below it were on stable storage; those from it on are checked
 *     after an unclean stop
 * @param highWatermark records below it were committed
 * @param logStartOffset the first offset that readers may see
 */
public record PartitionCheckpoint(long recoveryPoint, long highWatermark, long logStartOffset) {
  /** The checkpoint of a partition that has none: its whole log is checked. */
  public static final PartitionCheckpoint NONE = new PartitionCheckpoint(0, 0, 0);

  public PartitionCheckpoint {
    if (recoveryPoint < 0 || highWatermark < 0 || logStartOffset < 0) {
      throw new IllegalArgumentException(
          "negative offset: recovery point %s, high watermark %s, log start offset %s"
              .formatted(recoveryPoint, highWatermark, logStartOffset));
    }
  }

  /**
   * The checkpoint by which to report and export the files of a closed log. A log that starts over
   * is checkpointed as empty at its new start first, which would hide the records that it still
   * has. Never open a log with the result: its start must not go back.
   *
   * @param firstOffset the base offset of the first segment
   * @param endOffset the offset after the last whole batch
   */
  public PartitionCheckpoint covering(long firstOffset, long endOffset) {
    boolean isEmpty = Math.max(recoveryPoint, highWatermark) <= logStartOffset;
    return isEmpty && firstOffset < endOffset && endOffset < logStartOffset
        ? new PartitionCheckpoint(endOffset, firstOffset, firstOffset)
        : this;
  }
}
