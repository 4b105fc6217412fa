package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.Turns;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The filtered tailers of one event loop. A partition usually has one. Cursors that it has passed
 * get another, which merges with it at the end of the log: so a crowd that reconnects is read for a
 * few times, not once for each cursor.
 *
 * <p>Such a pass over a backlog lets the subscriptions that are already waiting start first, so
 * that they can join it.
 *
 * <p>Threading: its loop's event loop.
 */
final class FilteredTailers {
  final Executor leaderRetries;

  private final SessionLoop loop;
  private final LiveViews liveViews;
  private final Map<Key, List<FilteredTailer>> byPartition = new HashMap<>();

  /** The passes that have not begun, each with the count of arrivals that it waits for. */
  private final Map<FilteredTailer, Long> gathering = new LinkedHashMap<>();

  record Key(PartitionId partition, TopicName topic, Isolation isolation) {}

  FilteredTailers(SessionLoop loop, LiveViews liveViews, Executor leaderRetries) {
    this.leaderRetries = leaderRetries;
    this.loop = loop;
    this.liveViews = liveViews;
  }

  /** Adds a cursor to the foremost tailer that suits it, or to a new one. */
  void join(StreamFilter filter, StreamCursor cursor, Isolation isolation) {
    Key key = new Key(cursor.partition, cursor.topic, isolation);
    List<FilteredTailer> tailers = byPartition.computeIfAbsent(key, first -> new ArrayList<>(1));
    FilteredTailer tailer =
        tailers.stream()
            .filter(one -> one.suits(cursor, gathering.containsKey(one)))
            .max(Comparator.comparingLong(FilteredTailer::position))
            .orElse(null);
    if (tailer == null) {
      tailer = new FilteredTailer(loop, this, liveViews, key, cursor);
      tailers.add(tailer);
      gather(tailer, cursor.endOffset - cursor.position);
    }
    tailer.add(filter, cursor);
  }

  /**
   * A short pass has little to share, so it waits for no more arrivals than it has offsets to read.
   */
  private void gather(FilteredTailer tailer, long offsets) {
    Turns arrivals = loop.queues().arrivals;
    long awaited = Math.min(offsets, arrivals.waiting());
    if (awaited > 0) {
      gathering.put(tailer, arrivals.begun() + awaited);
    } else {
      loop.tasks().later(tailer::readNext);
    }
  }

  void tick() {
    long begun = loop.queues().arrivals.begun();
    Map.copyOf(gathering)
        .forEach(
            (tailer, due) -> {
              if (due <= begun && gathering.remove(tailer, due)) {
                tailer.readNext();
              }
            });
  }

  /** Moves the followers of a partition to its largest tailer, as far as they can. */
  void merge(Key key) {
    List<FilteredTailer> tailers = byPartition.getOrDefault(key, List.of());
    if (tailers.size() > 1) {
      FilteredTailer largest =
          Collections.max(tailers, Comparator.comparingInt(FilteredTailer::size));
      for (FilteredTailer other : List.copyOf(tailers)) {
        if (other != largest) {
          other.mergeInto(largest);
        }
      }
    }
  }

  void remove(FilteredTailer tailer) {
    gathering.remove(tailer);
    byPartition.computeIfPresent(
        tailer.key(), (key, all) -> all.remove(tailer) && all.isEmpty() ? null : all);
  }

  int size() {
    return byPartition.values().stream().mapToInt(List::size).sum();
  }
}
