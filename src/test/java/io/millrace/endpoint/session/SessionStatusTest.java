package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clients of a node that loses contact with its cluster. */
class SessionStatusTest {
  private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);

  @AfterEach
  void close() {
    fixture.close();
  }

  private void isolate() {
    fixture.hasLease = false;
    fixture.pass(0);
    fixture.pass(IsolationDetector.TIMEOUT_MS);
  }

  private void greet(String... features) {
    fixture.send(new Hello(1, 1, "test", List.of(features)));
  }

  @Test
  void shouldKeepAClientThatLooksAroundByItself() {
    // given
    greet(Features.NODE_STATUS, Features.MOVES);
    fixture.transport.take();

    // when
    isolate();
    fixture.pass(10_000);
    fixture.hasLease = true;
    fixture.pass(100);

    // then
    assertThat(fixture.transport.take())
        .containsExactly(new NodeStatus(false), new NodeStatus(true));
    assertThat(fixture.transport.closedWith).isNull();
  }

  @ParameterizedTest
  @CsvSource({"nodeStatus, 999, 0", "nodeStatus, 1000, 1", "moves, 1000, 0"})
  void shouldWarnBeforeItDisconnectsAnybody(String feature, long lapsedMs, int warnings) {
    // given
    greet(feature);
    fixture.transport.take();

    // when
    fixture.leaseLapsedMs = lapsedMs;
    fixture.pass(0);

    // then
    assertThat(fixture.transport.take()).hasSize(warnings).allMatch(new NodeStatus(false)::equals);
    assertThat(fixture.transport.closedWith).isNull();
  }

  @ParameterizedTest
  @CsvSource({"249, false", "250, true"})
  void shouldWarnANewcomerFirst(long lapsedMs, boolean isWarned) {
    // given
    fixture.leaseLapsedMs = lapsedMs;

    // when
    greet(Features.NODE_STATUS);

    // then
    assertThat(fixture.transport.take().get(0).equals(new NodeStatus(false))).isEqualTo(isWarned);
  }

  @ParameterizedTest
  @CsvSource({"moves, GOING_AWAY", "nodes,"})
  void shouldSendNewcomersAwayButNoCommand(String feature, CloseCode expected) {
    // given
    fixture.broker.topic("t", 1);
    isolate();

    // when
    greet(feature);
    var page = fixture.byUrl("latest", null, new UrlOptions(8_192, UrlOptions.Tokens.PERIODIC));
    fixture.pass(2_000);

    // then
    assertThat(fixture.transport.closedWith).isEqualTo(expected);
    assertThat(page.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2000, 3"})
  void shouldSendAUrlTheHeartbeatsThatItAsksFor(int heartbeatMs, int expected) {
    // given
    fixture.broker.topic("t", 1);
    var page =
        fixture.byUrl(
            "latest", null, new UrlOptions(8_192, UrlOptions.Tokens.PERIODIC, heartbeatMs));

    // when
    for (int second = 0; second < 7; second++) {
      fixture.pass(1_000);
    }

    // then
    assertThat(page.transport.take()).filteredOn(new NodeStatus(true)::equals).hasSize(expected);
    page.session.onClosed();
  }
}
