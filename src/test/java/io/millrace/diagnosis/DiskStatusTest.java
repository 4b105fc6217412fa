package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskStatusTest {
  @ParameterizedTest
  @CsvSource({"500, 25, 1, 0", "500, 4, 1, 1", "4000, 390, 3500, 1", "10, 2, 8, 0"})
  void shouldReportADiskOnlyIfLittleIsFreeForItsRecords(
      long totalGib, long freeGib, long recordsGib, int problems) {
    // given
    DiskStatus disk =
        new DiskStatus(
            "/data",
            totalGib << 30,
            freeGib << 30,
            Map.of(new TopicName("orders"), recordsGib << 30),
            Map.of());

    // when // then
    assertThat(disk.problems(new NodeId(1))).hasSize(problems);
  }
}
