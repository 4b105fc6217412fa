package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.MessageIdProducers;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.record.CompressionType;
import io.millrace.record.MessageStamp;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.replication.ReplicaFetch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageIdsTest {
  private static final NodeId SELF = new NodeId(0);
  private static final NodeId OTHER = new NodeId(1);
  private static final long WINDOW_MS = 300_000;
  private static final SettingValues SETTINGS =
      TopicSettings.of(
          Map.of("message.id.window.ms", Long.toString(WINDOW_MS), "flush.mode", "async"));

  private final ManualTime time = new ManualTime();
  private final InMemoryLog log = new InMemoryLog();
  private final Partition partition =
      new Partition(
          new PartitionId(new TopicId(1, 2), 0),
          new TopicPartition(new TopicName("payments"), 0),
          new PartitionEnvironment(
              SELF, time, () -> true, any -> OptionalLong.of(1), 100, TransactionVerifier.NOBODY),
          new PartitionLogs.OpenedLog(log, 0),
          SETTINGS);
  private final SettingValues broker =
      BrokerSettings.of(Map.of("message.id.memory.bytes", "640000"));
  private final MessageIdMemory memory = new MessageIdMemory(broker, MemoryPlan.ofProcess(broker));
  private boolean isDiskFull;
  private final MessageIds ids =
      MessageIds.open(partition, memory, time, 0x9e3779b97f4a7c15L, () -> isDiskFull);
  private SettingValues settings = SETTINGS;
  private int epoch;
  private long producer;

  @Test
  void shouldNameTheFirstWriteOnlyOnceItIsCommitted() {
    // given
    lead(SELF, OTHER);
    append(1, 2);

    // when
    List<BatchResult> repeat = append(3, 2);
    boolean hasWaited = repeat.isEmpty();
    long end = log.endOffset();
    partition.replication().onReplicaFetch(OTHER, 1, 0, new ReplicaFetch(1, end, end, 1, 0), 0);

    // then
    assertThat(hasWaited).isTrue();
    assertThat(repeat).containsExactly(BatchResult.repeated(1, 1, -1));
    assertThat(end).isEqualTo(2);
  }

  @Test
  void shouldLeaveARepeatOpenIfTheLeaderChangesBeforeTheCommit() {
    // given
    lead(SELF, OTHER);
    append(1);
    List<BatchResult> repeat = append(1);

    // when
    follow(OTHER, SELF, OTHER);

    // then
    assertThat(repeat).extracting(BatchResult::error).containsExactly(ErrorCode.UNKNOWN_OUTCOME);
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void shouldDecideNothingAsANewLeaderUntilItHasReadItsLog() {
    // given
    lead(SELF);
    append(1);
    follow(SELF, SELF);
    LogTask<MessageIds.Block> ofEarlierRole = ids.nextRead().orElseThrow();
    follow(SELF, SELF);

    // when
    ids.onRead(SimulatedPartition.run(ofEarlierRole));
    ErrorCode early = append(2).get(0).error();
    ids.nextRead().map(SimulatedPartition::run).orElseThrow();
    ids.onReadFailed(new IOException("a bad sector"));
    String afterFailure = append(2).get(0).reason();
    readAll();

    // then
    assertThat(early).isEqualTo(ErrorCode.THROTTLED);
    assertThat(afterFailure).contains("a bad sector");
    assertThat(append(1)).containsExactly(BatchResult.repeated(0, 0, -1));
  }

  @Test
  void shouldLoadTheWholeWindowAndSkipTheLogBeforeIt() {
    // given: ten windows of 3,000 ids, whose records all have the timestamp 0
    lead(SELF);
    for (long first = 0; first < 30_000; first += 100) {
      time.advanceMs(WINDOW_MS / 30);
      ids.maintain();
      append(LongStream.range(first, first + 100).toArray());
    }
    follow(SELF, SELF);

    // when
    long lowestRead = readAll();

    // then
    assertThat(lowestRead).isGreaterThan(20_000);
    assertThat(append(26_900)).containsExactly(BatchResult.repeated(0, 26_900, -1));
    assertThat(append(26_899).get(0).baseOffset()).isEqualTo(30_000);
  }

  @Test
  void shouldThrottleNewIdsAtTheLimitUntilOldOnesExpire() {
    // given
    lead(SELF);
    for (long first = 0; first < 10_000; first += 100) {
      append(LongStream.range(first, first + 100).toArray());
    }
    time.advanceMs(WINDOW_MS);
    ids.maintain();

    // when
    BatchResult ofNew = append(-1).get(0);
    BatchResult ofKnown = append(0).get(0);
    time.advanceMs(1);
    ids.maintain();

    // then
    assertThat(ofNew.error()).isEqualTo(ErrorCode.THROTTLED);
    assertThat(ofNew.reason()).contains("message.id.memory.bytes");
    assertThat(ofKnown).isEqualTo(BatchResult.repeated(0, 0, -1));
    assertThat(append(-1).get(0).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldTrustNoStampThatAClientHasWritten() {
    // given
    lead(SELF);
    ByteBuffer copied = batch(7, 1);
    assertThat(MessageIds.refuse(partition, AppendOrigin.CLIENT, copied)).isNull();
    append(copied);

    // when
    lead(SELF);

    // then
    assertThat(append(1).get(0).baseOffset()).isEqualTo(1);
    assertThat(
            MessageIds.refuse(partition, AppendOrigin.CLIENT, batch(MessageIdProducers.of(7), 2)))
        .extracting(BatchResult::error)
        .isEqualTo(ErrorCode.INVALID_RECORD);
  }

  @ParameterizedTest
  @CsvSource({"true, true, 1", "true, false, 0", "false, true, 0"})
  void shouldLetOnlyAnAutomaticWindowYieldAndOnlyToAFullDisk(
      String isAutomatic, boolean isFull, long start) {
    // given
    settings =
        SETTINGS.with(Map.of("message.id.window.automatic", isAutomatic, "retention.bytes", "0"));
    lead(SELF);
    append(1);
    Batches.flush(log);
    isDiskFull = isFull;

    // when
    SimulatedPartition.run(partition.enforceRetention());

    // then
    assertThat(log.startOffset()).isEqualTo(start);
    assertThat(MessageIds.firstNeededOffset(partition)).as("for compaction").isEqualTo(start);
    assertThat(append(1)).containsExactly(BatchResult.repeated(0, 0, -1));
  }

  private void lead(NodeId... inSync) {
    follow(SELF, inSync);
    readAll();
  }

  private void follow(NodeId leader, NodeId... inSync) {
    List<NodeId> replicas = List.of(inSync);
    epoch++;
    partition.follow(
        new PartitionImage(0, Optional.of(leader), epoch, epoch, replicas, replicas), settings);
    ids.maintain();
  }

  /** Returns the lowest offset of a stamp that was read. */
  private long readAll() {
    long lowest = Long.MAX_VALUE;
    for (var read = ids.nextRead(); read.isPresent(); read = ids.nextRead()) {
      MessageIds.Block block = SimulatedPartition.run(read.get());
      lowest = block.stamps().stream().mapToLong(MessageStamp::offset).reduce(lowest, Math::min);
      ids.onRead(block);
    }
    return lowest;
  }

  /** Appends a record for each id; the list gets the result. */
  private List<BatchResult> append(long... messageIds) {
    return append(batch(MessageIdProducers.of(++producer), messageIds));
  }

  private List<BatchResult> append(ByteBuffer batch) {
    List<BatchResult> results = new ArrayList<>();
    partition.append(batch, Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), results::add);
    return results;
  }

  private ByteBuffer batch(long producerId, long... messageIds) {
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 1_024)) {
      builder.producer(producerId, (short) 0, 0);
      for (long id : messageIds) {
        builder.append(0, null, ByteBuffer.allocate(1), List.of(MessageStamp.header(0, id, 0)));
      }
      ByteBuffer batch = builder.build();
      MessageStamp.setTime(batch, time.wallClockMs());
      return batch;
    }
  }
}
