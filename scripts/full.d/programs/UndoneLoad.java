import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The clients of 97-undo.sh.
 *
 * <pre>
 * UndoneLoad SERVERS FOLDER write TOPIC...        aborts every third transaction, leaves one open
 * UndoneLoad SERVERS FOLDER check TOPIC:COPY...   the copy has exactly the committed records
 * </pre>
 *
 * The folder has a file for each topic, with "PARTITION OFFSET KEY" of each committed record.
 */
public final class UndoneLoad {
  private static final int PARTITIONS = 3;
  private static final int TRANSACTIONS = 20;
  private static final int RECORDS = 150;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private UndoneLoad() {}

  public static void main(String[] words) throws Exception {
    for (int i = 3; i < words.length; i++) {
      String[] names = words[i].split(":");
      Path journal = Path.of(words[1], names[0] + ".committed");
      if (words[2].equals("write")) {
        Files.write(journal, write(words[0], names[0]));
      } else {
        check(words[0], names[1], new HashSet<>(Files.readAllLines(journal)));
      }
    }
  }

  private static String value(String key) {
    return key.repeat(1000);
  }

  private static List<String> write(String servers, String topic) throws Exception {
    List<String> committed = new ArrayList<>();
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "enable.metrics.push",
                false,
                "transactional.id",
                topic,
                "transaction.timeout.ms",
                600_000,
                "batch.size",
                100_000),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    for (int number = 0; number < TRANSACTIONS; number++) {
      List<String> written = begin(producer, topic, number);
      if (number % 3 == 2) {
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
        committed.addAll(written);
      }
    }
    begin(producer, topic, TRANSACTIONS);
    producer.close(Duration.ZERO);
    return committed;
  }

  private static List<String> begin(
      KafkaProducer<String, String> producer, String topic, int number) throws Exception {
    producer.beginTransaction();
    Map<String, Future<RecordMetadata>> sent = new HashMap<>();
    for (int i = 0; i < RECORDS; i++) {
      String key = number + "." + i;
      sent.put(key, producer.send(new ProducerRecord<>(topic, i % PARTITIONS, key, value(key))));
    }
    List<String> written = new ArrayList<>();
    for (Map.Entry<String, Future<RecordMetadata>> each : sent.entrySet()) {
      RecordMetadata at = each.getValue().get();
      written.add(at.partition() + " " + at.offset() + " " + each.getKey());
    }
    return written;
  }

  private static void check(String servers, String topic, Set<String> unread) {
    int committed = unread.size();
    // Each transaction has a marker, also the one that the restore has aborted.
    long end = (TRANSACTIONS + 1) * (RECORDS / PARTITIONS + 1L);
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "enable.metrics.push",
                false,
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      while (all.stream().anyMatch(each -> consumer.position(each) < end)) {
        require(System.nanoTime() - deadline < 0, topic + " cannot be read up to offset " + end);
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
          String line = record.partition() + " " + record.offset() + " " + record.key();
          require(unread.remove(line), topic + " has a record that was not committed so: " + line);
          require(
              record.value().equals(value(record.key())), topic + " has a wrong value: " + line);
        }
      }
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      require(Set.copyOf(ends.values()).equals(Set.of(end)), "expected " + end + " as all " + ends);
    }
    require(unread.isEmpty(), topic + " lacks " + unread.size() + " committed records");
    System.out.println(topic + ": " + committed + " committed records at their offsets, no other");
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
