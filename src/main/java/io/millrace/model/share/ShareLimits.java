package io.millrace.model.share;

/**
 * The limits of one fetch from a queue.
 *
 * @param maxRecords 0 to take none, and only to wait until there are some
 * @param maxBytes of the batches; the first may be larger
 * @param wholeBatches whether the last batch is taken whole, even beyond the limit of records
 *     (KIP-1206)
 * @param rangeSize the number of records from which a range of acquired ones ends with its batch
 * @param startsAtEarliest whether a queue that is new in a partition begins at its start, whatever
 *     {@code share.auto.offset.reset} says
 */
public record ShareLimits(
    int maxRecords,
    int maxBytes,
    boolean wholeBatches,
    int rangeSize,
    boolean startsAtEarliest,
    Hand hand) {
  /** The limits of a request that takes nothing. */
  public static final ShareLimits NONE = of(0, 0);

  /** The limits of a fetch by Kafka's rules. */
  public ShareLimits(
      int maxRecords, int maxBytes, boolean wholeBatches, int rangeSize, boolean startsAtEarliest) {
    this(maxRecords, maxBytes, wholeBatches, rangeSize, startsAtEarliest, Hand.UNKNOWN);
  }

  /** At most so many records. */
  public static ShareLimits of(int maxRecords, int maxBytes) {
    return new ShareLimits(maxRecords, maxBytes, false, Integer.MAX_VALUE, false);
  }

  public ShareLimits withAtMost(int records, int bytes) {
    return new ShareLimits(
        Math.min(maxRecords, records),
        Math.min(maxBytes, bytes),
        wholeBatches,
        rangeSize,
        startsAtEarliest,
        hand);
  }
}
