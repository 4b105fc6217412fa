package io.millrace.endpoint.session.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.GroupDescribed;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.Subscribed;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and workers that answer no ping, with a real coordinator. */
final class SilentMemberTest {
  @AutoClose
  private final SessionFixture fixture =
      SessionFixture.greeted(WireFormat.AVRO, "group.share.session.timeout.ms", "20000");

  @BeforeEach
  void createTopic() {
    fixture.broker.topic("t", 2);
  }

  private void join(String memberId, String instanceId) {
    fixture.send(
        Subscribe.newBuilder(SessionFixture.subscribe(1, "t", "earliest"))
            .setGroup("g")
            .setMemberId(memberId)
            .setInstanceId(instanceId)
            .build());
  }

  private void passSeconds(int seconds, Runnable eachSecond) {
    for (int second = 0; second < seconds; second++) {
      for (long ms = 0; ms < 1_000; ms += SessionLoop.TICK_MS) {
        fixture.pass(SessionLoop.TICK_MS);
        fixture.groups.tick();
        fixture.tasks.runAll();
      }
      eachSecond.run();
    }
  }

  private int members() {
    SessionFixture.Client operator = fixture.another();
    operator.send(DescribeGroup.newBuilder().setRequestId(1).setGroup("g").build());
    int members = ((GroupDescribed) operator.transport.take().get(0)).getMembers().size();
    operator.session.onClosed();
    return members;
  }

  @ParameterizedTest
  @CsvSource({",", "chosen-by-the-client,", ",static"})
  void shouldTakeThePartitionsAfterOneSessionTimeout(String memberId, String instanceId) {
    // given
    join(memberId, instanceId);
    passSeconds(45, () -> {});
    assertThat(members()).isOne();
    assertThat(fixture.transport.closedWith).isNull();

    // when
    passSeconds(10, () -> {});

    // then
    assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.SILENT_PEER);
    assertThat(members()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepAMemberWhileItsSlowLinkTakesBytes(boolean isUnread) {
    // given
    fixture.transport.overfull = isUnread;
    fixture.transport.unsentBytes = 8 << 20;
    join("m", null);

    // when
    passSeconds(200, () -> fixture.transport.unsentBytes -= 1_000);

    // then
    assertUndisturbed();
    passSeconds(55, () -> {});
    assertThat(members()).as("once the link has stopped").isZero();
  }

  @Test
  void shouldKeepAMemberThatReadsNothingButSendsPings() {
    // given
    join("m", null);
    fixture.transport.writable = false;

    // when
    for (int i = 0; i < 6; i++) {
      passSeconds(40, () -> {});
      fixture.send(new Ping(1L));
    }

    // then
    passSeconds(10, () -> {});
    assertUndisturbed();
  }

  private void assertUndisturbed() {
    assertThat(fixture.transport.closedWith).isNull();
    assertThat(members()).isOne();
    assertThat(fixture.transport.take()).doesNotHaveAnyElementsOfTypes(Revoked.class);
  }

  @Test
  void shouldDisconnectAWorkerAfterTheSessionTimeoutOfItsQueue() {
    // given
    fixture.broker.publishEpochs();
    fixture.send(new SubscribeQueue(1, "q", List.of("t"), false, 1L, 1_000L));
    passSeconds(20, () -> {});
    assertThat(fixture.transport.take()).singleElement().isInstanceOf(Subscribed.class);
    assertThat(fixture.transport.closedWith).isNull();

    // when
    passSeconds(5, () -> {});

    // then
    assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.SILENT_PEER);
  }
}
