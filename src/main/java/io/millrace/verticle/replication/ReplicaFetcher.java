package io.millrace.verticle.replication;

import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.ReplyRoute;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.limit.ByteRateLimit;
import io.millrace.model.status.PeerTraffic;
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
 * The fetcher of all partitions that this shard follows. It has two {@link FetchLoop}s per leader,
 * one of them for replicas that catch up. Each partition is in at most one fetch, whose size {@link
 * FetchWindows} decides. {@link FollowerReplyHandler} applies the replies.
 *
 * <p>Threading: the shard's thread.
 */
public final class ReplicaFetcher {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaFetcher.class);
  private static final long NANOS_PER_MS = 1_000_000;

  /** Up to so many partitions cost another fetch less than a round trip of their own. */
  private static final int FEW_PARTITIONS = 16;

  /** A shorter backlog of an in-sync replica is a burst, for which no other replica pauses. */
  private static final long LASTING_BACKLOG_NANOS = 500 * NANOS_PER_MS;

  private final FetcherEnvironment environment;
  private final FetchWindows windows;

  private final NodeId self;
  private final TimeSource time;
  private final ReplicaPeers peers;
  private final FollowerReplyHandler steps = new FollowerReplyHandler();
  private final LongSupplier brokerEpoch;
  private final LongSupplier imageVersion;
  private final SettingValues settings;
  private final long timeoutNanos;
  private final long backoffNanos;
  private final long backoffMaxNanos;
  private final ByteRateLimit addingBudget;
  private final Map<PartitionId, FollowedPartition> followed = new HashMap<>();
  private final Map<NodeId, Leader> leaders = new HashMap<>();
  private final Set<FollowedPartition> delayed = new LinkedHashSet<>();
  private long lastCall;
  private long throttleBytesPerSecond;

  public ReplicaFetcher(
      FetcherEnvironment environment, ReplicaPeers peers, LongSupplier imageVersion) {
    this.environment = environment;
    this.windows = environment.windows();

    this.self = environment.self();
    this.time = environment.time();
    this.peers = peers;
    this.brokerEpoch = environment.brokerEpoch();
    this.imageVersion = imageVersion;
    this.settings = environment.settings();
    this.timeoutNanos = settings.get(ReplicationSettings.REPLICA_FETCH_TIMEOUT_MS) * NANOS_PER_MS;
    this.backoffNanos = settings.get(ReplicationSettings.REPLICA_FETCH_BACKOFF_MS) * NANOS_PER_MS;
    this.backoffMaxNanos =
        settings.get(ReplicationSettings.REPLICA_FETCH_BACKOFF_MAX_MS) * NANOS_PER_MS;
    this.addingBudget = environment.moveThrottle();
    this.throttleBytesPerSecond =
        settings.get(ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC);
  }

  /** Applies changed settings of the broker. */
  public void onSettings(SettingValues broker) {
    throttleBytesPerSecond = broker.get(ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC);
    addingBudget.setRate(throttleBytesPerSecond, time.monotonicNanos());
  }

  /** Starts, continues or stops fetching a partition that has applied an image. */
  public void onFollowed(HostedReplica hosted, PartitionImage image) {
    PartitionId id = hosted.partition().id();
    FollowedPartition known = followed.get(id);
    boolean isInSync = image.inSyncReplicas().contains(self);
    if (known != null) {
      boolean isQueued = known.isCatchingUp() && known.state() == FollowedPartition.State.READY;
      known.setInSync(isInSync);
      if (isQueued && isInSync) {
        forget(known); // Writes wait for it now, so it does not wait for its turn.
        known = null;
      }
    }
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
      follow(new FollowedPartition(hosted, leader, image.leaderEpoch(), adding), isInSync);
    }
  }

  private void follow(FollowedPartition partition, boolean isInSync) {
    partition.setInSync(isInSync);
    followed.put(partition.hosted().partition().id(), partition);
    makeReady(partition);
  }

  private void makeReady(FollowedPartition partition) {
    Leader leader = leaders.computeIfAbsent(partition.leader(), Leader::new);
    if (steps.flushForMove(partition.hosted())) {
      leader.inSync.addFlushing(partition);
      return;
    }
    partition.toReady();
    if (partition.isCatchingUp() && partition.keepsTurn()) {
      leader.catchingUp.addFirst(partition);
    } else if (partition.isCatchingUp()) {
      leader.catchingUp.add(partition);
    } else {
      leader.inSync.addOrIdle(partition, time.monotonicNanos());
    }
  }

  /** Stops fetching a partition; a reply still in flight is ignored. */
  private void forget(FollowedPartition partition) {
    followed.remove(partition.hosted().partition().id(), partition);
    delayed.remove(partition);
    Leader leader = leaders.get(partition.leader());
    if (leader != null) {
      leader.inSync.remove(partition);
      leader.catchingUp.remove(partition);
    }
  }

  /** Stops fetching a partition. */
  public void onClosing(PartitionId closing) {
    FollowedPartition known = followed.get(closing);
    if (known != null) {
      forget(known);
    }
  }

  /** Sends the fetches of partitions that are ready; called after every event. */
  public void run() {
    if (followed.isEmpty()) {
      return;
    }
    if (!delayed.isEmpty()) {
      wakeUp();
    }
    if (brokerEpoch.getAsLong() >= 0) {
      leaders.values().forEach(Leader::sendReady);
    }
  }

  private void wakeUp() {
    long now = time.monotonicNanos();
    for (FollowedPartition partition : List.copyOf(delayed)) {
      if (partition.isDelayOver(now)) {
        delayed.remove(partition);
        makeReady(partition);
      }
    }
  }

  public int followedCount() {
    return followed.size();
  }

  /** The fetches of this shard from one leader. */
  private final class Leader {
    private final NodeId id;
    private final FetchLoop inSync = new FetchLoop(settings, ReplicaFetcher.this::forget);
    private final FetchLoop catchingUp = new FetchLoop(settings, ReplicaFetcher.this::forget);
    private final ReplyRoute inSyncRoute;
    private final FetchWindows.Window window;
    private final PeerTraffic traffic;

    Leader(NodeId id) {
      this.id = id;
      this.inSyncRoute = ReplyRoute.inSync(id, environment.shard());
      this.window = windows.of(id, time.monotonicNanos());
      this.traffic = environment.bus().traffic(id);
    }

    void sendReady() {
      inSync.takeFlushed().forEach(ReplicaFetcher.this::makeReady);
      long now = time.monotonicNanos();
      for (Optional<FetchLoop.Fetch> next = inSync.next(now, addingBudget);
          next.isPresent();
          next = inSync.next(now, addingBudget)) {
        FetchWindows.Grant grant =
            next.get().has(FollowedPartition::expectsMuch)
                ? window.forInSync(traffic.roundTripNanos(), now)
                : window.forTail(now);
        new Call(this, inSync, next.get(), grant).send(inSyncRoute);
      }
      if (!catchingUp.isEmpty()) {
        catchUp(now);
      }
    }

    private void catchUp(long now) {
      boolean addingToo = addingBudget.hasSome(now);
      if (!catchingUp.hasNext(addingToo)) {
        return;
      }
      FetchWindows.Grant grant =
          window.forCatchUp(environment.shard(), traffic.roundTripNanos(), now).orElse(null);
      if (grant != null) {
        catchingUp
            .nextAtOnce(now, addingToo)
            .ifPresentOrElse(
                fetch -> new Call(this, catchingUp, fetch, grant).send(ReplyRoute.catchUp(id)),
                () -> window.release(grant, 0, now));
      }
    }
  }

  /** The receiver of the replies to a fetch. */
  private final class Call implements ReplicaClient.Listener {
    private final Leader leader;
    private final FetchLoop loop;
    private final FetchLoop.Fetch fetch;
    private final FetchWindows.Grant grant;
    private final List<ReplicaFetchRequest.Entry> entries = new ArrayList<>();
    private final long number = ++lastCall;
    private final long askedBrokerEpoch = brokerEpoch.getAsLong();
    private final int maxBytes;
    private long receivedBytes;
    private int answered;
    private boolean isLarge;

    Call(Leader leader, FetchLoop loop, FetchLoop.Fetch fetch, FetchWindows.Grant grant) {
      this.leader = leader;
      this.loop = loop;
      this.fetch = fetch;
      this.grant = grant;
      // The throttle is charged afterwards, so a large reply would overdraw it by far.
      long throttledBytes = Math.max(ReplicaFetchRequest.BASE_BYTES, throttleBytesPerSecond / 8);
      boolean isThrottled =
          grant.maxBytes() > throttledBytes
              && fetch.has(each -> each.isAdding() && !each.isInSync());
      this.maxBytes = isThrottled ? (int) throttledBytes : grant.maxBytes();
      for (FollowedPartition partition : fetch.partitions()) {
        ReplicaFetchRequest.Entry entry = FollowerReplyHandler.entry(partition);
        partition.toInFlight(number, entry.lastFetchedEpoch());
        entries.add(entry);
      }
    }

    void send(ReplyRoute route) {
      long nowNanos = time.monotonicNanos();
      boolean hasReaders =
          fetch.has(each -> each.hosted().partition().reader().isReadAsFollower(nowNanos));
      long version = imageVersion.getAsLong();
      ReplicaClient.Content content =
          (id, replyTo) ->
              new ReplicaFetchRequest(
                  id,
                  replyTo,
                  self,
                  askedBrokerEpoch,
                  version,
                  maxBytes,
                  fetch.waitUntilNanos(),
                  fetch.waitUntilNanos() + timeoutNanos,
                  entries,
                  hasReaders,
                  fetch.idleMs(),
                  fetch.heartbeatMs());
      peers.fetch(leader.id, new ReplicaClient.Question(route, content), this);
    }

    @Override
    public void onPart(ReplicaFetchReply part) {
      long now = time.monotonicNanos();
      long recordBytes = part.recordBytes();
      if (part.results().isEmpty()) {
        withdrawChanged(now);
        return;
      } else if (fetch.isIdle()) {
        loop.onLeftIdleFetch(now);
        receivedBytes = 0; // Earlier parts say nothing of a backlog.
      }
      receivedBytes += recordBytes;
      answered += part.results().size();
      isLarge = windows.isLarge(recordBytes);
      boolean isBacklog = part.heldMs() == 0 && 2 * receivedBytes >= maxBytes;
      if (isLarge) {
        leader.window.onLargeReply(
            recordBytes, grant.sinceNanos() + part.heldMs() * NANOS_PER_MS, now);
      }
      keepApartIfLarge();
      // Those that got least come first in the next fetch, or the others would keep all its room.
      List<ReplicaFetchReply.Result> inTurn = new ArrayList<>(part.results());
      inTurn.sort(Comparator.comparingInt(ReplicaFetchReply.Result::recordBytes));
      for (ReplicaFetchReply.Result result : inTurn) {
        FollowedPartition partition = followed.get(result.partition());
        try {
          if (partition != null && partition.isIn(number)) {
            partition.onReply(isLarge, isBacklog, now);
            if (partition.isInSync() && partition.backlogNanos(now) >= LASTING_BACKLOG_NANOS) {
              windows.onInSyncBacklog(now);
            }
            take(partition, result, recordBytes > 0, now);
          }
        } finally {
          result.discard();
        }
      }
      if (answered < entries.size()) {
        keepApartIfLarge(); // Otherwise at the end, which frees the grant first.
      }
    }

    /** Fetches partitions again that have something to tell the leader; called at a heartbeat. */
    private void withdrawChanged(long now) {
      boolean isNewEpoch = brokerEpoch.getAsLong() != askedBrokerEpoch;
      boolean hasWithdrawn = false;
      for (int i = 0; i < entries.size(); i++) {
        FollowedPartition partition = fetch.partitions().get(i);
        if (partition.isIn(number)
            && followed.get(entries.get(i).partition()) == partition
            && (isNewEpoch || partition.hasChangedSince(entries.get(i)))) {
          makeReady(partition);
          hasWithdrawn = true;
        }
      }
      if (hasWithdrawn) {
        loop.onLeftIdleFetch(now);
      }
    }

    /** Small fetches that return in one event go out again as one, at its end. */
    private void keepApartIfLarge() {
      if (isLarge || (entries.size() > FEW_PARTITIONS && !fetch.isIdle())) {
        run();
      }
    }

    private void take(
        FollowedPartition partition,
        ReplicaFetchReply.Result result,
        boolean hasReplyRecords,
        long now) {
      if (result.slice().isPresent()) {
        partition.onRecords(result.recordBytes(), now);
      }
      if (partition.isAdding()) {
        addingBudget.take(result.recordBytes());
      }
      partition
          .hosted()
          .partition()
          .replication()
          .deferSync(partition.keepsTurn() ? result.recordBytes() : 0, windows.deferred());

      boolean isFull = result.slice().isPresent() && 2 * receivedBytes >= maxBytes;
      FollowerReplyHandler.Next next = steps.take(partition, result, () -> onBusyEnded(partition));
      switch (next) {
        case FETCH -> {
          partition.succeeded();
          if (result.highWatermark() >= 0) {
            long endOffset = partition.hosted().partition().log().endOffset();
            // After an empty reply, asking again at once would spin.
            partition.onPosition(hasReplyRecords && endOffset < result.highWatermark(), now);
          }
          if (!isFull && partition.mustFlushFirst()) {
            leader.inSync.addFlushing(partition);
          } else {
            makeReady(partition);
          }
        }
        case BACK_OFF -> delay(partition, now);
        case BUSY -> partition.toBusy();
        default -> forget(partition);
      }
    }

    private void delay(FollowedPartition partition, long now) {
      partition.toDelayed(now, backoffNanos, backoffMaxNanos);
      delayed.add(partition);
    }

    /** Retries unanswered partitions after a delay. */
    @Override
    public void onEnd() {
      loop.onEnd(fetch);
      long now = time.monotonicNanos();
      leader.window.release(grant, receivedBytes, now);
      int unanswered = 0;
      for (FollowedPartition partition : fetch.partitions()) {
        PartitionId id = partition.hosted().partition().id();
        if (partition.isIn(number) && followed.get(id) == partition) {
          delay(partition, now);
          unanswered++;
        }
      }
      if (unanswered > 0) {
        leader.window.onUnanswered(grant);
        LOGGER.debug(
            "a leader left a replica fetch unanswered, trying again: leader={} partitions={} afterMs={}",
            leader.id,
            unanswered,
            (now - grant.sinceNanos()) / NANOS_PER_MS);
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
                        partition.isAdding()),
                    partition.isInSync()));
    run();
  }
}
