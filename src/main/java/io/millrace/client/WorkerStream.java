package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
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
  private static final int NEW_TOPIC_RETRIES = 3;

  private final SettingValues settings;
  private final EventLoop loop;
  private final Connection connection;
  private final Backoff backoff;
  private final ReconnectTimeout reconnectTimeout;
  private final WorkerAcknowledgements acknowledgements;
  private final QueueReceiver receiver;
  private final Promise<Void> opened = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private List<String> topics = List.of();
  private @Nullable Taker taker; // Null before the subscription, and after its end.
  private EventLoop.Timer tick = () -> {};
  private boolean isOpen;
  private boolean isClosing;
  private int streamId;
  private int failures;
  private int maxRecords;
  private int creditRecords; // As the broker knows it.
  private int lockMs = Integer.MAX_VALUE;

  /** The receiver of the subscription's events. */
  interface Taker {
    void onRecords(List<QueueRecord> records);

    void onCaughtUp();

    void onFailure(StreamException failure);

    /** No more records come. */
    void onEnd();

    /** The connection is lost, and with it perhaps the locks. */
    default void onLost() {}

    /** For how long the application has not asked for records. */
    default long absentMs() {
      return 0;
    }
  }

  WorkerStream(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.settings = settings;
    this.loop = loop;
    this.backoff = Backoff.ofRetries(settings, random);
    this.connection = new Connection(settings, loop, opener, random, this);
    this.reconnectTimeout =
        new ReconnectTimeout(
            loop, settings.get(QueueWorkerSettings.RECONNECT_TIMEOUT_MS), connection, this::giveUp);
    this.acknowledgements =
        new WorkerAcknowledgements(loop, this, settings.get(ClientSettings.REQUEST_TIMEOUT_MS));
    this.receiver = new QueueReceiver(settings, loop, acknowledgements);
    this.maxRecords = settings.get(QueueWorkerSettings.MAX_LOCKED_RECORDS);
  }

  Connection connection() {
    return connection;
  }

  WorkerAcknowledgements acknowledgements() {
    return acknowledgements;
  }

  int streamId() {
    return streamId;
  }

  boolean isOpen() {
    return isOpen && connection.isReady();
  }

  /** Whether there is a subscription. */
  boolean isWanted() {
    return taker != null;
  }

  /** See {@link QueueWorker#subscribe}. */
  Future<Void> subscribe(List<String> names, Taker told) {
    if (isWanted() || ended.future().isComplete()) {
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
    Welcome welcome = connection.link().welcome();
    if (!isWanted() || welcome == null) {
      return;
    }
    reconnectTimeout.end();
    if (!welcome.getFeatures().contains(Features.QUEUES)) {
      giveUp(
          new StreamException(
              ErrorCode.UNSUPPORTED_VERSION,
              "the cluster has no queues: upgrade all of its brokers"));
      return;
    }
    streamId++;
    creditRecords = wantedCredit();
    receiver.clear();
    connection.send(
        new SubscribeQueue(
            streamId,
            settings.get(QueueWorkerSettings.GROUP_ID),
            topics,
            settings.get(QueueWorkerSettings.AUTO_OFFSET_RESET)
                == ConsumerSettings.OffsetReset.EARLIEST,
            (long) creditRecords,
            (long) settings.get(QueueWorkerSettings.FETCH_MAX_BYTES)));
  }

  /** See {@link QueueWorker#limit}. */
  void limit(int records) {
    maxRecords = records;
    updateCredit();
  }

  /** An application that is stuck gets no more records: each would lose an attempt. */
  private int wantedCredit() {
    return isClosing || taker == null || taker.absentMs() > lockMs / 2 ? 0 : maxRecords;
  }

  private void updateCredit() {
    int wanted = wantedCredit();
    if (isOpen() && wanted != creditRecords) {
      connection.send(new Credit(streamId, (long) wanted - creditRecords, 0L));
      creditRecords = wanted;
    }
  }

  private void onTick() {
    updateCredit();
    acknowledgements.send();
  }

  @Override
  public void onReady(Welcome welcome) {
    open();
  }

  @Override
  public void onLost(StreamException cause) {
    isOpen = false;
    if (isClosing) {
      end();
    } else if (taker != null) {
      reconnectTimeout.begin();
      taker.onLost();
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
    } else if (message instanceof Subscribed) {
      isOpen = true;
      failures = 0;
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

  private void onRecords(QueueRecords message, Taker told) {
    lockMs = message.getLockMs();
    List<QueueRecord> records;
    try {
      records = receiver.add(message, told::onFailure);
    } catch (StreamException e) {
      connection.send(new Unsubscribe(streamId));
      giveUp(e);
      return;
    }
    if (!records.isEmpty() && !isClosing) {
      told.onRecords(records);
    }
  }

  private void onError(StreamException failure, Taker told) {
    if (isOpen) {
      told.onFailure(failure);
    } else if (failure.retriable()
        // A topic that was just created may take a moment to be known to every node.
        && (failure.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
            || failures < NEW_TOPIC_RETRIES)) {
      int failed = streamId;
      loop.schedule(backoff.delayMs(++failures), () -> reopen(failed));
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
    tick.cancel();
    reconnectTimeout.end();
    acknowledgements.close();
    if (!opened.tryFail(ClientExceptions.closed("subscription")) && told != null) {
      told.onEnd();
    }
    ended.tryComplete();
  }

  /** Sends the acknowledgements that wait, releases the other records, and disconnects. */
  Future<Void> close() {
    if (!isClosing) {
      isClosing = true;
      if (isOpen()) {
        onTick();
        // The broker answers it after the acknowledgements.
        connection.send(new Unsubscribe(streamId));
        EventLoop.Timer limit =
            loop.schedule(settings.get(ClientSettings.REQUEST_TIMEOUT_MS), this::end);
        ended.future().onComplete(done -> limit.cancel());
      } else {
        end();
      }
    }
    return ended
        .future()
        .onComplete(
            done -> {
              connection.close();
              acknowledgements.close();
            });
  }
}
