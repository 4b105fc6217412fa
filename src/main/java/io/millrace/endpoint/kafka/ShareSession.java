package io.millrace.endpoint.kafka;

import io.millrace.model.PartitionId;
import io.millrace.model.share.Worker;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The share session of a worker (KIP-932): the partitions that it fetches from, and the epoch of
 * its next request.
 *
 * <p>Threading: the event loops of its connections, which synchronize on it while they use its
 * collections.
 */
public final class ShareSession {
  private final NodeShareSessions.Key key;
  private final Worker worker;
  private final Set<AskedPartition> partitions = new LinkedHashSet<>();

  /** Also those that it has forgotten since: it may still hold their records. */
  private final Map<AskedPartition, PartitionId> fetchedFrom = new LinkedHashMap<>();

  private int epoch = 1;
  private int holds;
  private OptionalLong fetchDeadlineNanos = OptionalLong.empty();

  ShareSession(NodeShareSessions.Key key, Worker worker) {
    this.key = key;
    this.worker = worker;
  }

  NodeShareSessions.Key key() {
    return key;
  }

  /** A new session of the same worker, which keeps its records. */
  synchronized ShareSession restarted() {
    ShareSession next = new ShareSession(key, worker);
    next.fetchedFrom.putAll(fetchedFrom);
    return next;
  }

  public Worker worker() {
    return worker;
  }

  /**
   * The partitions that it fetches from, for the handler to change. They exist, so their number is
   * limited.
   */
  public Set<AskedPartition> partitions() {
    return partitions;
  }

  /** The partitions in which the worker may hold records, for the handler to change. */
  public Map<AskedPartition, PartitionId> fetchedFrom() {
    return fetchedFrom;
  }

  /** Moves on to the next epoch if this is the expected one; returns whether it is. */
  synchronized boolean advance(int requestEpoch) {
    boolean isExpected = requestEpoch == epoch;
    if (isExpected) {
      epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }
    return isExpected;
  }

  /** A copy of the partitions in which the worker may hold records. */
  synchronized List<PartitionId> lockedPartitions() {
    return List.copyOf(fetchedFrom.values());
  }

  /** Counts a connection that uses the session. */
  synchronized void hold() {
    holds++;
  }

  /** Counts one connection less; true if it was the last. */
  synchronized boolean dropHold() {
    return --holds == 0;
  }

  /** Notes a fetch whose connection closed while it waited for records until this time. */
  public synchronized void onFetchCancelled(long deadlineNanos) {
    fetchDeadlineNanos = OptionalLong.of(deadlineNanos);
  }

  /** The time at which a cancelled fetch would have ended, or now if that is later. */
  synchronized long fetchEndNanos(long nowNanos) {
    return nowNanos + Math.max(0, fetchDeadlineNanos.orElse(nowNanos) - nowNanos);
  }
}
