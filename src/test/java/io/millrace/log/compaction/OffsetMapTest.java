package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.keys.KeyDigest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OffsetMapTest {
  private static final int SEED = 7;

  @Test
  void shouldAnswerAsAMapDoes() {
    // given
    Random random = new Random(SEED);
    OffsetMap map = mapOf(1 << 20, 10_000);
    Map<String, Long> model = new HashMap<>();
    // when
    for (long offset = 0; offset < 30_000; offset++) {
      String key = "key-" + random.nextInt(8_000);
      assertThat(map.put(bytes(key), offset)).isTrue();
      model.put(key, offset);
    }
    // then
    model.forEach((key, offset) -> assertThat(map.get(bytes(key))).as(key).isEqualTo(offset));
    assertThat(map.get(bytes("another"))).isEqualTo(OffsetMap.NONE);
    assertThat(map.entries()).isEqualTo(model.size());
  }

  @Test
  void shouldRefuseANewKeyWhenItIsFullAndStillTakeAKnownOne() {
    // given
    OffsetMap map = mapOf(100 * OffsetMap.ENTRY_BYTES, 1_000);
    long offset = 0;
    while (map.put(bytes("key-" + offset), offset)) {
      offset++;
    }
    // when
    boolean known = map.put(bytes("key-0"), 1_000);
    // then
    assertThat(offset).isEqualTo(75);
    assertThat(known).isTrue();
    assertThat(map.get(bytes("key-0"))).isEqualTo(1_000);
    assertThat(map.get(bytes("key-" + offset))).isEqualTo(OffsetMap.NONE);
    assertThat(map.utilization()).isEqualTo(1.0);
  }

  @Test
  void shouldHaveRoomForAllKeysThatThereCanBe() {
    // given
    OffsetMap map = mapOf(1 << 20, 1_000);
    // when
    for (int offset = 0; offset < 1_000; offset++) {
      assertThat(map.put(bytes("key-" + offset), offset)).isTrue();
    }
    // then
    assertThat(map.utilization()).isGreaterThan(0.9);
  }

  @Test
  void shouldStaySmallForManyRecordsOfFewKeys() {
    // given
    OffsetMap map = mapOf(64 << 20, 1_000_000_000);
    // when
    for (int offset = 0; offset < 100_000; offset++) {
      map.put(bytes("key-" + offset % 1_000), offset);
    }
    // then
    assertThat(map.sizeBytes()).isLessThanOrEqualTo(1 << 20);
  }

  @Test
  void shouldGrowToItsLimitAndKeepEveryKey() {
    // given
    long maxBytes = 5_000_000;
    OffsetMap map = mapOf(maxBytes, 1_000_000_000);
    // when
    int keys = 0;
    while (map.put(bytes("key-" + keys), keys)) {
      keys++;
    }
    // then
    assertThat(map.sizeBytes()).isLessThanOrEqualTo(maxBytes);
    assertThat(maxBytes / keys).isEqualTo(32);
    assertThat(map.utilization()).isBetween(0.95, 1.0);
    assertThat(IntStream.range(0, keys).filter(key -> map.get(bytes("key-" + key)) != key))
        .isEmpty();
  }

  private static OffsetMap mapOf(long maxBytes, long maxKeys) {
    return new OffsetMap(maxBytes, maxKeys, new KeyDigest(1, 2));
  }

  private static ByteBuffer bytes(String key) {
    return ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
  }
}
