package io.millrace.endpoint.kafka.records;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.TopicIds;
import io.millrace.model.NodeId;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Describes topics in pages, ordered by name and continued at a cursor (KIP-966). */
final class DescribeTopicPartitionsHandler extends ApiHandler<DescribeTopicPartitionsRequestData> {
  /** Kafka's {@code max.request.partition.size.limit}. */
  private static final int MAX_PARTITIONS = 2_000;

  private static final int NO_LEADER = -1;

  DescribeTopicPartitionsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_TOPIC_PARTITIONS,
        DescribeTopicPartitionsRequestData::new,
        0,
        0,
        Needs.to(DESCRIBE, TOPIC));
  }

  @Override
  protected void handle(DescribeTopicPartitionsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    TreeSet<String> names = new TreeSet<>();
    request.topics().stream().map(TopicRequest::name).forEach(names::add);
    boolean all = names.isEmpty();
    if (all) {
      access.topics(DESCRIBE).forEach(topic -> names.add(topic.name().value()));
    }
    DescribeTopicPartitionsRequestData.Cursor cursor = request.cursor();
    int first = 0;
    if (cursor != null) {
      if (cursor.partitionIndex() < 0) {
        throw new InvalidRequestException("the cursor's partition is " + cursor.partitionIndex());
      }
      names.headSet(cursor.topicName()).clear();
      first = cursor.partitionIndex();
    }
    DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
    int room = Math.min(Math.max(1, request.responsePartitionLimit()), MAX_PARTITIONS);
    for (String name : names) {
      TopicImage topic = access.topic(DESCRIBE, name);
      boolean atCursor = cursor != null && name.equals(cursor.topicName());
      if (room == 0) {
        response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(0));
        break;
      }
      if (topic == null) {
        response.topics().mustAdd(missing(name, access));
        continue;
      }
      int from = atCursor ? Math.min(first, topic.partitions().size()) : 0;
      int to = Math.min(topic.partitions().size(), from + room);
      response
          .topics()
          .mustAdd(
              described(topic, topic.partitions().subList(from, to), Brokers.of(call))
                  .setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(access, name)));
      room -= to - from;
      if (to < topic.partitions().size()) {
        response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(to));
        break;
      }
    }
    call.answer(response);
  }

  private static DescribeTopicPartitionsResponseTopic missing(String name, ClientAccess access) {
    return new DescribeTopicPartitionsResponseTopic()
        .setName(name)
        .setErrorCode(KafkaErrors.of(access.whyMissing(DESCRIBE, name)).code());
  }

  private static DescribeTopicPartitionsResponseTopic described(
      TopicImage topic, List<PartitionImage> partitions, Brokers brokers) {
    return new DescribeTopicPartitionsResponseTopic()
        .setName(topic.name().value())
        .setTopicId(TopicIds.uuid(topic.id()))
        .setIsInternal(topic.isInternal())
        .setPartitions(partitions.stream().map(p -> described(p, brokers)).toList());
  }

  private static DescribeTopicPartitionsResponsePartition described(
      PartitionImage partition, Brokers brokers) {
    List<Integer> replicas = Brokers.numbers(partition.replicas());
    Errors error = partition.leader().isPresent() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE;
    return new DescribeTopicPartitionsResponsePartition()
        .setErrorCode(error.code())
        .setPartitionIndex(partition.partition())
        .setLeaderId(
            partition
                .leader()
                .map(NodeId::value)
                .filter(id -> !brokers.lacksListener(id))
                .orElse(NO_LEADER))
        .setLeaderEpoch(partition.leaderEpoch())
        .setReplicaNodes(replicas)
        .setOfflineReplicas(brokers.offline(replicas))
        .setIsrNodes(Brokers.numbers(partition.inSyncReplicas()))
        .setEligibleLeaderReplicas(Brokers.numbers(partition.eligibleLeaderReplicas()))
        .setLastKnownElr(Brokers.numbers(partition.lastKnownInSync()));
  }
}
