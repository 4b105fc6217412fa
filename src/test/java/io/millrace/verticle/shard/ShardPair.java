package io.millrace.verticle.shard;

import io.millrace.bus.TypedBus;
import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ImageUpdate;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.link.Mirrors;
import io.millrace.log.ManualTime;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.partition.TestBatches;
import io.millrace.replication.IsrProposal;
import io.millrace.replication.ReplicaFetch;
import io.millrace.testing.TestImage;
import io.millrace.verticle.Outbox;
import io.netty.buffer.Unpooled;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The shards of a leader and of its follower on the test's thread, with logs in memory. The test
 * moves their clock, and their messages one by one.
 */
final class ShardPair implements AutoCloseable {
  static final long TICK_MS = 25;

  private static final NodeId LEADER = new NodeId(0);
  private static final NodeId FOLLOWER = new NodeId(1);
  private static final TopicId TOPIC = new TopicId(7, 1);

  /** All that the follower has asked, and all that it was answered. */
  final List<ReplicaFetchRequest> fetches = new ArrayList<>();

  final List<ReplicaFetchReply> replies = new ArrayList<>();

  /** The answers to appends. */
  final List<BatchResult> appended = new ArrayList<>();

  /** The answers to deletions of records. */
  final List<ShardReply.RecordsDeleted> deleted = new ArrayList<>();

  /** The changes of in-sync replicas that the leader has proposed; none is decided. */
  final List<IsrProposal> proposals = new ArrayList<>();

  private final Vertx vertx = Vertx.vertx();
  private final TypedBus bus = new TypedBus(vertx);
  private final ManualTime time = new ManualTime();
  private final QueuedTasks tasks = new QueuedTasks();
  private final QueuedTasks followerTasks = new QueuedTasks();
  private final InMemoryLogs followerLogs = new InMemoryLogs();
  private final ArrayDeque<Runnable> messages = new ArrayDeque<>();
  private final Map<Long, ReplicaClient.Listener> unanswered = new LinkedHashMap<>();
  private final ArrayDeque<Runnable> followerEvents = new ArrayDeque<>();
  private final ArrivedReplies arrived = new ArrivedReplies(followerEvents::add, () -> {});
  private final ArrayDeque<Runnable> appendTurns = new ArrayDeque<>();
  private final Shard leader;
  private final Shard follower;

  /** The follower has sent its first fetches when this returns; none has arrived. */
  ShardPair(int partitions, Map<String, String> brokerSettings) {
    this(partitions, brokerSettings, true);
  }

  ShardPair(int partitions, Map<String, String> brokerSettings, boolean isFollowerInSync) {
    this(
        brokerSettings,
        image(partitions, isFollowerInSync, List.of(), List.of(), Map.of()),
        BatchCheck.NONE);
  }

  /** A pair with one partition, which is being moved to the follower. */
  static ShardPair moving(Map<String, String> brokerSettings) {
    return new ShardPair(
        brokerSettings, image(1, false, List.of(FOLLOWER), List.of(), Map.of()), BatchCheck.NONE);
  }

  /** A pair with two partitions of a topic with schema validation. */
  static ShardPair validating(BatchCheck check) {
    Map<String, String> topic = Map.of("confluent.value.schema.validation", "true");
    return new ShardPair(Map.of(), image(2, true, List.of(), List.of(), topic), check);
  }

  private ShardPair(Map<String, String> brokerSettings, ClusterImage image, BatchCheck check) {
    SettingValues settings = BrokerSettings.of(brokerSettings);
    leader = shard(LEADER, new InMemoryLogs(), settings, check);
    follower = shard(FOLLOWER, followerLogs, settings, check);
    ImageUpdate update = new ImageUpdate(0, Addresses.loop(0), image);
    for (Shard shard : List.of(leader, follower)) {
      shard.run(() -> shard.onImage(update));
      while (tasks.waiting() > 0) {
        shard.run(tasks::runNext);
      }
    }
    runFollowersTasks();
  }

  private Shard shard(NodeId self, InMemoryLogs logs, SettingValues settings, BatchCheck check) {
    int shards = Math.max(1, settings.get(ServerSettings.LOG_SHARDS));
    ShardEnvironment environment =
        new ShardEnvironment(
            new PartitionId(TOPIC, 0).shard(shards),
            shards,
            self,
            bus,
            logs,
            settings,
            time,
            Metrics.NONE,
            new TopicMeters(Metrics.NONE),
            new NodeCompaction(settings, Metrics.NONE, () -> 1),
            TestKeyIndexes.roomy(),
            new ReplicationEnvironment(
                () -> true,
                () -> ReplicaNode.BROKER_EPOCH,
                (proposal, whenRefused) -> proposals.add(proposal)),
            SlowTransactions::new,
            check,
            new UnservedPartitions(),
            new Mirrors(null),
            NoQueues.environment(),
            NoTiers.environment(),
            new NodeLimits(settings, shards, time));
    environment
        .limits()
        .scrubCycle()
        .start(Optional.empty(), position -> {}, time.monotonicNanos());
    return new Shard(
        environment,
        new Outbox((to, batch) -> batch.replies().forEach(this::sendReply)),
        self.equals(LEADER) ? tasks : followerTasks,
        nanos -> {},
        (node, question, listener) -> sendFetch(question, listener),
        (request, deadlineNanos, whenAnswered) -> {},
        new BusSharePeers(environment, messages::add, messages::add),
        event -> messages.add(() -> (self.equals(LEADER) ? leader : follower).run(event)),
        appendTurns::add);
  }

  private static ClusterImage image(
      int count,
      boolean isFollowerInSync,
      List<NodeId> adding,
      List<NodeId> eligible,
      Map<String, String> topic) {
    List<NodeId> both = List.of(LEADER, FOLLOWER);
    int version = eligible.isEmpty() ? 1 : 2;
    List<PartitionImage> partitions =
        IntStream.range(0, count)
            .mapToObj(
                number ->
                    new PartitionImage(
                        number,
                        Optional.of(LEADER),
                        1,
                        version,
                        both,
                        isFollowerInSync ? both : List.of(LEADER),
                        adding,
                        List.of(),
                        List.of(),
                        false,
                        eligible))
            .toList();
    return TestImage.of(
        version,
        "c",
        both.stream().map(node -> TestImage.broker(node, ReplicaNode.BROKER_EPOCH, false)).toList(),
        List.of(
            new TopicImage(
                TOPIC, new TopicName("flights"), partitions, TopicSettings.of(topic), false)));
  }

  private void sendFetch(ReplicaClient.Question question, ReplicaClient.Listener listener) {
    ReplicaFetchRequest request =
        new ReplicaFetchRequest(
            fetches.size(),
            Addresses.loop(1),
            question.replica(),
            question.brokerEpoch(),
            question.imageVersion(),
            question.maxBytes(),
            question.waitUntilNanos(),
            question.deadlineNanos(),
            question.entries());
    fetches.add(request);
    unanswered.put(request.correlationId(), listener);
    messages.add(() -> leader.run(() -> leader.onReplicaFetch(request)));
  }

  private void sendReply(BusReply reply) {
    if (reply instanceof ShardReply.RecordsDeleted answer) {
      deleted.add(answer);
    } else if (reply instanceof ShardReply.Appended answer) {
      appended.addAll(answer.results());
    } else if (reply instanceof ReplicaFetchReply fetched) {
      messages.add(
          () -> {
            replies.add(fetched);
            ReplicaClient.Listener listener = unanswered.remove(fetched.correlationId());
            arrived.passingTo(listener).onPart(fetched);
            arrived.passingTo(listener).onEnd();
          });
    }
  }

  /** Sends the leader the first fetch of a restarted follower, whose log ends at this offset. */
  void compareLastBatch(long endOffset) {
    ReplicaFetchRequest first = fetches.get(0);
    ReplicaFetchRequest.Entry entry =
        new ReplicaFetchRequest.Entry(
            new PartitionId(TOPIC, 0), 1, endOffset, endOffset, 1, ReplicaFetch.COMPARISON);
    leader.run(() -> leader.onReplicaFetch(first.of(List.of(entry), first.maxBytes())));
  }

  /** Appends a batch of so many records on the leader. */
  void produce(int partition, int records) {
    produce(partition, TestBatches.of(records), 0);
  }

  void produce(int partition, ByteBuffer batch, long timeoutMs) {
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            new PartitionId(TOPIC, partition), new OwnedBuffer(Unpooled.wrappedBuffer(batch)));
    ShardRequest.Append append =
        new ShardRequest.Append(
            0,
            Addresses.loop(0),
            Acks.LEADER,
            List.of(entry),
            1,
            time.monotonicNanos() + timeoutMs * 1_000_000);
    leader.run(() -> leader.onRequest(append));
    runAppendTurns();
  }

  void runAppendTurns() {
    while (!appendTurns.isEmpty()) {
      leader.run(appendTurns.remove());
    }
  }

  /** Tells the leader of one partition that its follower is out of sync, but may be elected. */
  void makeFollowerEligible() {
    ClusterImage next = image(1, false, List.of(), List.of(FOLLOWER), Map.of());
    leader.run(() -> leader.onImage(new ImageUpdate(0, Addresses.loop(0), next)));
  }

  /** Deletes records on the leader, which does all its own work for that at once. */
  void deleteRecords(int partition, long beforeOffset, long timeoutMs) {
    long deadlineNanos = time.monotonicNanos() + timeoutMs * 1_000_000;
    ShardRequest.DeleteRecords request =
        new ShardRequest.DeleteRecords(
            0,
            Addresses.loop(0),
            new PartitionId(TOPIC, partition),
            beforeOffset,
            1,
            deadlineNanos);
    leader.run(() -> leader.onRequest(request));
    runLeadersTasks();
  }

  void stopLeader() {
    leader.run(() -> leader.stop(failures -> {}));
  }

  void runLeadersTasks() {
    while (tasks.waiting() > 0) {
      leader.run(tasks::runNext);
    }
  }

  /** Delivers the oldest message. */
  void deliverNext() {
    deliverTogether(1);
  }

  /** Delivers so many of the oldest messages before the follower's shard runs. */
  void deliverTogether(int count) {
    for (int i = 0; i < count; i++) {
      messages.remove().run();
    }
    while (!followerEvents.isEmpty()) {
      follower.run(followerEvents.remove());
    }
  }

  /** Delivers messages until there are no more. */
  void deliverAll() {
    while (!messages.isEmpty()) {
      deliverNext();
    }
  }

  /** Loses the messages that are on their way. */
  void loseAll() {
    messages.clear();
  }

  /** Ends the follower's fetches without a reply. */
  void timeOutFetches() {
    List<ReplicaClient.Listener> listeners = List.copyOf(unanswered.values());
    unanswered.clear();
    listeners.forEach(listener -> follower.run(listener::onEnd));
  }

  /** Lets the follower finish its work on the disk. */
  void runFollowersTasks() {
    while (followerTasks.waiting() > 0) {
      follower.run(followerTasks::runNext);
    }
  }

  /** Lets one tick pass on both shards, without delivering what they send. */
  void tick() {
    tick(TICK_MS);
  }

  /** The same for a tick that comes after this time. */
  void tick(long afterMs) {
    time.advanceMs(afterMs);
    leader.run(leader::onFlushTick);
    follower.run(follower::onFlushTick);
  }

  /** Lets time pass, and delivers all messages after each tick. */
  void pass(long ms) {
    for (long passed = 0; passed < ms; passed += TICK_MS) {
      tick();
      deliverAll();
    }
  }

  /** The numbers of the partitions of each fetch that is not answered yet. */
  List<List<Integer>> inFlight() {
    return unanswered.keySet().stream()
        .map(
            number ->
                fetches.get(number.intValue()).entries().stream()
                    .map(entry -> entry.partition().partition())
                    .sorted()
                    .toList())
        .toList();
  }

  long followerStartOffset(int partition) {
    return followerLogs.logs.get(new PartitionId(TOPIC, partition)).startOffset();
  }

  long followerEndOffset(int partition) {
    return followerLogs.logs.get(new PartitionId(TOPIC, partition)).endOffset();
  }

  @Override
  public void close() {
    TestNode.get(vertx.close());
  }
}
