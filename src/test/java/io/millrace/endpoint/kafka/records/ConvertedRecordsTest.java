package io.millrace.endpoint.kafka.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.model.ErrorCode;
import io.millrace.model.RecordConverter;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordSlice;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConvertedRecordsTest {
  /** Turns the value into the key of a tombstone, and leaves out "x". */
  private static final RecordConverter CONVERTER =
      (key, value) ->
          value.get(value.position()) == 'x' ? null : new RecordConverter.Converted(value, null);

  private final ByteBuffer log = ByteBuffer.allocate(4_096);
  private long endOffset = 10;

  private void append(CompressionType compression, String... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(compression, 100);
    for (String value : values) {
      builder.append(1_000L + builder.recordCount(), null, value.getBytes(UTF_8), List.of());
    }
    append(builder.build());
  }

  private void append(ByteBuffer batch) {
    BatchHeader.setBaseOffset(batch, 0, endOffset);
    endOffset = BatchHeader.nextOffset(batch, 0);
    log.put(batch);
  }

  private ReadResult converted() {
    BufferSlice slice = BufferSlice.of(log.flip());
    ReadResult result =
        ConvertedRecords.of(
            new ReadResult(ErrorCode.NONE, "", Optional.of(slice), endOffset, 0, 1), CONVERTER);
    assertThat(slice.references()).isZero();
    return result;
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void shouldKeepOffsetsTimestampsAndMarkers(CompressionType compression) throws IOException {
    // given
    append(compression, "a", "x", "b", "x");
    append(compression, "x");
    append(new TransactionMarker(9, (short) 1, true, 0).toBatch(2_000));

    // when
    RecordSlice slice = converted().slice().orElseThrow();

    // then
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.readFully(bytes, 0);
    slice.release();
    MemoryRecords records = MemoryRecords.readableRecords(bytes.flip());
    assertThat(records.batches())
        .extracting(
            RecordBatch::isValid,
            RecordBatch::nextOffset,
            RecordBatch::countOrNull,
            RecordBatch::isControlBatch)
        .containsExactly(
            tuple(true, 14L, 2, false), tuple(true, 15L, 0, false), tuple(true, 16L, 1, true));
    assertThat(records.firstBatch())
        .extracting(
            Record::offset,
            Record::timestamp,
            record -> UTF_8.decode(record.key()).toString(),
            Record::hasValue)
        .containsExactly(tuple(10L, 1_000L, "a", false), tuple(12L, 1_002L, "b", false));
  }

  @Test
  void shouldNotGiveADamagedBatchANewChecksum() {
    // given
    append(CompressionType.NONE, "a");
    log.put(log.position() - 2, (byte) 'b');

    // when // then
    assertThat(converted().error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
  }
}
