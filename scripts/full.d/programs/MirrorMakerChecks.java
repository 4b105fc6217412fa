import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;

/**
 * The checks of what MirrorMaker 2 copies from one cluster to another, run for both directions at
 * once. Each cluster has its own topic "orders". Says "ok NAME", or "FAILED NAME" and why.
 */
final class MirrorMakerChecks {
  private static final String TOPIC = "orders";
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final List<String> PROTOCOLS = List.of("classic", "consumer");
  private static final Map<String, String> SETTINGS =
      Map.of(
          "retention.ms", "86400000",
          "segment.ms", "3600000",
          "max.message.bytes", "2000000",
          "preallocate", "true");

  private final Cluster source;
  private final Cluster target;
  private final String copy;

  /** The committed records of each partition, as {@link #line} shows them. */
  private final Map<Integer, List<String>> written = new TreeMap<>();

  private final long begunMs = System.currentTimeMillis();
  private int sent;

  private record Cluster(String alias, String bootstrap, Admin admin) {
    static Cluster of(String named) {
      String[] parts = named.split("=");
      return new Cluster(parts[0], parts[1], Admin.create(Map.of("bootstrap.servers", parts[1])));
    }

    Map<String, Object> with(Map<String, Object> settings) {
      Map<String, Object> all = new HashMap<>(settings);
      all.put("bootstrap.servers", bootstrap);
      return all;
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
      return new KafkaProducer<>(with(settings), new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
      Map<String, Object> all = with(settings);
      all.put("auto.offset.reset", "earliest");
      all.put("isolation.level", "read_committed");
      all.put("enable.auto.commit", false);
      all.put("allow.auto.create.topics", false);
      return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }
  }

  private interface Check {
    void run() throws Exception;
  }

  private MirrorMakerChecks(Cluster source, Cluster target) {
    this.source = source;
    this.target = target;
    this.copy = source.alias() + "." + TOPIC;
  }

  /** Takes two clusters, each as ALIAS=BOOTSTRAP. */
  public static void main(String[] args) throws Exception {
    Cluster first = Cluster.of(args[0]);
    Cluster second = Cluster.of(args[1]);
    FutureTask<Boolean> back = new FutureTask<>(new MirrorMakerChecks(second, first)::run);
    new Thread(back).start();
    System.exit(new MirrorMakerChecks(first, second).run() & back.get() ? 0 : 1);
  }

  /** Each check builds on those before it. */
  private boolean run() {
    return check("a new topic, with its settings", this::copiesTopic)
        && check("records in each compression and in transactions", this::copiesRecords)
        && check("a new partition", this::copiesPartition)
        && check("changed and removed settings", this::copiesSettings)
        && check("an ACL", this::copiesAcl)
        && check("checkpoints and offsets of groups", this::copiesOffsets)
        && check("offsets follow their groups", this::copiesLaterOffsets)
        && check("groups go on at the target", this::movesGroups)
        && check("heartbeats", this::copiesHeartbeats);
  }

  private boolean check(String what, Check check) {
    String name = source.alias() + " to " + target.alias() + ": " + what;
    try {
      check.run();
      System.out.println("ok " + name);
      return true;
    } catch (Exception e) {
      System.out.println("FAILED " + name + "\n" + e);
      return false;
    }
  }

  private void copiesTopic() throws Exception {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    if (source.alias().equals("millrace")) {
      settings.put("flush.mode", "ack"); // Kafka would refuse the topic with it.
    }
    NewTopic topic = new NewTopic(TOPIC, 3, (short) 1).configs(settings);
    source.admin().createTopics(List.of(topic)).all().get();
    await(SETTINGS, this::settingsOfCopy);
    createGroups();
  }

  /**
   * Creates the groups before there are offsets to copy. MirrorMaker restarts its task for each new
   * group, and logs an error if that interrupts a copy.
   */
  private void createGroups() throws Exception {
    var start = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0));
    for (String protocol : PROTOCOLS) {
      source.admin().alterConsumerGroupOffsets(group(protocol), start).all().get();
    }
  }

  private void copiesRecords() throws Exception {
    try (var producer = source.producer(Map.of("transactional.id", "orders"))) {
      producer.initTransactions();
      for (int i = 0; i < 5; i++) {
        producer.beginTransaction();
        Map<Integer, List<String>> lines = send(producer, 3);
        if (i % 2 == 0) {
          producer.commitTransaction();
          addTo(written, lines);
        } else {
          producer.abortTransaction();
        }
      }
    }
    for (String compression : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      write(compression, 3);
    }
    requireCopy();
  }

  private void copiesPartition() throws Exception {
    source.admin().createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(4))).all().get();
    await(4, () -> partitionsOf(target, copy));
    write("none", 4);
    requireCopy();
  }

  private void copiesSettings() throws Exception {
    List<AlterConfigOp> changes =
        List.of(
            new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET),
            new AlterConfigOp(new ConfigEntry("compression.type", "lz4"), AlterConfigOp.OpType.SET),
            new AlterConfigOp(new ConfigEntry("segment.ms", null), AlterConfigOp.OpType.DELETE),
            new AlterConfigOp(new ConfigEntry("preallocate", null), AlterConfigOp.OpType.DELETE));
    source.admin().incrementalAlterConfigs(Map.of(resource(TOPIC), changes)).all().get();
    await(
        Map.of("retention.ms", "-1", "compression.type", "lz4", "max.message.bytes", "2000000"),
        this::settingsOfCopy);
  }

  private void copiesAcl() throws Exception {
    source.admin().createAcls(List.of(mayRead(TOPIC))).all().get();
    await(
        Set.of(mayRead(copy)),
        () -> Set.copyOf(target.admin().describeAcls(mayRead(copy).toFilter()).values().get()));
  }

  private void copiesOffsets() throws Exception {
    requireOffsetsAfter(written);
  }

  private void copiesLaterOffsets() throws Exception {
    requireOffsetsAfter(write("none", 4));
  }

  /** The copy has no markers or aborted records, so its offsets differ from the source's. */
  private void requireOffsetsAfter(Map<Integer, List<String>> unread) throws Exception {
    Map<TopicPartition, Long> ends = new HashMap<>();
    written.forEach((id, lines) -> ends.put(new TopicPartition(copy, id), (long) lines.size()));
    for (String protocol : PROTOCOLS) {
      requireAsGroup(source, TOPIC, protocol, unread);
    }
    for (String protocol : PROTOCOLS) {
      String group = group(protocol);
      await(
          ends,
          () ->
              numbers(
                  RemoteClusterUtils.translateOffsets(
                      target.with(Map.of()), source.alias(), group, Duration.ofSeconds(10))));
      await(
          ends,
          () ->
              numbers(
                  target.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get()));
    }
  }

  private void movesGroups() throws Exception {
    Map<Integer, List<String>> unread = write("none", 4);
    for (String protocol : PROTOCOLS) {
      requireAsGroup(target, copy, protocol, unread);
    }
  }

  private void copiesHeartbeats() throws Exception {
    await(1, () -> RemoteClusterUtils.replicationHops(target.with(Map.of()), source.alias()));
    try (var consumer = target.consumer(Map.of())) {
      consumer.assign(List.of(new TopicPartition(source.alias() + ".heartbeats", 0)));
      consumer.seekToEnd(consumer.assignment());
      await(false, () -> consumer.poll(POLL).isEmpty());
    }
  }

  private String group(String protocol) {
    return source.alias() + "-" + protocol;
  }

  private Map<Integer, List<String>> write(String compression, int partitions) throws Exception {
    try (var producer = source.producer(Map.of("compression.type", compression))) {
      Map<Integer, List<String>> lines = send(producer, partitions);
      addTo(written, lines);
      return lines;
    }
  }

  /** Sends 300 records, some without key or value. */
  private Map<Integer, List<String>> send(KafkaProducer<String, String> producer, int partitions)
      throws Exception {
    Map<Integer, List<String>> lines = new TreeMap<>();
    for (int i = 0; i < 300; i++, sent++) {
      String key = i % 7 == 0 ? null : "key " + sent;
      String value = i % 11 == 0 ? null : source.alias() + " " + sent;
      var record = new ProducerRecord<>(TOPIC, i % partitions, begunMs + sent, key, value);
      record.headers().add("number", Integer.toString(sent).getBytes(UTF_8));
      producer.send(record);
      addTo(lines, Map.of(record.partition(), List.of(line(begunMs + sent, key, value, "" + sent))));
    }
    producer.flush();
    return lines;
  }

  private static String line(long timestampMs, String key, String value, String header) {
    return timestampMs + " " + key + " " + value + " " + header;
  }

  private static void addTo(Map<Integer, List<String>> all, Map<Integer, List<String>> more) {
    more.forEach((id, lines) -> all.computeIfAbsent(id, first -> new ArrayList<>()).addAll(lines));
  }

  private void requireCopy() throws Exception {
    try (var consumer = target.consumer(Map.of())) {
      consumer.assign(written.keySet().stream().map(id -> new TopicPartition(copy, id)).toList());
      requireRecords(consumer, written);
    }
  }

  private void requireAsGroup(
      Cluster cluster, String topic, String protocol, Map<Integer, List<String>> expected)
      throws Exception {
    try (var consumer =
        cluster.consumer(Map.of("group.id", group(protocol), "group.protocol", protocol))) {
      consumer.subscribe(List.of(topic));
      requireRecords(consumer, expected);
      consumer.commitSync();
    }
  }

  private static void requireRecords(
      KafkaConsumer<String, String> consumer, Map<Integer, List<String>> expected)
      throws Exception {
    Map<Integer, List<String>> read = new TreeMap<>();
    await(
        expected,
        () -> {
          for (var records = consumer.poll(POLL); !records.isEmpty(); records = consumer.poll(POLL)) {
            for (ConsumerRecord<String, String> each : records) {
              String header = new String(each.headers().lastHeader("number").value(), UTF_8);
              String line = line(each.timestamp(), each.key(), each.value(), header);
              addTo(read, Map.of(each.partition(), List.of(line)));
            }
          }
          return read;
        });
  }

  private Map<String, String> settingsOfCopy() throws Exception {
    ConfigResource topic = resource(copy);
    return target.admin().describeConfigs(List.of(topic)).all().get().get(topic).entries().stream()
        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }

  private static int partitionsOf(Cluster cluster, String topic) throws Exception {
    return cluster.admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size();
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private static AclBinding mayRead(String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
  }

  private static Map<TopicPartition, Long> numbers(Map<TopicPartition, OffsetAndMetadata> offsets) {
    return offsets.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
  }

  /** Asks until the answer is the expected one. A topic that is not there yet is no failure. */
  private static <T> void await(T expected, Callable<T> question) throws Exception {
    long begun = System.nanoTime();
    Object answer = null;
    while (System.nanoTime() - begun < PATIENCE.toNanos()) {
      try {
        answer = question.call();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof RetriableException)) {
          throw e;
        }
        answer = e.getCause();
      }
      if (expected.equals(answer)) {
        return;
      }
      Thread.sleep(POLL.toMillis());
    }
    throw new IllegalStateException("expected %.600s%nbut saw  %.600s".formatted(expected, answer));
  }
}
