package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Lists;
import io.millrace.model.link.LagCause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * The questions about a source's logs that are asked beside the fetches of its mirrors.
 *
 * <p>Threading: the link's thread.
 */
final class SourceLogs {
  private static final int PARTITIONS_PER_REQUEST = 1_000;
  private static final int WAIT_MS = 500;
  private static final short LAST_FETCH_WITH_NAMES = 12;

  private final SourceNetwork network;
  private final SourceMetadata metadata;

  SourceLogs(SourceNetwork network, SourceMetadata metadata) {
    this.network = network;
    this.metadata = metadata;
  }

  CompletableFuture<Map<TopicPartition, Long>> startOffsets(Set<String> topics) {
    return metadata
        .of(topics)
        .thenCompose(known -> offsets(known, topics, ListOffsetsRequest.EARLIEST_TIMESTAMP));
  }

  CompletableFuture<Map<TopicPartition, Long>> endOffsets(Set<String> topics) {
    return metadata
        .of(topics)
        .thenCompose(known -> offsets(known, topics, ListOffsetsRequest.LATEST_TIMESTAMP));
  }

  private CompletableFuture<Map<TopicPartition, Long>> offsets(
      SourceMetadata.Snapshot known, Set<String> topics, long timestampMs) {
    Map<SourceAddress, List<TopicPartition>> byLeader = new HashMap<>();
    for (String topic : topics) {
      for (int i = 0; i < known.require(topic).partitions().size(); i++) {
        TopicPartition partition = new TopicPartition(new TopicName(topic), i);
        byLeader
            .computeIfAbsent(known.leader(partition), first -> new ArrayList<>())
            .add(partition);
      }
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    List<CompletableFuture<?>> parts = new ArrayList<>();
    byLeader.forEach(
        (leader, led) -> {
          for (List<TopicPartition> some : Lists.inParts(led, PARTITIONS_PER_REQUEST)) {
            parts.add(
                network
                    .ask(leader, request(some, timestampMs), ListOffsetsResponse.class)
                    .thenAccept(reply -> take(reply, some, offsets)));
          }
        });
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> offsets);
  }

  private static ListOffsetsRequest.Builder request(List<TopicPartition> asked, long timestampMs) {
    Map<String, ListOffsetsTopic> topics = new HashMap<>();
    for (TopicPartition each : asked) {
      topics
          .computeIfAbsent(each.topic().value(), name -> new ListOffsetsTopic().setName(name))
          .partitions()
          .add(
              new ListOffsetsPartition()
                  .setPartitionIndex(each.partition())
                  .setTimestamp(timestampMs));
    }
    return ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
        .setTargetTimes(List.copyOf(topics.values()));
  }

  private static void take(
      ListOffsetsResponse reply, List<TopicPartition> asked, Map<TopicPartition, Long> into) {
    Map<TopicPartition, Long> told = new HashMap<>();
    for (ListOffsetsTopicResponse topic : reply.topics()) {
      for (ListOffsetsPartitionResponse each : topic.partitions()) {
        TopicPartition partition =
            new TopicPartition(new TopicName(topic.name()), each.partitionIndex());
        require(Errors.forCode(each.errorCode()), partition);
        told.put(partition, each.offset());
      }
    }
    for (TopicPartition partition : asked) {
      long offset = told.getOrDefault(partition, -1L);
      if (offset < 0) {
        throw new SourceException(
            LagCause.INVALID_REPLY, "the source tells no offset of " + partition);
      }
      into.put(partition, offset);
    }
  }

  CompletableFuture<SourceReply.Fetched> read(TopicPartition partition, long offset, int maxBytes) {
    String topic = partition.topic().value();
    FetchRequest.Builder request =
        FetchRequest.Builder.forConsumer(
                LAST_FETCH_WITH_NAMES,
                WAIT_MS,
                1,
                Map.of(
                    new org.apache.kafka.common.TopicPartition(topic, partition.partition()),
                    new FetchRequest.PartitionData(
                        Uuid.ZERO_UUID,
                        offset,
                        FetchRequest.INVALID_LOG_START_OFFSET,
                        maxBytes,
                        Optional.empty())))
            .setMaxBytes(maxBytes);
    return metadata
        .of(List.of(topic))
        .thenApply(known -> known.leader(partition))
        .thenCompose(
            leader ->
                network
                    .ask(leader, request, FetchResponse.class)
                    .thenCompose(reply -> fetched(reply, leader, partition)));
  }

  private CompletableFuture<SourceReply.Fetched> fetched(
      FetchResponse reply, SourceAddress leader, TopicPartition partition) {
    require(reply.error(), partition);
    if (reply.data().responses().isEmpty()) {
      return CompletableFuture.completedFuture(withoutBatches(0)); // It is throttled.
    }
    FetchResponseData.PartitionData data = reply.data().responses().get(0).partitions().get(0);
    if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
      return SourceOffsets.find(
              network, leader, partition, -1, ListOffsetsRequest.EARLIEST_TIMESTAMP)
          .thenApply(SourceLogs::withoutBatches);
    }
    require(Errors.forCode(data.errorCode()), partition);
    return CompletableFuture.completedFuture(
        new SourceReply.Fetched(
            ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer(),
            data.highWatermark(),
            data.logStartOffset(),
            LagCause.NONE));
  }

  private static SourceReply.Fetched withoutBatches(long startOffset) {
    return new SourceReply.Fetched(ByteBuffer.allocate(0), startOffset, startOffset, LagCause.NONE);
  }

  private static void require(Errors error, TopicPartition partition) {
    if (error != Errors.NONE) {
      throw SourceMetadata.refusal(error, partition.toString());
    }
  }
}
