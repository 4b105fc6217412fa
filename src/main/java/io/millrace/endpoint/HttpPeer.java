package io.millrace.endpoint;

import io.vertx.ext.web.RoutingContext;
import java.util.Objects;

/**
 * The client of an HTTP request: the other end of the connection, or the one that a trusted proxy
 * names.
 *
 * @param address numeric
 * @param isConfidential whether the client may send passwords and tokens
 */
public record HttpPeer(String address, boolean isConfidential) {
  private static final String KEY = "millrace.peer";

  /** The client that was {@link #attachTo attached} to a request. */
  public static HttpPeer of(RoutingContext request) {
    return Objects.requireNonNull(request.get(KEY));
  }

  public void attachTo(RoutingContext request) {
    request.put(KEY, this);
  }
}
