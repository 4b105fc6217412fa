package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.TopicCreated;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/** A controller whose proposals are committed as it makes them, in a cluster of some brokers. */
final class RulesFixture {
  private static final TopicId TOPIC = new TopicId(1, 2);

  final Controller controller;
  private MetadataState state = MetadataState.empty();
  private long starts;

  /** Sees each proposal after it is committed. */
  Consumer<Proposal> onCommit = proposal -> {};

  /** Whether leaders hand over as soon as a decision asks them to. */
  boolean handsOver = true;

  RulesFixture() {
    this(Map.of("cluster.balance.enable", "false"));
  }

  RulesFixture(Map<String, String> settings) {
    this(settings, MetadataState.SUPPORTED_VERSION);
  }

  /** Of a metadata version, which may be one of a former release. */
  RulesFixture(Map<String, String> settings, int metadataVersion) {
    controller = new Controller(BrokerSettings.of(settings), new SplittableRandom(5));
    commit(controller.onElected(new NodeId(1), 1));
    commit(
        new Proposal(
            1, state.lastProposal(), List.of(new ClusterFounded("cluster", metadataVersion))));
    take(controller.makeKeys());
  }

  MetadataState state() {
    return state;
  }

  void commit(Proposal proposal) {
    state = ImageApplier.apply(state, state.index() + 1, proposal);
    controller.onCommitted(state);
    onCommit.accept(proposal);
  }

  <T> T take(Decision<T> decision) {
    if (decision instanceof Decision.Propose<T> propose) {
      commit(propose.proposal());
      return propose.result();
    } else if (decision instanceof Decision.Part<T> part) {
      commit(part.proposal());
      return take(part.rest().get());
    } else if (decision instanceof Decision.Unchanged<T> unchanged) {
      return unchanged.result();
    }
    throw new AssertionError("refused: " + decision);
  }

  <T> T decide(Function<BrokerDecisions, Decision<T>> request) {
    T result = take(request.apply(controller.brokers()));
    handOver();
    return result;
  }

  private void handOver() {
    Map<NodeId, List<IsrChange>> byLeader = new LinkedHashMap<>();
    for (TopicImage topic : state.cluster().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (handsOver && partition.nextLeader().isPresent()) {
          byLeader
              .computeIfAbsent(partition.leader().orElseThrow(), leader -> new ArrayList<>())
              .add(handoverOf(topic.partitionId(partition.partition()), partition));
        }
      }
    }
    byLeader.forEach(
        (leader, changes) ->
            take(controller.brokers().alterIsr(leader, broker(leader).incarnation(), changes)));
  }

  /** The request of a leader whose in-sync replicas have every record. */
  static IsrChange handoverOf(PartitionId id, PartitionImage partition) {
    return new IsrChange(
        id,
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        partition.inSyncReplicas().stream()
            .filter(node -> !partition.isLedBy(node))
            .map(node -> new IsrChange.Member(node, IsrChange.ANY_INCARNATION))
            .toList(),
        List.of());
  }

  ErrorCode refusal(Function<BrokerDecisions, Decision<?>> request) {
    return request.apply(controller.brokers()) instanceof Decision.Refused<?> refused
        ? refused.code()
        : ErrorCode.NONE;
  }

  BrokerRegistration registration(NodeId node, String disk, boolean unclean) {
    return registration(node, disk, unclean, Optional.empty());
  }

  /** Of a process that has just started. */
  BrokerRegistration registration(
      NodeId node, String disk, boolean unclean, Optional<String> rack) {
    starts++;
    return new BrokerRegistration(
        node,
        disk,
        rack,
        List.of(new BrokerEndpoint(BrokerListener.BUS, "host" + node, 7801)),
        MetadataState.SUPPORTED_VERSION,
        unclean,
        new ProcessIncarnation(starts, "life" + starts));
  }

  BrokerImage register(NodeId node, String disk, boolean unclean) {
    return decide(brokers -> brokers.register(registration(node, disk, unclean)));
  }

  BrokerImage broker(NodeId node) {
    return state.cluster().broker(node).orElseThrow();
  }

  BrokerImage unfence(NodeId node) {
    return decide(brokers -> brokers.unfence(node, broker(node).incarnation()));
  }

  /** Lets the replicas of unfenced brokers report equal logs, and holds the elections. */
  void compare() {
    state.cluster().brokers().stream()
        .filter(broker -> !broker.fenced())
        .forEach(broker -> tellPosition(broker.id(), new ReplicaPosition(0, 10)));
    elect();
  }

  /** Holds the elections that the reports allow. */
  void elect() {
    decide(brokers -> brokers.propose(brokers.elections()));
  }

  /** Registers and unfences these, with disks named by their numbers. */
  void brokers(NodeId... nodes) {
    for (NodeId node : nodes) {
      register(node, "disk" + node, false);
      unfence(node);
    }
  }

  void fence(NodeId... nodes) {
    List<BrokerImage> lives = new ArrayList<>();
    for (NodeId node : nodes) {
      lives.add(broker(node));
    }
    decide(brokers -> brokers.fence(lives));
  }

  /** A topic of one partition with these replicas, all in sync. */
  void topic(List<NodeId> replicas) {
    topic(new TopicName("topic"), replicas);
  }

  void topic(TopicName name, List<NodeId> replicas) {
    topic(name, replicas, Map.of());
  }

  void topic(TopicName name, List<NodeId> replicas, Map<String, String> settings) {
    PartitionImage partition =
        new PartitionImage(0, Optional.of(replicas.get(0)), 0, 0, replicas, replicas);
    commit(
        new Proposal(
            state.controllerTerm(),
            state.lastProposal(),
            List.of(new TopicCreated(TOPIC, name, List.of(partition), settings, false))));
  }

  PartitionId partitionId() {
    return new PartitionId(TOPIC, 0);
  }

  PartitionImage partition() {
    return state.cluster().topic(TOPIC).orElseThrow().partitions().get(0);
  }

  IsrChange change(
      int leaderEpoch, int partitionEpoch, Map<NodeId, Long> members, NodeId... lacking) {
    return new IsrChange(
        partitionId(),
        leaderEpoch,
        partitionEpoch,
        members.entrySet().stream()
            .map(entry -> new IsrChange.Member(entry.getKey(), entry.getValue()))
            .toList(),
        List.of(lacking));
  }

  ErrorCode alter(NodeId asker, long incarnation, IsrChange change) {
    Decision<List<PartitionResult>> decision =
        controller.brokers().alterIsr(asker, incarnation, List.of(change));
    return decision instanceof Decision.Refused<List<PartitionResult>> refused
        ? refused.code()
        : decide(brokers -> decision).get(0).error();
  }

  List<PartitionId> positionsWanted(NodeId node) {
    return controller.brokers().positionsWanted(broker(node));
  }

  void tellPosition(NodeId node, ReplicaPosition position) {
    controller.brokers().onPositions(broker(node), Map.of(partitionId(), position));
  }

  /** Runs the changes of voters, which maintenance does before any change of a partition. */
  void settleVoters() {
    for (int step = 0; step < 10 && controller.brokers().hasOtherVoters(); step++) {
      maintain();
    }
  }

  void maintain() {
    maintain(true);
  }

  void maintain(boolean isCalm) {
    decide(brokers -> brokers.maintain(isCalm));
  }

  /** Lets the replicas that stay after a move find their logs intact. */
  void verify() {
    for (TopicImage topic : state.cluster().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        VerifiedReplica replica =
            new VerifiedReplica(
                topic.partitionId(partition.partition()), partition.partitionEpoch());
        partition.replicas().stream()
            .filter(partition::awaitsVerificationBy)
            .forEach(node -> decide(brokers -> brokers.confirmReplicas(node, List.of(replica))));
      }
    }
  }
}
