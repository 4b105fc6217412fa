package io.millrace.verticle.shard;

import io.millrace.bus.TypedBus;
import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.client.ReplicaFetchProgress;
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
import io.millrace.model.image.MovingReplicas;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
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

  /** The leader's. */
  final WriteDrain drain = new WriteDrain();

  private final Vertx vertx = Vertx.vertx();
  private final TypedBus bus = new TypedBus(vertx);
  private final ManualTime time = new ManualTime();
  private final List<QueuedTasks> leaderTasks = new ArrayList<>();
  private final QueuedTasks followerTasks = new QueuedTasks();
  private final InMemoryLogs followerLogs = new InMemoryLogs();
  private final ArrayDeque<Runnable> messages = new ArrayDeque<>();
  private final Map<Long, Call> unanswered = new LinkedHashMap<>();
  private final ArrayDeque<Runnable> followerEvents = new ArrayDeque<>();
  private final ArrivedReplies arrived = new ArrivedReplies(followerEvents::add, () -> {});
  private final ArrayDeque<Runnable> appendTurns = new ArrayDeque<>();
  private final List<Shard> leaders = new ArrayList<>();
  private final Shard leader;
  private final Shard follower;
  private final boolean hasDeadlines;
  private final List<Runnable> heldUp = new ArrayList<>();
  private int stuckShard = -1;
  private Predicate<ReplicaFetchReply> isLost = reply -> false;

  private record Call(ReplicaClient.Listener listener, ReplicaFetchProgress progress) {}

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

  /** A pair whose topic has flush.mode=ack. */
  static ShardPair durable(int partitions, Map<String, String> brokerSettings) {
    Map<String, String> topic = Map.of("flush.mode", "ack");
    return new ShardPair(
        brokerSettings, image(partitions, true, List.of(), List.of(), topic), BatchCheck.NONE);
  }

  /** A pair with two partitions of a topic with schema validation. */
  static ShardPair validating(BatchCheck check) {
    Map<String, String> topic = Map.of("confluent.value.schema.validation", "true");
    return new ShardPair(Map.of(), image(2, true, List.of(), List.of(), topic), check);
  }

  /**
   * A pair with idle fetches and so many shards on the leader. Its fetches time out by themselves.
   */
  static ShardPair withIdleFetches(
      int partitions, int leaderShards, Map<String, String> brokerSettings) {
    ClusterImage image = image(partitions, true, List.of(), List.of(), Map.of());
    return new ShardPair(brokerSettings, image, BatchCheck.NONE, leaderShards, true);
  }

  private ShardPair(Map<String, String> brokerSettings, ClusterImage image, BatchCheck check) {
    this(brokerSettings, image, check, 1, false);
  }

  private ShardPair(
      Map<String, String> brokerSettings,
      ClusterImage image,
      BatchCheck check,
      int leaderShards,
      boolean hasDeadlines) {
    SettingValues settings = BrokerSettings.of(brokerSettings);
    this.hasDeadlines = hasDeadlines;
    int shards = Math.max(1, settings.get(ServerSettings.LOG_SHARDS));
    int first = new PartitionId(TOPIC, 0).shard(shards);
    for (int i = 0; i < leaderShards; i++) {
      leaderTasks.add(new QueuedTasks());
      leaders.add(shard(LEADER, first + i, Math.max(shards, leaderShards), settings, check));
    }
    leader = leaders.get(0);
    follower = shard(FOLLOWER, first, shards, settings, check);
    ImageUpdate update = new ImageUpdate(0, Addresses.loop(0), image);
    leaders.forEach(shard -> shard.run(() -> shard.onImage(update)));
    runLeadersTasks();
    follower.run(() -> follower.onImage(update));
    runFollowersTasks();
  }

  private Shard shard(
      NodeId self, int number, int shards, SettingValues settings, BatchCheck check) {
    int index = leaders.size();
    ShardEnvironment environment =
        new ShardEnvironment(
            number,
            shards,
            self,
            bus,
            self.equals(LEADER) ? new InMemoryLogs() : followerLogs,
            settings,
            time,
            Metrics.NONE,
            new TopicMeters(Metrics.NONE),
            new NodeCompaction(settings, Metrics.NONE, () -> 1),
            TestKeyIndexes.roomy(),
            new ReplicationEnvironment(
                () -> true,
                () -> ReplicaNode.BROKER_EPOCH,
                (proposal, whenRefused) -> proposals.add(proposal),
                replicas -> {},
                new MovingReplicas(),
                self.equals(LEADER) ? drain : new WriteDrain()),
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
        .start(Optional.empty(), progress -> {}, time.monotonicNanos());
    return new Shard(
        environment,
        new Outbox((to, batch) -> batch.replies().forEach(this::sendReply)),
        self.equals(LEADER) ? leaderTasks.get(index) : followerTasks,
        nanos -> {},
        (node, question, listener) -> sendFetch(question, listener),
        (request, deadlineNanos, whenAnswered) -> {},
        new BusSharePeers(environment, messages::add, messages::add),
        event ->
            messages.add(() -> (self.equals(LEADER) ? leaders.get(index) : follower).run(event)),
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
                TOPIC,
                new TopicName("flights"),
                partitions,
                TopicSettings.of(topic).orElse(TopicSettings.of(Map.of("flush.mode", "async"))),
                false)));
  }

  private void sendFetch(ReplicaClient.Question question, ReplicaClient.Listener listener) {
    ReplicaFetchRequest request = question.content().toRequest(fetches.size(), Addresses.loop(1));
    fetches.add(request);
    unanswered.put(request.correlationId(), new Call(listener, new ReplicaFetchProgress(request)));
    messages.add(() -> split(request));
  }

  private void split(ReplicaFetchRequest request) {
    for (int i = 0; i < leaders.size(); i++) {
      int index = i;
      List<ReplicaFetchRequest.Entry> own =
          request.entries().stream()
              .filter(entry -> shardOf(entry.partition().partition()) == index)
              .toList();
      if (!own.isEmpty()) {
        onLeader(index, shard -> shard.onReplicaFetch(request.of(own, request.maxBytes())));
      }
    }
  }

  /** The leader's shard that has a partition. */
  int shardOf(int partition) {
    return new PartitionId(TOPIC, partition).shard(leaders.size());
  }

  private void onLeader(int index, Consumer<Shard> event) {
    Shard shard = leaders.get(index);
    if (index == stuckShard) {
      heldUp.add(() -> onLeader(index, event));
    } else {
      shard.run(() -> event.accept(shard));
    }
  }

  /** Stops one of the leader's shards, or none for -1. One that was stuck catches up. */
  void setStuckShard(int index) {
    stuckShard = index;
    List<Runnable> events = List.copyOf(heldUp);
    heldUp.clear();
    events.forEach(Runnable::run);
  }

  /** Loses these of the replies to fetches from now on. */
  void loseReplies(Predicate<ReplicaFetchReply> which) {
    isLost = which;
  }

  private void receive(ReplicaFetchReply part) {
    Call call = unanswered.get(part.correlationId());
    if (call == null || isLost.test(part)) {
      part.discard();
      return;
    }
    replies.add(part);
    call.progress().onPart(part, time.monotonicNanos());
    arrived.passingTo(call.listener()).onPart(part);
    if (call.progress().isComplete()) {
      unanswered.remove(part.correlationId());
      arrived.passingTo(call.listener()).onEnd();
    }
  }

  private void sendReply(BusReply reply) {
    if (reply instanceof ShardReply.RecordsDeleted answer) {
      deleted.add(answer);
    } else if (reply instanceof ShardReply.Appended answer) {
      appended.addAll(answer.results());
    } else if (reply instanceof ReplicaFetchReply fetched) {
      messages.add(() -> receive(fetched));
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
    onLeader(shardOf(partition), shard -> shard.onRequest(append));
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

  /** Tells the leader that it is to hand all partitions over, in an image of this version. */
  void askForHandover(int partitions, int version) {
    tellLeader(partitions, version, LEADER, Optional.of(FOLLOWER));
  }

  /** Tells the leader that it keeps all partitions. */
  void cancelHandover(int partitions, int version) {
    tellLeader(partitions, version, LEADER, Optional.empty());
  }

  /** Tells the leader that the follower leads all partitions. */
  void completeHandover(int partitions, int version) {
    tellLeader(partitions, version, FOLLOWER, Optional.empty());
  }

  private void tellLeader(int count, int version, NodeId leads, Optional<NodeId> next) {
    List<NodeId> both = List.of(LEADER, FOLLOWER);
    List<NodeId> none = List.of();
    int epoch = leads.equals(LEADER) ? 1 : 2;
    List<PartitionImage> partitions =
        IntStream.range(0, count)
            .mapToObj(
                number ->
                    new PartitionImage(
                        number,
                        Optional.of(leads),
                        epoch,
                        version,
                        both,
                        both,
                        none,
                        none,
                        none,
                        false,
                        none,
                        none,
                        -1,
                        0,
                        next))
            .toList();
    ClusterImage first = image(count, true, none, none, Map.of());
    TopicImage topic = first.topic(TOPIC).orElseThrow();
    ClusterImage image =
        first
            .withVersion(version)
            .withTopic(new TopicImage(TOPIC, topic.name(), partitions, topic.settings(), false));
    leader.run(() -> leader.onImage(new ImageUpdate(0, Addresses.loop(0), image)));
  }

  /** Tells the follower of one partition that it is out of sync. */
  void tellFollowerItIsOut() {
    ClusterImage next = image(1, false, List.of(), List.of(FOLLOWER), Map.of());
    follower.run(() -> follower.onImage(new ImageUpdate(0, Addresses.loop(0), next)));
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
    onLeader(shardOf(partition), shard -> shard.onRequest(request));
    runLeadersTasks();
  }

  void stopLeader() {
    leader.run(() -> leader.stop(failures -> {}));
  }

  void runLeadersTasks() {
    for (int i = 0; i < leaders.size(); i++) {
      QueuedTasks tasks = leaderTasks.get(i);
      while (i != stuckShard && tasks.waiting() > 0) {
        leaders.get(i).run(tasks::runNext);
      }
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

  int messagesOnTheirWay() {
    return messages.size();
  }

  /** Loses the messages that are on their way. */
  void loseAll() {
    messages.clear();
  }

  /** Ends the follower's fetches without a reply. */
  void timeOutFetches() {
    timeOut(call -> true);
  }

  private void timeOut(Predicate<Call> which) {
    List<Call> calls = unanswered.values().stream().filter(which).toList();
    unanswered.values().removeAll(calls);
    calls.forEach(call -> follower.run(call.listener()::onEnd));
  }

  /** Lets the follower finish its work on the disk. */
  void runFollowersTasks() {
    while (followerTasks.waiting() > 0) {
      follower.run(followerTasks::runNext);
    }
  }

  /** Lets the follower finish its oldest task, if it has one; returns whether it had. */
  boolean runFollowersTask() {
    boolean hasTask = followerTasks.waiting() > 0;
    if (hasTask) {
      follower.run(followerTasks::runNext);
    }
    return hasTask;
  }

  /** Lets one tick pass on both shards, without delivering what they send. */
  void tick() {
    tick(TICK_MS);
  }

  /** The same for a tick that comes after this time. */
  void tick(long afterMs) {
    time.advanceMs(afterMs);
    for (int i = 0; i < leaders.size(); i++) {
      onLeader(i, Shard::onFlushTick);
    }
    if (hasDeadlines) {
      timeOut(call -> time.monotonicNanos() - call.progress().deadlineNanos() >= 0);
    }
    follower.run(follower::onFlushTick);
  }

  /** Lets time pass, and delivers all messages after each tick. */
  void pass(long ms) {
    for (long passed = 0; passed < ms; passed += TICK_MS) {
      tick();
      if (hasDeadlines) {
        deliverTogether(messages.size()); // The replies of one tick are one message.
      }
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
