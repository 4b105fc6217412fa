package io.millrace.verticle.controller;

import io.millrace.model.status.DiskLatency;
import io.millrace.testing.SimulatedTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/** The timing of a simulated disk, whose fsyncs overlap, and do not return while it hangs. */
final class HangingDisk {
  private final SimulatedTime time;
  private final List<Long> runningNanos = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  private long syncMs = 5;
  private boolean hangs;
  private boolean blocksWrites;
  private int probes;

  HangingDisk(SimulatedTime time) {
    this.time = time;
  }

  void setSyncMs(long ms) {
    syncMs = ms;
  }

  void hang() {
    hangs = true;
  }

  /** Hangs, and reports the waiting calls as writes. */
  void hangWrites() {
    hangs = true;
    blocksWrites = true;
  }

  boolean hangs() {
    return hangs;
  }

  void resume() {
    hangs = false;
    blocksWrites = false;
    held.forEach(end -> time.afterMs(0, end));
    held.clear();
  }

  int probes() {
    return probes;
  }

  void sync(Runnable whenDone) {
    sync(syncMs, whenDone);
  }

  void sync(long ms, Runnable whenDone) {
    Long beganNanos = time.monotonicNanos();
    runningNanos.add(beganNanos);
    Runnable end =
        () -> {
          runningNanos.remove(beganNanos);
          whenDone.run();
        };
    time.afterMs(
        ms,
        () -> {
          if (hangs) {
            held.add(end);
          } else {
            end.run();
          }
        });
  }

  /** The health of this disk, for one process. */
  DiskHealth newHealth() {
    return new DiskHealth(this::latency, this::probe, time);
  }

  private Future<?> probe() {
    probes++;
    Promise<Void> done = Promise.promise();
    sync(done::complete);
    return done.future();
  }

  private DiskLatency latency() {
    long ms =
        runningNanos.isEmpty()
            ? 0
            : (time.monotonicNanos() - runningNanos.get(0)) / SimulatedTime.MS;
    return blocksWrites ? new DiskLatency(0, ms, 0) : new DiskLatency(ms, 0, 0);
  }
}
