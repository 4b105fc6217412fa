package io.millrace.verticle.shard;

import io.millrace.bus.request.ImageUpdate;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ServerSettings;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TransactionVerifier;
import io.millrace.share.SharePeers;
import io.millrace.verticle.FailedRequest;
import io.millrace.verticle.Outbox;
import io.millrace.verticle.replication.LeaderLogs;
import io.millrace.verticle.replication.PendingDeletions;
import io.millrace.verticle.replication.ReplicaFetchHandler;
import io.millrace.verticle.replication.ReplicaFetcher;
import io.millrace.verticle.replication.ReplicaPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard of this node's partitions: dispatches each message to its handler, and sends the
 * replies after it. Messages that require a newer image wait for it; they keep their admission, so
 * their number is limited.
 *
 * <p>Threading: one thread at a time.
 */
final class Shard {
  private static final Logger LOGGER = LoggerFactory.getLogger(Shard.class);

  private final Tasks tasks;
  private final PartitionLogs logs;
  private final Outbox outbox;
  private final TimeSource time;
  private final ShardPartitions partitions;
  private final FlushScheduler flushes;
  private final AppendHandler appends;
  private final AppendTurns turns;
  private final ReadHandler reads;
  private final StandingReadHandler standingReads;
  private final WatchedSessions sessions;
  private final ShareHandler shares;
  private final OffsetsHandler offsets;
  private final KeysHandler keys;
  private final RowsHandler rows;
  private final DeletionHandler deletions;
  private final DescriptionHandler descriptions;
  private final ReplicaFetchHandler replicaFetches;
  private final ReplicaFetcher fetcher;
  private final List<ShardListener> parts = new ArrayList<>();
  private final ArrayDeque<Runnable> afterwards = new ArrayDeque<>();
  private List<ShardRequest> parked = new ArrayList<>();
  private List<ReplicaFetchRequest> parkedFetches = new ArrayList<>();
  private final Set<PartitionId> withParkedAppends = new HashSet<>();
  private long appliedVersion;
  private boolean stopping;

  /**
   * @param outbox the outbox for replies; flushed after each event
   * @param tasks runs blocking tasks, and returns their results through {@link #run}
   * @param onWrite receives the duration of each write in nanoseconds
   * @param peers the connection to the leaders that the partitions follow
   * @param transactions the connection to the coordinators of transactions
   * @param sharePeers the connection of queues to the rest of the cluster
   * @param handBack runs a task on the shard's thread, through {@link #run}
   * @param afterOthers the same for calls on that thread; the task follows the waiting events
   */
  Shard(
      ShardEnvironment environment,
      Outbox outbox,
      Tasks tasks,
      LongConsumer onWrite,
      ReplicaPeers peers,
      TransactionCoordinators transactions,
      SharePeers sharePeers,
      Consumer<Runnable> handBack,
      Consumer<Runnable> afterOthers) {
    this.tasks = tasks;
    this.logs = environment.logs();
    this.outbox = outbox;
    this.time = environment.time();
    this.flushes = flushScheduler(environment, tasks);
    TransactionVerifier verifier =
        new JointVerifications(transactions, afterOthers, this::imageVersion, time);
    this.partitions = new ShardPartitions(environment, tasks, peers, verifier);
    ShardMaintenance upkeep = new ShardMaintenance(environment, tasks, flushes);
    KeyIndexScheduler keyIndexes = KeyIndexScheduler.of(environment, tasks, partitions, upkeep);
    LogChanges logChanges = new LogChanges(logs, flushes, upkeep);
    this.fetcher = new ReplicaFetcher(environment.ofFetcher(), peers, partitions::imageVersion);
    this.turns = new AppendTurns(tasks, afterOthers, time);
    this.appends =
        new AppendHandler(environment, partitions, flushes, outbox, turns, handBack, onWrite);
    this.reads =
        new ReadHandler(partitions, tasks, outbox, afterwards::add, time, environment.settings());
    this.standingReads = new StandingReadHandler(partitions, tasks, outbox, afterwards::add, time);
    this.sessions =
        new WatchedSessions(
            id -> partitions.get(id).map(HostedPartition::partition),
            environment.replication().lease());
    this.shares =
        new ShareHandler(environment, partitions, tasks, sharePeers, outbox, afterwards::add);
    upkeep.afterRetention(
        new QueueRetention(partitions, sharePeers, upkeep, environment.settings())::run);
    this.offsets = new OffsetsHandler(partitions, tasks, outbox);
    this.keys = new KeysHandler(partitions, keyIndexes, environment.keyIndexes(), tasks, outbox);
    long decompressionBytes = environment.keyIndexes().decompressionBytes();
    this.rows = new RowsHandler(partitions, keyIndexes, decompressionBytes, tasks, outbox);
    LeaderLogs leaderLogs = new ShardLeaderLogs(partitions, tasks);
    PendingDeletions pendingDeletions = new PendingDeletions(leaderLogs, outbox, time);
    this.replicaFetches = replicaFetchHandler(environment, leaderLogs, pendingDeletions);
    this.deletions = new DeletionHandler(partitions, logs, flushes, pendingDeletions, time);
    this.descriptions = new DescriptionHandler(partitions, outbox);
    // Tiers come first: a tiered partition needs its host before another part uses it.
    parts.add(new TierScheduler(environment, tasks, partitions, upkeep, logChanges, handBack));
    parts.add(new SyncedMarks(environment, tasks));
    parts.add(new MessageIdScheduler(environment, tasks));
    parts.addAll(List.of(keyIndexes, upkeep, new FetcherListener(fetcher, logChanges)));
    parts.add(new MirrorFetcher(environment, tasks, flushes, logChanges, handBack));
    parts.add(new ReplicaMoves(environment, tasks, flushes, partitions::latestImage));
    parts.add(shares);
    logs.keyHistory()
        .ifPresent(
            folder -> parts.add(new KeyHistoryScheduler(environment, folder, tasks, partitions)));
    logs.erasures()
        .ifPresent(
            node -> parts.add(new ErasureScheduler(environment, node, tasks, flushes, upkeep)));
    parts.add(new UnconfirmedRetention(environment, partitions));
    if (!environment.isAlone()) {
      parts.addAll(List.of(handovers(environment), new CleanStop(environment)));
      parts.add(new InSyncReplicaCheck(environment, partitions, logChanges, handBack));
    }
    partitions.reportTo(parts);
  }

  private static FlushScheduler flushScheduler(ShardEnvironment environment, Tasks tasks) {
    return new FlushScheduler(
        environment.time(),
        environment.metrics(),
        environment.settings().get(ServerSettings.BACKGROUND_THREADS),
        environment.limits().appendFiles(),
        tasks,
        environment.logs().writeAheadLog().orElse(null),
        environment.limits().awaitedFlushes());
  }

  private Handovers handovers(ShardEnvironment environment) {
    Handovers handovers =
        new Handovers(
            environment.shard(),
            environment.replication(),
            time,
            () -> partitions.latestImage().version(),
            turns::resume);
    turns.holdWhile(id -> handovers.holds(id) && !stopping);
    return handovers;
  }

  private ReplicaFetchHandler replicaFetchHandler(
      ShardEnvironment environment, LeaderLogs leaderLogs, PendingDeletions pending) {
    return new ReplicaFetchHandler(
        environment.shard(),
        leaderLogs,
        pending,
        outbox,
        time,
        afterwards::add,
        environment.settings());
  }

  private long imageVersion() {
    return partitions.imageVersion();
  }

  /**
   * Runs one event, then the follow-up tasks and fetches that it caused, then sends the replies.
   */
  void run(Runnable event) {
    Events.guard(event);
    while (!afterwards.isEmpty()) {
      Events.guard(afterwards.remove());
    }
    if (fetcher.followedCount() > 0) {
      Events.guard(fetcher::run);
    }
    Events.guard(flushes::afterEvent);
    appends.afterEvent();
    outbox.flush();
  }

  void onRequest(ShardRequest request) {
    if (request instanceof ShardRequest.Joined joined) {
      joined.appends().forEach(this::onRequest);
      return;
    } else if (mustPark(request) && !isOverdue(request)) {
      parked.add(request);
      if (request instanceof ShardRequest.Append append) {
        append.entries().forEach(entry -> withParkedAppends.add(entry.partition()));
      }
      return;
    }
    try {
      dispatch(request);
    } catch (RuntimeException e) {
      // Without a reply its admission would never end.
      LOGGER.error("unexpected error in a request to a log shard", e);
      FailedRequest.reply(request).ifPresent(reply -> outbox.reply(request.replyTo(), reply));
    }
  }

  /** An append also waits while its image is opening its log, and behind an earlier one. */
  private boolean mustPark(ShardRequest request) {
    if (request.imageVersion() > partitions.imageVersion()) {
      return true;
    }
    boolean isApplying = request.imageVersion() > appliedVersion;
    return (isApplying || !withParkedAppends.isEmpty())
        && request instanceof ShardRequest.Append append
        && append.entries().stream()
            .map(ProduceRequest.Entry::partition)
            .anyMatch(
                id ->
                    withParkedAppends.contains(id) || (isApplying && partitions.get(id).isEmpty()));
  }

  private boolean isOverdue(ShardRequest request) {
    return request.deadlineNanos() - time.monotonicNanos() < 0;
  }

  /**
   * Handles a fetch of a follower on another node. One that waited too long for an image is
   * dropped, since the follower has sent another one.
   */
  void onReplicaFetch(ReplicaFetchRequest request) {
    if (request.deadlineNanos() - time.monotonicNanos() < 0) {
      return;
    }
    if (request.imageVersion() > partitions.imageVersion()) {
      parkedFetches.add(request);
    } else {
      replicaFetches.handle(request);
    }
  }

  private void dispatch(ShardRequest request) {
    switch (request) {
      case ShardRequest.Append append -> appends.handle(append);
      case ShardRequest.Read read -> reads.handle(read, null);
      case ShardRequest.SessionRead read -> reads.handle(read.read(), sessions.update(read));
      case ShardRequest.Follow follow -> standingReads.handle(follow);
      case ShardRequest.EndSession end -> sessions.end(end);
      case ShardRequest.Forget forget -> {
        reads.forget(forget);
        shares.forget(forget);
      }
      case ShardRequest.Share share -> shares.handle(share);
      case ShardRequest.InspectShares inspect -> shares.handle(inspect);
      case ShardRequest.FindOffsets find -> offsets.handle(find);
      case ShardRequest.FindKeys find -> keys.handle(find);
      case ShardRequest.ListKeys list -> rows.handle(list);
      case ShardRequest.ReadRows read -> rows.handle(read);
      case ShardRequest.DeleteRecords delete -> deletions.handle(delete);
      case ShardRequest.DescribeLogs describe -> descriptions.handle(describe);
      case ShardRequest.Joined _, ShardRequest.SievedRead _, ShardRequest.ChangeSieve _ ->
          throw new IllegalArgumentException(
              "not for a shard's handlers: " + request.getClass().getSimpleName());
    }
  }

  void onImage(ImageUpdate update) {
    partitions.follow(
        update.image(),
        () -> {
          outbox.reply(update.replyTo(), new MetadataReply.ImageApplied(update.correlationId()));
          parts.forEach(ShardListener::onImage);
          appliedVersion = partitions.imageVersion();
          unpark();
        });
  }

  /** Handles the waiting requests whose image has arrived or whose deadline has passed. */
  private void unpark() {
    List<ShardRequest> waiting = parked;
    parked = new ArrayList<>();
    withParkedAppends.clear();
    waiting.forEach(this::onRequest);
    List<ReplicaFetchRequest> fetches = parkedFetches;
    parkedFetches = new ArrayList<>();
    fetches.forEach(this::onReplicaFetch);
  }

  /** Called at each tick of the {@link ShardTicker}. */
  void onFlushTick() {
    turns.resume();
    flushes.run();
    if (!stopping) {
      partitions.retryPostponed();
      replicaFetches.expire();
      parts.forEach(ShardListener::onTick);
    }
  }

  /** Called about every second. */
  void onUpkeepTick() {
    if (stopping) {
      return;
    }
    reads.expire(time.monotonicNanos());
    sessions.expire(time.monotonicNanos());
    standingReads.onUpkeepTick();
    unpark();
    partitions.onUpkeepTick();
    parts.forEach(ShardListener::onUpkeepTick);
  }

  /**
   * Appends the waiting batches, closes every partition and stores its progress; calls back with
   * the failures.
   */
  void stop(Consumer<List<String>> whenStopped) {
    stopping = true;
    appends.stop();
    turns.whenIdle(() -> close(whenStopped));
  }

  private void close(Consumer<List<String>> whenStopped) {
    partitions.closeAll(
        (progress, failures) ->
            tasks.run(
                Tasks.Pool.MAINTENANCE,
                HostedPartition.ignoringResult(logs.checkpoint(progress)),
                done -> whenStopped.accept(failures),
                failure -> {
                  failures.add("checkpoints: " + failure.getMessage());
                  whenStopped.accept(failures);
                }));
  }
}
