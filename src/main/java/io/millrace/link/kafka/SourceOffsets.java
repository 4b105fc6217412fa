package io.millrace.link.kafka;

import io.millrace.link.MirrorPartition;
import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.model.EpochEnd;
import io.millrace.model.TopicPartition;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/** The lookups of offsets at a source's leader; each fails with the source's error. */
final class SourceOffsets {
  private SourceOffsets() {}

  /**
   * The start or the end of a partition.
   *
   * @param leaderEpoch the source's, or -1 for any
   * @param timestampMs as in {@link ListOffsetsRequest}
   */
  static CompletableFuture<Long> find(
      SourceNetwork network,
      SourceAddress leader,
      TopicPartition partition,
      int leaderEpoch,
      long timestampMs) {
    ListOffsetsPartition asked =
        new ListOffsetsPartition()
            .setPartitionIndex(partition.partition())
            .setCurrentLeaderEpoch(leaderEpoch)
            .setTimestamp(timestampMs);
    ListOffsetsTopic topic =
        new ListOffsetsTopic().setName(partition.topic().value()).setPartitions(List.of(asked));
    return network
        .ask(
            leader,
            ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.of(topic)),
            ListOffsetsResponse.class)
        .thenApply(
            reply -> {
              ListOffsetsPartitionResponse found = reply.topics().get(0).partitions().get(0);
              require(found.errorCode(), partition);
              if (found.offset() < 0) {
                throw new SourceException(
                    LagCause.INVALID_REPLY, "the source tells no offset of " + partition);
              }
              return found.offset();
            });
  }

  /** The end of the mirror's last epoch, as the source's leader of this epoch has it. */
  static CompletableFuture<SourceReply> endOfEpoch(
      SourceNetwork network, SourceAddress leader, SourceRequest request, int leaderEpoch) {
    OffsetForLeaderPartition asked =
        new OffsetForLeaderPartition()
            .setPartition(request.partition().partition())
            .setCurrentLeaderEpoch(leaderEpoch)
            .setLeaderEpoch(Math.max(0, request.lastEpoch()));
    OffsetForLeaderTopicCollection topics = new OffsetForLeaderTopicCollection();
    topics.add(
        new OffsetForLeaderTopic()
            .setTopic(request.partition().topic().value())
            .setPartitions(List.of(asked)));
    return network
        .ask(
            leader,
            OffsetsForLeaderEpochRequest.Builder.forConsumer(topics),
            OffsetsForLeaderEpochResponse.class)
        .thenCombine(
            // A source takes a fetch below its start for a consumer that has missed records.
            request.offset() == 0
                ? find(
                    network,
                    leader,
                    request.partition(),
                    leaderEpoch,
                    ListOffsetsRequest.EARLIEST_TIMESTAMP)
                : CompletableFuture.completedFuture(0L),
            (reply, start) -> {
              EpochEndOffset end = reply.data().topics().iterator().next().partitions().get(0);
              require(end.errorCode(), request.partition());
              return new SourceReply.EpochEnded(
                  leaderEpoch, new EpochEnd(end.leaderEpoch(), end.endOffset()), start, false);
            })
        .thenCombine(
            tellsCopiedEnd(network, leader, request, leaderEpoch),
            (ended, tells) ->
                new SourceReply.EpochEnded(
                    leaderEpoch, ended.end(), ended.logStartOffset(), tells));
  }

  private static CompletableFuture<Boolean> tellsCopiedEnd(
      SourceNetwork network, SourceAddress leader, SourceRequest request, int leaderEpoch) {
    ConfigResource topic =
        new ConfigResource(ConfigResource.Type.TOPIC, request.partition().topic().value());
    return leaderEpoch - request.lastEpoch() < MirrorPartition.PROMOTION_EPOCHS
        ? CompletableFuture.completedFuture(false)
        : SourceSettings.find(network, leader, topic, List.of(MirrorImage.FIRST_EPOCH_SETTING))
            .thenApply(found -> !found.isEmpty());
  }

  private static void require(short errorCode, TopicPartition partition) {
    if (errorCode != Errors.NONE.code()) {
      throw SourceMetadata.refusal(Errors.forCode(errorCode), partition.toString());
    }
  }
}
