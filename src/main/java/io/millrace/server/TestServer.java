package io.millrace.server;

import io.millrace.cluster.HostPort;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.LoggerSettings.LogLevel;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker for an application's tests: on free ports, and without the waits and partitions that pay
 * off only with many clients.
 *
 * <p>Threading: one thread, which each method blocks.
 */
public final class TestServer {
  /** Settings that differ from the defaults of {@code serve}, unless the test gives them. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "kafka.port", "0",
          "tcp.port", "0",
          "http.port", "0",
          "event.loops", "1",
          "log.write.journal.bytes", "4194304",
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "share.coordinator.state.topic.num.partitions", "1",
          "group.initial.rebalance.delay.ms", "0",
          "group.streams.initial.rebalance.delay.ms", "0");

  private static final Logger LOG = LoggerFactory.getLogger(TestServer.class);
  private static final long CREATE_TIMEOUT_MS = 20_000;

  private final Path data;
  private @Nullable Server server;

  /**
   * @param data the default of {@code data.dir}
   */
  public TestServer(Path data) {
    this.data = data;
  }

  /**
   * Starts the broker; returns when it is ready.
   *
   * @param given broker settings, and log levels as {@code logger.NAME}
   * @return the addresses of Kafka's protocol and of the stream protocol, the URL of HTTP, and the
   *     data directory
   * @throws StreamException if it cannot start, with a line for each problem
   */
  public List<String> start(Map<String, String> given) {
    FatalErrors.watchThreads();
    Map<String, String> texts = new LinkedHashMap<>(DEFAULTS);
    texts.put(ServerSettings.DATA_DIR.name(), data.toString());
    Map<String, LogLevel> levels = new HashMap<>();
    given.forEach(
        (name, text) ->
            LoggerSettings.loggerOf(name)
                .ifPresentOrElse(
                    logger -> levels.put(logger, LoggerSettings.of(logger).parse(text)),
                    () -> texts.put(name, text)));
    new LogLevels(LoggerFactory.getILoggerFactory()).follow(levels);
    Configuration configuration = Configuration.of(texts, "test");
    configuration.warnings().forEach(LOG::warn);
    SettingValues settings = configuration.settings();
    for (Listener listener : List.of(Listener.KAFKA, Listener.TCP, Listener.HTTP)) {
      if (settings.get(listener.port()) < 0) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            listener.port()
                + " is -1, but a test is told the address of each listener; leave it out");
      }
    }
    server = Server.open(settings, configuration.origins(), configuration.users());
    LOG.info(server.readyLine());
    String scheme = settings.get(Listener.HTTP.tlsEnable()) ? "https://" : "http://";
    return List.of(
        address(KafkaListeners.first(settings).socketSettings(settings), Listener.KAFKA),
        address(settings, Listener.TCP),
        scheme + address(settings, Listener.HTTP),
        Path.of(settings.get(ServerSettings.DATA_DIR)).toAbsolutePath().toString());
  }

  /**
   * Creates a topic, whatever clients need to log in; returns when it takes records.
   *
   * @param partitions -1 for {@code num.partitions}
   */
  public void createTopic(String name, int partitions, Map<String, String> settings)
      throws Exception {
    TopicName topic = new TopicName(name);
    Futures.await(
        started().command(controller -> controller.createTopic(topic, partitions, settings, false)),
        CREATE_TIMEOUT_MS,
        "creating the topic");
  }

  /** The text of a failure for the test. An unexpected one is also logged with its place. */
  public static String describe(Exception failure) {
    if (failure instanceof StreamException) {
      return String.valueOf(failure.getMessage());
    }
    LOG.error("a request of the test failed", failure);
    return failure.toString();
  }

  private String address(SettingValues settings, Listener listener) {
    return new HostPort(settings.get(listener.host()), started().port(listener)).toString();
  }

  private Server started() {
    return Objects.requireNonNull(server, "the broker is not started");
  }
}
