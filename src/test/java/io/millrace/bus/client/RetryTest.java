package io.millrace.bus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryTest {
  private final ArrayDeque<Promise<Void>> timers = new ArrayDeque<>();
  private long nowMs;
  private int attempts;
  private final Retry retry =
      new Retry(100, () -> nowMs * 1_000_000, delayMs -> Future.<Void>future(timers::add));

  @ParameterizedTest
  @CsvSource({
    "THROTTLED, 2, 201, 3, true",
    "THROTTLED, 2, 200, 2, false",
    "INVALID_REQUEST, 2, 1000, 1, false",
    "THROTTLED, 20000, 9000000, 20001, true"
  })
  void shouldRepeatRetriableErrorsWhileAnAttemptCanBeginInTime(
      ErrorCode error, int failures, long deadlineMs, int expectedAttempts, boolean succeeds) {
    // given
    StreamException failure = new StreamException(error);

    // when
    Future<String> result =
        retry.until(
            deadlineMs * 1_000_000,
            ErrorCode.THROTTLED::equals,
            () ->
                attempts++ < failures
                    ? Future.failedFuture(failure)
                    : Future.succeededFuture("done"));
    while (!timers.isEmpty()) {
      nowMs += 100;
      timers.remove().complete();
    }

    // then
    assertThat(attempts).isEqualTo(expectedAttempts);
    assertThat(result.succeeded()).isEqualTo(succeeds);
    assertThat(result.cause()).isSameAs(succeeds ? null : failure);
  }

  @Test
  void shouldEndWhenItsTimerFails() {
    // given
    Future<Void> result =
        retry.until(
            Long.MAX_VALUE,
            code -> true,
            () -> Future.failedFuture(new StreamException(ErrorCode.THROTTLED)));

    // when
    timers.remove().fail("closed");

    // then
    assertThat(result.cause()).hasMessage("closed");
  }
}
