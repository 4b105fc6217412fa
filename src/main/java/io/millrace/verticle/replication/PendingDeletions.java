package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The deletions of records that the leader has made, and that wait for its electable followers. A
 * follower that became leader without the new log start offset would serve the records again.
 *
 * <p>Fetches do not name the follower's start. A partition is in one fetch at a time, so the fetch
 * that follows a reply with the new start counts as its confirmation. A follower that has missed
 * the reply, or has not stored the start yet, names a high watermark of 0 instead of its own, which
 * confirms nothing.
 *
 * <p>Threading: the shard's thread.
 */
public final class PendingDeletions {
  private final LeaderLogs partitions;
  private final Outbox outbox;
  private final TimeSource time;
  private final Map<PartitionId, List<Deletion>> waiting = new HashMap<>();

  /**
   * @param told the followers to which a reply with the start was sent
   * @param confirmed those of them that have fetched since
   */
  private record Deletion(
      ShardRequest.DeleteRecords request, long start, Set<NodeId> told, Set<NodeId> confirmed) {}

  public PendingDeletions(LeaderLogs partitions, Outbox outbox, TimeSource time) {
    this.partitions = partitions;
    this.outbox = outbox;
    this.time = time;
  }

  /** Answers the request once all electable followers have this log start offset. */
  public void add(ShardRequest.DeleteRecords request, long start) {
    Deletion deletion = new Deletion(request, start, new HashSet<>(), new HashSet<>());
    if (!tryAnswer(deletion)) {
      waiting.computeIfAbsent(request.partition(), first -> new ArrayList<>()).add(deletion);
    }
  }

  /** Whether a fetch should not wait, because its reply would tell the follower a new start. */
  boolean hasNewsFor(ReplicaFetchRequest fetch) {
    return !waiting.isEmpty()
        && fetch.entries().stream()
            .anyMatch(entry -> hasNewsFor(fetch.replica(), entry.partition()));
  }

  boolean hasNewsFor(NodeId follower, PartitionId partition) {
    for (Deletion deletion : of(partition)) {
      if (!deletion.told().contains(follower)) {
        return true;
      }
    }
    return false;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void onReply(NodeId follower, List<ReplicaFetchReply.Result> results) {
    if (waiting.isEmpty()) {
      return;
    }
    for (ReplicaFetchReply.Result result : results) {
      boolean isApplied =
          result.error() == ErrorCode.NONE
              && result.divergingEndOffset() == ReplicaFetchReply.NOT_DIVERGING;
      for (Deletion deletion : of(result.partition())) {
        if (isApplied && result.logStartOffset() >= deletion.start()) {
          deletion.told().add(follower);
        }
      }
    }
  }

  void onFetch(ReplicaFetchRequest fetch) {
    if (waiting.isEmpty()) {
      return;
    }
    for (ReplicaFetchRequest.Entry entry : fetch.entries()) {
      for (Deletion deletion : of(entry.partition())) {
        if (deletion.told().contains(fetch.replica())
            && entry.highWatermark() >= deletion.start()) {
          deletion.confirmed().add(fetch.replica());
        }
      }
    }
  }

  private List<Deletion> of(PartitionId partition) {
    return waiting.getOrDefault(partition, List.of());
  }

  /** Answers those that are confirmed, too late, or have lost their leader; called at each tick. */
  void settle() {
    if (!waiting.isEmpty()) {
      waiting.values().forEach(deletions -> deletions.removeIf(this::tryAnswer));
      waiting.values().removeIf(List::isEmpty);
    }
  }

  private boolean tryAnswer(Deletion deletion) {
    ShardRequest.DeleteRecords request = deletion.request();
    List<NodeId> followers =
        partitions
            .get(request.partition())
            .flatMap(partition -> partition.replication().electableFollowers())
            .orElse(null);
    if (followers == null) {
      answer(request, ErrorCode.NOT_LEADER_OR_FOLLOWER, "the leader has changed meanwhile", -1);
    } else if (deletion.confirmed().containsAll(followers)) {
      answer(request, ErrorCode.NONE, "", deletion.start());
    } else if (time.monotonicNanos() - request.deadlineNanos() >= 0) {
      String reason =
          "the leader has deleted the records, but not yet all replicas that may follow it as leader; retry";
      answer(request, ErrorCode.REQUEST_TIMED_OUT, reason, -1);
    } else {
      return false;
    }
    return true;
  }

  public void answer(
      ShardRequest.DeleteRecords request, ErrorCode error, String reason, long start) {
    outbox.reply(
        request.replyTo(),
        new ShardReply.RecordsDeleted(request.correlationId(), error, reason, start));
  }
}
