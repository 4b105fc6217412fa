package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeParserTest {
  private static final ZoneId HERE = ZoneId.of("Europe/Zurich");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-31T11:00:00Z",
        "2026-01-31T12:00:00+01:00",
        "2026-01-31T12:00",
        "2026-01-31 12:00:00",
        "2026-01-31T12:00:00.000"
      })
  void shouldReadATimeWithAndWithoutItsZone(String text) {
    assertThat(TimeParser.read(text, HERE)).contains(Instant.parse("2026-01-31T11:00:00Z"));
  }

  @Test
  void shouldReadADay() {
    assertThat(TimeParser.read("2026-07-01", HERE)).contains(Instant.parse("2026-06-30T22:00:00Z"));
    assertThat(TimeParser.read("yesterday", HERE)).isEmpty();
  }

  @Test
  void shouldAskForNoTimeThatMeansSomethingElse() {
    assertThat(TimeParser.timestampMs(Instant.parse("1969-12-31T23:59:59.999Z"))).isZero();
    assertThat(TimeParser.timestampMs(Instant.ofEpochMilli(5))).isEqualTo(5);
  }
}
