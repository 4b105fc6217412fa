package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** A broker whose users have to log in, and the requests of its administrator. */
final class GuardedBroker implements AutoCloseable {
  private final Path data;
  private final String[] settings;
  private Server server;
  private int httpPort = FreePorts.next();

  /**
   * @param settings names and values
   */
  GuardedBroker(Path data, String... settings) {
    this.data = data;
    this.settings = settings;
    start();
  }

  /** Starts it, after {@link #close} on the same HTTP port. */
  void start() {
    Stream<String> own = Stream.of("security.mode", "enforce", "http.port", "" + httpPort);
    String[] all = Stream.concat(own, Stream.of(settings)).toArray(String[]::new);
    server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data, all)));
    httpPort = server.port(Listener.HTTP);
  }

  void restart() {
    close();
    start();
  }

  /** The settings of a Kafka client that logs in as the administrator. */
  Properties kafkaSettings() throws IOException {
    Properties login = new Properties();
    try (Reader file = Files.newBufferedReader(data.resolve("admin.properties"))) {
      login.load(file);
    }
    login.put("bootstrap.servers", address(Listener.KAFKA));
    return login;
  }

  String address(Listener listener) {
    return "127.0.0.1:" + server.port(listener);
  }

  /** A producer whose open transaction has so many records in partition 0 of a topic. */
  KafkaProducer<String, String> openTransaction(String id, String topic, int records)
      throws IOException {
    Properties client = kafkaSettings();
    client.put("transactional.id", id);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    for (int i = 0; i < records; i++) {
      producer.send(new ProducerRecord<>(topic, 0, null, "uncommitted"));
    }
    producer.flush();
    return producer;
  }

  String password() throws IOException {
    return kafkaSettings()
        .getProperty("sasl.jaas.config")
        .replaceAll(".*password=\"(.*?)\".*", "$1");
  }

  String authorization() throws IOException {
    byte[] credentials = ("admin:" + password()).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(credentials);
  }

  /** The HTTP listener, without a log-in. */
  Http http() {
    return Http.at(httpPort);
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + httpPort + path);
  }

  HttpResponse<String> send(String method, String path, String json) throws Exception {
    return http().as(authorization()).send(method, path, json);
  }

  /** The answer to a POST that has to succeed. */
  JsonObject post(String path, String json) throws Exception {
    return body(send("POST", path, json));
  }

  /** The answer to a GET that has to succeed. */
  JsonObject get(String path) throws Exception {
    return body(send("GET", path, ""));
  }

  private static JsonObject body(HttpResponse<String> answer) {
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
    return new JsonObject(answer.body());
  }

  @Override
  public void close() {
    server.close();
  }
}
