package io.millrace.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GeneratedNamesTest {
  private static final String UUID = "0117c3de-4b1f-49aa-b2c1-93f0e1d2c3b4";
  private static final String HEX = "9f3c0a1b2d4e5f60718293a4b5c6d7e8";

  @ParameterizedTest
  @CsvSource({
    "TRANSACTIONAL_ID, judge-" + UUID + ", judge-*",
    "TRANSACTIONAL_ID, cafe-2-" + UUID + ", cafe-2-*",
    "TRANSACTIONAL_ID, streams-" + UUID + "-1, streams-*",
    "TRANSACTIONAL_ID, millrace-" + HEX + ", millrace-*",
    "TRANSACTIONAL_ID, " + HEX + ", *",
    "TRANSACTIONAL_ID, f3c0a1b2d4e5f6018293a4b5c6d7e8, *",
    "TRANSACTIONAL_ID, results-0-17, results-*",
    "TRANSACTIONAL_ID, job-7-0-17, job-7-*",
    "GROUP, anonymous." + UUID + ", anonymous.*",
    "TRANSACTIONAL_ID, billing-1,",
    "TRANSACTIONAL_ID, 1-2,",
    "TRANSACTIONAL_ID, decade,",
    "GROUP, report-2026-12,",
    "TOPIC, tenant-" + UUID + ","
  })
  void shouldWidenOnlyGeneratedNames(ResourceType type, String name, String expected) {
    assertThat(GeneratedNames.textOf(type, name).orElse(null)).isEqualTo(expected);
  }
}
