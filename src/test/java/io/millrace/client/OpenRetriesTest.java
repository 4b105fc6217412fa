package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class OpenRetriesTest {
  private final OpenRetries retries =
      new OpenRetries(new JitteredBackoff(100, 1_000, new Random(1)));

  @ParameterizedTest
  @CsvSource({"9, 0", "10, 1", "50, 1"})
  void shouldLogALastingRefusalOnce(int refusals, int warnings) {
    // given
    Logger logger = (Logger) LoggerFactory.getLogger(OpenRetries.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    String reason = "the id is in use for %s attempts".formatted(refusals);
    var refusal = new StreamException(ErrorCode.UNRELEASED_INSTANCE_ID, reason);

    // when
    IntStream.range(0, refusals).forEach(attempt -> retries.onRefused(refusal));
    logger.detachAppender(lines);

    // then
    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().contains(reason))
        .hasSize(warnings);
  }

  @Test
  void shouldGiveUpAnUnknownTopicUntilTheStreamHasOpened() {
    // given
    var unknown = new StreamException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no such topic");

    // when
    IntStream.range(0, 3).forEach(attempt -> retries.onRefused(unknown));
    boolean allowsAFourth = retries.allows(unknown);
    retries.onOpened();

    // then
    assertThat(allowsAFourth).isFalse();
    assertThat(retries.allows(unknown)).isTrue();
  }
}
