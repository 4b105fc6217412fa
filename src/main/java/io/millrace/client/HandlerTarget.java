package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The target that calls a plain handler, on the loop or in a {@link HandlerRun}. A record is
 * finished when the call has returned and, if the handler is a pipe's, its write has succeeded.
 *
 * <p>If the handler throws, its record goes back into the queue, and its partition waits for a
 * backoff.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
final class HandlerTarget implements RecordTarget {
  /** The interval at which a revocation or a close looks whether the work is finished. */
  private static final int LOOK_MS = 10;

  private final SettingValues settings;
  private final EventLoop loop;
  private final boolean isMember;
  private final ConsumerDelivery delivery;
  private final ConsumerHandlers handlers;
  private final PipeWrites writes;
  private volatile @Nullable HandlerRun run;
  private final HandlerBackoffs backoffs;
  private volatile boolean isPiped;
  private @Nullable TopicPartition called; // The partition of the last call.
  private SinceCall sinceCall = SinceCall.UNCHANGED;

  /** The changes to a partition since the handler was called with its record. */
  private enum SinceCall {
    UNCHANGED,
    /** Its waiting records were dropped, for a seek or because the member gives it up. */
    DROPPED,
    /** A seek or an assignment has set its position. */
    MOVED
  }

  /**
   * @param backoffs holds back the partitions whose handler has thrown
   */
  HandlerTarget(
      SettingValues settings, EventLoop loop, ConsumerDelivery delivery, HandlerBackoffs backoffs) {
    this.backoffs = backoffs;
    this.settings = settings;
    this.loop = loop;
    this.isMember = !settings.get(ConsumerSettings.GROUP_ID).isEmpty();
    this.delivery = delivery;
    this.handlers = delivery.handlers();
    this.writes = delivery.writes();
  }

  @Override
  public void offer(RecordChunk chunk) {
    if (!handlers.takesChunks() || delivery.queue().isBegun(chunk)) {
      delivery.decode(chunk, handlers::takesRecords, cursor -> offerRecords(chunk, cursor));
    } else if (delivery.mayDeliver()) {
      chunk.requireCodecs(); // The position moves before the handler reads the records.
      if (loop.callbacks().isOffLoop()) {
        handOver(new HandlerRun(chunk, List.of(), loop.nanoTime()));
      } else {
        delivery.passWhole(chunk);
        beginCall(chunk);
        endCall(chunk, null, handlers.deliver(chunk));
      }
    }
  }

  private void offerRecords(RecordChunk chunk, ChunkCursor cursor) {
    if (loop.callbacks().isOffLoop()) {
      handOver(new HandlerRun(chunk, delivery.nextRun(cursor), loop.nanoTime()));
    } else {
      ConsumerRecord record = cursor.next();
      delivery.pass(chunk, record);
      beginCall(chunk);
      endCall(chunk, record, handlers.deliver(record));
    }
  }

  private void beginCall(RecordChunk chunk) {
    called = chunk.topicPartition();
    sinceCall = SinceCall.UNCHANGED;
  }

  /** Takes a failed record back before the exception handler runs, which may commit or close. */
  private void endCall(
      RecordChunk chunk, @Nullable ConsumerRecord record, @Nullable Throwable thrown) {
    if (thrown != null) {
      repeat(chunk, record);
      handlers.onThrown(thrown);
    }
  }

  /** As the other method, on the thread of a run. Returns whether the next call may follow. */
  private boolean endCall(HandlerRun present, @Nullable Throwable thrown) {
    if (thrown == null) {
      return true;
    }
    present.fail();
    handlers.onThrown(thrown);
    return false;
  }

  /** Delivers a record again after a backoff, or the whole chunk if the record is null. */
  private void repeat(RecordChunk chunk, @Nullable ConsumerRecord record) {
    long offset = record == null ? chunk.firstOffset() : record.offset();
    if (sinceCall == SinceCall.DROPPED) {
      writes.fail(chunk.topic(), chunk.partition(), offset);
    } else if (sinceCall == SinceCall.UNCHANGED) {
      if (record == null) {
        delivery.queue().putBack(chunk.aroundDamage()); // No attempt could pass a damaged batch.
      } else {
        record.rewind();
        delivery.queue().cursor(chunk).putBack(List.of(record));
      }
      delivery.delivered().rewind(chunk.topicPartition(), offset);
      backoffs.begin(chunk.topicPartition(), offset);
    }
  }

  /** The waiting records of these partitions were dropped. */
  void onDropped(Predicate<TopicPartition> partitions) {
    if (called != null && sinceCall == SinceCall.UNCHANGED && partitions.test(called)) {
      sinceCall = SinceCall.DROPPED;
    }
    backoffs.forget(partitions);
  }

  /** A seek or an assignment has set the position of a partition. */
  void onMoved(TopicPartition partition) {
    if (partition.equals(called)) {
      sinceCall = SinceCall.MOVED;
    }
  }

  private void handOver(HandlerRun next) {
    run = next;
    beginCall(next.chunk);
    IntFunction<@Nullable Throwable> calls = handlers.callsOf(next);
    IntPredicate call = at -> endCall(next, calls.apply(at));
    Runnable end =
        () -> {
          recall();
          if (next.hasFailed()) {
            repeat(next.chunk, next.lastBegun());
          }
          run = null;
          delivery.proceed();
        };
    loop.callbacks()
        .inOrder(
            () -> {
              try {
                next.run(call, delivery::hasRunAllCalls, loop);
              } finally {
                loop.execute(end);
              }
            });
  }

  /**
   * Takes back the records whose calls have not begun off the loop, and counts the others as
   * delivered.
   */
  void recall() {
    HandlerRun present = run;
    int begun = present == null ? -1 : present.recall();
    if (present == null || begun < 0) {
      return;
    }
    if (!present.records.isEmpty()) {
      delivery.pass(present.chunk, present.records.subList(0, begun));
      delivery
          .queue()
          .cursor(present.chunk)
          .putBack(present.records.subList(begun, present.records.size()));
    } else if (begun > 0) {
      delivery.passWhole(present.chunk);
    }
  }

  /** True while another thread has records, which no event may pass. */
  boolean isRunning() {
    return run != null;
  }

  /** Counts the record as handled whose handler is calling, as it would on the loop. Any thread. */
  void finishOwnCall() {
    HandlerRun present = run;
    if (present != null) {
      present.finishOwnCall();
    }
  }

  /** The application has asked for a pipe. Any thread. */
  void onPipe() {
    isPiped = true;
  }

  /** Whether the application has asked for a pipe. Any thread. */
  boolean isPiped() {
    return isPiped;
  }

  /** The application has set a handler. Any thread. */
  void onHandler() {
    if (isPiped && !isMember) {
      delivery.submit(writes::forgetAll); // The application reads on, past any failed write.
    }
  }

  @Override
  public CreditWindow.Grant moreCredit() {
    return delivery
        .credit()
        .next(
            handlers.takesRecords() || handlers.takesChunks() ? delivery.wantedRecords() : 0,
            CreditWindow.Grant.NONE,
            delivery.queue().pausedAmount());
  }

  @Override
  public CommittedOffset finishedOffset(
      TopicPartition partition, ConsumerPositions.Place delivered) {
    // In this order, since a handler's call ends after its write has begun.
    return delivered.upTo(Math.min(offsetInHandler(partition), writes.unfinishedOffset(partition)));
  }

  private long offsetInHandler(TopicPartition partition) {
    HandlerRun present = run;
    return present == null ? Long.MAX_VALUE : present.unfinishedOffset(partition);
  }

  /** A handler that asks sees its own record as handled, as it would on the loop. */
  @Override
  public FinishedOffsets seenByCaller() {
    HandlerRun present = run;
    return present != null && present.isOwnCall()
        ? (partition, delivered) -> delivered.upTo(writes.unfinishedOffset(partition))
        : this;
  }

  @Override
  public void whenIdle(Set<TopicPartition> revoked, Runnable task) {
    // A write that stalls must not cost the membership; its record is delivered again.
    int patienceMs =
        Math.min(
            settings.get(ClientSettings.REQUEST_TIMEOUT_MS),
            settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS) / 2);
    whenIdle(revoked, patienceMs, task);
  }

  /** Runs the task when no call or write of these partitions is under way, or after the timeout. */
  void whenIdle(Set<TopicPartition> partitions, long timeoutMs, Runnable task) {
    if (timeoutMs > 0
        && partitions.stream()
            .anyMatch(each -> offsetInHandler(each) != Long.MAX_VALUE || writes.isWriting(each))) {
      loop.schedule(LOOK_MS, () -> whenIdle(partitions, timeoutMs - LOOK_MS, task));
    } else {
      task.run();
    }
  }

  @Override
  public void drop(Set<TopicPartition> partitions) {
    partitions.forEach(writes::forget);
  }

  @Override
  public long busyMs() {
    HandlerRun present = run;
    return present == null
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - present.postedNanos);
  }

  @Override
  public void pause(boolean isOn) {
    delivery.submit(isOn ? delivery::pause : delivery::resume);
  }
}
