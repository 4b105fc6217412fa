package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.cursor.StreamCursor;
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
public final class Broadcasts {
  final TailTurns turns;
  final Tail.Context context;
  private final Map<Key, Broadcast> broadcasts = new HashMap<>();

  private record Key(PartitionId partition, Isolation isolation) {
    static Key of(TailClient client, StreamCursor cursor) {
      return new Key(cursor.partition(), client.stream.session().isolation());
    }
  }

  public Broadcasts(Tail.Context context) {
    this.context = context;
    this.turns = new TailTurns(context.loop());
  }

  /**
   * Adds a cursor to its partition's broadcast; does nothing if the broadcast is past the cursor's
   * position, since there is something to read at once.
   *
   * @param endOffset up to which there was nothing left to read; the position may be higher, where
   *     records of a transaction that is still open come first
   */
  public void join(TailClient client, StreamCursor cursor, long endOffset) {
    Key key = Key.of(client, cursor);
    Broadcast broadcast = broadcasts.get(key);
    if (broadcast == null) {
      broadcast =
          new Broadcast(this, cursor, key.isolation(), Math.min(cursor.position(), endOffset));
      broadcasts.put(key, broadcast);
    } else if (cursor.precedes(broadcast.leaderEpoch())) {
      return; // Its next read compares the logs.
    } else if (broadcast.position() > cursor.position()) {
      if (broadcast.leaderEpoch() < cursor.leaderEpoch()) {
        // The new leader lacks those records, so the cursor would ask for them without end.
        broadcast.close();
      }
      return;
    }
    broadcast.add(client, cursor);
  }

  /**
   * Adds a cursor to a broadcast that reads on from its very position, which needs no fetch of its
   * own.
   */
  public void joinIfLevel(TailClient client, StreamCursor cursor) {
    Broadcast broadcast = broadcasts.get(Key.of(client, cursor));
    if (broadcast != null
        && broadcast.position() == cursor.position()
        && broadcast.leaderEpoch() == cursor.leaderEpoch()) {
      broadcast.add(client, cursor);
    }
  }

  public boolean has(TailClient client, StreamCursor cursor) {
    return broadcasts.containsKey(Key.of(client, cursor));
  }

  /** Removes a broadcast without cursors. */
  void remove(Broadcast broadcast) {
    broadcasts.values().remove(broadcast);
  }

  public int size() {
    return broadcasts.size();
  }

  public void close() {
    List.copyOf(broadcasts.values()).forEach(Broadcast::close);
  }
}
