package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTripsTest {
  private static final long MS = 1_000_000;

  @ParameterizedTest
  @CsvSource({"true, false", "false, true"})
  void shouldTakeASlowerDiskForUsualButNotABacklog(boolean areAlone, boolean isLate) {
    // given
    RoundTrips trips = new RoundTrips();
    trips.add(MS, true);

    // when
    for (int i = 0; i < 100; i++) {
      trips.add(10 * MS, areAlone);
    }

    // then
    assertThat(trips.isLate(10 * MS)).isEqualTo(isLate);
  }
}
