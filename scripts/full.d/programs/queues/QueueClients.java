import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/** Kafka's clients for one queue, whose group and topic have the same name. Keys and values are numbers. */
record QueueClients(String bootstrap, String name) {
  /** The server's jar, which these clients come from, lacks the classes for it. */
  private static final String TELEMETRY = "enable.metrics.push";

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  /** Creates the topic, with the default number of replicas. */
  void createTopic(int partitions) throws ExecutionException, InterruptedException {
    try (Admin admin = admin()) {
      admin.createTopics(List.of(new NewTopic(name, partitions, (short) -1))).all().get();
    }
  }

  /** Changes the group's settings, each given as name=value. */
  void configure(String... settings) throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changes = List.of(settings).stream().map(setting -> setting.split("=", 2))
        .map(parts -> new AlterConfigOp(new ConfigEntry(parts[0], parts[1]), AlterConfigOp.OpType.SET)).toList();
    try (Admin admin = admin()) {
      admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), changes)).all().get();
    }
  }

  /** Sends the records with the numbers below count, at most so many a second, and returns when all are acknowledged. */
  void send(int count, int perSecond, IntFunction<ProducerRecord<Integer, Integer>> records) throws Exception {
    AtomicReference<Exception> failure = new AtomicReference<>();
    try (var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", bootstrap, "linger.ms", 20, TELEMETRY, false),
        new IntegerSerializer(), new IntegerSerializer())) {
      long began = System.nanoTime();
      for (int number = 0; number < count && failure.get() == null; number++) {
        if (number % 100 == 0) {
          Thread.sleep(Math.max(0, number * 1_000L / perSecond - (System.nanoTime() - began) / 1_000_000));
        }
        producer.send(records.apply(number), (written, refusal) -> failure.compareAndSet(null, refusal));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  /** A worker that acknowledges each record itself, and gets no more records than one poll returns. */
  KafkaShareConsumer<Integer, Integer> worker(int maxRecords) {
    var worker = new KafkaShareConsumer<>(Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", name,
        "share.acknowledgement.mode", "explicit", "share.acquire.mode", "record_limit", "max.poll.records", maxRecords, TELEMETRY, false),
        new IntegerDeserializer(), new IntegerDeserializer());
    worker.subscribe(List.of(name));
    return worker;
  }

  /** Waits until the group has no lag in any of so many partitions. */
  void awaitEmpty(int partitions, Duration limit) throws ExecutionException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    try (Admin admin = admin()) {
      while (true) {
        var offsets = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec())).partitionsToOffsetInfo(name).get();
        if (offsets.values().stream().filter(offset -> offset != null && offset.lag().orElse(-1L) == 0).count() == partitions) {
          return;
        }
        require(System.nanoTime() - deadline < 0, "the queue is not empty after " + limit.toSeconds() + " s: " + offsets);
        Thread.sleep(500);
      }
    }
  }

  static void require(boolean holds, String failure) {
    if (!holds) {
      throw new IllegalStateException(failure);
    }
  }
}
