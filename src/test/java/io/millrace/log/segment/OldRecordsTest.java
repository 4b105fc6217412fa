package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.record.RecordSlice;
import io.millrace.testing.FileReads;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes that reads of an active segment take from disk. */
class OldRecordsTest {
  private static final int BATCH_BYTES = 100_000;

  @TempDir private Path folder;
  private final ManualTime time = new ManualTime();
  private SegmentedLog log;

  @BeforeEach
  void fill() {
    log = Logs.at(folder, time).with(Logs.allCold()).open();
    for (int i = 0; i < 50; i++) {
      time.advanceMs(1);
      log.append(
          Batches.idempotent(time.wallClockMs(), 9, (short) 0, i, "x".repeat(BATCH_BYTES)), 0);
    }
  }

  @AfterEach
  void close() {
    Batches.run(log.close());
  }

  @Test
  void shouldFindATimestampByIndexEntriesThatAreStillBuffered() throws IOException {
    try (FileReads reads = new FileReads()) {
      // when
      long offset = log.offsetForTimestamp(time.wallClockMs()).run().orElseThrow().offset();

      // then
      assertThat(offset).isEqualTo(49);
      assertThat(reads.bytesBelow(folder)).isBetween(1L, 3L * BATCH_BYTES);
    }
  }

  @Test
  void shouldReturnMoreThanAMebibyteAndVerifyNoOtherBatch() throws IOException {
    try (FileReads reads = new FileReads()) {
      // when
      ReadOutcome outcome = ((ReadOutcome.Cold) log.read(10, 3_050_000, 50)).task().run();

      // then
      RecordSlice slice = ((ReadOutcome.Batches) outcome).slice();
      slice.release();
      assertThat(slice.nextOffset()).isEqualTo(40);
      assertThat(reads.bytesBelow(folder) - slice.sizeBytes()).isBetween(0L, 5_000L);
    }
  }
}
