package io.millrace.verticle.shard;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.ImagePublisher;
import io.millrace.bus.client.LatestRecord;
import io.millrace.bus.client.TransactionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.link.Mirrors;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TestBatches;
import io.millrace.testing.Await;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLoop;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** A node's log without endpoints: shards, a client on a loop of its own, images by hand. */
public final class TestNode implements AutoCloseable {
  public static final long FAR_MS = 60_000;
  public static final NodeId SELF = new NodeId(0);

  public final Vertx vertx;
  public final TypedBus bus;
  public final NodeId self;
  public final LatestImage latest = new LatestImage();
  public final List<Admission> admissions = new ArrayList<>();
  private final List<ByteBuf> buffers = new CopyOnWriteArrayList<>();
  private final List<String> deployments = new ArrayList<>();
  private final TestLoop clientLoop;
  public final LoopBus loopBus;
  public final BusPartitionClient client;
  final SlowTransactions transactions = new SlowTransactions();
  private final ImagePublisher publisher;
  private volatile long version;
  private List<TopicImage> topics = List.of();

  public TestNode(int loops, int shards, PartitionLogs logs, Map<String, String> brokerSettings) {
    this(loops, shards, logs, brokerSettings, NoTiers.environment());
  }

  TestNode(
      int loops,
      int shards,
      PartitionLogs logs,
      Map<String, String> brokerSettings,
      TierEnvironment tiers) {
    this(
        Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops)),
        shards,
        logs,
        brokerSettings,
        tiers);
  }

  private TestNode(
      Vertx vertx,
      int shards,
      PartitionLogs logs,
      Map<String, String> brokerSettings,
      TierEnvironment tiers) {
    this(vertx, new TypedBus(vertx), SELF, shards, logs, brokerSettings, tiers);
  }

  /** A node on a bus that others are on too; its client goes to whoever leads. */
  public TestNode(
      Vertx vertx,
      TypedBus bus,
      NodeId self,
      int shards,
      PartitionLogs logs,
      Map<String, String> brokerSettings) {
    this(vertx, bus, self, shards, logs, brokerSettings, NoTiers.environment());
  }

  private TestNode(
      Vertx vertx,
      TypedBus bus,
      NodeId self,
      int shards,
      PartitionLogs logs,
      Map<String, String> brokerSettings,
      TierEnvironment tiers) {
    this.vertx = vertx;
    this.bus = bus;
    this.self = self;
    clientLoop = new TestLoop(vertx);
    SettingValues settings = BrokerSettings.of(brokerSettings);
    BusLimits limits = BusLimits.of(settings);
    for (ShardEnvironment shard :
        shards(
            shards,
            self,
            bus,
            logs,
            settings,
            Metrics.NONE,
            ReplicationEnvironment.ALONE,
            transactions,
            tiers)) {
      admissions.add(limits.newAdmission());
      deployments.add(get(vertx.deployVerticle(new LogVerticle(shard))));
    }
    loopBus = call(() -> LoopBus.open(vertx, bus, TimeSource.SYSTEM, limits));
    client = call(() -> BusPartitionClient.ofCluster(loopBus, admissions, self, latest));
    publisher = call(() -> new ImagePublisher(loopBus, latest, shards));
  }

  /** What the coordinators of this node depend on. */
  public NodeEnvironment coordinators(SettingValues settings) {
    return new NodeEnvironment(
        self,
        bus,
        BusLimits.of(settings),
        admissions,
        latest,
        settings,
        TimeSource.SYSTEM,
        Metrics.NONE);
  }

  /** The environment of a single node's only shard. */
  static ShardEnvironment shard(TypedBus bus, PartitionLogs logs, SettingValues settings) {
    return shards(
            1,
            SELF,
            bus,
            logs,
            settings,
            Metrics.NONE,
            ReplicationEnvironment.ALONE,
            new SlowTransactions(),
            NoTiers.environment())
        .get(0);
  }

  /** What the shards of a node are made of. */
  public static List<ShardEnvironment> shards(
      int count,
      NodeId self,
      TypedBus bus,
      PartitionLogs logs,
      SettingValues settings,
      Metrics metrics,
      ReplicationEnvironment replication,
      TransactionClient transactions,
      TierEnvironment tiers) {
    TopicMeters meters = new TopicMeters(metrics);
    NodeCompaction compaction = new NodeCompaction(settings, metrics, () -> 1);
    NodeKeyIndexes keyIndexes = TestKeyIndexes.roomy();
    NodeLimits ofNode = new NodeLimits(settings, count, TimeSource.SYSTEM);
    ofNode.scrubCycle().start(Optional.empty(), progress -> {}, TimeSource.SYSTEM.monotonicNanos());
    return IntStream.range(0, count)
        .mapToObj(
            shard ->
                new ShardEnvironment(
                    shard,
                    count,
                    self,
                    bus,
                    logs,
                    settings,
                    TimeSource.SYSTEM,
                    metrics,
                    meters,
                    compaction,
                    keyIndexes,
                    replication,
                    () -> transactions,
                    TestNode::demandSchema,
                    new UnservedPartitions(),
                    new Mirrors(null),
                    NoQueues.environment(),
                    tiers,
                    ofNode))
        .toList();
  }

  /** No batch here has a schema. */
  private static BatchResult demandSchema(TopicName topic, SettingValues settings, ByteBuffer any) {
    return settings.get(TopicSettings.VALUE_SCHEMA_VALIDATION)
        ? BatchResult.failed(ErrorCode.INVALID_RECORD, "no schema")
        : null;
  }

  public static <T> T get(Future<T> future) {
    return TestLoop.get(future);
  }

  public static <T> T get(CompletableFuture<T> future) {
    return TestLoop.get(future);
  }

  /** Runs this on the client's loop and waits. */
  public <T> T call(Callable<T> code) {
    return clientLoop.call(code);
  }

  public static TopicImage topic(
      String name, long id, int partitions, Map<String, String> settings) {
    List<PartitionImage> images =
        IntStream.range(0, partitions)
            .mapToObj(
                p -> new PartitionImage(p, Optional.of(SELF), 1, 0, List.of(SELF), List.of(SELF)))
            .toList();
    return new TopicImage(
        new TopicId(7, id), new TopicName(name), images, TopicSettings.of(settings), false);
  }

  /** Publishes an image of these topics; the future completes when the shards follow it. */
  public Future<Void> publish(TopicImage... now) {
    topics = List.of(now);
    return publish(TestImage.of(0, "c", List.of(), topics));
  }

  /** Publishes an image as the next version. */
  public Future<Void> publish(ClusterImage next) {
    ClusterImage image = next.withVersion(++version);
    return call(() -> publisher.publish(image));
  }

  public long version() {
    return version;
  }

  public CompletableFuture<ProduceReply> produce(
      Acks acks, long timeoutMs, long imageVersion, PartitionId[] partitions, ByteBuffer batch) {
    List<ProduceRequest.Entry> entries = new ArrayList<>();
    for (PartitionId partition : partitions) {
      ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer();
      buffer.writeBytes(batch.duplicate());
      buffers.add(buffer);
      entries.add(new ProduceRequest.Entry(partition, new OwnedBuffer(buffer)));
    }
    CompletableFuture<ProduceReply> reply = new CompletableFuture<>();
    call(
        () -> {
          client.produce(
              new ProduceRequest(entries, acks, imageVersion, inMs(timeoutMs)), reply::complete);
          return true;
        });
    return reply;
  }

  /** Appends a marker, or a client's batch of a transaction. */
  CompletableFuture<ProduceReply> produce(
      Acks acks,
      PartitionId partition,
      ByteBuffer batch,
      AppendOrigin origin,
      Optional<ProducerTransaction> transaction) {
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer();
    buffer.writeBytes(batch.duplicate());
    buffers.add(buffer);
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            partition, new OwnedBuffer(buffer), Optional.empty(), origin, transaction);
    CompletableFuture<ProduceReply> reply = new CompletableFuture<>();
    call(
        () -> {
          client.produce(
              new ProduceRequest(List.of(entry), acks, version, inMs(FAR_MS)), reply::complete);
          return true;
        });
    return reply;
  }

  /** Appends under a condition. */
  public BatchResult produce(PartitionId partition, ByteBuffer batch, AppendCondition condition) {
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer();
    buffer.writeBytes(batch.duplicate());
    buffers.add(buffer);
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(partition, new OwnedBuffer(buffer), Optional.of(condition));
    CompletableFuture<ProduceReply> reply = new CompletableFuture<>();
    call(
        () -> {
          client.produce(
              new ProduceRequest(List.of(entry), Acks.ALL, version, inMs(FAR_MS)), reply::complete);
          return true;
        });
    return get(reply).results().get(0);
  }

  /** Appends under a client's condition; repeats it while the key index is behind. */
  public BatchResult produce(
      Acks acks, PartitionId partition, ByteBuffer batch, ClientCondition condition) {
    return Await.until(
        () -> {
          ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer();
          buffers.add(buffer.writeBytes(batch.duplicate()));
          ProduceRequest.Entry entry =
              new ProduceRequest.Entry(partition, new OwnedBuffer(buffer), condition);
          CompletableFuture<ProduceReply> reply = new CompletableFuture<>();
          call(
              () -> {
                client.produce(
                    new ProduceRequest(List.of(entry), acks, version, inMs(FAR_MS)),
                    reply::complete);
                return true;
              });
          BatchResult result = get(reply).results().get(0);
          Await.require(result.error() != ErrorCode.KEY_INDEX_BEHIND, result.reason());
          return result;
        });
  }

  /** Reads a key's latest record from whichever partition has it. */
  public Future<LatestRecord> latest(TopicImage topic, String key) {
    return call(
        () ->
            client.keys().latest(topic, OptionalInt.empty(), TestBatches.bytes(key), inMs(FAR_MS)));
  }

  public BatchResult produce(PartitionId partition, ByteBuffer batch) {
    PartitionId[] only = {partition};
    return get(produce(Acks.ALL, FAR_MS, version, only, batch)).results().get(0);
  }

  public CompletableFuture<FetchReply> fetch(
      int minBytes, long timeoutMs, long offset, PartitionId... partitions) {
    return fetch(minBytes, 1_000_000, timeoutMs, offset, List.of(partitions));
  }

  public CompletableFuture<FetchReply> fetch(
      int minBytes, int maxBytes, long timeoutMs, long offset, List<PartitionId> partitions) {
    List<FetchRequest.Entry> entries =
        partitions.stream().map(p -> new FetchRequest.Entry(p, offset, -1, 1_000_000)).toList();
    CompletableFuture<FetchReply> reply = new CompletableFuture<>();
    call(
        () ->
            client.fetch(
                new FetchRequest(entries, minBytes, maxBytes, version, inMs(timeoutMs)),
                reply::complete));
    return reply;
  }

  public OffsetResult offset(PartitionId partition, long timestampMs) {
    return offset(new OffsetsRequest.Entry(partition, timestampMs));
  }

  public OffsetResult endOfEpoch(PartitionId partition, int leaderEpoch) {
    return offset(new OffsetsRequest.Entry(partition, OffsetsRequest.END_OF_EPOCH, leaderEpoch));
  }

  public Future<OffsetsReply> latest(PartitionId partition, long timeoutMs) {
    OffsetsRequest.Entry entry = new OffsetsRequest.Entry(partition, OffsetsRequest.LATEST);
    return call(() -> client.offsets(new OffsetsRequest(List.of(entry), version, inMs(timeoutMs))));
  }

  private OffsetResult offset(OffsetsRequest.Entry entry) {
    return get(call(
            () -> client.offsets(new OffsetsRequest(List.of(entry), version, inMs(FAR_MS)))))
        .results()
        .get(0);
  }

  public Future<Long> deleteRecords(PartitionId partition, long beforeOffset) {
    return call(() -> client.deleteRecords(partition, beforeOffset, inMs(FAR_MS)));
  }

  public static long inMs(long ms) {
    return TimeSource.SYSTEM.monotonicNanos() + ms * 1_000_000;
  }

  public void undeploy() {
    deployments.forEach(id -> get(vertx.undeploy(id)));
    deployments.clear();
  }

  /** Ends all verticles, and leaves Vert.x and the bus to the next node. */
  public void leave() {
    undeploy();
    vertx.deploymentIDs().forEach(id -> get(vertx.undeploy(id)));
    closeLoop();
    requireReleased();
  }

  /** Fails if a buffer was not released. */
  @Override
  public void close() {
    undeploy();
    closeLoop();
    get(vertx.close());
    requireReleased();
  }

  private void closeLoop() {
    call(
        () -> {
          loopBus.close();
          return true;
        });
  }

  private void requireReleased() {
    for (ByteBuf buffer : buffers) {
      if (buffer.refCnt() != 0) {
        throw new AssertionError("a batch was never released");
      }
    }
  }
}
