package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The settings that every client has: how it reaches the brokers and how long it waits. */
public final class ClientSettings {
  public static final Setting<List<String>> BOOTSTRAP_SERVERS =
      Setting.list("bootstrap.servers", List.of())
          .doc(
              "Brokers as host:port, tried in random order; empty for 127.0.0.1 at the transport's usual"
                  + " port.");
  public static final Setting<Boolean> NODE_DISCOVERY_ENABLE =
      Setting.bool("node.discovery.enable", true)
          .doc(
              "Whether the client learns the addresses of all nodes, sends to leaders, and"
                  + " moves when a node asks it to. If false, it uses only bootstrap.servers.");
  public static final Setting<String> CLIENT_ID =
      Setting.text("client.id", "")
          .doc(
              "Name of this client in quotas, in the broker's logs and among a group's members."
                  + " If it is empty, the name is producer, admin, consumer, consumer-GROUP or worker-GROUP.");
  public static final Setting<Via> VIA =
      Setting.choice("via", Via.TCP)
          .doc("The transport: TCP (port 7070) or WebSocket (port 8080).");
  public static final Setting<Integer> REQUEST_TIMEOUT_MS =
      Setting.integer("request.timeout.ms", 30_000, 1, Integer.MAX_VALUE)
          .doc("Maximum time to wait for the response to a request.");
  public static final Setting<Integer> CONNECTION_SETUP_TIMEOUT_MS =
      Setting.integer("socket.connection.setup.timeout.ms", 10_000, 1, Integer.MAX_VALUE)
          .doc("Timeout for connecting, including the TLS and protocol handshakes.");
  public static final Setting<Integer> RECONNECT_BACKOFF_MS =
      Setting.integer("reconnect.backoff.ms", 50, 0, Integer.MAX_VALUE)
          .doc("Initial backoff before reconnecting; doubles with every failure.");
  public static final Setting<Integer> RECONNECT_BACKOFF_MAX_MS =
      Setting.integer("reconnect.backoff.max.ms", 1_000, 0, Integer.MAX_VALUE)
          .doc("Maximum backoff between connection attempts.");
  public static final Setting<Integer> PING_INTERVAL_MS =
      Setting.integer("connection.ping.ms", 2_000, 10, Integer.MAX_VALUE / 4)
          .doc("The client pings a broker if neither has pinged the other for this long.");
  public static final Setting<Integer> PING_TIMEOUT_MS =
      Setting.integer("connection.ping.timeout.ms", 5_000, 20, Integer.MAX_VALUE / 4)
          .doc(
              "The client reconnects after receiving nothing from a broker for this long. Consumers and workers look for another node halfway between connection.ping.ms and this time.");
  public static final Setting<IsolationLevel> ISOLATION_LEVEL =
      Setting.choice("isolation.level", IsolationLevel.READ_COMMITTED)
          .doc(
              "With read_committed, consumers do not receive records of open or aborted"
                  + " transactions, and the latest offset is the last stable offset.");
  public static final Setting<Integer> MAX_QUEUED_REQUESTS =
      Setting.integer("max.queued.requests", 10_000, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum number of requests, other than produce, that wait for a connection"
                  + " or a response.");
  public static final Setting<Integer> SEND_BUFFER_BYTES =
      Setting.integer("send.buffer.bytes", -1, -1, Integer.MAX_VALUE)
          .doc("The socket's send buffer; -1 lets the operating system size it.");
  public static final Setting<Integer> RECEIVE_BUFFER_BYTES =
      Setting.integer("receive.buffer.bytes", -1, -1, Integer.MAX_VALUE)
          .doc("The socket's receive buffer; -1 lets the operating system size it.");
  public static final Setting<Integer> FRAME_MAX_BYTES =
      Setting.integer("receive.frame.max.bytes", 67_108_864, 65_536, Integer.MAX_VALUE)
          .doc("Largest frame accepted from a broker.");
  public static final Setting<String> SASL_USERNAME =
      Setting.text("sasl.username", "")
          .doc("The user to authenticate as; empty for no password authentication.");
  public static final Setting<String> SASL_PASSWORD =
      Setting.text("sasl.password", "").doc("The password of sasl.username.");
  public static final Setting<String> SASL_JAAS_CONFIG =
      Setting.text("sasl.jaas.config", "")
          .doc(
              "User name and password in Kafka's JAAS format, instead of sasl.username and"
                  + " sasl.password.");
  public static final Setting<String> SASL_MECHANISM =
      Setting.text("sasl.mechanism", "SCRAM-SHA-256")
          .doc("The authentication mechanism: SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN.");
  public static final Setting<String> SASL_TOKEN =
      Setting.text("sasl.oauthbearer.token", "")
          .doc("A token or ticket to authenticate with, instead of a password.");

  public static final Setting<String> SASL_TOKEN_FILE =
      Setting.text("sasl.oauthbearer.token.file", "")
          .doc(
              "File of such a token; it is read for each connection and before the token expires.");

  public static final Setting<Boolean> TLS_ENABLED =
      Setting.bool("tls.enabled", false).doc("Whether the connection is encrypted.");
  public static final Setting<String> TLS_TRUST_PEM =
      Setting.text("tls.trust.pem", "")
          .doc("File of trusted CA certificates; empty for the JDK's truststore.");
  public static final Setting<String> TLS_CERTIFICATE_PEM =
      Setting.text("tls.certificate.pem", "").doc("File of the client certificate, for mTLS.");
  public static final Setting<String> TLS_KEY_PEM =
      Setting.text("tls.key.pem", "").doc("File of the private key to tls.certificate.pem.");
  public static final Setting<Boolean> TLS_VERIFY_HOSTNAME =
      Setting.bool("tls.verify.hostname", true)
          .doc("Whether the broker's certificate must name the host that was connected to.");
  public static final Setting<Boolean> TRACING_ENABLE =
      Setting.bool("tracing.enable", true)
          .doc(
              "Whether the client uses the tracer of Vert.x, if there is one. If false, it makes no"
                  + " spans, and adds no trace headers to records.");

  private static final List<Setting<?>> ALL = Setting.constantsOf(ClientSettings.class);

  private ClientSettings() {}

  public static List<Setting<?>> all() {
    return ALL;
  }

  /**
   * Parses and checks the settings of an {@link Admin}.
   *
   * @throws StreamException INVALID_CONFIG for an unknown name, a value out of range, or settings
   *     that contradict each other
   */
  public static SettingValues of(Map<String, String> given) {
    return checked(KafkaCounterparts.parse(ALL, given));
  }

  /**
   * The token that a client with these settings would log in with now.
   *
   * @throws StreamException INVALID_CONFIG if it cannot be read
   */
  public static Optional<String> token(SettingValues values) {
    String file = values.get(SASL_TOKEN_FILE);
    return file.isEmpty()
        ? Optional.of(values.get(SASL_TOKEN))
            .filter(text -> !text.isEmpty())
            .map(text -> BearerToken.parse(text, SASL_TOKEN.name()))
        : Optional.of(BearerToken.read(file));
  }

  /** The value of {@code sasl.password}, which unlike others keeps the spaces at its ends. */
  public static String password(SettingValues values) {
    return values.given().getOrDefault(SASL_PASSWORD.name(), "");
  }

  /** These settings and the ones of one kind of client. */
  static List<Setting<?>> and(List<Setting<?>> more) {
    List<Setting<?>> joined = new ArrayList<>(ALL);
    joined.addAll(more);
    return List.copyOf(joined);
  }

  static SettingValues checked(SettingValues values) {
    requireOrdered(values, RECONNECT_BACKOFF_MS, RECONNECT_BACKOFF_MAX_MS);
    requireOrdered(values, PING_INTERVAL_MS, PING_TIMEOUT_MS);
    boolean certificate = !values.get(TLS_CERTIFICATE_PEM).isEmpty();
    boolean key = !values.get(TLS_KEY_PEM).isEmpty();
    if (certificate != key) {
      throw contradiction("tls.certificate.pem and tls.key.pem belong together: give both or none");
    }
    boolean trust = !values.get(TLS_TRUST_PEM).isEmpty();
    if (!values.get(TLS_ENABLED) && (certificate || trust)) {
      throw contradiction("there are tls files but tls.enabled is false: set it to true");
    }
    if (values.get(SASL_USERNAME).isEmpty() != password(values).isEmpty()) {
      throw contradiction("sasl.username and sasl.password belong together: give both or none");
    }
    var _ = ClientLogin.of(values);
    Optional<String> unusedToken = token(values);
    BrokerAddress.listOf(values);
    return values;
  }

  /** Throws INVALID_CONFIG if {@code smaller} has a larger value than {@code larger}. */
  static void requireOrdered(
      SettingValues values, Setting<Integer> smaller, Setting<Integer> larger) {
    if (values.get(smaller) > values.get(larger)) {
      throw contradiction(
          smaller.name()
              + " is "
              + values.get(smaller)
              + ", larger than "
              + larger.name()
              + ", which is "
              + values.get(larger));
    }
  }

  static StreamException contradiction(String message) {
    return new StreamException(ErrorCode.INVALID_CONFIG, message);
  }

  /** Which records of transactions a client sees, with Kafka's names. */
  public enum IsolationLevel {
    READ_COMMITTED,
    READ_UNCOMMITTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The transport between a client and a broker. */
  public enum Via {
    TCP(7070),
    WEBSOCKET(8080);

    private final int usualPort;

    Via(int usualPort) {
      this.usualPort = usualPort;
    }

    /** The default port of a broker for this transport. */
    public int usualPort() {
      return usualPort;
    }
  }
}
