import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The clients of 96-restore.sh. Two producers write transactions to "input" and the compacted
 * "accounts", and abort every fourth; a group copies "input" to "output" in transactions.
 *
 * <pre>
 * RestoredLoad SERVERS JOURNAL load        until it is killed
 * RestoredLoad SERVERS JOURNAL check MS    all that was committed before that time must be there
 * </pre>
 *
 * The journal has a line "TOPIC PARTITION OFFSET KEY ID" for each record of a transaction before
 * its commit is sent, and "committed ID MS" after it. A value begins with its transaction's id.
 */
public final class RestoredLoad {
  private static final int PARTITIONS = 3;
  private static final String PADDING = "x".repeat(200);
  private static final long PAUSE_MS = 20;
  private static final long PATIENCE_MS = 60_000;

  private final String servers;
  private final Writer journal;

  private record Written(TopicPartition partition, long offset, String key, String transaction) {}

  private RestoredLoad(String servers, Writer journal) {
    this.servers = servers;
    this.journal = journal;
  }

  public static void main(String[] words) {
    try {
      Path journal = Path.of(words[1]);
      if (words[2].equals("load")) {
        new RestoredLoad(words[0], Files.newBufferedWriter(journal)).load();
      } else {
        new RestoredLoad(words[0], Writer.nullWriter()).check(journal, Long.parseLong(words[3]));
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void load() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .createTopics(
              List.of(
                  topic("input", "delete"),
                  topic("output", "delete"),
                  topic("accounts", "compact")))
          .all()
          .get();
    }
    var clients = new ExecutorCompletionService<Void>(Executors.newCachedThreadPool());
    for (Callable<Void> client :
        List.<Callable<Void>>of(() -> write("a"), () -> write("b"), () -> copy("old", Map.of()))) {
      clients.submit(client);
    }
    clients.take().get();
  }

  private static NewTopic topic(String name, String policy) {
    return new NewTopic(name, PARTITIONS, (short) 3)
        .configs(
            Map.of(
                "remote.storage.enable",
                "true",
                "cleanup.policy",
                policy,
                "segment.bytes",
                "1048576",
                "segment.ms",
                "3000",
                "local.retention.bytes",
                "1"));
  }

  private Void write(String name) throws Exception {
    try (KafkaProducer<String, String> producer = producer(name)) {
      for (int number = 0; ; number++) {
        Thread.sleep(PAUSE_MS);
        String id = name + number;
        producer.beginTransaction();
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
          records.add(record("input", id + "." + i, id));
          records.add(record("accounts", "k" + (number * 7 + i) % 500, id));
        }
        if (number % 4 == 3) {
          records.forEach(producer::send);
          producer.flush();
          producer.abortTransaction();
        } else {
          commit(producer, id, records);
        }
      }
    }
  }

  private static ProducerRecord<String, String> record(String topic, String key, String id) {
    return new ProducerRecord<>(topic, key, id + " " + PADDING);
  }

  private void commit(
      KafkaProducer<String, String> producer,
      String id,
      List<ProducerRecord<String, String>> records)
      throws Exception {
    List<Future<RecordMetadata>> sent = records.stream().map(producer::send).toList();
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < sent.size(); i++) {
      RecordMetadata at = sent.get(i).get();
      lines
          .append(
              String.join(
                  " ", at.topic(), "" + at.partition(), "" + at.offset(), records.get(i).key(), id))
          .append('\n');
    }
    note(lines.toString());
    producer.commitTransaction();
    note("committed " + id + " " + System.currentTimeMillis() + "\n");
  }

  private synchronized void note(String lines) throws IOException {
    journal.write(lines);
    journal.flush();
  }

  /** Copies until the group is at these ends; for ever if there are none. */
  private Void copy(String name, Map<TopicPartition, Long> ends) throws Exception {
    // Without its offsets, the restored group would skip everything.
    String reset = ends.isEmpty() ? "earliest" : "none";
    long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
    try (KafkaProducer<String, String> producer = producer("copy");
        KafkaConsumer<String, String> consumer =
            consumer(
                Map.of(
                    "group.id", "copy", "auto.offset.reset", reset, "enable.auto.commit", false))) {
      consumer.subscribe(List.of("input"));
      for (int number = 0; ends.isEmpty() || !isAt(consumer, ends, deadlineMs); number++) {
        ConsumerRecords<String, String> read = consumer.poll(Duration.ofMillis(200));
        if (!read.isEmpty()) {
          List<ProducerRecord<String, String>> copies = new ArrayList<>();
          for (ConsumerRecord<String, String> each : read) {
            copies.add(record("output", each.key(), name + number));
          }
          producer.beginTransaction();
          producer.sendOffsetsToTransaction(read.nextOffsets(), consumer.groupMetadata());
          commit(producer, name + number, copies);
        }
      }
    }
    return null;
  }

  private static boolean isAt(
      KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends, long deadlineMs) {
    require(System.currentTimeMillis() < deadlineMs, "the ends " + ends + " are not reached");
    return consumer.assignment().containsAll(ends.keySet())
        && ends.entrySet().stream()
            .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  private void check(Path file, long completeBeforeMs) throws Exception {
    List<Written> written = new ArrayList<>();
    Map<String, Long> committedMs = new HashMap<>();
    String text = Files.readString(file);
    // The writer was killed, perhaps within a line.
    for (String line : text.substring(0, text.lastIndexOf('\n')).split("\n")) {
      String[] words = line.split(" ");
      if (words[0].equals("committed")) {
        committedMs.put(words[1], Long.valueOf(words[2]));
      } else {
        written.add(
            new Written(
                new TopicPartition(words[0], Integer.parseInt(words[1])),
                Long.parseLong(words[2]),
                words[3],
                words[4]));
      }
    }
    Map<TopicPartition, Long> ends = new HashMap<>();
    Set<Written> restored = new HashSet<>(read(List.of("input", "output", "accounts"), ends));
    Set<Written> sent = new HashSet<>(written);
    restored.forEach(each -> require(sent.contains(each), "aborted or misplaced: " + each));
    Map<String, Long> lastOfKey = new HashMap<>();
    restored.stream()
        .filter(RestoredLoad::isCompacted)
        .forEach(each -> lastOfKey.merge(each.key(), each.offset(), Math::max));
    Map<String, Integer> counts = new TreeMap<>();
    for (Written each : written) {
      Long ms = committedMs.get(each.transaction());
      if (ms != null && (ms < completeBeforeMs || each.offset() < ends.get(each.partition()))) {
        boolean isReplaced =
            isCompacted(each) && lastOfKey.getOrDefault(each.key(), -1L) > each.offset();
        require(restored.contains(each) || isReplaced, "missing: " + each);
        counts.merge(each.partition().topic(), 1, Integer::sum);
      }
    }
    require(counts.size() == 3, "a topic has nothing to check: " + counts);
    System.out.println(
        "committed records that are at their offsets, or replaced by compaction: "
            + counts
            + " of "
            + written.size()
            + " in all; no other is read");
    ends.keySet().removeIf(partition -> !partition.topic().equals("input"));
    checkGroup(keys(restored, "input"), ends);
  }

  private void checkGroup(Set<String> inputs, Map<TopicPartition, Long> ends) throws Exception {
    copy("new", ends);
    List<Written> outputs = read(List.of("output"), new HashMap<>());
    Set<String> copied = keys(new HashSet<>(outputs), "output");
    inputs.forEach(key -> require(copied.contains(key), "the group has skipped " + key));
    System.out.println(
        "the group has copied all "
            + inputs.size()
            + " records, "
            + (outputs.size() - copied.size())
            + " of them twice");
  }

  private static boolean isCompacted(Written record) {
    return record.partition().topic().equals("accounts");
  }

  private static Set<String> keys(Set<Written> records, String topic) {
    return records.stream()
        .filter(each -> each.partition().topic().equals(topic))
        .map(Written::key)
        .collect(Collectors.toSet());
  }

  /** Reads the committed records from offset 0, and notes the ends of all records. */
  private List<Written> read(List<String> topics, Map<TopicPartition, Long> ends) {
    List<TopicPartition> partitions =
        topics.stream()
            .flatMap(
                topic -> IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)))
            .toList();
    long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
    List<Written> records = new ArrayList<>();
    try (KafkaConsumer<String, String> all =
            consumer(Map.of("isolation.level", "read_uncommitted"));
        KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "none"))) {
      ends.putAll(all.endOffsets(partitions));
      consumer.assign(partitions);
      partitions.forEach(partition -> consumer.seek(partition, 0));
      while (!isAt(consumer, ends, deadlineMs)) {
        for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(200))) {
          records.add(
              new Written(
                  new TopicPartition(each.topic(), each.partition()),
                  each.offset(),
                  each.key(),
                  each.value().replace(" " + PADDING, "")));
        }
      }
    }
    return records;
  }

  private KafkaProducer<String, String> producer(String id) {
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers", servers, "transactional.id", id, "enable.metrics.push", false),
            new StringSerializer(),
            new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private KafkaConsumer<String, String> consumer(Map<String, Object> own) {
    Map<String, Object> settings =
        new HashMap<>(Map.of("bootstrap.servers", servers, "isolation.level", "read_committed"));
    settings.put("enable.metrics.push", false);
    settings.putAll(own);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }
}
