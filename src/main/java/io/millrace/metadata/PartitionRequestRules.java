package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * The rules for requests about single partitions (reassignment, leader election, changes of in-sync
 * replicas), and the records that they write.
 */
final class PartitionRequestRules {
  private PartitionRequestRules() {}

  /**
   * Starts to move each of these partitions to other replicas, or cancels its move if none are
   * given.
   */
  static RuleResult<List<PartitionResult>> reassign(
      ClusterImage image, Map<PartitionId, Optional<List<NodeId>>> targets) {
    LeaderElection election = new LeaderElection(image.brokers());
    return each(
        image,
        List.copyOf(targets.keySet()),
        (topic, partition) -> {
          Optional<List<NodeId>> target = targets.get(topic.partitionId(partition.partition()));
          PartitionDraft draft = new PartitionDraft(image, topic, partition);
          if (target == null || target.isEmpty()) {
            if (!partition.isMoving()) {
              return new PartitionDecision.Refused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
            }
            Reassignment.cancel(draft, election);
          } else if (isAssignment(image, target.get())) {
            Reassignment.begin(draft, target.get(), election);
          } else {
            return new PartitionDecision.Refused(
                ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                "replicas " + target.get() + " must be distinct brokers of the cluster");
          }
          return new PartitionDecision.Changed(draft.finished());
        });
  }

  private static boolean isAssignment(ClusterImage image, List<NodeId> target) {
    return !target.isEmpty()
        && new HashSet<>(target).size() == target.size()
        && target.stream()
            .allMatch(
                node ->
                    image
                        .broker(node)
                        .filter(broker -> !broker.endpoints().isEmpty() || !broker.fenced())
                        .isPresent());
  }

  /**
   * Elects the preferred replicas, or, as an unclean election, the available replica with the
   * longest log of partitions without a leader.
   */
  static RuleResult<List<PartitionResult>> elect(
      ClusterImage image, List<PartitionId> partitions, boolean unclean, RecoveryRules recovery) {
    List<PartitionId> leaderless =
        partitions.stream()
            .filter(id -> image.partition(id).filter(one -> one.leader().isEmpty()).isPresent())
            .toList();
    Optional<RuleResult<List<PartitionResult>>> early =
        unclean ? recovery.ask(image, leaderless) : Optional.empty();
    if (early.isPresent()) {
      return early.get();
    }
    LeaderElection election = new LeaderElection(image.brokers());
    return each(
        image,
        partitions,
        (topic, partition) ->
            unclean
                ? electUncleanly(
                    image,
                    topic,
                    partition,
                    election,
                    recovery.known(image, topic.partitionId(partition.partition())),
                    recovery)
                : electPreferred(image, topic, partition, election));
  }

  private static PartitionDecision electPreferred(
      ClusterImage image, TopicImage topic, PartitionImage partition, LeaderElection election) {
    if (partition.isLedBy(partition.replicas().get(0))) {
      return new PartitionDecision.Refused(ErrorCode.ELECTION_NOT_NEEDED);
    }
    PartitionDraft draft = new PartitionDraft(image, topic, partition);
    election.electPreferred(draft);
    PartitionImage now = draft.finished();
    NodeId preferred = partition.replicas().get(0);
    return !now.isLedBy(preferred) && !now.nextLeader().equals(Optional.of(preferred))
        ? new PartitionDecision.Refused(
            ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
            "broker %s is not in sync, is being drained, or is offline".formatted(preferred))
        : new PartitionDecision.Changed(now);
  }

  private static PartitionDecision electUncleanly(
      ClusterImage image,
      TopicImage topic,
      PartitionImage partition,
      LeaderElection election,
      Map<NodeId, ReplicaPosition> positions,
      RecoveryRules recovery) {
    if (partition.leader().isPresent()) {
      return new PartitionDecision.Refused(ErrorCode.ELECTION_NOT_NEEDED);
    } else if (topic.name().equals(InternalTopics.TRANSACTIONS)) {
      return new PartitionDecision.Refused(
          ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
          "a replica that lacks decisions would end committed transactions otherwise; start one of"
              + " the brokers "
              + partition.inSyncReplicas()
              + " again");
    }
    PartitionDraft draft = recovery.draftForElection(image, topic, partition);
    ReplicaComparison comparison = new ReplicaComparison(draft, election, positions);
    comparison.elect();
    if (draft.leader().isEmpty()) {
      comparison.electUncleanly();
    }
    return draft.leader().isEmpty()
        ? new PartitionDecision.Refused(
            ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
            "all replicas are offline: " + partition.replicas())
        : new PartitionDecision.Changed(draft.finished());
  }

  /** The changes of in-sync replicas that a leader asks for. */
  static RuleResult<List<PartitionResult>> alterIsr(
      ClusterImage image, NodeId node, long incarnation, List<IsrChange> changes) {
    Optional<BrokerImage> sender = image.broker(node);
    if (sender.isEmpty() || sender.get().incarnation() != incarnation) {
      return BrokerRules.staleBroker(node, incarnation);
    }
    LeaderElection election =
        changes.stream().anyMatch(change -> change.isHandoverBy(node))
            ? LeaderElection.sharing(image)
            : new LeaderElection(image.brokers());
    Set<PartitionId> seen = new HashSet<>();
    Results results = new Results();
    for (IsrChange change : changes) {
      if (results.changes.exceedPart()) {
        break;
      }
      results.add(
          image,
          change.partition(),
          seen.add(change.partition())
              ? IsrRules.alter(image, sender.get(), change, election)
              : new PartitionDecision.Refused(
                  ErrorCode.INVALID_REQUEST, "the partition is listed twice"));
    }
    return results.grant();
  }

  private static RuleResult<List<PartitionResult>> each(
      ClusterImage image,
      List<PartitionId> partitions,
      BiFunction<TopicImage, PartitionImage, PartitionDecision> rule) {
    Results results = new Results();
    for (PartitionId id : new LinkedHashSet<>(partitions)) {
      if (results.changes.exceedPart()) {
        break;
      }
      PartitionDecision decision =
          image
              .topic(id.topicId())
              .filter(topic -> topic.hasPartition(id.partition()))
              .map(topic -> rule.apply(topic, topic.partitions().get(id.partition())))
              .orElseGet(
                  () ->
                      new PartitionDecision.Refused(
                          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + id));
      results.add(image, id, decision);
    }
    return results.grant();
  }

  /** The results of a request, and the changes that its accepted parts make. */
  private static final class Results {
    private final PartitionChanges changes = new PartitionChanges();
    private final List<PartitionResult> results = new ArrayList<>();

    void add(ClusterImage image, PartitionId id, PartitionDecision decision) {
      switch (decision) {
        case PartitionDecision.Refused refused ->
            results.add(new PartitionResult(id, refused.error(), refused.reason()));
        case PartitionDecision.Changed changed -> {
          TopicImage topic = image.topic(id.topicId()).orElseThrow();
          changes.add(topic, topic.partitions().get(id.partition()), changed.now());
          results.add(PartitionResult.done(id));
        }
      }
    }

    RuleResult<List<PartitionResult>> grant() {
      return new RuleResult.Grant<>(changes.records(), next -> List.copyOf(results));
    }
  }
}
