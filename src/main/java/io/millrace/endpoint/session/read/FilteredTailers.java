package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filtered tailers of one event loop. A partition usually has one. Cursors that it has passed
 * get another, which merges with it at the end of the log: so a crowd that reconnects is read for a
 * few times, not once for each cursor.
 *
 * <p>They work in turns, and leave the loop to others every 2 ms. The more there are, the longer a
 * new one waits for its first turn, and the more cursors it gathers meanwhile.
 *
 * <p>Threading: its loop's event loop.
 */
final class FilteredTailers {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /**
   * After so many turns in a row, the loop reads its sockets, which carry the node's heartbeats.
   */
  private static final int TURNS_BETWEEN_READS = 10;

  private final SessionLoop loop;
  private final LiveViews liveViews;
  private final Map<Key, List<FilteredTailer>> byPartition = new HashMap<>();
  private final ArrayDeque<FilteredTailer> ready = new ArrayDeque<>();
  private @Nullable FilteredTailer working;
  private boolean isScheduled;
  private int turnsInARow;

  record Key(PartitionId partition, TopicName topic, Isolation isolation) {}

  FilteredTailers(SessionLoop loop, LiveViews liveViews) {
    this.loop = loop;
    this.liveViews = liveViews;
  }

  /** Adds a cursor to the largest tailer that suits it, or to a new one. */
  void join(StreamFilter filter, StreamCursor cursor, Isolation isolation) {
    Key key = new Key(cursor.partition, cursor.topic, isolation);
    List<FilteredTailer> tailers = byPartition.computeIfAbsent(key, first -> new ArrayList<>(1));
    FilteredTailer tailer = largest(tailers.stream().filter(one -> one.suits(cursor))).orElse(null);
    if (tailer == null) {
      tailer = new FilteredTailer(loop, this, liveViews, key, cursor);
      tailers.add(tailer);
      ready.addLast(tailer);
      schedule();
    }
    tailer.add(filter, cursor);
  }

  private static Optional<FilteredTailer> largest(Stream<FilteredTailer> tailers) {
    return tailers.max(Comparator.comparingInt(FilteredTailer::size));
  }

  /** Moves the followers of a partition to its largest tailer, as far as they can. */
  void merge(Key key) {
    List<FilteredTailer> tailers = byPartition.getOrDefault(key, List.of());
    if (tailers.size() > 1) {
      FilteredTailer largest = largest(tailers.stream()).orElseThrow();
      for (FilteredTailer other : List.copyOf(tailers)) {
        if (other != largest) {
          other.mergeInto(largest);
        }
      }
    }
  }

  /**
   * Lets a tailer work that has waited.
   *
   * @param isUrgent whether it comes before those that catch up
   */
  void giveTurn(FilteredTailer tailer, boolean isUrgent) {
    if (tailer == working) {
      return;
    } else if (isUrgent) {
      ready.addFirst(tailer);
    } else {
      ready.addLast(tailer);
    }
    if (working == null && !isScheduled) {
      work();
    }
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      Runnable turn =
          () -> {
            isScheduled = false;
            work();
          };
      if (++turnsInARow % TURNS_BETWEEN_READS == 0) {
        loop.tasks().afterReading(0, turn);
      } else {
        loop.tasks().later(turn);
      }
    }
  }

  private void work() {
    long untilNanos = loop.nowNanos() + TURN_NANOS;
    try {
      for (boolean hasTime = true; hasTime && !ready.isEmpty(); ) {
        FilteredTailer next = ready.removeFirst();
        working = next;
        if (next.work(untilNanos)) {
          ready.addLast(next);
        }
        hasTime = loop.nowNanos() - untilNanos < 0;
      }
    } finally {
      working = null;
      if (ready.isEmpty()) {
        turnsInARow = 0;
      } else {
        schedule();
      }
    }
  }

  void remove(FilteredTailer tailer) {
    byPartition.computeIfPresent(
        tailer.key(), (key, all) -> all.remove(tailer) && all.isEmpty() ? null : all);
  }

  int size() {
    return byPartition.values().stream().mapToInt(List::size).sum();
  }
}
