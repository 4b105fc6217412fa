package io.millrace.endpoint.session.read;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The broadcasts of one event loop: one per partition and isolation level for all cursors that have
 * caught up.
 *
 * <p>Threading: its loop's event loop.
 */
final class Broadcasts {
  final TailTurns turns;
  private final SharedReads shared;
  private final Map<Key, Broadcast> broadcasts = new HashMap<>();

  private record Key(PartitionId partition, Isolation isolation) {
    static Key of(RecordStream stream, StreamCursor cursor) {
      return new Key(cursor.partition, stream.session().isolation());
    }
  }

  Broadcasts(SharedReads shared) {
    this.shared = shared;
    this.turns = new TailTurns(shared.loop);
  }

  /**
   * Adds a cursor to its partition's broadcast; does nothing if the broadcast is past the cursor's
   * position, since there is something to read at once.
   *
   * @param endOffset up to which there was nothing left to read; the position may be higher, where
   *     records of a transaction that is still open come first
   */
  void join(RecordStream stream, StreamCursor cursor, long endOffset) {
    Key key = Key.of(stream, cursor);
    Broadcast broadcast = broadcasts.get(key);
    if (broadcast == null) {
      broadcast =
          new Broadcast(shared, cursor, key.isolation(), Math.min(cursor.position, endOffset));
      broadcasts.put(key, broadcast);
    } else if (cursor.precedes(broadcast.leaderEpoch())) {
      return; // Its next read compares the logs.
    } else if (broadcast.position() > cursor.position) {
      if (broadcast.leaderEpoch() < cursor.leaderEpoch) {
        broadcast.close(); // The new leader lacks those records, so the cursor would ask for them
        // without end.
      }
      return;
    }
    broadcast.add(stream, cursor);
  }

  /**
   * Adds a cursor to a broadcast that reads on from its very position, which needs no fetch of its
   * own.
   */
  void joinIfLevel(RecordStream stream, StreamCursor cursor) {
    Broadcast broadcast = broadcasts.get(Key.of(stream, cursor));
    if (broadcast != null
        && broadcast.position() == cursor.position
        && broadcast.leaderEpoch() == cursor.leaderEpoch) {
      broadcast.add(stream, cursor);
    }
  }

  boolean has(RecordStream stream, StreamCursor cursor) {
    return broadcasts.containsKey(Key.of(stream, cursor));
  }

  void leave(RecordStream stream, StreamCursor cursor) {
    Broadcast broadcast = broadcasts.get(Key.of(stream, cursor));
    if (broadcast != null) {
      broadcast.remove(cursor);
    }
  }

  /** Removes a broadcast without cursors. */
  void remove(Broadcast broadcast) {
    broadcasts.values().remove(broadcast);
  }

  int size() {
    return broadcasts.size();
  }

  void close() {
    List.copyOf(broadcasts.values()).forEach(Broadcast::close);
  }
}
