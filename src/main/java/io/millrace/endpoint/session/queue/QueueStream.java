package io.millrace.endpoint.session.queue;

import io.millrace.bus.request.ShareRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Credit;
import io.millrace.endpoint.session.LoopTimers;
import io.millrace.endpoint.session.OpenStream;
import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLimits;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamErrors;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.Hand;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.Acknowledged;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.protocol.stream.message.Subscribed;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A stream whose client is a worker of a queue. Its credit is what the worker may hold: a record
 * uses it until its lock ends. Records are locked only when credit, quota and socket allow to send
 * them, and fetches do not wait for acknowledgements.
 *
 * <p>A worker gets nothing while it has a last attempt that came alone, and after a lock that has
 * ended unanswered until it shows life.
 *
 * <p>Threading: its session's.
 */
public final class QueueStream implements OpenStream {
  private static final int HEAP_BYTES = 4_000;
  private static final int PARTITION_BYTES = 300;

  /** How often a busy worker asks whether another has taken the last attempt that is next. */
  private static final int LAST_ATTEMPT_POLL_MS = 250;

  /** A worker that has survived so many isolated attempts in a row takes the next ones together. */
  private static final int TRUSTED_FROM = 2;

  private final StreamSession session;
  private final SessionLoop loop;
  private final int id;
  private final QueueAccess access;
  private final QueueFetcher fetcher;
  private final QueueMembership membership;
  private final HeldRecords held = new HeldRecords();
  private final QueueOutput output;
  private final Pump pump = new Pump(this::step);

  /** Until then, the worker may repeat acknowledgements of its lost streams. */
  private final long repeatsUntilNanos;

  private Object accessVersion;
  private long creditRecords;
  private long creditBytes;
  private boolean isOpen;
  private boolean isCaughtUp;
  private boolean isSilent;
  private boolean returnsAtEnd;

  /** Whether the next fetch waits until the worker holds nothing. */
  private boolean awaitsEmptyHand;

  /**
   * Set if the only record from an earlier stream is in its last attempt, which may have come
   * alone.
   */
  private boolean hasAdoptedLastAttempt;

  /** The isolated attempts that it was given since the last fetch of other records. */
  private int isolatedInARow;

  private LoopTimers.@Nullable Timer lastAttemptPoll;
  private LoopTimers.@Nullable Timer expiry;
  private long expiryNanos;
  private int unanswered;

  /** Completed when the stream is closed and its acknowledgements are answered. */
  private final Promise<Void> answered = Promise.promise();

  /** Null until it is closed. */
  private @Nullable Future<Void> ended;

  /**
   * @param client decides which topics and which group the stream may read, also later
   * @throws StreamException if the subscription is invalid or not allowed
   */
  public QueueStream(StreamSession session, SubscribeWorker message, ClientAccess client) {
    LostStreams.requireValid(message);
    this.session = session;
    this.loop = session.loop();
    this.id = message.getStreamId();
    this.access =
        QueueAccess.of(loop, client, message.getGroup())
            .as(LostStreams.memberOf(message.getToken()));
    this.repeatsUntilNanos = message.getLost().isEmpty() ? loop.nowNanos() : loop.requestDeadline();
    this.accessVersion = client.version();
    this.fetcher = new QueueFetcher(access, message.getTopics(), message.getFromEarliest());
    this.membership =
        new QueueMembership(access, session.origin(), fetcher.topicNames(), this::fail);
    this.output = new QueueOutput(session, id, access, held, fetcher.numbers(), this::pump);
    grant(message.getCreditRecords(), message.getCreditBytes());

    message.getLost().forEach(lost -> LostStreams.disown(access, lost, fetcher.topics()));
  }

  @Override
  public Future<Void> start(Future<Void> after) {
    return after
        .transform(done -> access.storeDefaults(session.streams().startsQueuesAtEnd()))
        .compose(stored -> membership.join())
        .compose(joined -> fetcher.begin())
        .onSuccess(begun -> open());
  }

  private void open() {
    if (ended == null) {
      isOpen = true;
      session.send(
          new Subscribed(
              id,
              fetcher.topics().stream()
                  .map(
                      topic ->
                          new Position(topic.name().value(), topic.id().toString(), -1, -1L, -1))
                  .toList()));
      pump();
    }
  }

  @Override
  public long countHeap() {
    return HEAP_BYTES + (long) fetcher.partitionCount() * PARTITION_BYTES;
  }

  @Override
  public int sessionTimeoutMs() {
    return access
        .client()
        .settingsOfMember(loop.settings(), access.worker().groupId())
        .get(OwnShareSettings.SESSION_TIMEOUT_MS);
  }

  /**
   * Changes how much the worker may hold; negative numbers lower it.
   *
   * @throws StreamException INVALID_REQUEST if it would be below 0
   */
  @Override
  public void grant(long records, long bytes) {
    long nextRecords = Credit.saturatedSum(creditRecords, records);
    long nextBytes = Credit.saturatedSum(creditBytes, bytes);
    if (nextRecords < 0 || nextBytes < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the worker's credit would be %s records and %s bytes, expected 0 or more of each"
              .formatted(nextRecords, nextBytes));
    }
    creditRecords = nextRecords;
    creditBytes = nextBytes;
    isSilent = false;
    if (records < 0 || bytes < 0) {
      fetcher.finish();
    }
    pump();
  }

  @Override
  public void pump() {
    pump.run();
  }

  /** Returns whether everything is sent. */
  private boolean sendOutput() {
    try {
      return output.proceed();
    } catch (StreamException e) {

      fail(e);
      return false;
    }
  }

  private void step() {
    if (!isOpen
        || !sendOutput()
        || fetcher.isFetching()
        || isSilent
        || ((awaitsEmptyHand || hasAdoptedLastAttempt) && held.records() > 0)) {
      return;
    }
    hasAdoptedLastAttempt = false;
    stopAwaitingEmptyHand();
    SessionLimits limits = loop.limits();
    long records = Math.min(creditRecords, limits.maxLockedRecords()) - held.records();
    long bytes = Math.min(creditBytes - held.bytes(), limits.fetchMaxBytes());
    if (isOpen
        && records > 0
        && bytes > 0
        && session.isWritable()
        && session.throttle().mayLock()) {
      boolean wasAtRest = held.records() == 0 && unanswered == 0;
      // One fetch as a busy worker, to which leaders give suspects and other jobs together.
      boolean endsIsolation =
          isolatedInARow >= TRUSTED_FROM && records > 1 && access.deliveryLimit() > 1;
      fetcher.fetch(
          (int) records,
          (int) bytes,
          endsIsolation ? 0 : QueueFetcher.WAIT_MS,
          held.records() == 0 && !endsIsolation ? Hand.EMPTY : Hand.HOLDING,
          outcome -> onFetched(outcome, wasAtRest));
    }
  }

  private void stopAwaitingEmptyHand() {
    awaitsEmptyHand = false;
    if (lastAttemptPoll != null) {
      lastAttemptPoll.cancel();
      lastAttemptPoll = null;
    }
  }

  private void pollLastAttempt() {
    lastAttemptPoll = null;
    awaitsEmptyHand = false;
    pump();
  }

  private void onFetched(QueueFetcher.Outcome outcome, boolean wasAtRest) {
    awaitsEmptyHand |= outcome.isLastAttempt();
    isolatedInARow =
        outcome.isLastAttempt() && !outcome.deliveries().isEmpty() ? isolatedInARow + 1 : 0;
    if (outcome.isLastAttempt() && outcome.deliveries().isEmpty()) {
      lastAttemptPoll = loop.after(LAST_ATTEMPT_POLL_MS, this::pollLastAttempt);
    }
    // The leader ends a lock a moment before the timer here does.
    boolean hasLostLock = false;
    for (QueueDelivery delivery : outcome.deliveries()) {
      long endNanos = loop.inMs(delivery.lockMs());
      hasLostLock |=
          held.add(
              delivery.partition(), delivery.acquired(), delivery.slice().sizeBytes(), endNanos);
      expireAt(endNanos);
      output.add(delivery);
      isCaughtUp = false;
    }
    if (hasLostLock) {
      toSilent();
    }
    if (isSilent || creditRecords == 0) {
      output.returnUnsent();
    }
    outcome.failures().forEach(failure -> StreamErrors.send(session, id, failure));
    if (outcome.isIdle() && wasAtRest && !isCaughtUp) {
      isCaughtUp = true;
      session.send(new CaughtUp(id, "", 0L, 0L));
    }
    pump();
  }

  private void expireAt(long nanos) {
    if (expiry == null || nanos - expiryNanos < 0) {
      cancelExpiry();
      expiryNanos = nanos;
      expiry = loop.timers().at(nanos, this::expire);
    }
  }

  private void cancelExpiry() {
    if (expiry != null) {
      expiry.cancel();
    }
  }

  private void expire() {
    expiry = null;
    long before = held.records();
    held.expire(loop.nowNanos()).ifPresent(this::expireAt);
    if (held.records() < before) {
      toSilent();
    }
    pump();
  }

  /** The ping is a message, since a browser answers that of a WebSocket for a page that hangs. */
  private void toSilent() {
    if (!isSilent) {
      isSilent = true;
      isolatedInARow = 0;
      fetcher.finish();
      session.send(new Ping(0L));
    }
  }

  @Override
  public void onClientAlive() {
    if (isSilent) {
      isSilent = false;
      pump();
    }
  }

  /** Ends the stream of a worker whose program was given none of the records that it holds. */
  public void leave() {
    returnsAtEnd = true;
    session.streams().end(id, "");
  }

  /**
   * Passes acknowledgements on to the leaders, also those of records from an earlier stream, and
   * answers the request.
   *
   * @throws StreamException if they are invalid; none has counted then
   */
  public void acknowledge(Acknowledge message, String reason, int sizeBytes) {
    // A client that closes takes its credit back, and then releases what its program still holds.
    String cause = reason.isEmpty() && creditRecords == 0 ? Acknowledgement.ABANDONED : reason;
    AcknowledgeCall call =
        new AcknowledgeCall(access, held, message.getItems(), cause, fetcher::topic);

    if (repeatsUntilNanos - loop.nowNanos() > 0) {
      call.markRepeated();
    }
    int adoptedCount = call.adoptRenewed();
    if (adoptedCount > 0) {
      hasAdoptedLastAttempt = adoptedCount >= access.deliveryLimit() && held.records() == 1;
    }
    Request request = Request.begin(session, message, sizeBytes);
    unanswered++;
    isSilent = false;
    request.answer(
        call.send(),
        refused -> new Acknowledged(message.getRequestId(), refused),
        () -> onAnswered(adoptedCount > 0));
    pump();
  }

  private void onAnswered(boolean hasAdopted) {
    if (hasAdopted && ended == null) {
      cancelExpiry();
      expire();
    }
    if (--unanswered == 0 && ended != null) {
      answered.tryComplete();
    }
    pump();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  public void onImage() {
    if (ended != null) {
      return;
    }
    try {
      Object version = access.client().version();
      if (version != accessVersion) {
        accessVersion = version;
        fetcher.requireAllowed();
      }
      if (!fetcher.onImage()) {
        session.streams().end(id, "its topics are deleted");
      }
    } catch (StreamException e) {
      fail(e);
    }
  }

  private void fail(StreamException cause) {
    if (ended == null) {
      StreamErrors.send(session, id, cause);
    }
    // Sending may have closed the connection.
    if (ended == null) {
      session.streams().end(id, String.valueOf(cause.getMessage()));
    }
  }

  @Override
  public Future<Void> leaveGroup() {
    return close(false);
  }

  /** Releases the worker's records, after the acknowledgements that it has sent. */
  @Override
  public Future<Void> close(boolean forGood) {
    if (ended != null) {
      return ended;
    }
    // The records that never left go back first, or the release would count them.
    Promise<Void> returned = Promise.promise();
    boolean keepsLocks = !forGood && session.streams().keepsLocks();
    Future<Void> left =
        Future.join(answered.future(), returned.future())
            .compose(done -> keepsLocks ? Future.succeededFuture() : release(forGood))
            .transform(done -> membership.leave());
    ended = left;
    isOpen = false;
    Future.join(output.returnUnsent(), fetcher.close()).onComplete(done -> returned.complete());
    stopAwaitingEmptyHand();
    cancelExpiry();
    if (unanswered == 0) {
      answered.tryComplete();
    }
    return left;
  }

  /**
   * A worker that leaves names its records, since some may be of an earlier stream. After a lost
   * connection the leader decides: in key order they stay locked.
   */
  private Future<?> release(boolean forGood) {
    if (returnsAtEnd) {
      return AcknowledgeCall.giveUp(access, held.acknowledgeAll(AcknowledgeType.UNDELIVERED));
    }
    Map<PartitionId, List<Acknowledgement>> releases = held.acknowledgeAll(AcknowledgeType.RELEASE);
    if (!forGood) {
      releases.replaceAll((partition, all) -> List.of());
    }
    return access.send(
        releases,
        forGood ? ShareRequest.Action.LEAVE : ShareRequest.Action.DISCONNECT,
        Acknowledgement.ABANDONED);
  }
}
