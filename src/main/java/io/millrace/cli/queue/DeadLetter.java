package io.millrace.cli.queue;

import io.millrace.client.ConsumerRecord;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A record of a dead-letter topic. */
record DeadLetter(ConsumerRecord copy) {
  /**
   * The death that a copy is about.
   *
   * @param topicId null in the copies of earlier releases
   * @param claim differs between two copies of one death, as a failed move leaves them, and is the
   *     same for neighbours that were copied together
   */
  record Origin(
      TopicPartition partition,
      @Nullable String topicId,
      long offset,
      int deliveryCount,
      long claim) {
    Origin at(long other) {
      return new Origin(partition, topicId, other, deliveryCount, claim);
    }

    @Override
    public String toString() {
      return "offset %s of %s".formatted(offset, partition);
    }
  }

  /** Empty if its headers name none. */
  Optional<Origin> origin() {
    String topic = header(QueueHeaders.TOPIC);
    String partition = String.valueOf(header(QueueHeaders.PARTITION));
    String offset = String.valueOf(header(QueueHeaders.OFFSET));
    String count = String.valueOf(header(QueueHeaders.DELIVERY_COUNT));
    if (topic == null
        || !TopicName.isValid(topic)
        || !partition.matches("\\d{1,9}")
        || !offset.matches("\\d{1,18}")) {
      return Optional.empty();
    }
    return Optional.of(
        new Origin(
            TopicPartition.of(topic, Integer.parseInt(partition)),
            header(QueueHeaders.TOPIC_ID),
            Long.parseLong(offset),
            count.matches("\\d{1,9}") ? Integer.parseInt(count) : 0,
            ((long) copy.partition() << Integer.SIZE) + copy.offset() - Long.parseLong(offset)));
  }

  @Nullable String header(String name) {
    for (RecordHeader header : copy.headers()) {
      ByteBuffer value = header.value();
      if (value != null && header.key().equals(name)) {
        return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
      }
    }
    return null;
  }

  /** The partition of the dead-letter topic. */
  TopicPartition partition() {
    return TopicPartition.of(copy.topic(), copy.partition());
  }

  @Override
  public String toString() {
    return "the dead letter at offset %s of %s".formatted(copy.offset(), partition());
  }
}
