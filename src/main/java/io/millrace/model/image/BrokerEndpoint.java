package io.millrace.model.image;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The address of one listener of a broker.
 *
 * @param host the host name or address that clients of the listener must use
 * @param port 1 to 65535
 * @param name of a Kafka listener that has one; otherwise empty
 */
public record BrokerEndpoint(BrokerListener listener, String host, int port, String name) {
  /** An endpoint without a name. */
  public BrokerEndpoint(BrokerListener listener, String host, int port) {
    this(listener, host, port, "");
  }

  /** The endpoint with this {@link #label}. */
  public static BrokerEndpoint labelled(String label, String host, int port) {
    String[] parts = label.split(":", 2);
    return new BrokerEndpoint(
        BrokerListener.valueOf(parts[0]), host, port, parts.length == 2 ? parts[1] : "");
  }

  /** The kind and any name, as the metadata log stores them: {@code TCP}, {@code KAFKA:HOST}. */
  public String label() {
    return name.isEmpty() ? listener.name() : listener.name() + ":" + name;
  }

  /** The first endpoint of each kind without its name, which every release can read. */
  public static List<BrokerEndpoint> unnamed(List<BrokerEndpoint> endpoints) {
    Map<BrokerListener, BrokerEndpoint> first = new LinkedHashMap<>();
    endpoints.forEach(
        at -> first.putIfAbsent(at.listener, new BrokerEndpoint(at.listener, at.host, at.port)));
    return List.copyOf(first.values());
  }

  /** The address as host:port, with an IPv6 address in brackets (RFC 3986). */
  public String address() {
    boolean bare = host.indexOf(':') >= 0 && !host.startsWith("[");
    return (bare ? "[" + host + "]" : host) + ":" + port;
  }
}
