package io.millrace.protocol.stream;

/**
 * The limits on the memory that decoding one message may use. The transport has already limited the
 * size of the frame; these limit how much a frame of that size can expand.
 *
 * @param maxItems array and map entries in one message, summed; an entry of few bytes becomes an
 *     object of many
 * @param maxDepth how deep JSON may be nested
 */
public record DecodeLimits(int maxItems, int maxDepth) {
  /** 65,536 entries, 64 levels. */
  public static final DecodeLimits DEFAULT = new DecodeLimits(1 << 16, 64);

  /** The most records that the items of one acknowledge may cover. */
  public static final int MAX_ACKNOWLEDGED_RECORDS = 10_000;

  /** The most lost streams that one subscribeWorker may name. */
  public static final int MAX_LOST_STREAMS = 4;

  public DecodeLimits {
    if (maxItems < 1 || maxDepth < 1) {
      throw new IllegalArgumentException("limits are " + maxItems + ", " + maxDepth);
    }
  }
}
