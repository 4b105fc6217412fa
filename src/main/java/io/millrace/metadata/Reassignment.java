package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The move of a partition to other replicas (KIP-455): new replicas are added first, and old ones
 * are removed once all new ones are in sync. In-sync replicas stay in sync during the move, so that
 * nothing depends on a new replica before it has caught up.
 *
 * <p>{@code replicas = target replicas, then removing replicas}; {@code adding replicas} are those
 * of the target that the partition did not have before.
 */
final class Reassignment {
  private Reassignment() {}

  /** Starts a move to these replicas, in place of a move in progress. */
  static void begin(PartitionDraft draft, List<NodeId> target, LeaderElection election) {
    Set<NodeId> settled = new LinkedHashSet<>(draft.replicas());
    settled.removeAll(draft.adding());
    // Replicas that were being added and are in sync already hold acknowledged records.
    settled.addAll(draft.hadAllCommitted());
    settled.addAll(draft.lastKnownInSync());
    Set<NodeId> all = new LinkedHashSet<>(target);
    all.addAll(settled);
    List<NodeId> adding = new ArrayList<>(target);
    adding.removeAll(settled);
    List<NodeId> removing = new ArrayList<>(all);
    removing.removeAll(target);
    draft.setReplicas(List.copyOf(all), adding, removing);
    if (!draft.replicas().equals(draft.before().replicas())) {
      draft.cancelHandover();
    }
    completeIfDone(draft, election);
  }

  /** Cancels a move: the partition returns to its former replicas. */
  static void cancel(PartitionDraft draft, LeaderElection election) {
    List<NodeId> back = new ArrayList<>(draft.replicas());
    back.removeAll(draft.adding());
    begin(draft, back, election);
  }

  /** Completes the move as {@link #completeVerified} does, unless a log must be read first. */
  static void completeIfDone(PartitionDraft draft, LeaderElection election) {
    if (!needsVerification(draft)) {
      completeVerified(draft, election);
    }
  }

  /**
   * Whether the replicas that stay may all have damage that nobody has read yet. An added replica
   * has none, since it has just checked each batch that it copied.
   */
  private static boolean needsVerification(PartitionDraft draft) {
    return draft.adding().isEmpty();
  }

  /**
   * Completes the move once every added replica is in sync and enough in-sync replicas stay.
   * Without a leader it does not complete, because the former in-sync replicas are still needed. A
   * leader that does not stay hands over first.
   */
  static void completeVerified(PartitionDraft draft, LeaderElection election) {
    boolean isMoving = !draft.adding().isEmpty() || !draft.removing().isEmpty();
    if (!isMoving || draft.leader().isEmpty() || !draft.inSync().containsAll(draft.adding())) {
      return;
    }
    List<NodeId> stay = new ArrayList<>(draft.replicas());
    stay.removeAll(draft.removing());
    List<NodeId> inSync = new ArrayList<>(draft.inSync());
    inSync.retainAll(stay);
    boolean someoneCanLead = inSync.stream().anyMatch(election::isActive);
    if (!someoneCanLead || (inSync.size() < stay.size() && inSync.size() < inSyncNeeded(draft))) {
      return;
    }
    NodeId leader = draft.leader().orElseThrow();
    if (!stay.contains(leader) && election.isActive(leader)) {
      election.handOver(draft, inSync);
      if (draft.nextLeader().isPresent()) {
        return;
      }
    }
    draft.setInSync(inSync);
    draft.setReplicas(stay, List.of(), List.of());
    election.ensureLeader(draft);
  }

  /**
   * The in-sync replicas that must stay unless the whole target is in sync: the {@code
   * min.insync.replicas} of before the move. Where neither topic nor cluster sets one, the brokers
   * may have a higher default, so a move must not leave fewer than there were either.
   */
  private static int inSyncNeeded(PartitionDraft draft) {
    int minimum =
        TopicSettings.minInSyncReplicas(
            draft.settings(), draft.replicas().size() - draft.adding().size());
    return draft.settings().get(TopicSettings.MIN_INSYNC_REPLICAS) > 0
        ? minimum
        : Math.max(minimum, draft.inSync().size() - draft.adding().size());
  }
}
