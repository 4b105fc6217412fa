package io.millrace.client;

import io.millrace.client.ConsumerSettings.OffsetReset;
import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Completable;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of a consumer across connections: opens a stream, and on the next connection
 * another one that continues where the first one ended, so that its owner sees one sequence without
 * loss or repeat. Seeks, received records and the membership in a group are in classes of their
 * own; here is the state of the stream, on which they all depend.
 *
 * <p>Threading: the loop.
 */
final class ConsumerStream implements Connection.Listener {
  private static final int NEW_TOPIC_RETRIES = 3;
  private static final int LEAVE_TIMEOUT_MS = 2_000;

  private enum Phase {
    /** No stream; if there is a subscription, one is opened as soon as it can be. */
    NONE,
    OPENING,
    OPEN
  }

  private final EventLoop loop;
  private final Connection connection;
  private final int schemaVersion;
  private final ConsumerDelivery delivery;
  private final JitteredBackoff backoff;
  private final SettingValues settings;
  private final ReconnectTimeout reconnectTimeout;
  private final @Nullable GroupMembership group; // Null without a group.id.
  private final ConsumerSeeks seeks;
  private final StreamReceiver receiver;
  private final PausedPartitions pauses = new PausedPartitions(this);
  private final HandlerWatch watch;
  private final LagProbe lag;

  private Phase phase = Phase.NONE;
  private int streamId;
  private int failures;
  private boolean isClosed;
  private String clusterId = "";
  private final ConsumerPositions startPositions = new ConsumerPositions();
  private boolean established; // The received positions are known.
  private @Nullable Subscription wanted;
  private @Nullable MemberHandover handover;
  private @Nullable Completable<Void> opening;

  ConsumerStream(
      SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.settings = settings;
    this.schemaVersion = settings.get(ConsumerSettings.FILTER_SCHEMA_VERSION);
    this.backoff = JitteredBackoff.ofRetries(settings, random);
    this.connection = new Connection(settings, loop, opener, random, this);
    this.delivery = new ConsumerDelivery(settings, loop, this);
    this.watch = new HandlerWatch(settings, loop, this);
    this.lag = new LagProbe(loop, this);
    this.reconnectTimeout =
        new ReconnectTimeout(
            loop, settings.get(ConsumerSettings.RECONNECT_TIMEOUT_MS), connection, this::giveUp);
    this.seeks =
        new ConsumerSeeks(connection, this, settings.get(ClientSettings.REQUEST_TIMEOUT_MS));
    this.receiver = new StreamReceiver(settings, connection, delivery, seeks);
    this.group =
        settings.get(ConsumerSettings.GROUP_ID).isEmpty()
            ? null
            : new GroupMembership(settings, loop, random, this);
  }

  Connection connection() {
    return connection;
  }

  ConsumerDelivery delivery() {
    return delivery;
  }

  StreamReceiver receiver() {
    return receiver;
  }

  @Nullable GroupMembership group() {
    return group;
  }

  PausedPartitions pauses() {
    return pauses;
  }

  HandlerWatch watch() {
    return watch;
  }

  LagProbe lag() {
    return lag;
  }

  /** True while there is a subscription, with or without a connection. */
  boolean isWanted() {
    return wanted != null;
  }

  int streamId() {
    return streamId;
  }

  boolean isOpen() {
    return phase == Phase.OPEN && connection.isReady();
  }

  boolean isEstablished() {
    return established;
  }

  String startCursor() {
    return startPositions.resumeToken(clusterId);
  }

  String resumeToken(ConsumerPositions positions) {
    return positions.resumeToken(clusterId);
  }

  /** Begins a subscription, in place of the one before. */
  void subscribe(Subscription subscription, Completable<Void> whenOpen) {
    if (isClosed) {
      whenOpen.fail(ClientExceptions.closed("consumer"));
      return;
    }
    OffsetReset reset = settings.get(ConsumerSettings.AUTO_OFFSET_RESET);
    StartPosition start = subscription.start() == null ? reset.start() : subscription.start();
    if (start == null) {
      whenOpen.fail(
          new StreamException(
              ErrorCode.INVALID_START_OFFSET,
              "a subscription needs a start position, since auto.offset.reset is none"));
      return;
    }
    unsubscribe();
    wanted = subscription.from(start);
    opening = whenOpen;
    watch.begin(wanted);
    delivery.begin(wanted);
    if (group != null) {
      group.begin();
    }
    if (connection.isReady()) {
      open();
    } else {
      reconnectTimeout.begin();
    }
  }

  /** Ends the subscription; what was not delivered is dropped. */
  void unsubscribe() {
    leave(ClientExceptions.closed("subscription"));
    delivery.delivered().clear();
  }

  private void leave(StreamException cause) {
    watch.end();
    cancelHandover();
    reconnectTimeout.end();
    if (group != null) {
      group.leave();
      group.end();
    }
    if (phase != Phase.NONE) {
      connection.send(new Unsubscribe(streamId));
    }
    phase = Phase.NONE;
    wanted = null;
    established = false;
    receiver.rewind();
    receiver.positions().clear();
    delivery.queue().dropEnd();
    Completable<Void> whoWaits = opening;
    opening = null;
    seeks.fail(cause);
    if (whoWaits != null) {
      whoWaits.fail(cause);
    }
  }

  private void open() {
    Subscription subscription = wanted;
    Welcome broker = connection.channel().welcome();
    if (subscription == null || broker == null || !connection.isReady()) {
      return;
    }
    if (subscription.isFiltered() && !broker.getFeatures().contains(Features.FILTERS)) {
      giveUp(ClientExceptions.unsupported("filters and tables"));
      return;
    }
    boolean hasVersion = schemaVersion > 0 && subscription.isFiltered();
    if (hasVersion && !broker.getFeatures().contains(Features.SCHEMA_VERSIONS)) {
      giveUp(ClientExceptions.unsupported("filters by a schema version"));
      return;
    }
    receiver.onNewStream();
    phase = Phase.OPENING;
    streamId++;
    StartPosition start = subscription.start();
    StartFields fields = StartFields.of(start == null ? StartPosition.latest() : start);
    if (established && group == null) {
      fields = StartFields.resuming(subscription, resumeToken(receiver.positions()));
    }
    delivery.credit().onNewStream();
    CreditWindow.Grant credit = handover == null ? delivery.moreCredit() : CreditWindow.Grant.NONE;
    Subscribe message = fields.subscribe(streamId, subscription, settings, broker, credit);
    if (group != null) {
      message = group.join(message, broker);
    }
    if (hasVersion) {
      connection.send(new UseSchemaVersion(streamId, null, schemaVersion));
    }
    connection.send(
        subscription.isFiltered() ? StartFields.filtered(message, subscription) : message);
  }

  /**
   * Opens another stream, which begins after what was delivered. A member gets its partitions
   * again.
   */
  void reopen() {
    if (phase == Phase.OPEN) {
      receiver.rewind();
      if (group != null) {
        group.leave();
      }
      connection.send(new Unsubscribe(streamId));
      open();
      if (group != null) {
        group.onStreamLost();
      }
    }
  }

  /** Grants the broker more credit, if that is worth a message. */
  void topUp() {
    if (phase == Phase.OPEN) {
      CreditWindow.Grant grant = delivery.moreCredit();
      if (!grant.isNone()) {
        connection.send(new Credit(streamId, grant.records(), grant.bytes()));
      }
    }
  }

  /** Moves the position; completes when what is delivered next is from there. */
  void seek(StartPosition target, Completable<Void> done) {
    if (wanted == null) {
      done.fail(new StreamException(ErrorCode.INVALID_REQUEST, "nothing is subscribed to seek in"));
    } else {
      seeks.add(target, done);
    }
  }

  @Override
  public void onReady(Welcome welcome) {
    reconnectTimeout.end();
    if (!established) {
      clusterId = welcome.getClusterId();
    }
    open();
  }

  @Override
  public void onLost(StreamException cause) {
    onStreamGone();
    cancelHandover();
    if (group != null) {
      group.onStreamLost();
    }
  }

  private void onStreamGone() {
    phase = Phase.NONE;
    if (wanted != null) {
      reconnectTimeout.begin();
    }
    receiver.onLost();
  }

  @Override
  public List<String> features() {
    return List.of(Features.SPLITS, Features.START_RULE);
  }

  @Override
  public boolean isReader() {
    return true;
  }

  @Override
  public boolean isMovable() {
    return group == null || !group.isStatic();
  }

  @Override
  public boolean canMoveNow() {
    return !isClosed
        && !delivery.isStopped()
        && (wanted == null || (isOpen() && (group == null || group.isSettled())));
  }

  @Override
  public void beforeMove() {
    if (group != null) {
      // For the case that a rebalance meets the move.
      group.offsets().commitChanges(receiver.positions().offsets().keySet());
    }
  }

  @Override
  public void onMoved() {
    onStreamGone();
    if (group == null || wanted == null) {
      return;
    }
    GroupMembership member = group;
    MemberHandover begun = new MemberHandover(loop, this, member.epoch());
    handover = begun;
    begun
        .outcome()
        .onSuccess(
            keepsPartitions -> {
              handover = null;
              if (!keepsPartitions) {
                member.onStreamLost();
              }
              begun.held().forEach(this::onMessage);
            });
  }

  private void cancelHandover() {
    if (handover != null) {
      handover.cancel(true);
    }
  }

  /** Runs a task that needs the membership, now or at the end of the move that is under way. */
  void afterMove(Runnable task) {
    if (handover == null) {
      task.run();
    } else {
      handover.outcome().onComplete(done -> loop.execute(task));
    }
  }

  @Override
  public void onLockedOut(StreamException refusal) {
    if (wanted != null) {
      giveUp(refusal);
    }
  }

  @Override
  public void onMessage(SpecificRecord message) {
    if (wanted == null || ReplyMessages.streamIdOf(message) != streamId) {
      return;
    }
    if (handover != null) {
      handover.onMessage(message);
      return;
    }
    if (wanted.isTable() && resetTableIfStale(message)) {
      return;
    }
    if (message instanceof Subscribed subscribed) {
      onSubscribed(subscribed);
    } else if (message instanceof Unsubscribed unsubscribed) {
      end(unsubscribed.getReason());
    } else if (message instanceof Error error) {
      onError(ReplyMessages.exception(error));
    } else {
      receiver.onMessage(message);
      if (group != null) {
        group.onMessage(message);
      }
    }
  }

  /**
   * Reads a table anew if the message shows that it may have missed deletions, and returns whether
   * it does. A damaged batch is no reason, because a new table would meet it again.
   */
  private boolean resetTableIfStale(SpecificRecord message) {
    if (message instanceof Gap gap && !gap.getCause().equals("damaged")) {
      resetTable(gap.getTopic(), gap.getCause());
      return true;
    }
    if (message instanceof Subscribed subscribed) {
      for (Position position : subscribed.getPositions()) {
        if (receiver.positions().isOfAnotherTopic(position)) {
          resetTable(position.getTopic(), "deleted");
          return true;
        }
      }
    }
    return false;
  }

  private void resetTable(String topic, String cause) {
    connection.send(new Unsubscribe(streamId));
    phase = Phase.NONE;
    established = false;
    delivery.delivered().clear();
    receiver.rewind();
    if (delivery.handlers().hasTableListener()) {
      open();
      delivery.handlers().resetTable();
    } else {
      giveUp(
          new StreamException(
              ErrorCode.OFFSET_OUT_OF_RANGE,
              "the table of '%s' may have missed deletions (%s): forget its rows and subscribe again, or set a TableListener"
                  .formatted(topic, cause)));
    }
  }

  private void onSubscribed(Subscribed subscribed) {
    phase = Phase.OPEN;
    failures = 0;
    subscribed.getPositions().forEach(each -> receiver.onSubscribed(each, established));
    receiver.positions().offsets().keySet().forEach(pauses::onBegun);
    if (!established) {
      startPositions.setAll(receiver.positions());
    }
    established = true;
    Completable<Void> whoWaits = opening;
    opening = null;
    if (whoWaits != null) {
      whoWaits.succeed();
    }
    topUp();
    seeks.next();
  }

  private void onError(StreamException failure) {
    if (PausedPartitions.isRefusal(failure)) {
      return;
    }
    if (phase != Phase.OPENING) {
      delivery.onFailure(failure);
    } else if (failure.retriable()
        // A topic that was just created may take a moment to be known to every node.
        && (failure.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
            || failures < NEW_TOPIC_RETRIES)) {
      phase = Phase.NONE;
      failures++;
      int failed = streamId;
      loop.schedule(
          backoff.delayMs(failures),
          () -> {
            if (phase == Phase.NONE && streamId == failed) {
              open();
            }
          });
    } else {
      giveUp(failure);
    }
  }

  /**
   * Ends the subscription and drops its chunks, so that no position passes records that only this
   * client cannot read.
   */
  void onUnreadable(StreamException failure) {
    receiver.rewind();
    if (wanted == null) {
      delivery.onFailure(failure); // The end is already queued.
      return;
    }
    if (group != null) {
      group.leave();
    }
    if (phase != Phase.NONE) {
      connection.send(new Unsubscribe(streamId));
    }
    giveUp(failure);
  }

  private void giveUp(StreamException failure) {
    if (opening != null) {
      leave(failure);
    } else {
      delivery.onFailure(failure);
      end(String.valueOf(failure.getMessage()));
    }
  }

  private void end(String reason) {
    cancelHandover();
    reconnectTimeout.end();
    phase = Phase.NONE;
    wanted = null;
    if (group != null) {
      group.onStreamLost();
      group.end();
    }
    seeks.fail(ClientExceptions.closed("subscription"));
    delivery.onEvent(new StreamEnd(reason));
  }

  /**
   * Closes; a member first leaves its group, and waits for any answer. A socket that is closed
   * while records arrive is reset, and the broker may then miss the last message.
   */
  void leaveAndClose(Runnable whenClosed) {
    Runnable end =
        () -> {
          close();
          whenClosed.run();
        };
    if (group == null || !isOpen()) {
      end.run();
      return;
    }
    isClosed = true;
    unsubscribe();
    connection.request(
        id -> new ListOffsets(id, List.of(), Admin.LATEST),
        LEAVE_TIMEOUT_MS,
        Reply.of(OffsetsListed.class, answer -> loop.execute(end), failure -> loop.execute(end)));
  }

  private void close() {
    isClosed = true;
    leave(ClientExceptions.closed("subscription"));
    lag.close();
    connection.close();
  }
}
