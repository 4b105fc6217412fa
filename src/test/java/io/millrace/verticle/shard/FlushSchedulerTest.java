package io.millrace.verticle.shard;

import static io.millrace.verticle.shard.Tasks.Pool.AWAITED_FLUSH;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.Flush;
import io.millrace.log.ManualTime;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.journal.WalThreads;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.log.simulation.SimulatedMachine;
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
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionEnvironment;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fsyncs and answers of writes to three partitions with the default flush.mode. */
final class FlushSchedulerTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Path ROOT = Path.of("/data");

  private final SimulatedDisk disk = new SimulatedDisk();
  private final QueuedTasks tasks = new QueuedTasks();
  private final ManualTime time = new ManualTime();
  private final AtomicInteger runningOnNode = new AtomicInteger();
  private DataDirectory data;
  private FlushScheduler flushes;
  private final List<HostedPartition> partitions = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  /** The first write creates the write-ahead log. */
  @BeforeEach
  void start() throws IOException {
    data =
        DataDirectory.open(
            disk,
            ROOT,
            new SimulatedMachine("boot"),
            new WalThreads(Runnable::run, tasks::handBack, WalThreads.CALLER.syncs()));
    data.establish(new DirectoryIdentity("c", SELF, "d"));
    data.useJournal(40 << 20, 0, time);
    flushes =
        new FlushScheduler(
            time,
            Metrics.NONE,
            2,
            new AppendFiles(() -> 100, 1),
            tasks,
            data.writeAheadLog().orElseThrow(),
            runningOnNode);
    for (int number = 0; number < 3; number++) {
      partitions.add(host("orders", number));
    }
    for (int round = 0; round < 3; round++) {
      write(3, 10);
      finish();
      flushes.run();
      flushes.afterEvent();
      finish();
    }
    assertThat(events).hasSize(9).containsOnly("NONE");
    events.clear();
    disk.observe(
        one -> {
          if (one.kind().isSync()) {
            events.add(ROOT.relativize(one.path()).getName(0).toString());
          }
        });
  }

  @Test
  void shouldAnswerAllAfterOneFsync() {
    // when
    write(3, 10);
    write(2, 10);
    finish();

    // then
    assertThat(events)
        .containsExactly(
            "write-journal.0", "NONE", "NONE", "NONE", "write-journal.0", "NONE", "NONE");
  }

  @Test
  void shouldSyncTheSegmentOfAPartitionThatIsAloneOnTheNode() {
    // when
    write(1, 10);
    finish();
    runningOnNode.incrementAndGet();
    write(1, 10);
    finish();

    // then
    assertThat(events).containsExactly("orders-0", "NONE", "write-journal.0", "NONE");
  }

  @ParameterizedTest
  @CsvSource({"48, 0, true", "4, 0, false", "4, 2000, false"})
  void shouldSyncTheSegmentsOfALargeGenerationBeforeItIsFull(
      int writes, int ageMs, boolean isReleased) {
    // given
    growBothFiles();
    events.clear();

    // when
    for (int i = 0; i < writes; i++) {
      write(3, 62_500);
      finish();
    }
    time.advanceMs(ageMs);
    write(3, 10);
    finish();

    // then
    assertThat(events.contains("orders-0")).isEqualTo(isReleased);
  }

  private void growBothFiles() {
    while (events.stream().filter("orders-0"::equals).count() < 2) {
      write(3, 62_500);
      finish();
    }
  }

  @Test
  void shouldAnswerTheFirstWritesOfAnEpochAfterOneFsync() {
    // given
    beginEpoch(2);

    // when
    write(3, 10);
    finish();

    // then
    assertThat(events).containsExactly("write-journal.0", "NONE", "NONE", "NONE");
    assertThat(recoveryPoints()).containsExactly(3L, 3L, 3L);
  }

  @Test
  void shouldStoreAFewEpochsAtATimeAlthoughWritesGoOn() {
    // given
    beginEpoch(2);
    write(3, 10);
    finish();

    // when
    write(3, 10);
    flushes.run();
    finish();

    // then
    assertThat(recoveryPoints()).containsExactly(3L, 5L, 5L);
    flushes.run();
    flushes.afterEvent();
    finish();
    assertThat(recoveryPoints()).containsExactly(5L, 5L, 5L);
  }

  private void beginEpoch(int epoch) {
    for (HostedPartition hosted : partitions) {
      Partition partition = hosted.partition();
      partition.follow(led(partition.id().partition(), epoch), partition.settings());
    }
  }

  private List<Long> recoveryPoints() {
    return partitions.stream().map(each -> each.partition().progress().durableEndOffset()).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "a backlog for the journal, 100000, false",
    "large writes, 300000, false",
    "no journal, 10, true"
  })
  void shouldNotLetAQuietTopicWaitForAllPartitionsOfABusyOne(
      String load, int valueBytes, boolean isDiskFull) throws IOException {
    // given
    for (int number = partitions.size(); number < 4 * Tasks.MAX_AWAITED_FLUSHES; number++) {
      partitions.add(host("orders", number));
    }
    HostedPartition quiet = host("quiet", 0);
    if (isDiskFull) {
      assertThat(data.spareSpace().release()).isTrue();
    }
    write(partitions.size(), valueBytes);

    // when
    append(quiet, 10, "quiet ");
    flushes.afterEvent();
    finish();

    // then
    List<String> answers = events.stream().filter(event -> event.endsWith("NONE")).toList();
    assertThat(answers).hasSize(partitions.size() + 1);
    assertThat(answers.indexOf("quiet NONE")).as(load).isBetween(0, partitions.size() / 2);
  }

  @Test
  void shouldSyncPartitionsSideBySideWhileThereIsNoJournal() {
    // given
    assertThat(data.spareSpace().release()).isTrue();

    // when
    write(3, 10);

    // then
    assertThat(tasks.waiting()).isEqualTo(3);
    assertThat(tasks.pools).endsWith(AWAITED_FLUSH, AWAITED_FLUSH, AWAITED_FLUSH);
  }

  @Test
  void shouldWriteLargeBatchesOnce() {
    // when
    write(2, Flush.MAX_TAIL_BYTES);
    finish();

    // then
    assertThat(events).containsExactly("orders-0", "NONE", "orders-1", "NONE");
  }

  @Test
  void shouldAcknowledgeNothingIfNoFsyncSucceeds() {
    // given
    disk.failWhen(one -> one.kind().isSync());

    // when
    write(3, 10);
    finish();

    // then
    assertThat(events).doesNotContain("NONE");
    assertThat(partitions).allMatch(hosted -> hosted.partition().offline().isPresent());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "100, 2"})
  void shouldRunBackgroundFsyncsAsOneTaskUnlessTheDiskIsSlow(int lastTaskMs, int expectedTasks) {
    // given
    for (HostedPartition hosted : partitions) {
      hosted
          .partition()
          .follow(
              led(hosted.partition().id().partition(), 1),
              TopicSettings.of(Map.of("flush.mode", "async")));
    }
    writeAndWait(1);
    time.advanceMs(lastTaskMs);
    finish();

    // when
    writeAndWait(3);

    // then
    assertThat(tasks.waiting()).isEqualTo(expectedTasks);
    finish();
    assertThat(events).endsWith("orders-0", "orders-1", "orders-2");
  }

  private void writeAndWait(int count) {
    write(count, 10);
    time.advanceMs(1_000);
    flushes.run();
  }

  private static PartitionImage led(int number, int epoch) {
    return new PartitionImage(
        number, Optional.of(SELF), epoch, epoch, List.of(SELF), List.of(SELF));
  }

  private void write(int count, int valueBytes) {
    for (HostedPartition hosted : partitions.subList(0, count)) {
      append(hosted, valueBytes, "");
    }
    flushes.afterEvent();
  }

  private void append(HostedPartition hosted, int valueBytes, String label) {
    hosted
        .partition()
        .append(
            Batches.sized(time.wallClockMs(), 1, valueBytes),
            Acks.ALL,
            AppendOrigin.CLIENT,
            Optional.empty(),
            result -> events.add(label + result.error().name()));
    flushes.touched(hosted);
  }

  private void finish() {
    while (tasks.waiting() > 0) {
      tasks.runNext();
      flushes.afterEvent();
    }
  }

  private HostedPartition host(String topic, int number) throws IOException {
    PartitionId id = new PartitionId(new TopicId(1, topic.hashCode()), number);
    TopicPartition name = new TopicPartition(new TopicName(topic), number);
    SettingValues settings = TopicSettings.of(Map.of());
    Path folder = data.createPartition(id, name).path();
    SegmentedLog log =
        SegmentedLog.open(
            new OpenRequest(
                data.disk(),
                folder,
                name,
                id.topicId(),
                settings,
                LogLimits.DEFAULTS,
                time,
                LastStop.CLEAN,
                0,
                0));
    Partition partition =
        new Partition(
            id,
            name,
            PartitionEnvironment.alone(SELF, time, 100),
            new PartitionLogs.OpenedLog(log, 0),
            settings);
    partition.follow(led(number, 1), settings);
    return new HostedPartition(
        partition, new TopicMeters(Metrics.NONE).acquire(partition.id(), name.topic()), tasks);
  }
}
