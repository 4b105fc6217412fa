package io.millrace.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Disk;
import io.millrace.model.config.BrokerSettings;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrashLimitsTest {
  @ParameterizedTest
  @CsvSource({", 500, 75, 1, -65", "20, 500, 75, 1, 25", ", 500, 75, 420, 25", ", 25, 4, 1, 1"})
  void shouldCapOnlyTheDefaultPercentage(
      String percent, long totalGib, long freeGib, long logsGib, long lackingGib) {
    // given
    TrashLimits limits =
        TrashLimits.of(
            BrokerSettings.of(
                percent == null ? Map.of() : Map.of("log.trash.min.free.percent", percent)));

    // when
    long lacking =
        limits.lackingBytes(new Disk.Space(totalGib << 30, freeGib << 30), logsGib << 30);

    // then
    assertThat(lacking).isEqualTo(lackingGib << 30);
  }
}
