package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Clients of a cluster whose release they no longer support. */
class OlderClusterTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, message -> List.of());

  OlderClusterTest() {
    broker.features = List.of();
  }

  private void assertRefusedAtOnce(Future<?> call) {
    assertThat(loop.runUntil(call::isComplete, 1_000)).isTrue();
    assertThat(call.cause())
        .isInstanceOfSatisfying(
            StreamException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION));
  }

  @Test
  void shouldFailASubscription() {
    // given
    Consumer consumer = new Consumer(ConsumerSettings.of(Map.of()), loop, broker, new Random(1));

    // when
    Future<?> subscribed = consumer.subscribe(Subscription.topics("t"));

    // then
    assertRefusedAtOnce(subscribed);
  }

  @Test
  void shouldFailASend() {
    // given
    Producer producer =
        new Producer(
            ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, broker, new Random(1));

    // when
    Future<?> sent = producer.send(ProducerRecord.ofText("t", "k", "v"));

    // then
    assertRefusedAtOnce(sent);
  }
}
