package io.millrace.protocol.kafka;

import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.SubscriptionCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A codec for Kafka's embedded consumer protocol: {@code int16 version | subscription or
 * assignment}. Data of a newer version is read as the newest known version, because each version
 * extends the one before it.
 *
 * <p>Threading: stateless.
 */
public final class ConsumerProtocolCodec implements SubscriptionCodec {
  private static final int MAX_FIELDS = 1_000_000;

  @Override
  public Optional<Subscription> subscription(OpaqueBytes metadata) {
    try {
      RequestReader reader = reader(metadata);
      short version = reader.readShort();
      if (version < 0) {
        return Optional.empty();
      }
      short known =
          (short) Math.min(version, ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION);
      return Optional.of(subscription(version, new ConsumerProtocolSubscription(reader, known)));
    } catch (RuntimeException e) {
      return damaged(e);
    }
  }

  private static Subscription subscription(short version, ConsumerProtocolSubscription read) {
    List<TopicPartition> owned = new ArrayList<>();
    for (ConsumerProtocolSubscription.TopicPartition topic : read.ownedPartitions()) {
      add(owned, topic.topic(), topic.partitions());
    }
    ByteBuffer userData = read.userData();
    return new Subscription(
        version,
        read.topics(),
        owned,
        read.generationId(),
        Optional.ofNullable(read.rackId()),
        userData == null ? OpaqueBytes.EMPTY : OpaqueBytes.copyOf(userData));
  }

  @Override
  public OpaqueBytes assignment(List<TopicPartition> partitions, int version) {
    Map<TopicName, List<Integer>> byTopic = new LinkedHashMap<>();
    for (TopicPartition one : partitions) {
      byTopic.computeIfAbsent(one.topic(), topic -> new ArrayList<>()).add(one.partition());
    }
    ConsumerProtocolAssignment assignment = new ConsumerProtocolAssignment();
    byTopic.forEach(
        (topic, numbers) ->
            assignment
                .assignedPartitions()
                .mustAdd(
                    new ConsumerProtocolAssignment.TopicPartition()
                        .setTopic(topic.value())
                        .setPartitions(numbers)));
    short known =
        (short)
            Math.max(0, Math.min(version, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION));
    return OpaqueBytes.copyOf(MessageUtil.toVersionPrefixedByteBuffer(known, assignment));
  }

  @Override
  public Optional<List<TopicPartition>> assignedPartitions(OpaqueBytes assignment) {
    return read(
        assignment,
        read -> {
          List<TopicPartition> partitions = new ArrayList<>();
          read.assignedPartitions()
              .forEach(topic -> add(partitions, topic.topic(), topic.partitions()));
          return partitions;
        });
  }

  @Override
  public OpaqueBytes assignedUserData(OpaqueBytes assignment) {
    return read(
            assignment,
            read -> {
              ByteBuffer userData = read.userData();
              return userData == null ? OpaqueBytes.EMPTY : OpaqueBytes.copyOf(userData);
            })
        .orElse(OpaqueBytes.EMPTY);
  }

  private static <T> Optional<T> read(
      OpaqueBytes assignment, Function<ConsumerProtocolAssignment, T> part) {
    try {
      RequestReader reader = reader(assignment);
      short version = reader.readShort();
      if (version < 0) {
        return Optional.empty();
      }
      short known = (short) Math.min(version, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
      return Optional.of(part.apply(new ConsumerProtocolAssignment(reader, known)));
    } catch (RuntimeException e) {
      return damaged(e);
    }
  }

  /**
   * The generated readers report malformed data with these exceptions; any other one is a bug here.
   */
  private static <T> Optional<T> damaged(RuntimeException e) {
    boolean expected =
        e instanceof StreamException
            || e instanceof BufferUnderflowException
            || e instanceof IllegalArgumentException
            || e.getClass() == RuntimeException.class
            || e instanceof org.apache.kafka.common.KafkaException;
    if (!expected) {
      throw e;
    }
    return Optional.empty();
  }

  private static void add(List<TopicPartition> all, String topic, List<Integer> partitions) {
    TopicName name = new TopicName(topic);
    partitions.forEach(partition -> all.add(new TopicPartition(name, partition)));
  }

  private static RequestReader reader(OpaqueBytes bytes) {
    return new RequestReader(ByteBuffer.wrap(bytes.array()), MAX_FIELDS, Integer.MAX_VALUE);
  }
}
