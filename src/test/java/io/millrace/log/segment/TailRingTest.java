package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TailRingTest {
  private static final int CAPACITY = 1_000;

  @Test
  void shouldReadTheBytesOfItsFileOrNothing() {
    // given
    Random random = Seeds.random(1);
    TailRing ring = new TailRing(CAPACITY);
    byte[][] files = new byte[3][400_000];
    long[] newest = {TailRing.NONE, TailRing.NONE, TailRing.NONE};
    int[] ends = new int[files.length];
    int found = 0;
    for (byte[] file : files) {
      random.nextBytes(file);
    }

    for (int step = 0; step < 5_000; step++) {
      // when
      int to = random.nextInt(files.length);
      int size = 1 + random.nextInt(100);
      newest[to] = ring.add(newest[to], ends[to], ByteBuffer.wrap(files[to], ends[to], size));
      ends[to] += size;
      int of = random.nextInt(files.length);
      int from = Math.max(0, ends[of] - 1 - random.nextInt(500));
      int count = Math.min(ends[of] - from, 1 + random.nextInt(500));
      ByteBuffer target = ByteBuffer.allocate(3 + count).position(3);

      // then
      if (ring.read(newest[of], from, target)) {
        found++;
        assertThat(target).isEqualTo(ByteBuffer.wrap(files[of], from, count));
      }
    }
    assertThat(found).isBetween(1_500, 3_500);
  }

  @Test
  void shouldNotTakeABatchThatIsLargerThanItself() {
    // when // then
    assertThat(new TailRing(CAPACITY).add(TailRing.NONE, 0, ByteBuffer.allocate(CAPACITY)))
        .isEqualTo(TailRing.NONE);
  }
}
