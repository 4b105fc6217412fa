package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Consumer} for code that may block: {@link #poll} returns the records that have arrived,
 * or waits for some. At most twice {@code max.poll.records} are taken from the reactive consumer
 * ahead of the polls.
 *
 * <p>Threading: one thread polls, seeks and closes; {@link #wakeup()} may be called from any. Never
 * on the consumer's own event loop.
 */
public final class BlockingConsumer implements AutoCloseable {
  private final Consumer consumer;
  private final @Nullable Vertx owned;
  private final int maxPollRecords;
  private final PollQueue<ConsumerRecord> queue = new PollQueue<>();

  // The polling thread's.
  private final Map<TopicPartition, Long> positions = new HashMap<>();
  private RebalanceListener listener = new RebalanceListener() {};
  private final PolledProgress progress = new PolledProgress();
  private @Nullable GroupPositions member; // When it got the last of its partitions.
  private final Map<TopicPartition, Long> forTransactions = new HashMap<>();

  private BlockingConsumer(Consumer consumer, @Nullable Vertx owned) {
    this.consumer = consumer;
    this.owned = owned;
    this.maxPollRecords = consumer.settings().get(ConsumerSettings.MAX_POLL_RECORDS);
    consumer.pause();
    consumer.handler(queue::add);
    consumer.exceptionHandler(queue::fail);
    consumer.endHandler(nothing -> queue.end());
    if (consumer.isInGroup()) {
      consumer.processed(progress);
      consumer.rebalanceListener(new Rebalancing());
    }
    consumer.fetch(2L * maxPollRecords);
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
    BlockingCalls.await(consumer.unsubscribe());
    positions.clear();
    forTransactions.clear();
    progress.clear();
    queue.clearCallbacks();
    queue.reopen();
    drop(partition -> true);
    // Asked for where nothing has been delivered yet: on the loop, as soon as it is open.
    positions.putAll(
        BlockingCalls.await(
            consumer.subscribe(subscription).compose(opened -> consumer.positions())));
  }

  /** Drops records that have arrived and were not polled, and asks for as many again. */
  private void drop(Predicate<TopicPartition> partitions) {
    List<ConsumerRecord> dropped =
        queue.drop(each -> partitions.test(TopicPartition.of(each.topic(), each.partition())));
    consumer.fetch(dropped.size());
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
    progress.onPoll(positions);
    List<ConsumerRecord> polled;
    try {
      polled = queue.poll(patience.toNanos(), Math.min(maxRecords, maxPollRecords));
    } finally {
      progress.onPolled();
    }
    if (!polled.isEmpty()) {
      consumer.fetch(polled.size());
    }
    if (!forTransactions.isEmpty()) {
      polled = polled.stream().filter(record -> !isInTransaction(record)).toList();
    }
    for (ConsumerRecord record : polled) {
      positions.put(TopicPartition.of(record.topic(), record.partition()), record.offset() + 1);
    }
    return polled;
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
      queue.call(
          () -> {
            member = now;
            positions.putAll(assigned);
            forTransactions.forEach(
                (partition, offset) ->
                    positions.computeIfPresent(partition, (p, begin) -> Math.max(begin, offset)));
            listener.onAssigned(assigned);
          });
    }

    @Override
    public Future<Void> onRevoked(Set<TopicPartition> partitions) {
      drop(partitions::contains);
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
      drop(partitions::contains);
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
            drop(partition -> true);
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
    progress.reached(positions);
    return BlockingCalls.await(consumer.commit());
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
    progress.reached(positions);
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
    StartPosition target = position;
    Predicate<TopicPartition> moved = partition -> true;
    if (position instanceof StartPosition.Offsets given) {
      // The others are to stay where they were polled to, not where their records have arrived.
      Map<TopicPartition, Long> all = new HashMap<>(positions);
      all.putAll(given.offsets());
      target = StartPosition.offsets(all);
      moved = all::containsKey;
    }
    Predicate<TopicPartition> dropped = moved;
    forTransactions.clear();
    // On the loop, before the first record from there is delivered.
    positions.putAll(
        BlockingCalls.await(
            consumer
                .seek(target)
                .compose(
                    sought -> {
                      queue.reopen();
                      drop(dropped);
                      return consumer.positions().onSuccess(progress::begin);
                    })));
  }

  /**
   * The position of each partition: the offset after the last record that was polled, or where
   * reading began.
   */
  public Map<TopicPartition, Long> positions() {
    return Map.copyOf(positions);
  }

  /** As {@link Consumer#close()}; what was polled counts as processed. */
  @Override
  public void close() {
    BlockingCalls.requireMayBlock(consumer.isOnLoop());
    progress.reached(positions);
    BlockingCalls.awaitAndClose(consumer.close(), owned);
  }
}
