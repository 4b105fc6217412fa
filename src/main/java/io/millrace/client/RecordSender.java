package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.LeaderHint;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedBatch;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The background sender of a producer: sends the batches of all partitions, to their leaders where
 * it can. A thread that appends only notes which queue has a batch; one task on the loop then
 * serves all queues that were noted, and flushes what it wrote at once.
 *
 * <p>Threading: the loop, but for {@link #onFull} and {@link #onBegun}.
 */
final class RecordSender implements Connection.Listener {
  /** The most that a produce message adds to its batch, with the name of the topic. */
  private static final int FRAME_OVERHEAD_BYTES = 512;

  /** The interval of passes while partitions wait for their turn and no answer comes. */
  private static final long TURN_CHECK_MS = 10;

  private final EventLoop loop;
  private final Connection connection;
  private final LeaderRoutes routes;
  private final ProducerIds ids;
  private final SendSettings settings;
  private final Runnable onConnected;
  private final Handler<LeaderHint> onLeaderHint;
  private final Handler<String> refreshTopic;
  private final boolean isLingerSet;
  private final Map<String, AdaptiveLinger> lingers = new HashMap<>();
  private final ConcurrentLinkedQueue<AdaptiveLinger> unserved = new ConcurrentLinkedQueue<>();

  private final Map<PartitionQueue, PartitionSender> senders = new LinkedHashMap<>();
  private final ConcurrentLinkedQueue<PartitionQueue> ready = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Due> lingering = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean passScheduled = new AtomicBoolean();
  private volatile boolean timerArmed;
  private final ArrayDeque<PartitionSender> pumps = new ArrayDeque<>();
  private final Set<PartitionSender> blocked = new LinkedHashSet<>();
  private final Set<SendWindow> crowded = new LinkedHashSet<>();
  private boolean hasTimer;
  private boolean hasTurnTimer;
  private int hurries;
  private boolean closed;

  /** A queue, and the time at which its batch has waited for {@code linger.ms}. */
  private record Due(PartitionQueue queue, long nanos) {}

  /**
   * @param onConnected called for each new connection, before batches are sent on it
   * @param onLeaderHint takes the hints that may be followed
   * @param refreshTopic fetches the metadata of a topic again
   */
  RecordSender(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      JitteredBackoff retryBackoff,
      Runnable onConnected,
      Handler<LeaderHint> onLeaderHint,
      Handler<String> refreshTopic) {
    this.loop = loop;
    this.settings = SendSettings.of(settings);
    this.onConnected = onConnected;
    this.onLeaderHint = onLeaderHint;
    this.refreshTopic = refreshTopic;
    this.isLingerSet = ProducerSettings.isLingerSet(settings);
    this.connection = new Connection(settings, loop, opener, random, this);
    this.routes = new LeaderRoutes(settings, loop, opener, random, connection, this);
    this.ids =
        new ProducerIds(
            connection,
            settings.get(ClientSettings.REQUEST_TIMEOUT_MS),
            retryBackoff,
            loop,
            this::pumpAll,
            refusal -> senders().forEach(sender -> sender.failWaiting(refusal)));
  }

  Connection connection() {
    return connection;
  }

  /** A new partition. */
  void add(PartitionSender sender) {
    senders.put(sender.queue(), sender);
  }

  /** All partitions. */
  List<PartitionSender> senders() {
    return List.copyOf(senders.values());
  }

  /**
   * A batch is full or awaited: it may be sent now. Called on the thread that appends, not under a
   * lock.
   */
  void onFull(PartitionQueue queue) {
    ready.add(queue);
    schedulePass();
  }

  /** A batch was begun: it may be sent when it has lingered. Called like {@link #onFull}. */
  void onBegun(PartitionQueue queue, long dueNanos) {
    lingering.add(new Due(queue, dueNanos));
    // Read after the add: a pass that ends now either sees the entry or has said so before.
    if (!timerArmed) {
      schedulePass();
    }
  }

  /** A batch was begun that may leave at once. Called like {@link #onFull}. */
  void onBegun(AdaptiveLinger linger) {
    unserved.add(linger);
    schedulePass();
  }

  /** The rule for a topic's batches; null if {@code linger.ms} is set. */
  @Nullable AdaptiveLinger lingerOf(String topic) {
    return isLingerSet
        ? null
        : lingers.computeIfAbsent(topic, none -> new AdaptiveLinger(loop, this));
  }

  /** Whether a partition has sent a batch since then, for which it has no acknowledgement. */
  boolean hasUnacknowledgedSince(PartitionQueue queue, long nanos) {
    PartitionSender sender = senders.get(queue);
    return sender != null && sender.hasUnacknowledgedSince(nanos);
  }

  private void schedulePass() {
    if (!passScheduled.get() && passScheduled.compareAndSet(false, true)) {
      loop.execute(this::pass);
    }
  }

  private void pass() {
    passScheduled.set(false);
    if (closed) {
      return;
    }
    for (AdaptiveLinger linger = unserved.poll(); linger != null; linger = unserved.poll()) {
      linger.serve();
    }
    serveTurns();
    servePumps();
    serveReady();
    serveLingering();
    connection.flush();
    routes.flush();
  }

  private void serveTurns() {
    if (crowded.isEmpty()) {
      return;
    }
    long now = loop.nanoTime();
    for (SendWindow window : List.copyOf(crowded)) {
      window.serve(now);
      if (!window.hasWaiting()) {
        crowded.remove(window);
      }
    }
    checkTurnsSoon();
  }

  /** Calls {@link PartitionSender#pump} when the window has room for this partition. */
  void awaitTurn(SendWindow window, PartitionSender sender) {
    window.add(sender);
    crowded.add(window);
    checkTurnsSoon();
  }

  private void checkTurnsSoon() {
    if (!hasTurnTimer && !crowded.isEmpty()) {
      hasTurnTimer = true;
      loop.schedule(
          TURN_CHECK_MS,
          () -> {
            hasTurnTimer = false;
            schedulePass();
          });
    }
  }

  private void servePumps() {
    for (PartitionSender sender = pumps.poll(); sender != null; sender = pumps.poll()) {
      sender.pump();
    }
  }

  private void serveReady() {
    for (PartitionQueue queue = ready.poll(); queue != null; queue = ready.poll()) {
      pump(queue);
    }
  }

  private void serveLingering() {
    timerArmed = false;
    long now = loop.nanoTime();
    for (Due due = lingering.peek(); due != null; due = lingering.peek()) {
      long leftNanos = due.nanos() - now;
      if (leftNanos > 0 && !isHurried()) {
        timerArmed = true;
        if (!hasTimer) {
          hasTimer = true;
          long delayMs = TimeUnit.NANOSECONDS.toMillis(leftNanos + 999_999);
          loop.schedule(delayMs, this::onLingered);
        }
        return;
      }
      lingering.poll();
      pump(due.queue());
    }
  }

  private void onLingered() {
    hasTimer = false;
    timerArmed = false;
    schedulePass();
  }

  private void pump(PartitionQueue queue) {
    PartitionSender sender = senders.get(queue);
    if (sender != null) {
      sender.pump();
    }
  }

  private void pumpAll() {
    pumps.clear();
    pumps.addAll(senders.values());
    schedulePass();
  }

  /** Sends every batch without letting it linger, until {@link #endHurry()}. */
  void beginHurry() {
    hurries++;
    pumpAll();
  }

  void endHurry() {
    hurries--;
  }

  /** Whether batches are sent without waiting for {@code linger.ms}, as during a flush. */
  boolean isHurried() {
    return hurries > 0;
  }

  LeaderRoutes routes() {
    return routes;
  }

  /** The largest batch that the broker accepts. */
  static int maxBatchBytes(Connection route) {
    return route.maxFrameBytes() - FRAME_OVERHEAD_BYTES;
  }

  /**
   * Sends a batch; unless acks are 0, {@link PartitionSender#onWritten} or {@link
   * PartitionSender#onFailure} follows.
   *
   * @return the request's id
   */
  long send(Connection route, PartitionSender from, ProduceBatch batch) {
    Reply reply = settings.acks() == Acks.NONE ? null : new BatchReply(route, from, batch);
    return route.produce(
        from.queue().topic(),
        batch.partition(),
        batch.partitionCount(),
        settings.acks().wireValue(),
        batch.bytes(),
        reply);
  }

  /**
   * Completes once the broker has read the batches without acks, which a close would discard, or
   * the connection is lost. It reads in order, so any reply to a later request shows that.
   */
  Future<Void> awaitReceipt() {
    if (settings.acks() != Acks.NONE || senders.isEmpty() || !connection.isReady()) {
      return Future.succeededFuture();
    }
    Promise<Void> read = Promise.promise();
    String topic = senders.keySet().iterator().next().topic();
    connection.request(
        id -> new GetMetadata(id, List.of(topic)),
        Integer.MAX_VALUE,
        Reply.of(MetadataReply.class, reply -> read.complete(), failure -> read.complete()));
    return read.future();
  }

  /**
   * The producer id and epoch to number batches under; null if there is none yet: then {@link
   * PartitionSender#pump} is called once there is.
   */
  @Nullable ProducerIdentity identity() {
    return ids.identity();
  }

  /** Never gives this identity out again. */
  void retire(ProducerIdentity broken) {
    ids.retire(broken);
  }

  /** Calls {@link PartitionSender#pump} at that time, or soon if it has passed. */
  void pumpAt(PartitionSender sender, long nanos) {
    long leftNanos = nanos - loop.nanoTime();
    if (leftNanos <= 0) {
      pumps.add(sender);
      schedulePass();
    } else {
      long delayMs = TimeUnit.NANOSECONDS.toMillis(leftNanos + 999_999);
      loop.schedule(delayMs, () -> pumpAt(sender, loop.nanoTime()));
    }
  }

  /** The metadata of the topic may be out of date, and is to be fetched again. */
  void onTopicInDoubt(String topic) {
    refreshTopic.handle(topic);
  }

  @Override
  public void onReady(Welcome welcome) {
    routes.retainCluster(welcome.getClusterId());
    onConnected.run();
    pumpAll();
  }

  /**
   * Follows a hint. Without acks nothing tells when a change of route keeps the order, and without
   * retries a lost route would fail records.
   */
  @Override
  public void onMessage(SpecificRecord message) {
    if (message instanceof LeaderHint hint
        && settings.acks() != Acks.NONE
        && settings.retries() > 0) {
      onLeaderHint.handle(hint);
    }
  }

  @Override
  public boolean isMovable() {
    return settings.acks() != Acks.NONE;
  }

  @Override
  public void onWritable() {
    List<PartitionSender> waiting = new ArrayList<>(blocked);
    blocked.clear();
    Collections.reverse(waiting);
    waiting.forEach(pumps::addFirst);
    schedulePass();
  }

  /** Pumps a partition when a socket takes data again, before those that have waited less. */
  void awaitWritable(PartitionSender sender) {
    blocked.add(sender);
  }

  /** Fails the batches that are older than {@code delivery.timeout.ms}. */
  void expire() {
    routes.expire();
    new ArrayList<>(senders.values()).forEach(PartitionSender::expire);
  }

  /** Closes the connection; batches that are not done fail. */
  void close(StreamException cause) {
    closed = true;
    ids.close();
    new ArrayList<>(senders.values()).forEach(sender -> sender.abort(cause));
    routes.close();
    connection.close();
  }

  /** The answer to one batch. */
  private final class BatchReply implements Reply {
    private final Connection route;
    private final PartitionSender sender;
    private final ProduceBatch batch;
    private final SendWindow.Slot slot;
    private final boolean wasAlone;

    private BatchReply(Connection route, PartitionSender sender, ProduceBatch batch) {
      this.route = route;
      this.sender = sender;
      this.batch = batch;
      this.wasAlone = route.isIdle();
      this.slot = route.window().onSent(loop.nanoTime());
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      route.roundTrips().add(loop.nanoTime() - slot.sentNanos, wasAlone);
      leaveWindow();
      if (answer instanceof ProducedBatch produced) {
        sender.onWritten(batch, produced.getBaseOffset(), produced.getLogAppendTimeMs());
      } else if (answer instanceof Produced produced && !produced.getResults().isEmpty()) {
        ProducedRange range = produced.getResults().get(0);
        sender.onWritten(batch, range.getBaseOffset(), range.getLogAppendTimeMs());
      } else {
        sender.onFailure(
            batch, new StreamException(ErrorCode.UNKNOWN_OUTCOME, "an answer says nothing"));
      }
    }

    @Override
    public void onFailure(StreamException failure) {
      leaveWindow();
      sender.onFailure(batch, failure);
    }

    private void leaveWindow() {
      route.window().onOutcome(slot, route.roundTrips().isLate(loop.nanoTime() - slot.sentNanos));
    }
  }
}
