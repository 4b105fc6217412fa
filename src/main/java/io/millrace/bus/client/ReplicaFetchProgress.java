package io.millrace.bus.client;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The progress of a follower's fetch: how many partitions are unanswered, and when to give it up.
 *
 * <p>Each part of an idle fetch says how many partitions still wait at its shard. The deadline
 * moves only while these add up to the unanswered ones, and it follows the shard that has been
 * silent longest. So a lost part or a stuck shard ends an idle fetch as soon as any other, whatever
 * else arrives.
 *
 * <p>Threading: one thread.
 */
public final class ReplicaFetchProgress {
  private final ReplicaFetchRequest request;
  private final Map<Integer, Heard> shards = new HashMap<>();
  private int unanswered;
  private long deadlineNanos;

  /** The last part of a shard at which partitions wait. */
  private record Heard(int waiting, long atNanos) {}

  public ReplicaFetchProgress(ReplicaFetchRequest request) {
    this.request = request;
    this.unanswered = request.entries().size();
    this.deadlineNanos = request.deadlineNanos();
  }

  /** Whether a reply with this fetch's correlation id is not meant for an earlier process. */
  public boolean isFor(ReplicaFetchReply part) {
    return !part.isOfIdleFetch() || part.brokerEpoch() == request.brokerEpoch();
  }

  public void onPart(ReplicaFetchReply part, long nowNanos) {
    unanswered -= part.results().size();
    if (part.waiting() > 0) {
      shards.put(part.shard(), new Heard(part.waiting(), nowNanos));
    } else {
      shards.remove(part.shard());
    }
    int waiting = 0;
    long silentNanos = 0;
    for (Heard heard : shards.values()) {
      waiting += heard.waiting();
      silentNanos = Math.max(silentNanos, nowNanos - heard.atNanos());
    }
    if (waiting > 0 && waiting == unanswered) {
      long dueNanos = nowNanos - silentNanos + TimeUnit.MILLISECONDS.toNanos(request.heartbeatMs());
      deadlineNanos = dueNanos + request.deadlineNanos() - request.waitUntilNanos();
    }
  }

  /** Whether every partition is answered. */
  public boolean isComplete() {
    return unanswered <= 0;
  }

  /** The time from which a reply is overdue, monotonic. */
  public long deadlineNanos() {
    return deadlineNanos;
  }
}
