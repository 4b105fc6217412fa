package io.millrace.cli.records;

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

  @ParameterizedTest
  @CsvSource({
    "deleted, -1, topic t was deleted; partition 0 was read up to offset 10",
    "truncation, 4, t-0 goes back from offset 10 to 4 (truncation)",
    "reset, 12, t-0 is skipped from offset 10 to 12 (reset)"
  })
  void shouldDescribeAGapThatIsNoRangeOfRemovedRecords(String cause, long toOffset, String shown) {
    assertThat(ConsumeCommand.describe(new ConsumerGap("t", 0, 10, toOffset, cause)))
        .isEqualTo(shown);
  }
}
