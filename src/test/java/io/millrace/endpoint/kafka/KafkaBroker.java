package io.millrace.endpoint.kafka;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.FreePorts;
import io.millrace.testing.SettingPairs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;

/** A whole broker in this process, for Kafka's own clients. */
final class KafkaBroker implements AutoCloseable {
  static final long TIMEOUT_MS = 20_000;
  private final Map<String, String> settings;
  private Server server;

  KafkaBroker(Path data, String... keyValues) {
    settings = SettingPairs.ofBroker(data, "tcp.port", "-1", "http.port", "-1");
    settings.put("kafka.port", Integer.toString(FreePorts.next()));
    server = open(keyValues);
  }

  private Server open(String... keyValues) {
    settings.putAll(SettingPairs.of(keyValues));
    return Server.open(BrokerSettings.of(settings));
  }

  int port() {
    return server.port(Listener.KAFKA);
  }

  /** Of the HTTP listener, which is off unless a setting says otherwise. */
  int httpPort() {
    return server.port(Listener.HTTP);
  }

  /** Of the listener for the stream protocol, which is off unless a setting says otherwise. */
  int tcpPort() {
    return server.port(Listener.TCP);
  }

  String bootstrap() {
    return "localhost:" + port();
  }

  /** The least that a client needs to know. */
  Properties client() {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", bootstrap());
    return properties;
  }

  Admin admin() {
    return Admin.create(client());
  }

  /** Waits for the markers of a commit, which are written after the producer has its answer. */
  void awaitCommitMarkers(String id) {
    try (Admin admin = admin()) {
      KafkaCluster.until(
          "the markers of " + id + " are written",
          () ->
              await(admin.describeTransactions(List.of(id)).description(id)).state()
                  == TransactionState.COMPLETE_COMMIT);
    }
  }

  /** Stops and starts the broker on the same port and data. */
  void restart() {
    String port = Integer.toString(port());
    server.close();
    reopen("kafka.port", port);
  }

  /** Starts the closed broker again on the same data, with these settings beside its own. */
  void reopen(String... keyValues) {
    server = open(keyValues);
  }

  static <T> T await(Future<T> future) {
    try {
      return future.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
