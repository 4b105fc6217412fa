package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.bus.report.LoadReport;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/**
 * Describes the metadata log: its leader, voters and observers (KIP-836). A node's end offset is
 * that of the metadata which it has applied, or -1 if it does not answer.
 */
final class DescribeQuorumHandler extends ApiHandler<DescribeQuorumRequestData> {

  private static final String TOPIC = "__cluster_metadata";
  private static final int UNKNOWN = -1;
  private static final int NODES_VERSION = 2;

  DescribeQuorumHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_QUORUM,
        DescribeQuorumRequestData::new,
        0,
        2,
        Needs.to(DESCRIBE, CLUSTER));
  }

  @Override
  protected void handle(DescribeQuorumRequestData request, KafkaCall call) {
    call.access().require(DESCRIBE);
    if (request.equals(DescribeQuorumRequest.singletonRequest(new TopicPartition(TOPIC, 0)))) {
      call.answerWith(LoadReport.ask(loop.reports()), loads -> response(loads.byNode(), call));
    } else {
      call.answer(
          DescribeQuorumRequest.getPartitionLevelErrorResponse(
              request, Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }
  }

  private DescribeQuorumResponseData response(Map<NodeId, LoadReport> reports, KafkaCall call) {
    ClusterImage image = loop.image();
    NodeId self = new NodeId(loop.nodeId());
    Set<NodeId> voters = image.voters().isEmpty() ? Set.of(self) : image.voters();
    PartitionData log =
        new PartitionData()
            .setErrorMessage(null)
            .setLeaderId(image.controller().orElse(self).value())
            .setLeaderEpoch((int) highest(reports, LoadReport::controllerTerm))
            .setHighWatermark(highest(reports, LoadReport::metadataEndOffset))
            .setCurrentVoters(voters.stream().map(node -> state(node, reports)).toList())
            .setObservers(
                image.brokers().stream()
                    .filter(broker -> !broker.fenced() && !voters.contains(broker.id()))
                    .map(broker -> state(broker.id(), reports))
                    .toList());
    DescribeQuorumResponseData response = new DescribeQuorumResponseData().setErrorMessage(null);
    response.topics().add(new TopicData().setTopicName(TOPIC).setPartitions(List.of(log)));
    if (call.version() >= NODES_VERSION) {
      // Controllers have no listeners that clients could use.
      voters.forEach(node -> response.nodes().add(new Node().setNodeId(node.value())));
    }
    return response;
  }

  private static long highest(Map<NodeId, LoadReport> reports, ToLongFunction<LoadReport> figure) {
    return reports.values().stream().mapToLong(figure).max().orElse(UNKNOWN);
  }

  private static ReplicaState state(NodeId node, Map<NodeId, LoadReport> reports) {
    LoadReport report = reports.get(node);
    return new ReplicaState()
        .setReplicaId(node.value())
        .setLogEndOffset(report == null ? UNKNOWN : report.metadataEndOffset());
  }
}
