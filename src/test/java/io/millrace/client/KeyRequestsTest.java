package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.GetLatest;
import io.millrace.protocol.stream.message.LatestReply;
import io.millrace.protocol.stream.message.ProduceIf;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Lookups and conditional writes, with a broker that is old, silent or lost. */
class KeyRequestsTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, message -> List.of());
  private final Producer producer =
      new Producer(ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, broker, new Random(7));

  private Future<SendOutcome> pay(String value) {
    return producer.sendIf(
        SendCondition.keyOffset(41), List.of(ProducerRecord.ofText("orders", "17", value)));
  }

  private static ErrorCode code(Future<?> failed) {
    return ((StreamException) failed.cause()).code();
  }

  @Test
  void shouldNotSendALookupOverWhichTheBrokerWouldCloseTheConnection() {
    // when
    Future<?> lookup = producer.latest("orders", "k".repeat(1 << 20));
    loop.runFor(10);

    // then
    assertThat(broker.received(GetLatest.class).size()).isZero();
    assertThat(code(lookup)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  @Test
  void shouldRepeatALookupButNeverAWrite() {
    // given
    Future<SendOutcome> write = pay("paid");
    Future<Optional<ConsumerRecord>> lookup = producer.latest("orders", "17");
    loop.runFor(10);

    // when
    broker.cut();
    loop.runFor(2_000);
    long requestId = broker.received(GetLatest.class).get(1).getRequestId();
    broker.tell(new LatestReply(requestId, -1, -1L, -1L, null, List.of()));
    loop.runFor(1);

    // then
    assertThat(code(write)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    assertThat(broker.received(ProduceIf.class)).hasSize(1);
    assertThat(lookup.result()).isEmpty();
    assertThat(producer.bufferedBytes()).isZero();
  }

  @Test
  void shouldNotCallAnUnansweredWriteFailed() {
    // when
    Future<SendOutcome> write = pay("paid");
    loop.runUntil(write::isComplete, 60_000);

    // then
    assertThat(code(write)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }

  @Test
  void shouldSendNothingThatWouldCloseTheConnection() {
    // when
    Future<SendOutcome> write = pay("x".repeat(1 << 20));
    loop.runFor(10);

    // then
    assertThat(code(write)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(broker.received()).isEmpty();
  }

  @Test
  void shouldWaitForTheOutcomeBeforeItCloses() {
    // given
    Future<SendOutcome> write = pay("paid");
    Future<Void> closed = producer.close();
    loop.runFor(100);

    // when
    long requestId = broker.received(ProduceIf.class).get(0).getRequestId();
    broker.tell(new ConditionFailed(requestId, 2, 57L, "another"));
    loop.runFor(1);

    // then
    assertThat(write.result()).isEqualTo(new SendOutcome.Conflict(2, 57, "another"));
    assertThat(closed.succeeded()).isTrue();
  }
}
