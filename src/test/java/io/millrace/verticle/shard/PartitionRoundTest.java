package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TestBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class PartitionRoundTest {
  private static final NodeId SELF = new NodeId(0);
  private static final TopicName TOPIC = new TopicName("flights");
  private static final SettingValues SETTINGS = TopicSettings.of(Map.of());
  private static final PartitionImage LED =
      new PartitionImage(0, Optional.of(SELF), 1, 0, List.of(SELF), List.of(SELF));

  private final TopicMeters meters = new TopicMeters(Metrics.NONE);
  private final List<HostedPartition> all = IntStream.range(0, 200).mapToObj(this::host).toList();
  private final PartitionRound round = new PartitionRound(10);

  @BeforeEach
  void visitTheNew() {
    all.forEach(round::add);
    assertThat(tick()).hasSize(200);
  }

  @Test
  void shouldVisitEachQuietPartitionOnceInARound() {
    // given
    Set<Integer> seen = new HashSet<>();

    // when
    for (int i = 0; i < 10; i++) {
      List<Integer> visited = tick();
      assertThat(visited).hasSize(20);
      seen.addAll(visited);
    }

    // then
    assertThat(seen).hasSize(200);
  }

  static Stream<Named<Consumer<Partition>>> changes() {
    return Stream.of(
        Named.of(
            "append",
            partition ->
                partition.append(
                    TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), r -> {})),
        Named.of("flush", partition -> partition.onFlushed(0)),
        Named.of("image", partition -> partition.follow(LED, SETTINGS)),
        Named.of("deletion", partition -> partition.deleteRecords(0)),
        Named.of("retention", Partition::enforceRetention),
        Named.of("failure", partition -> partition.onFailed(new IOException("EIO"))));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void shouldVisitAPartitionOnceAfterItHasChanged(Consumer<Partition> change) {
    // when
    change.accept(all.get(150).partition());

    // then
    assertThat(tick()).hasSize(21).contains(150);
    assertThat(tick()).doesNotContain(150);
  }

  @Test
  void shouldVisitAPartitionAgainOnRequestUntilItIsClosed() {
    // given
    round.tick(hosted -> true);
    all.get(20).close(() -> {}, failure -> {});
    all.get(40).close(() -> {}, failure -> {});

    // when // then
    assertThat(tick()).hasSize(39).contains(21, 41).doesNotContain(20, 40);
  }

  private List<Integer> tick() {
    List<Integer> visited = new ArrayList<>();
    round.tick(hosted -> !visited.add(hosted.partition().id().partition()));
    return visited;
  }

  private HostedPartition host(int number) {
    Partition partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), number),
            new TopicPartition(TOPIC, number),
            PartitionEnvironment.alone(SELF, new ManualTime(), 100),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            SETTINGS);
    partition.follow(LED, SETTINGS);
    return new HostedPartition(partition, meters.acquire(partition.id(), TOPIC), new QueuedTasks());
  }
}
