package io.millrace.log.compaction;

import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.BatchInput.DamageException;
import io.millrace.log.segment.CompactableLog;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compaction scheduler of one shard: compacts its logs one at a time, the one with most to do
 * first, at a bounded rate. A log that cannot be compacted is skipped until it is opened again; the
 * reason is kept and logged once. If the disk is full, compaction is retried.
 *
 * <p>At most one step runs at a time: {@link #due} returns the log that is next, {@link #step}
 * creates its step when no other maintenance of that log is running, and {@link #done} or {@link
 * #failed} receives the result.
 *
 * <p>Threading: the shard's thread; steps run on a pool.
 */
public final class Compactor {
  static final Logger LOG = LoggerFactory.getLogger("io.millrace.log.compaction");

  /** The maximum that a step reads, unless one batch is larger: some ten milliseconds. */
  private static final int STEP_BYTES = 8 << 20;

  /** The delay before the next attempt when the limit of parallel compactions is reached. */
  private static final long BUSY_NANOS = 200_000_000;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final long NANOS_PER_MS = 1_000_000;

  private final NodeCompaction node;
  private final int stepBytes;
  private final ToLongFunction<PartitionId> limits;
  private final ToLongFunction<PartitionId> replicatedEnds;
  private final Map<PartitionId, CompactableLog> logs = new HashMap<>();
  private final Map<PartitionId, CompactableLog> unsettled = new HashMap<>();
  private final Map<PartitionId, String> reasons = new HashMap<>();
  private final Set<PartitionId> damaged = new HashSet<>();
  private @Nullable Running running;
  private @Nullable Running completed;
  private boolean out;
  private long notBeforeNanos;
  private boolean idle;

  /** A run in progress. */
  private record Running(PartitionId id, CompactableLog log, CompactionRun run, long beganNanos) {}

  /**
   * @param limits the offset below which a partition's records are committed, and recorded as
   *     durable in a checkpoint
   * @param replicatedEnds the offset below which every replica of a partition has its records
   * @param nowNanos monotonic
   */
  public Compactor(
      NodeCompaction node,
      ToLongFunction<PartitionId> limits,
      ToLongFunction<PartitionId> replicatedEnds,
      long nowNanos) {
    this(node, limits, replicatedEnds, nowNanos, STEP_BYTES);
  }

  Compactor(
      NodeCompaction node,
      ToLongFunction<PartitionId> limits,
      ToLongFunction<PartitionId> replicatedEnds,
      long nowNanos,
      int stepBytes) {
    this.replicatedEnds = replicatedEnds;
    this.stepBytes = stepBytes;
    this.node = node;
    this.limits = limits;
    this.notBeforeNanos = nowNanos;
  }

  /** Adds a log; whether its topic is compacted is checked each time. */
  public void add(PartitionId id, CompactableLog log) {
    logs.put(id, log);
    unsettled.put(id, log);
  }

  /**
   * Called when a log or its settings have changed. One that has nothing to compact, now or later,
   * is not looked at before the next call.
   */
  public void onChanged(PartitionId id) {
    CompactableLog log = logs.get(id);
    if (log == null || (log.isSettled() && !damaged.contains(id))) {
      unsettled.remove(id);
    } else {
      unsettled.put(id, log);
    }
  }

  /**
   * Removes a log that is about to be closed.
   *
   * @return a task to run on the pool, if the log was being compacted and no step is running
   */
  public Optional<LogTask<?>> remove(PartitionId id) {
    logs.remove(id);
    unsettled.remove(id);
    forgetReason(id);
    Running current = running;
    return current != null && current.id.equals(id) && !out
        ? Optional.of(abandon(current))
        : Optional.empty();
  }

  private void forgetReason(PartitionId id) {
    damaged.remove(id);
    if (reasons.remove(id) != null) {
      node.uncompactable(-1);
    }
  }

  /** Whether a compaction of this log has begun and not ended. */
  public boolean isCompacting(PartitionId id) {
    return running != null && running.id.equals(id);
  }

  /** Why a log is no longer compacted; empty if it is. */
  public Optional<String> whyNot(PartitionId id) {
    return Optional.ofNullable(reasons.get(id));
  }

  /**
   * The log whose next step is due; the step counts as running from here on.
   *
   * @param nowNanos monotonic
   */
  public Optional<PartitionId> due(long nowNanos) {
    if (out || nowNanos - notBeforeNanos < 0) {
      return Optional.empty();
    }
    if (running == null && !node.tryBegin()) {
      notBeforeNanos = nowNanos + BUSY_NANOS;
      return Optional.empty();
    }
    if (running == null) {
      running = begin(nowNanos);
    }
    Running current = running;
    idle = current == null;
    if (current == null) {
      node.end();
      notBeforeNanos = nowNanos + Math.min(node.backoffMs(), Long.MAX_VALUE >> 22) * NANOS_PER_MS;
      return Optional.empty();
    }
    out = true;
    return Optional.of(current.id);
  }

  /** Changes the rate of the node's compactions; the next step does not wait for the old one. */
  public void setRate(long bytesPerSecond, long nowNanos) {
    node.setRate(bytesPerSecond);
    notBeforeNanos = nowNanos;
  }

  /** Checks the logs again after limits have moved, if there was nothing to compact. */
  public void limitsMoved(long nowNanos) {
    if (idle) {
      notBeforeNanos = nowNanos;
    }
  }

  private @Nullable Running begin(long nowNanos) {
    PartitionId dirtiest = null;
    CompactionCandidate most = null;
    for (Map.Entry<PartitionId, CompactableLog> entry : unsettled.entrySet()) {
      CompactionCandidate candidate = candidate(entry.getKey(), entry.getValue());
      if (candidate != null && (most == null || candidate.dirtyRatio() > most.dirtyRatio())) {
        most = candidate;
        dirtiest = entry.getKey();
      }
    }
    CompactableLog log = dirtiest == null ? null : logs.get(dirtiest);
    if (dirtiest == null || most == null || log == null) {
      return null;
    }
    OffsetMap map = node.newMap(most.dirtyRecordsAtMost());
    return new Running(dirtiest, log, new CompactionRun(log, most, map, stepBytes), nowNanos);
  }

  private @Nullable CompactionCandidate candidate(PartitionId id, CompactableLog log) {
    if (damaged.contains(id) && !log.isDamaged()) {
      forgetReason(id);
    }
    if (!log.settings().compacts() || reasons.containsKey(id)) {
      return null;
    }
    try {
      return CompactionCandidate.of(log, limits.applyAsLong(id), replicatedEnds.applyAsLong(id))
          .orElse(null);
    } catch (IOException e) {
      giveUp(id, String.valueOf(e.getMessage()));
      return null;
    }
  }

  /**
   * Creates the step that is due. Pass its result to {@link #done} before any other change of the
   * log, an exception to {@link #failed}.
   */
  public LogTask<Runnable> step() {
    Running current = running;
    if (current == null) {
      return () -> () -> {};
    }
    current.log.pinSegments();
    try {
      LogTask<Runnable> next = current.run.next();
      return next == null ? () -> this::complete : next;
    } catch (CompactionRun.AbandonedException e) {
      LOG.debug("compaction postponed: partition={} cause={}", current.id, e.getMessage());
      LogTask<?> abandoned = current.run.abandon();
      return () -> {
        abandoned.run();
        return this::forget;
      };
    }
  }

  private void forget() {
    running = null;
    node.end();
  }

  private void complete() {
    Running current = running;
    if (current != null) {
      forget();
      completed = current;
    }
  }

  /**
   * A step completed.
   *
   * @return a task to run on the pool, if the log was closed in the meantime
   */
  public Optional<LogTask<?>> done(Runnable result, long nowNanos) {
    out = false;
    Running current = running;
    if (current == null) {
      return Optional.empty();
    }
    current.log.unpinSegments();
    result.run();
    charge(current.run.takeLastStepBytes(), nowNanos);
    Running ended = completed;
    completed = null;
    if (ended != null) {
      report(ended, nowNanos);
      if (node.takeRefusal()) {
        // Other shards ask again meanwhile. A shard that always has work would shut them out.
        notBeforeNanos += BUSY_NANOS * 5 / 4;
      }
      return Optional.empty();
    }
    return running != null && !logs.containsKey(current.id)
        ? Optional.of(abandon(current))
        : Optional.empty();
  }

  private void charge(long bytes, long nowNanos) {
    node.moved(bytes);
    double seconds = (double) bytes / node.bytesPerSecond();
    notBeforeNanos = nowNanos + (long) (seconds * NANOS_PER_SECOND);
  }

  private void report(Running ended, long nowNanos) {
    long nanos = nowNanos - ended.beganNanos;
    node.done(nanos, ended.run.mapUtilization(), ended.run.removedRecords());
    LOG.debug(
        "compacted: partition={} removedRecords={} bytes={} ms={} mapUtilization={}",
        ended.id,
        ended.run.removedRecords(),
        ended.run.bytes(),
        nanos / NANOS_PER_MS,
        String.format("%.2f", ended.run.mapUtilization()));
  }

  /**
   * A step failed or could not run: the log keeps the segment groups that were finished before.
   *
   * @return a task to run on the pool, if files must be cleaned up
   */
  public Optional<LogTask<?>> failed(IOException cause, long nowNanos) {
    out = false;
    notBeforeNanos = nowNanos + Math.min(node.backoffMs(), Long.MAX_VALUE >> 22) * NANOS_PER_MS;
    Running current = running;
    if (current == null) {
      return Optional.empty();
    }
    current.log.unpinSegments();
    CompactableLog log = logs.get(current.id);
    if (log != null && cause instanceof TransientDiskException) {
      LOG.warn(
          "compaction postponed, retrying: partition={} cause={}", current.id, cause.getMessage());
    } else if (log != null) {
      if (cause instanceof DamageException found) {
        log.reportDamage(found);
        damaged.add(current.id);
      }
      giveUp(current.id, String.valueOf(cause.getMessage()));
    }
    return Optional.of(abandon(current));
  }

  private void giveUp(PartitionId id, String reason) {
    if (reasons.putIfAbsent(id, reason) == null) {
      node.uncompactable(1);
      LOG.error(
          "compaction disabled until the log is repaired or opened again: partition={} cause={}",
          id,
          reason);
    }
  }

  private LogTask<?> abandon(Running current) {
    forget();
    return current.run.abandon();
  }
}
