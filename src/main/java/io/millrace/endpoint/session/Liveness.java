package io.millrace.endpoint.session;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts that detect a dead client. A client that does not read cannot answer pings and must
 * not be disconnected for that; only the kernel can tell it from a dead machine. So the short
 * timeout applies only to clients that promised a heartbeat, the long one to all.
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

  private static final int PINGS_PER_PRESENCE_TIMEOUT = 4;

  /** Each further so many sessions on a loop add one interval between the pings of idle clients. */
  private static final int SESSIONS_PER_INTERVAL = 500;

  /** With the default interval, this stays well below the idle timeouts of common proxies. */
  private static final int MAX_IDLE_INTERVALS = 10;

  /**
   * The outage after which a member's partitions or jobs go to others; TCP retransmits six times.
   */
  private static final long LOST_MS = 20_000;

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
  private boolean isLost;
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

  /** Notes whether the client's machine is gone, while unacknowledged bytes prevent keep-alive. */
  void checkMachine(long nowNanos, SessionTransport transport) {
    isLost =
        TimeUnit.NANOSECONDS.toMillis(nowNanos - heardNanos) > LOST_MS
            && transport.unansweredMs() > LOST_MS;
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
    heardNanos = nowNanos;
  }

  /** Notes that a full socket has room again. Its client reads, and so is not idle. */
  void onDrained(long nowNanos) {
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
    skippable = 0;
    if (!hello) {
      boolean late = nowNanos - startedNanos > limits.handshakeTimeoutNanos();
      return late ? Action.NO_HELLO : Action.FINE;
    }
    if (isLost) {
      return Action.DEAD;
    }
    if (busy) {
      heardNanos = nowNanos;
      return Action.FINE;
    }
    long silenceNanos = nowNanos - heardNanos;
    if (Math.min(silenceNanos, nowNanos - drainedNanos) > limits.idleTimeoutNanos()) {
      return Action.IDLE;
    }
    boolean isPresent = isPresent();
    if (isPresent && silenceNanos > presenceTimeoutNanos) {
      return Action.DEAD;
    }
    if (unread) {
      return Action.FINE;
    }
    if (heartbeat && silenceNanos > limits.pingTimeoutNanos()) {
      return Action.DEAD;
    }
    if (isPresent
        && Math.min(silenceNanos, nowNanos - pingedNanos)
            > presenceTimeoutNanos / PINGS_PER_PRESENCE_TIMEOUT) {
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
    boolean isSpared = !heartbeat && !isPresent && ++intervals % every != 0 && spared < longest;
    spared = isSpared ? spared + 1 : 0;
    if (isSpared && !hasGotRecords) {
      long untilPing = Math.min(every - 1 - intervals % every, longest - spared);
      skippable = (int) Math.min(MAX_SKIPPED, untilPing);
    }
    hasGotRecords = false;
    return isSpared ? Action.FINE : Action.PING;
  }
}
