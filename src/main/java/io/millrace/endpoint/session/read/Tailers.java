package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The tailers of one event loop: one per partition and isolation level for all cursors that have
 * caught up.
 *
 * <p>Threading: its loop's event loop.
 */
final class Tailers {
  final TailTurns turns;
  final Executor leaderRetries;
  private final SessionLoop loop;
  private final Map<Key, Tailer> tailers = new HashMap<>();

  private record Key(PartitionId partition, Isolation isolation) {
    static Key of(RecordStream stream, StreamCursor cursor) {
      return new Key(cursor.partition, stream.session().isolation());
    }
  }

  Tailers(SessionLoop loop, Executor leaderRetries) {
    this.leaderRetries = leaderRetries;
    this.loop = loop;
    this.turns = new TailTurns(loop);
  }

  /**
   * Adds a cursor to its partition's tailer; does nothing if the tailer is past the cursor's
   * position, since there is something to read at once.
   *
   * @param endOffset up to which there was nothing left to read; the position may be higher, where
   *     records of a transaction that is still open come first
   */
  void join(RecordStream stream, StreamCursor cursor, long endOffset) {
    Key key = Key.of(stream, cursor);
    Tailer tailer = tailers.get(key);
    if (tailer == null) {
      tailer =
          new Tailer(
              loop, this, key.partition(), key.isolation(), Math.min(cursor.position, endOffset));
      tailers.put(key, tailer);
    } else if (cursor.precedes(tailer.leaderEpoch())) {
      return; // Its next read compares the logs.
    } else if (tailer.position() > cursor.position) {
      if (tailer.leaderEpoch() < cursor.leaderEpoch) {
        tailer.close(); // The new leader lacks those records, so the cursor would ask for them
        // without end.
      }
      return;
    }
    tailer.add(stream, cursor);
  }

  /**
   * Adds a cursor to a tailer that reads on from its very position, which needs no fetch of its
   * own.
   */
  void joinIfLevel(RecordStream stream, StreamCursor cursor) {
    Tailer tailer = tailers.get(Key.of(stream, cursor));
    if (tailer != null
        && tailer.position() == cursor.position
        && tailer.leaderEpoch() == cursor.leaderEpoch) {
      tailer.add(stream, cursor);
    }
  }

  boolean hasTailer(RecordStream stream, StreamCursor cursor) {
    return tailers.containsKey(Key.of(stream, cursor));
  }

  void leave(RecordStream stream, StreamCursor cursor) {
    Tailer tailer = tailers.get(Key.of(stream, cursor));
    if (tailer != null) {
      tailer.remove(cursor);
    }
  }

  /** Removes a tailer without cursors. */
  void remove(Tailer tailer) {
    tailers.values().remove(tailer);
  }

  int size() {
    return tailers.size();
  }

  void close() {
    List.copyOf(tailers.values()).forEach(Tailer::close);
  }
}
