package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchRewriterTest {
  @ParameterizedTest
  @CsvSource({"none, 1", "none, 199", "gzip, 70"})
  void shouldGiveTheRestOfABatchWithItsOffsetsAndSequences(String codec, int skipped) {
    // given
    SimpleRecord[] records =
        IntStream.range(0, 200)
            .mapToObj(i -> new SimpleRecord(1_000L * i, new byte[] {(byte) i}, new byte[i]))
            .toArray(SimpleRecord[]::new);
    ByteBuffer batch =
        MemoryRecords.withIdempotentRecords(
                50, Compression.of(codec).build(), 7, (short) 1, 10, 3, records)
            .buffer();

    // when
    var rest = MemoryRecords.readableRecords(BatchRewriter.from(batch, 50 + skipped)).firstBatch();

    // then
    rest.ensureValid();
    assertThat(rest.baseOffset()).isEqualTo(50 + skipped);
    assertThat(rest.lastOffset()).isEqualTo(249);
    int index = skipped;
    for (var record : rest) {
      assertThat(new SimpleRecord(record)).isEqualTo(records[index]);
      assertThat(record.offset()).isEqualTo(50 + index);
      assertThat(record.sequence()).isEqualTo(10 + index++);
    }
    assertThat(index).isEqualTo(200);
  }
}
