package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The one subscription of a worker across connections: it opens a stream on each.
 *
 * <p>Threading: the loop.
 */
final class WorkerStream implements Connection.Listener {
  private static final int TICK_MS = 50;

  /** How long a worker that closes waits for a connection, if it has something to send. */
  private static final int CLOSE_RECONNECT_MS = 2_000;

  private final SettingValues settings;
  private final EventLoop loop;
  private final Connection connection;
  private final OpenRetries retries;
  private final ReconnectTimeout reconnectTimeout;
  private final WorkerAcknowledgements acknowledgements;
  private final QueueReceiver receiver;
  private final WorkerLocks locks;
  private final WorkerReceipts receipts = new WorkerReceipts();
  private final SchemaGate schemas;
  private boolean keepsLocks;
  private final Promise<Void> opened = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private final Map<String, String> topicIds = new HashMap<>();
  private List<String> topics = List.of();
  private @Nullable Taker taker; // Null before the subscription, and after its end.
  private EventLoop.Timer tick = () -> {};
  private Future<?> carriedOver = Future.succeededFuture();
  private @Nullable StreamException unreadable;
  private boolean isRequested; // The subscription is sent on this connection, and not refused.
  private boolean isOpen;
  private boolean isDraining;
  private boolean isClosing;
  private boolean isLeaving;
  private int streamId;
  private int maxRecords;
  private int creditRecords; // As the broker knows it.
  private int lockMs = Integer.MAX_VALUE;

  /** The receiver of the subscription's events. */
  interface Taker {
    /** The program may get each of them only if {@link RecordLock#give} agrees. */
    void onRecords(List<QueueRecord> records);

    void onCaughtUp();

    void onFailure(StreamException failure);

    /** No more records come. */
    void onEnd();

    /** The moment to say which locks are still needed. */
    default void onTick(long nowNanos) {}

    /** The lock of a record that the program has could not be renewed. */
    default void onNotRenewed(QueueRecord record, StreamException failure) {}

    /** An acknowledgement of the program has failed. */
    default void onRefused(StreamException failure) {}

    /** Completes when the work that is under way no longer needs the stream. */
    default Future<Void> finish() {
      return Future.succeededFuture();
    }

    /** The size of the records that the worker may hold. */
    default long creditBytes(int fetchMaxBytes) {
      return fetchMaxBytes;
    }

    /** For how long the application has not asked for records. */
    default long absentMs() {
      return 0;
    }
  }

  /**
   * @param keepsLocks whether its locks outlast a lost connection
   */
  WorkerStream(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      boolean keepsLocks) {
    this.keepsLocks = keepsLocks;
    this.settings = settings;
    this.loop = loop;
    this.schemas = new SchemaGate(loop);
    this.retries = new OpenRetries(JitteredBackoff.ofRetries(settings, random));
    this.connection = new Connection(settings, loop, opener, random, this);
    this.reconnectTimeout =
        new ReconnectTimeout(
            loop, settings.get(QueueWorkerSettings.RECONNECT_TIMEOUT_MS), connection, this::giveUp);
    this.acknowledgements =
        new WorkerAcknowledgements(loop, this, settings.get(ClientSettings.REQUEST_TIMEOUT_MS));
    this.receiver = new QueueReceiver(settings, loop, acknowledgements);
    this.locks = new WorkerLocks(loop, acknowledgements, this::onNotRenewed);
    this.maxRecords = settings.get(QueueWorkerSettings.MAX_LOCKED_RECORDS);
  }

  Connection connection() {
    return connection;
  }

  WorkerAcknowledgements acknowledgements() {
    return acknowledgements;
  }

  SchemaGate schemas() {
    return schemas;
  }

  int streamId() {
    return streamId;
  }

  private boolean isOpen() {
    return isOpen && connection.isReady();
  }

  /** A stream takes them while it joins its group, which can last longer than a lock. */
  boolean takesAcknowledgements() {
    return isRequested && connection.isReady();
  }

  @Override
  public List<String> features() {
    List<String> features = new ArrayList<>();
    if (keepsLocks) {
      features.add(Features.KEEP_LOCKS);
    }
    if (settings.isGiven(QueueWorkerSettings.AUTO_OFFSET_RESET) && !isFromEarliest()) {
      features.add(Features.QUEUES_FROM_LATEST);
    }
    return features;
  }

  private boolean isFromEarliest() {
    return settings.isGiven(QueueWorkerSettings.AUTO_OFFSET_RESET)
        && settings.get(QueueWorkerSettings.AUTO_OFFSET_RESET)
            == ConsumerSettings.OffsetReset.EARLIEST;
  }

  /**
   * Makes its locks outlast a lost connection; before the subscription. The broker learns that in
   * the handshake.
   */
  void keepLocks() {
    keepsLocks = true;
    connection.reset("the worker connects again to keep its locks");
  }

  /** Completes when the subscription has ended. */
  Future<Void> ended() {
    return ended.future();
  }

  /** Whether it has neither subscribed nor closed. */
  boolean isUnused() {
    return !isWanted() && !ended.future().isComplete();
  }

  /** Whether there is a subscription. */
  boolean isWanted() {
    return taker != null;
  }

  /** See {@link QueueWorker#subscribe}. */
  Future<Void> subscribe(List<String> names, Taker told) {
    if (!isUnused()) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.INVALID_REQUEST, "a worker subscribes only once; create another one"));
    }
    topics = names;
    taker = told;
    tick = loop.repeat(TICK_MS, this::onTick);
    reconnectTimeout.begin();
    open();
    return opened.future();
  }

  private void open() {
    Taker told = taker;
    if (told == null || connection.channel().welcome() == null) {
      return;
    }
    reconnectTimeout.end();
    streamId++;
    isRequested = true;
    carriedOver = locks.carryOver();
    creditRecords = wantedCredit();
    receiver.clear();
    SubscribeQueue subscribe =
        new SubscribeQueue(
            streamId,
            settings.get(QueueWorkerSettings.GROUP_ID),
            topics,
            isFromEarliest(),
            (long) creditRecords,
            told.creditBytes(settings.get(QueueWorkerSettings.FETCH_MAX_BYTES)));
    connection.send(receipts.open(subscribe));
    acknowledgements.onNewStream();
  }

  boolean hasGivenRecords() {
    return locks.hasGiven();
  }

  int maxRecords() {
    return maxRecords;
  }

  /** See {@link QueueWorker#limit}. */
  void limit(int records) {
    maxRecords = records;
    updateCredit();
  }

  /** A stream gets no records until it knows those that the program has from an earlier one. */
  private int wantedCredit() {
    return isDraining || isStuck() || !carriedOver.isComplete() ? 0 : maxRecords;
  }

  private boolean isStuck() {
    return taker == null || taker.absentMs() > lockMs / 2;
  }

  private void updateCredit() {
    int wanted = wantedCredit();
    if (isOpen() && wanted != creditRecords) {
      connection.send(new Credit(streamId, (long) wanted - creditRecords, 0L));
      creditRecords = wanted;
    }
  }

  private void onTick() {
    if (taker != null) {
      taker.onTick(loop.nanoTime());
    }
    updateCredit();
    if (!isStuck()) {
      locks.keepWaiting();
    } else if (connection.channel().welcome() != null) {
      locks.returnWaiting();
    }
    locks.onTick(takesAcknowledgements());
    acknowledgements.send();
  }

  private void onNotRenewed(QueueRecord record, StreamException failure) {
    if (taker != null) {
      taker.onNotRenewed(record, failure);
    }
  }

  void onRefused(StreamException failure) {
    if (taker != null) {
      taker.onRefused(failure);
    }
  }

  @Override
  public boolean isReader() {
    return true;
  }

  @Override
  public void onReady(Welcome welcome) {
    open();
  }

  @Override
  public void onLost(StreamException cause) {
    isOpen = false;
    isRequested = false;
    if (isLeaving) {
      end();
    } else if (isClosing) {
      endAfter(CLOSE_RECONNECT_MS);
    } else if (taker != null) {
      reconnectTimeout.begin();
      // Their locks may have ended with the connection.
      locks.returnWaiting();
    }
  }

  @Override
  public void onLockedOut(StreamException refusal) {
    giveUp(refusal);
  }

  @Override
  public void onMessage(SpecificRecord message) {
    Taker told = taker;
    if (told == null || ReplyMessages.streamIdOf(message) != streamId) {
      return;
    }
    if (message instanceof QueueRecords records) {
      onRecords(records, told);
    } else if (message instanceof Subscribed subscribed) {
      noteTopics(subscribed, told);
      isOpen = true;
      retries.onOpened();
      onTick();
      opened.tryComplete();
    } else if (message instanceof CaughtUp) {
      told.onCaughtUp();
    } else if (message instanceof Unsubscribed) {
      end();
    } else if (message instanceof Error error) {
      onError(ReplyMessages.exception(error), told);
    }
  }

  /** Reports a topic that was created again while the stream was closed. */
  private void noteTopics(Subscribed subscribed, Taker told) {
    for (Position each : subscribed.getPositions()) {
      String before = topicIds.put(each.getTopic(), each.getTopicId());
      if (before != null && !before.equals(each.getTopicId())) {
        told.onFailure(
            new StreamException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "topic '%s' was deleted and created again; with share.auto.offset.reset=latest, the queue may have skipped its first jobs"
                    .formatted(each.getTopic())));
      }
    }
  }

  private void onRecords(QueueRecords message, Taker told) {
    receipts.onRecords(message);
    lockMs = message.getLockMs();
    topicIds.put(message.getTopic(), message.getTopicId());
    if (isDraining) {
      returnUnread(message);
      return;
    }
    List<QueueRecord> records;
    try {
      records = receiver.add(message, told::onFailure);
    } catch (StreamException e) {
      unreadable = e;
      drain();
      returnUnread(message);
      stop();
      return;
    }
    if (!records.isEmpty()) {
      for (QueueRecord record : records) {
        if (record.deliveryCount() > 1) {
          connection.metrics().retries.incrementAndGet();
        }
      }
      locks.addAll(records);
      schemas.pass(
          () -> records.stream().map(QueueRecord::record).iterator(),
          () -> records.stream().anyMatch(job -> job.lock().isWaiting()),
          () -> {
            if (isWanted()) {
              told.onRecords(records);
            }
          });
    }
  }

  private void returnUnread(QueueRecords message) {
    if (!isLeaving) {
      receiver.returnUnread(message);
    }
  }

  private void onError(StreamException failure, Taker told) {
    connection.metrics().errors.incrementAndGet();
    if (isOpen) {
      told.onFailure(failure);
    } else if (retries.allows(failure)) {
      isRequested = false;
      receipts.onRefused();
      int failed = streamId;
      loop.schedule(retries.onRefused(failure), () -> reopen(failed));
    } else {
      giveUp(failure);
    }
  }

  private void reopen(int failedStreamId) {
    if (streamId == failedStreamId) {
      open();
    }
  }

  private void giveUp(StreamException failure) {
    if (opened.tryFail(failure)) {
      taker = null;
    } else if (taker != null) {
      taker.onFailure(failure);
    }
    end();
  }

  private void end() {
    Taker told = taker;
    taker = null;
    isOpen = false;
    isRequested = false;
    tick.cancel();
    reconnectTimeout.end();
    acknowledgements.close();
    if (!opened.tryFail(ClientExceptions.closed("subscription")) && told != null) {
      if (unreadable != null) {
        told.onFailure(unreadable);
      }
      told.onEnd();
    }
    ended.tryComplete();
  }

  /** Takes no more records, and returns those that the program was not given. */
  private void drain() {
    isDraining = true;
    updateCredit();
    locks.returnWaiting();
  }

  /** Takes no more records, and closes when the work that is under way is finished. */
  Future<Void> stop() {
    drain();
    return taker == null ? close() : taker.finish().transform(finished -> close());
  }

  /** The broker returns what the stream still holds, so all other records are settled first. */
  private void leave() {
    if (!takesAcknowledgements()) {
      end();
      return;
    }
    acknowledgements.send();
    isLeaving = true;
    boolean returnsRest = !acknowledgements.hasLostOutcome();
    connection.send(returnsRest ? new LeaveQueue(streamId) : new Unsubscribe(streamId));
    if (!isOpen) {
      end();
    }
  }

  private void endAfter(int delayMs) {
    EventLoop.Timer limit = loop.schedule(delayMs, this::end);
    ended.future().onComplete(done -> limit.cancel());
  }

  /** Sends the acknowledgements that wait, lets go of the other records, and disconnects. */
  Future<Void> close() {
    if (!isClosing) {
      isClosing = true;
      drain();
      locks.releaseAll();
      endAfter(isOpen() ? settings.get(ClientSettings.REQUEST_TIMEOUT_MS) : CLOSE_RECONNECT_MS);
      acknowledgements.answered().onComplete(answered -> leave());
    }
    return ended
        .future()
        .onComplete(
            done -> {
              connection.close();
              acknowledgements.close();
            });
  }

  String group() {
    return settings.get(QueueWorkerSettings.GROUP_ID);
  }
}
