package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.AppendOutcome.Duplicate;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.Batches;
import io.millrace.model.ErrorCode;
import io.millrace.model.TicketProducerIds;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProducerStateTest {
  private static final LogLimits LIMITS = new LogLimits(0, 1_000, 3, 1 << 20);

  private final ProducerState state = new ProducerState(LIMITS);
  private long nextOffset;

  private ByteBuffer batch(long producer, int epoch, int sequence, int records) {
    ByteBuffer batch = Batches.sized(1, records, 1);
    BatchHeader.setProducer(batch, 0, producer, (short) epoch, sequence);
    return batch;
  }

  private void append(long producer, int epoch, int sequence, int records) {
    ByteBuffer batch = batch(producer, epoch, sequence, records);
    BatchHeader.setBaseOffset(batch, 0, nextOffset);
    nextOffset += records;
    state.appended(batch, 0, 0);
  }

  private Object check(long producer, int epoch, int sequence, int records) {
    Object outcome = state.check(batch(producer, epoch, sequence, records), 0, 0);
    return outcome instanceof Refused refused ? refused.error() : String.valueOf(outcome);
  }

  @Test
  void shouldGoOnWithSequenceZeroAfterTheLargest() {
    // given
    append(1, 0, Integer.MAX_VALUE - 2, 5);

    // when // then
    assertThat(check(1, 0, 2, 1)).isEqualTo("null");
    assertThat(check(1, 0, 3, 1)).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(check(1, 0, Integer.MAX_VALUE - 2, 5)).isEqualTo(new Duplicate(0, 4, -1).toString());
    assertThat(check(1, 0, Integer.MAX_VALUE - 9, 1))
        .isEqualTo(ErrorCode.DUPLICATE_SEQUENCE_NUMBER);
  }

  @Test
  void shouldKnowEarlierSequencesOnlySinceTheLastGap() {
    // given
    append(1, 0, Integer.MAX_VALUE - 9, 2);
    for (int i = 0; i < 9; i++) {
      append(1, 0, BatchHeader.sequenceAfter(Integer.MAX_VALUE - 3, 2 * i), 2);
    }

    // when
    ProducerEntry entry = state.evenIfExpired(1);

    // then: the remembered batches begin at 4
    assertThat(entry.hasAppendedEarlier(Integer.MAX_VALUE - 3, Integer.MAX_VALUE - 2)).isTrue();
    assertThat(entry.hasAppendedEarlier(Integer.MAX_VALUE, 3)).isTrue();
    assertThat(entry.hasAppendedEarlier(3, 4)).isFalse();
    assertThat(entry.hasAppendedEarlier(Integer.MAX_VALUE - 4, Integer.MAX_VALUE - 3)).isFalse();
    assertThat(entry.hasAppendedEarlier(Integer.MAX_VALUE - 9, Integer.MAX_VALUE - 8)).isFalse();
  }

  @Test
  void shouldForgetWhoWasSilentLongestWhenThereAreTooMany() {
    // given
    append(1, 0, 0, 1);
    append(2, 0, 0, 1);
    append(3, 0, 0, 1);
    append(1, 0, 1, 1);

    // when
    append(4, 0, 0, 1);

    // then
    assertThat(state.size()).isEqualTo(3);
    assertThat(check(1, 0, 2, 1)).isEqualTo("null");
    assertThat(check(2, 0, 1, 1)).isEqualTo(ErrorCode.UNKNOWN_PRODUCER_ID);
  }

  @Test
  void shouldExpireByTheMonotonicClock() {
    // given
    append(1, 0, 0, 1);

    // when
    state.expire(1_000_000_001L);

    // then
    assertThat(state.size()).isZero();
  }

  @Test
  void shouldComeBackFromItsSnapshot() throws IOException {
    // given
    for (int i = 0; i < 7; i++) {
      append(1, 2, i, 1);
    }
    append(9, 0, 0, 4);

    // when
    ByteBuffer file = ProducerSnapshot.encode(state, nextOffset);
    ProducerState read = ProducerSnapshot.decode(file.duplicate(), nextOffset, LIMITS, 0);

    // then
    assertThat(ProducerSnapshot.encode(read, nextOffset)).isEqualTo(file);
    assertThat(read.check(batch(1, 2, 7, 1), 0, 0)).isNull();
    assertThat(read.check(batch(9, 0, 0, 4), 0, 0)).isEqualTo(new Duplicate(7, 10, -1));
  }

  @Test
  void shouldNotBelieveASnapshotWithAnyBitFlipped() {
    // given
    append(1, 2, 0, 1);
    ByteBuffer file = ProducerSnapshot.encode(state, nextOffset);
    for (int bit = 0; bit < file.limit() * 8; bit++) {
      ByteBuffer bad = ByteBuffer.allocate(file.limit()).put(file.duplicate()).flip();
      bad.put(bit / 8, (byte) (bad.get(bit / 8) ^ (1 << (bit % 8))));

      // when // then
      assertThat(isRefused(bad)).as("bit %d", bit).isTrue();
      assertThatThrownBy(() -> ProducerSnapshot.decode(bad, nextOffset + 1, LIMITS, 0))
          .isInstanceOf(IOException.class);
    }
  }

  private boolean isRefused(ByteBuffer file) {
    try {
      ProducerSnapshot.decode(file.duplicate(), nextOffset, LIMITS, 0);
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private static ProducerState sharing(ProducerMemory memory) {
    ProducerState state =
        new ProducerState(
            new LogLimits(
                new HotMemory(0), memory, Long.MAX_VALUE / 4_000_000, 1_000, 1 << 20, 1 << 20));
    state.setCounted(true);
    return state;
  }

  private void append(ProducerState to, long producer, int sequence, long nowNanos) {
    ByteBuffer batch = batch(producer, 0, sequence, 1);
    BatchHeader.setBaseOffset(batch, 0, nextOffset++);
    to.appended(batch, 0, nowNanos);
  }

  @Test
  void shouldForgetThoseSilentLongestOfAllPartitionsWhenTheNodeHasNoRoom() {
    // given
    long minute = 60_000_000_000L;
    int each = ProducerMemory.PRODUCER_BYTES + ProducerMemory.BATCH_BYTES;
    ProducerMemory memory = new ProducerMemory(10 * each);
    ProducerState quiet = sharing(memory);
    ProducerState busy = sharing(memory);
    append(quiet, 1, 0, 0);
    append(quiet, 2, 0, minute);
    append(busy, 3, 0, 0);

    // when
    for (int i = 0; i < 7; i++) {
      append(busy, 10 + i, 0, 2 * minute);
    }
    quiet.expire(2 * minute);
    busy.expire(2 * minute);

    // then
    assertThat(quiet.active()).extracting(ActiveProducer::producerId).containsExactly(2L);
    assertThat(busy.active()).extracting(ActiveProducer::producerId).doesNotContain(3L).hasSize(7);
    assertThat(memory.bytes()).isEqualTo(8L * each);
  }

  @Test
  void shouldStayWithinTheNodesMemoryWhenAllComeAtOnce() {
    // given
    int each = ProducerMemory.PRODUCER_BYTES + ProducerMemory.BATCH_BYTES;
    ProducerMemory memory = new ProducerMemory(10 * each);
    ProducerState all = sharing(memory);

    // when
    for (int i = 0; i < 100; i++) {
      append(all, i, 0, 0);
    }

    // then
    assertThat(memory.bytes()).isLessThanOrEqualTo(10L * each);
    assertThat(all.active()).extracting(ActiveProducer::producerId).contains(99L).hasSize(10);
  }

  @Test
  void shouldCountWhatAnOpenLogRemembersAndNothingElse() {
    // given
    ProducerMemory memory = new ProducerMemory(1 << 20);
    ProducerState counted = sharing(memory);
    for (int sequence = 0; sequence < 7; sequence++) {
      append(counted, 1, sequence, 0);
    }
    long full = memory.bytes();

    // when
    counted.setCounted(false);
    append(counted, 2, 0, 0);

    // then
    assertThat(full).isEqualTo(ProducerMemory.PRODUCER_BYTES + 5 * ProducerMemory.BATCH_BYTES);
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void shouldEvictNoServiceForPagesAndRefuseTheRetryOfAnEvictedPage() throws IOException {
    // given
    long page = TicketProducerIds.of(1_800_000_000_000L, 0);
    append(1, 0, 0, 1);

    // when
    for (int i = 0; i < 10; i++) {
      append(page + i, 0, 0, 1);
    }
    ProducerState restored =
        ProducerSnapshot.decode(ProducerSnapshot.encode(state, nextOffset), nextOffset, LIMITS, 0);

    // then
    for (ProducerState each : List.of(state, restored)) {
      assertThat(each.active()).hasSize(4);
      assertThat(each.check(batch(1, 0, 1, 1), 0, 0)).isNull();
      assertThat(each.check(batch(page + 6, 0, 0, 1), 0, 0)).isInstanceOf(Refused.class);
      assertThat(each.check(batch(page + 7, 0, 0, 1), 0, 0)).isEqualTo(new Duplicate(8, 8, -1));
      assertThat(each.check(batch(page + 10, 0, 0, 1), 0, 0)).isNull();
      each.expire(2_000_000_000L);
      assertThat(each.check(batch(page + 9, 0, 0, 1), 0, 2_000_000_000L))
          .isInstanceOf(Refused.class);
    }
  }
}
