import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/**
 * The checks of 59-erasure-copies.sh, with its Streams application.
 *
 * @param millrace the address of its Kafka listener
 * @param kafka the address of MirrorMaker's target
 */
public record ErasureCopyChecks(String millrace, String http, String kafka, String stateDirectory) {
  private static final int PARTITIONS = 3;
  private static final List<String> SOURCES = List.of("customers", "events");

  public static void main(String[] args) throws Exception {
    new ErasureCopyChecks(args[0], args[1], args[2], args[3]).run();
  }

  private void run() throws Exception {
    create("compact", "customers", "customers-copy", "events-latest");
    create("delete", "events", "events-copy");
    Map<String, String> table = new TreeMap<>();
    write(0, table);
    try (KafkaStreams streams = application()) {
      streams.start();
      awaitCopies(table, "has all keys");
      post("events/erasures", "{'partition': 0, 'offset': 0}");
      for (String topic : SOURCES) {
        post(topic + "/erasures", "{'key': 'k1'}");
      }
      table.remove("k1");
      awaitCopies(table, "has deleted the erased key");
      write(30, table);
      awaitCopies(table, "gets later records");
    }
  }

  private KafkaStreams application() {
    StreamsBuilder builder = new StreamsBuilder();
    builder.table("customers").toStream().to("customers-copy");
    var events = builder.stream("events");
    events.to("events-copy");
    events.to("events-latest");
    Properties settings = new Properties();
    settings.put("bootstrap.servers", millrace);
    settings.put("application.id", "copies");
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("state.dir", stateDirectory);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    return new KafkaStreams(builder.build(), settings);
  }

  private void create(String policy, String... topics) throws Exception {
    for (String topic : topics) {
      post(topic, "{'partitions': %s, 'settings': {'erasure.enable': 'true', 'cleanup.policy': '%s'}}".formatted(PARTITIONS, policy));
    }
  }

  private void post(String path, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + http + "/v1/topics/" + path))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IllegalStateException(path + ": " + response.body());
    }
  }

  private void write(int first, Map<String, String> table) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", millrace);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = first; i < first + 30; i++) {
        table.put("k" + i, "v" + i);
        for (String topic : SOURCES) {
          producer.send(new ProducerRecord<>(topic, "k" + i, "v" + i)).get();
        }
      }
    }
  }

  private void awaitCopies(Map<String, String> table, String claim) {
    for (String topic : List.of("customers-copy", "events-copy", "events-latest")) {
      await(millrace, topic, table);
      System.out.println("ok the Streams output " + topic + " " + claim);
    }
    for (String topic : SOURCES) {
      await(kafka, "millrace." + topic, table);
      System.out.println("ok MirrorMaker's copy of " + topic + " " + claim);
    }
  }

  /** Reads a topic as a table, until that has exactly these rows. */
  private static void await(String servers, String topic, Map<String, String> expected) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", servers,
            "isolation.level", "read_committed",
            "auto.offset.reset", "earliest",
            "allow.auto.create.topics", false);
    Map<String, String> table = new TreeMap<>();
    Instant deadline = Instant.now().plusSeconds(120);
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(topic, i)).toList());
      while (!table.equals(expected)) {
        if (Instant.now().isAfter(deadline)) {
          throw new IllegalStateException(topic + " has " + table);
        }
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          table.compute(String.valueOf(record.key()), (key, former) -> record.value());
        }
      }
    }
  }
}
