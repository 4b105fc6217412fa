import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A tiered topic of one partition. Its records have 1 KiB, with their number where those of a
 * {@link Flow} have it.
 */
final class History implements AutoCloseable {
  static final int SIZE = 1_024;

  /** The broker uploads as soon as so many records are new. */
  private static final int RECORDS_OF_ROUND = (64 << 20) / SIZE;

  private static final int PATIENCE_SECONDS = 180;

  private final String bootstrap;
  private final TopicPartition partition;
  private final Admin admin;

  private History(String bootstrap, String topic) {
    this.bootstrap = bootstrap;
    this.partition = new TopicPartition(topic, 0);
    this.admin = Admin.create(Load.to(bootstrap));
  }

  /** Runs "fill MB LOCAL_MB", "move NODE", "uploaded" or "verify". */
  static void run(String bootstrap, String topic, List<String> words) throws Exception {
    try (History history = new History(bootstrap, topic)) {
      switch (words.get(0)) {
        case "fill" -> history.fill(records(words.get(1)), records(words.get(2)));
        case "move" -> history.move(Integer.parseInt(words.get(1)));
        case "uploaded" -> history.awaitUploads();
        case "verify" -> history.verify();
        default -> throw new IllegalArgumentException("no such command: " + words.get(0));
      }
    }
  }

  static long localStart(String bootstrap, String topic) throws Exception {
    try (History history = new History(bootstrap, topic)) {
      return history.offset(OffsetSpec.earliestLocal());
    }
  }

  private static long records(String megabytes) {
    return Long.parseLong(megabytes) * 1_000_000 / SIZE;
  }

  /**
   * Writes until the topic has so many records, and then until nearly a round's worth is not
   * uploaded: that is the most that a new replica has to copy, and the same for any history.
   */
  private void fill(long total, long local) throws Exception {
    writeUpTo(total);
    awaitUploads();
    writeUpTo(offset(OffsetSpec.latestTiered()) + RECORDS_OF_ROUND * 9 / 10);
    await("local retention", () -> recordsFrom(OffsetSpec.earliestLocal()) <= local * 5 / 4);
  }

  private void writeUpTo(long end) throws Exception {
    Properties properties = Load.to(bootstrap);
    properties.put("batch.size", 256 << 10);
    AtomicReference<Exception> failure = new AtomicReference<>();
    byte[] value = new byte[SIZE];
    new Random(7).nextBytes(value);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (long i = offset(OffsetSpec.latest()); i < end && failure.get() == null; i++) {
        ByteBuffer.wrap(value).putInt(Long.BYTES, (int) i);
        producer.send(
            new ProducerRecord<>(partition.topic(), 0, null, value),
            (metadata, cause) -> failure.compareAndSet(null, cause));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  private void awaitUploads() throws Exception {
    await("uploads", () -> recordsFrom(OffsetSpec.latestTiered()) < RECORDS_OF_ROUND);
  }

  /**
   * Moves the last replica to a node. Prints "RESULT the node that had it, seconds until it is in
   * sync, MB on the leader, MB not uploaded".
   */
  private void move(int node) throws Exception {
    await("node " + node, () -> ids(admin.describeCluster().nodes().get()).contains(node));
    List<Integer> replicas = ids(describe().replicas());
    int former = replicas.set(replicas.size() - 1, node);
    Optional<NewPartitionReassignment> next = Optional.of(new NewPartitionReassignment(replicas));
    long begun = System.nanoTime();
    admin.alterPartitionReassignments(Map.of(partition, next)).all().get();
    await("node " + node + " in sync", () -> ids(describe().isr()).contains(node));
    double seconds = secondsSince(begun);
    await("the end of the move", () -> ids(describe().replicas()).equals(replicas));
    System.out.printf(
        Locale.ROOT,
        "RESULT %d %.2f %.0f %.0f%n",
        former,
        seconds,
        recordsFrom(OffsetSpec.earliestLocal()) * SIZE / 1e6,
        recordsFrom(OffsetSpec.latestTiered()) * SIZE / 1e6);
  }

  /**
   * Reads all records, once the oldest have left the disk. Prints "RESULT records, those of them
   * that only the store has".
   */
  private void verify() throws Exception {
    await("local retention", () -> offset(OffsetSpec.earliestLocal()) > 0);
    long localStart = offset(OffsetSpec.earliestLocal());
    long end = offset(OffsetSpec.latest());
    try (KafkaConsumer<byte[], byte[]> consumer = reader(bootstrap, partition)) {
      while (consumer.position(partition) < end) {
        poll(consumer, partition);
      }
    }
    System.out.printf(Locale.ROOT, "RESULT %d %d%n", end, localStart);
  }

  /** A consumer with Kafka's defaults, at offset 0. */
  static KafkaConsumer<byte[], byte[]> reader(String bootstrap, TopicPartition partition) {
    KafkaConsumer<byte[], byte[]> consumer = Load.consumer(bootstrap, "");
    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    return consumer;
  }

  /** Returns the number of records that came; fails unless they are the next ones. */
  static int poll(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
    long next = consumer.position(partition);
    ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(PATIENCE_SECONDS));
    if (records.isEmpty()) {
      throw new IllegalStateException("record " + next + " of " + partition + " does not come");
    }
    for (ConsumerRecord<byte[], byte[]> record : records) {
      int number = ByteBuffer.wrap(record.value()).getInt(Long.BYTES);
      if (number != next++) {
        throw new IllegalStateException("record " + number + " came instead of " + (next - 1));
      }
    }
    return records.count();
  }

  private long offset(OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
  }

  private long recordsFrom(OffsetSpec which) throws Exception {
    return offset(OffsetSpec.latest()) - offset(which);
  }

  private TopicPartitionInfo describe() throws Exception {
    String topic = partition.topic();
    return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
  }

  private static List<Integer> ids(Iterable<Node> nodes) {
    List<Integer> ids = new ArrayList<>();
    nodes.forEach(node -> ids.add(node.id()));
    return ids;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long begun = System.nanoTime();
    while (!condition.call()) {
      if (secondsSince(begun) > PATIENCE_SECONDS) {
        throw new IllegalStateException("waited for " + PATIENCE_SECONDS + " s for " + what);
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  @Override
  public void close() {
    admin.close();
  }
}
