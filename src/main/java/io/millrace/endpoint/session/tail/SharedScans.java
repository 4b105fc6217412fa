package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.Turns;
import io.millrace.endpoint.session.cursor.LiveViews;
import io.millrace.endpoint.session.cursor.StreamCursor;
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

/**
 * The shared scans of one event loop. A partition usually has one. Cursors that it has passed get
 * another, which merges with it at the end of the log: so a crowd that reconnects is read for a few
 * times, not once for each cursor.
 *
 * <p>Such a pass over a backlog lets the subscriptions that are already waiting start first, so
 * that they can join it.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedScans {
  final SessionLoop loop;
  final Tail.Context context;
  final LiveViews liveViews;
  final KeyReaders keyReaders = new KeyReaders();
  private final Map<Key, List<SharedScan>> byPartition = new HashMap<>();

  /** The passes that have not begun, each with the count of arrivals that it waits for. */
  private final Map<SharedScan, Long> gathering = new LinkedHashMap<>();

  record Key(PartitionId partition, TopicName topic, Isolation isolation) {}

  public SharedScans(Tail.Context context, LiveViews liveViews) {
    this.loop = context.loop();
    this.context = context;
    this.liveViews = liveViews;
  }

  /** Adds a cursor to the foremost scan that suits it, or to a new one. */
  void join(TailClient client, StreamCursor cursor, Isolation isolation) {
    Key key = new Key(cursor.partition(), cursor.topic(), isolation);
    List<SharedScan> scans = byPartition.computeIfAbsent(key, first -> new ArrayList<>(1));
    SharedScan scan =
        scans.stream()
            .filter(one -> one.suits(client, cursor, gathering.containsKey(one)))
            .max(Comparator.comparingLong(SharedScan::position))
            .orElse(null);
    if (scan == null) {
      scan = new SharedScan(this, key, cursor);
      scans.add(scan);
      gather(scan, cursor.endOffset() - cursor.position());
    }
    scan.add(client, cursor);
  }

  /**
   * A short pass has little to share, so it waits for no more arrivals than it has offsets to read.
   */
  private void gather(SharedScan scan, long offsets) {
    Turns arrivals = loop.queues().arrivals;
    long awaited = Math.min(offsets, arrivals.waiting());
    if (awaited > 0) {
      gathering.put(scan, arrivals.begun() + awaited);
    } else {
      loop.tasks().later(scan::readNext);
    }
  }

  public void tick() {
    long begun = loop.queues().arrivals.begun();
    Map.copyOf(gathering)
        .forEach(
            (scan, due) -> {
              if (due <= begun && gathering.remove(scan, due)) {
                scan.readNext();
              }
            });
  }

  /** Moves the recipients of a partition to its largest scan, as far as they can. */
  void merge(Key key) {
    List<SharedScan> scans = byPartition.getOrDefault(key, List.of());
    if (scans.size() > 1) {
      SharedScan largest = largest(key);
      for (SharedScan other : List.copyOf(scans)) {
        if (other != largest) {
          other.mergeInto(largest);
        }
      }
    }
  }

  /** The scan of a partition with the most recipients; there has to be one. */
  SharedScan largest(Key key) {
    List<SharedScan> scans = byPartition.getOrDefault(key, List.of());
    return scans.size() == 1
        ? scans.get(0)
        : Collections.max(scans, Comparator.comparingInt(SharedScan::size));
  }

  void remove(SharedScan scan) {
    gathering.remove(scan);
    byPartition.computeIfPresent(
        scan.key(), (key, all) -> all.remove(scan) && all.isEmpty() ? null : all);
  }

  public int size() {
    return byPartition.values().stream().mapToInt(List::size).sum();
  }
}
