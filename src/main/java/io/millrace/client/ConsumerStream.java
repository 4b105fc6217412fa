package io.millrace.client;

import io.millrace.client.ConsumerSettings.OffsetReset;
import io.millrace.client.PendingRequests.Reply;
import io.millrace.client.StreamState.Phase;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.TableOpened;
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
 * own; they read its {@link StreamState}, and do not know this class.
 *
 * <p>Threading: the loop.
 */
final class ConsumerStream implements Connection.Listener {
  private static final int LEAVE_TIMEOUT_MS = 2_000;

  private final EventLoop loop;
  private final Connection connection;
  private final StreamState state;
  private final int schemaVersion;
  private final ConsumerDelivery delivery;
  private final OpenRetries retries;
  private final SettingValues settings;
  private final ReconnectTimeout reconnectTimeout;
  private final @Nullable GroupMembership group; // Null without a group.id.
  private final ConsumerSeeks seeks;
  private final StreamReceiver receiver;
  private final PausedPartitions pauses;
  private final HandlerWatch watch;
  private final LagProbe lag;

  private boolean isClosed;
  private String clusterId = "";
  private final ConsumerPositions startPositions = new ConsumerPositions();
  private final TableContinuation table = new TableContinuation();
  private final GivenStart givenStart = new GivenStart();
  private boolean established; // The received positions are known.
  private @Nullable MemberHandover handover;
  private @Nullable Completable<Void> opening;

  ConsumerStream(
      SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.settings = settings;
    this.schemaVersion = settings.get(ConsumerSettings.FILTER_SCHEMA_VERSION);
    this.retries = new OpenRetries(JitteredBackoff.ofRetries(settings, random));
    this.connection = new Connection(settings, loop, opener, random, this);
    this.state = new StreamState(connection);
    ConsumerPositions received = new ConsumerPositions();
    this.pauses = new PausedPartitions(state, received);
    this.delivery = new ConsumerDelivery(settings, loop, random, state, pauses, this::onUnreadable);
    this.lag = new LagProbe(loop, state, delivery);
    this.reconnectTimeout =
        new ReconnectTimeout(
            loop,
            settings.get(ConsumerSettings.RECONNECT_TIMEOUT_MS),
            connection,
            this::failSubscription);
    this.seeks =
        new ConsumerSeeks(settings, state, delivery, received, this::onSought, this::reopen);
    this.receiver = new StreamReceiver(settings, connection, delivery, seeks, received);
    this.group =
        settings.get(ConsumerSettings.GROUP_ID).isEmpty()
            ? null
            : new GroupMembership(settings, loop, random, state, delivery, receiver, pauses);
    this.watch =
        new HandlerWatch(
            settings, loop, state, delivery, group, this::subscribe, this::unsubscribe);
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
  boolean hasSubscription() {
    return state.hasSubscription();
  }

  int streamId() {
    return state.streamId();
  }

  boolean isOpen() {
    return state.isOpen();
  }

  boolean isEstablished() {
    return established;
  }

  GivenStart givenStart() {
    return givenStart;
  }

  String startCursor() {
    return startPositions.resumeToken(clusterId);
  }

  String resumeToken(ConsumerPositions positions) {
    return positions.resumeToken(clusterId, table.at(positions));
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
    delivery.delivered().clear();
    boolean canReset = group == null && delivery.handlers().hasTableListener();
    Subscription started = subscription.from(table.begin(start, canReset));
    state.beginSubscription(started);
    opening = whenOpen;
    watch.begin(started);
    delivery.begin(started);
    if (group != null) {
      group.begin();
    } else {
      givenStart.set(start);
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
  }

  private void leave(StreamException cause) {
    watch.end();
    cancelHandover();
    reconnectTimeout.end();
    if (group != null) {
      group.leave();
      group.end();
    }
    closeStream();
    state.endSubscription();
    established = false;
    receiver.rewind();
    receiver.positions().clear();
    delivery.queue().dropEnd();
    Completable<Void> pendingOpen = opening;
    opening = null;
    givenStart.onEnded(cause);
    seeks.fail(cause);
    if (pendingOpen != null) {
      pendingOpen.fail(cause);
    }
  }

  private void open() {
    Subscription subscription = state.subscription();
    Welcome broker = connection.channel().welcome();
    if (subscription == null || broker == null || !connection.isReady()) {
      return;
    }
    boolean hasVersion = schemaVersion > 0 && subscription.isFiltered();
    receiver.onNewStream();
    state.toOpening();
    String token = established && group == null ? resumeToken(receiver.positions()) : null;
    StartFields fields =
        token == null ? table.firstStart(subscription) : StartFields.resuming(subscription, token);
    delivery.credit().onNewStream();
    CreditWindow.Grant credit = handover == null ? delivery.moreCredit() : CreditWindow.Grant.NONE;
    Subscribe message = fields.subscribe(state.streamId(), subscription, settings, credit);
    if (group != null) {
      message = group.join(message, broker);
    }
    if (hasVersion) {
      connection.send(new UseSchemaVersion(state.streamId(), null, schemaVersion));
    }
    connection.send(
        subscription.isFiltered() ? StartFields.filtered(message, subscription) : message);
  }

  /**
   * Opens another stream, which begins after what was delivered. A member gets its partitions
   * again.
   */
  private void reopen() {
    if (state.phase() == Phase.OPEN) {
      receiver.rewind();
      if (group != null) {
        group.leave();
      }
      connection.send(new Unsubscribe(state.streamId()));
      open();
      if (group != null) {
        group.onStreamLost();
      }
    }
  }

  /** Moves the position; completes when what is delivered next is from there. */
  void seek(StartPosition target, Completable<Void> done) {
    if (!state.hasSubscription()) {
      done.fail(new StreamException(ErrorCode.INVALID_REQUEST, "nothing is subscribed to seek in"));
    } else {
      seeks.add(target, done);
    }
  }

  /** Moves a partition to the position that the broker has answered to a seek. */
  private void onSought(Position position) {
    TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
    receiver.begin(position);
    table.onSought(partition);
    delivery.target().onSought(partition);
    if (group != null) {
      group.commits().onSought(partition);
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
    state.toNone();
    if (state.hasSubscription()) {
      reconnectTimeout.begin();
    }
    receiver.onLost();
  }

  @Override
  public List<String> features() {
    return List.of(Features.SPLITS, Features.START_RULE, Features.TABLE_TOKENS);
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
        && (!state.hasSubscription() || (isOpen() && (group == null || group.isSettled())));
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
    if (group == null || !state.hasSubscription()) {
      return;
    }
    GroupMembership member = group;
    MemberHandover begun = new MemberHandover(loop, state, receiver.positions(), member.epoch());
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
    if (state.hasSubscription()) {
      failSubscription(refusal);
    }
  }

  @Override
  public void onMessage(SpecificRecord message) {
    Subscription subscription = state.subscription();
    if (subscription == null || ReplyMessages.streamIdOf(message) != state.streamId()) {
      return;
    }
    if (handover != null) {
      handover.onMessage(message);
      return;
    }
    TableContinuation.Doubt doubt =
        subscription.isTable() ? TableContinuation.doubt(message, receiver.positions()) : null;
    if (doubt != null) {
      resetTable(doubt);
    } else if (message instanceof Subscribed subscribed) {
      onSubscribed(subscribed);
    } else if (message instanceof TableOpened opened) {
      table.add(opened);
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

  private void resetTable(TableContinuation.Doubt doubt) {
    connection.send(new Unsubscribe(state.streamId()));
    state.toNone();
    established = false;
    table.onReset();
    givenStart.set(StartPosition.table());
    delivery.delivered().clear();
    receiver.rewind();
    if (delivery.handlers().hasTableListener()) {
      open();
      delivery.handlers().resetTable();
    } else {
      failSubscription(doubt.error());
    }
  }

  private void onSubscribed(Subscribed subscribed) {
    state.toOpen();
    retries.onOpened();
    subscribed.getPositions().forEach(each -> receiver.onSubscribed(each, established));
    receiver.positions().offsets().keySet().forEach(pauses::onBegun);
    if (!established) {
      startPositions.setAll(receiver.positions());
    }
    established = true;
    if (group == null) {
      givenStart.onBegun();
    }
    Completable<Void> pendingOpen = opening;
    opening = null;
    if (pendingOpen != null) {
      pendingOpen.succeed();
    }
    delivery.topUp();
    seeks.next();
  }

  private void onError(StreamException failure) {
    if (PausedPartitions.isRefusal(failure)) {
      return;
    }
    if (state.phase() != Phase.OPENING) {
      delivery.onFailure(failure);
    } else if (retries.allows(failure)) {
      if (group == null) {
        state.toNone();
      }
      int failed = state.streamId();
      loop.schedule(retries.onRefused(failure), () -> retry(failed));
    } else {
      failSubscription(failure);
    }
  }

  /** The broker may still try to join a member's last stream, which would take its partitions. */
  private void retry(int failed) {
    if (state.phase() != Phase.OPEN && state.streamId() == failed) {
      closeStream();
      open();
    }
  }

  private void closeStream() {
    if (state.phase() != Phase.NONE) {
      connection.send(new Unsubscribe(state.streamId()));
    }
  }

  /**
   * Ends the subscription and drops its chunks, so that no position passes records that only this
   * client cannot read.
   */
  private void onUnreadable(StreamException failure) {
    receiver.rewind();
    if (!state.hasSubscription()) {
      delivery.onFailure(failure); // The end is already queued.
      return;
    }
    if (group != null) {
      group.leave();
    }
    closeStream();
    failSubscription(failure);
  }

  private void failSubscription(StreamException failure) {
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
    state.endSubscription();
    if (group != null) {
      group.onStreamLost();
      group.end();
    }
    givenStart.onEnded(ClientExceptions.closed("subscription"));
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
