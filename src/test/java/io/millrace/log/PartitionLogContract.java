package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Duplicate;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.AppendOrigin;
import io.millrace.model.EpochEnd;
import io.millrace.model.Removal.Cut;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * What every {@link PartitionLog} does, the one in memory that partitions are tested with as well.
 */
public abstract class PartitionLogContract {
  protected static final long NO_LIMIT = Long.MAX_VALUE;

  protected final ManualTime time = new ManualTime();
  private PartitionLog log;

  /** An empty log, by this test's clocks. */
  protected abstract PartitionLog emptyLog(SettingValues settings);

  @BeforeEach
  void openLog() {
    log = emptyLog(TopicSettings.of(Map.of()));
  }

  protected final PartitionLog log() {
    return log;
  }

  protected final long now() {
    return time.wallClockMs();
  }

  protected final AppendOutcome append(String... values) {
    return log.append(Batches.of(now(), values), 0);
  }

  @Test
  void shouldBeginEmpty() {
    // when // then
    assertThat(log.startOffset()).isZero();
    assertThat(log.endOffset()).isZero();
    assertThat(log.durableEndOffset()).isZero();
    assertThat(log.latestEpoch()).isEqualTo(-1);
    assertThat(log.sizeBytes()).isZero();
    assertThat(log.damage()).isEmpty();
    assertThat(log.read(0, 100, NO_LIMIT)).isInstanceOf(ReadOutcome.Nothing.class);
  }

  @Test
  void shouldGiveOffsetsInOrder() {
    // when
    AppendOutcome first = append("a", "b", "c");
    AppendOutcome second = append("d");

    // then
    assertThat(first).isEqualTo(new Appended(0, 2, -1));
    assertThat(second).isEqualTo(new Appended(3, 3, -1));
    assertThat(log.endOffset()).isEqualTo(4);
    assertThat(Batches.valuesFrom(log, 0)).containsExactly("a", "b", "c", "d");
    assertThat(Batches.valuesFrom(log, 2)).containsExactly("c", "d");
  }

  @Test
  void shouldStoreOffsetAndEpochAndLeaveTheRestAsItWasSent() {
    // given
    append("before");
    ByteBuffer batch = Batches.of(now(), "x", "y");
    ByteBuffer sent = ByteBuffer.allocate(batch.limit()).put(batch.duplicate()).flip();

    // when
    log.append(batch, 7);
    ReadOutcome.Batches read = (ReadOutcome.Batches) Batches.read(log, 1, 1 << 20, NO_LIMIT);

    // then
    ByteBuffer stored = Batches.bytesOf(read.slice());
    assertThat(BatchHeader.baseOffset(stored, 0)).isEqualTo(1);
    assertThat(BatchHeader.leaderEpoch(stored, 0)).isEqualTo(7);
    BatchHeader.setBaseOffset(stored, 0, 0);
    BatchHeader.setLeaderEpoch(stored, 0, -1);
    assertThat(stored).isEqualTo(sent);
    assertThat(log.latestEpoch()).isEqualTo(7);
  }

  @Test
  void shouldReadWholeBatchesUpToTheBoundButAtLeastOne() {
    // given
    append("a", "b");
    append("c", "d");
    append("e", "f");
    int one = Batches.of(now(), "a", "b").limit();

    // when
    ReadOutcome.Batches least = (ReadOutcome.Batches) Batches.read(log, 1, 1, NO_LIMIT);
    ReadOutcome.Batches two = (ReadOutcome.Batches) Batches.read(log, 0, 2 * one + 9, NO_LIMIT);

    // then
    assertThat(least.slice().baseOffset()).isZero();
    assertThat(least.slice().nextOffset()).isEqualTo(2);
    assertThat(least.slice().sizeBytes()).isEqualTo(one);
    assertThat(two.slice().nextOffset()).isEqualTo(4);
    least.slice().release();
    two.slice().release();
  }

  @Test
  void shouldReadNothingAtOrPastTheLimit() {
    // given
    append("a", "b");
    append("c", "d");
    append("e");

    // when
    ReadOutcome below = Batches.read(log, 0, 1 << 20, 4);
    ReadOutcome at = Batches.read(log, 4, 1 << 20, 4);
    ReadOutcome inside = Batches.read(log, 2, 1 << 20, 3);

    // then
    assertThat(((ReadOutcome.Batches) below).slice().nextOffset()).isEqualTo(4);
    assertThat(at).isInstanceOf(ReadOutcome.Nothing.class);
    assertThat(inside).isInstanceOf(ReadOutcome.Nothing.class);
    ((ReadOutcome.Batches) below).slice().release();
  }

  @Test
  void shouldSayWhatItHasWhenAskedOutOfRange() {
    // given
    append("a", "b");

    // when // then
    assertThat(log.read(3, 100, NO_LIMIT)).isEqualTo(new ReadOutcome.OutOfRange(0, 2));
    assertThat(log.read(-1, 100, NO_LIMIT)).isEqualTo(new ReadOutcome.OutOfRange(0, 2));
    assertThat(log.read(2, 100, NO_LIMIT)).isInstanceOf(ReadOutcome.Nothing.class);
  }

  @Test
  void shouldCountAsDurableOnlyWhatWasFlushed() {
    // given
    append("a");
    LogTask<Long> flush = log.beginFlush();
    append("b");

    // when
    log.flushed(Batches.run(flush));

    // then
    assertThat(log.durableEndOffset()).isEqualTo(1);
    Batches.flush(log);
    assertThat(log.durableEndOffset()).isEqualTo(2);
  }

  @Test
  void shouldForgetTheEpochOfABatchThatIsCutWhole() {
    // given
    log.append(Batches.idempotent(now(), 9, (short) 0, 0, "a"), 1);
    log.append(Batches.idempotent(now(), 9, (short) 0, 1, "b", "c"), 4);

    // when
    Batches.run(log.truncateTo(2, Cut.DIVERGED));

    // then
    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(log.latestEpoch()).isEqualTo(1);
    assertThat(log.endOfEpoch(4)).isEqualTo(new EpochEnd(1, 1));
  }

  @Test
  void shouldAnswerARepeatedBatchWithTheOriginalsOffsets() {
    // given
    for (int i = 0; i < 5; i++) {
      log.append(Batches.idempotent(now(), 9, (short) 1, 2 * i, "a" + i, "b" + i), 0);
    }

    // when
    AppendOutcome oldest = log.append(Batches.idempotent(now(), 9, (short) 1, 0, "a0", "b0"), 0);
    AppendOutcome newest = log.append(Batches.idempotent(now(), 9, (short) 1, 8, "a4", "b4"), 0);

    // then
    assertThat(oldest).isEqualTo(new Duplicate(0, 1, -1));
    assertThat(newest).isEqualTo(new Duplicate(8, 9, -1));
    assertThat(log.endOffset()).isEqualTo(10);
  }

  private AppendOutcome append(AppendOrigin origin, long producer, int epoch, int sequence) {
    return log.append(Batches.transactional(now(), producer, epoch, sequence, "t"), 0, origin);
  }

  private AppendOutcome end(long producer, int epoch, boolean isCommit) {
    ByteBuffer marker = new TransactionMarker(producer, (short) epoch, isCommit, 1).toBatch(now());
    return log.append(marker, 0, AppendOrigin.MARKER);
  }

  private List<AbortedTransaction> aborted(long offset, int maxBytes) {
    ReadOutcome outcome =
        log.readCommitted(offset, maxBytes, log.lastStableOffset(log.endOffset()));
    ReadOutcome.Batches read =
        (ReadOutcome.Batches)
            (outcome instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : outcome);
    read.slice().release();
    return read.aborted();
  }

  @Test
  void shouldBeginATransactionOnlyWhenItIsVerified() {
    // when
    AppendOutcome unverified = append(AppendOrigin.CLIENT, 9, 0, 0);
    AppendOutcome verified = append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 0);
    AppendOutcome next = append(AppendOrigin.CLIENT, 9, 0, 1);

    // then
    assertThat(unverified).isEqualTo(new AppendOutcome.Unverified(9, (short) 0));
    assertThat(verified).isEqualTo(new Appended(0, 0, -1));
    assertThat(next).isEqualTo(new Appended(1, 1, -1));
  }

  @Test
  void shouldNotTakeTheNextTransactionForTheOneThatIsEnding() {
    // given
    append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 0);

    // when
    AppendOutcome early = append(AppendOrigin.CLIENT, 9, 1, 0);

    // then
    assertThat(early).isEqualTo(new AppendOutcome.Unverified(9, (short) 1));
    assertThat(append(AppendOrigin.VERIFIED_CLIENT, 9, 1, 0))
        .isInstanceOf(AppendOutcome.Refused.class);
    end(9, 1, true);
    assertThat(append(AppendOrigin.VERIFIED_CLIENT, 9, 1, 0)).isEqualTo(new Appended(2, 2, -1));
  }

  @Test
  void shouldFenceOlderEpochsOfATransactionThatEnded() {
    // given
    append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 0);

    // when // then
    assertThat(end(9, 0, true)).isInstanceOf(AppendOutcome.Refused.class);
    assertThat(end(9, 1, true)).isEqualTo(new Appended(1, 1, -1));
    assertThat(end(9, 1, true)).isEqualTo(new Appended(2, 2, -1));
    assertThat(append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 1))
        .isInstanceOf(AppendOutcome.Refused.class);
  }

  @Test
  void shouldBeStableUpToTheFirstUndecidedTransaction() {
    // given
    append("plain");
    append(AppendOrigin.VERIFIED_CLIENT, 8, 0, 0);
    append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 0);

    // when
    end(8, 1, false);

    // then
    assertThat(log.lastStableOffset(1)).isEqualTo(1);
    assertThat(log.lastStableOffset(3)).isEqualTo(1);
    assertThat(log.lastStableOffset(4)).isEqualTo(2);
    end(9, 1, true);
    assertThat(log.lastStableOffset(5)).isEqualTo(5);
    assertThat(aborted(0, 1 << 20)).containsExactly(new AbortedTransaction(8, 1));
    assertThat(aborted(0, 1)).isEmpty();
    assertThat(aborted(4, 1)).isEmpty();
  }

  @Test
  void shouldOpenATransactionAgainWhoseMarkerIsCut() {
    // given
    append(AppendOrigin.VERIFIED_CLIENT, 8, 0, 0);
    end(8, 1, false);
    append(AppendOrigin.VERIFIED_CLIENT, 9, 0, 0);

    // when
    Batches.run(log.truncateTo(1, Cut.DIVERGED));

    // then
    assertThat(log.lastStableOffset(1)).isZero();
    assertThat(end(8, 1, true)).isEqualTo(new Appended(1, 1, -1));
    assertThat(log.lastStableOffset(2)).isEqualTo(2);
    assertThat(aborted(0, 1 << 20)).isEmpty();
  }
}
