package links;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One cluster. Its address is all in which its clients differ from those of another. */
record Site(String address) {
  /** Has every compression, and is read by the groups. */
  static final String ORDERS = "orders";

  /** Has only gzip, which every client can read. */
  static final String PAYMENTS = "payments";

  /** Is compacted. */
  static final String ACCOUNTS = "accounts";

  static final int PARTITIONS = 6;
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String DELETE_RETENTION = "delete.retention.ms";

  static List<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
  }

  private Map<String, Object> settings(Map<String, String> own) {
    Map<String, Object> all = new HashMap<>(own);
    all.put("bootstrap.servers", address);
    all.put("default.api.timeout.ms", String.valueOf(PATIENCE.toMillis()));
    all.put("max.block.ms", String.valueOf(PATIENCE.toMillis()));
    all.put("enable.metrics.push", "false");
    return all;
  }

  KafkaProducer<String, String> producer(Map<String, String> own) {
    return new KafkaProducer<>(settings(own), new StringSerializer(), new StringSerializer());
  }

  KafkaConsumer<String, String> consumer(Map<String, String> own) {
    Map<String, Object> all = settings(Map.of("isolation.level", "read_committed", "enable.auto.commit", "false",
        "auto.offset.reset", "earliest", "allow.auto.create.topics", "false", "fetch.max.wait.ms", "100"));
    all.putAll(own);
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  /** Until {@link #keepTombstones}, compaction removes tombstones and markers at once, as it has in a topic that is old. */
  void createTopics() throws Exception {
    try (Admin admin = Admin.create(settings(Map.of()))) {
      short replicas = (short) admin.describeCluster().nodes().get().size();
      Map<String, String> compacted = Map.of("cleanup.policy", "compact", "segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01",
          DELETE_RETENTION, "0");
      admin.createTopics(List.of(new NewTopic(ORDERS, PARTITIONS, replicas), new NewTopic(PAYMENTS, PARTITIONS, replicas),
          new NewTopic(ACCOUNTS, PARTITIONS, replicas).configs(compacted))).all().get();
    }
  }

  void keepTombstones() throws Exception {
    try (Admin admin = Admin.create(settings(Map.of()))) {
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, ACCOUNTS),
          List.of(new AlterConfigOp(new ConfigEntry(DELETE_RETENTION, "86400000"), AlterConfigOp.OpType.SET)))).all().get();
    }
  }

  Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets(List<String> groups) throws Exception {
    try (Admin admin = Admin.create(settings(Map.of()))) {
      return admin.listConsumerGroupOffsets(
          groups.stream().collect(Collectors.toMap(group -> group, group -> new ListConsumerGroupOffsetsSpec()))).all().get();
    }
  }

  /** The records of a topic up to its present end, by partition and offset. */
  Map<TopicPartition, NavigableMap<Long, Entry>> read(String topic, String isolation) {
    List<TopicPartition> partitions = partitions(topic);
    Map<TopicPartition, NavigableMap<Long, Entry>> read = new HashMap<>();
    partitions.forEach(partition -> read.put(partition, new TreeMap<>()));
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    try (KafkaConsumer<String, String> consumer = consumer(Map.of("isolation.level", isolation))) {
      consumer.assign(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        Clients.require(System.nanoTime() - deadline < 0, topic + " cannot be read to its end at " + address);
        for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(100))) {
          Entry before = read.get(new TopicPartition(topic, each.partition())).put(each.offset(), Entry.of(each));
          Clients.require(before == null, "read twice: " + each);
        }
      }
    }
    return read;
  }
}
