package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Admission;
import io.millrace.bus.request.FetchRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.partition.TestBatches;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueReadCacheTest {
  private static final int EPOCH = 3;

  private final Admission memory = new Admission(Integer.MAX_VALUE, 1);
  private final QueueReadCache cache = new QueueReadCache(memory);

  @Test
  void shouldServeABatchUntilItsLastRecordIsTaken() throws IOException {
    // given
    cache.keep(from(0), 99, hundredRecords()).releaseRecords();
    cache.onTaken(89);
    cache.find(from(90), EPOCH).releaseRecords(); // This fetch has no room for them.

    // when
    ReadResult last = cache.find(from(90), EPOCH);
    cache.onTaken(99);

    // then
    assertThat(last.slice().orElseThrow().nextOffset()).isEqualTo(100);
    assertThat(cache.find(from(90), EPOCH)).isNull();
    assertThat(memory.bytes()).as("while a delivery holds it").isPositive();
    last.releaseRecords();
    cache.onUpkeepTick();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void shouldNotServeAnotherLeaderEpochOrIsolation() throws IOException {
    // when
    cache.keep(from(0), 9, hundredRecords());

    // then
    assertThat(cache.find(from(10), EPOCH + 1)).isNull();
    assertThat(
            cache.find(
                new FetchRequest.Entry(from(0).partition(), 10, -1, 1, Isolation.COMMITTED), EPOCH))
        .isNull();
    assertThat(cache.find(from(10), EPOCH)).isNotNull();
  }

  @Test
  void shouldPassReadsThroughUntilAnIdleQueueFreesTheMemory() throws IOException {
    // given
    QueueReadCache other = new QueueReadCache(memory);
    cache.keep(from(0), 9, hundredRecords()).releaseRecords();
    ReadResult read = hundredRecords();
    assertThat(other.keep(from(0), 9, read)).isSameAs(read);

    // when
    for (int tick = 0; tick < 30; tick++) {
      cache.onUpkeepTick();
    }

    // then
    assertThat(other.keep(from(0), 9, read)).isNotSameAs(read);
  }

  private static FetchRequest.Entry from(long offset) {
    return new FetchRequest.Entry(new PartitionId(new TopicId(1, 1), 0), offset, -1, 1);
  }

  private static ReadResult hundredRecords() {
    return new ReadResult(
        ErrorCode.NONE, "", Optional.of(BufferSlice.of(TestBatches.of(100))), 100, 0, EPOCH);
  }
}
