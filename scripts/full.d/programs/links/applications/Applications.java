package links;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * A producer of numbers, and a consumer, a queue's worker and a Streams application that read them. Each notes what it has handled in a
 * file of its name. Files also steer them: with "hurry" the producer ends and the readers catch up, and with "stop" all end.
 *
 * <p>Arguments: the cluster's address, the folder of those files, and the first number.
 */
public final class Applications {
  private static final String EVENTS = "events";
  private static final Duration POLL = Duration.ofMillis(200);

  private final Site site;
  private final Path folder;

  private Applications(Site site, Path folder) {
    this.site = site;
    this.folder = folder;
  }

  public static void main(String[] arguments) throws Exception {
    Applications all = new Applications(new Site(arguments[0]), Path.of(arguments[1]));
    Workers threads = new Workers();
    threads.start(() -> all.produce(Integer.parseInt(arguments[2])));
    threads.start(all::consume);
    threads.start(all::work);
    KafkaStreams counts = all.counts();
    counts.start();
    try {
      threads.stop();
    } finally {
      counts.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
  }

  private boolean isTold(String word) {
    return Files.exists(folder.resolve(word));
  }

  private PrintStream notes(String name) throws IOException {
    return new PrintStream(new FileOutputStream(folder.resolve(name).toFile(), true), true, StandardCharsets.UTF_8);
  }

  private Void produce(int first) throws Exception {
    try (KafkaProducer<String, String> producer = site.producer(Map.of()); PrintStream written = notes("written")) {
      for (int number = first; !isTold("stop") && !isTold("hurry"); number++) {
        producer.send(new ProducerRecord<>(EVENTS, "key-" + number, String.valueOf(number))).get();
        written.println(number);
        Thread.sleep(20);
      }
    }
    return null;
  }

  private Void consume() throws Exception {
    Map<String, String> settings = Map.of("group.id", "java", "group.protocol", "consumer", "enable.auto.commit", "true", "max.poll.records", "5");
    try (KafkaConsumer<String, String> consumer = site.consumer(settings); PrintStream handled = notes("java")) {
      consumer.subscribe(List.of(EVENTS));
      while (!isTold("stop")) {
        handle(consumer.poll(POLL), handled);
      }
    }
    return null;
  }

  private Void work() throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", site.address(), "group.id", "queue", "max.poll.records", "5");
    try (KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        PrintStream handled = notes("queue")) {
      worker.subscribe(List.of(EVENTS));
      while (!isTold("stop")) {
        handle(worker.poll(POLL), handled);
        worker.commitSync();
      }
    }
    return null;
  }

  private void handle(ConsumerRecords<String, String> records, PrintStream handled) throws InterruptedException {
    for (ConsumerRecord<String, String> record : records) {
      handled.println(record.value());
      Thread.sleep(isTold("hurry") ? 0 : 250);
    }
  }

  /** Counts the numbers by their last digit. Its state is only in its changelog when it starts. */
  private KafkaStreams counts() throws IOException {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(EVENTS)
        .groupBy((key, number) -> number.substring(number.length() - 1))
        .count(Materialized.as(Stores.inMemoryKeyValueStore("digits")))
        .toStream()
        .mapValues(count -> Long.toString(count))
        .to("counts");
    return new KafkaStreams(builder.build(), new StreamsConfig(Map.of("bootstrap.servers", site.address(), "application.id", "counter",
        "processing.guarantee", "exactly_once_v2", "commit.interval.ms", "1000", "transaction.timeout.ms", "60000",
        "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
        "state.dir", Files.createTempDirectory(folder, "state").toString())));
  }
}
