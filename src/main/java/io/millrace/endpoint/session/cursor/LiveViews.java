package io.millrace.endpoint.session.cursor;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.filter.RowChanges;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.record.StoredRecords;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The live views of one event loop: its tables that are filtered by value, with the rows that their
 * clients have. Up to 64 equal views form a {@link Group}, which stores each row once, with a bit
 * for each view. The rows are also indexed by key, so a record visits only the views that have its
 * row.
 *
 * <p>Threading: its loop's event loop.
 */
public final class LiveViews {
  /** The heap of a row in its group and in the index, without the bytes of its key. */
  public static final int ROW_BYTES = 256;

  private static final int VIEW_BYTES = 250;

  /** The heap of a group without its rows. */
  private static final int GROUP_BYTES = 400;

  private final TableMemory memory;
  private final Map<PartitionId, Map<String, Set<Group>>> holders = new HashMap<>();
  private final Map<Kind, List<Group>> groups = new HashMap<>();
  private final Map<StreamSession, Long> bytesBySession = new HashMap<>();

  /** The properties in which the views of a group are equal. */
  private record Kind(TableMemory.@Nullable Client client, PartitionId partition, Query query) {}

  public LiveViews(TableMemory memory) {
    this.memory = memory;
  }

  /** The rows of a new view in one partition; the caller closes them. */
  public Rows open(StreamSession session, StreamCursor cursor, Query query) {
    return new Rows(
        session,
        cursor,
        new Kind(
            TableMemory.Client.of(session.identity(), cursor.topic()), cursor.partition(), query));
  }

  /** The cursors whose clients have this row. */
  public List<StreamCursor> holdersOf(PartitionId partition, String row) {
    List<StreamCursor> cursors = new ArrayList<>();
    for (Group group : holders.getOrDefault(partition, Map.of()).getOrDefault(row, Set.of())) {
      for (long views = group.viewsOf(row); views != 0; views &= views - 1) {
        cursors.add(Objects.requireNonNull(group.cursors.get(Long.lowestOneBit(views))));
      }
    }
    return cursors;
  }

  /** The index may keep another copy of the key than the group. */
  private static long bytesOf(String row) {
    return ROW_BYTES + 2L * row.length();
  }

  private Group groupWithRoom(Kind kind) {
    List<Group> all = groups.computeIfAbsent(kind, first -> new ArrayList<>(1));
    Group group =
        all.stream().filter(each -> each.cursors.size() < Long.SIZE).findFirst().orElse(null);
    if (group == null) {
      group = new Group(kind);
      all.add(group);
    }
    return group;
  }

  /** Equal views and their rows. Workers read the bit of one view while the loop changes others. */
  private final class Group {
    private final Kind kind;
    private final Map<Long, StreamCursor> cursors = new HashMap<>(2);
    private volatile Map<String, Long> viewsByRow = new ConcurrentHashMap<>(2);
    private long usedBits;
    private int mostRows;

    Group(Kind kind) {
      this.kind = kind;
    }

    /** Adds a view, and returns its bit. */
    long join(StreamCursor cursor) {
      long bit = Long.lowestOneBit(~usedBits);
      usedBits |= bit;
      cursors.put(bit, cursor);
      return bit;
    }

    void leave(long bit) {
      usedBits &= ~bit;
      cursors.remove(bit);
      if (usedBits == 0) {
        groups.computeIfPresent(
            kind, (same, all) -> all.remove(this) && all.isEmpty() ? null : all);
      }
    }

    long viewsOf(String row) {
      return viewsByRow.getOrDefault(row, 0L);
    }

    void add(String row, long bit, long connectionBytes) {
      long views = viewsOf(row);
      if (views == 0) {
        memory.reserve(kind.client(), bytesOf(row), connectionBytes);
        holders
            .computeIfAbsent(kind.partition(), first -> new HashMap<>())
            .computeIfAbsent(row, first -> new HashSet<>(2))
            .add(this);
      }
      viewsByRow.put(row, views | bit);
      mostRows = Math.max(mostRows, viewsByRow.size());
    }

    void remove(String row, long bit) {
      if (viewsByRow.computeIfPresent(row, (same, views) -> views == bit ? null : views & ~bit)
          != null) {
        return;
      }
      memory.release(kind.client(), bytesOf(row));
      Map<String, Set<Group>> byRow = Objects.requireNonNull(holders.get(kind.partition()));
      byRow.computeIfPresent(row, (same, all) -> all.remove(this) && all.isEmpty() ? null : all);
      if (byRow.isEmpty()) {
        holders.remove(kind.partition());
      }
      if (viewsByRow.size() < mostRows / 4) {
        // A hash map never shrinks, and its empty slots are not counted.
        viewsByRow = new ConcurrentHashMap<>(viewsByRow);
        mostRows = viewsByRow.size();
      }
    }
  }

  /** The rows of one view of a group. */
  private static final class Member extends AbstractSet<String> {
    private final Group group;
    private final long bit;

    Member(Group group, StreamCursor cursor) {
      this.group = group;
      this.bit = group.join(cursor);
    }

    @Override
    public boolean contains(Object row) {
      return row instanceof String text && (group.viewsOf(text) & bit) != 0;
    }

    @Override
    public Iterator<String> iterator() {
      return copy().iterator();
    }

    @Override
    public int size() {
      return copy().size();
    }

    private List<String> copy() {
      return group.viewsByRow.keySet().stream().filter(this::contains).toList();
    }
  }

  /** The rows that a client has of one partition, as of its cursor's position. */
  public final class Rows {
    private final StreamSession session;
    private final StreamCursor cursor;
    private final Kind kind;
    private @Nullable Member member; // Null before the first row.
    private boolean closed;

    private Rows(StreamSession session, StreamCursor cursor, Kind kind) {
      this.session = session;
      this.cursor = cursor;
      this.kind = kind;
    }

    /** An estimate of its heap and of its share of a group, without the rows. */
    public int heapBytes() {
      return VIEW_BYTES + (member == null ? 0 : GROUP_BYTES / member.group.cursors.size());
    }

    /** The rows, by {@link RowChanges#rowOf}. A worker may read them until the next delivery. */
    public Set<String> keys() {
      return member == null ? Set.of() : member;
    }

    /**
     * Applies the changes that the client gets.
     *
     * @throws StreamException LIMIT_EXCEEDED; the view has to end then
     */
    public void onDelivered(Filtered changes, long endOffsetExclusive) {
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
          } else if (member != null && member.contains(row)) {
            release(member, row);
          }
        }
      }
    }

    private void add(String row) {
      if (member == null) {
        member = new Member(groupWithRoom(kind), cursor);
      }
      if (!member.contains(row)) {
        long heldBytes = bytesBySession.getOrDefault(session, 0L);
        memory.requireWithinConnection(heldBytes + bytesOf(row));
        member.group.add(row, member.bit, heldBytes);
        bytesBySession.put(session, heldBytes + bytesOf(row));
      }
    }

    private void release(Member own, String row) {
      long sizeBytes = bytesOf(row);
      bytesBySession.computeIfPresent(
          session, (same, held) -> held == sizeBytes ? null : held - sizeBytes);
      own.group.remove(row, own.bit);
    }

    /** Releases the memory. The result of a worker that still reads the rows is not delivered. */
    void close() {
      closed = true;
      Member own = member;
      member = null;
      if (own != null) {
        own.forEach(row -> release(own, row));
        own.group.leave(own.bit);
      }
    }
  }
}
