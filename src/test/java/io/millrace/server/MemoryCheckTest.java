package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MemoryCheckTest {
  @Test
  void shouldWarnOnlyOfAContainerBelowTheMinimum() {
    // when // then
    assertThat(MemoryCheck.warning(256L << 20))
        .get()
        .asString()
        .contains("has 256 MB", "needs 512 MB");
    assertThat(MemoryCheck.warning(512_000_000)).isEmpty();
  }
}
