package io.millrace.cli.bench;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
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
 * @param tls null for plain connections
 */
record FanoutTarget(
    InetSocketAddress address,
    IntFunction<String> request,
    boolean text,
    FanoutLanes lanes,
    IntFunction<byte[]> greeting,
    @Nullable SslContext tls) {
  private static final byte[] NOTHING = {};
  private static final String COMPRESSION_OFFER =
      "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits";

  /**
   * The same target as a browser reaches it: with TLS, and with an offer of compression. A
   * compressed frame fails the run.
   */
  FanoutTarget withTls(SslContext context) {
    IntFunction<String> offering =
        number -> request.apply(number).stripTrailing() + "\r\n" + COMPRESSION_OFFER + "\r\n\r\n";
    return new FanoutTarget(address, offering, text, lanes, greeting, context);
  }

  /**
   * The byte stream over a connected, blocking channel, after the TLS handshake if there is one.
   */
  FanoutWire wireOver(SocketChannel channel) {
    FanoutWire plain = new FanoutWire.Plain(channel);
    return tls == null ? plain : FanoutTls.open(plain, tls, address);
  }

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
        number -> NOTHING,
        null);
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
