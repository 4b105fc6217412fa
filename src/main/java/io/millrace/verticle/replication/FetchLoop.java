package io.millrace.verticle.replication;

import io.millrace.model.ByteRateLimit;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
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
 * <p>Threading: the shard's thread.
 */
final class FetchLoop {
  /** The longest that quiet partitions wait for the other quiet fetches that are due with them. */
  static final long GATHER_NANOS = 50_000_000;

  private static final int MIN_HALF = 16;

  private final int maxFetches;
  private final int maxPartitions;
  private final long waitNanos;

  private final Consumer<FollowedPartition> whenOffline;
  private final Set<FollowedPartition> ready = new LinkedHashSet<>();
  private final List<Fetch> inFlight = new ArrayList<>();
  private long splitUntilNanos;

  /**
   * @param whenOffline gets a partition that went offline while it was ready, and has left the loop
   */
  FetchLoop(SettingValues settings, Consumer<FollowedPartition> whenOffline) {
    this.maxFetches = settings.get(ReplicationSettings.NUM_REPLICA_FETCHERS);
    this.maxPartitions = settings.get(ReplicationSettings.REPLICA_FETCH_PARTITIONS_MAX);
    this.waitNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS));

    this.whenOffline = whenOffline;
  }

  /**
   * A fetch in flight.
   *
   * @param isQuiet whether none of its partitions got records within the last wait time
   */
  record Fetch(List<FollowedPartition> partitions, long waitUntilNanos, boolean isQuiet) {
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

  void remove(FollowedPartition partition) {
    ready.remove(partition);
  }

  /**
   * The fetch to send now, if there is one; it is in flight until {@link #onEnd}.
   *
   * @param addingBudget the throttle of partitions that are being added
   */
  Optional<Fetch> next(long nowNanos, ByteRateLimit addingBudget) {
    if (ready.isEmpty() || inFlight.size() >= maxFetches) {
      return Optional.empty();
    }
    boolean addingToo = addingBudget.hasSome(nowNanos);
    Predicate<FollowedPartition> busy = each -> each.gotRecordsAfter(nowNanos - waitNanos);
    Predicate<FollowedPartition> wanted = each -> addingToo || !each.isAdding();
    long untilNanos = nowNanos + waitNanos - Math.floorMod(nowNanos, waitNanos);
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
    return begin(take(wanted, maxPartitions), untilNanos, isQuiet);
  }

  private Optional<Fetch> begin(List<FollowedPartition> taken, long untilNanos, boolean isQuiet) {
    if (taken.isEmpty()) {
      return Optional.empty();
    }
    Fetch fetch = new Fetch(taken, untilNanos, isQuiet);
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
        take(each -> addingToo || !each.isAdding(), Math.min(most, maxPartitions)),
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

  private List<FollowedPartition> take(Predicate<FollowedPartition> wanted, int most) {
    List<FollowedPartition> taken = new ArrayList<>();
    Iterator<FollowedPartition> each = ready.iterator();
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
    inFlight.remove(ended);
  }
}
