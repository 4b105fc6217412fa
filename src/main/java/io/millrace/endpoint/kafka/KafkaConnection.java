package io.millrace.endpoint.kafka;

import io.millrace.access.login.LoginExchange;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.FrameHandler;
import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.protocol.kafka.EncodedResponse;
import io.millrace.protocol.kafka.RequestHeader;
import io.millrace.quota.ClientQuotas;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of a Kafka client. Requests are handled one after the other, as in Kafka's broker,
 * except those that may overlap ({@link ApiHandler#overlaps}); responses are sent in the order of
 * the requests. While too many requests wait, or too many bytes wait to be sent, the socket is not
 * read.
 *
 * <p>Invariant: in {@code calls}, started and answered calls come before waiting ones.
 *
 * <p>The order of requests, the log-in and the limits are in one class, since each decides whether
 * the next request may start.
 *
 * <p>Threading: its socket's event loop.
 */
public final class KafkaConnection implements FrameHandler {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

  /** The requests of a log-in. */
  private static final Set<ApiMessageType> LOGIN_APIS =
      Set.of(
          ApiMessageType.API_VERSIONS,
          ApiMessageType.SASL_HANDSHAKE,
          ApiMessageType.SASL_AUTHENTICATE);

  private enum Phase {
    /** The first request or, where clients must log in, the log-in has not come. */
    HANDSHAKE,
    OPEN,
    /** No more requests are accepted; closes when the pending ones are answered. */
    ENDING,
    CLOSED
  }

  private final KafkaLoop loop;
  private final FrameSocket socket;
  private final TlsFetchLimit tlsFetchLimit = new TlsFetchLimit();
  private final String peer;
  private final ClientAddress address;
  private final AddressUse addressUse;
  private final KafkaLogin login;
  private final HeaderlessLogin headerlessLogin;
  private final RequestThrottle throttle = new RequestThrottle(this);
  private final FetchActivity fetches = new FetchActivity();
  private final ProducerBacklog backlog = new ProducerBacklog();
  private ClientAccess access;
  private final ArrayDeque<KafkaCall> calls = new ArrayDeque<>();
  private final ArrayDeque<KafkaCall> waiting = new ArrayDeque<>();
  private long inFlightBytes;
  private long heardNanos;
  private Phase phase = Phase.HANDSHAKE;
  private String clientId = "";
  private boolean isHeldUp;
  private boolean heard;
  private boolean starting;
  private @Nullable KafkaCall awaited;
  private ConnectionLimits.@Nullable Slot slot;

  /**
   * @param peer the client's address, for logs
   * @param address what the client connected to
   * @param identity who the client is until it logs in
   */
  KafkaConnection(
      KafkaLoop loop, FrameSocket socket, String peer, ClientAddress address, Identity identity) {
    this.loop = loop;
    this.socket = socket;
    this.peer = peer;
    this.address = address;
    this.addressUse = new AddressUse(loop, peer, address);
    this.login = new KafkaLogin(identity);
    this.headerlessLogin = new HeaderlessLogin(this, socket);
    this.access = loop.access().of(identity, peer, Needs.NOTHING);
    this.heardNanos = loop.nowNanos();
  }

  public KafkaLoop loop() {
    return loop;
  }

  public String peer() {
    return peer;
  }

  /** The address that the client connected to. */
  ClientAddress address() {
    return address;
  }

  public AddressUse addressUse() {
    return addressUse;
  }

  public KafkaLogin login() {
    return login;
  }

  /** Whether nobody between the client and this node can read what they send. */
  public boolean isConfidential() {
    return ClientLogins.isConfidential(socket.isTls(), peer);
  }

  /** The client's access for a request of this type; made anew only if they have changed. */
  ClientAccess access(ApiHandler<?> handler) {
    access = access.with(handler.needs(), handler.api().name);
    return access;
  }

  /** The quotas of the client. */
  ClientQuotas quotas() {
    return access.quotas();
  }

  /** See {@link RequestThrottle#refusesWrite}. */
  public boolean refusesWrite(boolean isSilent) {
    return throttle.refusesWrite(isSilent);
  }

  RequestThrottle throttle() {
    return throttle;
  }

  /** What the client reads. */
  public FetchActivity fetches() {
    return fetches;
  }

  public ProducerBacklog backlog() {
    return backlog;
  }

  /** Whether records are copied into memory before they are sent. */
  public boolean copiesRecords() {
    return socket.isTls();
  }

  public TlsFetchLimit tlsFetchLimit() {
    return tlsFetchLimit;
  }

  ByteBuf newFrame(int sizeBytes) {
    return socket.newFrame(sizeBytes);
  }

  /**
   * Where clients need not log in there is no handshake: the first request may be a produce request
   * of full size.
   */
  @Override
  public int maxFrameBytes() {
    return mustLogIn() ? loop.limits().maxHandshakeBytes() : loop.limits().maxRequestBytes();
  }

  @Override
  public ConnectionLimits.Slot register(ConnectionLimits limits, String address) {
    ConnectionLimits.Slot opened = limits.openKafka(address, mustLogIn());
    slot = opened;
    return opened;
  }

  @Override
  public void setHeldUp(boolean heldUp) {
    isHeldUp = heldUp;
    heard = true;
  }

  /** Whether the client must log in before it can do anything else. */
  boolean mustLogIn() {
    return login.isAnonymous() && loop.requiresLogin();
  }

  @Override
  public void onFrame(ByteBuf frame) {
    heard = true;
    if (phase == Phase.ENDING || phase == Phase.CLOSED) {
      frame.release();
      return;
    }
    LoginExchange headerless = login.headerlessExchange();
    if (headerless != null) {
      headerlessLogin.onFrame(headerless, frame);
      return;
    }
    KafkaCall call;
    try {
      call = callOf(frame);
    } catch (StreamException e) {
      frame.release();
      onMalformed(e);
      return;
    }
    if (isDisconnected() && !isProduce(call)) {
      call.cancel();
      return;
    }
    if (phase == Phase.HANDSHAKE && !mustLogIn()) {
      toOpen();
    }
    addressUse.onRequest(call.head().api());
    calls.add(call);
    waiting.add(call);
    inFlightBytes += call.sizeBytes();
    startReady();
    updateReading();
  }

  private KafkaCall callOf(ByteBuf frame) {
    RequestHeader head = loop.decoder().head(KafkaCall.bytes(frame));
    clientId = Objects.requireNonNullElse(head.clientId(), "");
    if (!LOGIN_APIS.contains(head.api())) {
      requireLogin(head);
    }
    ApiHandler<?> handler = loop.apis().handler(head.api());
    boolean versionsAsked = head.api() == ApiMessageType.API_VERSIONS;
    if (handler == null || !(handler.serves(head.version()) || versionsAsked)) {
      throw new StreamException(
          ErrorCode.UNSUPPORTED_VERSION, head + " requests are not supported");
    }
    return new KafkaCall(this, head, handler, frame);
  }

  private void requireLogin(RequestHeader head) {
    if (mustLogIn()) {
      loop.logins()
          .journal()
          .refusals()
          .onLogin(
              "", peer, "it sends requests without authentication (security.protocol=SASL_SSL)");
      throw new StreamException(
          ErrorCode.AUTHENTICATION_FAILED,
          head
              + " was requested before authentication; Kafka clients authenticate with"
              + " security.protocol=SASL_SSL or SASL_PLAINTEXT");
    }
    if (login.isExpired(loop.nowNanos())) {
      throw new StreamException(
          ErrorCode.AUTHENTICATION_FAILED,
          "the client's session has expired, and it did not re-authenticate in time");
    }
  }

  /**
   * Starts all calls that may start; a call that completes at once allows the next one to start.
   */
  private void startReady() {
    if (starting) {
      return;
    }
    starting = true;
    try {
      while (!waiting.isEmpty() && mayStart(waiting.element())) {
        start(waiting.remove());
      }
    } finally {
      starting = false;
    }
    endIfDone();
  }

  @SuppressWarnings("ReferenceEquality") // The same handler.
  private boolean mayStart(KafkaCall next) {
    if (phase == Phase.CLOSED || !canRespond() || isThrottled() || awaited != null) {
      return false;
    }
    int started = calls.size() - waiting.size();
    return started == 0
        || (next.handler().overlaps() && calls.element().handler() == next.handler());
  }

  private boolean canRespond() {
    return isDisconnected() || socket.isWritable();
  }

  /** Neither reads nor starts another request before this one is answered. */
  public void pauseUntilAnswered(KafkaCall call) {
    if (!call.isAnswered()) {
      awaited = call;
    }
  }

  /** While the connection ends, a pause would only delay that. */
  private boolean isThrottled() {
    return throttle.isPaused() && phase != Phase.ENDING;
  }

  private void start(KafkaCall call) {
    throttle.onStart(call);
    try {
      if (call.head().api() == ApiMessageType.API_VERSIONS
          && !call.handler().serves(call.version())) {
        call.answerIn((short) 0, SupportedApis.unknownVersion(call.handler()));
        call.releaseFrame();
      } else {
        call.start();
      }
    } catch (StreamException e) {
      onMalformed(e);
    }
  }

  /** Called when a call was answered: sends its response unless an earlier one is missing. */
  void onAnswered() {
    if (awaited != null && awaited.isAnswered()) {
      awaited = null;
    }
    while (!calls.isEmpty() && calls.element().isAnswered()) {
      KafkaCall call = calls.remove();
      inFlightBytes -= call.sizeBytes();
      EncodedResponse response = call.takeResponse();
      if (response != null) {
        send(response);
      }
    }
    startReady();
    updateReading();
  }

  private void send(EncodedResponse response) {
    if (phase == Phase.CLOSED || isDisconnected()) {
      response.release();
      return;
    }
    ByteBuf fields = response.fields();
    List<EncodedResponse.Cut> cuts = response.cuts();
    if (cuts.isEmpty()) {
      socket.write(fields);
      return;
    }
    int from = cuts.get(0).index();
    int after = fields.writerIndex() - from;
    socket.begin(fields.retainedSlice(0, from), after + response.recordBytes());
    for (int i = 0; i < cuts.size(); i++) {
      EncodedResponse.Cut cut = cuts.get(i);
      int to = i + 1 < cuts.size() ? cuts.get(i + 1).index() : fields.writerIndex();
      socket.append(cut.slice(), 0, cut.slice().sizeBytes());
      if (to > cut.index()) {
        socket.append(fields.retainedSlice(cut.index(), to - cut.index()));
      }
    }
    fields.release();
  }

  private void updateReading() {
    KafkaLimits limits = loop.limits();
    socket.setReading(
        phase != Phase.ENDING
            && calls.size() < limits.maxInFlightRequests()
            && inFlightBytes < Math.min(limits.maxInFlightBytes(), socket.maxInFlightBytes())
            && awaited == null
            && canRespond()
            && !throttle.isPaused());
  }

  @Override
  public void onWritable() {
    heard = true;
    startReady();
    updateReading();
  }

  @Override
  public void onMalformed(StreamException reason) {
    String text = String.valueOf(reason.getMessage());
    if (reason.code() == ErrorCode.FRAME_TOO_LARGE) {
      String setting = mustLogIn() ? "handshake.max.bytes" : loop.limits().requestSetting();
      refuse("%s (%s)".formatted(text, setting));
    } else if (LimitErrors.namesLimit(text)) {
      refuse(text);
    } else {
      close(text);
    }
  }

  /** Closes the connection because of a limit, whose setting the reason names. */
  private void refuse(String reason) {
    if (phase != Phase.CLOSED) {
      onLimit(reason);
      close(reason);
    }
  }

  /** Reports that a limit has refused something, in the log and to {@code why}. */
  void onLimit(String reason) {
    loop.logins().journal().refusals().onLimit(clientId, peer, reason);
  }

  /** Reports that a batch without acks was refused, in the log and to {@code why}. */
  public void onDropped(String topic, PublicReason reason) {
    loop.logins().journal().refusals().onDropped(clientId, peer, topic, reason);
  }

  /** Closes the connection at once and logs the reason. */
  void close(String reason) {
    if (phase != Phase.CLOSED) {
      LOG.info("closing the Kafka connection of {}: {}", peer, reason);
      toClosed();
      socket.close();
    }
  }

  /** Whether the client has gone; its writes without acks are still appended. */
  public boolean isDisconnected() {
    return socket.isDisconnected();
  }

  private static boolean isProduce(KafkaCall call) {
    return call.head().api() == ApiMessageType.PRODUCE;
  }

  @Override
  public void onDisconnected() {
    List<KafkaCall> useless = calls.stream().filter(call -> !isProduce(call)).toList();
    calls.removeIf(call -> !isProduce(call));
    waiting.removeIf(call -> !isProduce(call));
    for (KafkaCall call : useless) {
      inFlightBytes -= call.sizeBytes();
      call.cancel();
    }
    onAnswered();
  }

  @Override
  public void onClosed() {
    if (waiting.isEmpty()) {
      toClosed();
    } else {
      end();
    }
    loop.remove(this);
  }

  boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  private void toClosed() {
    if (phase != Phase.CLOSED) {
      phase = Phase.CLOSED;
      waiting.clear();
      calls.forEach(KafkaCall::cancel);
      calls.clear();
    }
  }

  /**
   * The client has proved who it is.
   *
   * @return false if it was logged in as another user before
   */
  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  public boolean onLoggedIn(Identity identity) {
    long validMs = identity.validForMs(loop.wallClockMs());
    long maxMs = loop.limits().maxReauthMs();
    if (!login.complete(
        identity,
        loop.nowNanos(),
        validMs == 0 || maxMs == 0 ? validMs + maxMs : Math.min(validMs, maxMs))) {
      return false;
    }
    Object rights = access.version();
    access = access.loggedInAs(identity);
    if (slot != null) {
      slot.countIdentity(identity.heapBytes());
    }
    if (access.version() != rights) {
      loop.fetchSessions().closeOf(this); // They remember what the client was allowed to read.
    }
    if (phase == Phase.HANDSHAKE) {
      toOpen();
    }
    return true;
  }

  private void toOpen() {
    phase = Phase.OPEN;
    socket.setKnown();
  }

  /** Accepts no more requests, and closes when the pending ones are answered. */
  public void end() {
    if (phase != Phase.CLOSED) {
      phase = Phase.ENDING;
      updateReading();
      startReady();
    }
  }

  private void endIfDone() {
    if (phase == Phase.ENDING && calls.isEmpty()) {
      toClosed();
      socket.close();
    }
  }

  /**
   * Closes the connection if the client may not log in any more, or has sent too little for too
   * long; goes on with it after a pause.
   */
  void sweep(long nowNanos) {
    if (access.isRevoked()) {
      close(ClientAccess.REVOKED);
      return;
    }
    if (throttle.isPaused()) {
      heardNanos = nowNanos;
      if (!throttle.tryResume(nowNanos)) {
        return;
      }
      if (!throttle.hasRefused()) {
        startReady();
        updateReading();
        return;
      }
    }
    if (throttle.hasRefused() && phase == Phase.OPEN) {
      onLimit(ClientQuotas.OVERDRAWN);
      end();
      return;
    }
    // Nothing but the log-in extends the time for it.
    boolean awaitsLogin = phase == Phase.HANDSHAKE && mustLogIn();
    // A client that does not read its responses must not keep its requests in memory for ever.
    if (((heard || (isHeldUp && calls.isEmpty())) && !awaitsLogin)
        || (!calls.isEmpty() && canRespond())) {
      heard = false;
      heardNanos = nowNanos;
      return;
    }
    if (socket.takeProgress() && !awaitsLogin) {
      heardNanos = nowNanos;
      return;
    }
    closeIfLate(nowNanos - heardNanos);
  }

  private void closeIfLate(long silentNanos) {
    KafkaLimits limits = loop.limits();
    boolean hasNotBegun = phase == Phase.HANDSHAKE && silentNanos > limits.handshakeNanos();
    if (hasNotBegun && mustLogIn()) {
      refuse("the client did not authenticate in time (handshake.timeout.ms)");
    } else if (hasNotBegun && loop.isShortOfConnections(peer)) {
      refuse(
          "no request arrived within handshake.timeout.ms, and connections are running short (max.connections, max.connections.per.ip)");
    } else if (socket.isMidFrame() && silentNanos > limits.requestNanos()) {
      refuse("the rest of a request did not arrive in time (request.timeout.ms)");
    } else if (silentNanos > limits.idleNanos()) {
      close("the connection was idle for too long (connections.max.idle.ms)");
    }
  }
}
