package io.millrace.model.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PermitsTest {
  private final List<Integer> started = new ArrayList<>();

  @Test
  void shouldStartWaitingWorkInOrderAsPermitsAreReleased() {
    // given
    Permits permits = new Permits(2);
    IntStream.range(0, 5).forEach(i -> permits.acquire(() -> started.add(i)));
    assertThat(started).containsExactly(0, 1);

    // when
    permits.release(2);

    // then
    assertThat(started).containsExactly(0, 1, 2, 3);
    assertThat(permits.waiting()).isOne();
    assertThat(permits.tryAcquire()).isFalse();
  }

  @Test
  void shouldRunALongQueueOfWorkThatEndsAtOnceWithoutRecursion() {
    // given
    Permits permits = new Permits(1);
    assertThat(permits.tryAcquire()).isTrue();
    for (int i = 0; i < 100_000; i++) {
      permits.acquire(permits::release);
    }

    // when
    permits.release();

    // then
    assertThat(permits.waiting()).isZero();
    assertThat(permits.tryAcquire()).isTrue();
  }

  @Test
  void shouldStartLaterWorkAfterWorkThatHasThrown() {
    // given
    Permits permits = new Permits(2);
    assertThatThrownBy(() -> permits.acquire(() -> List.of().get(0)))
        .isInstanceOf(IndexOutOfBoundsException.class);

    // when
    permits.acquire(() -> started.add(1));

    // then
    assertThat(started).containsExactly(1);
  }

  @Test
  void shouldLimitTheRunningAndTheWaitingWorkOfEachKeyAlone() {
    // given
    Permits.PerKey<String> permits = new Permits.PerKey<>(1);
    permits.acquire("a", 1, () -> started.add(0));
    permits.acquire("a", 1, () -> started.add(1));

    // when
    boolean isQueued = permits.acquire("a", 1, () -> started.add(2));
    permits.acquire("b", 1, () -> started.add(3));
    permits.release("a");

    // then
    assertThat(isQueued).isFalse();
    assertThat(started).containsExactly(0, 3, 1);
  }
}
