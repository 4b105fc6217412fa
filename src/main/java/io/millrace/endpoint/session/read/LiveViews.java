package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.filter.Filtered;
import io.millrace.filter.RowChanges;
import io.millrace.model.PartitionId;
import io.millrace.record.StoredRecords;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The live views of one event loop: its tables that are filtered by value, with the rows that their
 * clients have. The rows are also indexed by key, so a record visits only the views that have its
 * row.
 *
 * <p>Threading: its loop's event loop.
 */
final class LiveViews {
  /** The heap of a row in its view and in the index, without the bytes of its key. */
  static final int ROW_BYTES = 256;

  private final TableMemory memory;
  private final Map<PartitionId, Map<String, Set<StreamCursor>>> holders = new HashMap<>();
  private final Map<StreamSession, Long> bytesBySession = new HashMap<>();

  LiveViews(TableMemory memory) {
    this.memory = memory;
  }

  /** The rows of a new view in one partition; the caller closes them. */
  Rows open(StreamSession session, StreamCursor cursor) {
    return new Rows(session, cursor);
  }

  /** The cursors whose clients have this row. */
  Set<StreamCursor> holdersOf(PartitionId partition, String row) {
    return holders.getOrDefault(partition, Map.of()).getOrDefault(row, Set.of());
  }

  /** The index may keep another copy of the key than the view. */
  private static long bytesOf(String row) {
    return ROW_BYTES + 2L * row.length();
  }

  /** The rows that a client has of one partition, as of its cursor's position. */
  final class Rows {
    private final StreamSession session;
    private final TableMemory.@Nullable Client client;
    private final StreamCursor cursor;
    private Set<String> keys = new HashSet<>();
    private int mostKeys;
    private boolean closed;

    private Rows(StreamSession session, StreamCursor cursor) {
      this.session = session;
      this.client = TableMemory.Client.of(session.identity());
      this.cursor = cursor;
    }

    /** The rows, by {@link RowChanges#rowOf}. A worker may read them until the next delivery. */
    Set<String> keys() {
      return keys;
    }

    /**
     * Applies the changes that the client gets.
     *
     * @throws StreamException LIMIT_EXCEEDED; the view has to end then
     */
    void onDelivered(Filtered changes, long endOffsetExclusive) {
      if (closed) {
        return;
      }
      try (StoredRecords records = changes.read()) {
        for (;
            records.hasMore() && records.current().offset() < endOffsetExclusive;
            records.skip()) {
          String row = RowChanges.rowOf(Objects.requireNonNull(records.current().key()));
          if (records.current().value() != null) {
            add(row);
          } else if (keys.remove(row)) {
            release(row);
          }
        }
      }
      if (keys.size() < mostKeys / 4) {
        // A hash set never shrinks, and its empty slots are not counted.
        keys = new HashSet<>(keys);
        mostKeys = keys.size();
      }
    }

    private void add(String row) {
      if (!keys.contains(row)) {
        memory.reserve(client, bytesOf(row), bytesBySession.getOrDefault(session, 0L));
        bytesBySession.merge(session, bytesOf(row), Long::sum);
        keys.add(row);
        mostKeys = Math.max(mostKeys, keys.size());
        holders
            .computeIfAbsent(cursor.partition, first -> new HashMap<>())
            .computeIfAbsent(row, first -> new HashSet<>(2))
            .add(cursor);
      }
    }

    private void release(String row) {
      long sizeBytes = bytesOf(row);
      memory.release(client, sizeBytes);
      bytesBySession.computeIfPresent(
          session, (same, held) -> held == sizeBytes ? null : held - sizeBytes);
      Map<String, Set<StreamCursor>> byRow = Objects.requireNonNull(holders.get(cursor.partition));
      byRow.computeIfPresent(row, (same, all) -> all.remove(cursor) && all.isEmpty() ? null : all);
      if (byRow.isEmpty()) {
        holders.remove(cursor.partition);
      }
    }

    /** Releases the memory. The set is not emptied, since a worker may be reading it. */
    void close() {
      closed = true;
      keys.forEach(this::release);
      keys = Set.of();
    }
  }
}
