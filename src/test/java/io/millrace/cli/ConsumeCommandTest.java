package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ConsumerGap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsumeCommandTest {
  @ParameterizedTest
  @CsvSource({"compaction, ''", "retention, ' (retention)'"})
  void shouldNameTheCauseOfAGapOnlyIfItIsKnown(String cause, String shown) {
    assertThat(ConsumeCommand.describe(new ConsumerGap("t", 0, 1, 2, cause)))
        .isEqualTo("t-0 has no records from offset 1 to 2 any more" + shown);
  }
}
