package io.millrace.client;

import io.millrace.model.TopicPartition;

/**
 * A range of offsets of one partition that will not be delivered.
 *
 * @param fromOffset the first that is left out
 * @param toOffset the next that will be delivered, -1 if none
 * @param cause retention, deleted, truncation, compaction, skipped, damaged or reset
 */
public record ConsumerGap(String topic, int partition, long fromOffset, long toOffset, String cause)
    implements ConsumerEvent {
  TopicPartition topicPartition() {
    return TopicPartition.of(topic, partition);
  }
}
