package io.millrace.metadata;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.StoredSettings;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A mutable partition state while a decision is made. It begins with the present state; {@link
 * #finished} increases the epochs as needed.
 *
 * <p>Threading: one thread.
 */
final class PartitionDraft {
  private final StoredSettings stored;
  private final TopicImage topic;
  private final PartitionImage before;
  private final boolean hasHandovers;
  private Optional<NodeId> leader;
  private Optional<NodeId> nextLeader;
  private boolean newLeaderEpoch;
  private boolean newPartitionEpoch;
  private int leastLeaderEpoch;
  private List<NodeId> replicas;
  private List<NodeId> inSync;
  private List<NodeId> adding;
  private List<NodeId> removing;
  private List<NodeId> lastKnownInSync;
  private final Set<NodeId> replaced;
  private int lossAcceptedEpoch;
  private long leaderStartOffset;
  private boolean unclean;
  private boolean newHistory;
  private final Set<NodeId> lost = new HashSet<>();

  /**
   * Creates a draft of a partition's present state.
   *
   * @param image has the cluster's new defaults for topics
   * @param topic the topic with its new settings
   */
  PartitionDraft(ClusterImage image, TopicImage topic, PartitionImage before) {
    this.stored = image.storedSettings();
    this.topic = topic;
    this.before = before;
    this.hasHandovers = image.supports(Feature.HANDOVER);
    this.leader = before.leader();
    this.nextLeader = before.nextLeader();
    this.replicas = before.replicas();
    this.inSync = before.inSyncReplicas();
    this.adding = before.addingReplicas();
    this.removing = before.removingReplicas();
    this.lastKnownInSync = before.lastKnownInSync();
    this.replaced = new HashSet<>(before.replacedReplicas());
    this.lossAcceptedEpoch = before.lossAcceptedEpoch();
    this.leaderStartOffset = before.leaderStartOffset();
    this.unclean = before.leaderUnclean();
  }

  /** The state before this decision. */
  PartitionImage before() {
    return before;
  }

  /** The settings of the topic on which all nodes agree. */
  SettingValues settings() {
    return stored.agreedOn(topic);
  }

  TopicImage topic() {
    return topic;
  }

  int partition() {
    return before.partition();
  }

  Optional<NodeId> leader() {
    return leader;
  }

  /** The replica to which the leader is to hand over, as long as that is in sync. */
  Optional<NodeId> nextLeader() {
    return nextLeader.filter(next -> leader.isPresent() && inSync.contains(next));
  }

  List<NodeId> replicas() {
    return replicas;
  }

  List<NodeId> inSync() {
    return inSync;
  }

  List<NodeId> adding() {
    return adding;
  }

  List<NodeId> removing() {
    return removing;
  }

  List<NodeId> lastKnownInSync() {
    return lastKnownInSync;
  }

  /** Whether the node is not in sync but has all committed records. */
  boolean isEligible(NodeId node) {
    return before.eligibleLeaderReplicas().contains(node) && !lost.contains(node);
  }

  /** The replicas that had all committed records before this decision, in sync or not. */
  Set<NodeId> hadAllCommitted() {
    Set<NodeId> all = new LinkedHashSet<>(before.inSyncReplicas());
    all.addAll(before.eligibleLeaderReplicas());
    return all;
  }

  /** Makes this node the leader in a new epoch; the last known in-sync replicas are forgotten. */
  void setLeader(NodeId node, boolean cleanly) {
    leader = Optional.of(node);
    nextLeader = Optional.empty();
    newLeaderEpoch = true;
    lastKnownInSync = List.of();
    unclean |= !cleanly;
    newHistory |= !cleanly;
    leaderStartOffset = cleanly ? leaderStartOffset : 0;
  }

  /**
   * Has the leader hand over to this in-sync replica. Leaders of an earlier metadata version
   * cannot, and are replaced at once.
   */
  void handOverTo(NodeId node) {
    if (hasHandovers) {
      nextLeader = Optional.of(node);
    } else {
      setLeader(node, true);
    }
  }

  void cancelHandover() {
    nextLeader = Optional.empty();
  }

  /** Has the leader that was just elected delete its records below this offset. */
  void setLeaderStart(long offset) {
    leaderStartOffset = offset;
  }

  /** Begins a leader epoch of at least this number, under the same leader. */
  void raiseLeaderEpoch(int least) {
    newLeaderEpoch = true;
    leastLeaderEpoch = least;
  }

  /** Leaves the partition without a leader. */
  void endLeadership() {
    newLeaderEpoch |= leader.isPresent();
    leader = Optional.empty();
  }

  void setInSync(List<NodeId> nodes) {
    inSync = List.copyOf(nodes);
  }

  /**
   * Increases the partition epoch even if nothing else changes, since the leader that asked for the
   * change waits for that (KIP-497).
   */
  void requireNewPartitionEpoch() {
    newPartitionEpoch = true;
  }

  /** Marks a node that lacks, or may lack, committed records. */
  void markIncomplete(NodeId node) {
    lost.add(node);
    inSync = inSync.stream().filter(member -> !member.equals(node)).toList();
  }

  /**
   * Marks a node that may have an empty disk in place of the one that had all committed records.
   */
  void markReplaced(NodeId node) {
    replaced.add(node);
  }

  /** Marks a node that is known to lack committed records, so that nothing waits for it. */
  void markLacking(NodeId node) {
    markIncomplete(node);
    lastKnownInSync = lastKnownInSync.stream().filter(member -> !member.equals(node)).toList();
  }

  /** Lets the leader that was just elected continue without the files that it has lost. */
  void acceptLoss() {
    lossAcceptedEpoch = before.leaderEpoch() + 1;
  }

  /**
   * Remembers the replicas that had all committed records, until all of them are back or a leader
   * is elected.
   */
  void rememberLastKnownInSync() {
    Set<NodeId> all = new LinkedHashSet<>(lastKnownInSync);
    all.addAll(hadAllCommitted());
    lastKnownInSync = List.copyOf(all);
  }

  /**
   * Assigns the replicas. A removed replica deletes its log, so its removal begins a leader epoch:
   * none of its earlier fetches counts if it is added again, whichever images a node skips.
   */
  void setReplicas(List<NodeId> newReplicas, List<NodeId> newAdding, List<NodeId> newRemoving) {
    newLeaderEpoch |= !newReplicas.containsAll(replicas);
    replicas = List.copyOf(newReplicas);
    adding = List.copyOf(newAdding);
    removing = List.copyOf(newRemoving);
  }

  /** The decided state; the original partition if nothing changed. */
  PartitionImage finished() {
    boolean stillUnclean = unclean && !inSync.containsAll(replicas);
    List<NodeId> newEligible = newEligible();
    List<NodeId> newReplaced =
        inReplicaOrder(lastKnownInSync).stream().filter(replaced::contains).toList();
    boolean isSame =
        !newLeaderEpoch
            && !newPartitionEpoch
            && leader.equals(before.leader())
            && nextLeader().equals(before.nextLeader())
            && replicas.equals(before.replicas())
            && inSync.equals(before.inSyncReplicas())
            && adding.equals(before.addingReplicas())
            && removing.equals(before.removingReplicas())
            && lastKnownInSync.equals(before.lastKnownInSync())
            && newReplaced.equals(before.replacedReplicas())
            && stillUnclean == before.leaderUnclean()
            && newEligible.equals(before.eligibleLeaderReplicas());
    return isSame
        ? before
        : new PartitionImage(
            before.partition(),
            leader,
            Math.max(leastLeaderEpoch, before.leaderEpoch() + (newLeaderEpoch ? 1 : 0)),
            before.partitionEpoch() + 1,
            replicas,
            inReplicaOrder(inSync),
            adding,
            removing,
            inReplicaOrder(lastKnownInSync),
            stillUnclean,
            newEligible,
            newReplaced,
            lossAcceptedEpoch,
            stillUnclean ? leaderStartOffset : 0,
            nextLeader());
  }

  /**
   * The new eligible leader replicas: a replica that leaves the ISR while fewer than {@code
   * min.insync.replicas} stay keeps all committed records until that many are in sync again, since
   * nothing is committed in between.
   */
  private List<NodeId> newEligible() {
    int settled = replicas.size() - adding.size();
    boolean mayCommit = inSync.size() >= TopicSettings.minInSyncReplicas(settings(), settled);
    if (mayCommit || newHistory) {
      return List.of();
    }
    Set<NodeId> eligible = hadAllCommitted();
    eligible.removeAll(inSync);
    eligible.removeAll(lost);
    return inReplicaOrder(eligible);
  }

  private List<NodeId> inReplicaOrder(Collection<NodeId> nodes) {
    List<NodeId> ordered = new ArrayList<>(replicas);
    ordered.retainAll(nodes);
    return ordered;
  }
}
