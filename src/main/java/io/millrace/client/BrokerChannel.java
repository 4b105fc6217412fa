package io.millrace.client;

import io.millrace.client.ChannelState.Closed;
import io.millrace.client.ChannelState.Greeting;
import io.millrace.client.ChannelState.Opening;
import io.millrace.client.ChannelState.Searching;
import io.millrace.client.ChannelState.Up;
import io.millrace.client.ChannelState.Waiting;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.NodeStatus;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.Welcome;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Wire} to a broker open: connects, does the handshake, detects a dead peer, and
 * reconnects after a wait that grows with every failure, until it is closed. If it has reached
 * {@link KnownNodes}, each round first gives the configured addresses a short try, and then those
 * nodes. It leaves an isolated or silent node once another one has answered.
 *
 * <p>All phases are in one class, since silence or a closed wire can end any of them.
 *
 * <p>Threading: the loop only.
 */
final class BrokerChannel {
  static final int PROTOCOL_VERSION = 1;

  private static final Logger LOG = LoggerFactory.getLogger(BrokerChannel.class);

  /** A broker's restart is often over by then, and needs no warning. */
  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The most silence that is counted between two ticks. */
  private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int SEARCH_MS = 500;
  private static final int SEARCH_MAX_MS = 5_000;

  private final SettingValues settings;
  private final EventLoop loop;
  private final Wire.Opener opener;
  private final Connection connection;
  private final BootstrapAddresses addresses;
  private final KnownNodes nodes;
  private final NodeSearch search;
  private final SilenceSearch silenceSearch;
  private final JitteredBackoff searchBackoff;
  private final JitteredBackoff backoff;

  private ChannelState state = new Closed();
  private int generation; // Events of wires of earlier generations are ignored.
  private @Nullable NodeProbe adopted; // The origin of the wire, until its handshake is complete.
  private @Nullable Isolation isolation; // Null while the node of the wire serves.
  private OptionalInt sentAwayBy = OptionalInt.empty(); // A node's id, until the next handshake.
  private int failures;
  private long lastHeardNanos;
  private long lastTickNanos;
  private long lastSignNanos; // Of the last ping or pong that this side has sent.
  private long earliestReopenNanos;
  private long nextWarningNanos;
  private boolean wasAccepted;
  private boolean hasAnswered; // The peer of this attempt, which therefore is a broker.

  /** That of the last wire; null if the client does not log in. */
  private @Nullable ClientLogin login;

  private StreamException lastFailure =
      new StreamException(ErrorCode.CONNECTION_LOST, "no broker was reached yet");

  BrokerChannel(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      Connection connection) {
    this.settings = settings;
    this.loop = loop;
    this.opener = opener;
    this.connection = connection;
    this.addresses = new BootstrapAddresses(settings, random);
    this.nodes = new KnownNodes(settings, loop, opener, random);
    this.search = new NodeSearch(loop, opener, addresses, nodes, settings);
    this.silenceSearch = new SilenceSearch(settings, loop, search);
    this.searchBackoff = new JitteredBackoff(SEARCH_MS, SEARCH_MAX_MS, random);
    this.backoff =
        new JitteredBackoff(
            settings.get(ClientSettings.RECONNECT_BACKOFF_MS),
            settings.get(ClientSettings.RECONNECT_BACKOFF_MAX_MS),
            random);
  }

  /** Counts as open while it waits for {@link #start}. */
  void awaitStart() {
    state = new Waiting(() -> {});
  }

  /** Begins to connect, on the wire of the probe if there is one. */
  void start(@Nullable NodeProbe probe) {
    earliestReopenNanos = loop.nanoTime();
    lastTickNanos = loop.nanoTime();
    nextWarningNanos = loop.nanoTime() + FIRST_WARNING_NANOS;
    if (probe == null) {
      toOpening();
    } else {
      adopt(probe);
    }
  }

  /** The wire, if the handshake is complete; else null. */
  @Nullable Wire wire() {
    return state instanceof Up up ? up.wire() : null;
  }

  /** The broker's reply in the handshake; null while there is no connection. */
  @Nullable Welcome welcome() {
    return state instanceof Up up ? up.welcome() : null;
  }

  KnownNodes nodes() {
    return nodes;
  }

  boolean isClosed() {
    return state instanceof Closed;
  }

  /** Whether each address has failed since the last complete handshake. */
  boolean hasFailedEverywhere() {
    return failures >= addresses.size();
  }

  /** Tries the addresses that still wait for slow attempts to end. */
  void tryRemainingAddresses() {
    search.greetRemaining();
  }

  /** Why the last connection, or the last attempt to connect, failed. */
  StreamException lastFailure() {
    return lastFailure;
  }

  /** The node asks the client to leave, and to open the next wire no earlier than this. */
  void onGoaway(long reopenNanos) {
    earliestReopenNanos = reopenNanos;
    if (state instanceof Up up) {
      sentAwayBy = OptionalInt.of(up.welcome().getNodeId());
    }
  }

  /** Closes the wire and opens another one. */
  void reset(String reason) {
    Wire wire = openWire();
    if (wire != null) {
      onClosed(generation, reason);
      wire.abort();
    }
  }

  BrokerAddress nextConfigured() {
    return addresses.next();
  }

  /** Replaces the wire, on which nothing is unanswered, with that of a probe. */
  void moveTo(NodeProbe probe) {
    LOG.info("Moving to node {} at {}", probe.identity().getNodeId(), probe.address());
    Wire last = Objects.requireNonNull(wire());
    nextWarningNanos = loop.nanoTime() + FIRST_WARNING_NANOS;
    adopt(probe);
    last.close();
  }

  /** Closes the channel for good; no event follows. */
  void close() {
    if (state instanceof Waiting waiting) {
      waiting.timer().cancel();
    }
    Wire wire = openWire();
    state = new Closed();
    generation++;
    if (wire != null) {
      wire.close();
    }
    if (!connection.isRoute()) {
      opener.close();
    }
  }

  private @Nullable Wire openWire() {
    return state instanceof Greeting greeting ? greeting.wire() : wire();
  }

  private void toOpening() {
    state = new Searching();
    hasAnswered = false;
    int mine = ++generation;
    BooleanSupplier isWanted = () -> mine == generation;
    if (search.hasUntriedNodes()) {
      search
          .identifyNext(sentAwayBy, isWanted)
          .onComplete(
              this::adopt,
              failure -> {
                if (mine == generation) {
                  toOpening();
                }
              });
      return;
    }
    search.beginRound();
    if (addresses.size() == 1) {
      state = new Opening(setupDeadlineNanos());
      BrokerAddress address = addresses.next();
      opener.open(address, new WireEvents(mine, address, false));
    } else {
      search
          .greetConfigured(connection.hello(), isWanted)
          .onComplete(
              this::use,
              failure -> {
                failures = Math.max(failures, addresses.size() - 1);
                onClosed(mine, ClientExceptions.reason(failure));
              });
    }
  }

  /**
   * Does the handshake on the wire of a probe. If that fails, the next address is tried at once.
   */
  private void adopt(NodeProbe probe) {
    if (probe.isIdentified()) {
      nodes.retainCluster(probe.identity().getClusterId());
    }
    adopted = probe;
    use(probe);
  }

  private void use(NodeProbe probe) {
    state = new Opening(setupDeadlineNanos());
    addresses.putLast(probe.address());
    probe.handTo(new WireEvents(++generation, probe.address(), probe.hasGreeted()));
  }

  private long setupDeadlineNanos() {
    int timeoutMs = settings.get(ClientSettings.CONNECTION_SETUP_TIMEOUT_MS);
    return loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  private void onOpen(Wire wire, boolean hasGreeted) {
    isolation = null;
    login = ClientLogin.of(settings);
    state = new Greeting(wire, setupDeadlineNanos());
    lastHeardNanos = loop.nanoTime();
    lastSignNanos = lastHeardNanos;
    if (!hasGreeted) {
      wire.send(connection.hello());
    }
  }

  private void onMessage(SpecificRecord message, BrokerAddress from) {
    lastHeardNanos = loop.nanoTime();
    hasAnswered = true;

    if (message instanceof Ping ping) {
      Wire wire = openWire();
      if (wire != null) {
        lastSignNanos = lastHeardNanos;
        wire.send(new Pong(ping.getNonce()));
      }
    } else if (message instanceof Authentication step) {
      onAuthentication(step);
    } else if (message instanceof Welcome welcome) {
      onWelcome(welcome, from);
    } else if (message instanceof NodeStatus status) {
      isolation = status.getServing() ? null : new Isolation();
    } else if (message instanceof NodeList list) {
      nodes.onList(list);
    } else if (message instanceof Error error
        && error.getRequestId() == null
        && error.getStreamId() == null) {
      refused(ClientLogin.withAdvice(ReplyMessages.exception(error), settings));
    } else if (!(message instanceof Pong)) {
      connection.onMessage(message);
    }
  }

  private void onAuthentication(Authentication step) {
    Wire wire = openWire();

    if (wire == null || login == null) {
      return;
    }
    try {
      Authenticate reply = login.reply(step, loop.nanoTime());
      if (reply != null) {
        wire.send(reply);
      }
    } catch (StreamException e) {
      refused(e);
    }
  }

  private void onWelcome(Welcome welcome, BrokerAddress from) {
    if (!(state instanceof Greeting greeting)) {
      reset("the broker greeted twice");
    } else if (welcome.getVersion() != PROTOCOL_VERSION) {
      refused(
          new StreamException(
              ErrorCode.UNSUPPORTED_VERSION,
              "the broker speaks protocol version "
                  + welcome.getVersion()
                  + ", this client speaks "
                  + PROTOCOL_VERSION));
    } else if (!welcome.getFeatures().containsAll(Features.REQUIRED)) {
      refused(ClientExceptions.olderCluster());
    } else if (login != null && !login.isDone()) {
      refused(
          new StreamException(
              ErrorCode.AUTHENTICATION_FAILED,
              "the broker did not offer authentication: upgrade it, or remove the sasl settings"));
    } else {
      failures = 0;
      wasAccepted = true;
      adopted = null;
      search.beginRound();
      sentAwayBy = OptionalInt.empty();
      addresses.putLast(from);
      nodes.onWelcome(welcome);
      state = new Up(greeting.wire(), welcome, from);
      connection.onUp(welcome);
    }
  }

  private void refused(StreamException refusal) {
    if (adopted != null && refusal.code() != ErrorCode.CREDENTIAL_EXPIRED) {
      // Other nodes may accept the client. If none does, a configured address reports that.
      LOG.info("{} refuses the connection: {}", adopted.address(), refusal.getMessage());
      reset(ClientExceptions.reason(refusal));
      return;
    }
    boolean wasTooSlow = state instanceof Greeting && refusal.code() == ErrorCode.REQUEST_TIMED_OUT;
    boolean wasGreeting = state instanceof Greeting;
    connection.onRefused(refusal);
    reset(ClientExceptions.reason(refusal));
    if (refusal.code() == ErrorCode.AUTHENTICATION_FAILED
        || refusal.code() == ErrorCode.CREDENTIAL_EXPIRED) {
      lastFailure = refusal; // Not a lost connection: another attempt would not help.
      if (wasGreeting) {
        onLoginRefused(refusal);
      }
    } else if (wasGreeting && refusal.code() == ErrorCode.UNSUPPORTED_VERSION) {
      lastFailure = refusal;
      connection.onLockedOut(refusal);
    } else if (wasTooSlow) {
      lastFailure =
          new StreamException(
              ErrorCode.CONNECTION_LOST,
              "the broker runs, but this client's handshake took longer than its handshake.timeout.ms; one of the machines may be short of CPU",
              refusal);
      failures = 0; // The broker is there, so it is tried again.
    }
  }

  /** A token's file may get a new token, and a user its password back, but a setting stays. */
  private void onLoginRefused(StreamException refusal) {
    if (refusal.code() == ErrorCode.CREDENTIAL_EXPIRED
        && !settings.get(ClientSettings.SASL_TOKEN).isEmpty()) {
      connection.onLockedOut(refusal);
    } else if (wasAccepted) {
      LOG.warn("Authentication is failing, retrying: {}", refusal.getMessage());
    }
    wasAccepted = false;
  }

  private void onClosed(int ofGeneration, String reason) {
    if (ofGeneration != generation || state instanceof Closed) {
      return;
    }
    generation++;
    if (adopted != null) {
      if (adopted.isIdentified()) {
        nodes.onFailed(adopted.identity().getNodeId(), reason);
      }
      adopted = null;
      state = new Waiting(loop.schedule(0, this::onWaited));
      connection.onDown(new StreamException(ErrorCode.CONNECTION_LOST, reason), false);
      return;
    }
    if (state instanceof Up up) {
      nodes.onFailed(up.welcome().getNodeId(), reason);
    }
    boolean wasUp = state instanceof Up;
    failures++;
    if (wasUp) {
      LOG.info("Connection lost: {}", reason);
      nextWarningNanos = loop.nanoTime() + FIRST_WARNING_NANOS;
    } else if (loop.nanoTime() - nextWarningNanos >= 0) {
      nextWarningNanos = loop.nanoTime() + WARNING_INTERVAL_NANOS;
      String advice = hasAnswered ? "" : addresses.adviceAfter(reason);
      LOG.warn("Cannot connect to {}, and keeps trying: {}.{}", addresses, reason, advice);
    } else {
      LOG.debug("No connection: {}", reason);
    }
    toWaiting();
    lastFailure = new StreamException(ErrorCode.CONNECTION_LOST, reason);
    connection.onDown(lastFailure, wasUp);
  }

  private void toWaiting() {
    long askedMs =
        TimeUnit.NANOSECONDS.toMillis(Math.max(0, earliestReopenNanos - loop.nanoTime()));
    long delayMs = Math.max(askedMs, backoff.delayMs(failures));
    state = new Waiting(loop.schedule(delayMs, this::onWaited));
  }

  private void onWaited() {
    if (state instanceof Waiting) {
      toOpening();
    }
  }

  /** Checks whether the peer takes too long; to be called now and then. */
  void tick() {
    long now = loop.nanoTime();
    if (now - lastTickNanos > STALL_NANOS) {
      // A handler has kept the loop from asking and listening, which is not the broker's silence.
      lastHeardNanos += Math.min(now - lastTickNanos - STALL_NANOS, now - lastHeardNanos);
    }
    lastTickNanos = now;
    nodes.tick(connection);
    if (state instanceof Opening opening && now - opening.deadlineNanos() >= 0) {
      onClosed(generation, "the broker could not be reached in time");
    } else if (state instanceof Greeting greeting && now - greeting.deadlineNanos() >= 0) {
      reset("the broker did not answer the greeting in time");
    } else if (state instanceof Up up) {
      Authenticate renewal = login == null ? null : login.renewal(now);
      if (renewal != null) {
        up.wire().send(renewal);
      }
      if (isolation != null) {
        isolation.tick(up);
      }
      checkSilence(up, TimeUnit.NANOSECONDS.toMillis(now - lastHeardNanos));
    }
  }

  private void checkSilence(Up up, long silentMs) {
    if (silentMs >= settings.get(ClientSettings.PING_TIMEOUT_MS)) {
      reset("the broker was silent for " + silentMs + " ms");
    } else if (TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - lastSignNanos)
        >= settings.get(ClientSettings.PING_INTERVAL_MS)) {
      // Also while records arrive, since the broker's ping may wait behind megabytes of them.
      lastSignNanos = loop.nanoTime();
      up.wire().send(new Ping((long) generation));
    } else if (connection.isReader() && silenceSearch.isDue(silentMs)) {
      long heardNanos = lastHeardNanos;
      silenceSearch.start(
          up,
          () -> up.equals(state) && heardNanos == lastHeardNanos,
          probe -> failOver(probe, "the broker is silent, and another one answers"));
    }
  }

  /** Gives the wire up as lost, and continues on that of the probe. */
  private void failOver(NodeProbe probe, String reason) {
    reset(reason);
    if (state instanceof Waiting waiting) {
      waiting.timer().cancel();
      adopt(probe);
    } else {
      probe.close();
    }
  }

  /** A time in which the wire's node cannot reach its cluster, with its searches for another. */
  private final class Isolation {
    private final int mine = generation;
    private long dueNanos = loop.nanoTime();
    private int searches;
    private boolean isSearching;

    void tick(Up up) {
      if (!isSearching && loop.nanoTime() - dueNanos >= 0) {
        isSearching = true;
        search
            .greetServing(
                up.welcome().getNodeId(),
                connection.hello(),
                () -> mine == generation && equals(isolation))
            .onComplete(this::onFound, this::onNotFound);
      }
    }

    private void onFound(NodeProbe probe) {
      failOver(probe, "the node cannot reach its cluster");
    }

    private void onNotFound(Throwable cause) {
      LOG.debug("Staying on an isolated node: {}", ClientExceptions.reason(cause));
      isSearching = false;
      dueNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(searchBackoff.delayMs(++searches));
    }
  }

  /** Events of one wire; those that come after it was given up are dropped. */
  private final class WireEvents implements Wire.Events {
    private final int mine;
    private final BrokerAddress address;
    private final boolean hasGreeted;

    private WireEvents(int mine, BrokerAddress address, boolean hasGreeted) {
      this.hasGreeted = hasGreeted;
      this.mine = mine;
      this.address = address;
    }

    @Override
    public void onOpen(Wire wire) {
      if (mine == generation && state instanceof Opening) {
        BrokerChannel.this.onOpen(wire, hasGreeted);
      } else {
        wire.close();
      }
    }

    @Override
    public void onMessage(SpecificRecord message) {
      if (mine == generation) {
        BrokerChannel.this.onMessage(message, address);
      }
    }

    @Override
    public void onWritable() {
      if (mine == generation && state instanceof Up) {
        connection.onWritable();
      }
    }

    @Override
    public void onClosed(String reason) {
      BrokerChannel.this.onClosed(mine, address + ": " + reason);
    }
  }
}
