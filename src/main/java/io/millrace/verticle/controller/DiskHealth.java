package io.millrace.verticle.controller;

import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.status.DiskHang;
import io.millrace.model.status.DiskLatency;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's knowledge of hung disks: the probes of its own, and the notices of all nodes. A probe
 * syncs a few bytes, which tells a disk that hangs from one that has much to write. Probes run only
 * on request, one at a time, so an idle cluster has none.
 *
 * <p>Threading: safe from any thread; never blocks.
 */
public final class DiskHealth {
  /** The longest probe of a healthy disk. */
  static final long QUICK_MS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(DiskHealth.class);
  private static final long PROBE_INTERVAL_MS = 200;
  private static final long NOTICE_KEPT_MS = 3_000;

  private final Supplier<DiskLatency> latency;
  private final Supplier<Future<?>> prober;
  private final TimeSource time;
  private final Map<NodeId, Notice> notices = new LinkedHashMap<>();
  private boolean isProbing;
  private long probeBeganMs;
  private @Nullable Probe last;

  /** A probe that has returned. One that failed, as on a full disk, did not hang. */
  private record Probe(long tookMs, long endedMs, boolean succeeded) {}

  private record Notice(DiskHang hang, long heardMs) {}

  /**
   * @param prober begins a probe on a thread that nothing else uses
   */
  public DiskHealth(Supplier<DiskLatency> latency, Supplier<Future<?>> prober, TimeSource time) {
    this.latency = latency;
    this.prober = prober;
    this.time = time;
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos());
  }

  public DiskLatency latency() {
    return latency.get();
  }

  /** Begins a probe, unless one is running or has just begun. */
  synchronized void probe() {
    if (isProbing || (last != null && nowMs() - probeBeganMs < PROBE_INTERVAL_MS)) {
      return;
    }
    isProbing = true;
    probeBeganMs = nowMs();
    prober
        .get()
        .onFailure(cause -> LOG.debug("cannot probe the disk: {}", cause.toString()))
        .onComplete(done -> onProbed(done.succeeded()));
  }

  private synchronized void onProbed(boolean succeeded) {
    isProbing = false;
    last = new Probe(nowMs() - probeBeganMs, nowMs(), succeeded);
  }

  /** The age of the running probe; 0 if there is none. */
  synchronized long runningProbeMs() {
    return isProbing ? nowMs() - probeBeganMs : 0;
  }

  /** The duration of the last probe, or of the running one if that is longer. */
  synchronized long probeMs() {
    return Math.max(runningProbeMs(), last == null ? 0 : last.tookMs());
  }

  /** Whether a quick probe has just succeeded. */
  public synchronized boolean isQuick() {
    return last != null
        && last.succeeded()
        && probeMs() < QUICK_MS
        && nowMs() - last.endedMs() < QUICK_MS;
  }

  /**
   * Takes the notice of another node, and returns whether this disk {@link #isQuick}. The notice
   * begins a probe, so the sender repeats it to get a fresh answer.
   */
  public synchronized boolean answer(DiskHang hang) {
    note(hang);
    probe();
    return isQuick();
  }

  synchronized void note(DiskHang hang) {
    notices.put(hang.node(), new Notice(hang, nowMs()));
  }

  /** The hangs that nodes, including this one, have just told of. */
  public synchronized List<DiskHang> hangs() {
    long nowMs = nowMs();
    notices.values().removeIf(notice -> nowMs - notice.heardMs() > NOTICE_KEPT_MS);
    List<DiskHang> hangs = new ArrayList<>();
    notices.values().forEach(notice -> hangs.add(notice.hang()));
    return hangs;
  }
}
