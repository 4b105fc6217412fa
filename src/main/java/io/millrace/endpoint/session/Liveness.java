package io.millrace.endpoint.session;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts that detect a dead client. A client that does not read cannot answer pings, so the
 * short timeout applies only to clients that promised a heartbeat, and the long one to all.
 *
 * <p>Others wait for the work of a group member or a queue worker, so it has its group's session
 * timeout to answer a ping. Any byte from it is an answer, and so is any progress of the bytes that
 * wait for it. The kernel cannot tell more: its peer may be a proxy.
 *
 * <p>Threading: its session's.
 */
public final class Liveness {
  /** The action to take. */
  enum Action {
    FINE,
    PING,
    NO_HELLO,
    DEAD,
    IDLE
  }

  /** How often within the long timeout a client is pinged that gets records all the time. */
  private static final int PINGS_PER_IDLE_TIMEOUT = 20;

  private static final int PINGS_PER_TIMEOUT = 4;

  /** Each further so many sessions on a loop add one interval between the pings of idle clients. */
  private static final int SESSIONS_PER_INTERVAL = 500;

  /** With the default interval, this stays well below the idle timeouts of common proxies. */
  private static final int MAX_IDLE_INTERVALS = 10;

  /** The intervals without a ping that one check can count in advance. */
  private static final int MAX_SKIPPED = 2;

  private final SessionLimits limits;
  private final long startedNanos;
  private long heardNanos;
  private long pingedNanos;
  private long drainedNanos;
  private boolean hello;
  private boolean heartbeat;
  private boolean hasGotRecords;
  private boolean awaitsAnswer;
  private long askedNanos;
  private long unsentBytes;

  /** Whether bytes have waited for the socket at the last two sweeps. */
  private boolean hasBacklog;

  private long sessionTimeoutNanos;
  private long intervals;
  private int spared;
  private int skippable;
  private long presenceTimeoutNanos;

  /**
   * @param phase differs among sessions that begin together, so that their rare pings do not meet
   */
  Liveness(SessionLimits limits, long nowNanos, int phase) {
    this.intervals = phase;
    this.limits = limits;
    this.startedNanos = nowNanos;
    this.heardNanos = nowNanos;
    this.pingedNanos = nowNanos;
    this.drainedNanos = nowNanos;
  }

  long ageMs(long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos - startedNanos);
  }

  boolean hasHello() {
    return hello;
  }

  boolean isPresent() {
    return presenceTimeoutNanos > 0;
  }

  /**
   * Notes the state of a client that holds partitions or jobs, before each check.
   *
   * @param timeoutMs the shortest session timeout of its groups; 0 if it has left them all
   * @param unsent see {@link SessionTransport#unsentBytes}
   */
  void onMemberSwept(int timeoutMs, long unsent) {
    sessionTimeoutNanos =
        timeoutMs == 0
            ? 0
            : Math.max(limits.pingTimeoutNanos(), TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    // A message that was written just before one sweep leaves also if the client is gone.
    boolean hasProgressed = unsent < unsentBytes && (unsent > 0 || hasBacklog);
    awaitsAnswer &= timeoutMs > 0 && !hasProgressed;
    hasBacklog = unsent > 0 && unsentBytes > 0;
    unsentBytes = unsent;
  }

  /** Whether a member has left a ping unanswered for this long, and for the ping timeout. */
  public boolean isSilentFor(long durationMs, long nowNanos) {
    return awaitsAnswer
        && nowNanos - askedNanos
            > Math.max(limits.pingTimeoutNanos(), TimeUnit.MILLISECONDS.toNanos(durationMs));
  }

  /** Whether a member has left a ping unanswered for its session timeout. */
  public boolean hasSessionExpired(long nowNanos) {
    return awaitsAnswer && nowNanos - askedNanos > sessionTimeoutNanos;
  }

  /** Counts the next intervals in which no ping is due; returns how long it needs no check. */
  long skipSparedIntervals() {
    int count = skippable;
    skippable = 0;
    intervals += count;
    spared += count;
    pingedNanos += count * limits.pingIntervalNanos();
    return count == 0 ? 0 : (count + 1) * limits.pingIntervalNanos();
  }

  void heard(long nowNanos) {
    awaitsAnswer = false;
    heardNanos = nowNanos;
  }

  /** Notes that a full socket has room again. Its client reads, and so is not idle. */
  void onDrained(long nowNanos) {
    awaitsAnswer = false;
    drainedNanos = nowNanos;
  }

  public void onDelivered(long bytes) {
    hasGotRecords |= bytes > 0;
  }

  /** Notes a progress message, which shows the client that the server lives, as records do. */
  public void onProgress() {
    hasGotRecords = true;
  }

  /** Sets the timeout of a client that others see as online; 0 while it has no presence rows. */
  public void setPresenceTimeout(long timeoutMs) {
    presenceTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  void onHello(boolean promisesHeartbeat) {
    hello = true;
    heartbeat = promisesHeartbeat;
  }

  /**
   * @param busy while the server has stopped reading for a reason of its own, so that silence means
   *     nothing
   * @param unread while the server has stopped reading because the client does not read; this is
   *     limited by the long timeout
   * @param sessions the number of sessions on this loop
   */
  Action check(long nowNanos, boolean busy, boolean unread, int sessions) {
    Action action = decide(nowNanos, busy, unread, sessions);
    // A client that leaves its answers unread gets no ping, and shows its life by reading them.
    if (sessionTimeoutNanos > 0 && !awaitsAnswer && (action == Action.PING || (unread && !busy))) {
      awaitsAnswer = true;
      askedNanos = nowNanos;
    }
    return action;
  }

  private Action decide(long nowNanos, boolean busy, boolean unread, int sessions) {
    skippable = 0;
    if (!hello) {
      boolean late = nowNanos - startedNanos > limits.handshakeTimeoutNanos();
      return late ? Action.NO_HELLO : Action.FINE;
    }
    if (busy) {
      heard(nowNanos);
      return Action.FINE;
    }
    long silenceNanos = nowNanos - heardNanos;
    if (Math.min(silenceNanos, nowNanos - drainedNanos) > limits.idleTimeoutNanos()) {
      return Action.IDLE;
    }
    boolean isPresent = isPresent();
    if (hasSessionExpired(nowNanos) || (isPresent && silenceNanos > presenceTimeoutNanos)) {
      return Action.DEAD;
    }
    if (unread) {
      return Action.FINE;
    }
    if (heartbeat && silenceNanos > limits.pingTimeoutNanos()) {
      return Action.DEAD;
    }
    long quietNanos = Math.min(silenceNanos, nowNanos - pingedNanos);
    if (needsPing(quietNanos, presenceTimeoutNanos) || needsPing(quietNanos, sessionTimeoutNanos)) {
      pingedNanos = nowNanos;
      return Action.PING;
    }
    boolean due =
        silenceNanos > limits.pingIntervalNanos()
            && nowNanos - pingedNanos > limits.pingIntervalNanos();
    if (!due) {
      return Action.FINE;
    }
    pingedNanos = nowNanos;
    // Records show that the server lives, so only the long timeout needs an answer.
    long longest =
        Math.max(
            1, limits.idleTimeoutNanos() / PINGS_PER_IDLE_TIMEOUT / limits.pingIntervalNanos());
    long every = longest;
    if (!hasGotRecords) {
      int most = limits.isPingIntervalSet() ? 1 : MAX_IDLE_INTERVALS;
      every = Math.min(every, Math.min(most, 1 + sessions / SESSIONS_PER_INTERVAL));
    }
    // A client that alternates between records and silence could miss every multiple of either
    // count.
    boolean isWatched = heartbeat || isPresent || sessionTimeoutNanos > 0;
    boolean isSpared = !isWatched && ++intervals % every != 0 && spared < longest;
    spared = isSpared ? spared + 1 : 0;
    if (isSpared && !hasGotRecords) {
      long untilPing = Math.min(every - 1 - intervals % every, longest - spared);
      skippable = (int) Math.min(MAX_SKIPPED, untilPing);
    }
    hasGotRecords = false;
    return isSpared ? Action.FINE : Action.PING;
  }

  private static boolean needsPing(long quietNanos, long timeoutNanos) {
    return timeoutNanos > 0 && quietNanos > timeoutNanos / PINGS_PER_TIMEOUT;
  }
}
