package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.RecordLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The election of a leader for a partition without one, by the logs that its replicas report.
 *
 * <ol>
 *   <li>The longest log of the in-sync and eligible replicas (KIP-966) leads, unless it lacks files
 *       or ends before a record that another has seen committed. While such a replica is away, it
 *       is waited for.
 *   <li>If all of them may have lost their last records, as after a power loss, the longest log of
 *       all replicas leads once they have all reported.
 *   <li>If records are known to be lost, or nobody is left who had them all, only {@link
 *       #electUncleanly} gives the partition a leader.
 * </ol>
 */
final class ReplicaComparison {
  private final PartitionDraft draft;
  private final PartitionImage before;
  private final LeaderElection election;
  private final Map<NodeId, ReplicaPosition> positions;
  private final long committedOffset;

  /**
   * @param positions the reports of the replicas; those of fenced brokers are evidence only
   */
  ReplicaComparison(
      PartitionDraft draft, LeaderElection election, Map<NodeId, ReplicaPosition> positions) {
    this.draft = draft;
    this.before = draft.before();
    this.election = election;
    this.positions = positions;
    this.committedOffset =
        positions.entrySet().stream()
            .filter(report -> knowsHistory(report.getKey()))
            .mapToLong(report -> highWatermark(report.getValue()))
            .max()
            .orElse(0);
  }

  /** Whether the replica's high watermark cannot be one from before records were given up. */
  private boolean knowsHistory(NodeId node) {
    return before.mayLead(node)
        || before.lastKnownInSync().contains(node)
        || (!before.leaderUnclean() && !before.addingReplicas().contains(node));
  }

  private static long highWatermark(ReplicaPosition position) {
    return Math.max(
        position.highWatermark(), position.loss().map(RecordLoss::highWatermark).orElse(0L));
  }

  /** Elects a leader, if that gives up no record that is known to have been committed. */
  void elect() {
    markLosses();
    Optional<NodeId> inSync =
        election.first(draft, node -> draft.inSync().contains(node) && isLongestComplete(node));
    if (inSync.isPresent()) {
      lead(inSync.get(), true);
      draft.setInSync(
          draft.inSync().stream()
              .filter(node -> election.isActive(node) && isWhole(node))
              .toList());
      return;
    }
    Optional<NodeId> eligible =
        election.first(draft, node -> draft.isEligible(node) && isLongestComplete(node));
    if (eligible.isPresent()) {
      leadAlone(eligible.get(), true);
    } else if (complete().isEmpty()) {
      longestWhole().filter(this::hasAllThatSurvived).ifPresent(node -> leadAlone(node, false));
    }
  }

  /** A shorter log may be an older copy, and high watermarks lag too far to show that. */
  private boolean isLongestComplete(NodeId node) {
    return isWhole(node)
        && complete().stream()
            .filter(other -> election.isActive(other) && isWhole(other))
            .allMatch(other -> position(other).compareTo(position(node)) <= 0);
  }

  /** A replica that lacks files is remembered, since it may come back with them. */
  private void markLosses() {
    List<NodeId> candidates = complete().stream().filter(positions::containsKey).toList();
    for (NodeId node : candidates) {
      if (position(node).loss().isPresent()) {
        draft.markIncomplete(node);
        draft.rememberLastKnownInSync();
      }
    }
    for (NodeId node : candidates) {
      if (isWhole(node) && lacksCommitted(position(node))) {
        draft.markLacking(node);
      }
    }
  }

  /** An older copy can reach the committed offset with records that were cut since. */
  private boolean lacksCommitted(ReplicaPosition log) {
    return log.endOffset() < committedOffset
        || (log.lastEpoch() >= 0 && log.lastEpoch() < committedEpoch());
  }

  /** The latest leader epoch that is known to have a committed record; -1 if none is. */
  private int committedEpoch() {
    return positions.keySet().stream()
        .filter(node -> knowsHistory(node) && isWhole(node))
        .map(this::position)
        .mapToInt(
            log -> log.highWatermark() >= log.endOffset() ? log.lastEpoch() : log.committedEpoch())
        .max()
        .orElse(-1);
  }

  /** The replicas that are still taken to have all committed records. */
  List<NodeId> complete() {
    return draft.replicas().stream()
        .filter(node -> draft.inSync().contains(node) || draft.isEligible(node))
        .toList();
  }

  /** The last known in-sync replicas whose logs cannot be compared yet. */
  List<NodeId> awaited() {
    return draft.lastKnownInSync().stream()
        .filter(node -> !election.isActive(node) || !isKnown(node))
        .toList();
  }

  private boolean hasAllThatSurvived(NodeId longest) {
    ReplicaPosition position = position(longest);
    return awaited().isEmpty()
        && position.endOffset() >= committedOffset
        && (position.endOffset() > 0 || draft.replicas().stream().allMatch(this::isKnown))
        && draft.lastKnownInSync().stream().anyMatch(node -> covers(position, node));
  }

  /** Whether the longest log has all that a last known in-sync replica had on stable storage. */
  private boolean covers(ReplicaPosition longest, NodeId lastKnown) {
    return loss(lastKnown)
        .map(loss -> loss.isEndExact() && loss.logEndOffset() <= longest.highWatermark())
        .orElseGet(() -> !isEmptied(lastKnown));
  }

  private boolean isEmptied(NodeId node) {
    return before.replacedReplicas().contains(node)
        && isWhole(node)
        && position(node).endOffset() == 0;
  }

  /** Makes the running replica with the most records the leader, whatever it lacks. */
  void electUncleanly() {
    Optional<NodeId> whole = longestWhole();
    long wholeEnd = whole.map(node -> position(node).endOffset()).orElse(0L);
    Optional<NodeId> partial =
        best(node -> loss(node).isPresent(), Comparator.comparingLong(this::offsetsLeft))
            .filter(node -> wholeEnd == 0 || offsetsLeft(node) > wholeEnd);
    partial.or(() -> whole).ifPresent(node -> leadAlone(node, false));
    if (partial.isPresent()) {
      draft.acceptLoss();
    }
  }

  private long offsetsLeft(NodeId node) {
    RecordLoss loss = loss(node).orElseThrow();
    return loss.logEndOffset() - (loss.toOffset() - loss.fromOffset());
  }

  /** Of equal logs, one that was in sync last: the others may have missed a deletion of records. */
  private Optional<NodeId> longestWhole() {
    Optional<NodeId> byEpoch =
        best(
            this::isWhole,
            Comparator.comparing(this::position)
                .thenComparing(node -> draft.lastKnownInSync().contains(node) && !isEmptied(node)));
    long end = byEpoch.map(node -> position(node).endOffset()).orElse(0L);
    return best(node -> hasDeletedBeyond(node, end), Comparator.comparing(this::position))
        .or(() -> byEpoch);
  }

  /** A log that has deleted all its records has no epoch by which it could be compared. */
  private boolean hasDeletedBeyond(NodeId node, long offset) {
    return draft.lastKnownInSync().contains(node)
        && isWhole(node)
        && position(node).lastEpoch() < 0
        && position(node).endOffset() > offset;
  }

  /** The first of the best active replicas. */
  private Optional<NodeId> best(Predicate<NodeId> may, Comparator<NodeId> order) {
    return draft.replicas().stream()
        .filter(node -> election.isActive(node) && may.test(node))
        .max(order)
        .flatMap(
            top -> election.first(draft, node -> may.test(node) && order.compare(node, top) == 0));
  }

  private void leadAlone(NodeId replica, boolean cleanly) {
    lead(replica, cleanly);
    draft.setInSync(List.of(replica));
  }

  /** The start never passes the leader's end, since later offsets are given to new records. */
  private void lead(NodeId replica, boolean cleanly) {
    long start = Math.max(before.leaderStartOffset(), cleanly ? 0 : missedStart(replica));
    draft.setLeader(replica, cleanly);
    // A log from a forgotten history may be ahead, and takes no batch of an earlier epoch.
    draft.raiseLeaderEpoch(position(replica).lastEpoch() + 1);
    draft.setLeaderStart(Math.min(start, position(replica).endOffset()));
  }

  /** The offset below which all last known in-sync replicas have deleted; 0 if this one has too. */
  private long missedStart(NodeId replica) {
    long start =
        draft.lastKnownInSync().stream()
            .filter(node -> isWhole(node) && !isEmptied(node))
            .mapToLong(node -> position(node).startOffset())
            .min()
            .orElse(0);
    return start > position(replica).startOffset() ? start : 0;
  }

  /** Whether the replica has told what it has, or what it has lost. */
  private boolean isKnown(NodeId node) {
    return isWhole(node) || loss(node).isPresent();
  }

  private boolean isWhole(NodeId node) {
    return positions.containsKey(node) && position(node).isWhole();
  }

  private Optional<RecordLoss> loss(NodeId node) {
    return Optional.ofNullable(positions.get(node)).flatMap(ReplicaPosition::loss);
  }

  private ReplicaPosition position(NodeId node) {
    return Objects.requireNonNull(positions.get(node));
  }

  /** The records that are given up if this replica leads, in sentences for an operator. */
  String describeLoss(NodeId leader) {
    Optional<RecordLoss> own = loss(leader);
    long end = own.map(RecordLoss::logEndOffset).orElse(position(leader).endOffset());
    long reached =
        positions.keySet().stream()
            .filter(this::knowsHistory)
            .mapToLong(node -> loss(node).map(RecordLoss::logEndOffset).orElse(0L))
            .reduce(committedOffset, Math::max);
    List<String> sentences = new ArrayList<>();
    sentences.add("Node %s leads, and continues at offset %s.".formatted(leader, end));
    own.filter(loss -> loss.toOffset() > loss.fromOffset())
        .ifPresent(
            loss ->
                sentences.add(
                    "What its files lack from offset %s to %s is lost."
                        .formatted(loss.fromOffset(), loss.toOffset() - 1)));
    if (reached > end) {
      sentences.add(
          "Offsets %s to %s are lost, and are given to new records.".formatted(end, reached - 1));
    }
    if (draft.replicas().stream().noneMatch(this::knowsExactEnd)) {
      sentences.add(
          "Whatever was acknowledged from offset %s on is lost; no running node knows how much that is."
              .formatted(Math.max(end, reached)));
    }
    List<NodeId> unasked = draft.replicas().stream().filter(node -> !isKnown(node)).toList();
    if (!unasked.isEmpty()) {
      sentences.add("The replicas on nodes %s are offline and may have more.".formatted(unasked));
    }
    return String.join(" ", sentences);
  }

  private boolean knowsExactEnd(NodeId node) {
    return (before.mayLead(node) || before.lastKnownInSync().contains(node))
        && loss(node).filter(RecordLoss::isEndExact).isPresent();
  }
}
