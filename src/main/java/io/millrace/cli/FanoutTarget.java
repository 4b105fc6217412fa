package io.millrace.cli;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The server that the consumers of a run of {@code bench fanout} connect to, and how they
 * subscribe.
 *
 * @param request the head of the HTTP request that opens a consumer's WebSocket, by its number
 * @param text whether data comes in text frames rather than binary ones
 * @param greeting what a consumer sends once its WebSocket is open, as frames, by its number
 */
record FanoutTarget(
    InetSocketAddress address,
    IntFunction<String> request,
    boolean text,
    FanoutLanes lanes,
    IntFunction<byte[]> greeting) {
  private static final byte[] NOTHING = {};

  /**
   * A Millrace topic, read from its end on. The URL says what to subscribe to, so consumers send no
   * greeting.
   */
  static FanoutTarget topic(
      InetSocketAddress address,
      String topic,
      String subProtocol,
      FanoutLanes lanes,
      Optional<String> authorization) {
    String more =
        "Sec-WebSocket-Protocol: "
            + subProtocol
            + "\r\n"
            + authorization.map(value -> "Authorization: " + value + "\r\n").orElse("");
    return new FanoutTarget(
        address,
        number -> upgrade(address, path(topic, lanes.key(number)), more),
        subProtocol.contains("json"),
        lanes,
        number -> NOTHING);
  }

  private static String path(String topic, @Nullable String key) {
    String where = key == null ? "" : "&where=key%20%3D%20%27" + key + "%27";
    return "/v1/topics/" + topic + "?from=latest" + where;
  }

  /** The address as in a URL: an IPv6 address is in brackets. */
  static String shown(InetSocketAddress address) {
    String host = address.getHostString();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
  }

  /**
   * The head of a request to open a WebSocket.
   *
   * @param more further header lines, each with its line end
   */
  static String upgrade(InetSocketAddress address, String path, String more) {
    return "GET "
        + path
        + " HTTP/1.1\r\nHost: "
        + shown(address)
        + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
        + "Sec-WebSocket-Key: bWlsbHJhY2UgZmFub3V0IQ==\r\n"
        + more
        + "\r\n";
  }
}
