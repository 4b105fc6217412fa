package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Position;
import io.millrace.record.BatchFault;
import io.vertx.core.Handler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers what a {@link ConsumerStream} receives to the application's handlers, in order and as
 * fast as the application asks for it. Records wait here for demand; other events wait only for the
 * records before them. The credit follows the room in the window and not the demand, so records are
 * prefetched.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
final class ConsumerDelivery {
  /** The most that is decoded for one {@link HandlerRun}, or added to the polls in one go. */
  private static final int RUN_RECORDS = 512;

  private static final int RUN_BYTES = 1 << 20;

  /** The interval at which a revocation or a close looks whether the work is finished. */
  private static final int LOOK_MS = 10;

  private final EventLoop loop;
  private final ConsumerHandlers handlers;
  private final CreditWindow credit;
  private final Runnable topUp;
  private final Handler<StreamException> whenUnreadable;
  private final PrefetchQueue queue;
  private final PipeWrites writes = new PipeWrites();
  private final AtomicInteger callsUnderWay = new AtomicInteger();
  private final ConsumerPositions delivered = new ConsumerPositions();
  private volatile @Nullable HandlerRun run;
  private @Nullable PollBuffer polls;
  private long sliceStartNanos;
  private long spentNanos; // In handlers, since the loop last had a turn.
  private boolean prefetches = true;
  private boolean isStopped;
  private long demand = Long.MAX_VALUE;
  private boolean isThrottled;
  private boolean delivering;
  private boolean turnScheduled;

  /**
   * @param topUp grants the broker {@link #moreCredit}
   * @param whenUnreadable ends the subscription and drops its chunks, so that no position passes
   *     records that only this client cannot read
   */
  ConsumerDelivery(
      SettingValues settings,
      EventLoop loop,
      ClientMetrics metrics,
      Runnable topUp,
      Handler<StreamException> whenUnreadable) {
    this.whenUnreadable = whenUnreadable;
    this.loop = loop;
    this.handlers = new ConsumerHandlers(loop, metrics, writes);
    this.topUp = topUp;
    this.credit =
        new CreditWindow(
            settings.get(ConsumerSettings.FETCH_MAX_RECORDS),
            settings.get(ConsumerSettings.FETCH_MAX_BYTES));
    this.queue = new PrefetchQueue(credit);
  }

  void onRecord(@Nullable Handler<ConsumerRecord> handler) {
    handlers.onRecord(handler);
    proceed();
  }

  void onChunk(@Nullable Handler<RecordChunk> handler) {
    handlers.onChunk(handler);
    proceed();
  }

  /** Sends the records to the polls of a {@link BlockingConsumer}, in place of a handler. */
  void onPolls(PollBuffer buffer) {
    polls = buffer;
    resume();
  }

  /**
   * A subscription begins. The broker tells a slow reader by its credit, so one that skips does not
   * prefetch.
   */
  void begin(Subscription subscription) {
    prefetches = !subscription.skipsWhenSlow();
    handlers.begin(subscription.isTable());
  }

  PrefetchQueue queue() {
    return queue;
  }

  /** For any thread. */
  PipeWrites writes() {
    return writes;
  }

  /**
   * Passes a call of the application to the loop. No handler call begins off the loop before it has
   * run. Any thread.
   */
  void submit(Runnable call) {
    callsUnderWay.incrementAndGet();
    Runnable task =
        () -> {
          recall();
          callsUnderWay.decrementAndGet();
          call.run();
        };
    if (loop.isCurrent()) {
      loop.callbacks().runOnLoop(task);
    } else {
      loop.execute(task);
    }
  }

  /** Counts the record as handled whose handler is calling, as it would on the loop. Any thread. */
  void finishOwnCall() {
    HandlerRun present = run;
    if (present != null) {
      present.finishOwnCall();
    }
  }

  /** Whether the present thread is in a handler's call off the loop. Any thread. */
  boolean isOwnCall() {
    HandlerRun present = run;
    return present != null && present.isOwnCall();
  }

  /** For how long the loop has waited for a handler on another thread. */
  long msInHandler() {
    HandlerRun present = run;
    return present == null
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - present.postedNanos);
  }

  /** The lowest delivered offset that a handler or a pipe has not finished; else Long.MAX_VALUE. */
  long unfinishedOffset(TopicPartition partition) {
    // In this order, since a handler's call ends after its write has begun.
    return Math.min(offsetInHandler(partition), writes.unfinishedOffset(partition));
  }

  private long offsetInHandler(TopicPartition partition) {
    HandlerRun present = run;
    return present == null ? Long.MAX_VALUE : present.unfinishedOffset(partition);
  }

  /**
   * Runs a task when no handler call or write of these partitions is under way, or after a time.
   */
  void whenIdle(Set<TopicPartition> partitions, long timeoutMs, Runnable task) {
    if (timeoutMs > 0
        && partitions.stream()
            .anyMatch(each -> offsetInHandler(each) != Long.MAX_VALUE || writes.isWriting(each))) {
      loop.schedule(LOOK_MS, () -> whenIdle(partitions, timeoutMs - LOOK_MS, task));
    } else {
      task.run();
    }
  }

  /** Delivers and prefetches no more records. */
  void stop() {
    isStopped = true;
  }

  boolean isStopped() {
    return isStopped;
  }

  /** The handlers for everything but records. */
  ConsumerHandlers handlers() {
    return handlers;
  }

  /**
   * Stops or continues the credit, for a handler that buffers. What arrives is still delivered at
   * once.
   */
  void throttle(boolean isOn) {
    if (isOn != isThrottled) {
      isThrottled = isOn;
      proceed();
    }
  }

  void pause() {
    demand = 0;
  }

  void fetch(long amount) {
    demand = demand + amount < 0 && amount > 0 && demand > 0 ? Long.MAX_VALUE : demand + amount;
    proceed();
  }

  void resume() {
    demand = Long.MAX_VALUE;
    proceed();
  }

  /** Delivers what may be delivered, and grants the broker more credit. */
  void proceed() {
    if (delivering) {
      return;
    }
    delivering = true;
    sliceStartNanos = loop.nanoTime() - spentNanos;
    try {
      deliver();
    } finally {
      spentNanos = loop.nanoTime() - sliceStartNanos;
      delivering = false;
    }
    topUp.run();
  }

  private void deliver() {
    for (ConsumerEvent event = queue.peek(); event != null && run == null; event = queue.peek()) {
      if (!(event instanceof RecordChunk chunk)) {
        queue.remove();
        tell(event);
      } else if (!deliver(chunk)) {
        return;
      }
    }
  }

  /**
   * Whether a record may be delivered now. Slow handlers must leave time for heartbeats and
   * commits.
   */
  private boolean mayDeliver() {
    if (demand <= 0 || isStopped || run != null) {
      return false;
    } else if (loop.nanoTime() - sliceStartNanos >= EventLoop.SLICE_NANOS) {
      scheduleTurn();
      return false;
    }
    return true;
  }

  private void scheduleTurn() {
    if (!turnScheduled) {
      turnScheduled = true;
      loop.executeAfterIo(
          () -> {
            turnScheduled = false;
            spentNanos = 0;
            proceed();
          });
    }
  }

  /** Delivers a chunk as far as there is demand, and returns whether it is done. */
  private boolean deliver(RecordChunk chunk) {
    try {
      if (chunk.sizeBytes() == 0) {
        finish(chunk); // Only the position moves, past records that this client does not see.
      } else if (!handlers.takesChunks() || queue.isBegun(chunk)) {
        deliverRecords(chunk);
      } else if (mayDeliver()) {
        deliverWhole(chunk);
      }
    } catch (StreamException e) {
      whenUnreadable.handle(e);
    }
    // If the handler sought elsewhere, another chunk may be at the head already.
    return queue.peek() != chunk;
  }

  private void deliverWhole(RecordChunk chunk) {
    chunk.requireCodecs(); // The position moves before the handler reads the records.
    if (handlers.areOffLoop()) {
      handOver(new HandlerRun(chunk, List.of(), loop.nanoTime()));
    } else {
      take(chunk.recordCountBound());
      finish(chunk);
      handlers.deliver(chunk);
    }
  }

  private void deliverRecords(RecordChunk chunk) {
    ChunkCursor cursor = null;
    while (queue.peek() == chunk && room() > 0 && mayDeliver()) {
      cursor = cursor == null ? queue.cursor(chunk) : cursor;
      if (!hasNext(chunk, cursor)) {
        continue;
      }
      if (polls != null) {
        List<ConsumerRecord> records = cursor.next(room(), RUN_BYTES);
        pass(chunk, records);
        polls.add(records);
      } else if (handlers.areOffLoop()) {
        handOver(new HandlerRun(chunk, cursor.next(room(), RUN_BYTES), loop.nanoTime()));
      } else {
        ConsumerRecord record = cursor.next();
        take(1);
        delivered.set(chunk, record.offset() + 1);
        handlers.deliver(record);
      }
    }
  }

  /** The number of records that can be delivered in one go. */
  private long room() {
    if (polls == null ? !handlers.takesRecords() : polls.isFull(prefetches)) {
      return 0;
    }
    return Math.min(demand, RUN_RECORDS);
  }

  private void pass(RecordChunk chunk, List<ConsumerRecord> records) {
    if (!records.isEmpty()) {
      take(records.size());
      delivered.set(chunk, records.get(records.size() - 1).offset() + 1);
    }
  }

  private void handOver(HandlerRun next) {
    run = next;
    IntConsumer call = handlers.callsOf(next);
    Runnable end =
        () -> {
          recall();
          run = null;
          proceed();
        };
    loop.callbacks()
        .inOrder(
            () -> {
              try {
                next.run(call, () -> callsUnderWay.get() == 0, loop);
              } finally {
                loop.execute(end);
              }
            });
  }

  /**
   * Takes back the records whose calls have not begun off the loop, and counts the others as
   * delivered.
   */
  private void recall() {
    HandlerRun present = run;
    int begun = present == null ? -1 : present.recall();
    if (present == null || begun < 0) {
      return;
    }
    if (!present.records.isEmpty()) {
      pass(present.chunk, present.records.subList(0, begun));
      queue.cursor(present.chunk).putBack(present.records.subList(begun, present.records.size()));
    } else if (begun > 0) {
      take(present.chunk.recordCountBound());
      finish(present.chunk);
    }
  }

  /**
   * Whether a record is next. If not, it finishes the chunk, or skips a damaged batch and reports
   * it as a gap: else no consumer would ever get past it.
   */
  private boolean hasNext(RecordChunk chunk, ChunkCursor cursor) {
    try {
      if (cursor.hasNext()) {
        return true;
      }
      finish(chunk);
    } catch (StreamException e) {
      if (BatchFault.of(e) != BatchFault.DAMAGED) {
        throw e;
      }
      ConsumerPositions.Place reached = delivered.place(chunk.topicPartition());
      long from = reached == null ? chunk.firstOffset() : reached.nextOffset();
      long to = cursor.skipBatch();
      delivered.set(chunk, to);
      tell(new ConsumerGap(chunk.topic(), chunk.partition(), from, to, "damaged"));
    }
    return false;
  }

  private void take(long count) {
    if (demand != Long.MAX_VALUE) {
      demand -= count;
    }
  }

  private void finish(RecordChunk chunk) {
    queue.remove();
    delivered.pass(chunk);
    credit.onDelivered(chunk.sizeBytes());
  }

  private void tell(ConsumerEvent event) {
    if (event instanceof ConsumerGap gap) {
      delivered.skip(gap);
    }
    handlers.tell(event);
  }

  /** Takes the next event, in the order of delivery. */
  void onEvent(ConsumerEvent event) {
    queue.add(event);
    proceed();
  }

  /** Moves positions past skipped records, once everything before is delivered. */
  void onProgress(Map<TopicPartition, RecordChunk> moves) {
    queue.addMoves(moves);
    proceed();
  }

  /** Sets the position in one partition from which its events will come. */
  void onPosition(Position position) {
    delivered().set(position);
    writes.forget(TopicPartition.of(position.getTopic(), position.getPartition()));
  }

  /**
   * Reports an error of the subscription; if it ends the subscription, a {@link StreamEnd} follows.
   */
  void onFailure(StreamException failure) {
    if (demand > 0 && !handlers.isDiverted() && queue.peek() != null) {
      onEvent(new StreamFailure(failure)); // The application may stop at it.
    } else {
      handlers.tell(failure);
    }
  }

  /** Drops the events of these partitions that were not delivered, and returns their credit. */
  void drop(Predicate<TopicPartition> partitions) {
    recall();
    queue.drop(partitions);
    if (queue.peek() != null) {
      scheduleTurn();
    }
  }

  /** A seek of these partitions begins. */
  void onSeek(Predicate<TopicPartition> partitions) {
    drop(partitions);
    if (prefetches) {
      credit.restartSmall();
    }
  }

  /** The positions after what was delivered. */
  ConsumerPositions delivered() {
    recall();
    return delivered;
  }

  /** Counts what waits here, and what the broker may still send. */
  CreditWindow credit() {
    return credit;
  }

  /** The credit that the broker gets now. */
  CreditWindow.Grant moreCredit() {
    if (isThrottled || isStopped) {
      return CreditWindow.Grant.NONE;
    } else if (polls != null) {
      return polls.moreCredit(credit, prefetches, queue.pausedAmount());
    }
    long wanted = prefetches ? Long.MAX_VALUE : Math.max(0, demand);
    return credit.next(handlers.takesRecords() || handlers.takesChunks() ? wanted : 0);
  }
}
