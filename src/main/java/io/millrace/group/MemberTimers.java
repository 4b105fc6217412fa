package io.millrace.group;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts of the members of a group whose durable state changes only when its records are
 * replayed, after the batch. A second change in one batch would be decided from outdated state, so
 * a timeout waits for the next batch then.
 */
final class MemberTimers {
  /** An action that a member must take in time, or be removed. */
  enum Wait {
    /** Send a heartbeat. */
    HEARTBEAT,
    /** Revoke partitions. */
    REVOCATION,
    /** Classic: rejoin after a heartbeat response announced a rebalance. */
    JOIN,
    /** Classic: send SyncGroup after it joined. */
    SYNC
  }

  /** Handler of timeouts. */
  interface TimedOut {
    /**
     * @param timeoutMs how long the member had
     */
    void handle(GroupBatch batch, String memberId, Wait wait, long timeoutMs);
  }

  private final String groupId;
  private final Timers timers;
  private final TimedOut timedOut;
  private final Map<String, Map<Wait, Running>> byMember = new HashMap<>();
  private @Nullable GroupBatch changedIn;

  MemberTimers(String groupId, Timers timers, TimedOut timedOut) {
    this.groupId = groupId;
    this.timers = timers;
    this.timedOut = timedOut;
  }

  /** Notes the one change that this batch may make to the group. */
  void beginChange(GroupBatch batch) {
    if (changedIn == batch) {
      throw new IllegalStateException(
          "group " + groupId + " must not be changed twice in one batch");
    }
    changedIn = batch;
  }

  /** Starts or restarts a timeout. */
  void start(long nowNanos, String memberId, Wait wait, long timeoutMs) {
    Running running =
        byMember
            .computeIfAbsent(memberId, id -> new EnumMap<>(Wait.class))
            .computeIfAbsent(wait, kind -> new Running(memberId, kind));
    running.start(nowNanos, timeoutMs);
  }

  /** Starts a timeout unless it is running. */
  void startUnlessRunning(long nowNanos, String memberId, Wait wait, long timeoutMs) {
    Running running = find(memberId, wait);
    if (running == null || !running.timer.isRunning()) {
      start(nowNanos, memberId, wait, timeoutMs);
    }
  }

  void stop(String memberId, Wait wait) {
    Running running = find(memberId, wait);
    if (running != null) {
      running.timer.stop();
    }
  }

  /** Drops all timeouts of a member that was removed. */
  void forget(String memberId) {
    Map<Wait, Running> waits = byMember.remove(memberId);
    if (waits != null) {
      waits.values().forEach(running -> running.timer.stop());
    }
  }

  void stopAll() {
    byMember.values().forEach(waits -> waits.values().forEach(running -> running.timer.stop()));
    byMember.clear();
  }

  private @Nullable Running find(String memberId, Wait wait) {
    Map<Wait, Running> waits = byMember.get(memberId);
    return waits == null ? null : waits.get(wait);
  }

  private final class Running {
    private final String memberId;
    private final Wait wait;
    private final Timers.Timer timer;
    private long timeoutMs;

    Running(String memberId, Wait wait) {
      this.memberId = memberId;
      this.wait = wait;
      this.timer = timers.newTimer(this::fire);
    }

    void start(long nowNanos, long newTimeoutMs) {
      timeoutMs = newTimeoutMs;
      timer.startAt(nowNanos + TimeUnit.MILLISECONDS.toNanos(newTimeoutMs));
    }

    private void fire(GroupBatch batch) {
      if (changedIn == batch) {
        timer.startAt(batch.nowNanos() + 1);
      } else {
        timedOut.handle(batch, memberId, wait, timeoutMs);
      }
    }
  }
}
