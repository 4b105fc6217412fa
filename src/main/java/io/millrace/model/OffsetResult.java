package io.millrace.model;

/**
 * The result of an offset lookup in one partition.
 *
 * @param offset -1 if no record is new enough
 * @param timestampMs the record's timestamp, -1 if there is none or the lookup was not by time
 * @param leaderEpoch the record's epoch; for earliest, latest and no record the leader's; for the
 *     end of an epoch the epoch that was found; -1 if unknown
 * @param logStartOffset the partition's first offset now
 * @param highWatermark the partition's high watermark now; its last stable offset if a reader of
 *     committed records found no record that is new enough
 */
public record OffsetResult(
    ErrorCode error,
    String reason,
    long offset,
    long timestampMs,
    int leaderEpoch,
    long logStartOffset,
    long highWatermark) {
  public static OffsetResult failed(ErrorCode error, String reason) {
    return new OffsetResult(error, reason, -1, -1, -1, -1, -1);
  }
}
