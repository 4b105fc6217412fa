package io.millrace.verticle.replication;

import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.ByteRateLimit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The fetch loop of a shard to one leader: decides which of the partitions that are ready go into
 * which of its few concurrent fetches.
 *
 * <p>Each round trip costs both nodes time for every partition in it, so quiet partitions are kept
 * out of the fetches of busy ones, and together in one. For that, all waits end at multiples of the
 * wait time: quiet fetches return together, and go out again as one.
 *
 * <p>Partitions that stay quiet move to an idle fetch, which waits longer and gives them back one
 * by one; see {@link IdleFetches}. Such a partition must acknowledge its records at once, even if
 * all other fetches are waiting. So each part allows one more fetch until the present waits end.
 *
 * <p>Writes wait until a follower has reported its fsync, which it can do only in a fetch. So no
 * fetch waits at the leader with records that are not synced, and while partitions are being
 * synced, the last free fetch is kept for them.
 *
 * <p>Threading: the shard's thread.
 */
final class FetchLoop {
  /** The longest that quiet partitions wait for the other quiet fetches that are due with them. */
  static final long GATHER_NANOS = 50_000_000;

  /** The wait of a fetch that takes the place kept for synced partitions. */
  private static final long BRIEF_NANOS = 1_000_000;

  private static final int MIN_HALF = 16;

  /** The limit of idle fetches, and the number of further fetches from which none begins. */
  private static final int MAX_IDLE_FETCHES = 32;

  private static final long MAX_IDLE_NANOS = 10_000_000_000L;

  private final int maxFetches;
  private final int maxPartitions;
  private final long waitNanos;
  private final boolean hasIdleFetches;

  /** The time at whose multiples idle fetches end; a multiple of the wait time. */
  private final long idleNanos;

  private final Consumer<FollowedPartition> whenOffline;
  private final Set<FollowedPartition> ready = new LinkedHashSet<>();
  private final List<Fetch> inFlight = new ArrayList<>();
  private final Set<FollowedPartition> readyIdle = new LinkedHashSet<>();
  private final Set<FollowedPartition> flushing = new LinkedHashSet<>();
  private long splitUntilNanos;
  private int idleInFlight;
  private int raisedMaxFetches;
  private long raisedUntilNanos;

  /**
   * @param whenOffline gets a partition that went offline while it was ready, and has left the loop
   */
  FetchLoop(SettingValues settings, Consumer<FollowedPartition> whenOffline) {
    this.maxFetches = settings.get(ReplicationSettings.NUM_REPLICA_FETCHERS);
    this.maxPartitions = settings.get(ReplicationSettings.REPLICA_FETCH_PARTITIONS_MAX);
    this.waitNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS));
    // An operator's own limit allows no further fetches, and idle ones need them.
    this.hasIdleFetches = !settings.isGiven(ReplicationSettings.NUM_REPLICA_FETCHERS);
    this.idleNanos = maxIdleNanos(settings) / waitNanos * waitNanos;

    this.whenOffline = whenOffline;
  }

  /** The longest wait of an idle fetch: a quarter of the lag time, unless the wait time is set. */
  static long maxIdleNanos(SettingValues settings) {
    long waitNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS));
    long lagNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS));
    return settings.isGiven(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS)
        ? waitNanos
        : Math.max(waitNanos, Math.min(MAX_IDLE_NANOS, lagNanos / 4));
  }

  /**
   * A fetch in flight.
   *
   * @param isQuiet whether none of its partitions got records within the last wait time
   * @param idleMs how long an idle fetch waits beyond {@code waitUntilNanos}
   * @param heartbeatMs the time between the heartbeats of an idle fetch; 0 for any other
   */
  record Fetch(
      List<FollowedPartition> partitions,
      long waitUntilNanos,
      boolean isQuiet,
      int idleMs,
      int heartbeatMs) {
    boolean isIdle() {
      return heartbeatMs > 0;
    }

    boolean has(Predicate<FollowedPartition> wanted) {
      for (FollowedPartition partition : partitions) {
        if (wanted.test(partition)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Adds a partition that is ready; fetches have them in this order. */
  void add(FollowedPartition partition) {
    ready.add(partition);
  }

  /** Adds a partition that is ready ahead of the others. */
  void addFirst(FollowedPartition partition) {
    List<FollowedPartition> others = List.copyOf(ready);
    ready.clear();
    ready.add(partition);
    ready.addAll(others);
  }

  void remove(FollowedPartition partition) {
    ready.remove(partition);
    readyIdle.remove(partition);
    flushing.remove(partition);
  }

  /** Adds a partition whose next fetch must wait for its fsync. */
  void addFlushing(FollowedPartition partition) {
    partition.toFlushing();
    flushing.add(partition);
  }

  /** Removes and returns the partitions whose fsync is over. */
  List<FollowedPartition> takeFlushed() {
    List<FollowedPartition> flushed = new ArrayList<>();
    flushing.removeIf(each -> !each.mustFlushFirst() && flushed.add(each));
    return flushed;
  }

  /** Adds a partition that is ready, and that may go into an idle fetch if it has nothing to do. */
  void addOrIdle(FollowedPartition partition, long nowNanos) {
    // By whole wait times, so that partitions become idle together.
    boolean isIdle =
        hasIdleFetches
            && !partition.gotRecordsAfter(endOf(waitNanos, nowNanos) - 2 * waitNanos)
            && !partition.expectsMuch() // Its records may not have fitted.
            && partition.isSettled();
    (isIdle ? readyIdle : ready).add(partition);
  }

  /** Allows one more fetch until the present waits end, for partitions that left an idle fetch. */
  void onLeftIdleFetch(long nowNanos) {
    raisedMaxFetches = Math.max(maxFetches(nowNanos), inFlight.size()) + 1;
    raisedUntilNanos = endOf(waitNanos, nowNanos);
  }

  private int maxFetches(long nowNanos) {
    return raisedMaxFetches > 0 && raisedUntilNanos - nowNanos > 0 ? raisedMaxFetches : maxFetches;
  }

  /** The first multiple of a period after this time. */
  private static long endOf(long periodNanos, long nowNanos) {
    return nowNanos + periodNanos - Math.floorMod(nowNanos, periodNanos);
  }

  /**
   * The fetch to send now, if there is one; it is in flight until {@link #onEnd}.
   *
   * @param addingBudget the throttle of partitions that are being added
   */
  Optional<Fetch> next(long nowNanos, ByteRateLimit addingBudget) {
    Optional<Fetch> idle = readyIdle.isEmpty() ? Optional.empty() : nextIdle(nowNanos);
    if (idle.isPresent()) {
      return idle;
    }
    if (ready.isEmpty() || inFlight.size() >= maxFetches(nowNanos)) {
      return Optional.empty();
    }
    boolean addingToo = addingBudget.hasSome(nowNanos);
    Predicate<FollowedPartition> busy = each -> each.gotRecordsAfter(nowNanos - waitNanos);
    Predicate<FollowedPartition> wanted = each -> addingToo || !each.isAdding();
    long untilNanos = endOf(waitNanos, nowNanos);
    if (!flushing.isEmpty() && inFlight.size() + 1 >= maxFetches(nowNanos)) {
      return nextInKeptPlace(nowNanos, wanted);
    }
    boolean isQuiet = !isAnyReady(busy);
    if (isQuiet && isQuietFetchDue(nowNanos)) {
      return Optional.empty();
    }
    // Once in a wait time, or the first few partitions of a new load would take a fetch each.
    boolean maySplit = untilNanos != splitUntilNanos && inFlight.size() + 2 <= maxFetches;
    if (maySplit && isAnyReady(wanted.and(busy)) && isAnyReady(busy.negate())) {
      splitUntilNanos = untilNanos;
      wanted = wanted.and(busy);
    }
    List<FollowedPartition> taken = take(ready, wanted, maxPartitions);
    boolean mayWait = taken.stream().noneMatch(FollowedPartition::mustFlushFirst);
    return begin(taken, mayWait ? untilNanos : nowNanos, isQuiet);
  }

  /** Partitions with flush.mode=async do not wait for the others' fsync. */
  private Optional<Fetch> nextInKeptPlace(long nowNanos, Predicate<FollowedPartition> wanted) {
    boolean hasNews = isAnyReady(FollowedPartition::hasUnreportedRecords);
    return hasNews || isAnyReady(each -> !each.hosted().partition().countsDurable())
        ? begin(take(ready, wanted, maxPartitions), nowNanos + (hasNews ? 0 : BRIEF_NANOS), false)
        : Optional.empty();
  }

  private Optional<Fetch> nextIdle(long nowNanos) {
    if (idleInFlight >= MAX_IDLE_FETCHES || inFlight.size() >= maxFetches + MAX_IDLE_FETCHES) {
      ready.addAll(readyIdle);
      readyIdle.clear();
      return Optional.empty();
    }
    List<FollowedPartition> taken = take(readyIdle, each -> true, maxPartitions);
    if (taken.isEmpty()) {
      return Optional.empty();
    }
    idleInFlight++;
    long untilNanos = endOf(waitNanos, nowNanos);
    int idleMs = (int) TimeUnit.NANOSECONDS.toMillis(endOf(idleNanos, nowNanos) - untilNanos);
    int heartbeatMs = (int) TimeUnit.NANOSECONDS.toMillis(waitNanos);
    return Optional.of(new Fetch(taken, untilNanos, true, idleMs, heartbeatMs));
  }

  private Optional<Fetch> begin(List<FollowedPartition> taken, long untilNanos, boolean isQuiet) {
    if (taken.isEmpty()) {
      return Optional.empty();
    }
    Fetch fetch = new Fetch(taken, untilNanos, isQuiet, 0, 0);
    inFlight.add(fetch);
    return Optional.of(fetch);
  }

  /** Whether {@link #nextAtOnce} has a partition to fetch. */
  boolean hasNext(boolean addingToo) {
    return inFlight.size() < maxFetches && isAnyReady(each -> addingToo || !each.isAdding());
  }

  boolean isEmpty() {
    return ready.isEmpty();
  }

  /** A fetch that the leader answers without waiting for records, for replicas that catch up. */
  Optional<Fetch> nextAtOnce(long nowNanos, boolean addingToo) {
    // Many go in two halves, so that the leader reads for one while this node writes the other.
    int most = inFlight.isEmpty() ? Math.max(MIN_HALF, (ready.size() + 1) / 2) : ready.size();
    return begin(
        take(ready, each -> addingToo || !each.isAdding(), Math.min(most, maxPartitions)),
        nowNanos,
        false);
  }

  private boolean isAnyReady(Predicate<FollowedPartition> wanted) {
    for (FollowedPartition partition : ready) {
      if (wanted.test(partition)) {
        return true;
      }
    }
    return false;
  }

  private boolean isQuietFetchDue(long nowNanos) {
    for (Fetch fetch : inFlight) {
      long lateNanos = nowNanos - fetch.waitUntilNanos;
      if (fetch.isQuiet && lateNanos >= 0 && lateNanos < GATHER_NANOS) {
        return true;
      }
    }
    return false;
  }

  private List<FollowedPartition> take(
      Set<FollowedPartition> from, Predicate<FollowedPartition> wanted, int most) {
    List<FollowedPartition> taken = new ArrayList<>();
    Iterator<FollowedPartition> each = from.iterator();
    while (each.hasNext() && taken.size() < most) {
      FollowedPartition next = each.next();
      if (next.hosted().partition().replication().leaderToFetchFrom().isEmpty()) {
        each.remove();
        whenOffline.accept(next);
      } else if (wanted.test(next)) {
        taken.add(next);
        each.remove();
      }
    }
    return taken;
  }

  /** Called when a fetch is answered or given up. */
  void onEnd(Fetch ended) {
    if (ended.isIdle()) {
      idleInFlight--;
    } else {
      inFlight.remove(ended);
    }
  }
}
