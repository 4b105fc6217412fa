package io.millrace.endpoint.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that Kafka's own client sees of the data of a broker or a cluster, a line for each
 * fact: topics and their settings, every record with its bytes, groups and their offsets. The same
 * data gives the same lines.
 */
final class KafkaFacts implements AutoCloseable {
  private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration POLL = Duration.ofMillis(500);

  private final SortedSet<String> facts = new TreeSet<>();
  private final Admin admin;
  private final KafkaConsumer<byte[], byte[]> consumer;

  private KafkaFacts(Properties client) {
    Map<String, Object> settings = new HashMap<>();
    client.forEach((name, value) -> settings.put((String) name, value));
    settings.put("default.api.timeout.ms", 30_000);
    // A fetch that waits at the end of one partition holds up that of the next.
    settings.put("fetch.max.wait.ms", 20);
    admin = Admin.create(settings);
    consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  /** The facts that a client with these settings sees. */
  static SortedSet<String> seenBy(Properties client) {
    try (KafkaFacts seen = new KafkaFacts(client)) {
      seen.readAll();
      return seen.facts;
    }
  }

  private void readAll() {
    facts.add("cluster " + KafkaBroker.await(admin.describeCluster().clusterId()));
    KafkaBroker.await(
            admin.describeTopics(KafkaBroker.await(admin.listTopics().names())).allTopicNames())
        .values()
        .forEach(this::readTopic);
    KafkaBroker.await(admin.listGroups().all()).forEach(this::readGroup);
  }

  private void readTopic(TopicDescription topic) {
    String name = topic.name();
    facts.add("topic %s %s %d".formatted(name, topic.topicId(), topic.partitions().size()));
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    for (ConfigEntry entry :
        KafkaBroker.await(admin.describeConfigs(List.of(resource)).all()).get(resource).entries()) {
      if (entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG) {
        facts.add("config %s %s=%s".formatted(name, entry.name(), entry.value()));
      }
    }
    topic.partitions().stream()
        .map(partition -> new TopicPartition(name, partition.partition()))
        .forEach(this::readRecords);
  }

  private void readRecords(TopicPartition partition) {
    List<TopicPartition> alone = List.of(partition);
    long start = consumer.beginningOffsets(alone).get(partition);
    long end = consumer.endOffsets(alone).get(partition);
    facts.add("range %s %d..%d".formatted(partition, start, end));
    consumer.assign(alone);
    consumer.seekToBeginning(alone);
    long deadline = System.nanoTime() + READ_NANOS;
    while (consumer.position(partition) < end) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(
            "%s is read up to %d of %d".formatted(partition, consumer.position(partition), end));
      }
      consumer.poll(POLL).forEach(record -> facts.add(fact(partition, record)));
    }
  }

  private static String fact(TopicPartition partition, ConsumerRecord<byte[], byte[]> record) {
    StringBuilder fact =
        new StringBuilder(
            "record %s %08d %d %s %s %s"
                .formatted(
                    partition,
                    record.offset(),
                    record.timestamp(),
                    record.timestampType(),
                    hex(record.key()),
                    hex(record.value())));
    for (Header header : record.headers()) {
      fact.append(' ').append(header.key()).append('=').append(hex(header.value()));
    }
    return fact.toString();
  }

  private static String hex(byte @Nullable [] bytes) {
    return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
  }

  private void readGroup(GroupListing group) {
    String id = group.groupId();
    facts.add("group %s %s".formatted(id, group.type().orElse(null)));
    KafkaBroker.await(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata())
        .forEach(
            (partition, committed) ->
                facts.add(
                    "committed %s %s %d %s"
                        .formatted(id, partition, committed.offset(), committed.metadata())));
  }

  @Override
  public void close() {
    consumer.close();
    admin.close();
  }
}
