package io.millrace.endpoint.session.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.ErasePrefix;
import io.millrace.protocol.stream.message.Erased;
import io.millrace.protocol.stream.message.PrefixPreviewed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A prefix whose only key is the oldest of a log that takes longer to search than the timeout. */
final class PrefixErasureTest {
  private static final int READ_MS = 1_000;

  @AutoClose
  private final SessionFixture fixture =
      SessionFixture.greeted(WireFormat.AVRO, "request.timeout.ms", "1500");

  private final ArrayDeque<Runnable> replies = new ArrayDeque<>();
  private TopicImage topic;

  @BeforeEach
  void fillTopic() {
    fixture.broker.offer(Feature.PREFIX_ERASURE);
    topic = fixture.broker.topic("t", 1, Map.of("erasure.enable", "true"));
    fixture.broker.appendKeyed(topic, 0, "ann/1=gone");
    for (int i = 0; i < 4; i++) {
      fixture.broker.appendKeyed(topic, 0, "bob/1=" + "x".repeat(1 << 20));
    }
    fixture.broker.replies = replies::add;
  }

  @Test
  void shouldCountForAsLongAsItsClientWaits() {
    // when
    send(true);
    answerSlowly();

    // then
    assertThat(fixture.transport.take()).contains(new PrefixPreviewed(1L, 1L, 1L));
  }

  @Test
  void shouldEraseAndRetryMarkersForAsLongAsItsClientWaits() {
    // given
    fixture.broker.refusals.add(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    // when
    send(false);
    answerSlowly();

    // then
    assertThat(fixture.transport.take()).hasAtLeastOneElementOfType(Erased.class);
    assertThat(fixture.broker.produces).as("the key's marker twice, and the prefix's").hasSize(3);
  }

  @Test
  void shouldStopAfterTheTimeoutIfItsClientHasLeft() {
    // when
    send(false);
    fixture.session.onClosed();
    answerSlowly();

    // then
    assertThat(fixture.broker.produces).isEmpty();
  }

  @Test
  void shouldEraseNothingMoreOnceTheErasureWouldBeRefused() {
    // when
    send(false);
    fixture.broker.alterTopic(
        topic, Map.of("erasure.enable", "true", "deletion.protection", "true"));
    answerSlowly();

    // then
    assertThat(fixture.broker.produces).isEmpty();
    assertThat(fixture.transport.take().toString()).contains("is protected against deletion");
  }

  private void send(boolean isDryRun) {
    fixture.send(new ErasePrefix(1L, "t", StandardCharsets.UTF_8.encode("ann/"), isDryRun));
  }

  private void answerSlowly() {
    for (int round = 0; round < 100; round++) {
      fixture.tasks.runAll();
      fixture.broker.answerProduces();
      Runnable reply = replies.poll();
      fixture.pass(reply == null ? 10 : READ_MS);
      if (reply != null) {
        reply.run();
      }
    }
  }
}
