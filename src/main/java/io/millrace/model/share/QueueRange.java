package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * A choice among the records of a queue.
 *
 * @param topic empty for all that the queue reads
 * @param partition of that topic, or {@link #ALL_PARTITIONS}
 * @param lastOffset inclusive; {@link ShareInspection#ALL} for no end
 */
public record QueueRange(String topic, int partition, long firstOffset, long lastOffset) {
  public static final int ALL_PARTITIONS = -1;
  public static final QueueRange ALL = new QueueRange("", ALL_PARTITIONS, 0, ShareInspection.ALL);

  /**
   * @throws StreamException INVALID_REQUEST if the parts do not fit together
   */
  public QueueRange {
    if (partition < ALL_PARTITIONS) {
      throw invalid("the partition is " + partition + ", expected 0 or more");
    } else if (firstOffset < 0 || lastOffset < firstOffset || lastOffset > ShareInspection.ALL) {
      throw invalid(
          "offsets %s to %s are no range that begins at 0 or later"
              .formatted(firstOffset, lastOffset));
    } else if (partition != ALL_PARTITIONS && topic.isEmpty()) {
      throw invalid("a partition needs its topic");
    } else if (partition == ALL_PARTITIONS
        && (firstOffset > 0 || lastOffset != ShareInspection.ALL)) {
      throw invalid("an offset needs its topic and partition");
    }
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_REQUEST, message);
  }
}
