package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;

/** Lists the partitions that are being reassigned, according to this node's newest image. */
final class ListPartitionReassignmentsHandler
    extends ApiHandler<ListPartitionReassignmentsRequestData> {
  ListPartitionReassignmentsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.LIST_PARTITION_REASSIGNMENTS,
        ListPartitionReassignmentsRequestData::new,
        0,
        0,
        Needs.to(DESCRIBE, CLUSTER));
  }

  @Override
  protected void handle(ListPartitionReassignmentsRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(DESCRIBE);
    List<OngoingTopicReassignment> moving = new ArrayList<>();
    if (request.topics() == null) {
      access.topics(DESCRIBE).forEach(topic -> add(moving, topic, topic.partitions()));
    } else {
      for (ListPartitionReassignmentsTopics asked : request.topics()) {
        TopicImage topic = access.topic(DESCRIBE, asked.name());
        if (topic != null) {
          Set<Integer> some = new HashSet<>(asked.partitionIndexes());
          add(
              moving,
              topic,
              topic.partitions().stream().filter(each -> some.contains(each.partition())).toList());
        }
      }
    }
    call.answer(
        new ListPartitionReassignmentsResponseData().setErrorMessage(null).setTopics(moving));
  }

  private static void add(
      List<OngoingTopicReassignment> moving, TopicImage topic, List<PartitionImage> some) {
    List<OngoingPartitionReassignment> partitions =
        some.stream()
            .filter(PartitionImage::isMoving)
            .map(
                each ->
                    new OngoingPartitionReassignment()
                        .setPartitionIndex(each.partition())
                        .setReplicas(Brokers.numbers(each.replicas()))
                        .setAddingReplicas(Brokers.numbers(each.addingReplicas()))
                        .setRemovingReplicas(Brokers.numbers(each.removingReplicas())))
            .toList();
    if (!partitions.isEmpty()) {
      moving.add(
          new OngoingTopicReassignment().setName(topic.name().value()).setPartitions(partitions));
    }
  }
}
