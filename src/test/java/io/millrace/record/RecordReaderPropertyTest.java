package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The reader's shortcut for arrays, compared with its way for all other buffers. */
class RecordReaderPropertyTest {
  private static final int[] SIZES = {-1, -1, 0, 0, 1, 2, 3, 57, 63, 64, 8_191, 8_192};
  private static final int[] TIMES = {0, 0, 1, -1, 63, 64, -64, -65, 8_191, 8_192, -8_193};
  private static final byte[] DAMAGE = {0, 1, 2, 3, 127, -128, -1};

  @Property(tries = 100)
  void shouldReadAndRefuseTheSameWithAndWithoutAnArray(@ForAll long seed) {
    ByteBuffer batch = batch(new Random(seed));

    assertSameOutcome(batch);
    for (int at = BatchHeader.SIZE_BYTES; at < Math.min(batch.limit(), 200); at++) {
      byte whole = batch.get(at);
      for (byte damaged : DAMAGE) {
        assertSameOutcome(batch.put(at, damaged));
      }
      batch.put(at, whole);
    }
  }

  /** A read-only buffer hides its array. */
  private static void assertSameOutcome(ByteBuffer batch) {
    assertThat(outcome(batch)).isEqualTo(outcome(batch.asReadOnlyBuffer()));
  }

  private static List<Object> outcome(ByteBuffer batch) {
    List<Object> seen = new ArrayList<>();
    try (RecordReader reader = RecordReader.of(batch, 0, 0)) {
      while (reader.advance()) {
        seen.add(List.of(LogRecord.of(reader), reader.body(), reader.bodyAfterTimestamp()));
      }
    } catch (StreamException e) {
      seen.add(e.getMessage());
    }
    return seen;
  }

  /** A batch in the middle of its array. */
  private static ByteBuffer batch(Random random) {
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      long offset = 0;
      for (int left = random.nextInt(1, 6); left > 0; left--) {
        offset += random.nextBoolean() ? 1 : 63;
        builder.appendAt(
            offset,
            10_000 + TIMES[random.nextInt(TIMES.length)],
            field(random),
            field(random),
            random.nextInt(5) == 0 ? List.of(new RecordHeader("h", field(random))) : List.of());
      }
      ByteBuffer built = builder.build();
      return ByteBuffer.allocate(built.limit() + 80).slice(7, built.limit()).put(built).flip();
    }
  }

  private static ByteBuffer field(Random random) {
    int size = SIZES[random.nextInt(SIZES.length)];
    byte[] bytes = new byte[Math.max(0, size)];
    random.nextBytes(bytes);
    return size < 0 ? null : ByteBuffer.wrap(bytes);
  }
}
