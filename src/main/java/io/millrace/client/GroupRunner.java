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
 * on the handler's threads, and limits what waits for them. A turn takes all that has arrived and
 * ends with the first call that returns after a tick, so quick handlers cost few changes of thread.
 *
 * <p>Threading: the loop; only the turns run on the executor.
 */
final class GroupRunner implements RecordTarget {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.GROUP_WORKER);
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
  private final ConsumerDelivery delivery;
  private final Committer committer;
  private final Executor threads;
  private final GroupHandling handling;
  private final JitteredBackoff backoff;
  private final long windowBytes;
  private final Map<TopicPartition, WorkerPartition> partitions = new LinkedHashMap<>();
  private final Set<WorkerPartition> ready = new LinkedHashSet<>();
  private final Map<WorkerPartition, Turn> running = new HashMap<>();
  private final Set<WorkerPartition> paused = new HashSet<>();

  /** The children in split topics whose turn waits for an ancestor's records. */
  private final Set<WorkerPartition> blocked = new LinkedHashSet<>();

  private final Promise<Void> ended = Promise.promise();
  private final AtomicInteger holds = new AtomicInteger();
  private EventLoop.Timer tick = () -> {};
  private @Nullable StreamException lastFailure;
  private @Nullable Throwable fatal;
  private long activeBytes;
  private long pausedBytes;
  private long busyNanos;
  private boolean isFull;
  private boolean awaitsPartitions;
  private boolean isClosing;
  private volatile boolean isStopping;
  private volatile boolean isPaused;
  private boolean isOutOfPatience;

  /** A runner for a stream; {@link #start} or {@link #attach} follows. */
  GroupRunner(
      SettingValues settings,
      EventLoop loop,
      ConsumerStream stream,
      RandomGenerator random,
      Executor threads,
      GroupHandling handling,
      Committer committer) {
    this.settings = settings;
    this.loop = loop;
    this.stream = stream;
    this.delivery = stream.delivery();
    this.committer = committer;
    this.threads = threads;
    this.handling = handling;
    this.windowBytes = settings.get(ConsumerSettings.FETCH_MAX_BYTES);
    this.backoff = JitteredBackoff.ofHandlers(settings, random);
    this.busyNanos = loop.nanoTime();
  }

  /** Connects; completes when the worker has joined its group. */
  Future<Void> start(Subscription subscription) {
    attach();
    stream.connection().start();
    return Future.<Void>future(joined -> stream.subscribe(subscription, joined))
        .onFailure(this::fail);
  }

  /** Becomes the stream's target, also for the partitions that it has. */
  void attach() {
    delivery.target(this);
    delivery.handlers().divert(this::onEvent);
    committer.attach(commitIntervalMs(), this::onCommit, this::scheduleAll, this::fail);
    tick = loop.repeat(TICK_MS, this::onTick);
    Set<TopicPartition> assigned = delivery.delivered().offsets().keySet();
    if (!assigned.isEmpty()) {
      onAssigned(assigned);
    }
    delivery.resume();
  }

  @Override
  public void offer(RecordChunk chunk) {
    if (delivery.mayDeliver()) {
      chunk.requireCodecs();
      delivery.passWhole(chunk);
      onEvent(chunk.topicPartition(), chunk);
    }
  }

  @Override
  public CreditWindow.Grant moreCredit() {
    return isFull ? CreditWindow.Grant.NONE : delivery.credit().next(Long.MAX_VALUE);
  }

  @Override
  public void onSought(TopicPartition name) {
    partition(name).onSought(place(name));
  }

  @Override
  public long dropWaiting(TopicPartition name) {
    return partition(name).dropArrived(); // The next tick counts the bytes again.
  }

  private ConsumerPositions.Place place(TopicPartition name) {
    return Objects.requireNonNull(delivery.delivered().place(name));
  }

  @Override
  public void pause(boolean isOn) {
    isPaused = isOn;
    if (!isOn) {
      scheduleAll();
    }
  }

  @Override
  public Runnable hold() {
    holds.incrementAndGet();
    return () -> {
      holds.decrementAndGet();
      scheduleAll();
    };
  }

  /** Begins the turns that can begin. Any thread. */
  private void scheduleAll() {
    loop.execute(() -> List.copyOf(partitions.values()).forEach(this::schedule));
  }

  private boolean mayCall() {
    return !isStopping && !isPaused && holds.get() == 0 && committer.hasRoom();
  }

  /**
   * Waits for running calls, commits them, and closes the stream. Any thread.
   *
   * @param isByOwner true if the consumer's verticle or Vert.x instance is closing
   */
  Future<Void> close(boolean isByOwner) {
    int patienceMs =
        isByOwner ? ClientOwner.GRACE_MS : settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS);
    stop();
    delivery.submit(
        () -> {
          EventLoop.Timer limit = loop.schedule(patienceMs, () -> isOutOfPatience = true);
          ended().onComplete(done -> limit.cancel());
        });
    return ended();
  }

  /** Lets no further handler call begin, and ends the worker. Any thread. */
  void stop() {
    isStopping = true;
    loop.execute(
        () -> {
          stream.watch().close();
          settle();
        });
  }

  /** Completes when the connection is closed; fails unless {@link #stop} was the cause. */
  Future<Void> ended() {
    return ended.future();
  }

  private int commitIntervalMs() {
    return settings.given().containsKey(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS.name())
        ? settings.get(ConsumerSettings.AUTO_COMMIT_INTERVAL_MS)
        : COMMIT_INTERVAL_MS;
  }

  ClientMetrics metrics() {
    return stream.lag().metrics();
  }

  private WorkerPartition partition(TopicPartition name) {
    return partitions.computeIfAbsent(name, WorkerPartition::new);
  }

  @Override
  public CommittedOffset finishedOffset(TopicPartition name, ConsumerPositions.Place delivered) {
    return partition(name).finishedOffset(delivered);
  }

  @Override
  public void onAssigned(Set<TopicPartition> names) {
    Map<TopicPartition, Long> positions = delivery.delivered().offsets();
    positions.keySet().retainAll(names);
    LOG.info("Assigned: {}", positions);
    awaitsPartitions = false;
    if (loop.callbacks().isOffLoop()) {
      // The application's listener is told next, and the release waits in line behind it.
      Runnable release = hold();
      loop.execute(() -> loop.callbacks().inOrder(release));
    }
    for (TopicPartition name : names) {
      partition(name).onAssigned(place(name));
      committer.onAssigned(name, partition(name));
    }
    // The group may have no offset yet, and its next member would then begin at a later end.
    committer.proceed(names);
    settle();
  }

  @Override
  public void whenIdle(Set<TopicPartition> names, Runnable task) {
    LOG.info("Revoked: {}", names);
    List<Future<Void>> released = names.stream().map(name -> partition(name).toRevoked()).toList();
    settle();
    Future.all(released).onComplete(done -> loop.execute(task));
  }

  @Override
  public void drop(Set<TopicPartition> names) {
    awaitsPartitions |= names.stream().anyMatch(name -> partition(name).isAssigned());
    names.forEach(name -> partition(name).toLost());
    committer.drop(names);
  }

  private void onEvent(ConsumerEvent event) {
    if (event instanceof ConsumerGap gap) {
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
    schedule(partition);
  }

  /**
   * Puts a partition at the end of the line if it has work, and begins turns on the free threads.
   */
  private void schedule(WorkerPartition offered) {
    if (offered.isReady()) {
      ready.add(offered);
    }
    while (mayCall() && running.size() < handling.concurrency() && !ready.isEmpty()) {
      WorkerPartition next = ready.iterator().next();
      ready.remove(next);
      if (next.isReady() && awaitsAncestor(next)) {
        blocked.add(next);
      } else if (next.isReady()) {
        Turn turn = next.beginTurn(handling, stream.connection().metrics(), loop.nanoTime());
        running.put(next, turn);
        threads.execute(() -> run(next, turn));
      }
    }
  }

  private boolean awaitsAncestor(WorkerPartition child) {
    return delivery.ancestry().waits(child.name, this::unfinishedOffset);
  }

  private long unfinishedOffset(TopicPartition name) {
    WorkerPartition partition = partitions.get(name);
    return partition == null ? SplitAncestry.NO_RECORD : partition.unfinishedOffset();
  }

  private void unblock() {
    if (!blocked.isEmpty()) {
      List<WorkerPartition> free =
          blocked.stream().filter(child -> !awaitsAncestor(child)).toList();
      free.forEach(blocked::remove);
      free.forEach(this::schedule);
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
      call = Callbacks.outcome(turn.backlog::callNext);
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
            schedule(partition);
          });
    }
    unblock();
    schedule(partition);
    if (isStopping || partition.isLeaving()) {
      settle();
    } else {
      committer.proceed(Set.of());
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
    boolean wasFull = isFull;
    isFull = activeBytes >= windowBytes || pausedBytes >= PAUSED_WINDOWS * windowBytes;
    if (wasFull && !isFull) {
      delivery.proceed();
    }
  }

  /**
   * Pauses the partitions whose handlers fail or are slow, and their blocked children, so that
   * their records leave room for those of the others.
   */
  private void updatePauses() {
    Set<TopicPartition> names = new HashSet<>();
    activeBytes = 0;
    pausedBytes = 0;
    partitions.forEach(
        (name, partition) -> {
          Turn turn = running.get(partition);
          boolean isSlow = turn != null && msSince(turn.begunNanos) >= TICK_MS;
          boolean isLarge = partition.sizeBytes() > windowBytes / 8;
          if (partition.isInBackoff()
              || blocked.contains(partition)
              || (isLarge && (isSlow || paused.contains(partition)))) {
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

  @Override
  public long busyMs() {
    return running.values().stream().mapToLong(turn -> msSince(turn.begunNanos)).max().orElse(0);
  }

  private boolean isOverdue(Turn turn) {
    return msSince(turn.begunNanos) >= settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS);
  }

  private void onTick() {
    running.values().stream()
        .filter(turn -> msSince(turn.begunNanos) >= TICK_MS)
        .forEach(turn -> turn.mayContinue = false);
    unblock();
    updatePauses();
    settle();
  }

  /** Commits and releases revoked partitions, and ends a worker that has stopped. */
  private void settle() {
    if (isClosing) {
      return;
    }
    Set<TopicPartition> due = new LinkedHashSet<>();
    partitions.forEach(
        (name, partition) -> {
          if (partition.isLeaving() && committer.isCommitted(Set.of(name))) {
            partition.toLost();
          } else if (partition.isLeaving() || (isStopping && partition.isAssigned())) {
            due.add(name);
          }
        });
    committer.proceed(due);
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
        committer.isCommitted(due)
            && !(committer.outlastsLoss()
                && awaitsPartitions
                && partitions.values().stream().anyMatch(WorkerPartition::isAhead));
    if (isCommitted
        || !stream.hasSubscription()
        || msSince(busyNanos) >= settings.get(ClientSettings.REQUEST_TIMEOUT_MS)) {
      end(isCommitted);
    }
  }

  private void onCommit(
      Map<TopicPartition, CommittedOffset> committed, @Nullable Throwable failure) {
    if (failure == null) {
      committed.forEach((name, offset) -> partition(name).onCommitted(offset.offset()));
      loop.execute(this::settle);
    } else {
      stream.connection().metrics().errors.incrementAndGet();
      LOG.warn("A commit has failed: {}", failure.getMessage());
    }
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
    } else {
      stream.watch().rejoin();
    }
    lastFailure = null;
  }

  private void fail(Throwable cause) {
    if (!isStopping) {
      LOG.error("A worker ends: {}", ClientExceptions.reason(cause));
      fatal = cause;
      stop();
    }
  }

  private void end(boolean isCommitted) {
    if (!isCommitted) {
      LOG.warn(
          "The worker could not commit before its end, so its last records will be handled again");
    }
    isClosing = true;
    tick.cancel();
    partitions.values().forEach(WorkerPartition::toLost);
    Runnable leave = () -> stream.leaveAndClose(() -> ended.complete(null, fatal));
    committer.close().onComplete(closed -> loop.execute(() -> stream.afterMove(leave)));
  }
}
