package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.AddressRange;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.IpAddresses;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reverse proxies whose forwarding headers count. Each proxy appends the address of its own
 * peer to X-Forwarded-For, so the list is read from its end, up to the first address that is no
 * trusted proxy. A client may have written everything before that.
 *
 * <p>Threading: immutable.
 */
public final class TrustedProxies {
  /** An IPv6 address in brackets or an IPv4 address. Some load balancers add the port. */
  private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.*)]|([0-9.]+))(?::\\d{1,5})?");

  private final List<AddressRange> ranges;

  /**
   * @throws StreamException INVALID_CONFIG if an entry is neither an address nor a range
   */
  public TrustedProxies(SettingValues settings) {
    ranges =
        settings.get(ListenerSettings.HTTP_TRUSTED_PROXIES).stream()
            .map(TrustedProxies::range)
            .toList();
  }

  private static AddressRange range(String text) {
    return AddressRange.parse(text)
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.INVALID_CONFIG,
                    "%s has '%s', expected an IP address or a range such as 10.0.1.0/24"
                        .formatted(ListenerSettings.HTTP_TRUSTED_PROXIES, text)));
  }

  boolean contains(String address) {
    return !ranges.isEmpty() && ranges.stream().anyMatch(range -> range.contains(address));
  }

  HttpPeer peerOf(HttpServerRequest request) {
    return peerOf(
        request.remoteAddress().hostAddress(), request.isSSL(), request.headers()::getAll);
  }

  /**
   * @param connected the address of the connection's other end
   * @param headers all values of a header
   */
  HttpPeer peerOf(String connected, boolean isTls, Function<String, List<String>> headers) {
    boolean isConfidential = ClientLogins.isConfidential(isTls, connected);
    if (!contains(connected)) {
      return new HttpPeer(connected, isConfidential);
    }
    String client = client(connected, entries(headers.apply("X-Forwarded-For")));
    String[] protocols = entries(headers.apply("X-Forwarded-Proto"));
    return new HttpPeer(
        client,
        switch (protocols[protocols.length - 1].trim().toLowerCase(Locale.ROOT)) {
          case "https", "wss" -> true;
          case "" -> isConfidential;
          default -> isConfidential && ClientLogins.isConfidential(false, client);
        });
  }

  private String client(String connected, String[] hops) {
    String client = connected;
    for (int at = hops.length - 1; at >= 0 && contains(client); at--) {
      String hop = hops[at].trim();
      Matcher parts = WITH_PORT.matcher(hop);
      Optional<InetAddress> address =
          IpAddresses.parse(
              IpAddresses.withoutZone(parts.matches() ? parts.replaceFirst("$1$2") : hop));
      if (address.isEmpty()) {
        break;
      }
      client = address.get().getHostAddress();
    }
    return client;
  }

  private static String[] entries(List<String> values) {
    return String.join(",", values).split(",", -1);
  }
}
