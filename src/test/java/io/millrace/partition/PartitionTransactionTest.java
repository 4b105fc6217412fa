package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.record.ReadResult;
import io.millrace.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions in a partition that this node leads alone: appends, markers, committed reads. */
class PartitionTransactionTest {
  private static final SettingValues ASYNC = TopicSettings.of(Map.of("flush.mode", "async"));
  private static final NodeId SELF = new NodeId(0);
  private static final long PRODUCER = 9;

  private final List<BatchResult> answers = new ArrayList<>();
  private Partition partition;

  @BeforeEach
  void lead() {
    partition =
        new Partition(
            new PartitionId(new TopicId(1, 2), 0),
            new TopicPartition(new TopicName("flights"), 0),
            PartitionEnvironment.alone(SELF, new ManualTime(), 3),
            new PartitionLogs.OpenedLog(new InMemoryLog(), 0),
            ASYNC);
    partition.follow(
        new PartitionImage(0, Optional.of(SELF), 4, 1, List.of(SELF), List.of(SELF)), ASYNC);
  }

  private ErrorCode write(Acks acks, AppendOrigin origin, int sequence) {
    partition.append(
        TestBatches.transactional(1, PRODUCER, 0, sequence),
        acks,
        origin,
        Optional.empty(),
        answers::add);
    partition.onFlushed(partition.log().endOffset());
    return answers.get(answers.size() - 1).error();
  }

  private ErrorCode end(Acks acks, boolean isCommit) {

    partition.append(
        new TransactionMarker(PRODUCER, (short) 1, isCommit, 3).toBatch(1),
        acks,
        AppendOrigin.MARKER,
        Optional.empty(),
        answers::add);
    partition.onFlushed(partition.log().endOffset());
    return answers.get(answers.size() - 1).error();
  }

  private ReadResult read(long offset) {
    PartitionRead read = partition.reader().readCommitted(offset, -1, 1 << 20, false);
    ReadResult result = ((PartitionRead.Ready) read).result();
    result.slice().ifPresent(slice -> slice.release());
    return result;
  }

  @Test
  void shouldNotBeginATransactionThatIsNotVerified() {
    // when
    boolean isDone =
        partition.append(
            TestBatches.transactional(1, PRODUCER, 0, 0),
            Acks.ALL,
            AppendOrigin.CLIENT,
            Optional.empty(),
            answers::add);

    // then
    assertThat(isDone).isFalse();
    assertThat(answers).isEmpty();
    assertThat(partition.log().endOffset()).isZero();
  }

  @Test
  void shouldAppendToTransactionsOnlyForAllReplicas() {
    // when // then
    assertThat(write(Acks.LEADER, AppendOrigin.VERIFIED_CLIENT, 0))
        .isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
    assertThat(end(Acks.NONE, true)).isEqualTo(ErrorCode.INVALID_REQUIRED_ACKS);
    assertThat(partition.log().endOffset()).isZero();
  }

  @Test
  void shouldShowATransactionToReadersOfCommittedDataOnceItEnded() {
    // given
    partition.append(
        TestBatches.of(2), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 0);
    ReadResult open = read(0);

    // when
    assertThat(end(Acks.ALL, false)).isEqualTo(ErrorCode.NONE);

    // then
    assertThat(open.lastStableOffset()).isEqualTo(2);
    assertThat(open.slice().orElseThrow().nextOffset()).isEqualTo(2);
    assertThat(open.highWatermark()).isEqualTo(3);
    assertThat(open.aborted()).isEmpty();
    ReadResult ended = read(2);
    assertThat(ended.lastStableOffset()).isEqualTo(4);
    assertThat(ended.slice().orElseThrow().nextOffset()).isEqualTo(4);
    assertThat(ended.aborted()).containsExactly(new AbortedTransaction(PRODUCER, 2));
  }

  @Test
  void shouldEndWhereReadersOfCommittedDataDo() {
    // given
    partition.append(
        TestBatches.of(2), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 0);
    PartitionReader reader = partition.reader();
    Optional<TimestampOffset> undecided = Optional.of(new TimestampOffset(1, 2, 4));

    // when // then
    assertThat(reader.latest(Isolation.UNCOMMITTED).offset()).isEqualTo(3);
    assertThat(reader.latest(Isolation.COMMITTED).offset()).isEqualTo(2);
    assertThat(reader.finishLookup(undecided, Isolation.UNCOMMITTED).offset()).isEqualTo(2);
    assertThat(reader.finishLookup(undecided, Isolation.COMMITTED).offset()).isEqualTo(-1);
  }

  @Test
  void shouldNotDeleteTheBeginningOfAnOpenTransaction() {
    // given
    partition.append(
        TestBatches.of(2), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 0);

    // when
    RecordDeletion tooFar = partition.deleteRecords(3);
    RecordDeletion all = partition.deleteRecords(-1);

    // then
    assertThat(((RecordDeletion.Refused) tooFar).error()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    assertThat(((RecordDeletion.Raised) all).logStartOffset()).isEqualTo(2);
  }

  /** All bytes of the transaction count, not only those of the marker that makes them readable. */
  @Test
  void shouldWakeAReaderOfCommittedDataForAllThatItCanReadThen() {
    // given
    List<Isolation> woken = new ArrayList<>();
    int size = TestBatches.transactional(1, PRODUCER, 0, 0).remaining();
    for (Isolation isolation : Isolation.values()) {
      new FetchWatch(3L * size, () -> woken.add(isolation)).watch(0, partition, isolation);
    }

    // when
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 0);
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 1);
    write(Acks.ALL, AppendOrigin.VERIFIED_CLIENT, 2);

    // then
    assertThat(woken).containsExactly(Isolation.UNCOMMITTED);
    end(Acks.ALL, true);
    assertThat(woken).containsExactly(Isolation.UNCOMMITTED, Isolation.COMMITTED);
  }

  @Test
  void shouldTakeAMarkerWhileNoOtherBatchMayWait() {
    // given
    List<NodeId> both = List.of(SELF, new NodeId(1));
    partition.follow(new PartitionImage(0, Optional.of(SELF), 5, 2, both, both), ASYNC);
    for (int i = 0; i < 4; i++) {
      partition.append(
          TestBatches.of(1), Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), answers::add);
    }
    assertThat(answers).extracting(BatchResult::error).containsExactly(ErrorCode.THROTTLED);

    // when
    end(Acks.ALL, true);

    // then
    assertThat(partition.log().endOffset()).isEqualTo(4);
  }

  @Test
  void shouldAcknowledgeRecordsAndTheirRepetitionOnlyOnceTheyAreSynced() {
    // given
    for (int attempt = 0; attempt < 2; attempt++) {
      partition.append(
          TestBatches.transactional(1, PRODUCER, 0, 0),
          Acks.ALL,
          AppendOrigin.VERIFIED_CLIENT,
          Optional.empty(),
          answers::add);
    }
    assertThat(answers).isEmpty();
    assertThat(partition.isFlushDue()).isTrue();

    // when
    partition.onFlushed(1);

    // then
    assertThat(answers).extracting(BatchResult::baseOffset).containsExactly(0L, 0L);
  }
}
