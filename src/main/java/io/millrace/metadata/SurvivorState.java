package io.millrace.metadata;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The metadata of a cluster that is forced to go on with one node. The lost nodes may have decided
 * more than this one knows, so every counter rises by a step that they cannot have made.
 *
 * <p>Threading: pure functions.
 */
public final class SurvivorState {

  private static final long STEP = 1_000_000_000L;

  private SurvivorState() {}

  /**
   * The state of a new single-node cluster. The survivor is the only replica of the partitions that
   * it holds. The others have no leader until one of their nodes rejoins, or their loss is
   * accepted.
   *
   * @param held the partitions that the survivor has a folder of
   */
  public static MetadataState of(
      MetadataState last, NodeId survivor, Set<PartitionId> held, String clusterId) {
    ClusterImage image =
        withReplicationFactors(last)
            .withVersion(last.index() + STEP)
            .withClusterId(clusterId)
            .withQuorum(QuorumImage.EMPTY);
    // Whatever the store has said before, tiered partitions wait until it is asked again.
    TierOwner owner = image.tiers().owner();
    image = image.withTiers(image.tiers().withOwner(owner.with(false, owner.backupIndex())));
    for (BrokerImage broker : last.cluster().brokers()) {
      image =
          image.withBroker(
              broker.id().equals(survivor)
                  ? unregistered(broker)
                  : broker.marked(true, broker.draining()));
    }
    for (TopicImage topic : last.cluster().topics()) {
      List<PartitionImage> partitions =
          topic.partitions().stream()
              .map(
                  old ->
                      partition(old, survivor, held.contains(topic.partitionId(old.partition()))))
              .toList();
      image =
          image.withTopic(
              new TopicImage(
                  topic.id(),
                  topic.name(),
                  partitions,
                  topic.settings(),
                  topic.replicationGrows(),
                  topic.replicationFactor(),
                  topic.placedByHand(),
                  topic.mirror(),
                  topic.createdVersion(),
                  topic.splits()));
    }
    return new MetadataState(
        image, last.controllerTerm(), last.lastProposal(), last.nextProducerId() + STEP);
  }

  /**
   * The image in a version that stores replication factors, which the remaining replicas no longer
   * tell. Later raises are left to the next start, since their migrations need the node's settings.
   */
  private static ClusterImage withReplicationFactors(MetadataState last) {
    if (last.cluster().supports(Feature.SAFE_OPERATIONS)) {
      return last.cluster();
    }
    MetadataRecord raised =
        new MetadataRecord.MetadataVersionRaised(Feature.SAFE_OPERATIONS.version());
    Proposal proposal = new Proposal(last.controllerTerm(), last.lastProposal(), List.of(raised));
    return ImageApplier.apply(last, last.index() + 1, proposal).cluster();
  }

  /**
   * Whether a state is a step beyond this entry of the log. It is not if it comes from metadata
   * that is older than an earlier recovery, whose counters it would repeat.
   */
  public static boolean isBeyond(MetadataState state, long index) {
    return state.index() - index > STEP / 2;
  }

  private static BrokerImage unregistered(BrokerImage known) {
    return new BrokerImage(
        known.id(),
        "",
        known.incarnation(),
        true,
        false,
        known.rack(),
        List.of(),
        MetadataState.SUPPORTED_VERSION,
        ProcessIncarnation.UNKNOWN);
  }

  private static PartitionImage partition(PartitionImage old, NodeId survivor, boolean isHeld) {
    List<NodeId> others =
        isHeld
            ? List.of()
            : old.replicas().stream().filter(node -> !node.equals(survivor)).toList();
    List<NodeId> complete = others.stream().filter(old::mayLead).toList();
    List<NodeId> replicas = Stream.concat(others.stream(), Stream.of(survivor)).toList();
    // The recovery must not hide that the other replicas were behind, or had lost their disks.
    List<NodeId> lastKnown =
        complete.isEmpty()
            ? others.stream().filter(old.lastKnownInSync()::contains).toList()
            : List.of();
    return new PartitionImage(
        old.partition(),
        Optional.empty(),
        Math.addExact(old.leaderEpoch(), RecoveryEpochs.STEP),
        Math.addExact(old.partitionEpoch(), RecoveryEpochs.STEP),
        replicas,
        others.isEmpty() ? replicas : complete,
        List.of(),
        List.of(),
        lastKnown,
        false,
        List.of(),
        lastKnown.stream().filter(old.replacedReplicas()::contains).toList(),
        old.lossAcceptedEpoch(),
        0,
        Optional.empty());
  }
}
