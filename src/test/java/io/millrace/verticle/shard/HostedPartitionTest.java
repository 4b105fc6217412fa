package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.DiskFullException;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TestBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** One partition's tasks, and the scheduler that begins its fsyncs. */
class HostedPartitionTest {
  private static final NodeId SELF = new NodeId(0);
  private static final PartitionImage LED =
      new PartitionImage(0, Optional.of(SELF), 1, 0, List.of(SELF), List.of(SELF));

  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final FlushScheduler flushes =
      new FlushScheduler(
          time, Metrics.NONE, 2, new AppendFiles(() -> 100, 1), tasks, null, new AtomicInteger());
  private final TopicMeters meters = new TopicMeters(Metrics.NONE);
  private final List<String> events = new ArrayList<>();

  @Test
  void shouldRunMaintenanceOneByOne() {
    // given
    HostedPartition hosted = hosted(new InMemoryLog(), Map.of());

    // when
    maintain(hosted, "first");
    maintain(hosted, "second");

    // then
    assertThat(tasks.waiting()).isEqualTo(1);
    tasks.runNext();
    assertThat(events).containsExactly("first");
    tasks.runNext();
    assertThat(events).containsExactly("first", "second");
    assertThat(hosted.isMaintaining()).isFalse();
  }

  @Test
  void shouldCloseAfterTheFsyncUnderWayAndRefuseWhatComesLater() {
    // given
    InMemoryLog log = new InMemoryLog();
    HostedPartition hosted = hosted(log, Map.of("flush.mode", "ack"));
    append(hosted);
    touch(hosted);
    assertThat(tasks.waiting()).isEqualTo(1);

    // when
    hosted.close(() -> events.add("closed"), failure -> events.add("failed"));
    maintain(hosted, "late");

    // then
    assertThat(events).containsExactly("the partition is being closed");
    assertThat(log.isClosed()).isFalse();
    tasks.runAll();
    assertThat(log.isClosed()).isTrue();
    assertThat(events).containsExactly("the partition is being closed", "closed");
  }

  @Test
  void shouldCoverWithOneFsyncWhatCameDuringTheOneBefore() {
    // given
    InMemoryLog log = new InMemoryLog();
    HostedPartition hosted = hosted(log, Map.of("flush.mode", "ack"));
    List<BatchResult> answers = append(hosted);
    touch(hosted);

    // when
    for (int i = 0; i < 10; i++) {
      answers.addAll(append(hosted));
      touch(hosted);
    }

    // then
    assertThat(tasks.waiting()).as("one at a time").isEqualTo(1);
    tasks.runNext();
    flushes.afterEvent();
    assertThat(log.durableEndOffset()).isEqualTo(1);
    assertThat(tasks.waiting()).as("one for all ten").isEqualTo(1);
    tasks.runNext();
    assertThat(log.durableEndOffset()).isEqualTo(11);
    assertThat(tasks.waiting()).isZero();
  }

  @Test
  void shouldFsyncTheOldestFirstAndOnlySoManyAtATime() {
    // given
    List<InMemoryLog> logs = List.of(new InMemoryLog(), new InMemoryLog(), new InMemoryLog());
    for (InMemoryLog log : logs) {
      HostedPartition hosted = hosted(log, Map.of("flush.mode", "async", "flush.ms", "100"));
      append(hosted);
      touch(hosted);
      time.advanceMs(10);
    }
    assertThat(tasks.waiting()).isZero();

    // when
    time.advanceMs(100);
    flushes.run();

    // then
    assertThat(tasks.waiting()).isEqualTo(2);
    tasks.runNext();
    assertThat(logs.get(0).durableEndOffset()).isEqualTo(1);
    assertThat(logs.get(2).durableEndOffset()).isZero();
    tasks.runAll();
    assertThat(logs).allMatch(log -> log.durableEndOffset() == 1);
  }

  @Test
  void shouldFsyncEachPartitionAtItsOwnTimeAlsoAfterThatHasChanged() {
    // given
    List<InMemoryLog> logs = List.of(new InMemoryLog(), new InMemoryLog(), new InMemoryLog());
    List<String> delays = List.of(Long.toString(Long.MAX_VALUE), "500", "100");
    List<HostedPartition> all = new ArrayList<>();
    for (int i = 0; i < logs.size(); i++) {
      all.add(hosted(logs.get(i), Map.of("flush.mode", "async", "flush.ms", delays.get(i))));
      append(all.get(i));
      flushes.touched(all.get(i));
    }
    List<List<Long>> durable = new ArrayList<>();

    // when
    all.get(2)
        .partition()
        .follow(LED, TopicSettings.of(Map.of("flush.mode", "async", "flush.ms", "200")));
    for (int step = 0; step < 4; step++) {
      time.advanceMs(150);
      flushes.run();
      tasks.runAll();
      durable.add(logs.stream().map(InMemoryLog::durableEndOffset).toList());
    }

    // then
    assertThat(durable)
        .containsExactly(
            List.of(0L, 0L, 0L), List.of(0L, 0L, 1L), List.of(0L, 0L, 1L), List.of(0L, 1L, 1L));
  }

  @Test
  void shouldTakeAPartitionOfflineWhoseFsyncFails() {
    // given
    HostedPartition hosted = hosted(new InMemoryLog(), Map.of("flush.mode", "ack"));
    List<BatchResult> answers = append(hosted);
    touch(hosted);

    // when
    tasks.failNext(new IOException("EIO"));

    // then
    assertThat(hosted.partition().offline()).contains("EIO");
    assertThat(answers).extracting(BatchResult::error).containsExactly(ErrorCode.UNKNOWN_OUTCOME);
    touch(hosted);
    flushes.run();
    assertThat(tasks.waiting()).as("never retried").isZero();
  }

  @Test
  void shouldFlushAgainByItselfAfterTheDiskWasFull() {
    // given
    InMemoryLog log = new InMemoryLog();
    HostedPartition hosted = hosted(log, Map.of("flush.mode", "ack"));
    List<BatchResult> answers = append(hosted);
    touch(hosted);

    // when
    tasks.failNext(new DiskFullException("no space", new IOException("ENOSPC")));
    flushes.run();
    flushes.afterEvent();

    // then
    assertThat(tasks.waiting()).as("not at once").isZero();
    time.advanceMs(1_000);
    flushes.run();
    flushes.afterEvent();
    tasks.runAll();
    assertThat(answers).extracting(BatchResult::error).containsExactly(ErrorCode.NONE);
  }

  @Test
  void shouldKeepNoMoreFilesOpenThanItMay() {
    // given
    FlushScheduler few =
        new FlushScheduler(
            time, Metrics.NONE, 2, new AppendFiles(() -> 2, 32), tasks, null, new AtomicInteger());
    List<InMemoryLog> logs = List.of(new InMemoryLog(), new InMemoryLog(), new InMemoryLog());

    // when
    for (InMemoryLog log : logs) {
      HostedPartition hosted = hosted(log, Map.of("flush.ms", "100000"));
      append(hosted);
      few.touched(hosted);
      few.run();
      tasks.runAll();
    }
    few.run();

    // then
    assertThat(logs).as("one too many").allMatch(log -> log.idleCloses() <= 1);
    assertThat(logs.stream().mapToInt(InMemoryLog::idleCloses).sum()).isEqualTo(1);
    assertThat(logs.get(2).durableEndOffset() + logs.get(0).durableEndOffset())
        .as("flushed though it was not due")
        .isPositive();
  }

  private void touch(HostedPartition hosted) {
    flushes.touched(hosted);
    flushes.afterEvent();
  }

  private void maintain(HostedPartition hosted, String name) {
    hosted.maintain(() -> () -> name, events::add, failure -> events.add(failure.getMessage()));
  }

  private static List<BatchResult> append(HostedPartition hosted) {
    List<BatchResult> answers = new ArrayList<>();
    hosted
        .partition()
        .append(TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    return answers;
  }

  private HostedPartition hosted(InMemoryLog log, Map<String, String> settings) {
    TopicName topic = new TopicName("flights");
    Partition partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), 0),
            new TopicPartition(topic, 0),
            PartitionEnvironment.alone(SELF, time, 100),
            new PartitionLogs.OpenedLog(log, 0),
            TopicSettings.of(settings));
    partition.follow(LED, TopicSettings.of(settings));
    return new HostedPartition(partition, meters.acquire(partition.id(), topic), tasks);
  }
}
