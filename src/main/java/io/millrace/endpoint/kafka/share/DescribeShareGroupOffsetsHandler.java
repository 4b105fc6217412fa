package io.millrace.endpoint.kafka.share;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Returns the start offsets of share groups, and their lag (KIP-1226). */
final class DescribeShareGroupOffsetsHandler
    extends ShareApiHandler<DescribeShareGroupOffsetsRequestData> {
  private static final long UNKNOWN = -1;

  /** The lag of a partition whose leader does not answer within this time is unknown. */
  private static final long LEADER_TIMEOUT_MS = 5_000;

  DescribeShareGroupOffsetsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_SHARE_GROUP_OFFSETS,
        DescribeShareGroupOffsetsRequestData::new,
        0,
        1,
        Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(DescribeShareGroupOffsetsRequestData request, KafkaCall call) {
    call.answerAll(
        request.groups().stream().map(group -> describe(group, call)).toList(),
        groups -> new DescribeShareGroupOffsetsResponseData().setGroups(groups));
  }

  private Future<DescribeShareGroupOffsetsResponseGroup> describe(
      DescribeShareGroupOffsetsRequestGroup asked, KafkaCall call) {
    DescribeShareGroupOffsetsResponseGroup group =
        new DescribeShareGroupOffsetsResponseGroup().setGroupId(asked.groupId());
    return CoordinatorCalls.decided(
            call.groups()
                .ask(new GroupRequest.DescribeShareOffsets(asked.groupId()), loop.deadlineNanos())
                .answer()
                .compose(
                    reply -> {
                      // As in Kafka, a group that does not exist has no offsets.
                      if (reply.error().isError()
                          && reply.error().code() != ErrorCode.GROUP_ID_NOT_FOUND) {
                        throw new StreamException(reply.error().code(), reply.error().reason());
                      }
                      return partitions(reply.offsets());
                    }))
        .map(
            known ->
                group.setTopics(
                    asked.topics() == null
                        ? all(known, call.access())
                        : asked.topics().stream()
                            .map(
                                topic ->
                                    topic(
                                        topic.topicName(),
                                        topic.partitions(),
                                        known,
                                        call.access()))
                            .toList()))
        .otherwise(
            failure ->
                group
                    .setErrorCode(KafkaErrors.of(failure).code())
                    .setErrorMessage(failure.getMessage()));
  }

  private Future<Map<PartitionId, DescribeShareGroupOffsetsResponsePartition>> partitions(
      List<ShareOffset> offsets) {
    List<OffsetsRequest.Entry> entries =
        offsets.stream()
            .map(each -> new OffsetsRequest.Entry(each.partition(), OffsetsRequest.LATEST))
            .toList();
    return loop.clusterPartitions()
        .offsets(new OffsetsRequest(entries, loop.image().version(), loop.inMs(LEADER_TIMEOUT_MS)))
        .map(
            ends -> {
              Map<PartitionId, DescribeShareGroupOffsetsResponsePartition> known = new HashMap<>();
              for (int i = 0; i < offsets.size(); i++) {
                PartitionId id = offsets.get(i).partition();
                ShareProgress progress = offsets.get(i).progress();
                OffsetResult end = ends.results().get(i);
                known.put(
                    id,
                    partition(id.partition())
                        .setStartOffset(progress.startOffset())
                        .setLeaderEpoch(Math.max(0, progress.logEpoch()))
                        .setLag(
                            end.error() == ErrorCode.NONE
                                ? progress.lag(end.logStartOffset(), end.offset())
                                : UNKNOWN));
              }
              return known;
            });
  }

  private static List<DescribeShareGroupOffsetsResponseTopic> all(
      Map<PartitionId, DescribeShareGroupOffsetsResponsePartition> known, ClientAccess access) {
    Set<TopicId> topics =
        known.keySet().stream().map(PartitionId::topicId).collect(Collectors.toSet());
    return access.topics(DESCRIBE).stream()
        .filter(topic -> topics.contains(topic.id()))
        .map(
            topic ->
                topic(
                    topic.name().value(),
                    IntStream.range(0, topic.partitions().size())
                        .filter(number -> known.containsKey(topic.partitionId(number)))
                        .boxed()
                        .toList(),
                    known,
                    access))
        .toList();
  }

  private static DescribeShareGroupOffsetsResponseTopic topic(
      String name,
      List<Integer> numbers,
      Map<PartitionId, DescribeShareGroupOffsetsResponsePartition> known,
      ClientAccess access) {
    TopicImage topic = access.topic(DESCRIBE, name);
    boolean isDenied =
        topic == null && access.whyMissing(DESCRIBE, name) == ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    Errors error = isDenied ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE;
    return new DescribeShareGroupOffsetsResponseTopic()
        .setTopicName(name)
        .setTopicId(topic == null ? Uuid.ZERO_UUID : TopicIds.uuid(topic.id()))
        .setPartitions(
            numbers.stream()
                .map(
                    number ->
                        Optional.ofNullable(topic)
                            .filter(found -> found.hasPartition(number))
                            .map(found -> known.get(found.partitionId(number)))
                            .orElseGet(
                                () ->
                                    partition(number)
                                        .setErrorCode(error.code())
                                        .setErrorMessage(isDenied ? error.message() : null)))
                .toList());
  }

  private static DescribeShareGroupOffsetsResponsePartition partition(int number) {
    return new DescribeShareGroupOffsetsResponsePartition()
        .setPartitionIndex(number)
        .setStartOffset(UNKNOWN);
  }
}
