package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.log.ReadOutcome;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.LogRecord;
import io.millrace.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a leader makes of batches whose header and records do not agree. */
class RecordValidationTest {
  private static final long MONTH_MS = TimeUnit.DAYS.toMillis(30);

  @TempDir Path temporary;
  private final ManualTime time = new ManualTime();
  private Logs logs;
  private long now;

  @BeforeEach
  void chooseDirectory() {
    logs = Logs.at(temporary.resolve("flights-3"), time);
    now = time.wallClockMs();
  }

  /** One record for each time, and a header that says something else. */
  private static ByteBuffer batch(CompressionType compression, long newestInHeader, long... times) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 128);
    for (long timestampMs : times) {
      builder.append(timestampMs, null, "v".getBytes(StandardCharsets.UTF_8), List.of());
    }
    ByteBuffer batch = builder.build();
    BatchHeader.setMaxTimestamp(batch, 0, newestInHeader);
    return batch;
  }

  private static ByteBuffer stored(SegmentedLog log) {
    return Batches.bytesOf(((ReadOutcome.Batches) log.read(0, 1, Long.MAX_VALUE)).slice());
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void shouldKeepFreshRecordsWhoseBatchSaysThatAllAreOld(CompressionType compression) {
    // given
    SegmentedLog log = logs.open();
    long old = now - MONTH_MS;

    // when
    log.append(batch(compression, old, old, now - 5, now - 7), 0);

    // then
    ByteBuffer batch = stored(log);
    BatchHeader.requireValid(batch, 0);
    assertThat(BatchHeader.maxTimestampMs(batch, 0)).isEqualTo(now - 5);
    assertThat(Batches.run(log.offsetForTimestamp(now - 6)))
        .contains(new TimestampOffset(now - 5, 1, 0));
    Batches.flush(log);
    Batches.run(log.enforceRetention(now, log.endOffset()));
    assertThat(log.startOffset()).isZero();
  }

  @Test
  void shouldDeleteAndFindRecordsWhoseBatchSaysNoNewestTime() {
    // given
    SegmentedLog log = logs.with("retention.ms", "1000").open();

    // when
    log.append(batch(CompressionType.NONE, -1, now, now + 1), 0);

    // then
    assertThat(Batches.run(log.offsetForTimestamp(now + 1)))
        .contains(new TimestampOffset(now + 1, 1, 0));
    Batches.flush(log);
    time.advanceMs(1002);
    retain(log);
    assertThat(log.startOffset()).isEqualTo(2);
  }

  @Test
  void shouldNotKeepOldRecordsForATimeThatNoneOfThemHas() {
    // given
    SegmentedLog log = logs.open();

    // when
    AppendOutcome outcome = log.append(batch(CompressionType.NONE, now + MONTH_MS, now, now), 0);

    // then
    assertThat(outcome).isInstanceOf(Appended.class);
    assertThat(BatchHeader.maxTimestampMs(stored(log), 0)).isEqualTo(now);
  }

  @Test
  void shouldHoldRecordsToTheTopicsBoundsThatTheHeaderHides() {
    // given
    SegmentedLog log = logs.with("message.timestamp.before.max.ms", "60000").open();

    // when
    AppendOutcome outcome = log.append(batch(CompressionType.NONE, -1, now, now - 60_001), 0);

    // then
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> {
              assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_TIMESTAMP);
              assertThat(refused.reason())
                  .startsWith("record 1 ")
                  .contains(
                      "60001 ms before",
                      "shows " + Instant.ofEpochMilli(now),
                      "or the broker's may be wrong");
            });
  }

  /** Two records whose producer gave no time. */
  private static ByteBuffer timeless(CompressionType compression) {
    ByteBuffer batch = batch(compression, 0, 0, 0);
    batch.putLong(27, -1); // The first timestamp, from which the others count.
    BatchHeader.setMaxTimestamp(batch, 0, -1);
    return batch;
  }

  @Test
  void shouldDeleteRecordsWithoutATimeByTheAgeOfTheirFile() throws IOException {
    // given
    SegmentedLog log = logs.with("retention.ms", "1000").open();
    assertThat(log.append(timeless(CompressionType.NONE), 0)).isInstanceOf(Appended.class);
    assertThat(BatchHeader.maxTimestampMs(stored(log), 0)).isEqualTo(-1);
    Batches.flush(log);
    Path file = temporary.resolve("flights-3").resolve("00000000000000000000.log");

    // when
    Files.setLastModifiedTime(file, FileTime.fromMillis(now - 1000));
    retain(log);

    // then
    assertThat(log.startOffset()).isZero();
    Files.setLastModifiedTime(file, FileTime.fromMillis(now - 1001));
    retain(log);
    assertThat(log.startOffset()).isEqualTo(2);
  }

  /** The first pass may only begin another segment. */
  private void retain(SegmentedLog log) {
    for (int pass = 0; pass < 2; pass++) {
      Batches.run(log.enforceRetention(time.wallClockMs(), log.endOffset()));
      Batches.flush(log);
    }
  }

  @Test
  void shouldRefuseRecordsThatJavaClientsCannotDecompress() {
    // given
    SegmentedLog log = logs.open();
    ByteBuffer linkedBlocks = batch(CompressionType.LZ4, now, now, now);
    linkedBlocks.putShort(65, (short) 0x4040).put(67, (byte) 0xc0);
    BatchHeader.updateCrc(linkedBlocks, 0);

    // when
    AppendOutcome outcome = log.append(linkedBlocks, 0);

    // then
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> {
              assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_RECORD);
              assertThat(refused.reason()).endsWith(": Dependent block stream is unsupported");
            });
    assertThat(log.endOffset()).isZero();
  }

  @Test
  void shouldStoreRecordsWithoutATimeInTheTopicsCompression() {
    // given
    SegmentedLog log = logs.with("compression.type", "zstd").open();

    // when
    AppendOutcome outcome = log.append(timeless(CompressionType.LZ4), 0);

    // then
    assertThat(outcome).isInstanceOf(Appended.class);
    assertThat(BatchHeader.compressionId(stored(log), 0)).isEqualTo(CompressionType.ZSTD.id());
    assertThat(Batches.recordsIn(stored(log)))
        .extracting(LogRecord::timestampMs)
        .containsExactly(-1L, -1L);
  }
}
