package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.StreamOpenings;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The authentication of HTTP requests before their bodies are read: by user name and password (RFC
 * 7617), by a token (RFC 6750, or among the sub-protocols of a WebSocket), or by the certificate of
 * their connection. While nobody can log in, credentials are ignored. {@link Beacons} are
 * authenticated later, by their bodies.
 *
 * <p>Threading: its endpoint's event loop.
 */
final class HttpAuthentication implements Handler<RoutingContext> {
  private static final String BASIC = "basic ";
  private static final String BEARER = "bearer ";

  /** Health, files for browsers, and streams, whose clients can log in after the upgrade. */
  private static final Pattern FOR_EVERYONE =
      Pattern.compile(
          "/|/health/.*|/console/.*|/docs(/.*)?|/millrace\\.js|/openapi\\.yaml|/v1/stream");

  private static final Pattern STREAM =
      Pattern.compile("/v1/stream|/v1/topics/[^/]+(/outputs/.*)?");

  private static final String NO_LOGIN =
      "authenticate with a user name and password (Authorization: Basic) or a token (Bearer)";
  private static final String UNREADABLE =
      "the Authorization header is neither Bearer nor Basic with base64 of name:password";

  private final ClientLogins logins;
  private final boolean required;

  /**
   * @param required whether requests without a log-in are refused
   */
  HttpAuthentication(ClientLogins logins, boolean required) {
    this.logins = logins;
    this.required = required;
  }

  @Override
  public void handle(RoutingContext context) {
    if (Beacons.isBeacon(context)) {
      context.next();
      return;
    }
    HttpServerRequest request = context.request();
    String socketToken = socketToken(context);
    String header =
        socketToken.isEmpty() ? request.getHeader(HttpHeaders.AUTHORIZATION) : BEARER + socketToken;
    if (header == null || !(logins.hasUsers() || logins.acceptsTokens())) {
      Identity connected = logins.connected(request.sslSession());
      if (required
          && connected.isAnonymous()
          && !FOR_EVERYONE.matcher(context.normalizedPath()).matches()) {
        refuse(context, new StreamException(ErrorCode.AUTHENTICATION_FAILED, NO_LOGIN));
      } else {
        accept(context, connected);
      }
      return;
    }
    HttpPeer peer = HttpPeer.of(context);
    if (!peer.isConfidential()) {
      throw logins.refuseWithoutTls(request.remoteAddress().hostAddress());
    }
    Future<Identity> checked = check(header, peer.address());
    if (!checked.isComplete()) {
      request.pause();
    }
    checked.onComplete(
        result -> {
          if (!hasBody(request)) {
            request.resume(); // A body waits for its reader.
          }
          if (result.succeeded()) {
            accept(context, result.result());
          } else if (!socketToken.isEmpty()) {
            ClientLogins.refuseLater(context, StreamException.of(result.cause()));
            context.next();
          } else {
            refuse(context, StreamException.of(result.cause()));
          }
        });
  }

  /** The token of a page that opens a WebSocket for a stream; empty if there is none. */
  private static String socketToken(RoutingContext context) {
    HttpServerRequest request = context.request();
    return request.method().equals(HttpMethod.GET)
            && StreamOpenings.wantsWebSocket(request)
            && STREAM.matcher(context.normalizedPath()).matches()
        ? request.headers().getAll("Sec-WebSocket-Protocol").stream()
            .flatMap(header -> Arrays.stream(header.split(",")))
            .map(String::trim)
            .filter(each -> each.startsWith(ClientLogins.TOKEN_PROTOCOL))
            .map(each -> each.substring(ClientLogins.TOKEN_PROTOCOL.length()))
            .findFirst()
            .orElse("")
        : "";
  }

  static boolean isBearer(String header) {
    return header.regionMatches(true, 0, BEARER, 0, BEARER.length());
  }

  private Future<Identity> check(String header, String address) {
    if (isBearer(header)) {
      return logins.check(header.substring(BEARER.length()).trim(), address);
    }
    String[] nameAndPassword = decoded(header);
    return nameAndPassword == null
        ? Future.failedFuture(new StreamException(ErrorCode.AUTHENTICATION_FAILED, UNREADABLE))
        : logins.check(nameAndPassword[0], nameAndPassword[1], address);
  }

  private String @Nullable [] decoded(String header) {
    if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return null;
    }
    try {
      byte[] credentials = Base64.getDecoder().decode(header.substring(BASIC.length()).trim());
      String text = new String(credentials, StandardCharsets.UTF_8);
      int end = logins.endOfName(text);
      return end < 0 ? null : new String[] {text.substring(0, end), text.substring(end + 1)};
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static boolean hasBody(HttpServerRequest request) {
    MultiMap headers = request.headers();
    return headers.contains(HttpHeaders.TRANSFER_ENCODING)
        || headers.contains(HttpHeaders.CONTENT_LENGTH);
  }

  static void accept(RoutingContext context, Identity identity) {
    ClientLogins.authenticated(context, identity);
    context.next();
  }

  /**
   * Names the scheme to use, but not Basic to pages: a password that is typed into the browser's
   * own dialog would be attached to requests of other pages from then on.
   */
  static void refuse(RoutingContext context, StreamException refusal) {
    MultiMap headers = context.request().headers();
    boolean page = headers.contains(HttpHeaders.ORIGIN) || headers.contains("Sec-Fetch-Mode");
    context
        .response()
        .putHeader(
            "WWW-Authenticate", page ? "Bearer" : "Basic realm=\"millrace\", charset=\"UTF-8\"");
    context.fail(refusal);
  }
}
