package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One side of a link, as Kafka's clients and the commands see it. */
record LinkSite(Properties client, Admin admin, int tcpPort) implements AutoCloseable {
  LinkSite(Properties client, int tcpPort) {
    this(client, Admin.create(client), tcpPort);
  }

  String address() {
    return client.getProperty("bootstrap.servers");
  }

  CommandResult tryCommand(String words) {
    return TerminalRun.result((words + " -b 127.0.0.1:" + tcpPort).split(" "));
  }

  String command(String words) {
    return TerminalRun.run((words + " -b 127.0.0.1:" + tcpPort).split(" "));
  }

  /** Creates a link that is quick to sync and to promote. */
  String link(String name, LinkSite source, String options) {
    return command(
        "link create %s --from %s --set sync.interval.ms=100 --set promotion.quiet.ms=0 %s"
            .formatted(name, source.address(), options));
  }

  void awaitDescription(String link, String text) {
    until(
        link + " says: " + text,
        () -> assertThat(command("link describe " + link)).contains(text) != null);
  }

  void create(String topic, int partitions, Map<String, String> settings) {
    await(
        admin
            .createTopics(
                List.of(
                    new NewTopic(topic, Optional.of(partitions), Optional.empty())
                        .configs(settings)))
            .all());
  }

  KafkaProducer<String, String> producer(Map<String, String> settings) {
    Properties all = new Properties();
    all.putAll(client);
    all.put("linger.ms", "0");
    all.putAll(settings);
    return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
  }

  /** Writes each value to partition 0, as a batch of its own with itself as the key. */
  void write(String topic, String... values) {
    try (KafkaProducer<String, String> producer = producer(Map.of())) {
      for (String value : values) {
        await(producer.send(new ProducerRecord<>(topic, 0, value, value)));
      }
    }
  }

  /** The committed records of a topic, each as partition, offset, timestamp, key and value. */
  List<String> read(String topic) {
    Properties all = new Properties();
    all.putAll(client);
    all.putAll(
        Map.of(
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            "20",
            "allow.auto.create.topics",
            "false"));
    List<String> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList();
      assertThat(partitions).as("the partitions of " + topic).isNotEmpty();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      until(
          topic + " is read to its end",
          () -> {
            for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(50))) {
              records.add(
                  "%s@%05d %s %s=%s"
                      .formatted(
                          each.partition(),
                          each.offset(),
                          each.timestamp(),
                          each.key(),
                          each.value()));
            }
            return partitions.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
          });
    }
    return records.stream().sorted().toList();
  }

  List<String> values(String topic) {
    return read(topic).stream().map(record -> record.substring(record.indexOf('=') + 1)).toList();
  }

  void awaitValues(String topic, String... values) {
    until(
        topic + " has " + List.of(values),
        () -> assertThat(values(topic)).containsExactly(values) != null);
  }

  long offset(String topic, OffsetSpec which) {
    TopicPartition first = new TopicPartition(topic, 0);
    return await(admin.listOffsets(Map.of(first, which)).partitionResult(first)).offset();
  }

  String setting(String topic, String name) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return await(admin.describeConfigs(List.of(resource)).all()).get(resource).get(name).value();
  }

  void commit(String group, String topic, long offset) {
    await(
        admin
            .alterConsumerGroupOffsets(
                group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset, "kept")))
            .all());
  }

  void awaitCommitted(String group, String topic, long offset) {
    until(
        group + " is at " + offset,
        () ->
            assertThat(
                        await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                            .get(new TopicPartition(topic, 0)))
                    .returns(offset, OffsetAndMetadata::offset)
                    .returns("kept", OffsetAndMetadata::metadata)
                != null);
  }

  void awaitQueue(String queue, TopicPartition partition, long offset) {
    until(
        queue + " starts at " + offset,
        () ->
            Optional.ofNullable(
                    await(
                            admin
                                .listShareGroupOffsets(
                                    Map.of(queue, new ListShareGroupOffsetsSpec()))
                                .partitionsToOffsetInfo(queue))
                        .get(partition))
                .filter(found -> found.startOffset() == offset)
                .isPresent());
  }

  @Override
  public void close() {
    admin.close();
  }
}
