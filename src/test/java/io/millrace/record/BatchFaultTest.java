package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class BatchFaultTest {
  private final ByteBuffer batch = BrokenCodec.batch("a=" + "x".repeat(2_000));

  private BatchFault fault(long budgetBytes) {
    return BatchFault.of(
        catchThrowableOfType(
            StreamException.class,
            () -> {
              try (RecordReader reader = RecordReader.of(batch, 0, budgetBytes)) {
                reader.advance();
              }
            }));
  }

  @Test
  void shouldBlameACodecThatFailsOnTheSampleToo() {
    // when // then
    BrokenCodec.suddenly(() -> assertThat(fault(1 << 20)).isEqualTo(BatchFault.CODEC_UNAVAILABLE));
  }

  @Test
  void shouldBlameTheBatchIfItsCodecWorks() {
    // given: a block of the reserved type
    batch.put(BatchHeader.SIZE_BYTES + 6, (byte) -1);
    // when // then
    assertThat(fault(1 << 20)).isEqualTo(BatchFault.DAMAGED);
  }

  @Test
  void shouldNotTakeALargeBatchForDamaged() {
    // when // then
    assertThat(fault(1_024)).isEqualTo(BatchFault.TOO_LARGE);
  }
}
