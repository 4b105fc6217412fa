package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.compaction.ErasureRun;
import io.millrace.log.segment.BatchInput.DamageException;
import io.millrace.log.segment.ErasureState;
import io.millrace.log.segment.SegmentReplacement.InterruptedSwapException;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.NodeErasures;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.record.Erasure;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of a shard's erasures. A replica with committed markers rewrites its log ({@link
 * ErasureRun}), then its trash and the write-ahead log, and only then forgets the markers. It does
 * so at most once in {@code log.erasure.interval.ms}, unless somebody waits or the markers pile up.
 * The replicas of a shard take turns, step by step, at the rate of compaction.
 *
 * <p>Threading: the shard's thread.
 */
final class ErasureScheduler implements ShardListener {
  private static final Logger LOG = LoggerFactory.getLogger(ErasureScheduler.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final double NANOS_PER_SECOND = 1e9;

  private final PartitionLogs logs;
  private final NodeErasures node;
  private final TimeSource time;
  private final Tasks tasks;
  private final FlushScheduler flushes;
  private final ShardMaintenance upkeep;
  private final Map<PartitionId, Replica> replicas = new HashMap<>();
  private final ArrayDeque<Replica> turns = new ArrayDeque<>();
  private SettingValues broker;
  private boolean isStepping;
  private long notBeforeNanos;

  /** A replica that has markers, or may get some. */
  private static final class Replica {
    final HostedPartition hosted;
    final SegmentedLog log;
    @Nullable ErasureRun run;

    /** Whether it waits for its turn, or a task of it is running. */
    boolean isBusy;

    boolean hasRun;
    long beganNanos;

    /** Why the last run did not complete; empty if it did. */
    String failure = "";

    /** How long it waits after that. */
    long retryNanos;

    long failedNanos;

    Replica(HostedPartition hosted, SegmentedLog log) {
      this.hosted = hosted;
      this.log = log;
    }

    Partition partition() {
      return hosted.partition();
    }
  }

  ErasureScheduler(
      ShardEnvironment environment,
      NodeErasures node,
      Tasks tasks,
      FlushScheduler flushes,
      ShardMaintenance upkeep) {
    this.logs = environment.logs();
    this.node = node;
    this.time = environment.time();
    this.tasks = tasks;
    this.flushes = flushes;
    this.upkeep = upkeep;
    this.broker = environment.settings();
    this.notBeforeNanos = time.monotonicNanos();
  }

  @Override
  public void onSettings(SettingValues next) {
    broker = next;
    notBeforeNanos = time.monotonicNanos();
  }

  @Override
  public void onOpened(HostedPartition opened) {
    if (opened.partition().log() instanceof SegmentedLog log) {
      log.erasures().whenMarked(() -> track(opened, log));
    }
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    if (partition.log() instanceof SegmentedLog log
        && (log.erasures().isInUse() || partition.settings().get(TopicSettings.ERASURE_ENABLE))) {
      track(followed, log);
    }
  }

  private void track(HostedPartition hosted, SegmentedLog log) {
    replicas.computeIfAbsent(hosted.partition().id(), id -> new Replica(hosted, log));
  }

  @Override
  public void onClosing(HostedPartition closing) {
    Replica closed = replicas.remove(closing.partition().id());
    if (closed != null) {
      node.forget(closing.partition().id());
      if (turns.remove(closed) || !closed.isBusy) {
        end(closed);
      }
    }
  }

  @Override
  public void onUpkeepTick() {
    for (Replica replica : List.copyOf(replicas.values())) {
      if (!replica.isBusy && !replica.log.compactable().isUnavailable()) {
        proceed(replica);
      }
      report(replica);
    }
    onTick();
  }

  private void proceed(Replica replica) {
    long nowNanos = time.monotonicNanos();
    if (!replica.failure.isEmpty() && nowNanos - replica.failedNanos < retryNanos(replica)) {
      return;
    }
    if (replica.run == null && isDue(replica, nowNanos)) {
      Partition partition = replica.partition();
      // A marker that is not durable may follow records that have yet to enter the write-ahead log.
      long end = Math.min(partition.highWatermark(), replica.log.durableEndOffset());
      List<Erasure> due =
          replica.log.erasures().pending().stream()
              .filter(erasure -> erasure.markerOffset() < end)
              .toList();
      if (!due.isEmpty()) {
        replica.run = new ErasureRun(replica.log, due);
        replica.hasRun = true;
        replica.beganNanos = nowNanos;
      }
    }
    if (replica.run != null) {
      replica.isBusy = true;
      turns.add(replica);
    } else if (replica.log.erasures().needsMaintenance()) {
      save(replica);
    }
  }

  private long retryNanos(Replica replica) {
    return node.isHurried(replica.partition().id()) ? RETRY_NANOS : replica.retryNanos;
  }

  private long intervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(broker.get(LogSettings.LOG_ERASURE_INTERVAL_MS));
  }

  private boolean isDue(Replica replica, long nowNanos) {
    long pendingBytes = replica.log.erasures().pendingBytes();
    return pendingBytes > 0
        && (!replica.hasRun
            || !replica.failure.isEmpty()
            || nowNanos - replica.beganNanos >= intervalNanos()
            || pendingBytes >= broker.get(LogSettings.LOG_ERASURE_PENDING_BYTES) / 2
            || node.isHurried(replica.partition().id()));
  }

  @Override
  public void onTick() {
    if (isStepping || turns.isEmpty() || time.monotonicNanos() - notBeforeNanos < 0) {
      return;
    }
    Replica replica = turns.remove();
    ErasureRun run = Objects.requireNonNull(replica.run);
    isStepping = true;
    replica.hosted.maintain(
        () -> step(replica, run),
        result -> {
          isStepping = false;
          run.endStep();
          result.run();
          onStep(replica, run);
          onTick();
        },
        failure -> {
          isStepping = false;
          run.endStep();
          onFailed(replica, failure);
        });
  }

  private LogTask<Runnable> step(Replica replica, ErasureRun run) {
    Partition partition = replica.partition();
    if (run.state() == ErasureRun.State.DONE) {
      LogTask<?> copies = logs.eraseCopies(partition.id(), run.erasures(), replica.beganNanos);
      return () -> {
        copies.run();
        return () -> complete(replica, run);
      };
    }
    try {
      long limit = Math.min(partition.lastStableOffset(), upkeep.checkpointedEnd(partition.id()));
      LogTask<Runnable> next = run.next(limit, upkeep.isCompacting(partition.id()));
      replica.hosted.setErasing(
          run.state() == ErasureRun.State.REWRITING
              || run.state() == ErasureRun.State.AWAITING_COMPACTION);
      return next;
    } catch (IOException e) {
      return () -> {
        throw e;
      };
    }
  }

  private void onStep(Replica replica, ErasureRun run) {
    double seconds =
        (double) run.takeLastStepBytes()
            / broker.get(LogSettings.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND);
    notBeforeNanos = time.monotonicNanos() + (long) (seconds * NANOS_PER_SECOND);
    replica.isBusy = false;
    if (replica.run == null) {
      report(replica);
    } else if (replica.hosted.isClosing() || run.state() == ErasureRun.State.ABANDONED) {
      replica.hasRun = false;
      end(replica);
    } else if (run.state() == ErasureRun.State.AWAITING_SEGMENT) {
      if (replica.log.needsFlush()) {
        flushes.onDeleted(replica.hosted); // A segment that was rolled becomes durable by a flush.
      }
    } else if (run.state() != ErasureRun.State.AWAITING_COMPACTION) {
      replica.isBusy = true;
      turns.add(replica);
    }
  }

  private void complete(Replica replica, ErasureRun run) {
    Partition partition = replica.partition();
    replica.run = null;
    if (!run.isCurrent()) {
      replica.hasRun = false;
    } else if (!run.unreadable().isEmpty()) {
      fail(replica, run.unreadable(), intervalNanos());
    } else {
      replica.log.erasures().onErased(run.endOffset());
      replica.failure = "";
      replica.hosted.reportSize();
      partition.changed();
      LOG.info(
          "erased records: topic={} partition={} markers={} ms={}",
          partition.name().topic(),
          partition.name().partition(),
          run.erasures().size(),
          TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos() - replica.beganNanos));
    }
  }

  private void save(Replica replica) {
    replica.isBusy = true;
    replica.hosted.maintain(
        () -> HostedPartition.ignoringResult(replica.log.maintainErasures()),
        done -> replica.isBusy = false,
        failure -> onFailed(replica, failure));
  }

  private void onFailed(Replica replica, IOException failure) {
    replica.isBusy = false;
    end(replica);
    if (replica.hosted.isClosing()) {
      return;
    } else if (failure instanceof InterruptedSwapException) {
      replica.partition().onFailed(failure);
    } else if (failure instanceof DamageException found) {
      replica.log.compactable().reportDamage(found);
    }
    replica.partition().checkHealth();
    fail(replica, String.valueOf(failure.getMessage()), 12 * RETRY_NANOS);
  }

  private void fail(Replica replica, String cause, long retryNanos) {
    if (!cause.equals(replica.failure)) {
      LOG.warn(
          "cannot erase records, will retry: topic={} partition={} cause={}",
          replica.partition().name().topic(),
          replica.partition().name().partition(),
          cause);
    }
    replica.failure = cause;
    replica.failedNanos = time.monotonicNanos();
    replica.retryNanos = retryNanos;
  }

  /** Gives up the replica's run, if it has one. */
  private void end(Replica replica) {
    ErasureRun run = replica.run;
    replica.run = null;
    if (run != null) {
      replica.isBusy = true;
      Runnable ended =
          () -> {
            replica.isBusy = false;
            replica.hosted.setErasing(false);
          };
      tasks.run(
          Tasks.Pool.MAINTENANCE,
          HostedPartition.ignoringResult(run.releaseFiles()),
          done -> ended.run(),
          failure -> {
            LOG.warn(
                "cannot delete the files of an unfinished erasure: cause={}", failure.toString());
            ended.run();
          });
    }
  }

  private void report(Replica replica) {
    if (replica.hosted.isClosing()) {
      return;
    }
    Partition partition = replica.partition();
    ErasureState erasures = replica.log.erasures();
    boolean isKnown = !replica.log.compactable().isUnavailable();
    node.report(
        partition.id(),
        new NodeErasures.Progress(
            replica.log.firstOffset(),
            isKnown ? erasures.erasedBelow(partition.highWatermark()) : 0,
            partition.tier().erasedBelow(),
            isKnown ? obstacle(replica) : "its log is corrupt or being truncated",
            partition.tier().erasureObstacle(),
            erasures
                .unreadBatch()
                .filter(batch -> batch.nextOffset() > partition.logStartOffset())));
  }

  private String obstacle(Replica replica) {
    Partition partition = replica.partition();
    ErasureRun run = replica.run;
    if (!replica.failure.isEmpty()) {
      return replica.failure;
    } else if (run != null) {
      return run.state() == ErasureRun.State.AWAITING_SEGMENT
              && partition.lastStableOffset() < partition.highWatermark()
          ? "it waits for the open transaction at offset " + partition.lastStableOffset()
          : "it is being rewritten";
    } else if (replica.log.erasures().erasedBelow(Long.MAX_VALUE) >= partition.highWatermark()) {
      return "it has not caught up with its leader";
    }
    return isDue(replica, time.monotonicNanos())
        ? "it is about to be rewritten"
        : "it waits for its next rewrite (log.erasure.interval.ms)";
  }
}
