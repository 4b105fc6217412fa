package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.NodeId;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.partition.DeferredBytes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The flow control of a follower: the bytes that all its shards may ask of each leader.
 *
 * <p>A partition is in one fetch at a time, so the link idles for a round trip between two replies.
 * A leader's window is therefore what arrives from it in 24 round trips. For example, at 12 MB/s
 * and 30 ms:
 *
 * <ol>
 *   <li>The first reply has 128 KiB and takes 41 ms. That is 3.2 MB/s, so the window is 2.3 MB.
 *   <li>The next takes 222 ms, and the window grows again.
 *   <li>It settles at 8.3 MB, where the link is busy for 690 of 720 ms.
 * </ol>
 *
 * <p>In-sync replicas never wait for the window. Those that catch up take turns, and pause while an
 * in-sync replica has a backlog. All times are monotonic.
 *
 * <p>Threading: thread-safe.
 */
public final class FetchWindows {
  private static final long MS = 1_000_000;
  private static final int ROUND_TRIPS = 24;

  /** The bounds of the time for which a reply occupies its connection. */
  private static final long MIN_REPLY_NANOS = 5 * MS;

  private static final long MAX_REPLY_NANOS = 750 * MS;

  /**
   * The time in which all replies to replicas that catch up should arrive. On a fast network
   * several run at once, so that their work on disk overlaps. It is well above the delays of a busy
   * node.
   */
  private static final long MIN_CATCH_UP_NANOS = 400 * MS;

  /** A shard asks at each tick. One that does not is stalled or done, and loses its turn. */
  private static final long TURN_KEPT_NANOS = 100 * MS;

  private static final long BACKLOG_KEPT_NANOS = 2_000 * MS;
  private static final long MAX_PAUSE_NANOS = 10_000 * MS;
  private static final int PAUSE_FACTOR = 4;
  private static final double OLDER_WEIGHT = 0.75;

  private final long memoryBytes;
  private final int maxBytes;
  private final int baseBytes;
  private final Map<NodeId, Window> windows = new HashMap<>();
  private final Map<Integer, Runnable> wakers = new HashMap<>();
  private final DeferredBytes deferred = new DeferredBytes();
  private long reservedBytes;
  private long backlogUntilNanos;

  public FetchWindows(SettingValues settings, long nowNanos) {
    this.memoryBytes = settings.get(ReplicationSettings.REPLICA_FETCH_MEMORY_BYTES) / 2;
    int allowed = settings.get(ReplicationSettings.REPLICA_FETCH_RESPONSE_MAX_BYTES);
    // The replies to all fetches of a shard can share a frame.
    int ofFrame =
        settings.get(ClusterSettings.CLUSTER_FRAME_MAX_BYTES)
            / (2 * settings.get(ReplicationSettings.NUM_REPLICA_FETCHERS));
    this.maxBytes = Math.min(allowed, ofFrame);
    this.baseBytes = Math.min(allowed, ReplicaFetchRequest.BASE_BYTES);
    this.backlogUntilNanos = nowNanos;
  }

  /**
   * The permission for one fetch, until it is released.
   *
   * @param reservedBytes its share of the window and of the node's memory
   */
  record Grant(int maxBytes, long reservedBytes, boolean isCatchUp, long sinceNanos) {}

  /** Sets the task, called on any thread, that has a shard ask again before its next tick. */
  public synchronized void wakeWith(int shard, Runnable waker) {
    wakers.put(shard, waker);
  }

  synchronized Window of(NodeId leader, long nowNanos) {
    return windows.computeIfAbsent(leader, any -> new Window(nowNanos));
  }

  /** The copied bytes of all shards whose fsync is deferred. */
  DeferredBytes deferred() {
    return deferred;
  }

  /** Whether a reply is large enough to measure the link by, and to ask for more next time. */
  boolean isLarge(long recordBytes) {
    return 2 * recordBytes >= baseBytes;
  }

  /** Notes that an in-sync replica does not keep up. All leaders share this node's link. */
  synchronized void onInSyncBacklog(long nowNanos) {
    backlogUntilNanos = nowNanos + BACKLOG_KEPT_NANOS;
  }

  /** The window of one leader. */
  final class Window {
    /** The shards that wait to catch up, in turn, and when each has last asked. */
    private final Map<Integer, Long> waiting = new LinkedHashMap<>();

    private double measuredBytes;
    private double measuredNanos;
    private long measuredUntilNanos;
    private int inSyncFetches;
    private long catchUpBytes;
    private long lastCatchUpReplyBytes;
    private long pausedUntilNanos;

    private Window(long nowNanos) {
      this.measuredUntilNanos = nowNanos;
      this.pausedUntilNanos = nowNanos;
    }

    /** The grant for partitions that expect few records. It reserves nothing, and takes no lock. */
    Grant forTail(long nowNanos) {
      return new Grant(baseBytes, 0, false, nowNanos);
    }

    /** The grant for in-sync partitions whose last reply was large. */
    Grant forInSync(long roundTripNanos, long nowNanos) {
      synchronized (FetchWindows.this) {
        inSyncFetches++;
        int bytes = sized(bytesIn(spanNanos(roundTripNanos)) / inSyncFetches, memoryBytes);
        reservedBytes += bytes;
        return new Grant(bytes, bytes, false, nowNanos);
      }
    }

    /** The grant for partitions that catch up; empty if the shard has to wait, and ask again. */
    Optional<Grant> forCatchUp(int shard, long roundTripNanos, long nowNanos) {
      synchronized (FetchWindows.this) {
        waiting.put(shard, nowNanos);
        waiting.values().removeIf(askedNanos -> nowNanos - askedNanos > TURN_KEPT_NANOS);
        long spanNanos = spanNanos(roundTripNanos);
        long limitBytes = memoryBytes - memoryBytes / 4;
        // A fetch also costs a disk seek, and time for each partition. On a short link, that alone
        // would shrink the window to its minimum.
        int fetches = Math.max(2, wakers.size());
        long shareBytes = Math.min(limitBytes / 2, bytesIn(MIN_CATCH_UP_NANOS)) / fetches;
        int bytes = sized(Math.max(shareBytes, bytesIn(spanNanos)), limitBytes);
        // A reply has a whole batch, however little was asked for.
        long expectedBytes = Math.max(bytes, lastCatchUpReplyBytes);
        boolean hasRoom =
            catchUpBytes + expectedBytes <= bytesIn(Math.max(spanNanos, MIN_CATCH_UP_NANOS))
                && reservedBytes + expectedBytes <= limitBytes;
        boolean mayFetch =
            backlogUntilNanos - nowNanos > 0
                ? catchUpBytes == 0 && nowNanos - pausedUntilNanos >= 0
                : catchUpBytes == 0 || hasRoom;
        if (!mayFetch || !waiting.keySet().iterator().next().equals(shard)) {
          return Optional.empty();
        }
        waiting.remove(shard);
        catchUpBytes += expectedBytes;
        reservedBytes += expectedBytes;
        wakeNext();
        return Optional.of(new Grant(bytes, expectedBytes, true, nowNanos));
      }
    }

    /**
     * Measures the link by a large reply.
     *
     * @param sinceNanos when its fetch was sent, plus the time that the leader waited for records
     */
    void onLargeReply(long recordBytes, long sinceNanos, long nowNanos) {
      synchronized (FetchWindows.this) {
        // Fetches overlap, and each moment counts once.
        long passedNanos = Math.max(0, nowNanos - measuredUntilNanos);
        measuredUntilNanos += passedNanos;
        measuredBytes = measuredBytes * OLDER_WEIGHT + recordBytes;
        measuredNanos =
            measuredNanos * OLDER_WEIGHT
                + Math.max(0, Math.min(passedNanos, nowNanos - sinceNanos));
      }
    }

    /**
     * Halves the window after a large fetch without a reply: the leader's disk may be too slow for
     * it.
     */
    void onUnanswered(Grant grant) {
      synchronized (FetchWindows.this) {
        if (grant.maxBytes() > baseBytes) {
          measuredBytes /= 2;
        }
      }
    }

    /** Ends a grant, whose fetch has brought so many bytes. */
    void release(Grant grant, long recordBytes, long nowNanos) {
      if (grant.reservedBytes() == 0) {
        return;
      }
      synchronized (FetchWindows.this) {
        reservedBytes -= grant.reservedBytes();
        if (!grant.isCatchUp()) {
          inSyncFetches--;
          return;
        }
        catchUpBytes -= grant.reservedBytes();
        if (isLarge(recordBytes)) {
          lastCatchUpReplyBytes = recordBytes;
          pausedUntilNanos =
              nowNanos + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (nowNanos - grant.sinceNanos()));
        }
        wakeNext();
      }
    }

    private void wakeNext() {
      if (!waiting.isEmpty()) {
        wakers.getOrDefault(waiting.keySet().iterator().next(), () -> {}).run();
      }
    }

    private long bytesIn(long nanos) {
      return measuredNanos < 1 ? 0 : (long) (measuredBytes / measuredNanos * nanos);
    }

    /** One fetch takes at most half of the memory that is free. */
    private int sized(long wantedBytes, long limitBytes) {
      long allowedBytes = Math.min(maxBytes, (limitBytes - reservedBytes) / 2);
      return (int) Math.max(baseBytes, Math.min(wantedBytes, allowedBytes));
    }
  }

  private static long spanNanos(long roundTripNanos) {
    return Math.max(
        MIN_REPLY_NANOS, Math.min(ROUND_TRIPS * roundTripNanos, roundTripNanos + MAX_REPLY_NANOS));
  }
}
