package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The state of producers with transactions. */
class TransactionStateTest {
  private static final LogLimits LIMITS = new LogLimits(0, 1_000, 3, 1 << 20);
  private static final long HOUR_NANOS = 3_600_000_000_000L;

  private final ProducerState state = new ProducerState(LIMITS);
  private long nextOffset;

  private long append(ByteBuffer batch) {
    long offset = nextOffset;
    BatchHeader.setBaseOffset(batch, 0, offset);
    nextOffset = BatchHeader.nextOffset(batch, 0);
    state.appended(batch, 0, 0);
    return offset;
  }

  private long write(long producer, int epoch, int sequence) {
    return append(Batches.transactional(1, producer, epoch, sequence, "x"));
  }

  private long end(long producer, int epoch, boolean isCommit) {
    return append(new TransactionMarker(producer, (short) epoch, isCommit, 4).toBatch(1));
  }

  @Test
  void shouldNotForgetAnOpenTransactionByAge() {
    // given
    write(1, 0, 0);
    append(Batches.idempotent(1, 2, (short) 0, 0, "x"));

    // when
    state.expire(HOUR_NANOS);

    // then
    assertThat(state.lastStableOffset(nextOffset)).isZero();
    assertThat(state.size()).isEqualTo(1);
    assertThat(state.known(1, HOUR_NANOS)).isNotNull();
  }

  @Test
  void shouldNotForgetAnOpenTransactionForOtherProducers() {
    // given
    write(1, 0, 0);

    // when
    for (int producer = 2; producer < 20; producer++) {
      append(Batches.idempotent(1, producer, (short) 0, 0, "x"));
    }
    end(1, 1, true);

    // then
    assertThat(state.lastStableOffset(nextOffset - 1)).isZero();
    assertThat(state.lastStableOffset(nextOffset)).isEqualTo(nextOffset);
    assertThat(state.size()).isEqualTo(3);
  }

  @Test
  void shouldReadTheSnapshotAfterAMarker() throws IOException {
    // given
    write(1, 0, 0);
    end(1, 0, false);
    end(7, 3, true);
    long open = write(2, 5, 0);

    // when
    ProducerState read =
        ProducerSnapshot.decode(ProducerSnapshot.encode(state, nextOffset), nextOffset, LIMITS, 0);

    // then
    assertThat(read.active())
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastTimestampMs")
        .containsExactlyElementsOf(state.active())
        .hasSize(3);
    assertThat(read.known(1, 0).coordinatorEpoch()).isEqualTo(4);
    assertThat(read.known(1, 0).nextSequence()).isEqualTo(1);
    assertThat(read.known(7, 0).epoch()).isEqualTo((short) 3);
    assertThat(read.lastStableOffset(1)).isZero(); // The first marker is not committed.
    assertThat(read.lastStableOffset(nextOffset)).isEqualTo(open);
  }

  @Test
  void shouldWriteTheFirstVersionOfSnapshotsUnlessThereWereTransactions() {
    // given
    append(Batches.idempotent(1, 1, (short) 0, 0, "x"));
    ByteBuffer before = ProducerSnapshot.encode(state, nextOffset);

    // when
    write(2, 0, 0);

    // then
    assertThat(CheckedFile.versionOf(before)).isEqualTo(1);
    assertThat(before.remaining()).isEqualTo(12 + 12 + 11 + 32 + 4);
    assertThat(CheckedFile.versionOf(ProducerSnapshot.encode(state, nextOffset))).isEqualTo(2);
  }

  @Test
  void shouldHoldTheStableOffsetUntilTheMarkerIsCommitted() {
    // given
    write(1, 0, 0);
    long second = write(2, 0, 0);
    long firstEnd = end(1, 1, true);
    long third = write(3, 0, 0);
    long secondEnd = end(2, 1, false);

    // when // then
    assertThat(state.lastStableOffset(firstEnd)).isZero();
    assertThat(state.lastStableOffset(firstEnd + 1)).isEqualTo(second);
    assertThat(state.lastStableOffset(secondEnd)).isEqualTo(second);
    assertThat(state.lastStableOffset(secondEnd + 1)).isEqualTo(third);
  }

  @Test
  void shouldHoldTheStableOffsetForTheTransactionThatBeganFirst() {
    // given
    write(1, 0, 0);
    write(2, 0, 0);
    long inner = end(2, 1, true);
    long outer = end(1, 1, true);

    // when // then
    assertThat(state.lastStableOffset(inner + 1)).isZero();
    assertThat(state.lastStableOffset(outer)).isZero();
    assertThat(state.lastStableOffset(outer + 1)).isEqualTo(outer + 1);
  }
}
