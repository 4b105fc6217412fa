package io.millrace.endpoint.session;

import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.FrameHandler;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.quota.ClientQuotas;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of one client's connection: handshake, then requests and streams, until either side
 * closes.
 *
 * <pre>
 *   AWAITING_HELLO -- hello --> OPEN -- goaway --> DRAINING -- all answered --> CLOSED
 *   AWAITING_HELLO -- hello of a client that logs in --> AUTHENTICATING -- right --> OPEN
 *   any -- malformed, out of order, silent, or closed by the client --> CLOSED
 * </pre>
 *
 * <p>Invariant: {@code 0 <= inFlightBytes}, and the socket is read only while requests and bytes in
 * flight are below their limits, and while its client does not leave too many answers unread.
 *
 * <p>The state and these limits are in one class, since most events of a connection depend on both.
 *
 * <p>Threading: its loop's event loop.
 */
public final class StreamSession implements FrameHandler {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSession.class);

  private enum Phase {
    AWAITING_HELLO,
    AUTHENTICATING,
    OPEN,
    DRAINING,
    CLOSED
  }

  private final SessionLoop loop;
  private final SessionTransport transport;
  private final WireFormat format;
  private final String peer;
  ClientAccess access;
  private final SessionStreams streams;
  public final Liveness liveness;
  public final SessionRouting routing = new SessionRouting(this);
  public final SessionStatus status = new SessionStatus(this);
  private final Backpressure backpressure;
  private final WaitingFrames frames;
  private final SessionLogin login;
  private final SessionThrottle throttle = new SessionThrottle(this);
  private Phase phase = Phase.AWAITING_HELLO;
  private String clientId = "";
  private Isolation isolation = Isolation.COMMITTED;
  private boolean decodesSchemas;
  @Nullable UrlOptions urlOptions;
  private boolean takesLateWrites;
  private boolean wantsEmptyRecords;
  private boolean hasLeft;

  StreamSession(
      SessionLoop loop,
      SessionTransport transport,
      WireFormat format,
      ClientAccess access,
      String peer) {
    this.loop = loop;
    this.transport = transport;
    this.format = format;
    this.access = access;
    this.peer = peer;
    this.streams = new SessionStreams(this);
    this.liveness = new Liveness(loop.limits(), loop.nowNanos(), loop.openSessions());
    this.backpressure = new Backpressure(loop.limits(), transport, this::sendThrottle);
    this.frames = new WaitingFrames(loop.memory(), loop.tasks(), backpressure, this::requestEnded);
    this.login = new SessionLogin(this);
  }

  @Override
  public ConnectionLimits.Slot register(ConnectionLimits limits, String address) {
    return routing.register(limits, address);
  }

  /** Handles one whole message, without framing; takes ownership of the frame. */
  @Override
  public void onFrame(ByteBuf frame) {
    frames.decode(format, frame, this::receive);
  }

  private void receive(ByteBuf frame) {
    try {
      if (phase != Phase.CLOSED) {
        liveness.heard(loop.nowNanos());
        dispatch(loop.codec().decode(format, frame.nioBuffer()), frame);
      } else if (takesLateWrites) {
        onLateMessage(loop.codec().decode(format, frame.nioBuffer()), frame);
      }
    } catch (StreamException e) {
      onMalformed(e);
    } finally {
      frame.release();
    }
  }

  private void onLateMessage(SpecificRecord message, ByteBuf frame) {
    if (Request.silentTopic(message) == null) {
      return;
    }
    if (throttle.isPaused()) {
      // A wait would let a throttled client fill the node's memory through closed connections.
      throttle.refuse(message, ErrorCode.QUOTA_EXCEEDED.sentence());
    } else {
      dispatch(message, frame);
    }
  }

  /** The received bytes are not a valid message: sends the reason and closes. */
  @Override
  public void onMalformed(StreamException e) {
    takesLateWrites = false;
    if (phase == Phase.CLOSED) {
      return;
    }
    sendError(null, null, e.code(), String.valueOf(e.getMessage()));
    close(CloseCode.after(e.code()), String.valueOf(e.getMessage()));
  }

  private void dispatch(SpecificRecord message, ByteBuf frame) {
    boolean hello = message instanceof Hello;
    boolean renewal = (phase == Phase.OPEN || phase == Phase.DRAINING) && login.isDone();
    if ((phase == Phase.AWAITING_HELLO ? !(hello || message instanceof Identify) : hello)
        || (message instanceof Authenticate != (phase == Phase.AUTHENTICATING) && !renewal)) {
      String text =
          hello
              ? "received a second hello; send hello only once, as the first message"
              : phase == Phase.AWAITING_HELLO
                  ? "the first message was not hello; send hello first"
                  : "authenticate belongs between a hello with the feature auth and welcome";
      sendError(null, null, ErrorCode.INVALID_REQUEST, text);
      close(CloseCode.WRONG_ORDER, text);
      return;
    }
    throttle.admit(message, frame);
  }

  void handle(SpecificRecord message, ByteBuf frame) {
    try {
      quotas().timed(() -> loop.dispatch(this, message, frame));
    } catch (RuntimeException e) {
      fail(message, e);
    }
  }

  /** Answers a message with an error. */
  void fail(SpecificRecord message, Throwable cause) {
    StreamException e = StreamException.of(cause);
    if (e != cause) {
      LOG.error(
          "failed to handle a {} message from {}", message.getClass().getSimpleName(), peer, cause);
    }
    String text = String.valueOf(e.getMessage());
    String silentTopic = Request.silentTopic(message);
    if (silentTopic != null) {
      loop.services().journal().refusals().onDropped(clientId, peer, silentTopic, e.publicReason());
    }
    RequestIds.forEach(message, id -> sendError(id, RequestIds.streamId(message), e.code(), text));
  }

  public void sendError(
      @Nullable Long requestId, @Nullable Integer streamId, ErrorCode code, String text) {
    send(
        new io.millrace.protocol.stream.message.Error(
            requestId, streamId, code.id(), code.name(), code.retriable(), text));
  }

  /** Sends one message; does nothing if the session is closed. */
  public void send(SpecificRecord message) {
    if (phase == Phase.CLOSED) {
      return;
    }
    transport.write(encode(message));
    backpressure.onWritten();
  }

  /** A frame with this message, which the caller writes to the transport or releases. */
  public ByteBuf encode(SpecificRecord message) {
    ByteBuf frame = transport.newFrame(256);
    try {
      loop.codec().encode(format, message, frame);
      return frame;
    } catch (RuntimeException e) {
      frame.release();
      throw e;
    }
  }

  /**
   * Lets the client log in.
   *
   * @param then completes the handshake
   */
  public void toAuthenticating(Runnable then) {
    phase = Phase.AUTHENTICATING;
    login.begin(
        () -> {
          if (phase == Phase.AUTHENTICATING) {
            then.run();
          }
        });
  }

  public void onLoggedIn(Identity identity) {
    if (!identity().isRenewedBy(identity)) {
      streams.endAll(ErrorCode.CREDENTIAL_EXPIRED, ClientAccess.REPLACED);
    }
    access = access.loggedInAs(identity);
    quotas().identify(clientId);
    streams.onLoggedIn(phase == Phase.AUTHENTICATING);
  }

  /** Closes the connection: the client has not proved who it is. */
  public void refuse(StreamException e) {
    login.refuse(e.code(), String.valueOf(e.getMessage()));
  }

  boolean hasRequests() {
    return backpressure.requests() > 0;
  }

  public SessionLogin login() {
    return login;
  }

  /** The client's address, numeric. */
  String peer() {
    return peer;
  }

  public boolean wantsEmptyRecords() {
    return wantsEmptyRecords;
  }

  /** Completes the handshake. */
  public void toOpen(String clientId, List<String> features) {
    this.clientId = clientId;
    quotas().identify(clientId);
    phase = Phase.OPEN;
    transport.setKnown();
    liveness.onHello(features.contains(Features.HEARTBEAT));
    wantsEmptyRecords = features.contains(Features.EMPTY_RECORDS);
    if (features.contains(Features.UNCOMMITTED)) {
      isolation = Isolation.UNCOMMITTED;
    }
    decodesSchemas = features.contains(Features.DECODE_SCHEMA) && format == WireFormat.JSON;
  }

  /**
   * Opens the only stream of a subscription by URL. There is no handshake, and the server grants
   * and renews the credit, so that only the transport slows the stream down. If the subscription
   * fails, the error is sent and the connection closed.
   */
  public void subscribeByUrl(
      Subscribe subscribe, @Nullable Query query, List<String> features, UrlOptions options) {
    urlOptions = options;
    toOpen("", features);
    try {
      loop.messages().subscribeByUrl(this, subscribe, query, access);
    } catch (StreamException e) {
      streams.refuseUrl(subscribe.getStreamId(), e);
    }
  }

  /**
   * The position after everything written so far, as the resume token of a subscription by URL;
   * null while it is unknown.
   */
  public @Nullable String resumeToken() {
    return urlOptions == null ? null : streams.resumeToken();
  }

  /** The options of a subscription by URL; null for any other session. */
  public @Nullable UrlOptions urlOptions() {
    return urlOptions;
  }

  /**
   * Handles a request that arrived without a connection of its own, such as an HTTP request, and so
   * without a handshake; it gets one message at most as its answer.
   *
   * @param frame the buffer that the message's bytes are views of; ownership is taken
   */
  public void onRequest(SpecificRecord message, ByteBuf frame) {
    if (phase == Phase.AWAITING_HELLO) {
      toOpen("", List.of());
    }
    try {
      dispatch(message, frame);
    } finally {
      frame.release();
    }
  }

  /** A stream ended or could not be opened. */
  public void streamGone(CloseCode code, String reason) {
    if (urlOptions != null) {
      close(code, reason);
    }
  }

  /** The largest frame accepted now; less before hello. */
  @Override
  public int maxFrameBytes() {
    return phase == Phase.AWAITING_HELLO || phase == Phase.AUTHENTICATING
        ? Math.min(loop.limits().handshakeMaxBytes(), loop.limits().maxFrameBytes())
        : loop.limits().maxFrameBytes();
  }

  /** The socket is writable again. */
  @Override
  public void onWritable() {
    liveness.onDrained(loop.nowNanos());
    if (backpressure.onWritable()) {
      liveness.heard(loop.nowNanos());
    }
    streams.pump();
  }

  /** The peer has shown activity without sending a message. */
  public void onSignOfLife() {
    liveness.heard(loop.nowNanos());
  }

  /** Notes that the client is closing the connection, and does not mean to reconnect. */
  public void onLeaving() {
    hasLeft = true;
  }

  /** The transport itself answered a message of its own protocol, such as a ping. */
  public void onTransportAnswered() {
    backpressure.onWritten();
  }

  /** Sets whether the server has stopped reading the socket for want of memory. */
  @Override
  public void setHeldUp(boolean heldUp) {
    backpressure.setHeldUp(heldUp);
  }

  @Override
  public void onDisconnected() {
    takesLateWrites = phase == Phase.OPEN;
    onClosed();
    backpressure.onWritable();
    backpressure.setPaused(false);
  }

  /** Whether the client has gone, and its remaining writes without acks are still appended. */
  public boolean takesLateWrites() {
    return takesLateWrites;
  }

  /** Reads no further message until the future completes. */
  public void pauseUntil(Future<?> done) {
    backpressure.holdUntil(done);
  }

  /**
   * Handles the present message again once the server has room for it, and reads no other until
   * then. Only its frame is kept, which counts as request memory.
   */
  public void postpone(ByteBuf frame, BooleanSupplier hasRoom) {
    loop.awaitRoom(hasRoom, frames.postpone(format, frame, this::handlePostponed));
  }

  private void handlePostponed(ByteBuf frame) {
    try {
      handle(loop.codec().decode(format, frame.nioBuffer()), frame);
    } catch (StreamException e) {
      onMalformed(e);
    } finally {
      frame.release();
    }
  }

  /** The connection was closed; nothing is sent any more. */
  @Override
  public void onClosed() {
    if (phase != Phase.CLOSED) {
      phase = Phase.CLOSED;
      loop.remove(this);
      loop.messages().onClosed(this, hasLeft);
      streams.close();
    }
  }

  /** Tells the client that the server is stopping, and closes when all requests are answered. */
  public void goaway(String cause) {
    if (phase == Phase.OPEN) {
      if (transport.isLasting()) {
        send(new Goaway(loop.limits().goawayDelayMs(), cause));
      }
      // Members commit before the connection closes; that counts as a request.
      requestBegan(0, false);
      Future<Void> left = streams.leaveGroups();
      phase = Phase.DRAINING;
      left.onComplete(done -> requestEnded(0));
    } else if (phase == Phase.AWAITING_HELLO || phase == Phase.AUTHENTICATING) {
      close(CloseCode.GOING_AWAY, cause);
    }
  }

  /**
   * Sends the reason and closes without waiting for answers, which may never arrive; a client that
   * waits for a single answer is kept until its deadline.
   */
  void sendAway(String cause) {
    if (phase == Phase.OPEN && transport.isLasting()) {
      send(new Goaway(0, cause));
      close(CloseCode.GOING_AWAY, cause);
    }
  }

  /** Refuses new work while the connection is draining. */
  public void requireNotDraining() {
    if (phase == Phase.DRAINING) {
      throw new StreamException(ErrorCode.SHUTTING_DOWN);
    }
  }

  /** Registers a request; each one ends with {@link #requestEnded}. */
  void requestBegan(int sizeBytes, boolean isSilent) {
    requireNotDraining();
    streams.beforeRequest();
    backpressure.began(sizeBytes, isSilent);
  }

  /**
   * Registers the end of a stream, which counts as a request without bytes, also while the
   * connection is draining.
   */
  void endingBegan() {
    backpressure.began(0, false);
  }

  void requestEnded(int sizeBytes) {
    if (backpressure.ended(sizeBytes)) {
      // Time in which the server did not read is not silence of the peer.
      liveness.heard(loop.nowNanos());
    }
    closeIfDrained();
  }

  private void sendThrottle(int requests) {
    send(new Throttle(0, requests + " requests are in flight"));
  }

  /** Sets whether the client has to pause, so that the socket is not read. */
  void setPaused(boolean paused) {
    backpressure.setPaused(paused && !takesLateWrites);
  }

  public boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  private void closeIfDrained() {
    if (phase == Phase.DRAINING && backpressure.requests() == 0) {
      close(CloseCode.GOING_AWAY, CloseCode.GOING_AWAY.advice());
    }
  }

  void sweep(long nowNanos) {
    if (access.identity().isExpired(loop.time().wallClockMs())) {
      login.refuse(ErrorCode.CREDENTIAL_EXPIRED, CloseCode.CREDENTIAL_EXPIRED.advice());
      return;
    }
    if (isRefused()) {
      return;
    }
    routing.sweep();
    streams.sweep();
    status.sweep(nowNanos);
    switch (liveness.check(
        nowNanos, backpressure.isServerBusy(), backpressure.isUnread(), loop.openSessions())) {
      case FINE -> {}
      case PING -> transport.ping();
      case NO_HELLO -> endSilent(CloseCode.HANDSHAKE_TIMEOUT, ErrorCode.REQUEST_TIMED_OUT);
      case DEAD -> endSilent(CloseCode.SILENT_PEER, ErrorCode.IDLE_TIMEOUT);
      case IDLE -> endSilent(CloseCode.IDLE_TIMEOUT, ErrorCode.IDLE_TIMEOUT);
    }
    var _ = backpressure.recheck();
  }

  private void endSilent(CloseCode code, ErrorCode error) {
    if (code == CloseCode.IDLE_TIMEOUT) {
      LOG.info("closing the connection of {}: it has been idle for connections.max.idle.ms", peer);
    }
    sendError(null, null, error, code.advice());
    close(code, code.advice());
  }

  /** Sends everything written before, then closes. */
  public void close(CloseCode code, String reason) {
    if (phase != Phase.CLOSED) {
      LOG.debug("closing {} with {}", peer, code); // The reason can quote a malformed record.
      streams.keepLocks();
      onClosed();
      transport.close(code, reason);
    }
  }

  void onImage() {
    if (!isRefused()) {
      routing.onImage();
    }
  }

  /** Closes the connection if the client may not log in any more. */
  private boolean isRefused() {
    if (access.isRevoked()) {
      login.refuse(ErrorCode.AUTHENTICATION_FAILED, ClientAccess.REVOKED);
      return true;
    }
    return false;
  }

  public boolean isWritable() {
    return transport.isWritable();
  }

  /** The largest message of records that may be sent now; a single record may be larger. */
  public int recordsMaxBytes() {
    return Math.min(messageMaxBytes(), transport.messageBytes());
  }

  /** The largest message of several records that the client ever gets, with its envelope. */
  public int messageMaxBytes() {
    return urlOptions == null ? loop.limits().messageMaxBytes() : urlOptions.messageMaxBytes();
  }

  /** Which records of transactions the client wants to see. */
  public Isolation isolation() {
    return isolation;
  }

  /** Shows content that names its schema; null if the client has not asked for that. */
  public RecordSchemas.@Nullable View decoder(int streamId) {
    return decodesSchemas || streams.isDecoded(streamId) ? loop.schemas().view(access) : null;
  }

  /** The client's identity, as coordinators see it. */
  public ClientOrigin origin() {
    return new ClientOrigin(clientId, peer);
  }

  /** The client's access for a message with these needs; made anew only if they have changed. */
  public ClientAccess access(Needs needs, String type) {
    access = access.with(needs, type);
    return access;
  }

  /** Who the client is. */
  public Identity identity() {
    return access.identity();
  }

  /** The quotas of the client. */
  ClientQuotas quotas() {
    return access.quotas();
  }

  public SessionThrottle throttle() {
    return throttle;
  }

  public SessionTransport transport() {
    return transport;
  }

  public SessionLoop loop() {
    return loop;
  }

  public WireFormat format() {
    return format;
  }

  public SessionStreams streams() {
    return streams;
  }
}
