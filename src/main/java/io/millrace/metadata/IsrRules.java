package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.control.IsrChange;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for changes of the in-sync replicas (ISR) that a leader asks for: a compare-and-set on
 * the leader's broker epoch, leader epoch and partition epoch (KIP-497). A replica cannot join the
 * ISR if its broker registered again since the leader saw it, or is fenced (KIP-841, KIP-903). One
 * that is being drained can: it is a replica until its move completes. A leader that proposes an
 * ISR without itself, of replicas that have all committed records, resigns: one of those becomes
 * leader. In a {@link IsrChange#isHandoverBy handover} it stays in sync. A follower may ask for one
 * change only: to leave, because its replica is offline.
 */
final class IsrRules {
  private IsrRules() {}

  /**
   * The partition with the new in-sync replicas, after completing a pending move if they allow it;
   * its partition epoch always grows.
   */
  static PartitionDecision alter(
      ClusterImage image, BrokerImage sender, IsrChange change, LeaderElection election) {
    Optional<TopicImage> topic =
        image
            .topic(change.partition().topicId())
            .filter(found -> found.hasPartition(change.partition().partition()));
    if (topic.isEmpty()) {
      return new PartitionDecision.Refused(
          ErrorCode.UNKNOWN_TOPIC_ID, "there is no partition " + change.partition());
    }
    PartitionImage partition = topic.get().partitions().get(change.partition().partition());
    PartitionDraft draft = new PartitionDraft(image, topic.get(), partition);
    if (partition.isLedBy(sender.id()) && change.isHandoverBy(sender.id())) {
      return wrongEpoch(partition, sender, change)
          .orElseGet(() -> handedOver(draft, change, election));
    }
    return wrongEpoch(partition, sender, change)
        .or(() -> wrongMembers(image, partition, sender, change))
        .orElseGet(() -> changed(draft, sender, change, election));
  }

  /** Never a refusal: the leader holds its writes until it sees a later partition epoch. */
  private static PartitionDecision handedOver(
      PartitionDraft draft, IsrChange change, LeaderElection election) {
    draft.requireNewPartitionEpoch();
    election.completeHandover(draft, change.nodes());
    Reassignment.completeIfDone(draft, election);
    return new PartitionDecision.Changed(draft.finished());
  }

  private static Optional<PartitionDecision> wrongEpoch(
      PartitionImage partition, BrokerImage sender, IsrChange change) {
    if (sender.fenced() || !(partition.isLedBy(sender.id()) || leaves(partition, sender, change))) {
      return Optional.of(
          new PartitionDecision.Refused(
              ErrorCode.NOT_LEADER_OR_FOLLOWER,
              "broker " + sender.id() + " does not lead " + change.partition()));
    }
    if (change.leaderEpoch() != partition.leaderEpoch()) {
      return Optional.of(
          new PartitionDecision.Refused(
              ErrorCode.FENCED_LEADER_EPOCH,
              "leader epoch " + change.leaderEpoch() + ", it is " + partition.leaderEpoch()));
    }
    if (change.partitionEpoch() != partition.partitionEpoch()) {
      return Optional.of(
          new PartitionDecision.Refused(
              ErrorCode.INVALID_UPDATE_VERSION,
              "partition epoch %s, it is %s"
                  .formatted(change.partitionEpoch(), partition.partitionEpoch())));
    }
    return Optional.empty();
  }

  private static Optional<PartitionDecision> wrongMembers(
      ClusterImage image, PartitionImage partition, BrokerImage sender, IsrChange change) {
    boolean isSet = new HashSet<>(change.nodes()).size() == change.members().size();
    boolean mayResign =
        !change.members().isEmpty() && change.nodes().stream().allMatch(partition::mayLead);
    if (!isSet
        || (resigns(sender, change) && !mayResign)
        || !Collections.disjoint(change.nodes(), change.lacking())
        || !partition.replicas().containsAll(change.nodes())) {
      return Optional.of(
          new PartitionDecision.Refused(
              ErrorCode.INVALID_REQUEST,
              String.format(
                  "requested in-sync replicas %s, expected the leader and other replicas out of %s,"
                      + " or, to resign, only replicas with all committed records; replicas that"
                      + " lack some: %s",
                  change.nodes(), partition.replicas(), change.lacking())));
    }
    for (IsrChange.Member member : change.members()) {
      if (!mayBeInSync(image, partition, member)) {
        return Optional.of(
            new PartitionDecision.Refused(
                ErrorCode.INELIGIBLE_REPLICA,
                "broker %s is fenced, or not registered with incarnation %s"
                    .formatted(member.node(), member.incarnation())));
      }
    }
    return Optional.empty();
  }

  private static boolean leaves(PartitionImage partition, BrokerImage sender, IsrChange change) {
    Set<NodeId> others = new HashSet<>(partition.inSyncReplicas());
    others.remove(sender.id());
    return partition.isInSyncFollower(sender.id())
        && others.equals(new HashSet<>(change.nodes()))
        && change.lacking().isEmpty();
  }

  private static boolean resigns(BrokerImage sender, IsrChange change) {
    return !change.nodes().contains(sender.id());
  }

  private static boolean mayBeInSync(
      ClusterImage image, PartitionImage partition, IsrChange.Member member) {
    Optional<BrokerImage> broker = image.broker(member.node());
    if (broker.isEmpty() || broker.get().fenced()) {
      return false;
    }
    boolean isSameLife =
        member.incarnation() == IsrChange.ANY_INCARNATION
            || member.incarnation() == broker.get().incarnation();
    boolean enters = !partition.inSyncReplicas().contains(member.node());
    return enters ? broker.get().incarnation() == member.incarnation() : isSameLife;
  }

  private static PartitionDecision changed(
      PartitionDraft draft, BrokerImage sender, IsrChange change, LeaderElection election) {
    draft.setInSync(change.nodes());
    change.lacking().forEach(draft::markIncomplete);
    draft.requireNewPartitionEpoch();
    if (resigns(sender, change)) {
      election.ensureLeader(draft);
    }
    Reassignment.completeIfDone(draft, election);
    return new PartitionDecision.Changed(draft.finished());
  }
}
