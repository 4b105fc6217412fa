package io.millrace.endpoint.kafka.records;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Finds offsets: the log start offset, the end, the first record at or after a timestamp, or the
 * record with the largest timestamp. The first local offset (KIP-405) comes from the leader, and
 * the last uploaded one (KIP-1005) and the next to upload (KIP-1023) from the pointer.
 */
final class ListOffsetsHandler extends ApiHandler<ListOffsetsRequestData> {
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

  private static final int LEADER_EPOCH_VERSION = 4;
  private static final int OFFSET_NOT_AVAILABLE_VERSION = 5;
  private static final int UNKNOWN_EPOCH = -1;

  ListOffsetsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.LIST_OFFSETS,
        ListOffsetsRequestData::new,
        1,
        11,
        Needs.to(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(ListOffsetsRequestData request, KafkaCall call) {
    Isolation isolation = FetchHandler.isolation(request.isolationLevel());
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    List<ListOffsetsPartitionResponse> expected = new ArrayList<>();
    for (ListOffsetsTopic asked : request.topics()) {
      TopicImage topic = call.access().topic(DESCRIBE, asked.name());
      Errors missing =
          topic == null
              ? KafkaErrors.of(call.access().whyMissing(DESCRIBE, asked.name()))
              : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      ListOffsetsTopicResponse answered = new ListOffsetsTopicResponse().setName(asked.name());
      response.topics().add(answered);
      for (ListOffsetsPartition partition : asked.partitions()) {
        ListOffsetsPartitionResponse slot =
            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        answered.partitions().add(slot);
        Errors error = refusal(topic, missing, partition);
        if (error != Errors.NONE || topic == null) {
          slot.setErrorCode(error.code());
          continue;
        }
        PartitionId id = topic.partitionId(partition.partitionIndex());
        Optional<TierPointer> pointer = loop.image().tier(id);
        long timestamp = partition.timestamp();
        if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
          pointer.ifPresent(uploaded -> fill(slot, timestamp, uploaded));
        } else {
          boolean isAllLocal = timestamp == OffsetsRequest.EARLIEST_LOCAL && pointer.isEmpty();
          long wanted = isAllLocal ? OffsetsRequest.EARLIEST : timestamp;
          entries.add(new OffsetsRequest.Entry(id, wanted, -1, isolation));
          expected.add(slot);
        }
      }
    }
    call.answerWith(
        loop.partitions()
            .offsets(new OffsetsRequest(entries, loop.image().version(), loop.deadlineNanos())),
        reply -> {
          fill(call, expected, reply);
          return response;
        });
  }

  private static void fill(ListOffsetsPartitionResponse slot, long timestamp, TierPointer pointer) {
    if (timestamp == EARLIEST_PENDING_UPLOAD) {
      slot.setOffset(pointer.nextOffset());
    } else if (pointer.hasRecords()) {
      slot.setOffset(pointer.endOffset() - 1).setLeaderEpoch(pointer.lastEpoch());
    }
  }

  private static Errors refusal(
      @Nullable TopicImage topic, Errors missing, ListOffsetsPartition asked) {
    if (topic == null || !topic.hasPartition(asked.partitionIndex())) {
      return missing;
    }
    if (asked.timestamp() < EARLIEST_PENDING_UPLOAD) {
      return Errors.UNSUPPORTED_VERSION;
    }
    PartitionImage partition = topic.partitions().get(asked.partitionIndex());
    return LeaderEpochs.check(asked.currentLeaderEpoch(), partition.leaderEpoch());
  }

  private static void fill(
      KafkaCall call, List<ListOffsetsPartitionResponse> expected, OffsetsReply reply) {
    for (int i = 0; i < expected.size(); i++) {
      OffsetResult result = reply.results().get(i);
      ListOffsetsPartitionResponse slot = expected.get(i);
      if (result.error() == ErrorCode.NONE) {
        boolean epoch = result.offset() >= 0 && call.version() >= LEADER_EPOCH_VERSION;
        slot.setOffset(result.offset())
            .setTimestamp(result.timestampMs())
            .setLeaderEpoch(epoch ? result.leaderEpoch() : UNKNOWN_EPOCH);
      } else {
        slot.setErrorCode(error(call, result.error()).code());
      }
    }
  }

  /** Older clients do not know that a new leader may not know the high watermark yet (KIP-207). */
  private static Errors error(KafkaCall call, ErrorCode error) {
    return error == ErrorCode.OFFSET_NOT_AVAILABLE && call.version() < OFFSET_NOT_AVAILABLE_VERSION
        ? Errors.LEADER_NOT_AVAILABLE
        : KafkaErrors.of(error);
  }
}
