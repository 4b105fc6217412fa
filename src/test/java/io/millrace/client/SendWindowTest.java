package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.ModelBroker.Faults;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many partitions take turns at a broker that is behind, and only there. */
class SendWindowTest {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 1_000;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));
  private final Producer producer =
      new Producer(ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, broker, new Random(7));
  private final List<Future<Long>> waitsMs = new ArrayList<>();
  private long busyUntilMicros;

  /** Has one record acknowledged after this time, which is the broker's distance from then on. */
  private void connect(int ackMs) {
    broker.createTopic(TOPIC, PARTITIONS);
    broker.acknowledgeAfter(ackMs);
    send(0, 1);
    worstWaitMs(0);
  }

  /** Makes the broker take ten batches in a millisecond, so a round of all takes 100 ms. */
  private void slowDown() {
    broker.acknowledgeAfter(
        partition -> {
          long nowMicros = loop.nanoTime() / 1_000;
          busyUntilMicros = Math.max(busyUntilMicros, nowMicros) + 100;
          return (int) ((busyUntilMicros - nowMicros) / 1_000);
        });
  }

  /** Sends a record to each of these partitions; its value is its number. */
  private void send(int from, int to) {
    for (int partition = from; partition < to; partition++) {
      long sentNanos = loop.nanoTime();
      ProducerRecord record = ProducerRecord.ofText(TOPIC, null, Integer.toString(waitsMs.size()));
      waitsMs.add(
          producer
              .send(record.withPartition(partition))
              .map(written -> TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sentNanos)));
    }
  }

  /** Sends to 20 further partitions in each millisecond. */
  private void stream(int ms) {
    for (int at = 0; at < ms; at++) {
      int from = at * 20 % PARTITIONS;
      send(from, from + 20);
      loop.runFor(1);
    }
  }

  /** Waits, without a flush, for the records from this number on. */
  private long worstWaitMs(int from) {
    List<Future<Long>> waits = waitsMs.subList(from, waitsMs.size());
    Future<?> all = Future.all(waits);
    assertThat(loop.runUntil(all::isComplete, 60_000)).isTrue();
    assertThat(all.cause()).isNull();
    return waits.stream().mapToLong(Future::result).max().orElseThrow();
  }

  @Test
  void shouldWaitForLittleMoreThanOneRoundOfThePartitions() {
    // given
    connect(1);
    slowDown();
    stream(400);
    int from = waitsMs.size();

    // when
    stream(400);

    // then
    assertThat(worstWaitMs(from)).isBetween(100L, 135L);
  }

  @Test
  void shouldSendEachBurstAtOnce() {
    // given
    connect(30);
    broker.acknowledgeAfter(90);
    send(0, PARTITIONS);
    worstWaitMs(0);

    // when
    send(0, PARTITIONS);

    // then
    assertThat(worstWaitMs(0)).isLessThan(100);
  }

  @Test
  void shouldWidenAgainForABrokerThatIsOnlyFarAway() {
    // given
    connect(30);
    broker.acknowledgeAfter(90);
    stream(300);
    broker.acknowledgeAfter(30);
    stream(300);
    int from = waitsMs.size();

    // when
    stream(100);

    // then
    assertThat(worstWaitMs(from)).isLessThan(40);
  }

  @Test
  void shouldPassStalledPartitions() {
    // given
    connect(1);
    broker.acknowledgeAfter(partition -> partition == 0 ? 20 : partition < 600 ? 10_000 : 1);
    send(0, 600);
    loop.runFor(30);
    int from = waitsMs.size();

    // when
    send(600, PARTITIONS);

    // then
    assertThat(worstWaitMs(from)).isLessThan(100);
  }

  @Test
  void shouldSendAnAwaitedRecordOutOfTurn() throws InterruptedException {
    // given
    connect(1);
    broker.acknowledgeAfter(partition -> partition == 0 ? 20 : 10_000);
    send(0, 600);
    loop.runFor(30);
    send(600, PARTITIONS);
    CompletableFuture<RecordMetadata> awaited =
        BlockingProducer.of(producer)
            .send(ProducerRecord.ofText(TOPIC, null, "awaited").withPartition(999));

    // when
    assertThatThrownBy(() -> awaited.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    loop.runFor(10);

    // then
    assertThat(broker.log(TOPIC, 999).values()).contains("awaited");
    assertThat(broker.log(TOPIC, 998).values()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.0002, 0.002})
  void shouldStoreEachRecordOnceAndInOrderDespiteFaults(double cuts) {
    // given
    connect(1);
    slowDown();
    broker.faults(new Faults(cuts, 0.02, 0.02, 0, 0.02));

    // when
    stream(600);
    worstWaitMs(0);

    // then
    for (int partition = 1; partition < PARTITIONS; partition++) {
      int first = partition + 1;
      assertThat(broker.log(TOPIC, partition).values())
          .isEqualTo(
              IntStream.range(0, 12).mapToObj(at -> "" + (first + at * PARTITIONS)).toList());
    }
    assertThat(producer.bufferedBytes()).isZero();
  }
}
