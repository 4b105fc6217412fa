package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Handler;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handlers that the application has set for the events of a consumer. One that throws is
 * reported. Its event counts as delivered, unless {@link HandlerTarget} repeats it.
 *
 * <p>Threading: the loop; the handlers run where {@link Callbacks} says.
 */
final class ConsumerHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerHandlers.class);

  /** The errors that a restart causes, and that the broker retries by itself. */
  private static final Set<ErrorCode> OF_RESTARTS =
      Set.of(
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          ErrorCode.NOT_COORDINATOR,
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.FENCED_LEADER_EPOCH,
          ErrorCode.UNKNOWN_LEADER_EPOCH,
          ErrorCode.OFFSET_NOT_AVAILABLE,
          ErrorCode.UNSTABLE_OFFSET_COMMIT,
          ErrorCode.REQUEST_TIMED_OUT,
          ErrorCode.SHUTTING_DOWN);

  private final EventLoop loop;
  private final ClientMetrics metrics;
  private final Interception interception;
  private volatile @Nullable RebalanceListener rewindListener;
  private @Nullable Handler<ConsumerGap> onBufferedGap; // Null unless the handlers only buffer.
  private @Nullable Handler<ConsumerRecord> onRecord;
  private @Nullable Handler<RecordChunk> onChunk;
  private volatile @Nullable Handler<ConsumerGap> onGap;
  private @Nullable Handler<ConsumerCaughtUp> onCaughtUp;
  private @Nullable Handler<Void> onEnd;
  private volatile @Nullable Handler<Throwable> onException;
  private @Nullable Handler<ConsumerEvent> runner;
  private boolean waitsThroughRestarts;
  private @Nullable TableListener table;
  private boolean isTableLoading;

  ConsumerHandlers(EventLoop loop, ClientMetrics metrics, Interception interception) {
    this.interception = interception;
    this.loop = loop;
    this.metrics = metrics;
  }

  /** Sets the listener that hears of refused results. Any thread. */
  void rewindListener(@Nullable RebalanceListener listener) {
    rewindListener = listener;
  }

  /** Tells the application of a refused result, on the thread of its handler. */
  void handleRewind(ConsumerRecord refused) {
    RebalanceListener listener = rewindListener;
    if (listener != null) {
      TopicPartition partition = TopicPartition.of(refused.topic(), refused.partition());
      loop.runReporting(() -> listener.onRewound(partition, refused.offset()));
    }
  }

  Interception interception() {
    return interception;
  }

  /**
   * Declares that the handlers only fill a buffer, whose owner counts the records and is told of
   * gaps.
   */
  void buffer(Handler<ConsumerGap> gaps) {
    onBufferedGap = gaps;
  }

  /** Passes gaps, errors and the end to a {@link GroupRunner}, which calls the application. */
  void divert(Handler<ConsumerEvent> events) {
    runner = events;
  }

  boolean isDiverted() {
    return runner != null;
  }

  /** Keeps the errors of restarts from the present exception handler, which would stop at them. */
  void waitThroughRestarts() {
    waitsThroughRestarts = true;
  }

  void onRecord(@Nullable Handler<ConsumerRecord> handler) {
    onRecord = handler;
  }

  void onChunk(@Nullable Handler<RecordChunk> handler) {
    onChunk = handler;
  }

  void onGap(@Nullable Handler<ConsumerGap> handler) {
    onGap = handler;
  }

  /** Sets the handler, and a correction of its event that is made on the loop. */
  void onCaughtUp(
      @Nullable Handler<ConsumerCaughtUp> handler, UnaryOperator<ConsumerCaughtUp> correction) {
    onCaughtUp = handler == null ? null : event -> call(handler, correction.apply(event));
  }

  void onEnd(@Nullable Handler<Void> handler) {
    onEnd = handler;
  }

  void onException(@Nullable Handler<Throwable> handler) {
    onException = handler;
    waitsThroughRestarts = false;
  }

  void onTable(@Nullable TableListener listener) {
    table = listener;
  }

  /** A subscription begins. */
  void begin(boolean isTable) {
    isTableLoading = isTable;
  }

  /** True until a table is reported as complete. */
  boolean isTableLoading() {
    return isTableLoading;
  }

  boolean hasTableListener() {
    return table != null;
  }

  /** Tells the application that its table begins afresh. */
  void resetTable() {
    isTableLoading = true;
    TableListener listener = table;
    if (listener != null) {
      call(nothing -> listener.onReset(), null);
    }
  }

  /** Whether there is a handler for records one by one. */
  boolean takesRecords() {
    return onRecord != null;
  }

  /** Whether there is a handler for chunks, which comes before that for records. */
  boolean takesChunks() {
    return onChunk != null;
  }

  /**
   * The calls of the present handler, by their index in a run; for the handler's thread. Each
   * returns what the handler has thrown, or null.
   */
  IntFunction<@Nullable Throwable> callsOf(HandlerRun run) {
    Handler<ConsumerRecord> records = onRecord;
    Handler<RecordChunk> chunks = onChunk;
    return run.records.isEmpty()
        ? at -> handle(chunks, run.chunk)
        : at -> handle(records, run.records.get(at));
  }

  /** Calls the handler, and returns what it has thrown. */
  @Nullable Throwable deliver(ConsumerRecord record) {
    return handle(onRecord, record);
  }

  @Nullable Throwable deliver(RecordChunk chunk) {
    return handle(onChunk, chunk);
  }

  private @Nullable Throwable handle(
      @Nullable Handler<ConsumerRecord> handler, ConsumerRecord record) {
    try {
      interception.handle(record, Objects.requireNonNull(handler), record);
    } catch (Throwable e) {
      return e;
    }
    metrics.handled.incrementAndGet();
    return null;
  }

  private @Nullable Throwable handle(@Nullable Handler<RecordChunk> handler, RecordChunk chunk) {
    try {
      Objects.requireNonNull(handler).handle(chunk);
    } catch (Throwable e) {
      return e;
    }
    metrics.handled.addAndGet(chunk.recordCountBound());
    return null;
  }

  /** Tells the application what its handler of records has thrown, on that handler's thread. */
  void onThrown(Throwable failure) {
    metrics.errors.incrementAndGet();
    Handler<Throwable> handler = onException;
    if (handler != null && loop.callbacks().followsContexts()) {
      loop.runReporting(() -> handler.handle(failure));
    } else {
      loop.report(failure);
    }
  }

  /** Calls the gap handler on this thread, and throws what it throws. */
  void handleGap(ConsumerGap gap) {
    Handler<ConsumerGap> handler = onGap;
    if (handler != null) {
      handler.handle(gap);
    }
  }

  void tellEnd() {
    call(onEnd, null);
  }

  /** Tells the application of an event that is not a record. */
  void tell(ConsumerEvent event) {
    if (event instanceof ConsumerGap gap) {
      gap.count(metrics);
      if (onGap == null) {
        gap.log();
      }
      if (runner == null) {
        call(onBufferedGap, gap);
        call(onGap, gap);
      } else {
        runner.handle(gap);
      }
    } else if (event instanceof ConsumerCaughtUp caughtUp) {
      TableListener listener = isTableLoading ? table : null;
      isTableLoading = false;
      if (listener != null) {
        call(nothing -> listener.onComplete(), null);
      }
      if (onCaughtUp != null) {
        onCaughtUp.handle(caughtUp);
      }
    } else if (event instanceof StreamFailure failure) {
      tell(failure.cause());
    } else if (runner != null) {
      runner.handle(event);
    } else {
      tellEnd();
    }
  }

  /** Tells the application of an error; it is logged if there is no handler. */
  void tell(StreamException failure) {
    metrics.errors.incrementAndGet();
    if (runner != null) {
      runner.handle(new StreamFailure(failure));
      call(onException, failure);
    } else if (waitsThroughRestarts && OF_RESTARTS.contains(failure.code())) {
      LOG.warn("The consumer waits for the cluster: {}", failure.getMessage());
    } else if (onException == null) {
      LOG.warn("A subscription met an error: {}", failure.getMessage());
    } else {
      call(onException, failure);
    }
  }

  private <T> void call(@Nullable Handler<T> handler, @Nullable T value) {
    if (handler != null) {
      loop.callbacks().inOrder(() -> loop.runReporting(() -> handler.handle(value)));
    }
  }
}
