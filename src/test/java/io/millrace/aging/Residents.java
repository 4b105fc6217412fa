package io.millrace.aging;

import static io.millrace.client.ProducerRecord.ofText;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.QueueRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The applications that stay for the whole run, and keep their clients unless a call fails. */
final class Residents {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final int BEAT_MS = 2_000;
  private static final int RECORDS_PER_BEAT = 12;

  /** Longer than records of a tiered topic stay on the nodes. */
  private static final int LATE_MS = 70_000;

  private final Path run;
  private final Cluster cluster;
  private final Login login;
  private final Tallies tallies;
  private final List<Pace> writers = new ArrayList<>();
  private final List<Pace> readers = new ArrayList<>();

  Residents(Path run, Cluster cluster, Tallies tallies) {
    this.run = run;
    this.cluster = cluster;
    this.login = cluster.admin();
    this.tallies = tallies;
  }

  void start() throws IOException, InterruptedException {
    for (String topic : List.of("orders", "bills", "jobs")) {
      Cluster.createTopic(login, topic);
    }
    Cluster.createTopic(
        login, "history", "remote.storage.enable", "true", "local.retention.ms", "5000");
    cluster.createMirror("feed");

    Ledger orders = new Ledger(Journal.findings(run), 100);
    writers.add(new Pace(run, "shop", 2 * BEAT_MS, pace -> order(pace, orders)));
    readers.add(new Pace(run, "billing", 2 * BEAT_MS, this::bill));
    follow("bills", tallies.reader(orders, "bills at the oldest node"), login.at(Cluster.OLDEST));
    follow("bills", tallies.reader(orders, "bills at the other nodes"), login.at(1, 2));

    Ledger.Reader jobs = tallies.reader(write(login, "jobs", 100), "jobs");
    readers.add(new Pace(run, "Kafka worker", BEAT_MS, pace -> workByKafka(pace, jobs)));
    readers.add(new Pace(run, "TCP worker", BEAT_MS, pace -> workByTcp(pace, jobs)));

    Ledger.Reader history = tallies.reader(write(login, "history", 2_000), "history");
    Map<TopicPartition, Long> positions = new HashMap<>();
    Pace.Application late =
        pace -> {
          while (pace.next()) {
            readToEnd(login, "history", positions, (key, value) -> history.seeInOrder(value));
          }
        };
    readers.add(new Pace(run, "late reader", LATE_MS, late));

    follow("feed", tallies.reader(write(cluster.sourceAdmin(), "feed", 100), "mirror"), login);
  }

  /** Ends the writers, and the readers once they have everything. */
  void finish() throws InterruptedException {
    for (Pace writer : writers) {
      writer.stop();
    }
    Await.until(tallies::requireAllRead);
    for (Pace reader : readers) {
      reader.stop();
    }
  }

  private void order(Pace pace, Ledger orders) throws InterruptedException {
    try (KafkaProducer<String, String> shop = login.producer("transactional.id", "shop")) {
      shop.initTransactions();
      for (int round = 1; pace.next(); round++) {
        shop.beginTransaction();
        if (round % 5 == 0) {
          shop.send(new ProducerRecord<>("orders", round % Cluster.PARTITIONS, "", Ledger.ABORTED));
          shop.flush();
          shop.abortTransaction();
          tallies.count(Event.TRANSACTION_ABORTED);
        } else {
          List<String> values = orders.next(RECORDS_PER_BEAT);
          values.forEach(
              value ->
                  shop.send(new ProducerRecord<>("orders", Ledger.partition(value), "", value)));
          shop.commitTransaction();
          orders.acknowledge(values);
          tallies.count(Event.TRANSACTION_COMMITTED);
        }
      }
    }
  }

  /** Copies each order to the bills exactly once. */
  private void bill(Pace pace) throws InterruptedException {
    try (KafkaProducer<String, String> bills = login.producer("transactional.id", "billing");
        KafkaConsumer<String, String> orders =
            login.consumer("group.id", "billing", "group.protocol", "consumer")) {
      bills.initTransactions();
      orders.subscribe(List.of("orders"));
      while (pace.next()) {
        ConsumerRecords<String, String> polled = orders.poll(POLL);
        if (!polled.isEmpty()) {
          bills.beginTransaction();
          polled.forEach(
              each ->
                  bills.send(new ProducerRecord<>("bills", each.partition(), "", each.value())));
          bills.sendOffsetsToTransaction(polled.nextOffsets(), orders.groupMetadata());
          bills.commitTransaction();
        }
      }
    }
  }

  /** Starts a writer that uses TCP. */
  private Ledger write(Login at, String topic, int paddingBytes) {
    Ledger ledger = new Ledger(Journal.findings(run), paddingBytes);
    Pace.Application writer =
        pace -> {
          try (BlockingProducer producer = BlockingProducer.open(at.stream(Node.Port.TCP))) {
            while (pace.next()) {
              List<CompletableFuture<?>> answers = new ArrayList<>();
              for (String value : ledger.next(RECORDS_PER_BEAT)) {
                answers.add(
                    producer
                        .send(ofText(topic, null, value).withPartition(Ledger.partition(value)))
                        .thenRun(() -> ledger.acknowledge(List.of(value))));
              }
              answers.forEach(CompletableFuture::join);
            }
          }
        };
    writers.add(new Pace(run, "writer of " + topic, BEAT_MS, writer));
    return ledger;
  }

  /** Starts a WebSocket reader, whose one subscription must last for the whole run. */
  private void follow(String topic, Ledger.Reader reader, Login at) {
    Pace.Application follower =
        pace -> {
          try (BlockingConsumer consumer = BlockingConsumer.open(at.stream(Node.Port.HTTP))) {
            consumer.subscribe(Subscription.topics(topic).from(StartPosition.earliest()));
            while (pace.next()) {
              consumer.poll(POLL).forEach(each -> reader.seeInOrder(each.valueText()));
            }
          }
        };
    readers.add(new Pace(run, reader.name(), 0, follower));
  }

  private void workByKafka(Pace pace, Ledger.Reader jobs) throws InterruptedException {
    try (KafkaShareConsumer<String, String> worker = login.worker("workers")) {
      worker.subscribe(List.of("jobs"));
      while (pace.next()) {
        worker.poll(POLL).forEach(job -> jobs.see(job.value()));
      }
    }
  }

  /** Releases some jobs at their first delivery, and lets the locks of a few run out. */
  private void workByTcp(Pace pace, Ledger.Reader jobs) throws InterruptedException {
    Map<String, String> settings =
        login.stream(Node.Port.TCP, "group.id", "workers", "max.locked.records", "100");
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(settings)) {
      worker.subscribe(List.of("jobs"));
      while (pace.next()) {
        for (QueueRecord job : worker.poll(POLL)) {
          int number = Ledger.number(job.valueText());
          if (job.deliveryCount() > 1 || number % 20 != 0) {
            jobs.see(job.valueText());
            job.accept();
          } else if (number % 100 != 0) {
            job.release();
            tallies.count(Event.JOB_RELEASED);
          } else {
            tallies.count(Event.JOB_ABANDONED);
          }
        }
      }
    }
  }

  /** Reads keys and values with a new consumer, from the positions, which it moves, to the end. */
  static void readToEnd(
      Login login,
      String topic,
      Map<TopicPartition, Long> positions,
      BiConsumer<String, String> reader) {
    List<TopicPartition> partitions =
        IntStream.range(0, Cluster.PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList();
    try (KafkaConsumer<String, String> consumer = login.consumer()) {
      consumer.assign(partitions);
      positions.forEach(consumer::seek);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Instant deadline = Instant.now().plus(Await.LIMIT);
      while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        if (Instant.now().isAfter(deadline)) {
          throw new AssertionError("stands at " + positions + ", before " + ends);
        }
        ConsumerRecords<String, String> polled = consumer.poll(POLL);
        polled.forEach(each -> reader.accept(each.key(), each.value()));
        polled.nextOffsets().forEach((each, next) -> positions.put(each, next.offset()));
      }
    }
  }
}
