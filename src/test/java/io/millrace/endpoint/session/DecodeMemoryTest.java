package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DecodeMemoryTest {
  private static final int LARGE_BYTES = 8 << 20;

  private final DecodeMemory memory = new DecodeMemory(256 << 20);

  /** Whether another thread decodes such a message while this one decodes its own. */
  private boolean overlap(int ownBytes, int otherBytes) throws Exception {
    FutureTask<Boolean> other = new FutureTask<>(() -> memory.decode(otherBytes, () -> true));
    Thread thread = new Thread(other);
    boolean overlapped =
        memory.decode(
            ownBytes,
            () -> {
              thread.start();
              while (!other.isDone() && thread.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
              }
              return other.isDone();
            });
    return other.get() && overlapped;
  }

  @Test
  void shouldDecodeAtOnceOnlyWhatFitsTogether() throws Exception {
    // when / then
    assertThat(overlap(LARGE_BYTES, LARGE_BYTES)).isFalse();
    assertThat(overlap(LARGE_BYTES, 1_000)).isTrue();
    assertThat(overlap(1 << 20, 1 << 20)).isTrue();
  }

  @Test
  void shouldReleaseTheMemoryOfAMalformedMessage() {
    // when
    assertThatThrownBy(() -> memory.decode(LARGE_BYTES, () -> Integer.parseInt("x")))
        .isInstanceOf(NumberFormatException.class);

    // then
    assertThat(memory.<String>decode(LARGE_BYTES, () -> "next")).isEqualTo("next");
  }
}
