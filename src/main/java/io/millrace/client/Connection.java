package io.millrace.client;

import io.millrace.client.ClientSettings.IsolationLevel;
import io.millrace.client.PendingRequests.Pending;
import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.RoundProduced;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client to the brokers, which outlives the single channel: sends requests
 * and matches the replies with them. A request that was not sent yet waits for the next channel
 * until its deadline; one that was sent fails with CONNECTION_LOST, in the order of sending, before
 * {@link Listener#onLost}.
 *
 * <p>Threading: the loop only.
 */
final class Connection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final long TICK_MS = 50;

  private final SettingValues settings;
  private final EventLoop loop;
  private final BrokerChannel channel;
  private final Listener listener;
  private final int requestTimeoutMs;
  private final int maxQueued;
  private final boolean learnsNodes;
  private final boolean mayMove;
  private final ConnectionMoves moves;
  private final PendingRequests pending = new PendingRequests();

  private final ClientMetrics metrics = new ClientMetrics();
  private final RepeatedGoaways goaways = new RepeatedGoaways();
  private final OpenRound round;
  private final SendWindow window = new SendWindow();
  private RoundTrips roundTrips = new RoundTrips();
  private long nextRequestId = 1;
  private boolean leaving; // The broker has asked to leave: answers may come, nothing is sent.
  private long leaveByNanos;
  private @Nullable Promise<Void> starting;
  private boolean isRoute;
  private EventLoop.Timer tick = () -> {};

  /** The events of a connection for its owner, besides replies. */
  interface Listener {
    /** Requests can be sent; streams of an earlier connection are gone. */
    void onReady(Welcome welcome);

    /** The connection is lost; every request that was sent has been failed. */
    default void onLost(StreamException cause) {}

    /** A message that answers no request; its {@code bytes} are valid during the call only. */
    default void onMessage(SpecificRecord message) {}

    /** The socket takes data again. */
    default void onWritable() {}

    /** The broker has refused this attempt to connect, and the waiting requests have failed. */
    default void onConnectionRefused(StreamException refusal) {}

    /** The broker has permanently refused the client's credentials or release. */
    default void onLockedOut(StreamException refusal) {}

    /** False for a client that an isolated node can serve, as it does an admin's diagnoses. */
    default boolean needsCluster() {
      return true;
    }

    /** True if it has no writes, whose outcome a reconnect would leave unknown. */
    default boolean isReader() {
      return false;
    }

    /** True if this kind of client moves to another node when it is asked to. */
    default boolean isMovable() {
      return false;
    }

    /** True if a move would lose and repeat nothing, provided that no request is in flight. */
    default boolean canMoveNow() {
      return isMovable();
    }

    /** A move is likely to follow, once all requests are answered. */
    default void beforeMove() {}

    /** The streams are gone with a move, and {@link #onReady} follows. */
    default void onMoved() {}

    /** Features that the hello names beside those of every client. */
    default List<String> features() {
      return List.of();
    }
  }

  Connection(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      Listener listener) {
    this.settings = settings;
    this.loop = loop;
    this.listener = listener;
    this.mayMove = settings.get(ClientSettings.NODE_DISCOVERY_ENABLE);
    this.moves = new ConnectionMoves(loop, opener, this, listener);
    this.learnsNodes =
        settings.get(ClientSettings.NODE_DISCOVERY_ENABLE)
            && settings.get(ClientSettings.VIA) == ClientSettings.Via.TCP;
    this.channel = new BrokerChannel(settings, loop, opener, random, this);
    this.requestTimeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
    this.round = new OpenRound(requestTimeoutMs);
    this.maxQueued = settings.get(ClientSettings.MAX_QUEUED_REQUESTS);
  }

  /** Begins to connect. */
  void start() {
    channel.awaitStart();
    Promise<Void> begun = Promise.promise();
    starting = begun;
    loop.codecLoaded()
        .onComplete(
            loaded -> {
              if (loaded.failed()) {
                loop.report(loaded.cause());
              }
              if (!channel.isClosed()) {
                tick = loop.repeat(TICK_MS, this::onTick);
                channel.start(null);
              }
              begun.tryComplete();
            });
  }

  /** Begins as one of the {@link LeaderRoutes}, which shares its opener and ends with this wire. */
  void startAsRoute(NodeProbe probe) {
    isRoute = true;
    tick = loop.repeat(TICK_MS, this::onTick);
    channel.start(probe);
  }

  boolean isReader() {
    return listener.isReader();
  }

  boolean isRoute() {
    return isRoute;
  }

  /** True if no request waits to be sent or answered. */
  boolean isIdle() {
    return pending.size() == 0;
  }

  /** The figures of the client that owns this connection; for any thread. */
  ClientMetrics metrics() {
    return metrics;
  }

  /** Those of the batches on the present channel. */
  RoundTrips roundTrips() {
    return roundTrips;
  }

  SendWindow window() {
    return window;
  }

  BrokerChannel channel() {
    return channel;
  }

  Hello hello() {
    String clientId = ClientNames.of(settings);
    List<String> features = new ArrayList<>(List.of(Features.HEARTBEAT, Features.EMPTY_RECORDS));
    if (settings.get(ClientSettings.ISOLATION_LEVEL) == IsolationLevel.READ_UNCOMMITTED) {
      features.add(Features.UNCOMMITTED);
    }
    if (ClientLogin.of(settings) != null) {
      features.add(Features.AUTH);
    }
    features.addAll(features());
    return new Hello(
        BrokerChannel.PROTOCOL_VERSION, BrokerChannel.PROTOCOL_VERSION, clientId, features);
  }

  private List<String> features() {
    List<String> features = new ArrayList<>(listener.features());
    if (isRoute) {
      features.add(Features.ROUTE);
    } else if (learnsNodes) {
      features.add(Features.NODES);
    }
    if (!isRoute && listener.needsCluster()) {
      features.add(Features.NODE_STATUS);
    }
    if (mayMove && listener.isMovable()) {
      features.add(Features.MOVES);
    }
    return features;
  }

  boolean isReady() {
    return readyWire() != null;
  }

  private @Nullable Wire readyWire() {
    return leaving ? null : channel.wire();
  }

  boolean isWritable() {
    Wire wire = readyWire();
    return wire != null && wire.isWritable();
  }

  /** The largest frame that the broker accepts; without a limit while there is no connection. */
  int maxFrameBytes() {
    Welcome welcome = channel.welcome();
    return welcome == null ? Integer.MAX_VALUE : welcome.getMaxFrameBytes();
  }

  /**
   * Sends a request, now or when there is a connection; it fails with REQUEST_TIMED_OUT after
   * {@code timeoutMs}.
   *
   * @param message makes the message of a request id
   */
  void request(LongFunction<SpecificRecord> message, long timeoutMs, Reply reply) {
    if (channel.isClosed()) {
      reply.onFailure(new StreamException(ErrorCode.CLOSED));
      return;
    }
    if (starting != null && !starting.future().isComplete()) {
      // Making the message would load its classes on the loop.
      starting.future().onComplete(begun -> request(message, timeoutMs, reply));
      return;
    }
    if (pending.size() >= maxQueued) {
      reply.onFailure(
          new StreamException(
              ErrorCode.LIMIT_EXCEEDED,
              pending.size() + " requests wait already; see max.queued.requests"));
      return;
    }
    long id = nextRequestId++;
    long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    pending.add(new Pending(id, message.apply(id), deadlineNanos, false, reply));
    sendPending();
  }

  private void sendPending() {
    Wire wire = readyWire();
    Welcome broker = channel.welcome();
    if (wire != null && broker != null) {
      pending.send(wire, broker);
    }
  }

  /** Sends a message that has no answer of its own; dropped when there is no connection. */
  void send(SpecificRecord message) {
    Wire wire = readyWire();
    if (wire != null) {
      wire.send(message);
    }
  }

  /**
   * Writes a batch; {@link #flush()} sends it. Only while {@link #isReady()}. If the reply does not
   * come in time, the connection is replaced, since what was sent after the batch is in doubt as
   * well.
   *
   * @param reply null for acks=0, which is not answered
   * @return the request's id
   */
  long produce(
      String topic,
      int partition,
      int partitionCount,
      int acks,
      ByteBuffer batch,
      @Nullable Reply reply) {
    Wire wire = readyWire();
    if (wire == null) {
      throw new IllegalStateException("a batch needs a connection that is ready");
    }
    long id = nextRequestId++;
    if (reply != null) {
      long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs);
      pending.add(new Pending(id, null, deadlineNanos, true, reply));
    }
    round.add(wire, id, acks, topic, partition, partitionCount, batch);
    return id;
  }

  void flush() {
    Wire wire = readyWire();
    if (wire != null) {
      round.write(wire);
      wire.flush();
    }
  }

  /** Forgets a request; its reply, if one comes, is ignored. */
  void forget(long requestId) {
    flush(); // The memory of a batch is used again.
    pending.take(requestId);
  }

  /** Closes the channel and opens another one. */
  void reset(String reason) {
    channel.reset(reason);
  }

  /** Closes the connection for good; requests that wait fail with CLOSED. */
  void close() {
    if (!channel.isClosed()) {
      channel.close();
      metrics.isConnected = false;
      tick.cancel();
      pending.fail(true, new StreamException(ErrorCode.CLOSED));
      pending.fail(false, new StreamException(ErrorCode.CLOSED));
      if (starting != null) {
        starting.tryComplete();
      }
    }
  }

  private void onAnswer(long requestId, SpecificRecord message) {
    Pending request = pending.take(requestId);
    if (request == null) {
      return;
    }
    if (message instanceof Error error) {
      request.reply().onFailure(ReplyMessages.exception(error));
    } else {
      request.reply().onAnswer(message);
    }
    if (leaving && !pending.anySent()) {
      reset("the broker asked to leave, and everything is answered");
    }
  }

  private void onGoaway(Goaway goaway) {
    LOG.info("The broker asks to leave: {}", goaway.getCause());
    if (goaways.add(loop.nanoTime())) {
      LOG.warn("No broker keeps this client, which keeps trying: {}", goaway.getCause());
    }
    long delayNanos = TimeUnit.MILLISECONDS.toNanos(goaway.getDelayMs());
    channel.onGoaway(loop.nanoTime() + delayNanos);
    long timeoutNanos = Math.max(delayNanos, TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs));
    leaving = true;
    leaveByNanos = loop.nanoTime() + timeoutNanos;
    if (!pending.anySent()) {
      reset("the broker asked to leave: " + goaway.getCause());
    }
  }

  private void onTick() {
    channel.tick();
    if (leaving && loop.nanoTime() - leaveByNanos >= 0) {
      reset("the broker asked to leave");
    }
    expire();
  }

  private void expire() {
    boolean distrusted = false;
    for (Pending request : pending.takeExpired(loop.nanoTime())) {
      distrusted |= request.resetsConnection();
      request.reply().onFailure(expired(request));
    }
    if (distrusted) {
      reset("the broker did not answer within " + requestTimeoutMs + " ms");
    }
  }

  private StreamException expired(Pending request) {
    if (request.resetsConnection()) {
      return new StreamException(
          ErrorCode.CONNECTION_LOST, "the broker did not answer within request.timeout.ms");
    }
    String reached =
        request.isSent() ? "answered" : "sent (" + channel.lastFailure().getMessage() + ")";
    return new StreamException(
        ErrorCode.REQUEST_TIMED_OUT, "the request was not " + reached + " in time");
  }

  /** The handshake of a new channel is complete. */
  void onUp(Welcome welcome) {
    round.onUp(welcome);
    roundTrips = new RoundTrips();
    metrics.isConnected = true;
    moves.onConnected();
    sendPending();
    listener.onReady(welcome);
  }

  /** The message's {@code bytes} fields are valid during the call only. */
  void onMessage(SpecificRecord message) {
    long requestId = ReplyMessages.requestIdOf(message);
    if (requestId != ReplyMessages.NONE) {
      onAnswer(requestId, message);
    } else if (message instanceof RoundProduced produced) {
      produced.getBatches().forEach(batch -> onAnswer(batch.getRequestId(), batch));
    } else if (message instanceof Goaway goaway) {
      onGoaway(goaway);
    } else if (message instanceof MoveHint hint) {
      moves.onHint(hint.getNodeIds());
    } else {
      listener.onMessage(message);
    }
  }

  void onWritable() {
    if (!leaving) {
      listener.onWritable();
    }
  }

  /**
   * The broker refuses the connection as a whole, which then goes down. Fails the requests that
   * wait for a connection, if the error is not retriable.
   */
  void onRefused(StreamException refusal) {
    if (!refusal.retriable() && channel.wire() == null) {
      pending.fail(false, refusal);
      listener.onConnectionRefused(refusal);
    }
  }

  void onLockedOut(StreamException refusal) {
    listener.onLockedOut(refusal);
  }

  /**
   * There is no wire, and a next one is on its way.
   *
   * @param wasUp whether {@link #onUp} was called for it
   */
  void onDown(StreamException cause, boolean wasUp) {
    metrics.isConnected = false;
    leaving = false;
    pending.fail(true, cause);
    if ((wasUp || isRoute) && !channel.isClosed()) {
      listener.onLost(cause);
    }
  }
}
