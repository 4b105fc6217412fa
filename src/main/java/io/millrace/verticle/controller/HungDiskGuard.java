package io.millrace.verticle.controller;

import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.status.DiskHang;
import io.millrace.model.status.DiskLatency;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guard that has this node replaced while its disk hangs. It only withholds the heartbeats, so
 * the controller fences the node as it would a frozen one, after its lease has ended. A hang that
 * is shorter than a session changes nothing.
 *
 * <pre>
 *            the disk hangs, and others can take over            fenced
 *   Serving ------------------------------------------> Silent ----------> Replaced
 *     ^  ^                                                |                   |
 *     |  +------------- that no longer holds -------------+                   |
 *     +------------------- the probes were quick for long enough -------------+
 * </pre>
 *
 * <p>Threading: the metadata verticle's context, which calls {@link #tick} often.
 */
final class HungDiskGuard {
  private static final Logger LOG = LoggerFactory.getLogger(HungDiskGuard.class);

  /** The age of a call at which the disk is probed, and of a probe at which others are asked. */
  private static final long SUSPECT_MS = 200;

  private static final long HUNG_MS = 500;

  /** The age at which a call hangs, even if probes return. */
  private static final long STUCK_MS = 30_000;

  /** The longest probe with which a node returns if partitions take no writes without it. */
  private static final long TOLERABLE_MS = 2_000;

  private static final long ASK_INTERVAL_MS = 200;
  private static final long REPLACED_ASK_INTERVAL_MS = 1_000;
  private static final long ANSWER_KEPT_MS = 1_500;
  private static final long RESIGN_MS = 1_000;
  private static final long MIN_PROBATION_MS = 5_000;
  private static final long MAX_PROBATION_MS = 160_000;

  /** A hang within this time after a return doubles the probation. */
  private static final long RELAPSE_MS = 600_000;

  private final NodeId self;
  private final DiskHealth disk;
  private final Cluster cluster;
  private final NodeSettings settings;
  private final Supplier<ClusterImage> images;
  private final TimeSource time;
  private final Map<NodeId, Answer> answers = new HashMap<>();
  private State state = new Serving();
  private long askDueMs;
  private long probationMs = MIN_PROBATION_MS;
  private long relapseUntilMs;

  /** The guard's connection to the cluster. */
  interface Cluster {
    /** Tells a node of the hang; completes with whether its own disk is quick. */
    Future<Boolean> ask(NodeId node, DiskHang hang);

    /** Stops the heartbeats, or resumes them at once. */
    void withholdHeartbeats(boolean withholds);

    /** Lets another node become the controller, if this one is. */
    void resign();
  }

  private sealed interface State {}

  private record Serving() implements State {}

  private record Silent(long hungSinceMs, long sinceMs) implements State {}

  private record Replaced(long hungSinceMs, long quickSinceMs) implements State {}

  private record Answer(boolean isQuick, long heardMs) {}

  /**
   * @param images the newest committed image, which the shards of a hung disk may not have applied
   */
  HungDiskGuard(
      NodeId self,
      DiskHealth disk,
      Cluster cluster,
      NodeSettings settings,
      Supplier<ClusterImage> images,
      TimeSource time) {
    this.self = self;
    this.disk = disk;
    this.cluster = cluster;
    this.settings = settings;
    this.images = images;
    this.time = time;
    this.askDueMs = nowMs();
    this.relapseUntilMs = askDueMs;
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos());
  }

  void tick() {
    DiskLatency latency = disk.latency();
    if (latency.runningMs() >= SUSPECT_MS || !(state instanceof Serving)) {
      disk.probe();
    }
    if (state instanceof Silent silent) {
      whileSilent(silent, latency);
    } else if (state instanceof Replaced replaced) {
      whileReplaced(replaced, latency);
    } else if (waitingMs(latency) >= SUSPECT_MS) {
      whileSuspected(latency);
    }
  }

  /** The time for which the disk has not responded. */
  private long waitingMs(DiskLatency latency) {
    return latency.runningMs() >= STUCK_MS ? latency.runningMs() : disk.runningProbeMs();
  }

  private void whileSuspected(DiskLatency latency) {
    long hungSinceMs = nowMs() - Math.max(latency.runningMs(), disk.runningProbeMs());
    tell(hungSinceMs, false, ASK_INTERVAL_MS);
    if (waitingMs(latency) >= HUNG_MS && canBeReplaced(latency)) {
      state = new Silent(hungSinceMs, nowMs());
      cluster.withholdHeartbeats(true);
    }
  }

  private void whileSilent(Silent silent, DiskLatency latency) {
    tell(silent.hungSinceMs(), false, ASK_INTERVAL_MS);
    long silentMs = nowMs() - silent.sinceMs();
    boolean hangs = waitingMs(latency) >= HUNG_MS;
    // The image with the fence can be late, since this node may be unable to store it.
    boolean mayBeFenced =
        silentMs
            >= settings.get(ControllerSettings.BROKER_SESSION_TIMEOUT_MS)
                - settings.get(ControllerSettings.BROKER_HEARTBEAT_INTERVAL_MS);
    if (images.get().isFenced(self) || (!hangs && mayBeFenced)) {
      toReplaced(silent);
    } else if (!hangs || !canBeReplaced(latency)) {
      toServing();
    } else if (silentMs >= RESIGN_MS) {
      cluster.resign();
    }
  }

  private void whileReplaced(Replaced replaced, DiskLatency latency) {
    boolean isMissed = replacement().isMissed();
    boolean isQuick =
        Math.max(disk.probeMs(), waitingMs(latency))
            < (isMissed ? TOLERABLE_MS : DiskHealth.QUICK_MS);
    tell(replaced.hungSinceMs(), isQuick, REPLACED_ASK_INTERVAL_MS);
    if (!isQuick) {
      state = new Replaced(replaced.hungSinceMs(), nowMs());
    } else if (nowMs() - replaced.quickSinceMs() >= (isMissed ? MIN_PROBATION_MS : probationMs)) {
      LOG.info("the disk responds again: this node returns to the cluster");
      relapseUntilMs = nowMs() + RELAPSE_MS;
      toServing();
    }
  }

  private void toServing() {
    state = new Serving();
    cluster.withholdHeartbeats(false);
  }

  private void toReplaced(Silent silent) {
    probationMs =
        nowMs() < relapseUntilMs ? Math.min(2 * probationMs, MAX_PROBATION_MS) : MIN_PROBATION_MS;
    state = new Replaced(silent.hungSinceMs(), nowMs());
    cluster.resign();
    LOG.warn(
        "the disk hangs: other nodes replace this one until its fsyncs have been quick for {} s:"
            + " hungMs={}",
        TimeUnit.MILLISECONDS.toSeconds(probationMs),
        nowMs() - silent.hungSinceMs());
  }

  private Replacement replacement() {
    return new Replacement(self, images.get(), settings);
  }

  private boolean canBeReplaced(DiskLatency latency) {
    // A write can block the event loop that the answers arrive on, so then only a "no" counts.
    boolean isWriteBlocked = latency.runningWriteMs() >= HUNG_MS;
    Predicate<NodeId> isHealthy =
        node -> {
          Answer answer = answers.get(node);
          if (answer != null && nowMs() - answer.heardMs() < ANSWER_KEPT_MS) {
            return answer.isQuick();
          }
          return isWriteBlocked && !images.get().isFenced(node);
        };
    Replacement replacement = replacement();
    return replacement.hasQuorum(isHealthy)
        && replacement.helps(isHealthy, !isWriteBlocked && latency.runningMs() < STUCK_MS);
  }

  /** Sends the notice of the hang to the other nodes, which also report it to their clients. */
  private void tell(long hungSinceMs, boolean isOver, long intervalMs) {
    if (nowMs() < askDueMs) {
      return;
    }
    askDueMs = nowMs() + intervalMs;
    DiskHang hang = new DiskHang(self, nowMs() - hungSinceMs, isOver);
    disk.note(hang);
    for (BrokerImage broker : images.get().brokers()) {
      if (!broker.fenced() && !broker.id().equals(self)) {
        cluster
            .ask(broker.id(), hang)
            .onSuccess(isQuick -> answers.put(broker.id(), new Answer(isQuick, nowMs())))
            .onFailure(
                cause ->
                    LOG.debug(
                        "no answer about a disk: nodeId={} cause={}",
                        broker.id(),
                        cause.getMessage()));
      }
    }
  }
}
