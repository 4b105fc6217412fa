package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.TypedBus;
import io.millrace.link.Mirrors;
import io.millrace.link.Source;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.log.ManualTime;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.EpochEnd;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MirrorFetcherTest {
  private static final NodeId SELF = new NodeId(0);

  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final Vertx vertx = Vertx.vertx();
  private final List<Runnable> events = new ArrayList<>();
  private final Map<Integer, Source.Listener> asking = new TreeMap<>();
  private int failing = -1;

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void shouldGoOnWithAllPartitionsOfAReplyIfOneFails() {
    // given
    MirrorFetcher fetcher = new MirrorFetcher(environment(), tasks, null, null, events::add);
    fetcher.onFollowed(mirror(0), led(0));
    fetcher.onFollowed(mirror(1), led(1));
    tasks.runAll();
    asking
        .values()
        .forEach(each -> each.onReply(new SourceReply.EpochEnded(0, new EpochEnd(0, 0)), () -> {}));
    asking.clear();

    // when
    failing = 0;
    events.forEach(Runnable::run);

    // then
    assertThat(asking).containsOnlyKeys(1);
    failing = -1;
    time.advanceMs(1_000);
    fetcher.onTick();
    assertThat(asking).containsOnlyKeys(0, 1);
  }

  private Source source(String link) {
    return (Source)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Source.class},
            (source, fetch, arguments) -> {
              int partition = ((SourceRequest) arguments[0]).partition().partition();
              if (partition == failing) {
                throw new IllegalStateException("planted");
              }
              return asking.put(partition, (Source.Listener) arguments[1]);
            });
  }

  private static PartitionImage led(int number) {
    return new PartitionImage(number, Optional.of(SELF), 1, 1, List.of(SELF), List.of(SELF));
  }

  private HostedPartition mirror(int number) {
    TopicName name = new TopicName("orders");
    SettingValues settings = TopicSettings.of(Map.of());
    Partition partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), number),
            new TopicPartition(name, number),
            PartitionEnvironment.alone(SELF, time, 10),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            settings);
    partition
        .mirror()
        .follow(
            Optional.of(
                new MirrorImage(
                    "east",
                    name,
                    "id",
                    MirrorState.COPYING,
                    "",
                    Set.of(),
                    0,
                    List.of(),
                    Optional.empty())));
    partition.follow(led(number), settings);
    return new HostedPartition(
        partition, new TopicMeters(Metrics.NONE).acquire(partition.id(), name), tasks);
  }

  private ShardEnvironment environment() {
    SettingValues settings = BrokerSettings.of(Map.of());
    return new ShardEnvironment(
        0,
        1,
        SELF,
        new TypedBus(vertx),
        new InMemoryLogs(),
        settings,
        time,
        Metrics.NONE,
        new TopicMeters(Metrics.NONE),
        new NodeCompaction(settings, Metrics.NONE, () -> 1),
        TestKeyIndexes.roomy(),
        ReplicationEnvironment.ALONE,
        SlowTransactions::new,
        BatchCheck.NONE,
        new UnservedPartitions(),
        new Mirrors(this::source),
        NoQueues.environment(),
        NoTiers.environment(),
        new NodeLimits(settings, 1, time));
  }
}
