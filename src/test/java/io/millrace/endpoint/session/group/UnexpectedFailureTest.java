package io.millrace.endpoint.session.group;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamErrors;
import io.millrace.model.group.GroupRequest;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Subscribe;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Failures without a code, whose message sends the client to the server's log. */
final class UnexpectedFailureTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);

  @Test
  void shouldLogWhyAMemberCannotStart() {
    // given
    Logger logger = (Logger) LoggerFactory.getLogger(StreamErrors.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    fixture.broker.topic("t", 1);
    fixture.groups.isBroken = GroupRequest.FetchOffsets.class::isInstance;

    // when
    fixture.send(
        Subscribe.newBuilder(SessionFixture.subscribe(1, "t", "earliest")).setGroup("g").build());
    for (long ms = 0; ms < 10_000; ms += SessionLoop.TICK_MS) {
      fixture.pass(SessionLoop.TICK_MS);
      fixture.groups.tick();
      fixture.tasks.runAll();
    }
    logger.detachAppender(lines);

    // then
    assertThat(lines.list)
        .filteredOn(line -> line.getThrowableProxy() != null)
        .map(line -> line.getThrowableProxy().getMessage())
        .containsOnlyOnce("broken");
  }

  @Test
  void shouldEndAMemberWhoseAssignmentThrows() {
    // given
    fixture.broker.topic("t", 1);
    fixture.groups.isBroken =
        request -> {
          if (request instanceof GroupRequest.FetchOffsets) {
            throw new IllegalStateException("broken");
          }
          return false;
        };

    // when
    fixture.send(
        Subscribe.newBuilder(SessionFixture.subscribe(1, "t", "earliest")).setGroup("g").build());
    fixture.pass(SessionLoop.TICK_MS);

    // then
    assertThat(fixture.transport.take())
        .map(
            message ->
                message instanceof Error error ? error.getName() : message.getSchema().getName())
        .containsSubsequence("UNKNOWN_SERVER_ERROR", "Unsubscribed");
  }
}
