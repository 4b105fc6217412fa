package io.millrace.client;

import io.millrace.client.CreditWindow.Grant;
import io.millrace.model.TopicPartition;
import io.vertx.core.Handler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events that a consumer has received and not delivered. Those of paused partitions are set
 * aside, still compressed, so that the others pass them.
 *
 * <p>Threading: the loop.
 */
final class PrefetchQueue {
  private final CreditWindow credit;
  private final ConsumerPositions delivered;
  private final ArrayDeque<ConsumerEvent> events = new ArrayDeque<>();
  private final ArrayDeque<ConsumerEvent> aside = new ArrayDeque<>();
  private final IdentityHashMap<RecordChunk, ChunkCursor> cursors = new IdentityHashMap<>();

  /** The last chunk that waited when its partition was resumed. */
  private final Map<TopicPartition, RecordChunk> resumed = new HashMap<>();

  /** With the children that are set aside behind a paused ancestor. */
  private Set<TopicPartition> paused = new HashSet<>();

  private HeldPartitions held = HeldPartitions.NONE;
  private Handler<Set<TopicPartition>> pauseAtBroker = partitions -> {};
  private Grant asideAmount = Grant.NONE;

  PrefetchQueue(CreditWindow credit, ConsumerPositions delivered) {
    this.delivered = delivered;
    this.credit = credit;
  }

  void add(ConsumerEvent event) {
    events.add(event);
  }

  /**
   * Adds chunks that only move positions. They use no credit, so each replaces the one that waits
   * for its partition behind the last records.
   */
  void addMoves(Map<TopicPartition, RecordChunk> moves) {
    for (Iterator<ConsumerEvent> newest = events.descendingIterator(); newest.hasNext(); ) {
      if (newest.next() instanceof RecordChunk chunk) {
        if (chunk.sizeBytes() > 0 || chunk.creditRecords() > 0) {
          break;
        } else if (moves.containsKey(chunk.topicPartition())) {
          newest.remove();
        }
      }
    }
    events.addAll(moves.values());
  }

  /** The next event to deliver; null if there is none. */
  @Nullable ConsumerEvent peek() {
    while (!paused.isEmpty() && isOf(events.peek(), this::tryHoldFirst)) {
      ConsumerEvent event = events.remove();
      aside.add(event);
      if (event instanceof RecordChunk chunk) {
        credit.onGone(chunk);
        asideAmount = asideAmount.plus(chunk.creditRecords(), chunk.sizeBytes());
      }
    }
    return events.peek();
  }

  /** Returns whether the first event, which is of this partition, has to be set aside. */
  private boolean tryHoldFirst(TopicPartition partition) {
    long offset = SplitAncestry.NO_RECORD;
    if (events.peek() instanceof RecordChunk chunk && chunk.sizeBytes() > 0) {
      ConsumerPositions.Place reached = delivered.place(partition);
      offset = reached != null && isBegun(chunk) ? reached.nextOffset() : chunk.firstOffset();
    }
    boolean isHeld = held.tryHold(partition, offset);
    if (isHeld && paused.add(partition)) {
      pauseAtBroker.handle(unwanted());
    }
    return isHeld;
  }

  private static boolean isOf(@Nullable ConsumerEvent event, Predicate<TopicPartition> partitions) {
    return (event instanceof RecordChunk chunk && partitions.test(chunk.topicPartition()))
        || (event instanceof ConsumerGap gap && partitions.test(gap.topicPartition()));
  }

  /** Removes the event that {@link #peek} has returned. */
  void remove() {
    release(events.remove());
  }

  /** Puts events that were removed back before all others. */
  void putBack(List<ConsumerEvent> removed) {
    for (int at = removed.size() - 1; at >= 0; at--) {
      events.addFirst(removed.get(at));
      if (removed.get(at) instanceof RecordChunk chunk) {
        credit.onBack(new Grant(chunk.creditRecords(), chunk.sizeBytes()));
      }
    }
  }

  private void release(ConsumerEvent event) {
    if (event instanceof RecordChunk chunk) {
      credit.onGone(chunk);
      ChunkCursor cursor = cursors.remove(chunk);
      if (cursor != null) {
        cursor.skipBatch();
      }
      if (resumed.remove(chunk.topicPartition(), chunk)) {
        pauseAtBroker.handle(unwanted());
      }
    }
  }

  ChunkCursor cursor(RecordChunk chunk) {
    return cursors.computeIfAbsent(chunk, ChunkCursor::new);
  }

  boolean isBegun(RecordChunk chunk) {
    return cursors.containsKey(chunk);
  }

  /**
   * Pauses exactly these partitions. The broker resumes one only when its prefetched records are
   * delivered, or else each short resumption would add to them.
   */
  void pause(HeldPartitions partitions, Handler<Set<TopicPartition>> atBroker) {
    restore();
    for (ConsumerEvent event : events) {
      if (event instanceof RecordChunk chunk
          && chunk.sizeBytes() > 0
          && paused.contains(chunk.topicPartition())) {
        resumed.put(chunk.topicPartition(), chunk);
      }
    }
    held = partitions;
    paused = new HashSet<>(partitions.paused());
    pauseAtBroker = atBroker;
    atBroker.handle(unwanted());
  }

  private Set<TopicPartition> unwanted() {
    Set<TopicPartition> all = new HashSet<>(paused);
    all.addAll(resumed.keySet());
    return all;
  }

  private void restore() {
    while (!aside.isEmpty()) {
      events.addFirst(aside.removeLast());
    }
    credit.onBack(asideAmount);
    asideAmount = Grant.NONE;
  }

  /** Whether events are set aside, so that later ones have passed them. */
  boolean hasAside() {
    return !aside.isEmpty();
  }

  Grant pausedAmount() {
    return asideAmount;
  }

  /** Drops the events of these partitions, and returns their credit. */
  void drop(Predicate<TopicPartition> partitions) {
    restore();
    List<ConsumerEvent> dropped = new ArrayList<>();
    events.removeIf(
        event ->
            (event instanceof ConsumerCaughtUp || isOf(event, partitions)) && dropped.add(event));
    dropped.forEach(this::release);
  }

  /** Drops the errors and the end of a subscription that was given up. */
  void dropEnd() {
    events.removeIf(event -> event instanceof StreamFailure || event instanceof StreamEnd);
  }
}
