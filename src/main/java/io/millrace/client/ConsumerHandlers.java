package io.millrace.client;

import io.millrace.model.StreamException;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handlers that the application has set for the events of a consumer. One that throws is
 * reported; its event counts as delivered.
 *
 * <p>Threading: the loop.
 */
final class ConsumerHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(ConsumerHandlers.class);

  private final EventLoop loop;
  private final ClientMetrics metrics;
  private final Interception interception = new Interception();
  private @Nullable Handler<ConsumerGap> onBufferedGap; // Null unless the handlers only buffer.
  private @Nullable Handler<ConsumerRecord> onRecord;
  private @Nullable Handler<RecordChunk> onChunk;
  private @Nullable Handler<ConsumerGap> onGap;
  private @Nullable Handler<ConsumerCaughtUp> onCaughtUp;
  private @Nullable Handler<Void> onEnd;
  private @Nullable Handler<Throwable> onException;
  private @Nullable TableListener table;
  private boolean isTableLoading;

  ConsumerHandlers(EventLoop loop, ClientMetrics metrics) {
    this.loop = loop;
    this.metrics = metrics;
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

  void onRecord(@Nullable Handler<ConsumerRecord> handler) {
    onRecord = handler;
  }

  void onChunk(@Nullable Handler<RecordChunk> handler) {
    onChunk = handler;
  }

  void onGap(@Nullable Handler<ConsumerGap> handler) {
    onGap = handler;
  }

  void onCaughtUp(@Nullable Handler<ConsumerCaughtUp> handler) {
    onCaughtUp = handler;
  }

  void onEnd(@Nullable Handler<Void> handler) {
    onEnd = handler;
  }

  void onException(@Nullable Handler<Throwable> handler) {
    onException = handler;
  }

  void onTable(@Nullable TableListener listener) {
    table = listener;
  }

  /** A subscription begins. */
  void begin(boolean isTable) {
    isTableLoading = isTable;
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

  void deliver(ConsumerRecord record) {
    Handler<ConsumerRecord> handler = onRecord;
    if (handler == null || onBufferedGap != null) {
      call(handler, record);
      return;
    }
    try {
      interception.handle(record, handler, record);
      metrics.handled.incrementAndGet();
    } catch (Exception e) {
      metrics.errors.incrementAndGet();
      loop.report(e);
    }
  }

  void deliver(RecordChunk chunk) {
    call(onChunk, chunk);
    if (onBufferedGap == null) {
      metrics.handled.addAndGet(chunk.recordCountBound());
    }
  }

  /** Tells the application of an event that is not a record. */
  void tell(ConsumerEvent event) {
    if (event instanceof ConsumerGap gap) {
      gap.count(metrics);
      if (onGap == null) {
        gap.log();
      }
      call(onBufferedGap, gap);
      call(onGap, gap);
    } else if (event instanceof ConsumerCaughtUp caughtUp) {
      TableListener listener = isTableLoading ? table : null;
      isTableLoading = false;
      if (listener != null) {
        call(nothing -> listener.onComplete(), null);
      }
      call(onCaughtUp, caughtUp);
    } else if (event instanceof StreamEnd) {
      call(onEnd, null);
    }
  }

  /** Tells the application of an error; it is logged if there is no handler. */
  void tell(StreamException failure) {
    metrics.errors.incrementAndGet();
    if (onException == null) {
      LOG.warn("A subscription met an error: {}", failure.getMessage());
    } else {
      call(onException, failure);
    }
  }

  private <T> void call(@Nullable Handler<T> handler, @Nullable T value) {
    if (handler == null) {
      return;
    }
    try {
      handler.handle(value);
    } catch (RuntimeException e) {
      loop.report(e);
    }
  }
}
