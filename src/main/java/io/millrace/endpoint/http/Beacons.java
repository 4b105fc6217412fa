package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The authentication of web pages on the route for events. A beacon cannot set headers, so the
 * first line of its body is its ticket. A browser attaches its cached password and its certificate
 * to a beacon unasked, so neither counts here. Only for that reason may this route take {@code
 * text/plain}, which any form can send, and allow credentials in CORS, which beacons demand.
 *
 * <p>Threading: one event loop.
 */
final class Beacons {
  private static final Pattern ROUTE = Pattern.compile("/v1/topics/[^/]+/events/?");

  /** A JSON Web Token, as tickets are, on a line of its own. */
  private static final Pattern TICKET_LINE =
      Pattern.compile("(eyJ[\\w-]*+\\.[\\w-]++\\.[\\w-]*+)\\r?\\n?");

  private static final String ORIGIN_CHECK = "originCheck";
  private static final String NO_TICKET =
      "a page authenticates with a ticket, as the first line of the body or as Authorization: Bearer";

  private final ClientLogins logins;
  private final HttpConnections connections;
  private final boolean isLoginRequired;

  Beacons(ClientLogins logins, HttpConnections connections, boolean isLoginRequired) {
    this.logins = logins;
    this.connections = connections;
    this.isLoginRequired = isLoginRequired;
  }

  static boolean isForEvents(RoutingContext context) {
    return ROUTE.matcher(context.normalizedPath()).matches();
  }

  static boolean isPostOrPreflight(RoutingContext context) {
    HttpMethod method = context.request().method();
    return (method.equals(HttpMethod.POST) || method.equals(HttpMethod.OPTIONS))
        && isForEvents(context);
  }

  /**
   * Defers the check of an origin. A valid ticket replaces it, since a foreign page has none.
   *
   * @param originCheck throws the refusal
   */
  static void checkUnlessTicket(RoutingContext context, Runnable originCheck) {
    context.put(ORIGIN_CHECK, originCheck);
  }

  /** Whether the request is anonymous until {@link #authenticate} has seen its body. */
  static boolean isBeacon(RoutingContext context) {
    HttpServerRequest request = context.request();
    return request.method().equals(HttpMethod.POST)
        && isFromPage(request)
        && !hasBearer(request)
        && isForEvents(context);
  }

  /** Node's fetch sends Sec-Fetch-Mode too, but neither of these. */
  private static boolean isFromPage(HttpServerRequest request) {
    MultiMap headers = request.headers();
    return headers.contains(HttpHeaders.ORIGIN) || headers.contains("Sec-Fetch-Site");
  }

  private static boolean hasBearer(HttpServerRequest request) {
    String header = request.getHeader(HttpHeaders.AUTHORIZATION);
    return header != null && HttpAuthentication.isBearer(header);
  }

  /** Whether the body would be read for a client that has yet to prove that it may send any. */
  boolean isUnproven(RoutingContext context) {
    return (isLoginRequired || context.get(ORIGIN_CHECK) != null) && isBeacon(context);
  }

  /**
   * Takes the ticket off the body of a page's request, and passes the request on as its holder's.
   */
  void authenticate(RoutingContext context) {
    HttpServerRequest request = context.request();
    String ticket = isFromPage(request) ? takeTicket(BodyReader.bytes(context)) : "";
    boolean checksTickets = logins.hasUsers() || logins.acceptsTokens();
    Runnable originCheck = context.get(ORIGIN_CHECK);
    // A proxy for single sign-on adds its user's token to the requests of foreign pages too.
    boolean hasOwnCredential =
        !ticket.isEmpty() || (hasBearer(request) && ClientLogins.identity(context).scope() != null);
    if (originCheck != null && !(checksTickets && hasOwnCredential)) {
      originCheck.run();
    }
    if (!ticket.isEmpty() && checksTickets) {
      check(context, ticket);
    } else if (!isFromPage(request) || hasBearer(request)) {
      context.next();
    } else if (isLoginRequired) {
      HttpAuthentication.refuse(
          context, new StreamException(ErrorCode.AUTHENTICATION_FAILED, NO_TICKET));
    } else {
      HttpAuthentication.accept(context, Identity.of(Principal.ANONYMOUS));
    }
  }

  private static String takeTicket(ByteBuf body) {
    int start = body.readerIndex();
    if (!body.isReadable() || body.getByte(start) != 'e') {
      return "";
    }
    int lineFeed = body.bytesBefore((byte) '\n');
    int length = lineFeed < 0 ? body.readableBytes() : lineFeed + 1;
    Matcher line = TICKET_LINE.matcher(body.toString(start, length, StandardCharsets.ISO_8859_1));
    if (!line.matches()) {
      return "";
    }
    body.skipBytes(length);
    return line.group(1);
  }

  private void check(RoutingContext context, String ticket) {
    HttpServerRequest request = context.request();
    HttpPeer peer = HttpPeer.of(context);
    if (!peer.isConfidential()) {
      throw logins.refuseWithoutTls(request.remoteAddress().hostAddress());
    }
    Future<Identity> checked = logins.check(ticket, peer.address());
    ByteBuf body = BodyReader.bytes(context).retain();
    checked
        .onComplete(
            identity -> {
              connections.setKnown(request.connection(), true);
              HttpAuthentication.accept(context, identity);
            },
            cause -> HttpAuthentication.refuse(context, StreamException.of(cause)))
        .onComplete(passed -> body.release());
  }
}
