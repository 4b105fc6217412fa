package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Filtered;
import io.millrace.model.KeyOffsets;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a table in one partition. Its first pass ends at the offset that was stable when it
 * began, and sends only the records that the key index calls the latest. After that the client
 * needs every tombstone, so it must start afresh if compaction may have removed one.
 *
 * <p>Threading: its session's.
 */
final class TableCursor {
  /** The size of a read at a room's listed row, behind which the records of other rooms follow. */
  private static final int ROOM_READ_BYTES = 8 << 10;

  private static final int CURSOR_BYTES = 100;
  private static final int LIST_BYTES = 150;
  private static final int LISTED_ROW_BYTES = 64;

  private final SessionLoop loop;
  private final Supplier<TopicImage> topic;
  private final int partition;
  private final long endOffset;
  private final @Nullable NavigableSet<Long> listed;
  private final int heapBytes;

  /** When the client last had all stable records; empty if nobody knows. */
  private OptionalLong atEndNanos = OptionalLong.empty();

  private boolean isRoom;

  /**
   * @param listed the offsets of the rows, if they are known
   */
  private TableCursor(
      SessionLoop loop,
      Supplier<TopicImage> topic,
      int partition,
      long endOffset,
      @Nullable NavigableSet<Long> listed) {
    this.loop = loop;
    this.topic = topic;
    this.partition = partition;
    this.endOffset = endOffset;
    this.listed = listed;
    this.heapBytes =
        CURSOR_BYTES + (listed == null ? 0 : LIST_BYTES + listed.size() * LISTED_ROW_BYTES);
  }

  int heapBytes() {
    return heapBytes;
  }

  /** A table that the client has had up to its position. */
  static TableCursor resumed(SessionLoop loop, Supplier<TopicImage> topic, int partition) {
    return new TableCursor(loop, topic, partition, 0, null);
  }

  /** A table whose first pass was interrupted. A truncation may have lowered its end since. */
  static Future<TableCursor> interrupted(
      SessionLoop loop, Supplier<TopicImage> topic, int partition, long endOffset) {
    return find(loop, topic, partition, List.of())
        .map(
            found ->
                new TableCursor(
                    loop, topic, partition, Math.min(endOffset, found.indexedEndOffset()), null));
  }

  /**
   * A table that begins now.
   *
   * @param keys the only ones that it can have, if they are known
   */
  static Future<TableCursor> begin(
      SessionLoop loop,
      Supplier<TopicImage> topic,
      int partition,
      Optional<List<ByteBuffer>> keys) {
    long beganNanos = loop.nowNanos();
    return find(loop, topic, partition, keys.orElse(List.of()))
        .map(
            found -> {
              long end = found.indexedEndOffset();
              NavigableSet<Long> rows =
                  keys.isEmpty() ? null : new TreeSet<>(found.offsets()).headSet(end, false);
              TableCursor table = new TableCursor(loop, topic, partition, end, rows);
              table.onAtEnd(beganNanos);
              return table;
            });
  }

  /** A table of a presence topic's keys with a prefix, which begins now. */
  static Future<TableCursor> beginRoom(
      SessionLoop loop, Supplier<TopicImage> topic, int partition, OpaqueBytes prefix) {
    long beganNanos = loop.nowNanos();
    return new RoomListing(loop, topic.get().partitionId(partition), prefix)
        .read()
        .compose(
            rows -> {
              if (rows.isEmpty()) {
                return begin(loop, topic, partition, Optional.empty());
              }
              TableCursor table =
                  new TableCursor(
                      loop, topic, partition, rows.get().endOffset(), rows.get().offsets());
              table.isRoom = true;
              table.onAtEnd(beganNanos);
              return Future.succeededFuture(table);
            });
  }

  /** The most bytes to read at an offset. */
  int readBytes(long offset, int usual) {
    return isRoom && offset < endOffset ? Math.min(usual, ROOM_READ_BYTES) : usual;
  }

  private static Future<KeyOffsets> find(
      SessionLoop loop, Supplier<TopicImage> topic, int partition, List<ByteBuffer> keys) {
    return loop.clients()
        .keys()
        .find(topic.get(), OptionalInt.of(partition), keys, loop.requestDeadline())
        .map(all -> all.get(0));
  }

  /** The end of the first pass. */
  long endOffset() {
    return endOffset;
  }

  /** The first offset from this one on that has to be read. */
  long nextWanted(long offset) {
    return listed == null || offset >= endOffset
        ? offset
        : Objects.requireNonNullElse(listed.ceiling(offset), endOffset);
  }

  /** Finds the offsets among these records that are rows of the table. */
  Future<LongPredicate> rowsOf(Filtered scanned) {
    if (listed != null) {
      return Future.succeededFuture(listed::contains);
    }
    Set<ByteBuffer> keys = new HashSet<>();
    try (StoredRecords records = scanned.read()) {
      for (; records.hasMore(); records.skip()) {
        ByteBuffer key = records.current().key();
        if (key != null) {
          keys.add(key);
        }
      }
    }
    return keys.isEmpty()
        ? Future.succeededFuture(offset -> false)
        : find(loop, topic, partition, List.copyOf(keys))
            .map(found -> new HashSet<>(found.offsets())::contains);
  }

  /** Notes that the client has had all records that were stable at this monotonic time. */
  void onAtEnd(long nanos) {
    atEndNanos = OptionalLong.of(nanos);
  }

  /** Whether a tombstone that the client needs may be missing from the batches of a read. */
  boolean mayMissTombstone(ReadResult result, RecordSlice read, long position) throws IOException {
    long keptMs = loop.settings().ofTopic(topic.get()).get(TopicSettings.DELETE_RETENTION_MS);
    boolean areAllKept =
        atEndNanos.isPresent()
            && TimeUnit.NANOSECONDS.toMillis(loop.nowNanos() - atEndNanos.getAsLong()) < keptMs;
    if (result.indexed().isPresent()) {
      return !areAllKept && read.nextOffset() > endOffset && result.indexed().get().isCompacted();
    }
    return !areAllKept && result.isCompactedFrom(Math.max(position, endOffset));
  }
}
