package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.log.NioDisk;
import io.millrace.model.Metrics;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.MemoryPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeCompactionTest {
  private final ManualTime time = new ManualTime();
  private final NodeCompaction node =
      new NodeCompaction(BrokerSettings.of(Map.of()), Metrics.NONE, () -> 17);

  @Test
  void shouldNotLetAShardThatAlwaysHasWorkShutOutAnother(@TempDir Path one, @TempDir Path two)
      throws IOException {
    // given
    KeyedLog written =
        new KeyedLog(new NioDisk(), one, time, Map.of("min.cleanable.dirty.ratio", "0"));
    Compactor busy = shardOf(written);
    Compactor other = shardOf(new KeyedLog(new NioDisk(), two, time, Map.of()));
    boolean hadTurn = false;

    // when
    for (int step = 0; step < 30 && !hadTurn; step++) {
      written.append("a=" + step);
      written.roll();
      boolean isDue = busy.due(time.monotonicNanos()).isPresent();
      hadTurn = other.due(time.monotonicNanos()).isPresent();
      if (isDue) {
        busy.done(busy.step().run(), time.monotonicNanos());
      }
      time.advanceMs(100);
    }

    // then
    assertThat(hadTurn).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"128, 32", "256, 32", "1024, 185", "6144, 1209"})
  void shouldSizeTheMapByTheHeap(long heapMib, long mapMib) {
    assertThat(
            NodeCompaction.mapBytes(
                    BrokerSettings.of(Map.of()),
                    new MemoryPlan(BrokerSettings.of(Map.of()), heapMib << 20, 0))
                >> 20)
        .isEqualTo(mapMib);
  }

  @Test
  void shouldShareAGivenMapSizeAmongTheThreadsWhateverTheHeap() {
    // given
    SettingValues given =
        BrokerSettings.of(
            Map.of("log.cleaner.dedupe.buffer.size", "33554432", "log.cleaner.threads", "2"));
    // when / then
    assertThat(NodeCompaction.mapBytes(given, new MemoryPlan(given, 8L << 30, 0)))
        .isEqualTo(16 << 20);
  }

  private Compactor shardOf(KeyedLog log) {
    log.append("a=1", "a=2");
    log.roll();
    Compactor shard =
        new Compactor(node, id -> Long.MAX_VALUE, id -> Long.MAX_VALUE, time.monotonicNanos());
    shard.add(CompactionDriver.ID, log.log().compactable());
    return shard;
  }
}
