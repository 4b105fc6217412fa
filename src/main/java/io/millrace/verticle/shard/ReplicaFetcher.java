package io.millrace.verticle.shard;

import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.ByteRateLimit;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.PartitionReplication;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fetcher of all partitions that this shard follows. It has one {@link FetchLoop} per leader
 * with a few concurrent fetches, and each partition is in at most one of them. {@link
 * FollowerReplyHandler} applies the replies.
 *
 * <p>Threading: the shard's thread.
 */
final class ReplicaFetcher implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaFetcher.class);
  private static final long NANOS_PER_MS = 1_000_000;

  /** Up to so many partitions cost another fetch less than a round trip of their own. */
  private static final int FEW_PARTITIONS = 16;

  private final NodeId self;
  private final TimeSource time;
  private final ReplicaPeers peers;
  private final FollowerReplyHandler steps;
  private final LongSupplier brokerEpoch;
  private final LongSupplier imageVersion;
  private final SettingValues settings;
  private final long timeoutNanos;
  private final long backoffNanos;
  private final long backoffMaxNanos;
  private final ByteRateLimit addingBudget;
  private final Map<PartitionId, FollowedPartition> followed = new HashMap<>();
  private final Map<NodeId, FetchLoop> loops = new HashMap<>();
  private final Set<FollowedPartition> waiting = new LinkedHashSet<>();
  private long lastCall;

  ReplicaFetcher(
      ShardEnvironment environment,
      ReplicaPeers peers,
      FollowerReplyHandler steps,
      LongSupplier imageVersion) {
    this.self = environment.self();
    this.time = environment.time();
    this.peers = peers;
    this.steps = steps;
    this.brokerEpoch = environment.replication().brokerEpoch();
    this.imageVersion = imageVersion;
    this.settings = environment.settings();
    this.timeoutNanos = settings.get(ReplicationSettings.REPLICA_FETCH_TIMEOUT_MS) * NANOS_PER_MS;
    this.backoffNanos = settings.get(ReplicationSettings.REPLICA_FETCH_BACKOFF_MS) * NANOS_PER_MS;
    this.backoffMaxNanos =
        settings.get(ReplicationSettings.REPLICA_FETCH_BACKOFF_MAX_MS) * NANOS_PER_MS;
    this.addingBudget = environment.limits().moveThrottle();
  }

  @Override
  public void onSettings(SettingValues broker) {
    addingBudget.setRate(
        broker.get(ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC), time.monotonicNanos());
  }

  @Override
  public void onFollowed(HostedPartition hosted, PartitionImage image) {
    PartitionId id = hosted.partition().id();
    FollowedPartition known = followed.get(id);
    if (known != null && known.state() == FollowedPartition.State.BUSY) {
      return; // It applies the image after the truncation, and calls this again.
    }
    NodeId leader = hosted.partition().replication().leaderToFetchFrom().orElse(null);
    boolean adding = image.addingReplicas().contains(self);
    if (known != null && (leader == null || !known.isOf(leader, image.leaderEpoch(), adding))) {
      forget(known);
      known = null;
    }
    if (known == null && leader != null) {
      follow(new FollowedPartition(hosted, leader, image.leaderEpoch(), adding));
    }
  }

  private void follow(FollowedPartition partition) {
    followed.put(partition.hosted().partition().id(), partition);
    makeReady(partition);
  }

  private void makeReady(FollowedPartition partition) {
    if (steps.flushForMove(partition.hosted())) {
      partition.toFlushing();
      waiting.add(partition);
      return;
    }
    partition.toReady();
    loops
        .computeIfAbsent(partition.leader(), node -> new FetchLoop(settings, this::forget))
        .add(partition);
  }

  /** Stops fetching a partition; a reply still in flight is ignored. */
  private void forget(FollowedPartition partition) {
    followed.remove(partition.hosted().partition().id(), partition);
    waiting.remove(partition);
    FetchLoop loop = loops.get(partition.leader());
    if (loop != null) {
      loop.remove(partition);
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    FollowedPartition known = followed.get(closing.partition().id());
    if (known != null) {
      forget(known);
    }
  }

  /** Sends the fetches of partitions that are ready; called after every event. */
  void run() {
    if (followed.isEmpty()) {
      return;
    }
    if (!waiting.isEmpty()) {
      wakeUp();
    }
    if (brokerEpoch.getAsLong() >= 0) {
      loops.forEach(this::sendReady);
    }
  }

  private void wakeUp() {
    long now = time.monotonicNanos();
    for (FollowedPartition partition : List.copyOf(waiting)) {
      boolean isOver =
          partition.state() == FollowedPartition.State.DELAYED
              ? partition.isDelayOver(now)
              : !FollowerReplyHandler.mustFlushFirst(partition.hosted().partition());
      if (isOver) {
        waiting.remove(partition);
        makeReady(partition);
      }
    }
  }

  int followedCount() {
    return followed.size();
  }

  private void sendReady(NodeId leader, FetchLoop loop) {
    long now = time.monotonicNanos();
    for (Optional<FetchLoop.Fetch> next = loop.next(now, addingBudget);
        next.isPresent();
        next = loop.next(now, addingBudget)) {
      Call call = new Call(leader, loop, next.get(), now);
      long waitUntilNanos = next.get().waitUntilNanos();
      peers.fetch(
          leader,
          new ReplicaClient.Question(
              self,
              brokerEpoch.getAsLong(),
              imageVersion.getAsLong(),
              call.maxBytes,
              waitUntilNanos,
              waitUntilNanos + timeoutNanos,
              call.entries),
          call);
    }
  }

  /** The receiver of the replies to a fetch. */
  private final class Call implements ReplicaClient.Listener {
    private final NodeId leader;
    private final FetchLoop loop;
    private final FetchLoop.Fetch fetch;
    private final List<ReplicaFetchRequest.Entry> entries = new ArrayList<>();
    private final long number = ++lastCall;
    private final int maxBytes;
    private final long sentNanos;
    private boolean isFilled;

    Call(NodeId leader, FetchLoop loop, FetchLoop.Fetch fetch, long sentNanos) {
      this.leader = leader;
      this.loop = loop;
      this.fetch = fetch;
      this.maxBytes = loop.size().bytes();
      this.sentNanos = sentNanos;
      for (FollowedPartition partition : fetch.partitions()) {
        ReplicaFetchRequest.Entry entry = FollowerReplyHandler.entry(partition);
        partition.toInFlight(number, entry.lastFetchedEpoch());
        entries.add(entry);
      }
    }

    @Override
    public void onPart(ReplicaFetchReply part) {
      long now = time.monotonicNanos();
      long recordBytes = part.recordBytes();
      isFilled = 2 * recordBytes >= maxBytes;
      keepApartIfLarge();
      if (recordBytes > 0) {
        loop.size().onRoundTrip(now - sentNanos - part.heldMs() * NANOS_PER_MS);
      }
      // Those that got least come first in the next fetch, or the others would keep all its room.
      List<ReplicaFetchReply.Result> inTurn = new ArrayList<>(part.results());
      inTurn.sort(Comparator.comparingInt(ReplicaFetchReply.Result::recordBytes));
      for (ReplicaFetchReply.Result result : inTurn) {
        FollowedPartition partition = followed.get(result.partition());
        try {
          if (partition != null && partition.isIn(number)) {
            take(partition, result, isFilled, now);
          }
        } finally {
          result.discard();
        }
      }
      keepApartIfLarge();
    }

    /** Small fetches that return in one event go out again as one, at its end. */
    private void keepApartIfLarge() {
      if (isFilled || entries.size() > FEW_PARTITIONS) {
        run();
      }
    }

    private void take(
        FollowedPartition partition,
        ReplicaFetchReply.Result result,
        boolean isReplyFilled,
        long now) {
      if (result.slice().isPresent()) {
        partition.onRecords(now);
      }
      if (partition.isAdding()) {
        addingBudget.take(result.recordBytes());
      }
      boolean isFull = result.slice().isPresent() && isReplyFilled;
      FollowerReplyHandler.Next next = steps.take(partition, result, () -> onBusyEnded(partition));
      if (next == FollowerReplyHandler.Next.FETCH) {
        partition.succeeded();
        if (!isFull && FollowerReplyHandler.mustFlushFirst(partition.hosted().partition())) {
          partition.toFlushing();
          waiting.add(partition);
        } else {
          makeReady(partition);
        }
      } else if (next == FollowerReplyHandler.Next.BACK_OFF) {
        delay(partition, now);
      } else if (next == FollowerReplyHandler.Next.BUSY) {
        partition.toBusy();
      } else {
        forget(partition);
      }
    }

    private void delay(FollowedPartition partition, long now) {
      partition.toDelayed(now, backoffNanos, backoffMaxNanos);
      waiting.add(partition);
    }

    /** Retries unanswered partitions after a delay. */
    @Override
    public void onEnd() {
      loop.onEnd(fetch);
      long now = time.monotonicNanos();
      int unanswered = 0;
      for (FollowedPartition partition : fetch.partitions()) {
        PartitionId id = partition.hosted().partition().id();
        if (partition.isIn(number) && followed.get(id) == partition) {
          delay(partition, now);
          unanswered++;
        }
      }
      if (unanswered > 0) {
        LOGGER.debug(
            "a leader left a replica fetch unanswered, trying again: leader={} partitions={} afterMs={}",
            leader,
            unanswered,
            (now - sentNanos) / NANOS_PER_MS);
      }
      keepApartIfLarge();
    }
  }

  /**
   * Called after the log was truncated. The leader may have changed meanwhile, possibly to this
   * node.
   */
  private void onBusyEnded(FollowedPartition partition) {
    if (followed.get(partition.hosted().partition().id()) != partition) {
      return;
    }
    forget(partition);
    PartitionReplication replication = partition.hosted().partition().replication();
    replication
        .leaderToFetchFrom()
        .ifPresent(
            leader ->
                follow(
                    new FollowedPartition(
                        partition.hosted(),
                        leader,
                        replication.nextFetch().leaderEpoch(),
                        partition.isAdding())));
    run();
  }
}
