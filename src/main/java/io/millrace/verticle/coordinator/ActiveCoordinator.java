package io.millrace.verticle.coordinator;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;

/**
 * A loaded coordinator with its commit queue. The records of each result are replayed into its
 * state at once and queued for the log. If a call throws, the state may be inconsistent and the
 * coordinator must be reloaded.
 *
 * <p>Threading: its coordinator's thread.
 */
final class ActiveCoordinator<C extends Coordinator<R, T>, R, T> {
  private final C coordinator;
  private final CommitQueue<R, T> commits;
  private final TimeSource time;

  /** Starts the timeouts of what was read from the log. */
  ActiveCoordinator(C coordinator, CommitQueue<R, T> commits, TimeSource time, ClusterImage image) {
    this.coordinator = coordinator;
    this.commits = commits;
    this.time = time;
    onImage(image);
    coordinator.loaded(time.monotonicNanos());
  }

  /** The coordinator, for reading only. */
  C coordinator() {
    return coordinator;
  }

  void call(long requestId, CoordinatorMethod<C, R, T> call) {
    long nowMs = time.wallClockMs();
    take(call.on(coordinator, requestId, time.monotonicNanos(), nowMs), nowMs);
  }

  void forget(long requestId) {
    coordinator.forget(requestId);
  }

  void onImage(ClusterImage image) {
    long nowMs = time.wallClockMs();
    take(coordinator.onImage(image, time.monotonicNanos(), nowMs), nowMs);
  }

  /** When {@link #tick} is due at the latest, monotonic; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineNanos() {
    return coordinator.nextDeadlineNanos();
  }

  /** Handles the timeouts that are due. */
  void tick(long nowNanos) {
    long deadlineNanos = nextDeadlineNanos();
    if (deadlineNanos != Long.MAX_VALUE && deadlineNanos - nowNanos <= 0) {
      long nowMs = time.wallClockMs();
      take(coordinator.tick(nowNanos, nowMs), nowMs);
    }
  }

  private void take(CoordinatorResult<R, T> result, long nowMs) {
    result.records().forEach(coordinator::replay);
    result.transactions().forEach(coordinator::replayTransaction);
    coordinator.countMemory();
    commits.add(result, nowMs);
  }

  void flush() {
    commits.flush();
  }

  boolean isFlushDue() {
    return commits.isFlushDue();
  }

  /** Stops appending and answering. */
  void end() {
    commits.end();
    coordinator.close();
  }
}
