package io.millrace.endpoint.http;

import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.AcceptPace;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.ConnectionLimits.Reserve;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.OutboundLimit;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.StreamOpenings;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.quota.NodeQuotas;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The open HTTP connections of one event loop, counted against the node's limits. A connection is
 * closed if its first request, or the body of any request, does not arrive in time. Where clients
 * must log in, one that has not done so in the time of a handshake is closed between two requests.
 * A connection beyond the limits serves one request, if a reserve is meant for that. One sweep per
 * second checks them all, so no request costs a timer.
 *
 * <p>Threading: one event loop; the count is read on any thread.
 */
final class HttpConnections implements AutoCloseable {
  private final ConnectionLimits limits;
  private final NodeQuotas quotas;
  private final TrustedProxies proxies;
  private final OutgoingMemory memory;
  private final long outstandingBytes;
  private final TimeSource time;
  private final long handshakeTimeoutNanos;
  private final long requestTimeoutNanos;
  private final boolean loginRequired;
  private final Refusals diagnosis;
  private final Map<Channel, Entry> entries = new HashMap<>();

  /** The entries that have deadlines here, which those of WebSockets have not. */
  private final Map<Channel, Entry> swept = new LinkedHashMap<>();

  private final RefusedConnections refusals = new RefusedConnections();
  private final Metrics.Counter refused;
  private final Metrics.Counter timedOut;
  private final Metrics.Registration gauge;
  private volatile int open;

  HttpConnections(ListenerServices services, TrustedProxies proxies) {
    this.proxies = proxies;
    SettingValues settings = services.settings();
    Metrics metrics = services.metrics();
    this.limits = services.limits();
    this.diagnosis = services.logins().journal().refusals();
    this.quotas = services.quotas();
    this.memory = services.memory().outgoing();
    this.outstandingBytes = settings.get(ListenerSettings.CONNECTION_OUTSTANDING_BYTES);
    this.time = services.time();
    this.handshakeTimeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ListenerSettings.HANDSHAKE_TIMEOUT_MS));
    this.requestTimeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(settings.get(ServerSettings.REQUEST_TIMEOUT_MS));
    this.loginRequired = settings.get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE;
    this.refused =
        metrics.counter(
            "connections.refused", "Connections rejected because of a limit.", "listener", "http");
    this.timedOut =
        metrics.counter(
            "connections.timed.out",
            "Connections closed because a request did not arrive in time.",
            "listener",
            "http");
    this.gauge =
        metrics.gauge("connections.open", "Open connections.", () -> open, "listener", "http");
  }

  /** A connection and the deadline for its request. */
  private static final class Entry {
    private final ConnectionLimits.Slot slot;
    private final long loginDeadlineNanos;
    private final boolean isProxied;
    private boolean isUsed;
    private boolean isQueued;
    private boolean loggedIn;
    private long deadlineNanos;
    private boolean waitedFor = true;
    private @Nullable HttpServerResponse response;
    private @Nullable ChannelFuture written;

    /** Null after an upgrade, since it holds several kilobytes that a WebSocket does not need. */
    private @Nullable HttpConnection connection;

    Entry(
        HttpConnection connection,
        ConnectionLimits.Slot slot,
        boolean isProxied,
        long deadlineNanos) {
      this.connection = connection;
      this.isProxied = isProxied;
      this.slot = slot;
      this.loginDeadlineNanos = deadlineNanos;
      this.deadlineNanos = deadlineNanos;
    }
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Registers a new connection, or refuses it if there are too many. */
  void add(HttpConnection connection) {
    AcceptPace.applyTo(channel(connection));
    ConnectionLimits.Slot slot;
    String address = connection.remoteAddress().hostAddress();
    boolean isProxied = proxies.contains(address);
    try {
      if (!isProxied) {
        requireQuota(address);
      }
      slot = isProxied ? limits.openProxied() : limits.openHttp(address);
    } catch (StreamException e) {
      refuse(connection, address, e);
      return;
    }
    register(connection, slot, isProxied);
  }

  private Entry register(HttpConnection connection, ConnectionLimits.Slot slot, boolean isProxied) {
    Channel channel = channel(connection);
    var _ = OutboundLimit.of(channel, memory, outstandingBytes);
    Entry entry =
        new Entry(connection, slot, isProxied, time.monotonicNanos() + handshakeTimeoutNanos);
    entries.put(channel, entry);
    swept.put(channel, entry);
    open = entries.size();
    // The channel's future, because an upgrade to WebSocket disables the connection's own close
    // handler.
    channel.closeFuture().addListener(closed -> remove(channel));
    return entry;
  }

  /** Moves a refused connection into the reserve for its request; null if there is none. */
  private @Nullable Entry reserve(HttpServerRequest request) {
    HttpConnection connection = request.connection();
    ConnectionLimits.Slot slot =
        refusals
            .reason(connection)
            .filter(reason -> reason.code() != ErrorCode.QUOTA_EXCEEDED)
            .flatMap(reason -> reserveFor(request).flatMap(r -> limits.openReserved(r, reason)))
            .orElse(null);
    if (slot == null) {
      return null;
    }
    refusals.remove(connection);
    request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    return register(connection, slot, false);
  }

  /** {@code /health/accepting} has none, since its refusal is the right answer. */
  private static Optional<Reserve> reserveFor(HttpServerRequest request) {
    String path = String.valueOf(request.path());
    if (StreamOpenings.wantsWebSocket(request) || path.contains("..") || path.contains("%")) {
      return Optional.empty(); // The router may take such a path for that of a stream.
    } else if (path.startsWith("/health/") && !path.startsWith("/health/accepting")) {
      return Optional.of(Reserve.PROBES);
    } else if (path.equals("/metrics")) {
      return Optional.of(Reserve.METRICS);
    }
    return path.equals("/v1/problems") || (path + "/").startsWith("/v1/cluster/")
        ? Optional.of(Reserve.HTTP_ADMINISTRATION)
        : Optional.empty();
  }

  private void requireQuota(String address) {
    if (quotas.connect(address) > 0) {
      throw new StreamException(
          ErrorCode.QUOTA_EXCEEDED, "your address opens too many connections per second");
    }
  }

  private void refuse(HttpConnection connection, String address, StreamException reason) {
    refused.add(1);
    diagnosis.onConnection(address, String.valueOf(reason.getMessage()));
    refusals.add(connection, reason, time.monotonicNanos());
    channel(connection).closeFuture().addListener(closed -> refusals.remove(connection));
  }

  /** Applies the limits of a proxy's client; false if they have refused the request. */
  private boolean admit(HttpServerRequest request, Entry entry) {
    String client = proxies.peerOf(request).address();
    try {
      if (!entry.isUsed || StreamOpenings.wantsWebSocket(request)) {
        requireQuota(client);
      }
      entry.isUsed = true;
      entry.slot.serve(client);
      return true;
    } catch (StreamException e) {
      remove(channel(request.connection()));
      refuse(request.connection(), client, e);
      refusals.answer(request, time.monotonicNanos());
      return false;
    }
  }

  private void remove(Channel channel) {
    Entry entry = entries.remove(channel);
    swept.remove(channel);
    if (entry != null) {
      entry.slot.close();
      open = entries.size();
    }
  }

  /**
   * Called when a request's head has arrived; sets a deadline for its body.
   *
   * @return false if the request must not be handled: its connection is refused, or its client has
   *     not read the earlier responses
   */
  boolean onRequest(HttpServerRequest request) {
    if (!channel(request.connection()).isWritable()) {
      // The responses to pipelined requests would pile up.
      request.connection().close();
      return false;
    }
    Entry entry = entries.get(channel(request.connection()));
    if (entry == null) {
      entry = reserve(request);
    } else if (entry.slot.refusal().isPresent()) {
      HttpErrors.refuse(request, entry.slot.refusal().get());
      return false;
    }
    return entry == null ? !refusals.answer(request, time.monotonicNanos()) : begin(request, entry);
  }

  private boolean begin(HttpServerRequest request, Entry entry) {
    if (entry.isProxied && !admit(request, entry)) {
      return false;
    }
    entry.response = StreamOpenings.wantsWebSocket(request) ? null : request.response();
    entry.written = null;
    if (request.isEnded()) {
      entry.waitedFor = false;
      return true;
    }
    entry.deadlineNanos = time.monotonicNanos() + requestTimeoutNanos;
    entry.waitedFor = true;
    request.end().onComplete(ended -> entry.waitedFor = false);
    return true;
  }

  /**
   * Whether every request is answered and all responses have been written to the network.
   * Connections that were upgraded do not count.
   */
  boolean isAllAnswered() {
    boolean answered = true;
    for (Map.Entry<Channel, Entry> each : entries.entrySet()) {
      answered &= isAnswered(each.getKey(), each.getValue());
    }
    return answered;
  }

  private static boolean isAnswered(Channel channel, Entry entry) {
    HttpServerResponse response = entry.response;
    if (response == null || response.closed()) {
      return true;
    }
    if (!response.ended()) {
      return false;
    }
    if (entry.written == null) {
      // An empty write completes when everything written before it has.
      entry.written =
          channel
              .pipeline()
              .context(HttpResponseEncoder.class)
              .writeAndFlush(Unpooled.EMPTY_BUFFER);
    }
    return entry.written.isDone();
  }

  /**
   * The client of this connection has logged in, or will do so on a WebSocket.
   *
   * @param loggedIn false for the latter
   */
  void setKnown(HttpConnection connection, boolean loggedIn) {
    Entry entry = entries.get(channel(connection));
    if (entry != null) {
      entry.slot.setKnown();
      entry.loggedIn |= loggedIn;
    }
  }

  /**
   * Sets whether the server itself has stopped reading a body, whose deadline then starts again.
   */
  void setHeldUp(HttpConnection connection, boolean heldUp) {
    Entry entry = entries.get(channel(connection));
    if (entry != null) {
      entry.deadlineNanos = time.monotonicNanos() + requestTimeoutNanos;
      entry.waitedFor = !heldUp;
    }
  }

  /** Sets whether a request waits in the node's own queue. Its deadline starts again after that. */
  void setQueued(HttpConnection connection, boolean isQueued) {
    Entry entry = entries.get(channel(connection));
    if (entry != null) {
      entry.isQueued = isQueued;
      entry.deadlineNanos = time.monotonicNanos() + requestTimeoutNanos;
    }
  }

  /** Closes connections whose deadline has passed. */
  void sweep() {
    long now = time.monotonicNanos();
    refusals.sweep(now);
    List<HttpConnection> late = new ArrayList<>();
    List<HttpConnection> unwanted = new ArrayList<>();
    swept.forEach(
        (channel, entry) -> {
          HttpConnection connection = entry.connection;
          if (connection == null || entry.isQueued) {
            return;
          } else if (entry.response == null && !entry.waitedFor && isUpgraded(channel)) {
            entry.connection = null;
          } else if (entry.waitedFor && now - entry.deadlineNanos > 0) {
            late.add(connection);
          } else if (entry.slot.refusal().isPresent() && isIdle(channel, entry)) {
            unwanted.add(connection);
          } else if (entry.isProxied) {
            // The proxy keeps it for its next client. An upgrade has no response.
            if (entry.response != null && entry.response.ended()) {
              entry.slot.serveNobody();
            }
          } else if (loginRequired
              && !entry.loggedIn
              && now - entry.loginDeadlineNanos > 0
              && isIdle(channel, entry)) {
            unwanted.add(connection);
          }
        });
    swept.values().removeIf(entry -> entry.connection == null);
    timedOut.add(late.size());
    late.forEach(HttpConnection::close);
    unwanted.forEach(HttpConnection::close);
  }

  private static boolean isUpgraded(Channel channel) {
    return channel.pipeline().context(HttpResponseEncoder.class) == null;
  }

  /** A WebSocket has a deadline of its own for authentication. */
  private static boolean isIdle(Channel channel, Entry entry) {
    return !isUpgraded(channel) && (entry.response == null || entry.response.ended());
  }

  private static Channel channel(HttpConnection connection) {
    return ((ConnectionBase) connection).channelHandlerContext().channel();
  }

  @Override
  public void close() {
    gauge.close();
    entries.values().forEach(entry -> entry.slot.close());
    entries.clear();
    swept.clear();
    open = 0;
  }
}
