package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdaptiveLingerTest {
  private static final String TOPIC = "events";
  private static final ProducerRecord RECORD = ProducerRecord.ofText(TOPIC, null, "x");

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));
  private int sent;

  /** A producer that is connected and idle. */
  private Producer producer(String... settings) {
    broker.createTopic(TOPIC, 1);
    broker.acknowledgeAfter(2);
    Producer producer =
        new Producer(
            ProducerSettings.of(SettingPairs.of(settings)),
            Partitioners.BY_KEY,
            loop,
            broker,
            new Random(7));
    assertThat(loop.runUntil(send(producer)::isComplete, 10_000)).isTrue();
    loop.runFor(100);
    return producer;
  }

  private Future<RecordMetadata> send(Producer producer) {
    sent++;
    return producer.send(RECORD);
  }

  private void stream(Producer producer, int ms) {
    for (int i = 0; i < ms; i++) {
      send(producer);
      send(producer);
      loop.runFor(1);
    }
  }

  private void sendInTurn(Producer producer) {
    send(producer).onSuccess(done -> loop.schedule(1, () -> sendInTurn(producer)));
  }

  private int stored() {
    return broker.log(TOPIC, 0).values().size();
  }

  @ParameterizedTest
  @CsvSource({"acks,all,0", "acks,0,0", "linger.ms,5,1"})
  void shouldSendALoneRecordAtOnceUnlessLingerIsSet(String setting, String value, int waiting) {
    // given
    Producer producer = producer(setting, value);
    stream(producer, 100);
    loop.runFor(20);

    // when
    send(producer);
    loop.runFor(1);

    // then
    assertThat(sent - stored()).isEqualTo(waiting);
  }

  @ParameterizedTest
  @CsvSource({"all", "0"})
  void shouldSendASteadyStreamInOneBatchEveryFiveMilliseconds(String acks) {
    // given
    Producer producer = producer("acks", acks);

    // when
    stream(producer, 1_000);

    // then
    assertThat(broker.produceRequests()).isBetween(195, 205);
  }

  @ParameterizedTest
  @CsvSource({"all,1,1.0", "all,8,0.95", "0,1,0.95"})
  void shouldNotDelaySendersThatWait(String acks, int senders, double share) {
    // given
    int withoutLinger =
        new AdaptiveLingerTest().sendsInTurn(senders, "acks", acks, "linger.ms", "0");

    // when
    int byDefault = sendsInTurn(senders, "acks", acks);

    // then
    assertThat((double) byDefault / withoutLinger).isGreaterThanOrEqualTo(share);
  }

  @Test
  void shouldNotDelayARecordForTheStreamOfAnotherTopic() {
    // given
    broker.createTopic("other", 1);
    Producer producer = producer();
    ProducerRecord lone = ProducerRecord.ofText("other", null, "x");
    producer.send(lone);
    stream(producer, 100);

    for (int count = 2; count < 7; count++) {
      // when
      producer.send(lone);
      stream(producer, 1);

      // then
      assertThat(broker.log("other", 0).values()).hasSize(count);
      stream(producer, 10);
    }
  }

  private int sendsInTurn(int senders, String... settings) {
    Producer producer = producer(settings);
    for (int i = 0; i < senders; i++) {
      sendInTurn(producer);
      loop.runFor(i % 2);
    }
    loop.runFor(3_000);
    return sent;
  }

  @ParameterizedTest
  @CsvSource({"1,all", "2,all", "3,0", "4,1"})
  void shouldHoldNoRecordForMoreThanFiveMilliseconds(int seed, String acks) {
    // given
    Random random = new Random(seed);
    Producer producer = producer("acks", acks, "batch.size", "200");
    List<Integer> sentByMs = new ArrayList<>(Collections.nCopies(5, 0));

    for (int ms = 0; ms < 1_000; ms++) {
      // when
      for (int burst = random.nextInt(3) * random.nextInt(5); burst > 0; burst--) {
        send(producer);
      }
      sentByMs.add(sent);
      loop.runFor(1);

      // then
      assertThat(stored()).isGreaterThanOrEqualTo(sentByMs.get(ms));
    }
  }

  @ParameterizedTest
  @CsvSource({"client.id,true,true", "client.id,false,false", "linger.ms,true,false"})
  void shouldSendAnAwaitedBatchOfAStreamAtOnceUnlessLingerIsSet(
      String setting, boolean waits, boolean isSent) throws Exception {
    // given
    Producer producer = producer(setting, "5").interceptor(new ClientInterceptor() {});
    stream(producer, 22);
    CompletableFuture<Long> offset =
        BlockingProducer.of(producer).send(RECORD).thenApply(RecordMetadata::offset);

    // when
    if (waits) {
      assertThatThrownBy(() -> offset.get(0, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
    }
    loop.runFor(1);

    // then
    assertThat(stored() > sent).isEqualTo(isSent);
  }
}
