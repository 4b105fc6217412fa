package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.admin.PartitionExtent.Span;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionExtentTest {
  /** A thousand records of ten bytes, of which 600 to 799 are in both places. */
  private static final PartitionExtent TIERED =
      new PartitionExtent(0, new Span(600, 1_000, 4_000), new Span(0, 800, 8_000));

  @ParameterizedTest
  @CsvSource({
    "10000, 0, 0, 0",
    "9000, 100, 0, 1000",
    "3000, 700, 1000, 7000",
    "0, 1000, 4000, 8000"
  })
  void shouldCountUploadedRecordsOnceAgainstALimit(
      long maxBytes, long records, long localBytes, long storedBytes) {
    // when
    long start = TIERED.firstWithin(maxBytes);

    // then
    assertThat(TIERED.recordsBefore(start)).isEqualTo(records);
    assertThat(TIERED.local().bytesBefore(start)).isEqualTo(localBytes);
    assertThat(TIERED.stored().bytesBefore(start)).isEqualTo(storedBytes);
  }
}
