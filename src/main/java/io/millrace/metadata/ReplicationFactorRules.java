package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.TopicReplicationChanged;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for the replication factors of topics. An automatic one follows the size of the
 * cluster. Only an operator lowers any other, by altering the topic or by a reassignment to fewer
 * replicas. {@link Balancer} adds what partitions lack of it.
 */
final class ReplicationFactorRules {
  private ReplicationFactorRules() {}

  /** Sets the factor, and begins to remove the replicas beyond it. */
  static RuleResult<TopicImage> alter(ClusterImage image, TopicName name, int factor) {
    Optional<TopicImage> found = image.topic(name);
    if (found.isEmpty()) {
      return new Deny<>(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "there is no topic '" + name + "'; create it first");
    }
    TopicImage topic = found.get();
    long brokers = image.brokers().stream().filter(BrokerImage::isStaying).count();
    try {
      topic.checkReplicationFactor(factor, image);
    } catch (StreamException e) {
      return new Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    // The server's own topics were only fitted to a smaller cluster, and grow with it again.
    boolean grows = name.isInternal() && topic.replicationGrows() && factor >= brokers;
    List<MetadataRecord> records = new ArrayList<>();
    changed(topic, factor, grows, topic.placedByHand()).ifPresent(records::add);
    records.addAll(withoutSurplus(image, topic, factor).records());
    return new Grant<>(records, next -> next.cluster().topic(topic.id()).orElseThrow());
  }

  private static PartitionChanges withoutSurplus(ClusterImage image, TopicImage topic, int factor) {
    LeaderElection election = new LeaderElection(image.brokers());
    BrokerLoad load = BrokerLoad.of(image);
    PartitionChanges changes = new PartitionChanges();
    for (PartitionImage partition : topic.partitions()) {
      List<NodeId> target = new ArrayList<>(partition.targetReplicas());
      if (target.size() > factor) {
        load.remove(target);
        while (target.size() > factor) {
          target.remove(leastNeeded(image, load, partition, target));
        }
        load.add(target);
        PartitionDraft draft = new PartitionDraft(image, topic, partition);
        Reassignment.begin(draft, target, election);
        changes.add(topic, partition, draft.finished());
      }
    }
    return changes;
  }

  /**
   * The replica to give up: one that is leaving or behind, shares its rack, or has a full broker.
   */
  private static NodeId leastNeeded(
      ClusterImage image, BrokerLoad load, PartitionImage partition, List<NodeId> replicas) {
    Comparator<NodeId> byNeed =
        Comparator.<NodeId, Boolean>comparing(
                node -> image.broker(node).filter(BrokerImage::isStaying).isPresent())
            .thenComparing(partition::mayLead)
            .thenComparing(node -> isAloneInRack(image, node, replicas))
            .thenComparing(node -> node.equals(replicas.get(0)))
            .thenComparingInt(node -> -load.replicas(node));
    return replicas.stream().min(byNeed).orElseThrow();
  }

  private static boolean isAloneInRack(ClusterImage image, NodeId node, List<NodeId> replicas) {
    String rack = ReplicaPlacement.rack(image, node);
    return replicas.stream()
            .filter(other -> ReplicaPlacement.rack(image, other).equals(rack))
            .count()
        == 1;
  }

  /**
   * Fits the automatic factors to the number of brokers, up to the default. They rise with brokers
   * that can take replicas, and fall with those that an operator drains or forgets: one that is
   * down lowers none. No replica is removed for this. A factor above the default is an operator's.
   */
  static List<MetadataRecord> fit(ClusterImage image) {
    int least = Math.min(Balancer.DEFAULT_REPLICAS, ReplicaPlacement.candidates(image).size());
    long kept = image.brokers().stream().filter(broker -> !broker.draining()).count();
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      int now = topic.replicationFactor();
      if (topic.replicationGrows() && now <= Balancer.DEFAULT_REPLICAS) {
        int factor = (int) Math.max(1, Math.min(kept, Math.max(least, now)));
        changed(topic, factor, true, topic.placedByHand()).ifPresent(records::add);
      }
    }
    return records;
  }

  /**
   * The record that keeps the balancer from undoing an operator's reassignments. As in Kafka, they
   * change the factor: it falls with the first partition that gets fewer replicas, and rises when
   * all have more.
   *
   * @param targets the new replicas of the partitions whose moves were begun or cancelled
   * @param isPlacing whether a move was begun; cancelling the balancer's own changes nothing
   */
  static Optional<MetadataRecord> reassigned(
      TopicImage topic, Map<PartitionId, List<NodeId>> targets, boolean isPlacing) {
    if (!isPlacing && !topic.placedByHand()) {
      return Optional.empty();
    }
    int fewest = Integer.MAX_VALUE;
    int lowered = Integer.MAX_VALUE;
    for (PartitionImage partition : topic.partitions()) {
      List<NodeId> before = partition.targetReplicas();
      int now = targets.getOrDefault(topic.partitionId(partition.partition()), before).size();
      fewest = Math.min(fewest, now);
      lowered = now < before.size() ? Math.min(lowered, now) : lowered;
    }
    int factor = Math.min(lowered, Math.max(fewest, topic.replicationFactor()));
    return changed(
        topic, factor, topic.replicationGrows() && lowered >= Balancer.DEFAULT_REPLICAS, true);
  }

  private static Optional<MetadataRecord> changed(
      TopicImage topic, int factor, boolean grows, boolean placedByHand) {
    return factor == topic.replicationFactor()
            && grows == topic.replicationGrows()
            && placedByHand == topic.placedByHand()
        ? Optional.empty()
        : Optional.of(new TopicReplicationChanged(topic.id(), factor, grows, placedByHand));
  }
}
