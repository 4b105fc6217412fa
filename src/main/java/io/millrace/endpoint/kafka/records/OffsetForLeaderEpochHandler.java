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
import io.millrace.model.OffsetResult;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Returns the end offset of a leader epoch, by which a consumer detects that the log was truncated
 * (KIP-320).
 */
final class OffsetForLeaderEpochHandler extends ApiHandler<OffsetForLeaderEpochRequestData> {
  OffsetForLeaderEpochHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.OFFSET_FOR_LEADER_EPOCH,
        OffsetForLeaderEpochRequestData::new,
        2,
        4,
        Needs.to(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(OffsetForLeaderEpochRequestData request, KafkaCall call) {
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    List<EpochEndOffset> expected = new ArrayList<>();
    for (OffsetForLeaderTopic asked : request.topics()) {
      TopicImage topic = call.access().topic(DESCRIBE, asked.topic());
      Errors missing =
          topic == null
              ? KafkaErrors.of(call.access().whyMissing(DESCRIBE, asked.topic()))
              : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      OffsetForLeaderTopicResult answered =
          new OffsetForLeaderTopicResult().setTopic(asked.topic());
      response.topics().mustAdd(answered);
      for (OffsetForLeaderPartition partition : asked.partitions()) {
        EpochEndOffset slot = new EpochEndOffset().setPartition(partition.partition());
        answered.partitions().add(slot);
        if (topic == null || !topic.hasPartition(partition.partition())) {
          slot.setErrorCode(missing.code());
          continue;
        }
        int leaderEpoch = topic.partitions().get(partition.partition()).leaderEpoch();
        Errors error = LeaderEpochs.check(partition.currentLeaderEpoch(), leaderEpoch);
        slot.setErrorCode(error.code());
        // An epoch that has not begun has no end.
        if (error == Errors.NONE && partition.leaderEpoch() <= leaderEpoch) {
          entries.add(
              new OffsetsRequest.Entry(
                  topic.partitionId(partition.partition()),
                  OffsetsRequest.END_OF_EPOCH,
                  partition.leaderEpoch()));
          expected.add(slot);
        }
      }
    }
    call.answerWith(
        loop.partitions()
            .offsets(new OffsetsRequest(entries, loop.image().version(), loop.deadlineNanos())),
        reply -> {
          fill(expected, reply);
          return response;
        });
  }

  private static void fill(List<EpochEndOffset> expected, OffsetsReply reply) {
    for (int i = 0; i < expected.size(); i++) {
      OffsetResult result = reply.results().get(i);
      EpochEndOffset slot = expected.get(i);
      if (result.error() != ErrorCode.NONE) {
        slot.setErrorCode(KafkaErrors.of(result.error()).code());
      } else if (result.leaderEpoch() >= 0) {
        slot.setLeaderEpoch(result.leaderEpoch()).setEndOffset(result.offset());
      }
    }
  }
}
