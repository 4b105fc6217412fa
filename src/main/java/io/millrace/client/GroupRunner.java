package io.millrace.client;

import io.millrace.client.WorkerPartition.Turn;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of a {@link GroupWorker} and of {@link Consumer#process}: it gives its partitions turns
 * on the handler's threads, limits what waits for them, and commits. A turn takes all that has
 * arrived and ends with the first call that returns after a tick, so quick handlers cost few
 * changes of thread.
 *
 * <p>Threading: the loop; only the turns run on the executor.
 */
final class GroupRunner implements RebalanceListener, OffsetCommitter.Processed {
  private static final Logger LOG = LoggerFactory.getLogger(GroupWorker.class);
  private static final int TICK_MS = 100;
  private static final int COMMIT_INTERVAL_MS = 1_000;

  /** The records of paused partitions may take this multiple of {@code fetch.max.bytes}. */
  private static final int PAUSED_WINDOWS = 4;

  /** The errors after which the worker joins its group again. */
  private static final Set<ErrorCode> EXPULSIONS =
      Set.of(ErrorCode.MEMBER_TOO_SLOW, ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID);

  private final SettingValues settings;
  private final EventLoop loop;
  private final ConsumerStream stream;
  private final GroupMembership group;
  private final boolean commits;
  private final int commitIntervalMs;
  private final Executor threads;
  private final GroupHandling handling;
  private final JitteredBackoff backoff;
  private final long windowBytes;
  private final Map<TopicPartition, WorkerPartition> partitions = new LinkedHashMap<>();
  private final Set<WorkerPartition> ready = new LinkedHashSet<>();
  private final Map<WorkerPartition, Turn> running = new HashMap<>();
  private final Set<WorkerPartition> paused = new HashSet<>();
  private final Promise<Void> ended = Promise.promise();
  private final AtomicInteger holds = new AtomicInteger();
  private EventLoop.Timer tick = () -> {};
  private @Nullable StreamException lastFailure;
  private @Nullable Throwable fatal;
  private long activeBytes;
  private long pausedBytes;
  private long commitDueNanos;
  private long busyNanos;
  private boolean isCommitting;
  private boolean awaitsPartitions;
  private boolean isClosing;
  private volatile boolean isStopping;
  private volatile boolean isPaused;
  private boolean isOutOfPatience;
  private @Nullable Subscription subscription; // To join with again.

  GroupRunner(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      Subscription subscription,
      Executor threads,
      GroupHandling handling) {
    this(
        settings,
        loop,
        new ConsumerStream(settings, loop, opener, random),
        random,
        threads,
        handling);
    this.subscription = subscription;
  }

  /** A runner for the stream of a {@link Consumer}; {@link #attach} follows. */
  GroupRunner(
      SettingValues settings,
      EventLoop loop,
      ConsumerStream stream,
      RandomGenerator random,
      Executor threads,
      GroupHandling handling) {
    this.settings = settings;
    this.loop = loop;
    this.stream = stream;
    this.group = Objects.requireNonNull(stream.group());
    this.commits = settings.get(ConsumerSettings.ENABLE_AUTO_COMMIT);
    this.commitIntervalMs =
        settings.given().containsKey(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS.name())
            ? settings.get(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS)
            : COMMIT_INTERVAL_MS;
    this.threads = threads;
    this.handling = handling;
    this.windowBytes = settings.get(ConsumerSettings.FETCH_MAX_BYTES);
    this.backoff =
        new JitteredBackoff(
            settings.get(ConsumerSettings.HANDLER_BACKOFF_MS),
            settings.get(ConsumerSettings.HANDLER_BACKOFF_MAX_MS),
            random);
    this.commitDueNanos = loop.nanoTime();
    this.busyNanos = commitDueNanos;
  }

  /** Connects; completes when the worker has joined its group. */
  Future<Void> start() {
    Subscription first = Objects.requireNonNull(subscription);
    attach();
    stream.connection().start();
    return subscribe(first).onFailure(this::fail);
  }

  /** Takes over the stream's records and commits, and any subscription that it has. */
  void attach() {
    subscription = stream.subscription();
    stream.delivery().handlers().divert(this::onEvent);
    group.runner(this);
    group.offsets().handOver(this);
    stream.lag().processed(this);
    tick = loop.repeat(TICK_MS, this::onTick);
    Map<TopicPartition, Long> assigned = stream.delivery().delivered().offsets();
    if (!assigned.isEmpty()) {
      onAssigned(assigned);
    }
    stream.delivery().resume();
  }

  /** Joins the group, in place of any subscription before. */
  Future<Void> subscribe(Subscription wanted) {
    unsubscribe();
    lastFailure = null;
    Promise<Void> joined = Promise.promise();
    stream.subscribe(wanted, joined);
    return joined.future().onSuccess(done -> subscription = wanted);
  }

  void unsubscribe() {
    subscription = null;
    if (stream.isWanted()) {
      leaveGroup();
    }
  }

  private void leaveGroup() {
    if (stream.isOpen()) {
      commit(uncommitted());
    }
    stream.unsubscribe();
    onLost(partitions.keySet());
  }

  /** Drops what waits for the partitions that a seek has moved. */
  void onSought(StartPosition target) {
    partitions.forEach(
        (name, partition) -> {
          ConsumerPositions.Place start = stream.delivery().delivered().place(name);
          if (start != null
              && (!(target instanceof StartPosition.Offsets given)
                  || given.offsets().containsKey(name))) {
            partition.onSought(start);
          }
        });
  }

  /** Lets no further handler call begin, or lets them begin again. Any thread. */
  void pause(boolean isOn) {
    isPaused = isOn;
    if (!isOn) {
      offerAll();
    }
  }

  /** Lets no further handler call begin until the returned task has run. Any thread. */
  Runnable hold() {
    holds.incrementAndGet();
    return () -> {
      holds.decrementAndGet();
      offerAll();
    };
  }

  private void offerAll() {
    loop.execute(() -> List.copyOf(partitions.values()).forEach(this::offer));
  }

  private boolean mayCall() {
    return !isStopping && !isPaused && holds.get() == 0;
  }

  /** Makes a runner that is stopping give up on the calls that still run after this time. */
  void giveUpAfter(long timeoutMs) {
    EventLoop.Timer limit = loop.schedule(timeoutMs, () -> isOutOfPatience = true);
    ended().onComplete(done -> limit.cancel());
  }

  /** Lets no further handler call begin, and ends the worker. Any thread. */
  void stop() {
    isStopping = true;
    loop.execute(this::settle);
  }

  /** Completes when the connection is closed; fails unless {@link #stop} was the cause. */
  Future<Void> ended() {
    return ended.future();
  }

  ClientMetrics metrics() {
    return stream.lag().metrics();
  }

  private WorkerPartition partition(TopicPartition name) {
    return partitions.computeIfAbsent(name, unknown -> new WorkerPartition());
  }

  @Override
  public long position(TopicPartition name, ConsumerPositions.Place delivered) {
    return partition(name).advance(delivered).offset();
  }

  @Override
  public void onAssigned(Map<TopicPartition, Long> positions) {
    LOG.info("Assigned: {}", positions);
    awaitsPartitions = false;
    if (loop.callbacks().isOffLoop()) {
      // The application's listener is told next, and the release waits in line behind it.
      Runnable release = hold();
      loop.execute(() -> loop.callbacks().inOrder(release));
    }
    for (TopicPartition name : positions.keySet()) {
      partition(name).onAssigned(Objects.requireNonNull(stream.delivery().delivered().place(name)));
    }
    commitDueNanos = loop.nanoTime();
    settle();
  }

  @Override
  public Future<Void> onRevoked(Set<TopicPartition> names) {
    LOG.info("Revoked: {}", names);
    List<Future<Void>> released = names.stream().map(name -> partition(name).toRevoked()).toList();
    settle();
    return Future.all(released).mapEmpty();
  }

  @Override
  public void onLost(Set<TopicPartition> names) {
    awaitsPartitions = true;
    names.forEach(name -> partition(name).toLost());
  }

  private void onEvent(ConsumerEvent event) {
    if (event instanceof RecordChunk chunk) {
      onEvent(chunk.topicPartition(), chunk);
    } else if (event instanceof ConsumerGap gap) {
      onEvent(gap.topicPartition(), gap);
    } else if (event instanceof StreamFailure failure) {
      onFailure(failure.cause());
    } else {
      onEnd();
    }
  }

  private void onEvent(TopicPartition name, ConsumerEvent event) {
    WorkerPartition partition = partition(name);
    long beforeBytes = partition.sizeBytes();
    partition.add(event);
    account(partition, partition.sizeBytes() - beforeBytes);
    offer(partition);
  }

  /**
   * Puts a partition at the end of the line if it has work, and begins turns on the free threads.
   */
  private void offer(WorkerPartition offered) {
    if (offered.isReady()) {
      ready.add(offered);
    }
    while (mayCall() && running.size() < handling.concurrency() && !ready.isEmpty()) {
      WorkerPartition next = ready.iterator().next();
      ready.remove(next);
      if (next.isReady()) {
        Turn turn = next.beginTurn(handling, stream.connection().metrics(), loop.nanoTime());
        running.put(next, turn);
        threads.execute(() -> run(next, turn));
      }
    }
  }

  private void run(WorkerPartition partition, Turn turn) {
    turn.thread = Thread.currentThread();
    long startNanos = loop.nanoTime();
    Future<Boolean> call = Future.succeededFuture(true);
    while (isSuccess(call) && mayCall() && turn.mayContinue) {
      if (loop.nanoTime() - startNanos >= EventLoop.SLICE_NANOS) {
        threads.execute(() -> run(partition, turn)); // The thread may be a verticle's.
        return;
      }
      call = GroupHandling.outcome(turn.backlog::callNext);
      if (!call.isComplete()) {
        call.onComplete(
            done -> {
              if (isSuccess(done)) {
                run(partition, turn);
              } else {
                endTurn(partition, turn, done.cause());
              }
            });
        return;
      }
    }
    endTurn(partition, turn, call.cause());
  }

  private static boolean isSuccess(AsyncResult<Boolean> call) {
    return call.succeeded() && call.result();
  }

  private void endTurn(WorkerPartition partition, Turn turn, @Nullable Throwable unreadable) {
    if (unreadable != null) {
      loop.execute(() -> fail(unreadable));
    }
    if (!ended.future().isComplete()) {
      loop.execute(() -> onTurnEnded(partition, turn));
    }
  }

  private void onTurnEnded(WorkerPartition partition, Turn turn) {
    running.remove(partition);
    long beforeBytes = partition.sizeBytes();
    partition.endTurn(turn);
    account(partition, partition.sizeBytes() - beforeBytes);
    if (partition.isInBackoff()) {
      loop.schedule(
          backoff.delayMs(turn.backlog.failures()),
          () -> {
            partition.endBackoff(turn);
            offer(partition);
          });
    }
    offer(partition);
    if (isStopping || partition.isLeaving()) {
      settle();
    }
  }

  private void account(WorkerPartition partition, long moreBytes) {
    if (paused.contains(partition)) {
      pausedBytes += moreBytes;
    } else {
      activeBytes += moreBytes;
    }
    throttle();
  }

  private void throttle() {
    stream
        .delivery()
        .throttle(activeBytes >= windowBytes || pausedBytes >= PAUSED_WINDOWS * windowBytes);
  }

  /**
   * Pauses the partitions whose handlers fail or are slow, so that their records leave room for
   * those of the others.
   */
  private void updatePauses() {
    Set<TopicPartition> names = new HashSet<>();
    activeBytes = 0;
    pausedBytes = 0;
    partitions.forEach(
        (name, partition) -> {
          Turn turn = running.get(partition);
          boolean isSlow = turn != null && msSince(turn.begunNanos) >= TICK_MS;
          boolean isFull = partition.sizeBytes() > windowBytes / 8;
          if (partition.isInBackoff() || (isFull && (isSlow || paused.contains(partition)))) {
            paused.add(partition);
            names.add(name);
            pausedBytes += partition.sizeBytes();
          } else {
            paused.remove(partition);
            activeBytes += partition.sizeBytes();
          }
        });
    stream.pauses().set(names);
    throttle();
  }

  private long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - nanos);
  }

  private boolean isOverdue(Turn turn) {
    return msSince(turn.begunNanos) >= settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS);
  }

  private void onTick() {
    running.values().stream()
        .filter(turn -> msSince(turn.begunNanos) >= TICK_MS)
        .forEach(turn -> turn.mayContinue = false);
    updatePauses();
    boolean hangs = running.values().stream().anyMatch(this::isOverdue);
    if (!isStopping && hangs && stream.isOpen()) {
      LOG.error(
          "A handler has run for max.poll.interval.ms. The worker leaves its group until the handler returns, and other members handle its records again.");
      stream.connection().metrics().errors.incrementAndGet();
      leaveGroup();
    } else if (!isStopping && !hangs && !stream.isWanted() && subscription != null) {
      subscribe(subscription).onFailure(this::fail);
    }
    settle();
  }

  /** Commits if that is due, releases revoked partitions, and ends a worker that has stopped. */
  private void settle() {
    if (isClosing) {
      return;
    }
    Map<TopicPartition, CommittedOffset> offsets = uncommitted();
    boolean isDue = isStopping || loop.nanoTime() - commitDueNanos >= 0;
    for (Map.Entry<TopicPartition, WorkerPartition> each : partitions.entrySet()) {
      if (each.getValue().isLeaving() && offsets.containsKey(each.getKey())) {
        isDue = true;
      } else if (each.getValue().isLeaving()) {
        each.getValue().toLost();
      }
    }
    if (isDue && !isCommitting && !offsets.isEmpty() && stream.isOpen()) {
      commit(offsets);
    }
    // A handler in System.exit waits for the shutdown hook, which waits for this worker.
    if (!isStopping
        || !running.values().stream()
            .allMatch(
                turn ->
                    isOutOfPatience
                        || isOverdue(turn)
                        || BlockingCalls.isEndingTheProcess(turn.thread))) {
      busyNanos = loop.nanoTime();
      return;
    }
    boolean isCommitted =
        offsets.isEmpty()
            && !(commits
                && awaitsPartitions
                && partitions.values().stream().anyMatch(WorkerPartition::isAhead));
    if (isCommitted
        || !stream.isWanted()
        || msSince(busyNanos) >= settings.get(ClientSettings.REQUEST_TIMEOUT_MS)) {
      close(isCommitted);
    }
  }

  private Map<TopicPartition, CommittedOffset> uncommitted() {
    Map<TopicPartition, CommittedOffset> offsets = new LinkedHashMap<>();
    partitions.forEach(
        (name, partition) -> {
          ConsumerPositions.Place delivered = stream.delivery().delivered().place(name);
          if (partition.isAssigned() && delivered != null) {
            CommittedOffset handled = partition.advance(delivered);
            if (commits && partition.needsCommit()) {
              offsets.put(name, handled);
            }
          }
        });
    return offsets;
  }

  private void commit(Map<TopicPartition, CommittedOffset> offsets) {
    isCommitting = true;
    commitDueNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(commitIntervalMs);
    group
        .offsets()
        .commit(offsets)
        .onComplete(
            committed -> {
              isCommitting = false;
              committed.forEach((name, offset) -> partition(name).onCommitted(offset.offset()));
              loop.execute(this::settle);
            },
            failure -> {
              isCommitting = false;
              stream.connection().metrics().errors.incrementAndGet();
              LOG.warn("A commit has failed: {}", failure.getMessage());
            });
  }

  private void onFailure(StreamException failure) {
    lastFailure = failure;
    LOG.warn("A worker met an error: {}", failure.getMessage());
    if (!failure.retriable() && !EXPULSIONS.contains(failure.code())) {
      // The broker has given up a partition, unless the client is about to replace the connection.
      int streamId = stream.streamId();
      loop.execute(
          () -> {
            if (stream.isOpen() && stream.streamId() == streamId) {
              fail(failure);
            }
          });
    }
  }

  private void onEnd() {
    if (lastFailure == null || !EXPULSIONS.contains(lastFailure.code())) {
      fail(lastFailure == null ? ClientExceptions.closed("subscription") : lastFailure);
    }
  }

  private void fail(Throwable cause) {
    if (!isStopping) {
      LOG.error("A worker ends: {}", ClientExceptions.reason(cause));
      fatal = cause;
      stop();
    }
  }

  private void close(boolean isCommitted) {
    if (!isCommitted) {
      LOG.warn(
          "The worker could not commit before its end, so its last records will be handled again");
    }
    isClosing = true;
    tick.cancel();
    partitions.values().forEach(WorkerPartition::toLost);
    loop.execute(
        () -> stream.afterMove(() -> stream.leaveAndClose(() -> ended.complete(null, fatal))));
  }
}
