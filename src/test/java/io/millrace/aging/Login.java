package io.millrace.aging;

import io.millrace.endpoint.TestTls;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A user who reaches these nodes over TLS. Methods take further settings as names and values. */
record Login(String user, String password, List<Integer> nodes) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .sslContext(TestTls.client(false))
          .build();

  Login at(Integer... others) {
    return new Login(user, password, List.of(others));
  }

  private Map<String, String> settings(Node.Port port, String... more) {
    String jaas =
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";";
    Map<String, String> settings = SettingPairs.of(more);
    settings.put("bootstrap.servers", Node.addresses(port, nodes));
    settings.put("sasl.mechanism", "SCRAM-SHA-256");
    settings.put("sasl.jaas.config", jaas.formatted(user, password));
    return settings;
  }

  /** The settings of Millrace's clients; at the HTTP port they use a WebSocket. */
  Map<String, String> stream(Node.Port port, String... more) {
    Map<String, String> settings = settings(port, more);
    settings.put("client.id", user);
    settings.put("via", port == Node.Port.HTTP ? "websocket" : "tcp");
    settings.put("tls.enabled", "true");
    settings.put("tls.trust.pem", TestTls.pem("ca", "cert"));
    return settings;
  }

  Map<String, Object> kafka(String... more) {
    Map<String, Object> settings = new HashMap<>(settings(Node.Port.KAFKA, more));
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", TestTls.pem("ca", "cert"));
    settings.put("metric.reporters", "");
    settings.put("enable.metrics.push", "false");
    return settings;
  }

  KafkaProducer<String, String> producer(String... more) {
    return new KafkaProducer<>(kafka(more), new StringSerializer(), new StringSerializer());
  }

  KafkaConsumer<String, String> consumer(String... more) {
    Map<String, Object> settings = kafka(more);
    settings.put("isolation.level", "read_committed");
    settings.put("auto.offset.reset", "earliest");
    settings.put("enable.auto.commit", "false");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  KafkaShareConsumer<String, String> worker(String queue) {
    return new KafkaShareConsumer<>(
        kafka("group.id", queue), new StringDeserializer(), new StringDeserializer());
  }

  String get(String path) throws IOException, InterruptedException {
    return send("GET", path, "");
  }

  /** The body of the first node's answer, which must be one of success. */
  String send(String method, String path, Object json) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri("https", path))
            .timeout(Duration.ofSeconds(30))
            .header("Authorization", authorization())
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json.toString()))
            .build();
    HttpResponse<String> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(request + " answers " + answer.statusCode() + " " + answer.body());
    }
    return answer.body();
  }

  WebSocket webSocket(String path, WebSocket.Listener listener) {
    return HTTP.newWebSocketBuilder()
        .connectTimeout(Duration.ofSeconds(30))
        .header("Authorization", authorization())
        .buildAsync(uri("wss", path), listener)
        .join();
  }

  private URI uri(String scheme, String path) {
    return URI.create(scheme + "://" + Node.addresses(Node.Port.HTTP, nodes.subList(0, 1)) + path);
  }

  private String authorization() {
    byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(both);
  }
}
