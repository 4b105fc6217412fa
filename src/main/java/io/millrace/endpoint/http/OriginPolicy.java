package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The check of Host and Origin, which protects a server on loopback from the web pages that its
 * user opens. Pages cannot forge these two headers: {@code Host} must name loopback, the address
 * that the connection came to, or a listed host (otherwise a page's own name, rebound to 127.0.0.1,
 * would be accepted; an address cannot be rebound), and {@code Origin}, if present, must be a page
 * of that same host, on any port, or listed.
 *
 * <p>Threading: immutable.
 */
final class OriginPolicy {
  private static final Pattern LOOPBACK_V4 = Pattern.compile("127(\\.\\d{1,3}){3}");
  private static final Pattern HOST =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+)(:\\d{1,5})?");
  private static final Pattern ORIGIN = Pattern.compile("https?://(" + HOST.pattern() + ")");
  private static final Pattern DOTLESS = Pattern.compile("[a-z0-9_-]+");
  private static final int SHOWN_LENGTH = 80;

  private final Set<String> allowedHosts;
  private final boolean allowsDotless;
  private final Set<String> allowedOrigins;

  /**
   * @param allowsDotless whether to accept every name without a dot, which no page from the
   *     internet has
   */
  OriginPolicy(
      Collection<String> allowedHosts, boolean allowsDotless, Collection<String> allowedOrigins) {
    this.allowsDotless = allowsDotless;
    this.allowedHosts = lowerCase(allowedHosts);
    this.allowedOrigins = lowerCase(allowedOrigins);
  }

  private static Set<String> lowerCase(Collection<String> words) {
    return words.stream().map(OriginPolicy::lowerCase).collect(Collectors.toUnmodifiableSet());
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /**
   * Checks a request's headers.
   *
   * @param hosts all values of Host
   * @param origins all values of Origin
   * @param ownAddress the address that the connection came to
   * @throws StreamException HOST_NOT_ALLOWED or ORIGIN_NOT_ALLOWED
   */
  void check(List<String> hosts, List<String> origins, String ownAddress) {
    if (hosts.size() != 1) {
      throw new StreamException(
          ErrorCode.HOST_NOT_ALLOWED,
          "the request has " + hosts.size() + " Host headers, expected exactly one");
    }
    String host = lowerCase(hosts.get(0));
    checkHost(host, ownAddress);
    if (origins.size() > 1) {
      throw new StreamException(
          ErrorCode.ORIGIN_NOT_ALLOWED,
          "the request has " + origins.size() + " Origin headers, expected one at most");
    }
    if (!origins.isEmpty()) {
      checkOrigin(nameOf(host), lowerCase(origins.get(0)));
    }
  }

  /** Whether the browser withholds the page's origin, and that is not allowed as such. */
  boolean isWithheld(List<String> origins) {
    return origins.equals(List.of("null")) && !allowedOrigins.contains("null");
  }

  private void checkHost(String host, String ownAddress) {
    if (!HOST.matcher(host).matches()
        || !(isLoopback(nameOf(host))
            || isListed(host)
            || (allowsDotless && DOTLESS.matcher(nameOf(host)).matches())
            || isSameAddress(nameOf(host), ownAddress))) {
      throw new StreamException(
          ErrorCode.HOST_NOT_ALLOWED,
          "Host '"
              + shown(host)
              + "' is not an allowed host; if it is a name of this server, add it to"
              + " http.allowed.hosts");
    }
  }

  /** Browsers omit the scheme's default port from the header. */
  private boolean isListed(String host) {
    String name = nameOf(host);
    return allowedHosts.contains(host)
        || allowedHosts.contains(name)
        || (host.equals(name)
            && (allowedHosts.contains(name + ":80") || allowedHosts.contains(name + ":443")));
  }

  private static boolean isSameAddress(String name, String ownAddress) {
    InetAddress named = NetUtil.createInetAddressFromIpAddressString(name);
    // After a '%' comes the network interface, which URLs do not have.
    String own = ownAddress.replaceFirst("%.*", "");
    return named != null && named.equals(NetUtil.createInetAddressFromIpAddressString(own));
  }

  private void checkOrigin(String hostName, String origin) {
    if (allowedOrigins.contains(origin)) {
      return;
    }
    String originHost = hostOf(origin);
    boolean same = originHost.equals(hostName) || (isLoopback(originHost) && isLoopback(hostName));
    if (originHost.isEmpty() || !same) {
      throw new StreamException(
          ErrorCode.ORIGIN_NOT_ALLOWED,
          "pages of '"
              + shown(origin)
              + "' may not use this server; to allow them, add the origin to http.allowed.origins");
    }
  }

  /** The host of an origin as RFC 6454 serializes it; empty for "null" and anything else. */
  private static String hostOf(String origin) {
    Matcher parts = ORIGIN.matcher(origin);
    return parts.matches() ? nameOf(parts.group(1)) : "";
  }

  /** The host without its port. */
  private static String nameOf(String host) {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
  }

  private static boolean isLoopback(String name) {
    return name.equals("localhost") || name.equals("[::1]") || LOOPBACK_V4.matcher(name).matches();
  }

  private static String shown(String text) {
    String cut = text.length() > SHOWN_LENGTH ? text.substring(0, SHOWN_LENGTH) + "..." : text;
    return cut.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
