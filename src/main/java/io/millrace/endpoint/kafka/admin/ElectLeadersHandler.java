package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;

/**
 * Elects the preferred replicas as leaders, or, with unclean election, any replica of a partition
 * without a leader (KIP-460). When all partitions are requested, only those that needed an election
 * are in the response. It is sent once the leaders have handed over.
 */
final class ElectLeadersHandler extends ApiHandler<ElectLeadersRequestData> {
  private static final int POLL_MS = 20;
  private static final int MAX_WAIT_MS = 20_000;

  ElectLeadersHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ELECT_LEADERS,
        ElectLeadersRequestData::new,
        0,
        2,
        Needs.to(ALTER, CLUSTER));
  }

  @Override
  protected void handle(ElectLeadersRequestData request, KafkaCall call) {
    ClientAccess access = call.access();
    access.require(ALTER);
    boolean unclean = request.electionType() == ElectionType.UNCLEAN.value;
    if (request.topicPartitions() == null) {
      call.answerWith(
          elect(access, List.of(), unclean, request.timeoutMs()), answer -> ofAll(answer, access));
      return;
    }
    PartitionResults partitionResults = new PartitionResults(access);
    List<PartitionId> known = new ArrayList<>();
    for (ElectLeadersRequestData.TopicPartitions topic : request.topicPartitions()) {
      topic
          .partitions()
          .forEach(p -> partitionResults.find(topic.topic(), p).ifPresent(known::add));
    }
    if (known.isEmpty()) {
      call.answer(ofNamed(request, partitionResults));
      return;
    }
    call.answerWith(
        elect(access, known, unclean, request.timeoutMs()),
        done -> ofNamed(request, partitionResults.with(done)));
  }

  /** Waits for half of the client's timeout, so that it still gets the response. */
  private Future<ControllerResult.PartitionsDone> elect(
      ClientAccess access, List<PartitionId> partitions, boolean unclean, int timeoutMs) {
    long deadlineNanos = loop.inMs(Math.min(timeoutMs / 2, MAX_WAIT_MS));
    return access
        .controller()
        .execute(new ControllerCommand.ElectLeaders(partitions, unclean))
        .compose(
            begun -> unclean ? Future.succeededFuture(begun) : handedOver(begun, deadlineNanos));
  }

  private Future<ControllerResult.PartitionsDone> handedOver(
      ControllerResult.PartitionsDone begun, long deadlineNanos) {
    ClusterImage image = loop.image();
    boolean isUnderWay =
        begun.results().stream()
            .filter(each -> each.error() == ErrorCode.NONE)
            .anyMatch(
                each ->
                    image
                        .partition(each.partition())
                        .flatMap(PartitionImage::nextLeader)
                        .isPresent());
    if (isUnderWay && deadlineNanos - loop.nowNanos() > 0) {
      return loop.later(POLL_MS).compose(now -> handedOver(begun, deadlineNanos));
    }
    List<PartitionResult> results =
        begun.results().stream().map(each -> outcome(each, image)).toList();
    return Future.succeededFuture(new ControllerResult.PartitionsDone(results, image.version()));
  }

  private static PartitionResult outcome(PartitionResult begun, ClusterImage image) {
    PartitionImage now = image.partition(begun.partition()).orElse(null);
    if (begun.error() != ErrorCode.NONE || now == null || now.isLedBy(now.replicas().getFirst())) {
      return begun;
    }
    return new PartitionResult(
        begun.partition(),
        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
        now.nextLeader().isPresent()
            ? "the in-sync replicas have not caught up yet; the leader hands over once they have"
            : "broker %s became unavailable before it could lead"
                .formatted(now.replicas().getFirst()));
  }

  private static ElectLeadersResponseData ofNamed(
      ElectLeadersRequestData request, PartitionResults partitionResults) {
    List<ReplicaElectionResult> results = new ArrayList<>();
    for (ElectLeadersRequestData.TopicPartitions topic : request.topicPartitions()) {
      results.add(result(topic.topic(), topic.partitions(), partitionResults));
    }
    return new ElectLeadersResponseData().setReplicaElectionResults(results);
  }

  private static ElectLeadersResponseData ofAll(
      ControllerResult.PartitionsDone answer, ClientAccess access) {
    PartitionResults partitionResults = new PartitionResults(access).with(answer);
    Map<String, List<Integer>> byTopic = new LinkedHashMap<>();
    for (PartitionResult each : answer.results()) {
      TopicImage topic = access.topic(ALTER, each.partition().topicId());
      if (topic != null) {
        byTopic
            .computeIfAbsent(topic.name().value(), name -> new ArrayList<>())
            .add(each.partition().partition());
      }
    }
    List<ReplicaElectionResult> results = new ArrayList<>();
    byTopic.forEach(
        (topic, partitions) -> results.add(result(topic, partitions, partitionResults)));
    return new ElectLeadersResponseData().setReplicaElectionResults(results);
  }

  private static ReplicaElectionResult result(
      String topic, List<Integer> partitions, PartitionResults partitionResults) {
    List<ElectLeadersResponseData.PartitionResult> results = new ArrayList<>();
    for (int partition : partitions) {
      PartitionResults.Outcome verdict = partitionResults.of(topic, partition);
      results.add(
          new ElectLeadersResponseData.PartitionResult()
              .setPartitionId(partition)
              .setErrorCode(verdict.error().code())
              .setErrorMessage(verdict.reason()));
    }
    return new ReplicaElectionResult().setTopic(topic).setPartitionResult(results);
  }
}
