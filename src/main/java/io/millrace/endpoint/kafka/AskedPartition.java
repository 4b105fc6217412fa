package io.millrace.endpoint.kafka;

import io.millrace.model.TopicId;
import org.apache.kafka.common.Uuid;

/**
 * A partition as a client names it by its topic's id; it may not exist, and the client may have no
 * right to it.
 */
public record AskedPartition(TopicId topicId, int partition) {
  public static AskedPartition of(Uuid topicId, int partition) {
    return new AskedPartition(TopicIds.of(topicId), partition);
  }
}
