package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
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
import org.junit.jupiter.params.provider.CsvSource;

/** A producer's batches grow with its backlog, and only then. */
class GrowingBatchesTest {
  private static final String TOPIC = "events";
  private static final int BATCH_SIZE = 16_384;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));
  private final List<String> values = new ArrayList<>();
  private final List<Future<RecordMetadata>> sends = new ArrayList<>();

  /** A producer that has had one record acknowledged. */
  private Producer producer(int partitions, int ackMs, String... settings) {
    broker.createTopic(TOPIC, partitions);
    broker.acknowledgeAfter(ackMs);
    Producer producer =
        new Producer(
            ProducerSettings.of(SettingPairs.of(settings)),
            Partitioners.BY_KEY,
            loop,
            broker,
            new Random(7));
    assertThat(loop.runUntil(send(producer, 0, 100)::isComplete, 10_000)).isTrue();
    loop.runFor(100);
    return producer;
  }

  private Future<RecordMetadata> send(Producer producer, int partition, int bytes) {
    String value = values.size() + "x".repeat(bytes);
    values.add(value);
    sends.add(producer.send(ProducerRecord.ofText(TOPIC, null, value).withPartition(partition)));
    return sends.get(sends.size() - 1);
  }

  /** Sends 50 kB to the first partition in each millisecond. */
  private void flood(Producer producer, int ms) {
    for (int i = 0; i < ms; i++) {
      IntStream.range(0, 50).forEach(each -> send(producer, 0, 1_000));
      loop.runFor(1);
    }
  }

  /** The first flood shows how much the broker takes, and the second has grown batches. */
  private void floodTwice(Producer producer) {
    flood(producer, 40);
    flush(producer);
    flood(producer, 40);
    flush(producer);
  }

  private void flush(Producer producer) {
    assertThat(loop.runUntil(producer.flush()::isComplete, 120_000)).isTrue();
    assertThat(producer.bufferedBytes()).isZero();
  }

  private int largestBatchBytes() {
    return broker.log(TOPIC, 0).batches().stream()
        .mapToInt(ByteBuffer::remaining)
        .max()
        .orElseThrow();
  }

  @Test
  void shouldTakeNoMoreMemoryForLargeRecordsThanTheyNeed() {
    // given
    Producer producer = producer(1, 1);

    // when
    IntStream.range(0, 1_500).forEach(each -> send(producer, 0, 17_000));

    // then
    flush(producer);
    assertThat(sends).allMatch(Future::succeeded);
  }

  @ParameterizedTest
  @CsvSource({"none", "lz4"})
  void shouldHoldARecordForEachOfManyPartitionsInLittleMemory(String compression) {
    // given
    Producer producer = producer(4_000, 1, "compression.type", compression);

    // when
    IntStream.range(0, 4_000).forEach(partition -> send(producer, partition, 100));

    // then
    assertThat(producer.bufferedBytes()).isEqualTo(4_000 * 512);
    flush(producer);
    assertThat(sends).allMatch(Future::succeeded);
  }

  @ParameterizedTest
  @CsvSource({
    "client.id,a,240000,262144",
    "acks,1,100000,262144",
    "linger.ms,0,240000,262144",
    "max.request.size,50000,45000,50000",
    "batch.size,16384,15000,16384",
    "acks,0,15000,16384"
  })
  void shouldGrowBatchesAsFarAsTheSettingsAllow(String name, String value, int least, int most) {
    // given
    Producer producer = producer(1, 40, name, value);

    // when
    floodTwice(producer);
    loop.runFor(10); // Without acks, a flush does not wait for the network.

    // then
    assertThat(largestBatchBytes()).isBetween(least, most);
    assertThat(broker.log(TOPIC, 0).values()).isEqualTo(values);
  }

  @Test
  void shouldStayWithinItsMemoryWhileBatchesGrow() {
    // given
    Producer producer = producer(1, 40, "buffer.memory", "1000000");

    for (int ms = 0; ms < 200; ms++) {
      // when
      flood(producer, 1);

      // then
      assertThat(producer.bufferedBytes()).isLessThanOrEqualTo(1_000_000);
    }
    flush(producer);
    assertThat(largestBatchBytes()).isBetween(2 * BATCH_SIZE, 1_000_000 / 16);
    assertThat(broker.log(TOPIC, 0).values())
        .hasSizeLessThan(values.size())
        .hasSize((int) sends.stream().filter(Future::succeeded).count());
  }

  @Test
  void shouldNotGrowBatchesWhileTheBrokerTakesLittleAsUnderAQuota() {
    // given
    Producer producer = producer(1, 2_000, "max.in.flight.requests.per.connection", "1");

    // when
    for (int round = 0; round < 20; round++) {
      flood(producer, 1);
      loop.runFor(1_000);
    }
    assertThat(loop.runUntil(producer.flush()::isComplete, 200_000)).isTrue();

    // then
    assertThat(largestBatchBytes()).isLessThanOrEqualTo(BATCH_SIZE);
  }

  @ParameterizedTest
  @CsvSource({"all,none", "1,none", "all,gzip"})
  void shouldDivideARefusedBatchAndKeepTheOrder(String acks, String compression) {
    // given
    broker.limitBatches(compression.equals("none") ? 40_000 : 400);
    Producer producer = producer(1, 10, "acks", acks, "compression.type", compression);

    // when
    floodTwice(producer);

    // then
    assertThat(broker.tooLarge()).isPositive();
    assertThat(broker.log(TOPIC, 0).values()).isEqualTo(values);
    assertThat(sends.stream().map(send -> (int) send.result().offset()))
        .isEqualTo(IntStream.range(0, values.size()).boxed().toList());
  }

  @Test
  void shouldKeepBelowASizeThatWasRefused() {
    // given
    broker.limitBatches(40_000);
    Producer producer = producer(1, 10);
    floodTwice(producer);
    int refused = broker.tooLarge();

    // when
    floodTwice(producer);

    // then
    assertThat(broker.tooLarge()).isPositive().isEqualTo(refused);
  }

  @Test
  void shouldKeepWithinALimitThatTheTopicShows() {
    // given
    broker.limitBatches(40_000);
    broker.showSettings(Map.of("max.message.bytes", "40000"));
    Producer producer = producer(1, 10);

    // when
    floodTwice(producer);

    // then
    assertThat(broker.tooLarge()).isZero();
    assertThat(largestBatchBytes()).isGreaterThan(2 * BATCH_SIZE);
  }

  @Test
  void shouldFailOnlyTheRecordThatIsTooLarge() {
    // given
    broker.limitBatches(5_000);
    Producer producer = producer(1, 1);

    // when
    IntStream.range(0, 9).forEach(i -> send(producer, 0, i == 4 ? 6_000 : 100));
    flush(producer);

    // then
    assertThat(((StreamException) sends.get(5).cause()).code())
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    values.remove(5);
    assertThat(broker.log(TOPIC, 0).values()).isEqualTo(values);
  }

  @Test
  void shouldFailNoMoreThanBatchSizeForAnInvalidRecord() {
    // given
    Producer producer = producer(1, 10);
    floodTwice(producer);
    broker.refuseValue((values.size() + 100) + "x".repeat(1_000));

    // when
    IntStream.range(0, 200).forEach(i -> send(producer, 0, 1_000));
    flush(producer);

    // then
    assertThat(sends).filteredOn(Future::failed).hasSizeBetween(1, BATCH_SIZE / 1_000);
  }

  @ParameterizedTest
  @CsvSource({"client.id,1,8,15", "client.id,60,35,50", "linger.ms,1,35,50"})
  void shouldSendOneBatchForEachRoundTripOnlyToABrokerThatIsBehind(
      String name, int firstAckMs, int least, int most) {
    // given
    Producer producer = producer(1, firstAckMs, name, "5");
    broker.acknowledgeAfter(60);

    // when
    for (int ms = 0; ms < 500; ms++) {
      send(producer, 0, 10);
      loop.runFor(1);
    }

    // then
    assertThat(broker.produceRequests()).isBetween(least, most);
  }

  @ParameterizedTest
  @CsvSource({"100", "10", "1"})
  void shouldWaitNoLongerThanAFixedLingerForABrokerThatIsFarAway(int gapMs) {
    // given
    int withLinger = new GrowingBatchesTest().totalWaitMs(gapMs, "linger.ms", "5");

    // when
    int byDefault = totalWaitMs(gapMs);

    // then
    assertThat(byDefault).isLessThanOrEqualTo(withLinger);
  }

  /** The sum of the times until the records of a steady stream reach a broker 30 ms away. */
  private int totalWaitMs(int gapMs, String... settings) {
    Producer producer = producer(1, 30, settings);
    int totalMs = 0;
    for (int ms = 0; ms < 2_000; ms++) {
      if (ms % gapMs == 0) {
        send(producer, 0, 100);
      }
      loop.runFor(1);
      totalMs += ms < 1_000 ? 0 : values.size() - broker.log(TOPIC, 0).values().size();
    }
    return totalMs;
  }

  @ParameterizedTest
  @CsvSource({"nothing,false", "get,true", "flush,true"})
  void shouldSendAnAwaitedRecordAlthoughTheBrokerIsBehind(String wait, boolean isSent)
      throws Exception {
    // given
    Producer producer = producer(1, 1);
    broker.acknowledgeAfter(1_000);
    send(producer, 0, 100);
    loop.runFor(50);
    CompletableFuture<RecordMetadata> last =
        BlockingProducer.of(producer).send(ProducerRecord.ofText(TOPIC, null, "last"));

    // when
    if (wait.equals("get")) {
      assertThatThrownBy(() -> last.get(0, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    } else if (wait.equals("flush")) {
      producer.flush();
    }
    loop.runFor(20);

    // then
    assertThat(broker.log(TOPIC, 0).values().contains("last")).isEqualTo(isSent);
  }

  @Test
  void shouldServeEveryPartitionInTurnThroughAFullSocket() {
    // given
    Producer producer = producer(20, 1);
    broker.takeBatchesPerMs(1);

    // when
    for (int ms = 0; ms < 100; ms++) {
      IntStream.range(0, 20).forEach(partition -> send(producer, partition, 10));
      loop.runFor(1);
    }

    // then
    assertThat(IntStream.range(0, 20).mapToObj(partition -> broker.log(TOPIC, partition).values()))
        .allSatisfy(stored -> assertThat(stored).hasSizeGreaterThan(50));
  }
}
