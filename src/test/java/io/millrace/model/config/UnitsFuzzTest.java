package io.millrace.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;

class UnitsFuzzTest {
  @FuzzTest
  void shouldGiveANumberOrTheTextItself(byte[] input) {
    String text = new String(input, StandardCharsets.UTF_8);
    for (String name : List.of("retention.ms", "offsets.retention.minutes", "retention.bytes")) {
      assertThat(Units.toNumber(name, text))
          .matches(result -> result.equals(text) || result.matches("[0-9]+"));
    }
  }
}
