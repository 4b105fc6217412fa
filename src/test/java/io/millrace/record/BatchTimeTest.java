package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The time of a batch, by which the age of a lag is measured. */
class BatchTimeTest {
  private static OptionalLong timeOf(ByteBuffer batch) throws IOException {
    return BatchHeader.firstTimestampMs(BufferSlice.of(batch));
  }

  @Test
  void shouldBeThatOfARecordWhateverCompactionHasLeft() throws IOException {
    // given
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 100);
    builder.append(1_000, new byte[] {1}, new byte[] {1}, List.of());
    builder.append(2_000, new byte[] {1}, null, List.of());
    ByteBuffer written = builder.build();
    BitSet tombstone = new BitSet();
    tombstone.set(1);

    // when
    ByteBuffer withHorizon =
        BatchRewriter.keeping(written, 0, tombstone, OptionalLong.of(9_000), 1_000);
    ByteBuffer empty = BatchRewriter.withoutRecords(written, 0);

    // then
    assertThat(timeOf(written)).hasValue(1_000);
    assertThat(timeOf(withHorizon)).hasValue(2_000);
    assertThat(timeOf(empty)).isEmpty();
  }
}
