package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Consumer} for code that may block: {@link #poll} returns the records that have arrived,
 * or waits for some. Records are prefetched, up to {@code fetch.max.bytes}.
 *
 * <p>Threading: one thread polls, seeks and closes; {@link #wakeup()} may be called from any. Never
 * on the consumer's own event loop.
 */
public final class BlockingConsumer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BlockingConsumer.class);

  private final Consumer consumer;
  private final @Nullable Vertx owned;
  private final int maxPollRecords;
  private final PollQueue<ConsumerRecord> queue;
  private final PollBuffer buffer;
  private volatile java.util.function.@Nullable Consumer<ConsumerGap> gapListener;

  // The polling thread's.
  private final Map<TopicPartition, Long> positions = new HashMap<>();

  /** The partitions whose positions have changed since the last poll began. */
  private final List<TopicPartition> movedSincePoll = new ArrayList<>();

  private RebalanceListener listener = new RebalanceListener() {};
  private final PolledProgress progress = new PolledProgress();
  private final AsyncCommits asyncCommits;
  private @Nullable GroupPositions member; // When it got the last of its partitions.
  private final Map<TopicPartition, Long> forTransactions = new HashMap<>();
  private final Set<TopicPartition> paused = new HashSet<>();
  private int generation; // Of the positions; see WaitingCommits.
  private boolean isTable;

  /** True if a commit has passed the offsets from which a new connection delivers. */
  private volatile boolean isBehindCommit;

  private BlockingConsumer(Consumer consumer, @Nullable Vertx owned) {
    this.consumer = consumer;
    this.asyncCommits = new AsyncCommits(consumer.loop());
    this.owned = owned;
    this.maxPollRecords = consumer.settings().get(ConsumerSettings.MAX_POLL_RECORDS);
    this.queue =
        new PollQueue<>(
            ConsumerRecord::sizeBytes, consumer.settings().get(ConsumerSettings.MAX_POLL_BYTES));
    this.buffer =
        new PollBuffer(queue, progress, consumer.settings(), consumer.loop(), consumer.stream());
    consumer.callbacks().moveToLoop();
    consumer.run(() -> consumer.stream().delivery().handlers().buffer(this::onGap));
    consumer.exceptionHandler(queue::fail);
    consumer.waitThroughRestarts();
    consumer.endHandler(nothing -> queue.end());
    if (consumer.isInGroup()) {
      consumer.rebalanceListener(new Rebalancing());
    }
    consumer.deliverTo(buffer);
  }

  private void onGap(ConsumerGap gap) {
    java.util.function.Consumer<ConsumerGap> told = gapListener;
    if (told != null) {
      queue.call(() -> told.accept(gap));
    }
  }

  /**
   * A consumer with an event loop of its own.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public static BlockingConsumer open(Map<String, String> settings) {
    return BlockingCalls.withOwnLoop(
        vertx -> new BlockingConsumer(Consumer.create(vertx, settings), vertx));
  }

  /** Wraps a reactive consumer that was just created; closing the wrapper closes it too. */
  public static BlockingConsumer of(Consumer consumer) {
    return new BlockingConsumer(consumer, null);
  }

  /**
   * Subscribes, in place of any subscription before, and waits until {@link Consumer#subscribe} is
   * complete.
   *
   * @throws StreamException for instance UNKNOWN_TOPIC_OR_PARTITION
   */
  public void subscribe(Subscription subscription) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    awaitAsyncCommits();
    BlockingCalls.await(consumer.unsubscribe());
    positions.clear();
    forTransactions.clear();
    progress.clear();
    queue.clearCallbacks();
    queue.reopen();
    buffer.discard(partition -> true);
    resume(paused());
    isBehindCommit = false;
    isTable = subscription.isTable();
    if (!consumer.isInGroup() && subscription.start() instanceof StartPosition.Offsets given) {
      positions.putAll(given.offsets()); // They remain if the wait fails or is interrupted.
    }
    // Asked for where nothing has been delivered yet: on the loop, as soon as it is open.
    Map<TopicPartition, Long> begun =
        awaitOnLoop(() -> consumer.subscribe(subscription).compose(opened -> consumer.positions()));
    positions.clear();
    moveTo(begun);
  }

  /** Makes a call on the loop, so that its stages run there even if the broker answers at once. */
  private <T> T awaitOnLoop(Supplier<Future<T>> call) throws InterruptedException {
    Promise<T> done = Promise.promise();
    consumer.run(Callbacks.orFailing(done, () -> call.get().onComplete(done)));
    return BlockingCalls.await(done.future());
  }

  /**
   * Returns the records that have arrived, {@code max.poll.records} at most, each once; waits for
   * the first. In a group, a poll also confirms that the records of the polls before are processed:
   * they may be committed, and their partitions released.
   *
   * @return empty if none came in time, or after {@link #wakeup()}
   * @throws StreamException if the subscription reported an error; CLOSED when it has ended and all
   *     its records were returned
   */
  public List<ConsumerRecord> poll(Duration patience) throws InterruptedException {
    return poll(patience, maxPollRecords);
  }

  /** As {@link #poll(Duration)}, but with at most {@code maxRecords} records, 1 or more. */
  public List<ConsumerRecord> poll(Duration patience, int maxRecords) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    if (isBehindCommit) {
      continueFromCommit();
    }
    progress.onPoll(positions, movedSincePoll);
    movedSincePoll.clear();
    List<ConsumerRecord> polled;
    try {
      polled = queue.poll(patience.toNanos(), Math.min(maxRecords, maxPollRecords));
    } finally {
      progress.onPolled();
    }
    if (!polled.isEmpty()) {
      buffer.onPolled();
    }
    if (!forTransactions.isEmpty()) {
      polled = polled.stream().filter(record -> !isInTransaction(record)).toList();
    }
    notePositions(polled);
    consumer.stream().connection().metrics().handled.addAndGet(polled.size());
    return polled;
  }

  /** Only the last record of each series from one partition moves a position. */
  private void notePositions(List<ConsumerRecord> polled) {
    for (int at = 0; at < polled.size(); at++) {
      ConsumerRecord record = polled.get(at);
      ConsumerRecord next = at + 1 < polled.size() ? polled.get(at + 1) : null;
      if (next == null
          || next.partition() != record.partition()
          || !next.topic().equals(record.topic())) {
        TopicPartition partition = TopicPartition.of(record.topic(), record.partition());
        positions.put(partition, record.offset() + 1);
        movedSincePoll.add(partition);
      }
    }
  }

  /** Sets some positions. The next poll confirms all, since others may change with them. */
  private void moveTo(Map<TopicPartition, Long> offsets) {
    positions.putAll(offsets);
    movedSincePoll.clear();
    movedSincePoll.addAll(positions.keySet());
  }

  /**
   * Connects again, which drops the records that came a second time. Unlike a seek, that makes the
   * broker check whether the log was truncated.
   */
  private void continueFromCommit() throws InterruptedException {
    isBehindCommit = false;
    BlockingCalls.await(
        consumer.inGroup(
            group -> {
              consumer.stream().connection().reset("the consumer continues from its commit");
              return Future.succeededFuture(true);
            }));
  }

  /**
   * Returns no records of these partitions until they are resumed, or until the next {@link
   * #subscribe}. A pause outlasts lost connections and rebalances. A member must keep polling to
   * stay in its group. In a split topic, a child waits for the records that its paused ancestors
   * had before the split.
   *
   * @throws StreamException INVALID_REQUEST for a table, or for a partition that a consumer without
   *     a group does not read
   */
  public void pause(Collection<TopicPartition> partitions) {
    if (isTable || !(consumer.isInGroup() || positions.keySet().containsAll(partitions))) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          isTable ? "a table cannot be paused" : "the consumer does not read all of " + partitions);
    }
    if (paused.addAll(partitions)) {
      buffer.setPaused(paused());
    }
  }

  /** Continues with the first record that was not polled in each of these partitions. */
  public void resume(Collection<TopicPartition> partitions) {
    if (paused.removeAll(partitions)) {
      buffer.setPaused(paused());
    }
  }

  /** The partitions that are paused. */
  public Set<TopicPartition> paused() {
    return Set.copyOf(paused);
  }

  /**
   * Sets the listener for offsets that the application does not get. It is called during {@link
   * #poll}.
   */
  public void gapListener(java.util.function.Consumer<ConsumerGap> told) {
    gapListener = told;
  }

  /** As {@link Consumer#metrics()}. Any thread. */
  public ClientMetrics metrics() {
    return consumer.metrics();
  }

  /**
   * Whether the application has written, or is writing, a transaction with the position after this
   * record. After a lost connection it may come again, since the group begins at the position that
   * was committed at that moment.
   */
  private boolean isInTransaction(ConsumerRecord record) {
    TopicPartition partition = TopicPartition.of(record.topic(), record.partition());
    return record.offset() < forTransactions.getOrDefault(partition, 0L);
  }

  /**
   * Passes rebalances on to the application's listener when the application polls; records of
   * revoked or lost partitions that were not polled yet are dropped.
   */
  private final class Rebalancing implements RebalanceListener {
    @Override
    public void onAssigned(Map<TopicPartition, Long> assigned) {
      progress.begin(assigned);
      GroupPositions now = consumer.member();
      int ofAssignment = Objects.requireNonNull(consumer.stream().group()).commits().generation();
      queue.call(
          () -> {
            member = now;
            generation = ofAssignment;
            moveTo(assigned);
            forTransactions.forEach(
                (partition, offset) ->
                    positions.computeIfPresent(partition, (p, begin) -> Math.max(begin, offset)));
            listener.onAssigned(assigned);
          });
    }

    @Override
    public Future<Void> onRevoked(Set<TopicPartition> partitions) {
      buffer.discard(partitions::contains);
      Promise<Void> letGo = Promise.promise();
      queue.call(
          () -> {
            Future<Void> worked = Future.succeededFuture();
            try {
              worked = listener.onRevoked(partitions);
            } finally {
              positions.keySet().removeAll(partitions);
              worked.onComplete(done -> letGo.complete());
            }
          });
      return letGo.future();
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
      buffer.discard(partitions::contains);
      queue.call(
          () -> {
            positions.keySet().removeAll(partitions);
            listener.onLost(partitions);
          });
    }
  }

  /**
   * Sets the listener for assigned, revoked and lost partitions. It is called during {@link #poll},
   * which throws what the listener throws. Set it before {@link #subscribe}.
   */
  public void rebalanceListener(RebalanceListener told) {
    listener = told;
  }

  /**
   * As {@link Consumer#tableListener}. It is called during {@link #poll}, which throws what the
   * listener throws. Set it before {@link #subscribe}.
   */
  public void tableListener(TableListener told) {
    consumer.tableListener(
        new TableListener() {
          @Override
          public void onComplete() {
            queue.callAfterRecords(told::onComplete);
          }

          @Override
          public void onReset() {
            buffer.discard(partition -> true);
            queue.call(
                () -> {
                  positions.clear();
                  told.onReset();
                });
          }
        });
  }

  /** Waits for {@link Consumer#latest(String, String)}. */
  public Optional<ConsumerRecord> latest(String topic, String key) throws InterruptedException {
    return latest(LatestQuery.of(topic, key));
  }

  /** Waits for {@link Consumer#latest(LatestQuery)}. */
  public Optional<ConsumerRecord> latest(LatestQuery query) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    return BlockingCalls.await(consumer.latest(query));
  }

  /** Waits for {@link Consumer#history}. */
  public HistoryPage history(HistoryQuery query) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    return BlockingCalls.await(consumer.history(query));
  }

  /** Waits for {@link Consumer#rows}. */
  public RowPage rows(RowQuery query) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    return BlockingCalls.await(consumer.rows(query));
  }

  /** Waits for {@link Consumer#startCursor}. */
  public String startCursor() throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    return BlockingCalls.await(consumer.startCursor());
  }

  /** As {@link Consumer#undecodableRecords()}. */
  public long undecodableRecords() {
    return consumer.undecodableRecords();
  }

  /**
   * Commits, for each assigned partition, the offset after the last record that was polled.
   *
   * @return the offsets that are committed now
   * @throws StreamException as {@link Consumer#commit()} fails
   */
  public Map<TopicPartition, CommittedOffset> commit() throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    asyncCommits.onOtherCommit();
    return BlockingCalls.await(send(confirmPolled()));
  }

  private AsyncCommits.Request confirmPolled() {
    progress.reached(positions);
    Map<TopicPartition, CommittedOffset> polled = new HashMap<>();
    positions.forEach((partition, offset) -> polled.put(partition, CommittedOffset.at(offset)));
    return new AsyncCommits.Request(polled, generation, false);
  }

  /**
   * Commits these offsets. Each is the next one to read, so that of the last handled record plus 1.
   *
   * @return the offsets that are committed now
   * @throws StreamException as {@link Consumer#commit(Map)} fails
   */
  public Map<TopicPartition, CommittedOffset> commit(Map<TopicPartition, CommittedOffset> offsets)
      throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    asyncCommits.onOtherCommit();
    return BlockingCalls.await(send(confirm(offsets)));
  }

  private AsyncCommits.Request confirm(Map<TopicPartition, CommittedOffset> offsets) {
    offsets.forEach(
        (partition, next) ->
            progress.confirm(
                partition, Math.min(next.offset(), positions.getOrDefault(partition, -1L))));
    return new AsyncCommits.Request(Map.copyOf(offsets), generation, true);
  }

  /**
   * As {@link #commit()}, without waiting. Records that are polled afterwards are not part of it.
   * Commits take effect in the order of their calls, blocking or not, also when one is retried.
   * {@link #close} and {@link #subscribe} wait for them, up to {@code request.timeout.ms}.
   *
   * @return completes on the consumer's event loop, so its callbacks must not block; a failure is
   *     also logged
   */
  public CompletableFuture<Map<TopicPartition, CommittedOffset>> commitAsync() {
    return sendAsync(confirmPolled());
  }

  /** As {@link #commit(Map)}, without waiting; see {@link #commitAsync()}. */
  public CompletableFuture<Map<TopicPartition, CommittedOffset>> commitAsync(
      Map<TopicPartition, CommittedOffset> offsets) {
    return sendAsync(confirm(offsets));
  }

  private CompletableFuture<Map<TopicPartition, CommittedOffset>> sendAsync(
      AsyncCommits.Request request) {
    return asyncCommits.start(request, () -> send(request));
  }

  private void awaitAsyncCommits() {
    asyncCommits.await(consumer.settings().get(ClientSettings.REQUEST_TIMEOUT_MS));
  }

  private Future<Map<TopicPartition, CommittedOffset>> send(AsyncCommits.Request request) {
    // The application may poll again before the loop gets to this commit.
    PolledProgress processed = progress.snapshot();
    return consumer.inGroup(
        group -> {
          WaitingCommits commits = group.commits();
          Future<Map<TopicPartition, CommittedOffset>> done =
              commits.isCurrent(request.generation()) && !request.isExplicit()
                  ? group.commit(processed)
                  : commits.commit(request.offsets(), request.generation(), request.isExplicit());
          return done.andThen(answered -> isBehindCommit = commits.isDeliveryBehind());
        });
  }

  /**
   * The positions after the last record that was polled, to be committed in a {@link Transaction}
   * with what was made of the records. After an error of the transaction, {@link #subscribe} again:
   * reading goes on from the committed positions.
   *
   * @throws StreamException INVALID_REQUEST without {@code group.id}, or with {@code
   *     enable.auto.commit}
   */
  public GroupPositions groupPositions() throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    if (!commitsAutomatically()) { // Otherwise the call fails, and confirms nothing.
      progress.reached(positions);
    }
    GroupPositions now = BlockingCalls.await(consumer.groupPositions());
    if (member == null) {
      return now;
    }
    // The member may have lost its partitions since the last poll, and have got them anew: whether
    // it may still commit what was polled before is the group's decision.
    Map<TopicPartition, CommittedOffset> reached = new HashMap<>();
    positions.forEach(
        (partition, polled) -> {
          CommittedOffset later = now.offsets().get(partition);
          CommittedOffset offset =
              later != null && later.offset() > polled ? later : CommittedOffset.at(polled);
          reached.put(partition, offset);
          forTransactions.put(partition, offset.offset());
        });
    return member.withOffsets(reached);
  }

  /** Makes the poll that waits, or else the next one, return at once and empty. Any thread. */
  public void wakeup() {
    queue.wakeUp();
  }

  /** Moves to another position; the next poll returns records from there. */
  public void seek(StartPosition position) throws InterruptedException {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    StartPosition target;
    Predicate<TopicPartition> moved = partition -> true;
    if (position instanceof StartPosition.Offsets given) {
      // The others are to stay where they were polled to, not where their records have arrived.
      Map<TopicPartition, Long> all = new HashMap<>(positions);
      all.putAll(given.offsets());
      target = StartPosition.offsets(all);
      moved = all::containsKey;
    } else {
      target = position;
    }
    Predicate<TopicPartition> dropped = moved;
    forTransactions.clear();
    // On the loop, before the first record from there is delivered.
    moveTo(
        awaitOnLoop(
            () ->
                consumer
                    .seek(target)
                    .compose(
                        sought -> {
                          queue.reopen();
                          buffer.discard(dropped);
                          return consumer
                              .positions()
                              .onSuccess(now -> progress.begin(namedBy(position, now)));
                        })));
  }

  /** The positions that a seek has chosen. It confirms no poll of the other partitions. */
  private static Map<TopicPartition, Long> namedBy(
      StartPosition seek, Map<TopicPartition, Long> positions) {
    Map<TopicPartition, Long> named = new HashMap<>(positions);
    if (seek instanceof StartPosition.Offsets given) {
      named.keySet().retainAll(given.offsets().keySet());
    }
    return named;
  }

  /**
   * The position of each partition: the offset after the last record that was polled, or where
   * reading began.
   */
  public Map<TopicPartition, Long> positions() {
    return Map.copyOf(positions);
  }

  private boolean commitsAutomatically() {
    return consumer.isInGroup() && consumer.settings().get(ConsumerSettings.ENABLE_AUTO_COMMIT);
  }

  /**
   * As {@link Consumer#close()}. With automatic commits, it commits the polls that a later {@link
   * #poll} or {@link #commit()} has confirmed. The last poll may have failed, so the group gets its
   * records again unless {@link #commit()} is called first.
   */
  @Override
  public void close() {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    Map<TopicPartition, Long> repeated = progress.before(positions);
    if (commitsAutomatically() && !repeated.isEmpty() && !consumer.closed().isComplete()) {
      LOG.warn(
          "The last poll is not committed, so the group continues at {}. Call commit() before close() once its records are processed.",
          repeated);
    }
    awaitAsyncCommits();
    try {
      BlockingCalls.awaitAndClose(consumer.close(), owned);
    } finally {
      queue.clearCallbacks();
      queue.drop(record -> true);
      queue.end();
    }
  }
}
