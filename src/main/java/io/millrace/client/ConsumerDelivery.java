package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Position;
import io.millrace.record.BatchFault;
import io.vertx.core.Handler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers what a {@link ConsumerStream} receives to its {@link RecordTarget}, in order and as fast
 * as the application asks for it. Records wait here for demand; other events wait only for the
 * records before them. The credit follows the room in the window and not the demand, so records are
 * prefetched.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
final class ConsumerDelivery {
  /** The most that is decoded for one {@link HandlerRun}, or added to the polls in one go. */
  private static final int RUN_RECORDS = 512;

  private static final int RUN_BYTES = 1 << 20;

  private final EventLoop loop;
  private final ConsumerHandlers handlers;
  private final CreditWindow credit;
  private final StreamState state;
  private final Handler<StreamException> onUnreadable;
  private final PrefetchQueue queue;
  private final SchemaGate schemas;
  private final SplitAncestry ancestry = new SplitAncestry();
  private final PipeWrites writes = new PipeWrites(ancestry);
  private final AtomicInteger callsUnderWay = new AtomicInteger();
  private final ConsumerPositions delivered = new ConsumerPositions();
  private final HandlerBackoffs backoffs;
  private final HandlerTarget plain;
  private RecordTarget target;
  private long sliceStartNanos;
  private long spentNanos; // In handlers, since the loop last did I/O.
  private boolean prefetches = true;
  private boolean isStopped;
  private long demand = Long.MAX_VALUE;
  private boolean delivering;
  private boolean isSliceScheduled;

  /**
   * @param onUnreadable called when this client cannot read the first chunk, which it must drop
   */
  ConsumerDelivery(
      SettingValues settings,
      EventLoop loop,
      RandomGenerator random,
      StreamState state,
      PausedPartitions pauses,
      Handler<StreamException> onUnreadable) {
    this.loop = loop;
    this.schemas = new SchemaGate(loop);
    this.state = state;
    this.onUnreadable = onUnreadable;
    this.handlers =
        new ConsumerHandlers(
            loop,
            state.connection().metrics(),
            new Interception(settings, settings.get(ConsumerSettings.GROUP_ID)));
    this.credit =
        new CreditWindow(
            settings.get(ConsumerSettings.FETCH_MAX_RECORDS),
            settings.get(ConsumerSettings.FETCH_MAX_BYTES));
    this.queue = new PrefetchQueue(credit, delivered);
    this.backoffs =
        new HandlerBackoffs(
            loop,
            JitteredBackoff.ofHandlers(settings, random),
            state.connection().metrics(),
            failed -> hold(failed, pauses),
            this::proceed);
    this.plain = new HandlerTarget(settings, loop, this, backoffs);
    this.target = plain;
  }

  private void hold(Set<TopicPartition> partitions, PausedPartitions pauses) {
    plain.recall(); // Its chunk may not stay the first.
    queue.pause(new HeldPartitions(partitions, ancestry), pauses::set);
  }

  void onRecord(@Nullable Handler<ConsumerRecord> handler) {
    handlers.onRecord(handler);
    proceed();
  }

  void onChunk(@Nullable Handler<RecordChunk> handler) {
    handlers.onChunk(handler);
    proceed();
  }

  /** The target with which every consumer begins. Any thread. */
  HandlerTarget plain() {
    return plain;
  }

  RecordTarget target() {
    return target;
  }

  /** Replaces the plain target, before that has got a record. */
  void target(RecordTarget other) {
    target = other;
  }

  /**
   * A subscription begins. The broker tells a slow reader by its credit, so one that skips does not
   * prefetch.
   */
  void begin(Subscription subscription) {
    prefetches = !subscription.skipsWhenSlow();
    ancestry.forget(child -> true);
    handlers.begin(subscription.isTable());
  }

  /** For any thread. */
  SplitAncestry ancestry() {
    return ancestry;
  }

  SchemaGate schemas() {
    return schemas;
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
          plain.recall();
          callsUnderWay.decrementAndGet();
          call.run();
        };
    if (loop.isCurrent()) {
      loop.callbacks().runOnLoop(task);
    } else {
      loop.execute(task);
    }
  }

  /** Whether the loop has got to all that {@link #submit} was given. Any thread. */
  boolean hasRunAllCalls() {
    return callsUnderWay.get() == 0;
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
    topUp();
  }

  /** Grants the broker more credit, if that is worth a message. */
  void topUp() {
    if (state.phase() == StreamState.Phase.OPEN) {
      CreditWindow.Grant grant = moreCredit();
      if (!grant.isNone()) {
        state.connection().send(new Credit(state.streamId(), grant.records(), grant.bytes()));
      }
    }
  }

  private void deliver() {
    for (ConsumerEvent event = queue.peek();
        event != null && !plain.isRunning();
        event = queue.peek()) {
      if (event instanceof ConsumerCaughtUp && handlers.isTableLoading() && backoffs.isWaiting()) {
        return; // The table lacks the row whose handler has thrown.
      } else if (!(event instanceof RecordChunk chunk)) {
        queue.remove();
        dispatch(event);
      } else if (!deliver(chunk)) {
        return;
      }
    }
  }

  /**
   * Whether a record may be delivered now. Slow handlers must leave time for heartbeats and
   * commits.
   */
  boolean mayDeliver() {
    if (demand <= 0 || isStopped || plain.isRunning()) {
      return false;
    } else if (loop.nanoTime() - sliceStartNanos >= EventLoop.SLICE_NANOS) {
      scheduleNextSlice();
      return false;
    }
    return true;
  }

  private void scheduleNextSlice() {
    if (!isSliceScheduled) {
      isSliceScheduled = true;
      loop.executeAfterIo(
          () -> {
            isSliceScheduled = false;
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
      } else if (schemas.passes(chunk, this::proceed)) {
        target.offer(chunk);
      }
    } catch (StreamException e) {
      onUnreadable.handle(e);
    }
    // If the handler sought elsewhere, another chunk may be at the head already.
    return queue.peek() != chunk;
  }

  /** Lets a target take records from a chunk's cursor, while it has room and there is demand. */
  void decode(RecordChunk chunk, BooleanSupplier hasRoom, Handler<ChunkCursor> taker) {
    ChunkCursor cursor = null;
    while (queue.peek() == chunk && hasRoom.getAsBoolean() && mayDeliver()) {
      cursor = cursor == null ? queue.cursor(chunk) : cursor;
      if (hasNext(chunk, cursor)) {
        taker.handle(cursor);
      }
    }
  }

  /** The records that can be delivered in one go. */
  List<ConsumerRecord> nextRun(ChunkCursor cursor) {
    return cursor.next(Math.min(demand, RUN_RECORDS), RUN_BYTES);
  }

  /** Counts the first chunk as delivered. */
  void passWhole(RecordChunk chunk) {
    take(chunk.recordCountBound());
    finish(chunk);
  }

  /** Counts a record of the first chunk as delivered. */
  void pass(RecordChunk chunk, ConsumerRecord record) {
    take(1);
    delivered.set(chunk, record.offset() + 1);
  }

  void pass(RecordChunk chunk, List<ConsumerRecord> records) {
    if (!records.isEmpty()) {
      take(records.size());
      delivered.set(chunk, records.get(records.size() - 1).offset() + 1);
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
      dispatch(new ConsumerGap(chunk.topic(), chunk.partition(), from, to, "damaged"));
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

  private void dispatch(ConsumerEvent event) {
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
    TopicPartition partition = TopicPartition.of(position.getTopic(), position.getPartition());
    writes.forget(partition);
    plain.onMoved(partition);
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
    plain.recall();
    queue.drop(partitions);
    plain.onDropped(partitions);
    if (queue.peek() != null) {
      scheduleNextSlice();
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
    plain.recall();
    return delivered;
  }

  /** Counts what waits here, and what the broker may still send. */
  CreditWindow credit() {
    return credit;
  }

  /** The credit that the broker gets now. */
  CreditWindow.Grant moreCredit() {
    return isStopped ? CreditWindow.Grant.NONE : target.moreCredit();
  }

  boolean prefetches() {
    return prefetches;
  }

  /** The number of records that the broker may be asked for. */
  long wantedRecords() {
    return prefetches ? Long.MAX_VALUE : Math.max(0, demand);
  }
}
