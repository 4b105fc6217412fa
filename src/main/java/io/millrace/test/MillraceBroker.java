package io.millrace.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A broker with a schema registry, on free ports of this machine and with temporary data. It is a
 * child process of this JVM and ends with it at the latest, even if the JVM is killed.
 *
 * <pre>{@code
 * try (MillraceBroker broker = MillraceBroker.start(Map.of("num.partitions", "3"))) {
 *   properties.put("bootstrap.servers", broker.bootstrapServers());
 * }
 * }</pre>
 *
 * <p>Threading: thread-safe.
 */
public final class MillraceBroker implements AutoCloseable {
  private final ServerProcess process;
  private final boolean ofAnnotation;
  private final String kafka;
  private final String tcp;
  private final String http;
  private final Path data;

  private MillraceBroker(ServerProcess process, boolean ofAnnotation, List<String> reply) {
    this.process = process;
    this.ofAnnotation = ofAnnotation;
    this.kafka = reply.get(0);
    this.tcp = reply.get(1);
    this.http = reply.get(2);
    this.data = Path.of(reply.get(3));
  }

  /** Starts a broker with the default settings; see {@link #start(Map)}. */
  public static MillraceBroker start() {
    return start(Map.of());
  }

  /**
   * Starts a broker; returns when it is ready.
   *
   * @param settings any setting of a broker, and log levels such as {@code logger.root=debug}
   * @throws IllegalStateException if a setting is wrong or the broker is not ready within 30
   *     seconds, with the cause and the last lines of its log
   */
  public static MillraceBroker start(Map<String, String> settings) {
    return start(settings, false);
  }

  static MillraceBroker start(Map<String, String> settings, boolean ofAnnotation) {
    List<String> request = request(settings, "start");
    ServerProcess process = ServerProcess.launch();
    try {
      return new MillraceBroker(process, ofAnnotation, process.ask("start", request));
    } catch (RuntimeException e) {
      process.close(false);
      throw e;
    }
  }

  /** The {@code bootstrap.servers} of Kafka's clients, as {@code host:port}. */
  public String bootstrapServers() {
    return kafka;
  }

  /** The {@code schema.registry.url} of serializers. */
  public String registryUrl() {
    return httpUrl() + "/registry";
  }

  /** The URL of HTTP, WebSocket and the console, without a slash at its end. */
  public String httpUrl() {
    return http;
  }

  /** The {@code bootstrap.servers} of Millrace's own Java client and commands. */
  public String tcpAddress() {
    return tcp;
  }

  /** The data directory; with {@code security.mode=enforce} it has {@code admin.properties}. */
  public Path dataDirectory() {
    return data;
  }

  /** The broker's log, which is deleted when the broker is closed. */
  public Path logFile() {
    return process.logFile();
  }

  /** Creates a topic with the default settings; see {@link #createTopic(String, int, Map)}. */
  public void createTopic(String name, int partitions) {
    createTopic(name, partitions, Map.of());
  }

  /**
   * Creates a topic; returns when it takes records.
   *
   * @param partitions -1 for {@code num.partitions}
   * @param settings topic settings, such as {@code cleanup.policy}
   * @throws IllegalStateException if the topic exists, or the broker refuses it
   */
  public void createTopic(String name, int partitions, Map<String, String> settings) {
    process.ask(
        "create the topic '" + name + "'",
        request(settings, "create", name, Integer.toString(partitions)));
  }

  /**
   * Ends the broker at once and deletes its temporary data; a second call does nothing. The first
   * broker on a machine takes some seconds here, to archive its classes for later starts.
   *
   * @throws IllegalStateException for a broker of {@link Millrace}, which other tests may still use
   */
  @Override
  public void close() {
    if (ofAnnotation) {
      throw new IllegalStateException(
          "@Millrace closes this broker itself; for one that a test can close, call"
              + " MillraceBroker.start");
    }
    stop();
  }

  void stop() {
    process.close(true);
  }

  void requireRunning() {
    process.requireRunning();
  }

  private static List<String> request(Map<String, String> settings, String... first) {
    List<String> words = new ArrayList<>(List.of(first));
    settings.forEach((name, value) -> words.addAll(List.of(name, value)));
    return words;
  }
}
