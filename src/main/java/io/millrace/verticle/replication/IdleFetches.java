package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchReply.Result;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplicaFetchRequest.Entry;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.partition.FetchWatch;
import io.millrace.partition.Partition;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The idle fetches that wait at a leader's shard. A partition with news leaves its fetch in a part
 * of its own, and the others stay. A part without results is the shard's heartbeat.
 *
 * <p>A follower has at most one waiting entry for a partition, since its next fetch ends the
 * earlier one. {@link PendingDeletions} relies on that, and it limits the entries.
 *
 * <p>A partition without news finally gets the answer that it had on arrival. Reading it again
 * would count as a fetch, and keep a dead follower in sync for longer.
 *
 * <p>Threading: the shard's thread.
 */
final class IdleFetches {
  private static final long NANOS_PER_MS = 1_000_000;

  /** The parts with news after which a fetch ends. Each costs the follower a further fetch. */
  private static final int MAX_PARTS = 32;

  private final int shard;
  private final long maxWaitNanos;
  private final LeaderLogs partitions;
  private final PendingDeletions deletions;
  private final Outbox outbox;
  private final TimeSource time;
  private final Executor afterwards;
  private final Reader reader;
  private final Set<IdleFetch> fetches = new LinkedHashSet<>();
  private final Map<NodeId, Map<PartitionId, Waiting>> byFollower = new HashMap<>();

  /** The source of the results for partitions with news. */
  @FunctionalInterface
  interface Reader {
    /** Calls back once, on the shard's thread, with a result for each entry. */
    void read(ReplicaFetchRequest some, Consumer<List<Result>> whenRead);
  }

  /**
   * @param shard the shard's number, from 0
   * @param maxWaitNanos the longest wait by this node's settings, which may not be the follower's
   */
  IdleFetches(
      int shard,
      long maxWaitNanos,
      LeaderLogs partitions,
      PendingDeletions deletions,
      Outbox outbox,
      TimeSource time,
      Executor afterwards,
      Reader reader) {
    this.shard = shard;
    this.maxWaitNanos = maxWaitNanos;
    this.partitions = partitions;
    this.deletions = deletions;
    this.outbox = outbox;
    this.time = time;
    this.afterwards = afterwards;
    this.reader = reader;
  }

  /** Ends the entries that a new fetch replaces. Their results tell the follower nothing. */
  void onFetch(ReplicaFetchRequest request) {
    Map<PartitionId, Waiting> earlier = byFollower.get(request.replica());
    if (earlier == null || earlier.isEmpty()) {
      return;
    }
    for (Entry entry : request.entries()) {
      Waiting replaced = earlier.get(entry.partition());
      if (replaced != null) {
        replaced.fetch.onReplaced(replaced);
      }
    }
  }

  /**
   * Lets a fetch wait.
   *
   * @param results those of its entries, in their order, from this event and without any news
   */
  void add(ReplicaFetchRequest request, List<Result> results) {
    IdleFetch fetch = new IdleFetch(request);
    fetches.add(fetch);
    for (int i = 0; i < results.size(); i++) {
      Entry entry = request.entries().get(i);
      Partition partition = partitions.get(entry.partition()).orElseThrow();
      Waiting waiting = new Waiting(fetch, entry, partition, results.get(i));
      fetch.waiting.add(waiting);
      fetch.ofFollower.put(entry.partition(), waiting);
      waiting.watch.watchAsReplica(partition);
    }
  }

  /** Sends the heartbeats that are due, and ends the fetches whose time is over. */
  void onTick() {
    if (!fetches.isEmpty()) {
      long now = time.monotonicNanos();
      List.copyOf(fetches).forEach(fetch -> fetch.onTick(now));
    }
  }

  /** One partition in a fetch. */
  private static final class Waiting {
    final IdleFetch fetch;
    final Entry entry;
    final Partition partition;
    final Result onArrival;
    final FetchWatch watch;

    Waiting(IdleFetch fetch, Entry entry, Partition partition, Result onArrival) {
      this.fetch = fetch;
      this.entry = entry;
      this.partition = partition;
      this.onArrival = onArrival;
      this.watch = new FetchWatch(1, () -> fetch.onNews(this));
    }

    /** Whether records were deleted since, which no watch reports. */
    boolean hasNewStart() {
      return partition.log().startOffset() != onArrival.logStartOffset();
    }
  }

  private final class IdleFetch {
    private final ReplicaFetchRequest request;
    private final long begunNanos = time.monotonicNanos();
    private final long untilNanos;
    private final Map<PartitionId, Waiting> ofFollower;
    private final Set<Waiting> waiting = new LinkedHashSet<>();
    private final List<Entry> withNews = new ArrayList<>();
    private final List<Result> replaced = new ArrayList<>();
    private long heartbeatDueNanos;
    private long leftBytes;
    private int parts;

    IdleFetch(ReplicaFetchRequest request) {
      this.request = request;
      long askedNanos = request.waitUntilNanos() - begunNanos + request.idleMs() * NANOS_PER_MS;
      this.untilNanos = begunNanos + Math.min(askedNanos, maxWaitNanos);
      this.ofFollower = byFollower.computeIfAbsent(request.replica(), first -> new HashMap<>());
      this.heartbeatDueNanos = request.waitUntilNanos();
      this.leftBytes = request.maxBytes();
    }

    void onNews(Waiting one) {
      remove(one);
      withNews.add(one.entry);
      if (withNews.size() == 1) {
        afterwards.execute(this::readNews); // The appends of one event share a part.
      }
    }

    void onReplaced(Waiting one) {
      remove(one);
      replaced.add(
          Result.failed(
              one.entry.partition(),
              ErrorCode.THROTTLED,
              "another fetch of this follower has asked for the partition; retry",
              one.entry.fetchOffset()));
      if (replaced.size() == 1) {
        afterwards.execute(
            () -> {
              send(replaced);
              replaced.clear();
            });
      }
    }

    private void remove(Waiting one) {
      one.watch.end();
      waiting.remove(one);
      ofFollower.remove(one.entry.partition(), one);
      if (waiting.isEmpty()) {
        fetches.remove(this);
      }
    }

    private void readNews() {
      ReplicaFetchRequest some = request.of(withNews, (int) Math.max(1, leftBytes));
      withNews.clear();
      reader.read(
          some,
          results -> {
            results.forEach(result -> leftBytes -= result.recordBytes());
            send(results);
            if (++parts >= MAX_PARTS || leftBytes <= 0) {
              end();
            }
          });
    }

    void onTick(long nowNanos) {
      boolean isOver = nowNanos - untilNanos >= 0;
      boolean isDue = nowNanos - heartbeatDueNanos >= 0;
      if (isOver || isDue || !deletions.isEmpty()) {
        for (Waiting one : List.copyOf(waiting)) {
          if (one.hasNewStart() || deletions.hasNewsFor(request.replica(), one.entry.partition())) {
            onNews(one);
          }
        }
      }
      if (isOver) {
        end();
      } else if (isDue) {
        long periodNanos = request.heartbeatMs() * NANOS_PER_MS;
        heartbeatDueNanos = nowNanos + periodNanos - (nowNanos - heartbeatDueNanos) % periodNanos;
        send(List.of());
      }
    }

    private void end() {
      List<Waiting> all = List.copyOf(waiting);
      if (!all.isEmpty()) {
        all.forEach(this::remove);
        send(all.stream().map(one -> one.onArrival).toList());
      }
    }

    private void send(List<Result> results) {
      int heldMs = (int) ((time.monotonicNanos() - begunNanos) / NANOS_PER_MS);
      outbox.reply(
          request.replyTo(),
          new ReplicaFetchReply(
              request.correlationId(),
              heldMs,
              results,
              shard + 1,
              waiting.size(),
              request.brokerEpoch()));
    }
  }
}
