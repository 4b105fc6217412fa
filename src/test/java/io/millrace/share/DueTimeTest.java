package io.millrace.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.share.DueTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DueTimeTest {
  private static long parse(String text) {
    return DueTime.parseMs(StandardCharsets.UTF_8.encode(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1893456000000",
        "2030-01-01T00:00:00Z",
        "2030-01-01T01:00+01:00[Europe/Berlin]",
        "2030-01-01T00:00Z[UTC]",
        "2030-01-01T01:00:00.000+0100",
        "2030-01-01 01:00:00+01",
        "2029-12-31 20:30:00 -0330"
      })
  void shouldReadTimesWithAnOffset(String text) {
    assertThat(parse(text)).isEqualTo(1_893_456_000_000L);
  }

  @Test
  void shouldRefuseSecondsAndLocalTimes() {
    assertThat(
            List.of(
                parse("1893456000"),
                parse("2030-01-01 00:00:00"),
                DueTime.parseMs(ByteBuffer.allocate(8).putLong(0, 1_893_456_000))))
        .containsOnly(DueTime.INVALID);
    assertThat(parse("0")).isZero();
  }
}
