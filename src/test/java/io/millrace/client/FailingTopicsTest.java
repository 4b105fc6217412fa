package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.testing.LogLines;
import io.vertx.core.Future;
import io.vertx.core.streams.WriteStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer whose topic "clicks" takes no records, beside the healthy "orders". */
class FailingTopicsTest {
  private static final int BUFFER_BYTES = 1 << 20;
  private static final ProducerRecord CLICK = new ProducerRecord("clicks", null, new byte[2_000]);
  private static final ProducerRecord ORDER = new ProducerRecord("orders", null, new byte[20_000]);

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));
  private final Producer producer =
      new Producer(
          ProducerSettings.of(Map.of("buffer.memory", "" + BUFFER_BYTES)),
          Partitioners.BY_KEY,
          loop,
          broker,
          new Random(7));
  private final List<Future<RecordMetadata>> clicks = new ArrayList<>();

  FailingTopicsTest() {
    broker.createTopic("orders", 1);
  }

  /** Sends twice as much as the buffer holds, within five seconds. */
  private void flood() {
    for (int i = 0; i < 1_000; i++) {
      clicks.add(producer.send(CLICK));
      loop.runFor(5);
    }
  }

  private boolean isStoredAtOnce(ProducerRecord record) {
    return loop.runUntil(producer.send(record)::succeeded, 1_500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLeaveRoomForOtherTopicsAndLogOnce(boolean exists) {
    try (LogLines log = new LogLines(Producer.class)) {
      // given
      if (exists) {
        broker.createTopic("clicks", 1);
        broker.refuseTopic("clicks");
        assertThat(isStoredAtOnce(ORDER)).isTrue();
      }

      // when
      flood();

      // then
      assertThat(isStoredAtOnce(ORDER)).isTrue();
      assertThat(clicks.get(999).cause()).hasMessageContaining("topic clicks");
      assertThat(log.all()).singleElement().asString().contains("topic clicks cannot be sent");
    }
  }

  @Test
  void shouldStoreAllThatItTookOnceTheTopicExists() {
    // given
    assertThat(isStoredAtOnce(ORDER)).isTrue();
    flood();
    List<Future<RecordMetadata>> taken = clicks.stream().filter(one -> !one.failed()).toList();

    // when
    broker.createTopic("clicks", 1);
    loop.runFor(5_000);

    // then
    assertThat(taken).hasSizeGreaterThan(350).allMatch(Future::succeeded);
    assertThat(clicks)
        .filteredOn(Future::failed)
        .allMatch(one -> ((StreamException) one.cause()).code() == ErrorCode.BUFFER_EXHAUSTED);
    assertThat(producer.bufferedBytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldTakeBackMemoryFromBeforeTheConnectionOnlyForAnotherTopic(boolean hasOther) {
    // given
    broker.down(true);
    flood();
    assertThat(producer.bufferedBytes()).isGreaterThan(BUFFER_BYTES - 3_000);

    // when
    broker.down(false);
    if (hasOther) {
      producer.send(ORDER);
    }
    loop.runFor(6_000);

    // then
    assertThat(producer.bufferedBytes() <= BUFFER_BYTES / 4 * 3).isEqualTo(hasOther);
    assertThat(clicks.get(0).isComplete()).isFalse();
  }

  @Test
  void shouldLetTheOnlyTopicUseTheWholeBufferDuringAFailover() {
    // given
    broker.createTopic("clicks", 1);
    broker.refuseTopic("clicks");

    // when
    flood();

    // then
    assertThat(producer.bufferedBytes()).isGreaterThan(BUFFER_BYTES / 10 * 9);
  }

  @Test
  void shouldPushBackOnlyOnTheStreamOfTheFailingTopic() {
    // given
    WriteStream<ProducerRecord> failing = producer.stream();
    WriteStream<ProducerRecord> healthy = producer.stream();
    failing.write(CLICK);
    healthy.write(ORDER);

    // when
    flood();

    // then
    assertThat(failing.writeQueueFull()).isTrue();
    assertThat(healthy.writeQueueFull()).isFalse();
  }

  @Test
  void shouldMakeOnlyTheThreadOfTheFailingTopicWait() throws InterruptedException {
    // when
    flood();

    // then
    assertThat(producer.awaitRoom(CLICK, 0)).isFalse();
    assertThat(producer.awaitRoom(ORDER, 0)).isTrue();
  }
}
