package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Position;
import io.millrace.record.BatchFault;
import io.vertx.core.Handler;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers what a {@link ConsumerStream} receives to the application's handlers, in order and as
 * fast as the application asks for it. Records wait here for demand; other events wait only for the
 * records before them.
 *
 * <p>Threading: the loop.
 */
final class ConsumerDelivery {
  /** Bytes that are delivered in one go before other tasks on the loop get their turn. */
  private static final long TURN_BYTES = 1 << 20;

  private final EventLoop loop;
  private final ConsumerHandlers handlers;
  private final CreditWindow credit;
  private final Runnable topUp;
  private final Handler<StreamException> whenUnreadable;
  private final ArrayDeque<ConsumerEvent> queue = new ArrayDeque<>();
  private final ConsumerPositions delivered = new ConsumerPositions();
  private RecordChunk.@Nullable Records records; // Of the chunk at the head of the queue.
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
    this.handlers = new ConsumerHandlers(loop, metrics);
    this.topUp = topUp;
    this.credit =
        new CreditWindow(
            settings.get(ConsumerSettings.FETCH_MAX_RECORDS),
            settings.get(ConsumerSettings.FETCH_MAX_BYTES));
  }

  void onRecord(@Nullable Handler<ConsumerRecord> handler) {
    handlers.onRecord(handler);
    proceed();
  }

  void onChunk(@Nullable Handler<RecordChunk> handler) {
    handlers.onChunk(handler);
    proceed();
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
  private void proceed() {
    if (delivering) {
      return;
    }
    delivering = true;
    try {
      deliver();
    } finally {
      delivering = false;
    }
    topUp.run();
  }

  private void deliver() {
    long leftBytes = TURN_BYTES;
    for (ConsumerEvent event = queue.peek(); event != null; event = queue.peek()) {
      if (event instanceof RecordChunk chunk) {
        if (leftBytes <= 0) {
          scheduleTurn();
          return;
        }
        if (!deliver(chunk)) {
          return;
        }
        leftBytes -= chunk.sizeBytes();
      } else {
        queue.poll();
        tell(event);
      }
    }
  }

  private void scheduleTurn() {
    if (!turnScheduled) {
      turnScheduled = true;
      loop.execute(
          () -> {
            turnScheduled = false;
            proceed();
          });
    }
  }

  /** Delivers a chunk as far as there is demand, and returns whether it is done. */
  private boolean deliver(RecordChunk chunk) {
    if (chunk.sizeBytes() == 0) {
      finish(chunk); // Only the position moves, past records that this client does not see.
      return true;
    }
    if (handlers.takesChunks() && records == null) {
      if (demand <= 0) {
        return false;
      }
      try {
        chunk.requireCodecs(); // The position moves before the handler reads the records.
      } catch (StreamException e) {
        whenUnreadable.handle(e);
        return true;
      }
      take(chunk.recordCountBound());
      finish(chunk);
      handlers.deliver(chunk);
      return true;
    }
    return deliverRecords(chunk);
  }

  private boolean deliverRecords(RecordChunk chunk) {
    try {
      RecordChunk.Records iterator = records == null ? chunk.records() : records;
      records = iterator;
      while (handlers.takesRecords() && demand > 0 && records == iterator) {
        if (!hasNext(chunk, iterator)) {
          finish(chunk);
          return true;
        }
        if (records != iterator || demand <= 0) {
          break; // The handler of a gap sought elsewhere, or wants no more.
        }
        ConsumerRecord record = iterator.next();
        take(1);
        delivered.set(chunk, record.offset() + 1);
        handlers.deliver(record);
      }
    } catch (StreamException e) {
      whenUnreadable.handle(e);
      return true;
    }
    // If the handler sought elsewhere, another chunk may be at the head already.
    return queue.peek() != chunk;
  }

  /**
   * Whether there is a next record. Skips damaged batches and reports each as a gap: else no
   * consumer would ever get past them.
   */
  private boolean hasNext(RecordChunk chunk, RecordChunk.Records iterator) {
    while (records == iterator) {
      try {
        return iterator.hasNext();
      } catch (StreamException e) {
        if (BatchFault.of(e) != BatchFault.DAMAGED) {
          throw e;
        }
        ConsumerPositions.Place reached = delivered.place(chunk.topicPartition());
        long from = reached == null ? chunk.firstOffset() : reached.nextOffset();
        long to = iterator.skipBatch();
        delivered.set(chunk, to);
        tell(new ConsumerGap(chunk.topic(), chunk.partition(), from, to, "damaged"));
      }
    }
    return true;
  }

  private void take(long count) {
    if (demand != Long.MAX_VALUE) {
      demand -= count;
    }
  }

  private void finish(RecordChunk chunk) {
    records = null;
    queue.remove(chunk);
    delivered.pass(chunk);
    credit.onGone(chunk);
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

  /**
   * Moves positions past skipped records, once everything before is delivered. These chunks use no
   * credit, so each replaces the one that waits for its partition behind the last records.
   */
  void onProgress(Map<TopicPartition, RecordChunk> moves) {
    for (Iterator<ConsumerEvent> newest = queue.descendingIterator(); newest.hasNext(); ) {
      if (newest.next() instanceof RecordChunk chunk) {
        if (chunk.sizeBytes() > 0 || chunk.creditRecords() > 0) {
          break;
        } else if (moves.containsKey(chunk.topicPartition())) {
          newest.remove();
        }
      }
    }
    queue.addAll(moves.values());
    proceed();
  }

  /** Sets the position in one partition from which its events will come. */
  void onPosition(Position position) {
    delivered.set(position);
  }

  /**
   * Reports an error of the subscription; if it ends the subscription, a {@link StreamEnd} follows.
   */
  void onFailure(StreamException failure) {
    handlers.tell(failure);
  }

  /** Drops the events of these partitions that were not delivered, and returns their credit. */
  void drop(Predicate<TopicPartition> partitions) {
    ConsumerEvent head = queue.peek();
    queue.removeIf(
        event -> {
          if (event instanceof RecordChunk chunk && partitions.test(chunk.topicPartition())) {
            records = chunk == head ? null : records;
            credit.onGone(chunk);
            return true;
          }
          return event instanceof ConsumerCaughtUp
              || (event instanceof ConsumerGap gap && partitions.test(gap.topicPartition()));
        });
  }

  /** The positions after what was delivered. */
  ConsumerPositions delivered() {
    return delivered;
  }

  /** Counts what waits here, and what the broker may still send. */
  CreditWindow credit() {
    return credit;
  }

  /** The credit that a new stream begins with. */
  CreditWindow.Grant creditOfNewStream() {
    credit.onNewStream();
    return moreCredit();
  }

  /** The credit that the broker gets now for the records that the application wants. */
  CreditWindow.Grant moreCredit() {
    boolean isWanted = !isThrottled && (handlers.takesRecords() || handlers.takesChunks());
    return credit.next(isWanted ? Math.max(0, demand) : 0);
  }
}
