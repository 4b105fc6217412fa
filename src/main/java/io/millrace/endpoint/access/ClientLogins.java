package io.millrace.endpoint.access;

import io.millrace.access.login.Authenticator;
import io.millrace.access.login.CertificatePrincipals;
import io.millrace.access.login.FailureDelays;
import io.millrace.access.login.LoginExchange;
import io.millrace.access.login.LoginReply;
import io.millrace.access.login.PasswordExchange;
import io.millrace.access.login.TokenExchange;
import io.millrace.access.login.TokenIssuers;
import io.millrace.access.login.TokenNames;
import io.millrace.access.login.TokenValidator;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.Disconnects;
import io.millrace.model.limit.Permits;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.internal.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log-ins of all clients of this node. Passwords and tokens are checked on workers, at most two
 * at a time for each client address; others wait, at most one for each connection. Replies to
 * failed log-ins are delayed ({@link FailureDelays}).
 *
 * <p>Threading: thread-safe. Futures complete on the caller's context.
 */
public final class ClientLogins {
  private static final Logger LOG = LoggerFactory.getLogger(ClientLogins.class);
  private static final String IDENTITY = "millrace.identity";
  private static final String REFUSAL = "millrace.refusal";

  /** Before a token among the sub-protocols of a WebSocket, since pages can send no headers. */
  public static final String TOKEN_PROTOCOL = "millrace.auth.";

  /** Why a client that logs in again on its connection may be refused. */
  public static final String ANOTHER_USER =
      "a connection cannot switch to another user or ticket: authenticate as the same user with"
          + " the same permissions, or reconnect";

  /** The longest that a ticket can be valid. */
  public static final int TICKET_MAX_SECONDS = Disconnects.TICKET_MAX_SECONDS;

  /** Room for the rest of the message that carries a ticket. */
  private static final int AUTHENTICATE_BYTES = 256;

  private static final int WORKERS = 4;
  private static final int CHECKS_PER_ADDRESS = 2;

  private final Vertx vertx;
  private final Authenticator authenticator;
  private final CertificatePrincipals certificates;
  private final TokenIssuers issuers;
  private final Map<TokenValidator, TokenKeys> tokenKeys;
  private final TimeSource time;
  private final int maxTicketBytes;
  private final AccessJournal journal;
  private final SecurityMode mode;
  private final boolean isLocal;
  private final AtomicBoolean hasWarnedOfTickets = new AtomicBoolean();
  private final WorkerExecutor workers;
  private final FailureDelays delays = new FailureDelays();
  private final Permits.PerKey<String> checksByAddress = new Permits.PerKey<>(CHECKS_PER_ADDRESS);

  /**
   * @param users the newest image
   * @param disconnects those of that image
   * @param isLocal whether all listeners are on loopback
   * @throws io.millrace.model.StreamException INVALID_CONFIG if the settings for certificates
   *     cannot be read
   */
  public ClientLogins(
      Vertx vertx,
      Supplier<AccessImage> users,
      Supplier<Disconnects> disconnects,
      SettingValues settings,
      boolean isLocal,
      TokenIssuers issuers,
      TimeSource time,
      AccessJournal journal) {
    this.vertx = vertx;
    this.authenticator = new Authenticator(users, disconnects, issuers, time);
    this.issuers = issuers;
    this.tokenKeys =
        issuers.all().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    issuer -> issuer, issuer -> new TokenKeys(vertx, issuer, time)));
    this.certificates = new CertificatePrincipals(settings, issuers.names());
    this.time = time;
    this.maxTicketBytes =
        Math.max(
            settings.get(ListenerSettings.HTTP_MAX_HEADER_BYTES),
            Math.min(
                    settings.get(ListenerSettings.HANDSHAKE_MAX_BYTES),
                    TokenExchange.MAX_TICKET_MESSAGE_BYTES)
                - AUTHENTICATE_BYTES);
    this.journal = journal;
    this.mode = settings.get(SecuritySettings.SECURITY_MODE);
    this.isLocal = isLocal;
    this.workers = vertx.createSharedWorkerExecutor("log-in", WORKERS);
  }

  /**
   * Whether nobody between a client and this node can read what they send. Only then may passwords
   * be sent as text.
   *
   * @param address the client's, numeric
   */
  public static boolean isConfidential(boolean tls, String address) {
    int zone = address.indexOf('%');
    InetAddress peer =
        NetUtil.createInetAddressFromIpAddressString(
            zone < 0 ? address : address.substring(0, zone));
    return tls || (peer != null && peer.isLoopbackAddress());
  }

  /** Reports that an HTTP client has sent a secret over a connection that is not confidential. */
  public StreamException refuseWithoutTls(String address) {
    String reason =
        "passwords and tokens are accepted only over TLS (http.tls.enable); a proxy that terminates"
            + " TLS must be in http.trusted.proxies and send X-Forwarded-Proto: https";
    journal.refusals().onHttpRequest("", address, reason);
    return new StreamException(ErrorCode.POLICY_VIOLATION, reason);
  }

  /** Who has sent an HTTP request. */
  public static Identity identity(RoutingContext request) {
    return request.get(IDENTITY, Identity.of(Principal.ANONYMOUS));
  }

  /** The HTTP request is from this client. */
  public static void authenticated(RoutingContext request, Identity identity) {
    request.put(IDENTITY, identity);
  }

  /** Why the WebSocket that this request opens must be closed at once; null if it need not. */
  public static @Nullable StreamException refusal(RoutingContext request) {
    return request.get(REFUSAL);
  }

  /**
   * Lets a request open a WebSocket although its token was refused: pages cannot see why one was
   * not opened.
   */
  public static void refuseLater(RoutingContext request, StreamException refusal) {
    request.put(REFUSAL, refusal);
  }

  /**
   * Issues a ticket for some rights of a user.
   *
   * @param label what the ticket is for
   * @throws StreamException POLICY_VIOLATION if the issuer has not logged in itself, or the cluster
   *     has no key yet
   */
  public String issueTicket(
      ClientAccess access, Scope scope, TicketHolder holder, long validMs, String label) {
    Identity issuer = access.identity();
    IssueTicket audited = new IssueTicket(scope, holder, validMs, label);
    if (issuer.isAnonymous() || issuer.scope() != null) {
      access.auditChange(audited, false);
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          issuer.isAnonymous()
              ? "tickets are issued by authenticated users, whatever security.mode is; create one"
                  + " with 'millrace user create NAME', and send its name and password: as Basic"
                  + " authentication over HTTP, as the options user and password in JavaScript,"
                  + " or as sasl.username and sasl.password in Java"
              : "tickets are issued by authenticated users, and not by other tickets");
    }
    Optional<String> warning = ticketWarning(scope);
    if (warning.isPresent() && mode == SecurityMode.OPEN && !isLocal) {
      access.auditChange(audited, false);
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "no ticket was issued, since other machines can reach this node, and " + warning.get());
    } else if (warning.isPresent() && !hasWarnedOfTickets.getAndSet(true)) {
      LOG.warn("a ticket has restrictions, but {}", warning.get());
    }
    String ticket =
        authenticator
            .tickets()
            .issue(issuer, scope, holder, validMs, label)
            .orElseThrow(
                () ->
                    new StreamException(
                        ErrorCode.POLICY_VIOLATION,
                        "the cluster has no key for tickets yet; retry shortly"));
    if (ticket.length() > maxTicketBytes) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the ticket would have %s bytes, and a client can send %s; use fewer or shorter prefixes, or raise handshake.max.bytes"
              .formatted(ticket.length(), maxTicketBytes));
    }
    access.auditChange(audited, true);
    return ticket;
  }

  /** The reason why a ticket's restrictions protect nothing; empty if they do, or it has none. */
  public Optional<String> ticketWarning(Scope scope) {
    return mode == SecurityMode.ENFORCE || scope.isUnlimited()
        ? Optional.empty()
        : Optional.of(
            "a client that omits its ticket gets full access until security.mode is enforce");
  }

  /** Whether this node has issued a ticket with a {@link #ticketWarning}. */
  public boolean hasWarnedOfTickets() {
    return hasWarnedOfTickets.get();
  }

  /** See {@link Tickets#expire}. */
  public void expireTicketsOf(@Nullable String issuer, String subject) {
    authenticator.tickets().expire(issuer, subject);
  }

  /** See {@link Tickets#expireTicket}. */
  public void expireTicket(String user, String ticketId) {
    authenticator.tickets().expireTicket(user, ticketId);
  }

  /** A ticket as the audit log shows it. */
  private record IssueTicket(Scope scope, TicketHolder holder, long validMs, String label) {}

  /**
   * Who a client is until it logs in: the owner of its certificate, if it has one.
   *
   * @param session of its connection; null without TLS
   */
  public Identity connected(@Nullable SSLSession session) {
    return Identity.of(certificates.of(session));
  }

  /**
   * Completes when log-ins by this mechanism can be checked. Tokens need the keys of an issuer, so
   * they wait for the fetch at the start, and fail if no issuer has answered yet.
   */
  public Future<?> awaitReady(String mechanism) {
    return mechanism.equals(TokenExchange.MECHANISM) && acceptsTokens()
        ? Future.any(tokenKeys.values().stream().map(TokenKeys::awaitAny).toList())
        : Future.succeededFuture();
  }

  /** The names that tokens give to users and groups on this node. */
  public TokenNames tokenNames() {
    return issuers.names();
  }

  /** What access control of this node writes down. */
  public AccessJournal journal() {
    return journal;
  }

  /** Begins a log-in by one of {@link Authenticator#mechanisms}. */
  public LoginExchange begin(String mechanism) {
    return authenticator.begin(mechanism);
  }

  /**
   * Evaluates the next message of a log-in; fails if it cannot be checked at the moment.
   *
   * @param address the client's, numeric
   */
  public Future<LoginReply> evaluate(LoginExchange exchange, byte[] message, String address) {
    Callable<LoginReply> check = () -> exchange.evaluate(message);
    Future<LoginReply> checked =
        exchange instanceof TokenExchange
            ? withKeyOf(TokenExchange.token(message), address, check)
            : exchange.isExpensive()
                ? onWorker(address, check)
                : Future.succeededFuture().map(now -> exchange.evaluate(message));
    return checked.compose(
        reply -> delayedIfRefused(reply, exchange.mechanism(), exchange.user(), address));
  }

  /** Checks a token on a worker; it is refused for its signature only with the newest keys. */
  private Future<LoginReply> withKeyOf(String token, String address, Callable<LoginReply> check) {
    TokenValidator issuer = issuers.of(token).orElse(null);
    if (issuer == null) {
      return onWorker(address, check);
    }
    TokenKeys keys = Objects.requireNonNull(tokenKeys.get(issuer));
    return keys.awaitKeyOf(token)
        .compose(known -> onWorker(address, check))
        .compose(
            reply ->
                issuer.mayHaveNewKey(token, reply)
                    ? keys.awaitNewest().compose(known -> onWorker(address, check))
                    : Future.succeededFuture(reply));
  }

  /** Whether anybody can log in with a password. */
  public boolean hasUsers() {
    return authenticator.hasUsers();
  }

  /** See {@link Authenticator#endOfName}. */
  public int endOfName(String credentials) {
    return authenticator.endOfName(credentials);
  }

  /** Whether clients can log in with tokens. */
  public boolean acceptsTokens() {
    return !tokenKeys.isEmpty();
  }

  /**
   * Checks a password; one that was right before takes microseconds.
   *
   * @param address the client's, numeric
   * @return fails with AUTHENTICATION_FAILED if it is wrong
   */
  public Future<Identity> check(String user, String password, String address) {
    Identity identity = authenticator.identity(user);
    LoginReply right = new LoginReply.LoggedIn(identity, OpaqueBytes.EMPTY);
    return authenticator.wasRight(user, password)
        ? Future.succeededFuture(identity)
        : onWorker(
                address,
                () -> authenticator.isRight(user, password) ? right : PasswordExchange.WRONG)
            .compose(reply -> delayedIfRefused(reply, "Basic", user, address))
            .compose(ClientLogins::identity);
  }

  /**
   * Checks a token; one that was right before takes microseconds.
   *
   * @param address the client's, numeric
   * @return fails with AUTHENTICATION_FAILED or CREDENTIAL_EXPIRED if it is refused, and with
   *     CONNECTION_LOST if it cannot be checked at the moment
   */
  public Future<Identity> check(String token, String address) {
    Future<LoginReply> reply =
        authenticator.isKnown(token)
            ? Future.succeededFuture(authenticator.check(token))
            : withKeyOf(token, address, () -> authenticator.check(token));
    return reply
        .compose(checked -> delayedIfRefused(checked, "Bearer", "", address))
        .compose(ClientLogins::identity);
  }

  private static Future<Identity> identity(LoginReply reply) {
    return reply instanceof LoginReply.LoggedIn done
        ? Future.succeededFuture(done.identity())
        : reply instanceof LoginReply.Refused refused
            ? Future.failedFuture(new StreamException(refused.code(), refused.reason()))
            : Future.failedFuture(new IllegalStateException("a credential was challenged"));
  }

  private Future<LoginReply> delayedIfRefused(
      LoginReply reply, String mechanism, String user, String address) {
    if (!(reply instanceof LoginReply.Refused refused)) {
      return Future.succeededFuture(reply);
    }
    journal.onRefused(mechanism, user, address, refused.reason());
    return vertx
        .timer(delays.onFailure(address, time.monotonicNanos()), TimeUnit.MILLISECONDS)
        .map(reply);
  }

  private Future<LoginReply> onWorker(String address, Callable<LoginReply> check) {
    Promise<LoginReply> done = ((ContextInternal) vertx.getOrCreateContext()).promise();
    Runnable start =
        () ->
            workers
                .executeBlocking(check, false)
                .onComplete(
                    result -> {
                      checksByAddress.release(address);
                      done.handle(result);
                    });
    checksByAddress.acquire(address, Integer.MAX_VALUE, start);
    return done.future();
  }
}
