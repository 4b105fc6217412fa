package io.millrace.endpoint.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;

/** The lookup of partitions that clients name. */
public final class Topics {
  private Topics() {}

  /**
   * @throws StreamException UNKNOWN_TOPIC_OR_PARTITION
   */
  public static PartitionId requirePartition(TopicImage topic, int partition) {
    if (!topic.hasPartition(partition)) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "topic '"
              + topic.name()
              + "' has partitions 0 to "
              + (topic.partitions().size() - 1)
              + ", not "
              + partition);
    }
    return topic.partitionId(partition);
  }
}
