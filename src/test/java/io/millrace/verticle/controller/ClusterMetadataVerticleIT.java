package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.segment.LogLimits;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.file.FileMetadataLog;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metrics.MicrometerMetrics;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.node.ClusterStart;
import io.millrace.node.NodeDisk;
import io.millrace.node.NodeFiles;
import io.millrace.partition.TestBatches;
import io.millrace.verticle.shard.SegmentedLogs;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node of a cluster, by the bus: real verticles, metadata log and logs. */
class ClusterMetadataVerticleIT {
  private static final NodeId SELF = TestNode.SELF;
  private static final int SHARDS = 2;

  @TempDir private Path root;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<ClusterImage> seen = new CopyOnWriteArrayList<>();
  private final MicrometerMetrics metrics = new MicrometerMetrics(1, 1_000);
  private TestNode node;
  private ExecutorService writer;
  private String deployment;
  private ClusterMetadataVerticle verticle;
  private BusMetadataClient metadata;

  @BeforeEach
  void start() throws IOException {
    open();
  }

  private void open() throws IOException {
    NodeDisk place = NodeDisk.local(root.resolve("node"));
    RegistrationRecord record;
    try (DataDirectory directory =
        DataDirectory.open(place.disk(), place.path(), new LocalMachine())) {
      ClusterStart start = NodeFiles.open(place, directory).startInCluster(new Random());
      if (start.clusterId().isEmpty()) {
        start.joined("cluster", SELF, new MemberId(SELF, start.directoryId()));
      }
      record = start.registration(new Random());
    }
    SettingValues settings = BrokerSettings.of(Map.of("broker.heartbeat.interval.ms", "50"));
    LogLimits limits = new LogLimits(1 << 20, 60_000, 100, 1 << 20);
    node = new TestNode(2, SHARDS, new SegmentedLogs(root.resolve("logs"), limits), Map.of());
    writer = Executors.newSingleThreadExecutor();
    AtomicReference<Context> owner = new AtomicReference<>();
    FileMetadataLog log =
        FileMetadataLog.open(
            NioMetadataDirectory.open(root.resolve("metadata")),
            settings,
            writer,
            task -> owner.get().runOnContext(now -> task.run()));
    verticle =
        new ClusterMetadataVerticle(
            new MetadataEnvironment(
                log,
                Membership.decide(Optional.empty(), SELF.value(), log.recovered(), new Random(1)),
                node.bus,
                BusLimits.of(settings),
                node.latest,
                SHARDS,
                settings,
                TimeSource.SYSTEM,
                new Random(1),
                owner::set,
                failures::add,
                new StateMemory(settings.get(ServerSettings.STATE_MEMORY_BYTES)),
                false),
            new ClusterEnvironment(
                new BrokerRegistration(
                    SELF,
                    "disk",
                    Optional.of("rack"),
                    List.of(new BrokerEndpoint(BrokerListener.BUS, "localhost", 7801)),
                    MetadataState.SUPPORTED_VERSION,
                    false,
                    record.own()),
                record,
                true,
                directory -> Optional.of(new BrokerEndpoint(BrokerListener.BUS, directory, 7801)),
                endpoint -> Future.succeededFuture(false),
                listener -> {},
                metrics,
                wanted -> Future.succeededFuture(Map.of())));
    metadata = node.call(() -> new BusMetadataClient(node.loopBus, node.latest, 20_000));
    node.call(() -> metadata.onImage(seen::add));
    deployment = TestNode.get(node.vertx.deployVerticle(verticle));
  }

  @AfterEach
  void stop() throws InterruptedException {
    close();
    metrics.close();
  }

  private void close() throws InterruptedException {
    TestNode.get(node.vertx.undeploy(deployment));
    node.close();
    writer.shutdown();
    assertThat(writer.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
    assertThat(failures).isEmpty();
  }

  @Test
  void shouldFoundTheClusterRegisterAndServe() {
    // when
    TopicImage topic =
        TestNode.get(
            node.call(() -> metadata.createTopic(new TopicName("flights"), 3, Map.of(), false)));

    // then
    BrokerImage broker = node.latest.get().broker(SELF).orElseThrow();
    assertThat(broker.fenced()).isFalse();
    assertThat(broker.rack()).contains("rack");
    assertThat(node.latest.get().controller()).contains(SELF);
    assertThat(topic.replicationGrows()).isTrue();
    BatchResult produced =
        TestNode.get(
                node.produce(
                    Acks.ALL,
                    TestNode.FAR_MS,
                    node.latest.get().version(),
                    new PartitionId[] {topic.partitionId(0)},
                    TestBatches.of(2)))
            .results()
            .get(0);
    assertThat(produced.error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldShowItsShardsNoImageOfAFormerLife() throws Exception {
    // given
    TestNode.get(
        node.call(() -> metadata.createTopic(new TopicName("flights"), 1, Map.of(), false)));
    long before = node.latest.get().broker(SELF).orElseThrow().incarnation();
    close();
    seen.clear();

    // when
    open();
    node.call(() -> true); // The listener's loop has taken the images that were sent to it.

    // then
    assertThat(seen).filteredOn(image -> image.version() > 0).isNotEmpty();
    assertThat(seen)
        .filteredOn(image -> image.version() > 0)
        .allMatch(image -> image.broker(SELF).orElseThrow().incarnation() == before + 1);
    assertThat(verticle.replication().brokerEpoch().getAsLong()).isEqualTo(before + 1);
    assertThat(metrics.scrape()).contains("millrace_controller_active 1.0");
  }

  @Test
  void shouldHandOverAndLoseItsLease() {
    // given
    TestNode.get(
        node.call(() -> metadata.createTopic(new TopicName("flights"), 1, Map.of(), false)));

    // when
    TestNode.get(node.call(() -> verticle.handOver()));

    // then
    assertThat(verticle.replication().lease().isValid()).isFalse();
  }

  @Test
  void shouldAnswerWhatTheControllerIsAsked() {
    // when
    ControllerResult ids =
        TestNode.get(
            node.call(() -> metadata.execute(new ControllerCommand.AllocateProducerIds(SELF))));
    ControllerResult.NodeIdAllocated other =
        TestNode.get(
            node.call(
                () -> metadata.execute(new ControllerCommand.AllocateNodeId("", "other", -1))));

    // then
    assertThat(ids).isEqualTo(new ControllerResult.ProducerIdsAllocated(0, 1_000));
    assertThat(other.nodeId()).isNotEqualTo(SELF);
  }
}
