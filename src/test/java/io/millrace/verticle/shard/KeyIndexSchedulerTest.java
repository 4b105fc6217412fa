package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.status.KeyIndexStatus;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TestBatches;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyIndexSchedulerTest {
  private static final NodeId SELF = new NodeId(0);

  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final StateMemory memory = new StateMemory(0);
  private final NodeKeyIndexes node = TestKeyIndexes.of(0, memory);
  private boolean isCompacting;
  private final KeyIndexScheduler scheduler =
      new KeyIndexScheduler(node, tasks, time, any -> isCompacting, any -> true);

  /** A partition that has a record. */
  private Partition open(int number, boolean isIndexed) {
    Partition partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), number),
            new TopicPartition(new TopicName("prices"), number),
            PartitionEnvironment.alone(SELF, time, 10),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            TopicSettings.of(Map.of()));
    follow(partition, false);
    append(partition, "a=1");
    follow(partition, isIndexed);
    return partition;
  }

  private void follow(Partition partition, boolean isIndexed) {
    PartitionImage image =
        new PartitionImage(0, Optional.of(SELF), 1, 1, List.of(SELF), List.of(SELF));
    partition.follow(
        image,
        TopicSettings.of(
            Map.of("key.index.enable", Boolean.toString(isIndexed), "flush.mode", "async")));
    scheduler.onFollowed(hosted(partition), image);
  }

  private HostedPartition hosted(Partition partition) {
    return new HostedPartition(
        partition,
        new TopicMeters(Metrics.NONE).acquire(partition.id(), partition.name().topic()),
        tasks);
  }

  private static void append(Partition partition, String record) {
    partition.append(
        TestBatches.keyed(record), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), result -> {});
  }

  private long keysAfterTick() {
    scheduler.onTick();
    tasks.runAll();
    return node.statuses().values().stream().mapToLong(KeyIndexStatus::keys).sum();
  }

  @Test
  void shouldDoNothingForPartitionsWithoutAnIndex() {
    // given
    Partition never = open(0, false);
    Partition turnedOff = open(1, true);
    follow(turnedOff, false);

    // when
    append(never, "b=1");
    append(turnedOff, "b=1");
    scheduler.onTick();

    // then
    assertThat(tasks.pools).isEmpty();
    assertThat(node.statuses()).isEmpty();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void shouldFollowLogsOneAtATimeUnlessALookupWaits() {
    // given
    List<Partition> all = List.of(open(0, true), open(1, true), open(2, true));
    keysAfterTick();
    all.forEach(each -> append(each, "b=1"));

    // when
    scheduler.onTick();
    int inBackground = tasks.waiting();
    scheduler.readForLookups(all.get(2));

    // then
    assertThat(List.of(inBackground, tasks.waiting())).containsExactly(1, 2);
    assertThat(keysAfterTick()).isEqualTo(6);
  }

  @Test
  void shouldBuildAnIndexOnlyAfterARunningCompaction() {
    // given
    isCompacting = true;
    open(0, true);
    long during = keysAfterTick();

    // when
    isCompacting = false;

    // then
    assertThat(during).isZero();
    assertThat(keysAfterTick()).isEqualTo(1);
  }

  @Test
  void shouldTakeNoMemoryForAReadThatEndsAfterThePartitionIsClosed() {
    // given
    Partition partition = open(0, true);
    scheduler.onTick();

    // when
    scheduler.onClosing(hosted(partition));
    tasks.runAll();

    // then
    assertThat(node.statuses()).isEmpty();
    assertThat(memory.usedBytes()).isZero();
  }
}
