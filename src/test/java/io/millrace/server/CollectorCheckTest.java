package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectorCheckTest {
  @ParameterizedTest
  @CsvSource({
    "8, MarkSweepCompact, true",
    "1, MarkSweepCompact, false",
    "8, G1 Old Generation, false"
  })
  void shouldWarnOnlyOfALargeSerialHeap(long heapGiB, String collector, boolean warns) {
    assertThat(CollectorCheck.warning(heapGiB << 30, List.of(collector)).isPresent())
        .isEqualTo(warns);
  }
}
