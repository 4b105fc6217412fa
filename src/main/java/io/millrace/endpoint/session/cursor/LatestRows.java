package io.millrace.endpoint.session.cursor;

import io.millrace.filter.Filtered;
import io.millrace.filter.RowChanges;
import io.millrace.model.KeyOffsets;
import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordReader;
import io.millrace.record.StoredRecords;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The choice of records for a table with {@code onSlow=latest} that is behind in one partition. It
 * reads in passes, each up to the end that was stable when the pass began.
 *
 * <p>A key is looked up when a pass first meets it. Its latest record is then <em>due</em>: the
 * records before it are left out, and it is sent even if it is outdated by then. So a busy key does
 * not starve. The index has no offset for a deleted key, so the next tombstone is due instead.
 *
 * <p>Invariant: a record is left out only if the client has its key's later state, or the log has
 * that state at a higher offset. So any stream can continue from any position. A block may be
 * scanned again, since a choice is forgotten only when the position has passed it.
 *
 * <p>Threading: its session's.
 */
public final class LatestRows {
  private static final int OWN_BYTES = 200;
  private static final int KEY_BYTES = 110;
  private static final int DUE_BYTES = 64;

  private final Function<List<ByteBuffer>, Future<KeyOffsets>> index;
  private final int maxBytes;
  private final NavigableSet<Long> due = new TreeSet<>();

  /** For each row, the offset below which only its due records are sent. */
  private Map<String, Long> decidedEnds = new HashMap<>();

  /**
   * The rows whose next tombstone from an offset on is due. Which one that is stays open, since
   * compaction may remove any but the last.
   */
  private Map<String, Long> deleted = new HashMap<>();

  /** Their tombstones in the last block, which may not have been delivered. */
  private final Map<String, Long> chosenTombstones = new HashMap<>();

  private int keyBytes;
  private long passEndOffset;

  /** The end of the records for whose sake others were left out. */
  private long awaitedEndOffset;

  private long lastReadEndOffset = Long.MAX_VALUE;
  private boolean isLevel;
  private long firstPassEndOffset = -1;
  private long completeOffset = Long.MAX_VALUE;

  /** A record with a key, other than an erasure marker. */
  private record Change(String row, long offset, boolean isTombstone) {}

  /**
   * @param maxBytes the heap for choices; a busy key beyond it gets a record of each block
   */
  LatestRows(Function<List<ByteBuffer>, Future<KeyOffsets>> index, int maxBytes) {
    this.index = index;
    this.maxBytes = maxBytes;
  }

  int heapBytes() {
    return OWN_BYTES + keyBytes + (due.size() + deleted.size()) * DUE_BYTES;
  }

  /** Notes a read at a position, and begins a pass if the last one is over. */
  void onRead(long position, long stableEndOffset, boolean isInSnapshot) {
    chosenTombstones.values().removeIf(offset -> offset >= position);
    chosenTombstones.keySet().forEach(deleted::remove);
    chosenTombstones.clear();
    isLevel = position >= lastReadEndOffset && position >= awaitedEndOffset;
    lastReadEndOffset = stableEndOffset;
    if (isInSnapshot || position < passEndOffset) {
      return;
    }
    passEndOffset = stableEndOffset;
    forgetBefore(position);
    if (firstPassEndOffset < 0) {
      firstPassEndOffset = stableEndOffset;
      completeOffset = stableEndOffset;
    }
  }

  private void forgetBefore(long position) {
    due.headSet(position).clear();
    decidedEnds.values().removeIf(end -> end <= position);
    decidedEnds = new HashMap<>(decidedEnds); // A hash map never shrinks.
    deleted.keySet().retainAll(decidedEnds.keySet());
    deleted = new HashMap<>(deleted);
    keyBytes = decidedEnds.keySet().stream().mapToInt(row -> KEY_BYTES + row.length()).sum();
  }

  /** Notes that a shared scan sends it every record, until it falls behind again. */
  void onShared(long position) {
    lastReadEndOffset = Long.MAX_VALUE;
    passEndOffset = 0;
    forgetBefore(position);
  }

  /** Whether it has got as far as its last read went, and so may follow a shared scan. */
  public boolean isLevel() {
    return isLevel;
  }

  /** Whether a client at this position has each row as of its subscription, or a later state. */
  boolean isCompleteAt(long position) {
    return position >= completeOffset;
  }

  /** The offset at which a scan has to stop, so that the next lookups are made late. */
  public long passEndOffset() {
    return passEndOffset;
  }

  /** Whether records were left out for one that a log with this end lacks. */
  public boolean awaitsFrom(long endOffset) {
    return awaitedEndOffset > endOffset;
  }

  /**
   * Finds the offsets to send among these records.
   *
   * @param shown the rows of a live view, which gets each removal of a row that it has; null for
   *     other tables
   */
  public Future<LongPredicate> choose(Filtered scanned, @Nullable Set<String> shown) {
    Set<Long> sent = new HashSet<>();
    List<Change> changes = new ArrayList<>();
    Map<String, Change> undecided = new LinkedHashMap<>();
    Map<String, ByteBuffer> keys = new LinkedHashMap<>();
    try (StoredRecords records = scanned.read()) {
      for (; records.hasMore(); records.skip()) {
        RecordReader record = records.current();
        ByteBuffer key = record.key();
        if (record.isErasure()) {
          sent.add(record.offset());
        } else if (key != null) {
          Change change =
              new Change(RowChanges.rowOf(key), record.offset(), record.value() == null);
          changes.add(change);
          if (change.offset() >= decidedEnds.getOrDefault(change.row(), 0L)
              && (shown == null || !change.isTombstone())) {
            undecided.put(change.row(), change);
            keys.computeIfAbsent(change.row(), first -> Buffers.copy(key));
          }
        }
      }
    }
    Future<Set<Long>> decided =
        keys.isEmpty()
            ? Future.succeededFuture(sent)
            : index
                .apply(List.copyOf(keys.values()))
                .map(found -> decideAll(List.copyOf(undecided.values()), found, sent, scanned));
    return decided.map(chosen -> withDue(chosen, changes, shown)::contains);
  }

  private Set<Long> decideAll(
      List<Change> lastOfBlock, KeyOffsets found, Set<Long> sent, Filtered scanned) {
    for (int i = 0; i < lastOfBlock.size(); i++) {
      long end = decide(lastOfBlock.get(i), found.offsets().get(i), found.indexedEndOffset(), sent);
      awaitedEndOffset = Math.max(awaitedEndOffset, end);
      if (scanned.fromOffset() < firstPassEndOffset) {
        completeOffset = Math.max(completeOffset, end);
      }
    }
    return sent;
  }

  /** Decides on a key by its last record in a block, and returns the end of the awaited record. */
  private long decide(Change last, long latestOffset, long indexedEndOffset, Set<Long> sent) {
    boolean isDeleted = latestOffset == KeyOffsets.ABSENT;
    boolean hasRoom = heapBytes() < maxBytes;
    if (isDeleted && last.offset() < indexedEndOffset) {
      if (hasRoom) {
        deleted.put(last.row(), decidedEnds.getOrDefault(last.row(), 0L));
        outdate(last.row(), indexedEndOffset);
      } else if (last.isTombstone()) {
        sent.add(last.offset());
      }
      return indexedEndOffset;
    }
    // The index does not know a record that is not committed.
    long offset = Math.max(latestOffset, last.offset());
    if (hasRoom) {
      outdate(last.row(), offset + 1);
      due.add(offset);
    } else if (offset == last.offset() || offset >= passEndOffset) {
      sent.add(last.offset());
    }
    return offset + 1;
  }

  private void outdate(String row, long endOffset) {
    if (decidedEnds.put(row, endOffset) == null) {
      keyBytes += KEY_BYTES + row.length();
    }
  }

  private Set<Long> withDue(Set<Long> sent, List<Change> changes, @Nullable Set<String> shown) {
    Map<String, Boolean> isShownNow = new HashMap<>();
    for (Change change : changes) {
      if (change.isTombstone()
          && change.offset() >= deleted.getOrDefault(change.row(), Long.MAX_VALUE)
          && chosenTombstones.putIfAbsent(change.row(), change.offset()) == null
          && shown == null) {
        sent.add(change.offset());
      }
      boolean isSent =
          (shown != null && change.isTombstone())
              ? isShownNow.getOrDefault(change.row(), shown.contains(change.row()))
              : sent.contains(change.offset()) || due.contains(change.offset());
      if (isSent) {
        sent.add(change.offset());
        isShownNow.put(change.row(), !change.isTombstone());
      }
    }
    return sent;
  }
}
