package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.Errors;

/**
 * Starts or cancels the reassignment of partitions to other replicas (KIP-455). The request is
 * answered when the controller has decided; the data is moved afterwards.
 */
final class AlterPartitionReassignmentsHandler
    extends ApiHandler<AlterPartitionReassignmentsRequestData> {
  AlterPartitionReassignmentsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_PARTITION_REASSIGNMENTS,
        AlterPartitionReassignmentsRequestData::new,
        0,
        1,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(AlterPartitionReassignmentsRequestData request, KafkaCall call) {
    call.access().require(ALTER);
    PartitionResults partitionResults = new PartitionResults(call.access());
    Map<PartitionId, Optional<List<NodeId>>> targets = new HashMap<>();
    for (ReassignableTopic topic : request.topics()) {
      for (ReassignablePartition partition : topic.partitions()) {
        partitionResults
            .find(topic.name(), partition.partitionIndex())
            .ifPresent(
                id -> {
                  Errors refusal = refusal(loop.image(), id, partition, request);
                  if (refusal == Errors.NONE) {
                    targets.put(id, target(partition));
                  } else {
                    partitionResults.put(id, refusal);
                  }
                });
      }
    }
    if (targets.isEmpty()) {
      call.answer(answer(request, partitionResults));
      return;
    }
    call.answerWith(
        call.access().controller().execute(new ControllerCommand.ReassignPartitions(targets)),
        done -> answer(request, partitionResults.with(done)));
  }

  private static Errors refusal(
      ClusterImage image,
      PartitionId id,
      ReassignablePartition partition,
      AlterPartitionReassignmentsRequestData request) {
    List<Integer> replicas = partition.replicas();
    if (replicas == null) {
      return Errors.NONE;
    }
    if (replicas.stream().anyMatch(node -> node < 0)) {
      return Errors.INVALID_REPLICA_ASSIGNMENT;
    }
    int now = image.partition(id).map(PartitionImage::targetReplicas).map(List::size).orElse(0);
    return request.allowReplicationFactorChange() || replicas.size() == now
        ? Errors.NONE
        : Errors.INVALID_REPLICATION_FACTOR;
  }

  private static Optional<List<NodeId>> target(ReassignablePartition partition) {
    return Optional.ofNullable(partition.replicas())
        .map(replicas -> replicas.stream().map(NodeId::new).toList());
  }

  private static AlterPartitionReassignmentsResponseData answer(
      AlterPartitionReassignmentsRequestData request, PartitionResults partitionResults) {
    List<ReassignableTopicResponse> topics = new ArrayList<>();
    for (ReassignableTopic topic : request.topics()) {
      List<ReassignablePartitionResponse> partitions = new ArrayList<>();
      for (ReassignablePartition partition : topic.partitions()) {
        PartitionResults.Outcome verdict =
            partitionResults.of(topic.name(), partition.partitionIndex());
        partitions.add(
            new ReassignablePartitionResponse()
                .setPartitionIndex(partition.partitionIndex())
                .setErrorCode(verdict.error().code())
                .setErrorMessage(verdict.reason()));
      }
      topics.add(new ReassignableTopicResponse().setName(topic.name()).setPartitions(partitions));
    }
    return new AlterPartitionReassignmentsResponseData()
        .setAllowReplicationFactorChange(request.allowReplicationFactorChange())
        .setErrorMessage(null)
        .setResponses(topics);
  }
}
