package io.millrace.endpoint.session.cursor;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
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
public final class TableCursor {
  /** The size of a read at a room's listed row, behind which the records of other rooms follow. */
  private static final int ROOM_READ_BYTES = 8 << 10;

  /** The least size of a scan. A pass drops most of it, so the client's credit is no measure. */
  private static final int SCAN_RECORDS = 1_000;

  private static final int SCAN_BYTES = 32 << 10;

  private static final int PAGE_ROWS = 500;
  private static final int MAX_PAGES = 8;
  private static final int ATTEMPT_MS = 2_000;
  private static final int CURSOR_BYTES = 100;
  private static final int LIST_BYTES = 150;
  private static final int LISTED_ROW_BYTES = 64;

  /** The heap for the {@link LatestRows} of all partitions of a topic: about 20,000 keys. */
  private static final int LATEST_BYTES = 4 << 20;

  private final SessionLoop loop;
  private final Supplier<TopicImage> topic;
  private final int partition;
  private long endOffset;
  private @Nullable NavigableSet<Long> listed; // The offsets of the rows, if they are known.
  private int heapBytes = CURSOR_BYTES;

  /** When the client last had all stable records; empty if nobody knows. */
  private OptionalLong atEndNanos = OptionalLong.empty();

  private boolean isRoom;
  private boolean isAmongOutdated; // Its last scan had nothing to send.
  private @Nullable LatestRows latest;

  /** A table that the client has had up to its position, unless it is begun or continued. */
  public TableCursor(SessionLoop loop, Supplier<TopicImage> topic, int partition) {
    this.loop = loop;
    this.topic = topic;
    this.partition = partition;
  }

  /** Lets it leave out outdated records whenever it is behind after its first pass. */
  public TableCursor keepingLatest() {
    latest = new LatestRows(this::find, LATEST_BYTES / topic.get().partitions().size());
    return this;
  }

  /** Null unless it has {@code onSlow=latest}. */
  @Nullable LatestRows latest() {
    return latest;
  }

  public int heapBytes() {
    return heapBytes + (latest == null ? 0 : latest.heapBytes());
  }

  /**
   * Continues an interrupted first pass. A truncation may have lowered its end since.
   *
   * @param keys the only ones that it can have, if they are known
   */
  public Future<TableCursor> continueTo(long latestEnd, Optional<List<ByteBuffer>> keys) {
    return find(keys.orElse(List.of()))
        .map(
            found -> {
              long end = Math.min(latestEnd, found.indexedEndOffset());
              return endAt(
                  end, keys.isEmpty() ? null : new TreeSet<>(found.offsets()).headSet(end, false));
            });
  }

  /**
   * Begins the first pass now.
   *
   * @param keys the only ones that it can have, if they are known
   */
  public Future<TableCursor> begin(Query query, Optional<List<ByteBuffer>> keys) {
    return prefixOf(topic.get(), query).map(this::beginRoom).orElseGet(() -> begin(keys));
  }

  private Future<TableCursor> begin(Optional<List<ByteBuffer>> keys) {
    onAtEnd(loop.nowNanos());
    return continueTo(Long.MAX_VALUE, keys);
  }

  /** The prefix of all keys that a query can match; empty for other topics, or if there is none. */
  private static Optional<OpaqueBytes> prefixOf(TopicImage topic, Query query) {
    return topic.settings().get(TopicSettings.PRESENCE_ENABLE)
        ? query
            .keyRanges()
            .filter(keys -> keys.ranges().size() == 1 && keys.ranges().get(0).isPrefix())
            .map(keys -> keys.ranges().get(0).bytes())
            .filter(bytes -> bytes.size() <= KeyPage.MAX_EXACT_KEY_BYTES)
        : Optional.empty();
  }

  /**
   * Begins with the rows of a room in a presence topic. Most records there are outdated, so reading
   * only the listed ones costs far less than a scan. The table scans if the room is large, or the
   * index does not answer now.
   */
  private Future<TableCursor> beginRoom(OpaqueBytes prefix) {
    onAtEnd(loop.nowNanos());
    endOffset = Long.MAX_VALUE;
    return list(prefix, Optional.empty(), new TreeSet<>(), MAX_PAGES);
  }

  private Future<TableCursor> list(
      OpaqueBytes prefix, Optional<OpaqueBytes> after, NavigableSet<Long> rows, int pagesLeft) {
    List<PartitionId> own = List.of(topic.get().partitionId(partition));
    return loop.clients()
        .keys()
        .list(own, prefix, after, PAGE_ROWS, loop.image().version(), loop.inMs(ATTEMPT_MS))
        .compose(
            pages -> {
              KeyPage page = pages.get(0);
              page.entries().forEach(row -> rows.add(row.offset()));
              if (page.error() != ErrorCode.NONE
                  || (page.next().isPresent() && (pagesLeft == 1 || rows.size() >= PAGE_ROWS))) {
                return begin(Optional.empty());
              }
              // The rows that have changed since the first page follow in the log.
              endOffset = Math.min(endOffset, page.indexedEndOffset());
              isRoom = page.next().isEmpty();
              return isRoom
                  ? Future.succeededFuture(endAt(endOffset, rows.headSet(endOffset, false)))
                  : list(prefix, page.next().map(OpaqueBytes::copyOf), rows, pagesLeft - 1);
            });
  }

  private TableCursor endAt(long end, @Nullable NavigableSet<Long> rows) {
    endOffset = end;
    listed = rows;
    heapBytes += rows == null ? 0 : LIST_BYTES + rows.size() * LISTED_ROW_BYTES;
    return this;
  }

  /** The most bytes to read at an offset. */
  public int readBytes(long offset, int usual) {
    return isRoom && offset < endOffset ? Math.min(usual, ROOM_READ_BYTES) : usual;
  }

  private Future<KeyOffsets> find(List<ByteBuffer> keys) {
    return loop.clients()
        .keys()
        .find(topic.get(), OptionalInt.of(partition), keys, loop.requestDeadline())
        .map(all -> all.get(0));
  }

  /** The end of the first pass. */
  public long endOffset() {
    return endOffset;
  }

  /** The end of the first pass, or of the later one that leaves out outdated records. */
  public long passEndOffset(boolean isFirstPass) {
    return isFirstPass || latest == null ? endOffset : latest.passEndOffset();
  }

  /** The first offset from this one on that has to be read. */
  public long nextWanted(long offset) {
    return listed == null || offset >= endOffset
        ? offset
        : Objects.requireNonNullElse(listed.ceiling(offset), endOffset);
  }

  /** Finds the offsets among these records that are rows of the table. */
  private Future<LongPredicate> rowsOf(Filtered scanned) {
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
        : find(List.copyOf(keys)).map(found -> new HashSet<>(found.offsets())::contains);
  }

  /**
   * The records of a scan that are sent.
   *
   * @param shown the rows of a live view after its first pass
   */
  public Future<Filtered> keep(
      Filtered scanned, boolean isFirstPass, @Nullable Set<String> shown, long credit) {
    return (isFirstPass || latest == null ? rowsOf(scanned) : latest.choose(scanned, shown))
        .map(
            rows -> {
              Filtered kept = scanned.keeping(rows, credit);
              isAmongOutdated = kept.records() == 0 && kept.nextOffset() == scanned.nextOffset();
              return kept;
            });
  }

  /** The records that a scan may take beyond the credit: among outdated ones, a whole block. */
  public long leastScanRecords() {
    return isAmongOutdated ? Integer.MAX_VALUE : SCAN_RECORDS;
  }

  /** The same for bytes. */
  public int leastScanBytes() {
    return isAmongOutdated ? Integer.MAX_VALUE : SCAN_BYTES;
  }

  /** Notes that the client has had all records that were stable at this monotonic time. */
  public void onAtEnd(long nanos) {
    atEndNanos = OptionalLong.of(nanos);
  }

  /** Whether a tombstone that the client needs may be missing from the batches of a read. */
  public boolean mayMissTombstone(ReadResult result, RecordSlice read, long position)
      throws IOException {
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
