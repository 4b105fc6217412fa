package io.millrace.log.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.limit.StateMemory;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A table that grows, splits, shrinks and merges, against a plain map. */
class KeyTablePropertyTest {
  private final StateMemory memory = new StateMemory(1L << 30);
  private final Map<Long, Long> model = new HashMap<>();
  private final KeyDigest digest = new KeyDigest(1, 2);

  @Property(tries = 6)
  void shouldAnswerAsAMapDoesWithAtMost64BytesAKey(@ForAll long seed) {
    // given
    Random random = new Random(seed);
    KeyTable table = new KeyTable(TestKeyIndexes.of(0, memory));
    int keys = 60_000 + random.nextInt(40_000);
    long offset = 0;

    // when // then
    for (int percentPuts : new int[] {95, 50, 0, 80}) {
      for (int i = 0; i < keys; i++) {
        change(table, random.nextInt(keys), random.nextInt(100) < percentPuts ? offset++ : -1);
      }
      check(table, keys);
      if (percentPuts != 95) {
        long floor = offset - random.nextInt(keys);
        model.values().removeIf(each -> each < floor);
        while (!table.removeBelow(floor)) {
          change(table, random.nextInt(keys), offset++);
        }
        check(table, keys);
      }
    }
    table.clear();
    model.clear();
    assertThat(memory.usedBytes()).isZero();
  }

  /** Removes the key if the offset is negative. */
  private void change(KeyTable table, long key, long offset) {
    digest.of(ByteBuffer.allocate(Long.BYTES).putLong(0, key));
    if (offset < 0) {
      table.remove(digest.first(), digest.second());
      model.remove(key);
    } else if (table.put(digest.first(), digest.second(), offset)) {
      model.put(key, offset);
    } else {
      throw new AssertionError("no memory for key " + key);
    }
  }

  private void check(KeyTable table, int keys) {
    for (long key = 0; key < keys; key++) {
      digest.of(ByteBuffer.allocate(Long.BYTES).putLong(0, key));
      long found = table.get(digest.first(), digest.second());
      if (found != model.getOrDefault(key, DigestMap.NONE)) {
        throw new AssertionError("key " + key + " is at " + found + ", not " + model.get(key));
      }
    }
    assertThat(table.keys()).isEqualTo(model.size());
    assertThat(memory.bytes(StateMemory.Kind.KEYS))
        .isBetween(32L * model.size(), Math.max(512, 64L * model.size()));
  }
}
