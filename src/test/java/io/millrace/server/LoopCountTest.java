package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopCountTest {
  @ParameterizedTest
  @CsvSource({
    "0, 1, 247, 256, 1, processors",
    "0, 64, 8192, 8192, 32, one per two processors",
    "0, 128, 247, 256, 4, would allow 64",
    "0, 128, 8192, 64, 2, 64 MiB of direct",
    "0, 8, 24, 16, 1, enough for 1",
    "16, 2, 247, 256, 16, enough for 4"
  })
  void shouldFitProcessorsAndMemoryUnlessItIsSet(
      int given, int processors, long heapMib, long directMib, int count, String reason) {
    // when
    LoopCount loops = LoopCount.of(given, processors, heapMib << 20, directMib << 20);

    // then
    assertThat(loops.count()).isEqualTo(count);
    assertThat(loops.reason()).contains(reason);
  }
}
