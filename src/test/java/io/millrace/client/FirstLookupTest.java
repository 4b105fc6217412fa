package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstLookupTest {
  private static final ProducerRecord RECORD = ProducerRecord.ofText("events", null, "x");

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));
  private final BlockingProducer producer =
      BlockingProducer.of(
          new Producer(
              ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, broker, new Random(7)));

  @ParameterizedTest
  @ValueSource(strings = {"known", "missing", "down"})
  void shouldHoldABurstOnlyUntilItsTopicIsLookedUp(String outcome) {
    // given
    broker.down(outcome.equals("down"));
    if (outcome.equals("known")) {
      broker.createTopic("events", 1);
    }
    for (int i = 0; i < TopicQueues.UNHINDERED_RECORDS; i++) {
      assertThat(sendWouldWait()).isFalse();
    }
    assertThat(sendWouldWait()).isTrue();

    // when
    loop.runFor(200);

    // then
    assertThat(sendWouldWait()).isFalse();
  }

  /** An interrupted thread fails where it would wait. */
  private boolean sendWouldWait() {
    Thread.currentThread().interrupt();
    try {
      producer.send(RECORD, (metadata, failure) -> {});
      return !Thread.interrupted();
    } catch (InterruptedException e) {
      return true;
    }
  }
}
