package io.millrace.client;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.model.TopicName;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The program of {@code scripts/bench/consumers.sh}: a {@link GroupWorker} and Kafka's consumer
 * read the same topic in turns, each time as a new group.
 */
public final class ConsumerComparison {
  private static final int WARM_UP_ROUNDS = 3;
  private static final int ROUNDS = 7;
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final String tcp;
  private final String kafka;
  private final String topic;
  private final int valueBytes;
  private final long records;

  private ConsumerComparison(String[] arguments) {
    tcp = arguments[0];
    kafka = arguments[1];
    valueBytes = Integer.parseInt(arguments[2]);
    records = Long.parseLong(arguments[3]) * 1_000_000 / valueBytes;
    topic = "values-" + valueBytes;
  }

  /** Takes the TCP address, the Kafka address, the bytes of a value, and the megabytes of all. */
  public static void main(String[] arguments) throws Exception {
    new ConsumerComparison(arguments).run();
  }

  /** One reading, measured from its first record to its last. */
  private final class Reading {
    private final CountDownLatch done = new CountDownLatch(1);
    private byte[] last; // So that the compiler cannot leave the copy out.
    private long count;
    private long nanos;
    private long cpuNanos;

    void take(byte[] value) {
      last = value;
      if (++count == 1 || count == records) {
        nanos = System.nanoTime() - nanos;
        cpuNanos = SYSTEM.getProcessCpuTime() - cpuNanos;
      }
      if (count == records) {
        done.countDown();
      }
    }

    Reading checked() {
      if (count != records || last.length != valueBytes) {
        throw new IllegalStateException("read " + count + " of " + records + " records");
      }
      return this;
    }
  }

  private void run() throws Exception {
    Map<String, String> address = Map.of("bootstrap.servers", tcp);
    try (BlockingAdmin admin = BlockingAdmin.open(address);
        BlockingProducer producer = BlockingProducer.open(address)) {
      admin.createTopic(new TopicName(topic), 6, Map.of(), false);
      ProducerRecord record = new ProducerRecord(topic, null, new byte[valueBytes]);
      for (long i = 0; i < records; i++) {
        producer.send(record);
      }
    }
    List<Reading> ours = new ArrayList<>();
    List<Reading> theirs = new ArrayList<>();
    for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
      ours.add(withWorker(topic + "-worker-" + round));
      theirs.add(withKafka(topic + "-kafka-" + round));
    }
    double gigabytes = records * valueBytes / 1e9;
    System.out.printf("values of %d bytes: GroupWorker | Kafka's consumer | ratio%n", valueBytes);
    print("million records/s", ours, theirs, each -> records * 1e3 / each.nanos);
    print("client CPU s/GB", ours, theirs, each -> each.cpuNanos / 1e9 / gigabytes);
  }

  private static void print(
      String name, List<Reading> ours, List<Reading> theirs, ToDoubleFunction<Reading> figure) {
    IntToDoubleFunction our = round -> figure.applyAsDouble(ours.get(round));
    IntToDoubleFunction their = round -> figure.applyAsDouble(theirs.get(round));
    System.out.printf(
        "| %s | %s | %s | %s |%n",
        name,
        spread(our),
        spread(their),
        spread(round -> our.applyAsDouble(round) / their.applyAsDouble(round)));
  }

  private static String spread(IntToDoubleFunction ofRound) {
    double[] sorted =
        IntStream.range(WARM_UP_ROUNDS, WARM_UP_ROUNDS + ROUNDS)
            .mapToDouble(ofRound)
            .sorted()
            .toArray();
    return "%.2f (%.2f-%.2f)".formatted(sorted[ROUNDS / 2], sorted[0], sorted[ROUNDS - 1]);
  }

  private Reading withWorker(String group) throws InterruptedException {
    Reading reading = new Reading();
    var settings =
        Map.of("bootstrap.servers", tcp, "group.id", group, "auto.offset.reset", "earliest");
    GroupWorker worker =
        GroupWorker.start(settings, List.of(topic), record -> reading.take(record.valueBytes()));
    reading.done.await(1, TimeUnit.MINUTES);
    worker.close();
    return reading.checked();
  }

  private Reading withKafka(String group) {
    Reading reading = new Reading();
    // The server's jar lacks the classes with which Kafka's clients push metrics.
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            kafka,
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "enable.metrics.push",
            false);
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      for (long before = -1; reading.count > before && reading.count < records; ) {
        before = reading.count;
        consumer.poll(Duration.ofMinutes(1)).forEach(record -> reading.take(record.value()));
      }
    }
    return reading.checked();
  }
}
