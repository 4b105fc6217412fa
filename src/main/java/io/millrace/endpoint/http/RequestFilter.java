package io.millrace.endpoint.http;

import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.StreamOpenings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The first handler of every request, upgrades to WebSocket included. It checks Host and Origin,
 * answers CORS preflights of allowed origins, and then refuses requests while this node is stopping
 * or has no memory for responses.
 */
final class RequestFilter implements Handler<RoutingContext> {
  private static final String HEALTH = "/health/";

  /** The header with the key of a record whose value is the body. */
  static final String KEY_HEADER = "Millrace-Key";

  private static final String METHODS = "GET, HEAD, POST, PUT, PATCH, DELETE";
  private static final String PREFLIGHT_AGE_SECONDS = "600";

  private static final Pattern WEBSOCKET_PATH =
      Pattern.compile("/v1/(stream|topics/[^/]+(/outputs/.*)?)/?");
  private static final int UPGRADE_REQUIRED = 426;

  private final OriginPolicy policy;
  private final TrustedProxies proxies;
  private final Refusals refusals;
  private final NodeState state;
  private final OutgoingMemory memory;

  RequestFilter(
      OriginPolicy policy,
      TrustedProxies proxies,
      Refusals refusals,
      NodeState state,
      OutgoingMemory memory) {
    this.policy = policy;
    this.proxies = proxies;
    this.refusals = refusals;
    this.state = state;
    this.memory = memory;
  }

  @Override
  public void handle(RoutingContext context) {
    HttpServerRequest request = context.request();
    proxies.peerOf(request).attachTo(context);
    boolean health = context.normalizedPath().startsWith(HEALTH);
    List<String> origins = request.headers().getAll(HttpHeaders.ORIGIN);
    if (policy.isWithheld(origins) && Beacons.isPostOrPreflight(context)) {
      checkOrigin(request, List.of());
      Beacons.checkUnlessTicket(context, () -> checkOrigin(request, origins));
    } else if (!health || !origins.isEmpty()) {
      // Health probes may use an address that is not this node's own, and the answer is not
      // secret.
      checkOrigin(request, origins);
    }
    requireAscii(request);
    HttpServerResponse response = context.response();
    response.putHeader("X-Content-Type-Options", "nosniff");
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    if (origin != null) {
      response
          .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
          .putHeader(HttpHeaders.VARY, HttpHeaders.ORIGIN);
      if (Beacons.isForEvents(context)) {
        response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
      }
      if (request.method().equals(HttpMethod.OPTIONS)) {
        allowPreflight(response);
        return;
      }
    }
    if (hasLostUpgrade(context)) {
      refuseLostUpgrade(context);
      return;
    }
    if (state.isStopping() && !health) {
      throw new StreamException(ErrorCode.SHUTTING_DOWN);
    }
    if (!request.path().startsWith(HEALTH)) {
      memory.requireRoom();
    }
    context.next();
  }

  /** Browsers hide the refusal of a WebSocket from the page, so the operator is told too. */
  private void checkOrigin(HttpServerRequest request, List<String> origins) {
    List<String> hosts = request.headers().getAll(HttpHeaders.HOST);
    try {
      policy.check(hosts, origins, request.connection().localAddress().hostAddress());
    } catch (StreamException e) {
      refusals.onHttpRequest(
          String.join(",", e.code() == ErrorCode.HOST_NOT_ALLOWED ? hosts : origins),
          request.remoteAddress().hostAddress(),
          String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Whether it is a WebSocket handshake without one of the headers that proxies drop. */
  private static boolean hasLostUpgrade(RoutingContext context) {
    HttpServerRequest request = context.request();
    return request.headers().contains("Sec-WebSocket-Key")
        && request.method().equals(HttpMethod.GET)
        && WEBSOCKET_PATH.matcher(context.normalizedPath()).matches()
        && !(StreamOpenings.wantsWebSocket(request)
            && request.headers().getAll(HttpHeaders.CONNECTION).stream()
                .anyMatch(value -> value.toLowerCase(Locale.ROOT).contains("upgrade")));
  }

  private void refuseLostUpgrade(RoutingContext context) {
    String reason =
        "a WebSocket handshake arrived without 'Upgrade: websocket' or 'Connection: Upgrade';"
            + " a proxy has dropped the header";
    refusals.onLostUpgrade(context.request().remoteAddress().hostAddress(), reason);
    context
        .response()
        .putHeader(HttpHeaders.UPGRADE, "websocket")
        .putHeader(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE);
    context.fail(UPGRADE_REQUIRED, new StreamException(ErrorCode.INVALID_REQUEST, reason));
  }

  /** The encoding of other bytes is unknown. */
  private static void requireAscii(HttpServerRequest request) {
    if (request.uri().chars().anyMatch(sign -> sign > 0x7e)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the URL has characters that are not ASCII; percent-encode their UTF-8 bytes");
    }
  }

  private static void allowPreflight(HttpServerResponse response) {
    response
        .setStatusCode(204)
        .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, METHODS)
        .putHeader(
            HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS,
            "Authorization, Content-Type, Content-Encoding, Last-Event-ID, "
                + KEY_HEADER
                + ", "
                + IdempotencyKeys.HEADER)
        .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_AGE_SECONDS)
        .end();
  }
}
