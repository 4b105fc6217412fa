package io.millrace.client;

import io.millrace.model.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A range of offsets of one partition that will not be delivered.
 *
 * @param fromOffset the first that is left out
 * @param toOffset the next that will be delivered, -1 if none
 * @param cause retention, deleted, truncation, compaction, skipped, damaged, reset or incomplete
 */
public record ConsumerGap(String topic, int partition, long fromOffset, long toOffset, String cause)
    implements ConsumerEvent {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.CONSUMER);

  TopicPartition topicPartition() {
    return TopicPartition.of(topic, partition);
  }

  void count(ClientMetrics metrics) {
    metrics.skipped.addAndGet(Math.max(0, toOffset - fromOffset));
  }

  /** Warns, except of compaction, which leaves gaps all over a healthy topic. */
  void log() {
    if (cause.equals("compaction")) {
      LOG.debug("{}", this);
    } else if (toOffset < 0) {
      LOG.warn("{} was deleted while the consumer was at offset {}", topicPartition(), fromOffset);
    } else if (toOffset <= fromOffset) {
      LOG.warn(
          "The consumer moves back from offset {} to {} of {} ({})",
          fromOffset,
          toOffset,
          topicPartition(),
          cause);
    } else {
      LOG.warn(
          "The consumer skips offsets {} to {} of {} ({}){}",
          fromOffset,
          toOffset - 1,
          topicPartition(),
          cause,
          cause.equals("retention") || cause.equals("reset")
              ? "; auto.offset.reset decides where it continues"
              : "");
    }
  }
}
