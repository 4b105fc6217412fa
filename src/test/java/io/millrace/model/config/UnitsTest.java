package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {
  @ParameterizedTest
  @CsvSource({
    "retention.ms,7d,604800000",
    "retention.ms,1h30m,5400000",
    "retention.ms,1.5s,1500",
    "retention.ms,250ms,250",
    "retention.ms,-1,-1",
    "retention.bytes,10GiB,10737418240",
    "retention.bytes,10Gi,10737418240",
    "retention.bytes,10 GB,10000000000",
    "segment.bytes,1.5mib,1572864"
  })
  void shouldStoreANumber(String name, String typed, String stored) {
    assertThat(TopicSettings.of(Map.of(name, typed)).given()).isEqualTo(Map.of(name, stored));
    assertThat(TopicSettings.of(Map.of()).effective(Map.of(name, typed)))
        .isEqualTo(Map.of(name, stored));
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms,1M",
    "retention.ms,1GiB",
    "retention.ms,0.5ms",
    "retention.ms,-1d",
    "retention.ms,1h30",
    "retention.ms,9999999999999w",
    "retention.bytes,7d",
    "retention.bytes,10m",
    "max.message.bytes,4GiB",
    "min.insync.replicas,1s"
  })
  void shouldRefuseWhatIsAmbiguousOrDoesNotFit(String name, String typed) {
    assertThatThrownBy(() -> TopicSettings.of(Map.of(name, typed)))
        .hasMessageContaining("%s is '%s'", name, typed);
  }

  @ParameterizedTest
  @CsvSource({
    "offsets.retention.minutes,7d,10080",
    "offsets.retention.minutes,90s,90s",
    "log.retention.hours,2w,336",
    "producer_byte_rate,1MiB,1048576",
    "buffer.memory,1kB,1000",
    "group.max.size,1kB,1kB"
  })
  void shouldConvertToTheUnitOfTheName(String name, String typed, String number) {
    assertThat(Units.toNumber(name, typed)).isEqualTo(number);
  }
}
