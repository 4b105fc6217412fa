package io.millrace.cli;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The server that the consumers of a run of {@code bench fanout} connect to, and how they
 * subscribe.
 *
 * @param request the head of the HTTP request that opens a WebSocket
 * @param text whether data comes in text frames rather than binary ones
 * @param partitions whose messages each consumer gets
 * @param greeting what a consumer sends once its WebSocket is open, as frames, by its number
 */
record FanoutTarget(
    InetSocketAddress address,
    String request,
    boolean text,
    int partitions,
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
      int partitions,
      Optional<String> authorization) {
    String path = "/v1/topics/" + topic + "?from=latest";
    String more =
        "Sec-WebSocket-Protocol: "
            + subProtocol
            + "\r\n"
            + authorization.map(value -> "Authorization: " + value + "\r\n").orElse("");
    return new FanoutTarget(
        address,
        upgrade(address, path, more),
        subProtocol.contains("json"),
        partitions,
        number -> NOTHING);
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
