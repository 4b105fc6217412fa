package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's share consumers and its Admin client, at one broker. */
class KafkaQueuesIT {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

  @TempDir Path data;
  private KafkaBroker broker;
  private Admin admin;
  private final List<KafkaShareConsumer<String, String>> workers = new ArrayList<>();

  @BeforeEach
  void start() {
    broker =
        new KafkaBroker(
            data,
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "group.share.auto.offset.reset",
            "earliest",
            "group.share.heartbeat.interval.ms",
            "100",
            "shutdown.timeout.ms",
            "1000");
    admin = broker.admin();
    KafkaBroker.await(admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1))).all());
  }

  @AfterEach
  void stop() {
    closeWorkers();
    admin.close();
    broker.close();
  }

  private void closeWorkers() {
    workers.forEach(KafkaShareConsumer::close);
    workers.clear();
  }

  private void configure(String name, String value) {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    KafkaBroker.await(
        admin
            .incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.GROUP, "q"), List.of(change)))
            .all());
  }

  /** Writes a record for each value, whose key is its first letter. */
  private void send(int partition, String... values) {
    try (var producer =
        new KafkaProducer<>(broker.client(), new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>("jobs", partition, value.substring(0, 1), value));
      }
    }
  }

  private KafkaShareConsumer<String, String> worker(int maxRecords) {
    Properties properties = broker.client();
    properties.putAll(
        SettingPairs.of(
            "group.id",
            "q",
            "share.acknowledgement.mode",
            "explicit",
            "share.acquire.mode",
            "record_limit",
            "max.poll.records",
            Integer.toString(maxRecords),
            "fetch.max.wait.ms",
            "50"));
    KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    worker.subscribe(List.of("jobs"));
    workers.add(worker);
    return worker;
  }

  private static List<ConsumerRecord<String, String>> take(
      KafkaShareConsumer<String, String> worker) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    worker.poll(Await.LIMIT).forEach(records::add);
    return records;
  }

  private static void acknowledge(
      KafkaShareConsumer<String, String> worker,
      List<ConsumerRecord<String, String>> records,
      AcknowledgeType type) {
    records.forEach(record -> worker.acknowledge(record, type));
    assertThat(worker.commitSync().values()).containsOnly(Optional.empty());
  }

  private static List<String> shown(List<ConsumerRecord<String, String>> records) {
    return records.stream()
        .map(each -> each.value() + "/" + each.deliveryCount().orElseThrow())
        .toList();
  }

  private Map<TopicPartition, SharePartitionOffsetInfo> offsets() {
    return KafkaBroker.await(
        admin
            .listShareGroupOffsets(Map.of("q", new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo("q"));
  }

  @Test
  void shouldKeepAcknowledgementsAndDeliveryCountsThroughARestart() {
    // given
    send(0, "a", "b", "c");
    var first = worker(3);
    var records = take(first);
    first.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
    first.acknowledge(records.get(2), AcknowledgeType.REJECT);
    acknowledge(first, records.subList(1, 2), AcknowledgeType.RELEASE);
    closeWorkers();

    // when
    broker.restart();

    // then
    assertThat(offsets().get(JOBS).startOffset()).isEqualTo(1);
    assertThat(offsets().get(JOBS).lag()).contains(1L);
    assertThat(shown(take(worker(3)))).containsExactly("b/2");
  }

  @Test
  void shouldGiveTheRecordsOfAKeyToOneWorkerAtATime() {
    // given
    configure("share.order", "key");
    send(0, "a1", "a2", "b1");
    var first = worker(1);
    var second = worker(3);
    var held = take(first);

    // when
    var meanwhile = take(second);
    acknowledge(second, meanwhile, AcknowledgeType.ACCEPT);
    acknowledge(first, held, AcknowledgeType.ACCEPT);

    // then
    assertThat(shown(held)).containsExactly("a1/1");
    assertThat(shown(meanwhile)).containsExactly("b1/1");
    assertThat(shown(take(second))).containsExactly("a2/1");
  }

  @Test
  void shouldRefuseTheAcknowledgementOfARecordWhoseLockHasEnded() {
    // given
    configure("share.record.lock.duration.ms", "100");
    send(0, "a");
    var slow = worker(1);
    var held = take(slow);
    configure("share.record.lock.duration.ms", "600000");
    var other = worker(1);
    var again = take(other);

    // when
    slow.acknowledge(held.get(0), AcknowledgeType.ACCEPT);
    var outcome = slow.commitSync().values().iterator().next();

    // then
    assertThat(outcome).containsInstanceOf(InvalidRecordStateException.class);
    acknowledge(other, again, AcknowledgeType.ACCEPT);
    assertThat(offsets().get(JOBS).lag()).contains(0L);
  }

  @Test
  void shouldReadAnAddedPartitionFromItsStart() {
    // given
    send(0, "a");
    var first = worker(1);
    acknowledge(first, take(first), AcknowledgeType.ACCEPT);
    closeWorkers();
    configure("share.auto.offset.reset", "latest");

    // when
    KafkaBroker.await(admin.createPartitions(Map.of("jobs", NewPartitions.increaseTo(2))).all());
    send(1, "b");

    // then
    assertThat(shown(take(worker(1)))).containsExactly("b/1");
  }

  @Test
  void shouldResetAndDeleteAQueueOnlyWithoutWorkers() {
    // given
    send(0, "a", "b");
    var first = worker(2);
    acknowledge(first, take(first), AcknowledgeType.ACCEPT);
    assertThat(admin.deleteShareGroups(List.of("q")).all())
        .failsWithin(Await.LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(GroupNotEmptyException.class);
    closeWorkers();

    // when
    KafkaBroker.await(admin.alterShareGroupOffsets("q", Map.of(JOBS, 1L)).all());
    send(0, "c");

    // then
    assertThat(shown(take(worker(2)))).containsExactly("b/1", "c/1");
    closeWorkers();
    KafkaBroker.await(admin.deleteShareGroups(List.of("q")).all());
    assertThat(KafkaBroker.await(admin.listGroups().all())).isEmpty();
    assertThat(shown(take(worker(1)))).containsExactly("a/1");
  }
}
