package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of the listeners: addresses, TLS, connection limits and limits of one connection.
 */
public final class ListenerSettings {
  public static final Setting<String> HTTP_HOST =
      Setting.text("http.host", "127.0.0.1").doc("Address that HTTP and WebSocket listen on.");
  public static final Setting<Integer> HTTP_PORT =
      Setting.integer("http.port", 8_080, -1, 65_535)
          .doc("Port of HTTP and WebSocket; 0 for any free port, -1 to disable.");
  public static final Setting<Boolean> HTTP_TLS_ENABLE =
      Setting.bool("http.tls.enable", false).doc("Whether HTTP and WebSocket require TLS.");
  public static final Setting<String> TCP_HOST =
      Setting.text("tcp.host", "127.0.0.1").doc("Address that the TCP stream protocol listens on.");
  public static final Setting<Integer> TCP_PORT =
      Setting.integer("tcp.port", 7_070, -1, 65_535)
          .doc("Port of the TCP stream protocol; 0 for any free port, -1 to disable.");
  public static final Setting<Boolean> TCP_TLS_ENABLE =
      Setting.bool("tcp.tls.enable", false).doc("Whether the TCP stream protocol requires TLS.");
  public static final Setting<String> KAFKA_HOST =
      Setting.text("kafka.host", "localhost")
          .doc(
              "Address that the Kafka protocol listens on; a name stands for all its addresses on"
                  + " this machine.");
  public static final Setting<Integer> KAFKA_PORT =
      Setting.integer("kafka.port", 9_092, -1, 65_535)
          .doc("Port of the Kafka protocol; 0 for any free port, -1 to disable.");
  public static final Setting<Boolean> KAFKA_TLS_ENABLE =
      Setting.bool("kafka.tls.enable", false).doc("Whether the Kafka protocol requires TLS.");
  public static final Setting<String> TLS_CERTIFICATE_FILE =
      Setting.text("tls.certificate.file", "")
          .doc("PEM file with this server's certificate, followed by its chain.");
  public static final Setting<String> TLS_KEY_FILE =
      Setting.text("tls.key.file", "")
          .doc("PEM file with the certificate's private key (PKCS 8, not encrypted).");
  public static final Setting<String> TLS_SNI_CERTIFICATE_FILE =
      Setting.text("tls.sni.certificate.file", "")
          .doc(
              "PEM file with a second certificate chain, for clients that request one of its"
                  + " names (SNI).");
  public static final Setting<String> TLS_SNI_KEY_FILE =
      Setting.text("tls.sni.key.file", "")
          .doc("PEM file with the private key of tls.sni.certificate.file.");
  public static final Setting<String> TLS_CLIENT_CA_FILE =
      Setting.text("tls.client.ca.file", "")
          .doc("PEM file with the certificate authorities for client certificates.");
  public static final Setting<TlsClientAuth> TLS_CLIENT_AUTH =
      Setting.choice("tls.client.auth", TlsClientAuth.NONE)
          .doc(
              "Mutual TLS (mTLS). requested: a certificate signed by tls.client.ca.file"
                  + " authenticates a client; required: others cannot connect.");
  public static final Setting<List<String>> TLS_PROTOCOLS =
      Setting.list("tls.protocols", List.of("TLSv1.3", "TLSv1.2")).doc("The enabled TLS versions.");
  public static final Setting<TlsEngineChoice> TLS_ENGINE =
      Setting.choice("tls.engine", TlsEngineChoice.AUTO)
          .doc(
              "Implementation of TLS; auto is BoringSSL where it loads and peers need no"
                  + " certificate, else the JDK's.");
  public static final Setting<Boolean> INSECURE_ALLOW =
      Setting.bool("insecure.allow", false)
          .doc("Allows listening on non-loopback addresses without TLS and client authentication.");
  public static final Setting<List<String>> HTTP_ALLOWED_HOSTS =
      Setting.list("http.allowed.hosts", List.of())
          .doc("Accepted Host headers in addition to loopback addresses; name or name:port.");
  public static final Setting<Boolean> HTTP_DOTLESS_HOSTS_ALLOW =
      Setting.bool("http.dotless.hosts.allow", false)
          .doc(
              "Accepts any Host header without a dot, such as a Compose service name; enabled in"
                  + " the container image.");
  public static final Setting<List<String>> HTTP_ALLOWED_ORIGINS =
      Setting.list("http.allowed.origins", List.of())
          .doc(
              "Allowed origins of web pages (CORS) in addition to this host's own, such as"
                  + " https://example.org.");
  public static final Setting<List<String>> HTTP_TRUSTED_PROXIES =
      Setting.list("http.trusted.proxies", List.of())
          .doc(
              "Addresses or CIDR ranges of reverse proxies whose X-Forwarded-For and"
                  + " X-Forwarded-Proto are trusted.");

  public static final Setting<Integer> MAX_CONNECTIONS =
      Setting.integer("max.connections", 20_000, 1, Integer.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc("Maximum number of open connections.");
  public static final Setting<Integer> MAX_CONNECTIONS_PER_IP =
      Setting.integer("max.connections.per.ip", 256, 1, Integer.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc(
              "Maximum number of connections per IP address; if not set, Kafka connections count"
                  + " only while authentication is pending.");
  public static final Setting<List<String>> MAX_CONNECTIONS_PER_IP_OVERRIDES =
      Setting.list("max.connections.per.ip.overrides", List.of("127.0.0.1:20000", "::1:20000"))
          .live(SettingScope.NODE)
          .doc(
              "Per-address overrides of max.connections.per.ip, as address:number (split at the"
                  + " last colon).");
  public static final Setting<Integer> HANDSHAKE_TIMEOUT_MS =
      Setting.integer("handshake.timeout.ms", 10_000, 100, 3_600_000)
          .doc(
              "Timeout for the handshake of a new connection; Kafka clients that need no"
                  + " authentication may stay idle.");
  public static final Setting<Integer> HANDSHAKE_MAX_BYTES =
      Setting.integer("handshake.max.bytes", 65_536, 256, 16_777_216)
          .doc("Largest frame accepted before the handshake is complete.");
  public static final Setting<Long> CONNECTIONS_MAX_IDLE_MS =
      Setting.longInteger("connections.max.idle.ms", 600_000, 1_000, Long.MAX_VALUE)
          .doc("Idle timeout: a connection that receives nothing for this long is closed.");
  public static final Setting<Integer> SOCKET_REQUEST_MAX_BYTES =
      Setting.integer("socket.request.max.bytes", 8_388_608, 1_024, 1_073_741_824)
          .doc(
              "Maximum size of a frame or HTTP body; if it is set, also the default of kafka.request.max.bytes.");
  public static final Setting<Integer> HTTP_EVENTS_MAX_BYTES =
      Setting.integer("http.events.max.bytes", 16_777_216, 1_024, 1_073_741_824)
          .doc(
              "Maximum size of a request with events, after decompression; if only socket.request.max.bytes is set, that applies.");
  public static final Setting<Integer> SOCKET_REQUEST_RECEIVE_TIMEOUT_MS =
      Setting.integer("socket.request.receive.timeout.ms", 120_000, 100, 3_600_000)
          .doc("Timeout for receiving the rest of a frame after its length prefix.");
  public static final Setting<Long> CONNECTION_INFLIGHT_BYTES =
      Setting.longInteger("connection.inflight.bytes", 16_777_216, 1_024, Long.MAX_VALUE)
          .doc(
              "Maximum size of in-flight requests per connection; at the limit, the broker stops"
                  + " reading from it.");
  public static final Setting<Long> CONNECTION_OUTSTANDING_BYTES =
      Setting.longInteger("connection.outstanding.bytes", 4_194_304, 1_024, Long.MAX_VALUE)
          .doc(
              "Maximum size of unsent responses per connection. At the limit, record delivery"
                  + " pauses; at twice the limit, reading requests does.");
  public static final Setting<Long> SOCKET_MEMORY_BYTES =
      Setting.longInteger("socket.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Heap for connections and their subscriptions; newcomers beyond it get THROTTLED. 0 for the free part of 2/3 of the heap.");
  public static final Setting<Integer> SOCKET_LISTEN_BACKLOG_SIZE =
      Setting.integer("socket.listen.backlog.size", 16_384, 1, 65_535)
          .doc(
              "Maximum number of connections waiting to be accepted; Linux caps it at net.core.somaxconn.");
  public static final Setting<Integer> SOCKET_SEND_BUFFER_BYTES =
      Setting.integer("socket.send.buffer.bytes", -1, -1, 1_073_741_824)
          .doc("SO_SNDBUF of accepted sockets; -1 for the system's default.");
  public static final Setting<Integer> SOCKET_RECEIVE_BUFFER_BYTES =
      Setting.integer("socket.receive.buffer.bytes", -1, -1, 1_073_741_824)
          .doc("SO_RCVBUF of accepted sockets; -1 for the system's default.");
  public static final Setting<Integer> HTTP_MAX_HEADER_BYTES =
      Setting.integer("http.max.header.bytes", 16_384, 1_024, 1_048_576)
          .doc("Maximum size of all headers of an HTTP request.");
  public static final Setting<Integer> HTTP_MAX_LINE_BYTES =
      Setting.integer("http.max.line.bytes", 8_192, 512, 1_048_576)
          .doc("Maximum length of the first line of an HTTP request.");
  public static final Setting<String> CONSOLE_TRACE_URL =
      Setting.text("console.trace.url", "")
          .doc(
              "URL template for trace links in the console, such as"
                  + " https://traces.example.org/trace/{traceId}; empty for no links.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ListenerSettings.class);

  private ListenerSettings() {}

  /**
   * The limits of {@link #MAX_CONNECTIONS_PER_IP_OVERRIDES} by address.
   *
   * @throws StreamException INVALID_CONFIG if one is not {@code address:number}
   */
  public static Map<String, Integer> connectionOverrides(SettingValues settings) {
    Map<String, Integer> limits = new LinkedHashMap<>();
    settings.get(MAX_CONNECTIONS_PER_IP_OVERRIDES).stream()
        .map(ListenerSettings::connectionOverride)
        .forEach(each -> limits.put(each.getKey(), each.getValue()));
    return limits;
  }

  /** The address and the limit of one of {@link #connectionOverrides}. */
  public static Map.Entry<String, Integer> connectionOverride(String override) {
    int colon = override.lastIndexOf(':');
    String number = override.substring(colon + 1);
    if (colon <= 0 || !number.matches("[1-9][0-9]{0,8}")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s has '%s', expected address:number, such as 10.0.0.7:1000"
              .formatted(MAX_CONNECTIONS_PER_IP_OVERRIDES, override));
    }
    return Map.entry(override.substring(0, colon), Integer.parseInt(number));
  }

  /** The implementation of TLS that is asked for. */
  public enum TlsEngineChoice {
    AUTO,
    BORINGSSL,
    JDK
  }

  /** Whether clients can or must authenticate with a certificate. */
  public enum TlsClientAuth {
    NONE,
    REQUESTED,
    REQUIRED
  }
}
