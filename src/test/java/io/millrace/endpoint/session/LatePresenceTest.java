package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.PresenceSet;
import io.millrace.protocol.stream.message.SetPresence;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A presence row whose client has changed its connection. */
class LatePresenceTest {
  private static SetPresence set(long requestId) {
    return SetPresence.newBuilder()
        .setRequestId(requestId)
        .setTopic("t")
        .setRoom("lobby")
        .setInstance("tab")
        .setValue(ByteBuffer.allocate(1))
        .build();
  }

  @Test
  void shouldProbeAClientOftenFromItsFirstRowOn() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO)) {
      // given
      fixture.broker.topic("t", 1, Map.of("presence.enable", "true"));
      fixture.pass(1_000);
      assertThat(fixture.transport.isProbedOften).isFalse();

      // when
      fixture.send(set(1));

      // then
      assertThat(fixture.transport.isProbedOften).isTrue();
      fixture.broker.answerProduces();
      fixture.pass(1_000);
      assertThat(fixture.transport.isProbedOften).isTrue();
    }
  }

  @Test
  void shouldWaitForAnIndexThatIsBehindAndDoWithoutAFullOne() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO)) {
      // given
      fixture.broker.topic("t", 1, Map.of("presence.enable", "true"));
      fixture.broker.refusals.addAll(List.of(ErrorCode.KEY_INDEX_BEHIND, ErrorCode.KEY_INDEX_FULL));

      // when
      fixture.send(set(1));
      for (int attempt = 0; attempt < 3; attempt++) {
        fixture.broker.answerProduces();
        fixture.pass(SessionLoop.TICK_MS);
      }

      // then
      assertThat(fixture.transport.take()).containsExactly(new PresenceSet(1L));
    }
  }

  @Test
  void shouldNotLetALateFirstWriteTakeTheRowOver() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO)) {
      // given
      FakeBroker broker = fixture.broker;
      TopicImage topic = broker.topic("t", 1, Map.of("presence.enable", "true"));
      broker.hasOneKey = true;
      fixture.send(set(1));
      Runnable late = broker.pendingProduces.remove();
      fixture.pass(2_000);
      SessionFixture.Client next = fixture.another();
      next.send(set(2));
      broker.answerProduces();

      // when
      late.run();
      broker.answerProduces();

      // then
      assertThat(broker.log(topic, 0).end).isEqualTo(1);
      assertThat(fixture.transport.take()).singleElement().extracting("retriable").isEqualTo(true);
      next.session.onClosed();
    }
  }

  @Test
  void shouldStoreALateUpdateOnlyIfItsClientRepeatsIt() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO)) {
      // given
      FakeBroker broker = fixture.broker;
      TopicImage topic = broker.topic("t", 1, Map.of("presence.enable", "true"));
      broker.hasOneKey = true;
      fixture.send(set(1));
      broker.answerProduces();
      fixture.transport.take();
      fixture.send(set(2));
      Runnable late = broker.pendingProduces.remove();
      SessionFixture.Client next = fixture.another();
      next.send(set(3));
      broker.answerProduces();
      broker.answerProduces();
      assertThat(next.transport.take()).containsExactly(new PresenceSet(3L));

      // when
      late.run();
      broker.answerProduces();

      // then
      assertThat(broker.log(topic, 0).end).isEqualTo(2);
      assertThat(fixture.transport.take()).singleElement().extracting("retriable").isEqualTo(true);
      fixture.send(set(4));
      broker.answerProduces();
      assertThat(fixture.transport.take()).containsExactly(new PresenceSet(4L));
      next.session.onClosed();
    }
  }
}
