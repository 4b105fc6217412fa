package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.BrokerChanged;
import io.millrace.metadata.MetadataRecord.BrokerForgotten;
import io.millrace.metadata.MetadataRecord.BrokerRegistered;
import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.ControllerElected;
import io.millrace.metadata.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.StreamException;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRemoval;
import io.millrace.model.image.ProcessIncarnation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rules for changes of the cluster and its brokers, and the records that such changes write.
 * When the state of a broker changes, the leadership and in-sync replicas of its partitions change
 * in the same decision. The order of the records keeps each of its {@link DecisionParts} safe.
 */
final class BrokerRules {
  private BrokerRules() {}

  static RuleResult<String> initialize(MetadataState state, String clusterId) {
    if (!state.isInitialized()) {
      return new Grant<>(
          List.of(new ClusterFounded(clusterId, MetadataState.SUPPORTED_VERSION)),
          founded -> founded.cluster().clusterId());
    }
    if (state.cluster().clusterId().equals(clusterId)) {
      return new Grant<>(List.of(), founded -> clusterId);
    }
    return new Deny<>(
        ErrorCode.CLUSTER_ID_MISMATCH,
        String.format(
            "the metadata log belongs to cluster %s, expected %s; one of the two was copied from"
                + " another cluster",
            state.cluster().clusterId(), clusterId));
  }

  /**
   * Allocates a node id for a data directory that has none yet; repeated calls return the same one.
   * Until the node registers it is a fenced broker without endpoints.
   *
   * @param wanted the configured node id, -1 for any
   */
  static RuleResult<NodeId> allocateNodeId(MetadataState state, String directoryId, int wanted) {
    ClusterImage image = state.cluster();
    if (!state.isInitialized()) {
      return notInitialized();
    }
    Optional<BrokerImage> known =
        image.brokers().stream()
            .filter(broker -> broker.directoryId().equals(directoryId))
            .findFirst();
    if (known.isPresent() && (wanted == -1 || known.get().id().value() == wanted)) {
      return new Grant<>(List.of(), next -> known.get().id());
    }
    NodeId id = new NodeId(wanted == -1 ? lowestFree(image) : wanted);
    if (image.lastRegistration(id).isPresent()) {
      // The id exists already; the registration decides whether this node may use it.
      return new Grant<>(List.of(), next -> id);
    }
    BrokerImage reserved =
        new BrokerImage(
            id,
            directoryId,
            1,
            true,
            false,
            Optional.empty(),
            List.of(),
            1,
            ProcessIncarnation.UNKNOWN);
    return new Grant<>(List.of(new BrokerRegistered(reserved)), next -> id);
  }

  private static int lowestFree(ClusterImage image) {
    int free = 0;
    while (image.lastRegistration(new NodeId(free)).isPresent()) {
      free++;
    }
    return free;
  }

  /** Unfences a broker; partitions without a leader wait for a {@link ReplicaComparison}. */
  static RuleResult<BrokerImage> unfence(MetadataState state, NodeId node, long incarnation) {
    Optional<BrokerImage> broker = state.cluster().broker(node);
    if (broker.isEmpty() || broker.get().incarnation() != incarnation) {
      return staleBroker(node, incarnation);
    }
    return new Grant<>(
        broker.get().fenced()
            ? List.of(marks(broker.get(), false, broker.get().draining()))
            : List.of(),
        next -> next.cluster().broker(node).orElseThrow());
  }

  /** Fences these brokers, unless they have registered again since; they lose all leaderships. */
  static Grant<Integer> fence(MetadataState state, Collection<BrokerImage> registrations) {
    ClusterImage image = state.cluster();
    List<MetadataRecord> records = new ArrayList<>();
    List<NodeId> fenced = new ArrayList<>();
    for (BrokerImage registration : registrations) {
      Optional<BrokerImage> now =
          image
              .broker(registration.id())
              .filter(
                  broker -> broker.incarnation() == registration.incarnation() && !broker.fenced());
      if (now.isPresent()) {
        records.add(marks(now.get(), true, now.get().draining()));
        fenced.add(registration.id());
      }
    }
    for (NodeId node : fenced) {
      BrokerImage broker = image.broker(node).orElseThrow();
      image = image.withBroker(broker.marked(true, broker.draining()));
    }
    records.addAll(failOver(image).records());
    return new Grant<>(records, next -> fenced.size());
  }

  /**
   * Takes all fenced brokers out of the partitions that have a leader; the result is the number of
   * those. The image alone says what is left of a failover, so any controller can finish it.
   *
   * <p>New leaders come first. A controller of an earlier release does not finish a failover, but a
   * leader removes a silent follower under that one too.
   */
  static Grant<Integer> failOver(ClusterImage image) {
    Set<NodeId> fenced =
        image.brokers().stream()
            .filter(BrokerImage::fenced)
            .map(BrokerImage::id)
            .collect(Collectors.toSet());
    if (fenced.isEmpty()) {
      return new Grant<>(List.of(), next -> 0);
    }
    LeaderElection election = LeaderElection.sharing(image);
    PartitionChanges led =
        PartitionChanges.nextPart(
            image,
            partition -> partition.leader().filter(fenced::contains).isPresent(),
            (topic, draft) -> election.ensureLeader(draft));
    PartitionChanges followed =
        PartitionChanges.nextPart(
            image,
            partition ->
                partition.leader().filter(election::isActive).isPresent()
                    && !Collections.disjoint(fenced, partition.inSyncReplicas()),
            (topic, draft) -> election.ensureLeader(draft));
    List<MetadataRecord> records = new ArrayList<>(led.records());
    records.addAll(followed.records());
    return new Grant<>(records, next -> led.count() + followed.count());
  }

  /** Moves leaderships off the brokers that are being drained; the result is their number. */
  static Grant<Integer> relieveDraining(ClusterImage image) {
    if (image.brokers().stream().noneMatch(BrokerImage::draining)) {
      return new Grant<>(List.of(), next -> 0);
    }
    LeaderElection election = LeaderElection.sharing(image);
    PartitionChanges changes =
        PartitionChanges.nextPart(
            image,
            partition ->
                partition
                    .nextLeader()
                    .or(partition::leader)
                    .flatMap(image::broker)
                    .filter(BrokerImage::draining)
                    .isPresent(),
            (topic, draft) -> {
              draft.cancelHandover();
              draft
                  .leader()
                  .filter(leader -> image.broker(leader).orElseThrow().draining())
                  .ifPresent(leader -> election.moveLeadership(draft, leader));
            });
    return new Grant<>(changes.records(), next -> changes.count());
  }

  /**
   * Starts or stops draining a broker: its replicas move to others, and its leaderships at once.
   */
  static RuleResult<BrokerImage> drain(MetadataState state, NodeId node, boolean draining) {
    Optional<BrokerImage> broker = state.cluster().broker(node);
    if (broker.isPresent() && broker.get().draining() == draining) {
      return new Grant<>(List.of(), next -> broker.get());
    }
    Optional<StreamException> refusal =
        draining || broker.isEmpty()
            ? new NodeRemoval(state.cluster(), node).drainRefusal()
            : Optional.empty();
    if (refusal.isPresent()) {
      return new Deny<>(refusal.get().code(), String.valueOf(refusal.get().getMessage()));
    }
    ClusterImage image =
        state.cluster().withBroker(broker.get().marked(broker.get().fenced(), draining));
    List<MetadataRecord> records = new ArrayList<>();
    records.add(marks(broker.get(), broker.get().fenced(), draining));
    records.addAll(relieveDraining(image).records());
    return new Grant<>(records, next -> next.cluster().broker(node).orElseThrow());
  }

  /** Forgets a stopped broker; it no longer counts as having the records of any partition. */
  static RuleResult<NodeId> forget(ClusterImage image, NodeId node) {
    if (image.broker(node).isEmpty() && image.lastRegistration(node).isPresent()) {
      return new Grant<>(List.of(), next -> node);
    }
    Optional<StreamException> refusal = new NodeRemoval(image, node).forgetRefusal();
    if (refusal.isPresent()) {
      return new Deny<>(refusal.get().code(), String.valueOf(refusal.get().getMessage()));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.addAll(
        PartitionChanges.nextPart(
                image,
                partition -> partition.mayLead(node),
                (topic, draft) -> draft.markIncomplete(node))
            .records());
    records.add(new BrokerForgotten(node));
    return new Grant<>(records, next -> node);
  }

  private static BrokerChanged marks(BrokerImage broker, boolean fenced, boolean draining) {
    return new BrokerChanged(broker.id(), broker.incarnation(), fenced, draining);
  }

  static RuleResult<ProducerIdBlock> allocateProducerIds(
      MetadataState state, NodeId nodeId, int count) {
    if (state.cluster().broker(nodeId).isEmpty()) {
      return new Deny<>(
          ErrorCode.LEADER_NOT_AVAILABLE, "broker " + nodeId + " is not registered yet");
    }
    long first = state.nextProducerId();
    return new Grant<>(
        List.of(new ProducerIdsAllocated(nodeId, first, count)),
        next -> new ProducerIdBlock(first, first + count));
  }

  /**
   * The first records of a controller's term. Skipped terms show an election without an awaited
   * voter, so epochs and producer ids that only this voter knows are skipped too.
   */
  static List<MetadataRecord> beginTerm(MetadataState state, NodeId nodeId, long term) {
    ControllerElected elected = new ControllerElected(nodeId);
    if (!RecoveryEpochs.areSkipped(state.controllerTerm(), term)
        || !state.cluster().supports(Feature.SAFE_REMOVAL)) {
      return List.of(elected);
    }
    int skip = RecoveryEpochs.skipBetween(state.controllerTerm(), term);
    return List.of(
        elected,
        new EpochsSkipped(skip),
        new ProducerIdsAllocated(nodeId, state.nextProducerId(), skip * ProducerIdBlock.SIZE));
  }

  static <T> Deny<T> staleBroker(NodeId node, long incarnation) {
    return new Deny<>(
        ErrorCode.STALE_BROKER_EPOCH,
        "broker %s is not registered with incarnation %s; register again"
            .formatted(node, incarnation));
  }

  static <T> Deny<T> notInitialized() {
    return new Deny<>(ErrorCode.LEADER_NOT_AVAILABLE, "the cluster is not initialized yet");
  }
}
