package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.link.LagCause;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one link. A broker answers a connection's requests in order, so fetches, which
 * wait for records, have a connection of their own. After a refused log-in or a reply that cannot
 * be read, all is closed and the link's file is read again, so a corrected password takes effect.
 *
 * <p>Threading: the link's thread, but for {@link #wakeup}.
 */
final class SourceNetwork {
  /** The longest silence of a broker that owes a reply. */
  private static final int TIMEOUT_MS = 10_000;

  /** The longest time for a reply whose bytes keep arriving: 4 MiB at about 1 kB a second. */
  private static final int SLOW_REPLY_MS = 3_600_000;

  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final long REOPEN_MS = 2_000;
  private static final long IDLE_MS = 540_000;
  private static final int MAX_IN_FLIGHT = 5;
  private static final int MAX_CONNECTIONS = 1_000;

  /** Kafka writes a reply in two pieces for each partition, each of which would cost a poll. */
  private static final long GATHER_NANOS = 500_000;

  private final String clientId;
  private final Supplier<ChannelBuilder> login;
  private final int maxReplyBytes;
  private final Time time;
  private final Map<Key, Connection> connections = new HashMap<>();
  private final IdentityHashMap<CompletableFuture<Reply>, Boolean> unanswered =
      new IdentityHashMap<>();

  /** The brokers that have answered their last fetch. */
  private final Set<SourceAddress> fetchedFrom = new HashSet<>();

  private final Semaphore wakeups = new Semaphore(0);
  private volatile @Nullable Client client;
  private @Nullable SourceException failure;
  private long reopenMs;

  /** A reply, with the version of its request. */
  record Reply(AbstractResponse body, short version) {}

  private record Key(SourceAddress address, boolean isForFetches) {}

  private record Call(AbstractRequest.Builder<?> request, CompletableFuture<Reply> reply) {}

  private record Client(
      NetworkClient network, Selector selector, Metrics metrics, SourceGuard guard) {}

  private static final class Connection {
    final SourceAddress address;
    final Node node;
    final ArrayDeque<Call> unsent = new ArrayDeque<>();
    long waitsSinceMs;
    long heardMs;
    int inFlight;
    int heardBytes;
    boolean isSilent;

    Connection(SourceAddress address, int id) {
      this.address = address;
      this.node = new Node(id, address.host(), address.port());
    }
  }

  /**
   * @param login throws a SourceException if the link's file cannot be used
   */
  SourceNetwork(String clientId, Supplier<ChannelBuilder> login, int maxReplyBytes) {
    this(clientId, login, maxReplyBytes, Time.SYSTEM);
  }

  SourceNetwork(String clientId, Supplier<ChannelBuilder> login, int maxReplyBytes, Time time) {
    this.time = time;
    this.clientId = clientId;
    this.login = login;
    this.maxReplyBytes = maxReplyBytes;
  }

  /** Sends a request that is answered at once; the future completes on the link's thread. */
  <R extends AbstractResponse> CompletableFuture<R> ask(
      SourceAddress address, AbstractRequest.Builder<?> request, Class<R> type) {
    return send(new Key(address, false), request).thenApply(reply -> type.cast(reply.body()));
  }

  CompletableFuture<Reply> fetch(SourceAddress address, AbstractRequest.Builder<?> request) {
    fetchedFrom.remove(address);
    return send(new Key(address, true), request)
        .thenApply(
            reply -> {
              fetchedFrom.add(address);
              return reply;
            });
  }

  /**
   * The same as {@link #fetch}, but it fails once if the connection has ended since the last
   * fetch's reply. The broker may have been restored meanwhile, which otherwise only a lost session
   * shows.
   */
  CompletableFuture<Reply> fetchWithoutSession(
      SourceAddress address, AbstractRequest.Builder<?> request) {
    return !isConnected(address) && fetchedFrom.remove(address)
        ? CompletableFuture.failedFuture(
            new SourceException(
                LagCause.UNREACHABLE,
                "the connection to " + address + " ended between two fetches"))
        : fetch(address, request);
  }

  /** Whether the connection for fetches is open or being opened. */
  boolean isConnected(SourceAddress address) {
    Client open = client;
    Connection connection = connections.get(new Key(address, true));
    return open != null && connection != null && !open.network().connectionFailed(connection.node);
  }

  private CompletableFuture<Reply> send(Key key, AbstractRequest.Builder<?> request) {
    Connection connection =
        connections.computeIfAbsent(
            key, first -> new Connection(key.address(), connections.size()));
    if (connection.unsent.isEmpty()) {
      connection.waitsSinceMs = nowMs();
    }
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    connection.unsent.add(new Call(request, reply));
    unanswered.put(reply, true);
    return reply;
  }

  /** Sends and receives; returns when something has happened, at a wakeup, or after this time. */
  void poll(long timeoutMs) throws InterruptedException {
    try {
      Client open = client;
      if (open == null && unanswered.isEmpty()) {
        var _ = wakeups.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
        wakeups.drainPermits();
        return;
      }
      open = open == null ? open() : open;
      long waitMs = timeoutMs;
      for (Connection connection : List.copyOf(connections.values())) {
        waitMs = Math.min(waitMs, sendUnsent(open, connection));
      }
      List<ClientResponse> replies =
          open.network().poll(wakeups.drainPermits() > 0 ? 0 : waitMs, time.milliseconds());
      for (Connection connection : connections.values()) {
        endIfSilent(open, connection);
      }
      if (replies.isEmpty() && open.guard().hasBegunReply()) {
        LockSupport.parkNanos(GATHER_NANOS);
      }
      finishReplies(open);
      if (failure != null || connections.size() > MAX_CONNECTIONS) {
        close(
            failure != null
                ? failure
                : new SourceException(LagCause.INVALID_REPLY, "the source names too many brokers"));
      }
    } catch (RuntimeException e) {
      close(SourceException.of(e));
    }
  }

  /**
   * Fails the requests that waited for a handshake whose reply was too large, and then forgets that
   * reason. A later fetch can find the connection still closed. With this reason, its partition
   * would count as oversized.
   */
  private void finishReplies(Client open) {
    if (open.guard().hasRefusedReply()) {
      List.copyOf(connections.values()).forEach(connection -> sendUnsent(open, connection));
    }
    open.guard().forgetReplies();
  }

  private Client open() {
    if (failure != null && nowMs() - reopenMs < 0) {
      throw failure;
    }
    failure = null;
    ChannelBuilder channels = login.get();
    Metrics metrics = new Metrics();
    SourceGuard guard = new SourceGuard(maxReplyBytes);
    LogContext log = new LogContext("[" + clientId + "] ");
    Selector selector =
        new Selector(
            NetworkReceive.UNLIMITED,
            IDLE_MS,
            metrics,
            time,
            "link",
            Map.of(),
            false,
            false,
            channels,
            guard,
            log);
    @SuppressWarnings("NullAway") // The library takes null for the parts that it is to do without.
    NetworkClient network =
        new NetworkClient(
            new ManualMetadataUpdater(),
            null,
            selector,
            clientId,
            MAX_IN_FLIGHT,
            100,
            REOPEN_MS,
            Selectable.USE_DEFAULT_BUFFER_SIZE,
            Selectable.USE_DEFAULT_BUFFER_SIZE,
            TIMEOUT_MS,
            CONNECT_TIMEOUT_MS,
            CONNECT_TIMEOUT_MS,
            time,
            true,
            new ApiVersions(),
            null,
            log,
            guard,
            null,
            Long.MAX_VALUE,
            MetadataRecoveryStrategy.NONE,
            BootstrapConfiguration.DISABLED,
            false);
    Client opened = new Client(network, selector, metrics, guard);
    client = opened;
    return opened;
  }

  /**
   * Disconnects from a broker that sends nothing. The library's limit would also end a slow reply.
   */
  private void endIfSilent(Client open, Connection connection) {
    if (connection.inFlight == 0) {
      return;
    }
    KafkaChannel channel = open.selector().channel(connection.node.idString());
    NetworkReceive reply = channel == null ? null : channel.currentReceive();
    int bytes = reply == null ? 0 : reply.bytesRead();
    if (bytes != connection.heardBytes
        || open.network().throttleDelayMs(connection.node, time.milliseconds()) > 0) {
      connection.heardBytes = bytes;
      connection.heardMs = nowMs();
    } else if (nowMs() - connection.heardMs > TIMEOUT_MS) {
      connection.isSilent = true;
      open.network().disconnect(connection.node.idString());
    }
  }

  /** Returns how long the poll may wait for this connection's sake. */
  private long sendUnsent(Client open, Connection connection) {
    NetworkClient network = open.network();
    long clockMs = time.milliseconds();
    while (!connection.unsent.isEmpty() && network.ready(connection.node, clockMs)) {
      Call call = connection.unsent.remove();
      if (connection.inFlight++ == 0) {
        connection.heardMs = nowMs();
        connection.isSilent = false;
      }
      network.send(
          network.newClientRequest(
              connection.node.idString(),
              call.request(),
              clockMs,
              true,
              SLOW_REPLY_MS,
              response -> onResponse(open, connection, call, response)),
          clockMs);
    }
    if (connection.unsent.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long throttledMs = network.throttleDelayMs(connection.node, clockMs);
    if (throttledMs > 0 || network.hasInFlightRequests(connection.node.idString())) {
      connection.waitsSinceMs = nowMs();
      return throttledMs > 0 ? throttledMs : Long.MAX_VALUE;
    }
    boolean isOverdue = nowMs() - connection.waitsSinceMs > TIMEOUT_MS;
    if (!isOverdue && !network.connectionFailed(connection.node)) {
      return Long.MAX_VALUE;
    }
    network.disconnect(connection.node.idString()); // A handshake has no time limit of its own.
    SourceException lost =
        lost(open, connection, network.authenticationException(connection.node), isOverdue);
    List<Call> calls = List.copyOf(connection.unsent);
    connection.unsent.clear();
    calls.forEach(call -> fail(call.reply(), lost));
    return 0;
  }

  private void onResponse(Client open, Connection connection, Call call, ClientResponse response) {
    connection.inFlight--;
    connection.heardMs = nowMs();
    if (response.hasResponse()) {
      unanswered.remove(call.reply());
      call.reply()
          .complete(new Reply(response.responseBody(), response.requestHeader().apiVersion()));
    } else if (response.versionMismatch() != null) {
      fail(
          call.reply(),
          new SourceException(
              LagCause.REFUSED,
              connection.address
                  + " is too old, or no broker's listener: "
                  + response.versionMismatch().getMessage()));
    } else {
      fail(
          call.reply(),
          lost(
              open,
              connection,
              response.authenticationException(),
              response.wasTimedOut() || connection.isSilent));
    }
  }

  private SourceException lost(
      Client open,
      Connection connection,
      @Nullable AuthenticationException refusal,
      boolean isSilent) {
    if (refusal != null) {
      Throwable cause = refusal.getCause();
      SourceException refused =
          new SourceException(
              LagCause.REFUSED,
              "cannot log in at %s: %s%s"
                  .formatted(
                      connection.address,
                      refusal.getMessage(),
                      cause == null ? "" : ": " + cause.getMessage()));
      failure = refused;
      reopenMs = nowMs() + REOPEN_MS;
      return refused;
    }
    return isSilent
        ? new SourceException(
            LagCause.UNREACHABLE,
            "%s did not answer in %s ms".formatted(connection.address, TIMEOUT_MS))
        : open.guard().lost(connection.address);
  }

  private void fail(CompletableFuture<Reply> reply, SourceException why) {
    unanswered.remove(reply);
    reply.completeExceptionally(why);
  }

  /** Closes all connections, and fails the requests of now and of the next moments. */
  void close(SourceException why) {
    if (failure == null) {
      reopenMs = nowMs() + REOPEN_MS;
    }
    failure = why;
    Client open = client;
    client = null;
    if (open != null) {
      open.network().close();
      open.metrics().close();
    }
    // A failure may lead to another request, as to the next of the addresses.
    while (!unanswered.isEmpty()) {
      List.copyOf(unanswered.keySet()).forEach(reply -> fail(reply, why));
    }
    connections.clear();
  }

  /** Ends a poll; any thread. */
  void wakeup() {
    wakeups.release();
    Client open = client;
    if (open != null) {
      open.network().wakeup();
    }
  }

  private long nowMs() {
    return time.hiResClockMs();
  }
}
