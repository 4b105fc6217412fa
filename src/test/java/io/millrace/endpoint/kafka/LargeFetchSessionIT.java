package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions of so many partitions that the shards watch them: no news may be left out. */
final class LargeFetchSessionIT {
  private static final String TOPIC = "many";
  private static final int PARTITIONS = 120;
  private static final int VERSION = 12;
  private static final int LONGER_THAN_THE_TEST_MS = 600_000;

  @TempDir Path data;
  private KafkaBroker broker;
  private Admin admin;
  private RawKafkaClient reader;
  private RawKafkaClient writer;
  private int sessionId;
  private int epoch;
  private byte isolationLevel;
  private int maxBytes = 1 << 20;
  private final Map<Integer, Long> toAsk = new TreeMap<>();
  private final Set<Integer> toForget = new TreeSet<>();

  /** Opens a session at the start of all partitions, in which all are quiet. */
  private void start(int shards) throws Exception {
    broker = new KafkaBroker(data, "log.shards", Integer.toString(shards));
    admin = broker.admin();
    await(admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1))).all());
    reader = new RawKafkaClient("127.0.0.1", broker.port());
    writer = new RawKafkaClient("127.0.0.1", broker.port());
    for (int partition = 0; partition < PARTITIONS; partition++) {
      toAsk.put(partition, 0L);
    }
    assertThat(fetch()).hasSize(PARTITIONS);
  }

  @AfterEach
  void stop() throws Exception {
    reader.close();
    writer.close();
    admin.close();
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldTellExactlyThePartitionsWithNews(int shards) throws Exception {
    // given
    start(shards);
    Random random = Seeds.random(shards);
    long[] ends = new long[PARTITIONS];
    Map<Integer, Long> positions = new TreeMap<>();
    Map<Integer, Long> toldEnds = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      positions.put(partition, 0L);
      toldEnds.put(partition, 0L);
    }

    for (int step = 0; step < Seeds.count(400); step++) {
      // when
      for (int change = random.nextInt(4); change > 0; change--) {
        int partition = random.nextInt(12);
        int kind = random.nextInt(6);
        if (kind < 4) {
          produce(partition);
          ends[partition]++;
        } else if (kind == 4 && !toForget.contains(partition)) {
          toAsk.put(partition, Math.max(0, ends[partition] - random.nextInt(2)));
          positions.put(partition, toAsk.get(partition));
        } else if (!toAsk.containsKey(partition) && positions.remove(partition) != null) {
          toForget.add(partition);
          toldEnds.remove(partition);
        }
      }
      Map<Integer, PartitionData> told = fetch();

      // then
      Map<Integer, Long> expected = new TreeMap<>();
      positions.forEach(
          (partition, position) -> {
            long end = ends[partition];
            if (position < end || toldEnds.getOrDefault(partition, -1L) != end) {
              expected.put(partition, end - position);
              toldEnds.put(partition, end);
            }
          });
      assertThat(counts(told)).as("records in step %d", step).isEqualTo(expected);
      for (int partition : told.keySet()) {
        if (random.nextInt(4) > 0) {
          positions.put(partition, ends[partition]);
          toAsk.put(partition, ends[partition]);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldWakeAWaitingFetchThatNamesNoPartition(int shards) throws Exception {
    // given
    start(shards);

    for (int partition = 0; partition < 6; partition++) {
      send(LONGER_THAN_THE_TEST_MS);

      // when
      produce(partition);

      // then
      assertThat(counts(receive())).isEqualTo(Map.of(partition, 1L));
      toAsk.put(partition, 1L);
    }
  }

  @Test
  @LongRun
  void shouldAnswerEachWaitingFetchWithRecordsAtTheReadersPositions() throws Exception {
    // given
    start(3);
    Random random = Seeds.random(3);
    long[] ends = new long[12];
    long[] positions = new long[ends.length];

    for (int step = 0; step < Seeds.count(400); step++) {
      // when
      maxBytes = random.nextInt(8) == 0 ? 1 : 1 << 20;
      send(LONGER_THAN_THE_TEST_MS);
      int batches = Arrays.equals(positions, ends) ? 1 + random.nextInt(3) : 0;
      for (int i = 0; i < batches; i++) {
        int partition = random.nextInt(ends.length);
        produce(partition);
        ends[partition]++;
      }
      Map<Integer, PartitionData> told = receive();

      // then
      assertThat(counts(told).values()).as("step %d", step).anyMatch(count -> count > 0);
      for (PartitionData one : told.values()) {
        int partition = one.partitionIndex();
        if (random.nextInt(8) == 0) {
          continue; // A reader that drops records gets them again.
        }
        for (var batch : ((MemoryRecords) one.records()).batches()) {
          assertThat(batch.baseOffset()).isEqualTo(positions[partition]);
          positions[partition]++;
          toAsk.put(partition, positions[partition]);
        }
      }
    }
  }

  @Test
  void shouldGiveAQuietPartitionItsTurnBesideOneWithABacklog() throws Exception {
    // given
    start(1);
    maxBytes = 1;
    for (int record = 0; record < 5; record++) {
      produce(0);
    }
    fetch();
    produce(1);
    List<Integer> served = new ArrayList<>();

    // when
    for (long offset = 1; offset <= 2; offset++) {
      toAsk.put(0, offset);
      counts(fetch()).forEach((partition, count) -> served.add(count > 0 ? partition : -1));
    }

    // then
    assertThat(served).containsOnlyOnce(0, 1);
  }

  @Test
  void shouldWakeAReaderOfCommittedRecordsOnlyWhenTheTransactionEnds() throws Exception {
    // given
    isolationLevel = 1;
    start(2);
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", "a");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      fetch(); // The coordinator's topic is in the image now.
      producer.beginTransaction();
      await(producer.send(new ProducerRecord<>(TOPIC, 7, null, "first")));
      PartitionData open = fetch().get(7);
      send(LONGER_THAN_THE_TEST_MS);
      await(producer.send(new ProducerRecord<>(TOPIC, 7, null, "second")));

      // when
      producer.commitTransaction();

      // then
      assertThat(List.of(open.highWatermark(), open.lastStableOffset())).containsExactly(1L, 0L);
      assertThat(counts(receive())).isEqualTo(Map.of(7, 3L));
    }
  }

  @Test
  void shouldTellOfDeletedRecordsAndOfADeletedTopic() throws Exception {
    // given
    start(2);
    produce(3);
    toAsk.put(3, 1L);
    fetch();

    // when
    await(
        admin
            .deleteRecords(Map.of(new TopicPartition(TOPIC, 3), RecordsToDelete.beforeOffset(1)))
            .all());
    Map<Integer, PartitionData> raised = fetch();
    send(LONGER_THAN_THE_TEST_MS);
    await(admin.deleteTopics(List.of(TOPIC)).all());
    Map<Integer, PartitionData> woken = receive();

    // then
    assertThat(raised).containsOnlyKeys(3);
    assertThat(raised.get(3).logStartOffset()).isEqualTo(1);
    assertThat(woken.values()).isNotEmpty().allMatch(partition -> partition.errorCode() != 0);
    assertThat(fetch().values())
        .hasSize(PARTITIONS)
        .allMatch(partition -> partition.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  private void produce(int partition) throws IOException {
    MemoryRecords batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[10]));
    assertThat(writer.produce(1, TOPIC, partition, batch).errorCode()).isZero();
  }

  private Map<Integer, PartitionData> fetch() throws IOException {
    send(0);
    return receive();
  }

  private void send(int maxWaitMs) throws IOException {
    FetchTopic topic = new FetchTopic().setTopic(TOPIC);
    toAsk.forEach(
        (partition, offset) ->
            topic
                .partitions()
                .add(
                    new FetchPartition()
                        .setPartition(partition)
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(1 << 20)));
    FetchRequestData request =
        new FetchRequestData()
            .setSessionId(sessionId)
            .setSessionEpoch(epoch++)
            .setIsolationLevel(isolationLevel)
            .setMaxWaitMs(maxWaitMs)
            .setMinBytes(1)
            .setMaxBytes(maxBytes)
            .setTopics(List.of(topic))
            .setForgottenTopicsData(
                List.of(new ForgottenTopic().setTopic(TOPIC).setPartitions(List.copyOf(toForget))));
    toAsk.clear();
    toForget.clear();
    reader.send(ApiMessageType.FETCH, VERSION, epoch, request);
  }

  private Map<Integer, PartitionData> receive() throws IOException {
    FetchResponseData response =
        (FetchResponseData) reader.receive(ApiMessageType.FETCH, VERSION, epoch);
    assertThat(response.errorCode()).isZero();
    sessionId = response.sessionId();
    Map<Integer, PartitionData> told = new TreeMap<>();
    response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(one -> assertThat(told.put(one.partitionIndex(), one)).as("told twice").isNull());
    return told;
  }

  /** The number of batches of each partition, of which each has one record. */
  private static Map<Integer, Long> counts(Map<Integer, PartitionData> told) {
    Map<Integer, Long> counts = new TreeMap<>();
    told.forEach(
        (partition, data) -> {
          counts.put(partition, 0L);
          ((MemoryRecords) data.records())
              .batches()
              .forEach(batch -> counts.merge(partition, 1L, Long::sum));
        });
    return counts;
  }
}
