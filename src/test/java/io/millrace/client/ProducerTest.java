package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ModelBroker.Faults;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.record.KeyHash;
import io.millrace.record.RecordHeader;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProducerTest {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 6;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(7));

  ProducerTest() {
    broker.createTopic(TOPIC, PARTITIONS);
  }

  private Producer producer(String... settings) {
    return producer(Partitioners.named("default"), settings);
  }

  private Producer producer(Partitioner partitioner, String... settings) {
    SettingValues given = ProducerSettings.of(SettingPairs.of(settings));
    return new Producer(given, partitioner, loop, broker, new Random(7));
  }

  private <T> Future<T> settled(Future<T> future) {
    assertThat(loop.runUntil(future::isComplete, 600_000)).isTrue();
    return future;
  }

  private static ErrorCode code(Future<?> failed) {
    assertThat(failed.failed()).isTrue();
    return ((StreamException) failed.cause()).code();
  }

  @Test
  void shouldPutAKeyWhereKafkaPutsIt() {
    // given
    Producer producer = producer();

    // when
    for (int i = 0; i < 100; i++) {
      producer.send(ProducerRecord.ofText(TOPIC, "key" + i, "v"));
    }
    settled(producer.flush());
    RecordMetadata metadata =
        settled(producer.send(ProducerRecord.ofText(TOPIC, "airport", "v"))).result();

    // then
    int expected = KeyHash.partitionFor(StandardCharsets.UTF_8.encode("airport"), PARTITIONS);
    assertThat(metadata.partition()).isEqualTo(expected);
  }

  @Test
  void shouldSpreadRecordsWithoutKeyEvenlyInWholeBatches() {
    // given
    Producer producer = producer("batch.size", "200");

    // when
    for (int i = 0; i < 1_200; i++) {
      producer.send(ProducerRecord.ofText(TOPIC, null, "value" + i));
    }
    settled(producer.flush());

    // then
    for (int partition = 0; partition < PARTITIONS; partition++) {
      ModelLog log = broker.log(TOPIC, partition);
      assertThat(log.values().size()).isBetween(150, 250);
      assertThat(log.batches().size()).isLessThan(log.values().size() / 2);
    }
  }

  @Test
  void shouldAskACustomPartitioner() {
    // given
    Producer producer = producer((record, count) -> count - 1);

    // when
    RecordMetadata metadata =
        settled(producer.send(ProducerRecord.ofText(TOPIC, "Banana", "v"))).result();

    // then
    assertThat(metadata.partition()).isEqualTo(PARTITIONS - 1);
  }

  @Test
  void shouldFailARecordWhosePartitionDoesNotExist() {
    // given
    Producer producer = producer((record, count) -> count);
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));

    // when
    Future<RecordMetadata> sent = producer.send(ProducerRecord.ofText(TOPIC, null, "v"));

    // then
    assertThat(code(sent)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @ParameterizedTest
  @CsvSource({"1, default, true", "3, default, true", "3, default, false", "3, custom, true"})
  void shouldPlaceRecordsAgainInOrderWhenTheTopicHasShrunk(
      int count, String partitioner, String isIdempotent) {
    // given
    Producer producer =
        producer(
            partitioner.equals("custom")
                ? (record, partitions) -> Partitioner.byKey(record, partitions)
                : Partitioners.BY_KEY,
            "batch.size",
            "200",
            "enable.idempotence",
            isIdempotent);
    settled(producer.send(ProducerRecord.ofText(TOPIC, "first", "v")));

    // when
    broker.createTopic(TOPIC, count);
    Future<RecordMetadata> named =
        producer.send(ProducerRecord.ofText(TOPIC, "named", "v").withPartition(PARTITIONS - 1));
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < 2_100; i++) {
      sent.add(producer.send(ProducerRecord.ofText(TOPIC, i % 21 == 0 ? null : "k" + i % 21, "v")));
      if (i % 7 == 0) {
        loop.runUntil(() -> false, 1);
      }
    }
    settled(producer.flush());

    // then
    assertThat(code(named)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(sent.stream().filter(Future::succeeded).count()).isEqualTo(sent.size());
    assertThat(IntStream.range(0, count).map(each -> broker.log(TOPIC, each).values().size()).sum())
        .isEqualTo(sent.size());
    for (int key = 1; key < 21; key++) {
      int partition = KeyHash.partitionFor(StandardCharsets.UTF_8.encode("k" + key), count);
      List<RecordMetadata> ofKey =
          IntStream.iterate(key, i -> i < sent.size(), i -> i + 21)
              .mapToObj(i -> sent.get(i).result())
              .toList();
      assertThat(ofKey).map(RecordMetadata::partition).containsOnly(partition);
      assertThat(ofKey).map(RecordMetadata::offset).isSorted();
    }
  }

  @Test
  void shouldRefuseARecordThatIsTooLargeAtOnce() {
    // given
    Producer producer = producer("max.request.size", "1000");

    // when
    Future<RecordMetadata> sent =
        producer.send(ProducerRecord.ofText(TOPIC, null, "x".repeat(1_001)));

    // then
    assertThat(code(sent)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(sent.cause()).hasMessageContaining("max.request.size, which is 1000");
  }

  @Test
  void shouldReturnAnErrorThatDoesNotPassAtOnceAndGoOn() {
    // given
    Producer producer = producer();
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "first").withPartition(0)));
    broker.faults(new Faults(0, 0, 0, 1, 0));
    int before = broker.produceRequests();

    // when
    Future<RecordMetadata> rejected =
        settled(producer.send(ProducerRecord.ofText(TOPIC, null, "bad").withPartition(0)));
    broker.faults(Faults.NONE);
    Future<RecordMetadata> next =
        settled(producer.send(ProducerRecord.ofText(TOPIC, null, "next").withPartition(0)));

    // then
    assertThat(code(rejected)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(next.result().offset()).isEqualTo(1);
    assertThat(broker.produceRequests() - before).isEqualTo(2);
  }

  @Test
  void shouldGoOnWhenTheBrokerHasForgottenTheProducer() {
    // given
    Producer producer = producer();
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "first").withPartition(0)));
    broker.log(TOPIC, 0).forgetProducers();

    // when
    Future<RecordMetadata> next =
        settled(producer.send(ProducerRecord.ofText(TOPIC, null, "next").withPartition(0)));

    // then
    assertThat(next.result().offset()).isEqualTo(1);
    assertThat(broker.log(TOPIC, 0).values()).containsExactly("first", "next");
  }

  @Test
  void shouldRetryABatchWhoseRefusalArrivesAfterTheBatchBeforeItIsStored() {
    // given
    Producer producer = producer("batch.size", "100");
    List<String> values = List.of("a".repeat(100), "b".repeat(100));
    broker.refuseBatch(ErrorCode.NOT_LEADER_OR_FOLLOWER, 1);
    broker.refuseBatch(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 2_000);

    // when
    var sent =
        values.stream()
            .map(value -> producer.send(ProducerRecord.ofText(TOPIC, null, value).withPartition(0)))
            .toList();

    // then
    assertThat(settled(Future.all(sent)).cause()).isNull();
    assertThat(broker.log(TOPIC, 0).values()).isEqualTo(values);
  }

  @Test
  void shouldLingerForMoreRecordsAndThenSend() {
    // given
    Producer producer = producer("linger.ms", "50");
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));
    long start = loop.elapsedNanos();

    // when
    Future<RecordMetadata> sent =
        producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0));
    loop.runFor(30);
    producer.send(ProducerRecord.ofText(TOPIC, null, "w").withPartition(0));
    settled(sent);

    // then
    assertThat((loop.elapsedNanos() - start) / 1_000_000).isBetween(50L, 70L);
    assertThat(broker.log(TOPIC, 0).batches()).hasSize(2);
  }

  @Test
  void shouldAcknowledgeWithoutAnswerWhenAcksIsZero() {
    // given
    Producer producer = producer("acks", "0");

    // when
    RecordMetadata metadata =
        settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0))).result();
    loop.runFor(100);

    // then
    assertThat(metadata.hasOffset()).isFalse();
    assertThat(broker.log(TOPIC, 0).values()).containsExactly("v");
  }

  @Test
  void shouldPushBackAndRefuseWhenItsMemoryIsUsedUp() {
    // given
    Producer producer = producer("buffer.memory", "40000", "batch.size", "1000");
    var stream = producer.stream();
    broker.down(true);
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    boolean[] drained = {false};

    // when
    while (sent.isEmpty() || !sent.get(sent.size() - 1).failed()) {
      sent.add(producer.send(ProducerRecord.ofText(TOPIC, null, "x".repeat(100))));
    }
    boolean full = stream.writeQueueFull();
    stream.drainHandler(nothing -> drained[0] = true);
    boolean drainedWhileFull = drained[0];
    broker.down(false);
    settled(producer.flush());
    loop.runFor(10);

    // then
    assertThat(code(sent.get(sent.size() - 1))).isEqualTo(ErrorCode.BUFFER_EXHAUSTED);
    assertThat(full).isTrue();
    assertThat(drainedWhileFull).isFalse();
    assertThat(drained[0]).isTrue();
    assertThat(producer.bufferedBytes()).isZero();
    assertThat(sent.subList(0, sent.size() - 1)).allMatch(Future::succeeded);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 100", "1000, 0, 1100", "0, 3, 150"})
  void shouldCountTheObjectsOfRecordsThatWaitForTheirTopic(
      int valueBytes, int headers, int leastHeapBytes) {
    // given
    Producer producer = producer("buffer.memory", "1000000");
    ProducerRecord record = withHeaders(headers, "x".repeat(valueBytes));

    // when
    long taken = Stream.generate(() -> producer.send(record)).takeWhile(s -> !s.failed()).count();
    settled(producer.flush());

    // then
    assertThat(taken * leastHeapBytes).isBetween(750_000L, 1_000_000L);
    assertThat(producer.bufferedBytes()).isZero();
  }

  @Test
  void shouldKeepARecordAsItIsWhileItWaitsForItsTopic() {
    // given
    ByteBuffer partlyRead = ByteBuffer.wrap(new byte[] {1, 2, 3}).position(1);
    List<RecordHeader> headers =
        List.of(
            RecordHeader.ofText("größe", ""),
            new RecordHeader("", null),
            new RecordHeader("größe", partlyRead));
    ProducerRecord record = new ProducerRecord(TOPIC, 1, 42, partlyRead, null, headers);

    // when
    ParkedRecord parked = new ParkedRecord(0, record, 0, 0, null);

    // then
    assertThat(parked.recordFor(TOPIC)).isEqualTo(record);
    assertThat(partlyRead.position()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"0, 150000", "5, 110000"})
  void shouldTakeABurstBeforeItsTopicIsKnown(int headers, int count) {
    // given
    Producer producer = producer();
    ProducerRecord record = withHeaders(headers, "x".repeat(100));

    // when
    var sent = Stream.generate(() -> producer.send(record)).limit(count).toList();

    // then
    assertThat(sent.stream().filter(Future::failed).count()).isZero();
  }

  @Test
  void shouldSendAFirstRecordWhoseObjectsExceedTheBuffer() {
    // given
    Producer producer = producer("buffer.memory", "2000", "batch.size", "100");

    // when
    Future<RecordMetadata> sent = settled(producer.send(withHeaders(200, "v")));

    // then
    assertThat(sent.cause()).isNull();
  }

  private static ProducerRecord withHeaders(int count, String value) {
    ProducerRecord record = ProducerRecord.ofText(TOPIC, "k", value);
    for (int header = 0; header < count; header++) {
      record = record.withHeader("h", "v");
    }
    return record;
  }

  @Test
  void shouldFailWhatIsNotDeliveredInTimeAndSayWhy() {
    // given
    Producer producer =
        producer("request.timeout.ms", "100", "delivery.timeout.ms", "500", "max.block.ms", "1000");
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));
    broker.down(true);
    loop.runFor(10); // A record that leaves before the loss is noticed has an unknown outcome.

    // when
    Future<RecordMetadata> sent =
        settled(producer.send(ProducerRecord.ofText(TOPIC, null, "late").withPartition(0)));

    // then
    assertThat(code(sent)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(sent.cause()).hasMessageContaining("delivery.timeout.ms");
  }

  @Test
  void shouldSayWhatStoodInTheWayWhenTheTimeIsUp() {
    // given
    Producer producer =
        producer(
            "request.timeout.ms",
            "100",
            "delivery.timeout.ms",
            "500",
            "max.block.ms",
            "1000",
            "max.in.flight.requests.per.connection",
            "1",
            "batch.size",
            "200");
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));
    broker.faults(new ModelBroker.Faults(0, 1, 0, 0, 0));

    // when
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      sent.add(producer.send(ProducerRecord.ofText(TOPIC, null, "x".repeat(150)).withPartition(0)));
    }
    sent.forEach(this::settled);

    // then
    assertThat(sent)
        .allSatisfy(
            future -> {
              assertThat(code(future)).isEqualTo(ErrorCode.THROTTLED);
              assertThat(future.cause()).hasMessageContaining("delivery.timeout.ms");
            });
  }

  @Test
  void shouldFailWhatIsLeftWhenClosedWithoutPatience() {
    // given
    Producer producer = producer();
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));
    broker.down(true);
    loop.runFor(100);
    Future<RecordMetadata> sent =
        producer.send(ProducerRecord.ofText(TOPIC, null, "left").withPartition(0));

    // when
    Future<Void> closed = settled(producer.close(Duration.ofMillis(100)));

    // then
    assertThat(code(closed)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(code(sent)).isEqualTo(ErrorCode.CLOSED);
    assertThat(code(producer.send(ProducerRecord.ofText(TOPIC, null, "after"))))
        .isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void shouldLeaveNoTimerBehindThatHoldsAClosedProducer() {
    // given
    Producer producer = producer();
    settled(producer.send(ProducerRecord.ofText(TOPIC, null, "v").withPartition(0)));

    // when
    settled(producer.close(Duration.ofHours(1)));

    // then
    assertThat(loop.tasksAfter(60_000)).isZero();
  }

  @Test
  void shouldCallEveryCallbackAlthoughOneThrows() {
    // given
    Producer producer = producer();
    List<String> called = new ArrayList<>();

    // when
    producer.send(
        ProducerRecord.ofText(TOPIC, null, "a").withPartition(0),
        (metadata, failure) -> {
          throw new IllegalStateException("the application's");
        });
    producer.send(
        ProducerRecord.ofText(TOPIC, null, "b").withPartition(0),
        (metadata, failure) -> called.add("b"));
    settled(producer.flush());

    // then
    assertThat(called).containsExactly("b");
    assertThat(loop.reported()).singleElement().asString().contains("the application's");
  }

  @Test
  void shouldCompressBatchesAsAUnit() {
    // given
    Producer producer = producer("compression.type", "zstd", "linger.ms", "10");

    // when
    for (int i = 0; i < 200; i++) {
      producer.send(ProducerRecord.ofText(TOPIC, null, "the same text").withPartition(0));
    }
    settled(producer.flush());

    // then
    int stored = broker.log(TOPIC, 0).batches().stream().mapToInt(java.nio.Buffer::limit).sum();
    assertThat(broker.log(TOPIC, 0).values()).hasSize(200).containsOnly("the same text");
    assertThat(stored).isLessThan(1_000);
  }

  @Test
  void shouldFailRecordsWithTheReasonUntilItsUserMayWrite() {
    // given
    Producer producer = producer();
    broker.refuseIds(true);

    // when
    Future<?> refused = settled(producer.send(ProducerRecord.ofText(TOPIC, "k", "refused")));
    broker.refuseIds(false);
    RecordMetadata stored = settled(producer.send(ProducerRecord.ofText(TOPIC, "k", "v"))).result();

    // then
    assertThat(code(refused)).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    assertThat(broker.log(TOPIC, stored.partition()).values()).containsExactly("v");
  }
}
