package io.millrace.endpoint.kafka;

import io.millrace.model.PartitionId;
import io.millrace.model.share.Worker;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The share session of a worker on one connection (KIP-932): the partitions that it fetches from,
 * and the epoch of its next request.
 *
 * <p>Threading: its connection's event loop.
 */
public final class ShareSession {
  private final Worker worker;
  private final Set<AskedPartition> partitions = new LinkedHashSet<>();

  /** Also those that it has forgotten since: it may still hold their records. */
  private final Map<AskedPartition, PartitionId> fetchedFrom = new LinkedHashMap<>();

  private int epoch = 1;

  ShareSession(Worker worker) {
    this.worker = worker;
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
  boolean advance(int requestEpoch) {
    boolean isExpected = requestEpoch == epoch;
    if (isExpected) {
      epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }
    return isExpected;
  }
}
