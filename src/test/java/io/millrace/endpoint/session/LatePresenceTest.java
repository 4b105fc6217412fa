package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.PresenceSet;
import io.millrace.protocol.stream.message.SetPresence;
import java.nio.ByteBuffer;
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
