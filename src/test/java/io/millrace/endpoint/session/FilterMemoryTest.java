package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FilterMemoryTest {
  private static final int LIMIT = 100;

  private final FilterMemory memory = new FilterMemory(16 * LIMIT);
  private final FilterMemory.Share first = memory.newShare();
  private final FilterMemory.Share second = memory.newShare();

  @Test
  void shouldScanALargeBlockAlone() {
    assertThat(first.tryHoldForScan(2 * LIMIT)).isTrue();
    assertThat(second.tryHoldForScan(1)).isFalse();

    first.release();

    assertThat(second.tryHoldForScan(2 * LIMIT)).isTrue();
  }

  @Test
  void shouldLeaveHalfForScansWhileFetchesWait() {
    assertThat(first.tryHoldForScan(LIMIT)).isTrue();
    assertThat(first.tryHoldForFetch(LIMIT / 2)).isTrue();

    assertThat(second.tryHoldForFetch(1)).isFalse();
    assertThat(memory.newShare().tryHoldForScan(LIMIT / 2)).isTrue();
  }

  @Test
  void shouldNeverRefuseAReadThatHoldsNothing() {
    assertThat(first.tryHoldForScan(2 * LIMIT)).isTrue();

    assertThat(second.tryHoldForScan(0)).isTrue();
    assertThat(second.tryHoldForFetch(0)).isTrue();
  }
}
