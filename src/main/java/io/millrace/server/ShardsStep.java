package io.millrace.server;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.TransactionClient;
import io.millrace.link.Mirrors;
import io.millrace.log.NioDisk;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.directory.Trash;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.retention.RetentionClock;
import io.millrace.log.scrub.ScrubCycle;
import io.millrace.log.scrub.ScrubPositionFile;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.system.OpenFiles;
import io.millrace.partition.MessageIdMemory;
import io.millrace.partition.storage.DirectoryLogs;
import io.millrace.partition.storage.RecoverySummary;
import io.millrace.tier.Manifests;
import io.millrace.tier.NodeTier;
import io.millrace.tier.TierStatus;
import io.millrace.verticle.shard.BatchCheck;
import io.millrace.verticle.shard.BatchedTierCommits;
import io.millrace.verticle.shard.LogVerticle;
import io.millrace.verticle.shard.NodeLimits;
import io.millrace.verticle.shard.ReplicationEnvironment;
import io.millrace.verticle.shard.ShardEnvironment;
import io.millrace.verticle.shard.ShareEnvironment;
import io.millrace.verticle.shard.TierEnvironment;
import io.millrace.verticle.shard.TopicMeters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The start step of the log shards, one verticle each; they are stopped once every log is closed
 * completely.
 */
final class ShardsStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(ShardsStep.class);
  private static final long STOP_MS = 10_000;

  private final SettingValues settings;
  private final DataDirectoryStep data;
  private final VertxStep loops;
  private final MetadataLogStep identity;
  private final Supplier<ReplicationEnvironment> replication;
  private final Supplier<TransactionClient> transactions;
  private final BatchCheck check;
  private final Mirrors mirrors;
  private final ShareEnvironment shares;
  private final StoreStep store;
  private final List<String> deployments = new ArrayList<>();
  private final List<Admission> admissions;
  private final UnservedPartitions unserved = new UnservedPartitions();
  private final LogOpenings openings = new LogOpenings();
  private @Nullable TypedBus bus;
  private @Nullable DirectoryLogs logs;
  private @Nullable ScrubCycle scrubCycle;
  private @Nullable MessageIdMemory messageIds;
  private @Nullable TopicMeters topicMeters;
  private @Nullable NodeKeyIndexes keyIndexes;
  private @Nullable BatchedTierCommits tierCommits;
  private @Nullable TierStatus tierStatus;

  /**
   * @param replication the shards' connection to the cluster, requested when they start
   * @param transactions the client for transaction coordinators of the event loop that asks for it
   * @param check what clients' batches must pass before they go to a log
   */
  ShardsStep(
      SettingValues settings,
      BusLimits limits,
      DataDirectoryStep data,
      VertxStep loops,
      MetadataLogStep identity,
      Supplier<ReplicationEnvironment> replication,
      Supplier<TransactionClient> transactions,
      BatchCheck check,
      Mirrors mirrors,
      ShareEnvironment shares,
      StoreStep store) {
    this.shares = shares;
    this.store = store;
    this.settings = settings;
    this.data = data;
    this.loops = loops;
    this.identity = identity;
    this.replication = replication;
    this.transactions = transactions;
    this.check = check;
    this.mirrors = mirrors;
    this.admissions = Stream.generate(limits::newAdmission).limit(shards()).toList();
  }

  @Override
  public String name() {
    return "log shards";
  }

  int shards() {
    int given = settings.get(ServerSettings.LOG_SHARDS);
    return given > 0 ? given : loops.loops();
  }

  /** The limits on requests in flight, one for each shard, shared by all senders to it. */
  List<Admission> admissions() {
    return admissions;
  }

  /** The partitions that this node leads but its shards cannot serve. */
  UnservedPartitions unserved() {
    return unserved;
  }

  TypedBus bus() {
    return Objects.requireNonNull(bus, "the bus is not open");
  }

  /** What is written and read on this node, by topic. */
  TopicMeters topicMeters() {
    return Objects.requireNonNull(topicMeters, "the shards have not started");
  }

  NodeKeyIndexes keyIndexes() {
    return Objects.requireNonNull(keyIndexes, "the shards have not started");
  }

  TierStatus tierStatus() {
    return Objects.requireNonNull(tierStatus, "the shards have not started");
  }

  /** Empties the cache of history, whose files nothing describes after a restart. */
  private NodeTier openTier() throws IOException {
    Path cache = data.directory().path().resolve("remote-cache");
    data.disk().delete(cache);
    return new NodeTier(
        store.owned(),
        store.store().downloads(),
        new Manifests(),
        data.disk(),
        cache,
        tierStatus(),
        TimeSource.SYSTEM,
        new RetentionClock(TimeSource.SYSTEM),
        new SecureRandom()::nextLong);
  }

  private BatchedTierCommits openTierCommits() {
    Vertx vertx = loops.vertx();
    Context context = vertx.getOrCreateContext();
    Supplier<MetadataClient> metadata = () -> shares.clients().get().metadata();
    return new BatchedTierCommits(
        command -> metadata.get().execute(command),
        (delayMs, task) ->
            context.runOnContext(now -> vertx.setTimer(Math.max(1, delayMs), id -> task.run())));
  }

  @Override
  public void start() throws Exception {
    CollectorCheck.warning().ifPresent(LOG::warn);
    MemoryCheck.warning().ifPresent(LOG::warn);
    OpenFiles.ofProcess().warning().ifPresent(LOG::warn);
    bus = loops.bus();
    DirectoryLogs inDirectory =
        new DirectoryLogs(
            data.partitions(),
            identity.self(),
            LogLimits.of(settings, loops.memory()),
            TimeSource.SYSTEM,
            openings::counted);
    logs = inDirectory;
    Trash trash = data.directory().trash();
    loops
        .metrics()
        .gauge("millrace.trash.bytes", "Size of the segments in the trash.", trash::sizeBytes);
    TopicMeters meters = new TopicMeters(loops.metrics());
    topicMeters = meters;
    NodeCompaction compaction =
        new NodeCompaction(settings, loops.memory(), loops.metrics(), new SecureRandom()::nextLong);
    keyIndexes =
        new NodeKeyIndexes(
            settings,
            loops.memory(),
            shares.memory(),
            data.directory().openKeyIndexes(),
            loops.metrics(),
            new SecureRandom()::nextLong);
    tierCommits = openTierCommits();
    tierStatus = new TierStatus(loops.metrics());
    TierEnvironment tiers = new TierEnvironment(settings, openTier(), tierCommits);
    ReplicationEnvironment parts = replication.get();
    NodeLimits limits = new NodeLimits(settings, loops.memory(), shards(), TimeSource.SYSTEM);
    scrubCycle = limits.scrubCycle();
    messageIds = limits.messageIds();
    messageIds.register(loops.metrics());
    for (int shard = 0; shard < shards(); shard++) {
      ShardEnvironment environment =
          new ShardEnvironment(
              shard,
              shards(),
              identity.self(),
              bus,
              inDirectory,
              settings,
              TimeSource.SYSTEM,
              loops.metrics(),
              meters,
              compaction,
              keyIndexes(),
              parts,
              transactions,
              check,
              unserved,
              mirrors,
              shares,
              tiers,
              limits);
      deployments.add(loops.deploy(new LogVerticle(environment), "starting a shard"));
    }
  }

  LogOpenings openings() {
    return openings;
  }

  MessageIdMemory messageIds() {
    return Objects.requireNonNull(messageIds, "the shards are not started");
  }

  /** Logs the summary of the recoveries and starts scrubbing; called once every log is open. */
  void recovered() {
    if (logs == null || scrubCycle == null) {
      throw new IllegalStateException("the logs are not open");
    }
    RecoverySummary recoveries = logs.recoveries();
    // The recovery of each log, and why it was truncated, are debug lines of
    // io.millrace.log.segment.
    Level level = recoveries.hasCut() ? Level.WARN : Level.INFO;
    recoveries.line().ifPresent(line -> LOG.atLevel(level).log(line));
    // The directory's own disk would empty the trash to make room for this file.
    ScrubPositionFile position =
        new ScrubPositionFile(new NioDisk(), data.directory().path(), TimeSource.SYSTEM);
    scrubCycle.start(position.read(), position::write, TimeSource.SYSTEM.monotonicNanos());
  }

  @Override
  public void stop() throws Exception {
    if (scrubCycle != null) {
      scrubCycle.stop();
    }
    if (tierCommits != null) {
      tierCommits.close();
    }
    List<Future<Void>> stops = deployments.stream().map(loops.vertx()::undeploy).toList();
    Futures.await(
        Future.join(stops),
        settings.get(ServerSettings.SHUTDOWN_TIMEOUT_MS) + STOP_MS,
        "closing the logs");
    data.allClosed();
  }
}
