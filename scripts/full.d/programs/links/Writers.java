package links;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** A producer for each compression and one that uses transactions, with all that was acknowledged or committed for them. */
final class Writers {
  private static final int KEYS = 60;
  private static final long PAUSE_MS = 200;

  private final Workers workers = new Workers();
  private final Map<TopicPartition, NavigableMap<Long, Entry>> written = new ConcurrentHashMap<>();
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong transactions = new AtomicLong();

  private record Sent(ProducerRecord<String, String> record, Future<RecordMetadata> answer) {}

  void start(Site site) {
    for (String compression : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      workers.start(() -> write(site, compression));
    }
    workers.start(() -> transact(site));
  }

  void stop() throws Exception {
    workers.stop();
  }

  NavigableMap<Long, Entry> written(TopicPartition partition) {
    return written.computeIfAbsent(partition, first -> new ConcurrentSkipListMap<>());
  }

  long transactions() {
    return transactions.get();
  }

  /** Leaves a transaction to be aborted by its successor, which writes nothing. Kafka's compaction keeps that marker as an empty batch. */
  static void abandonTransaction(Site site) throws Exception {
    Map<String, String> settings = Map.of("transactional.id", "retired");
    try (KafkaProducer<String, String> first = site.producer(settings); KafkaProducer<String, String> second = site.producer(settings)) {
      first.initTransactions();
      first.beginTransaction();
      first.send(new ProducerRecord<>(Site.ACCOUNTS, 0, "abandoned", "abandoned")).get();
      second.initTransactions();
    }
  }

  private Void write(Site site, String compression) throws Exception {
    try (KafkaProducer<String, String> producer = site.producer(Map.of("compression.type", compression, "linger.ms", "20"))) {
      while (workers.goOn()) {
        note(send(producer, Site.ORDERS, Site.ACCOUNTS));
        Thread.sleep(PAUSE_MS);
      }
    }
    return null;
  }

  /** Aborts every third transaction, after its records are in the log. */
  private Void transact(Site site) throws Exception {
    try (KafkaProducer<String, String> producer =
        site.producer(Map.of("compression.type", "gzip", "linger.ms", "20", "transactional.id", "till", "transaction.timeout.ms", "300000"))) {
      producer.initTransactions();
      while (workers.goOn()) {
        producer.beginTransaction();
        List<Sent> sent = send(producer, Site.ORDERS, Site.PAYMENTS, Site.ACCOUNTS);
        producer.flush();
        if (transactions.incrementAndGet() % 3 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          note(sent);
        }
        Thread.sleep(PAUSE_MS);
      }
    }
    return null;
  }

  /** Batches of several records, so that compaction also removes parts of one. */
  private List<Sent> send(KafkaProducer<String, String> producer, String... topics) {
    List<Sent> sent = new ArrayList<>();
    for (String topic : topics) {
      int partition = ThreadLocalRandom.current().nextInt(Site.PARTITIONS);
      for (int i = 0; i < 4; i++) {
        long number = values.incrementAndGet();
        boolean isTombstone = topic.equals(Site.ACCOUNTS) && number % 7 == 0;
        String key = "key-" + ThreadLocalRandom.current().nextInt(KEYS / Site.PARTITIONS);
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, key, isTombstone ? null : "value-" + number);
        record.headers().add("trace", ("t" + number).getBytes(StandardCharsets.UTF_8)).add("empty", new byte[0]);
        sent.add(new Sent(record, producer.send(record)));
      }
    }
    return sent;
  }

  private void note(List<Sent> all) throws Exception {
    for (Sent sent : all) {
      RecordMetadata answer = sent.answer().get();
      Entry entry = new Entry(answer.timestamp(), sent.record().key(), sent.record().value(), sent.record().headers());
      Entry other = written(new TopicPartition(answer.topic(), answer.partition())).put(answer.offset(), entry);
      Clients.require(other == null, "two records were acknowledged as " + answer);
    }
  }
}
