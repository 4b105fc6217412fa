package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.KeyHints;
import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.ScanMemory;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.LatestRows;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.cursor.TableCursor;
import io.millrace.endpoint.session.search.MatchSearch;
import io.millrace.endpoint.session.tail.SharedFilters;
import io.millrace.endpoint.session.tail.TailClient;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.filter.RowChanges;
import io.millrace.model.OffsetResult;
import io.millrace.model.keys.KeyHint;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The filter of one stream. A cursor that is behind is scanned on a worker, one block at a time;
 * near the end, or if many are behind, it follows a shared scan. Skipped records use no credit, and
 * the client hears of them every few seconds.
 *
 * <p>Threading: its session's.
 */
final class StreamFilter {
  private static final long NEAR_OFFSETS = 8_192;

  private final SharedFilters.Filter shared;

  private final RecordStream stream;
  private final TailClient tails;
  private final StreamSession session;
  private final SessionLoop loop;
  final Query query;
  private final boolean tellsProgress;
  final KeyHints hints;

  /** The position at which each cursor began to skip records that the client has not heard of. */
  private Map<StreamCursor, Long> untold = new LinkedHashMap<>(2);

  private long toldUndecodable;

  /**
   * @param tellsProgress whether the client knows the message; not if only its ticket filters
   */
  StreamFilter(RecordStream stream, SharedFilters.Filter shared, boolean tellsProgress) {
    this.stream = stream;

    this.tails = stream.tails;
    this.session = stream.session();
    this.loop = session.loop();
    this.query = shared.followed;
    this.shared = shared;
    this.hints = new KeyHints(loop, tails.access, shared.keys);
    this.tellsProgress = tellsProgress;
  }

  /** A search for the records that the stream would get. */
  MatchSearch newSearch() {
    return new MatchSearch(
        loop, tails.access, shared.searched, session.isolation(), loop.requestDeadline());
  }

  /** The hint for a cursor's next read. */
  Optional<KeyHint> hint(StreamCursor cursor) {
    if (cursor.table() != null && cursor.isInFirstPass()) {
      return hints.of(cursor.partition(), cursor.table().endOffset(), false, maxRecords(cursor));
    }
    // A live view also needs the records that remove a row without matching.
    return cursor.rows() == null
        ? hints.of(cursor.partition(), Long.MAX_VALUE, false, maxRecords(cursor))
        : Optional.empty();
  }

  private long maxRecords(StreamCursor cursor) {
    TableCursor table = cursor.tableInPass();
    return Math.max(stream.credit().records(), table == null ? 0 : table.leastScanRecords());
  }

  private int maxBytes(StreamCursor cursor) {
    TableCursor table = cursor.tableInPass();
    long bytes = Math.max(stream.credit().bytes(), table == null ? 0 : table.leastScanBytes());
    return (int) Math.min(Scan.BLOCK_BYTES, bytes);
  }

  /**
   * Whether a shared scan, which uses no index, had better read these records than the stream
   * itself.
   */
  boolean shouldShare(
      StreamCursor cursor, ReadResult result, RecordSlice slice, boolean isCrowded) {
    IndexedRead indexed = result.indexed().orElse(null);
    boolean isNearEnd =
        slice.nextOffset() >= cursor.endOffset()
            && (indexed == null || indexed.readBytes() <= Scan.BLOCK_BYTES);
    LatestRows latest = cursor.latestRows();
    return !cursor.scansAlone()
        && !cursor.isInFirstPass()
        && (indexed == null || indexed.isDense())
        && (latest == null ? isCrowded || isNearEnd : latest.isLevel() && isNearEnd);
  }

  /**
   * Whether a shared scan can read for the cursor without a look at its next records. The readers
   * of outputs mostly start near the end, where the index lists nothing yet.
   */
  boolean canShare(StreamCursor cursor) {
    return !cursor.scansAlone()
        && !cursor.isInFirstPass()
        && cursor.latestRows() == null
        && (!hints.isIndexed(cursor.partition())
            || loop.image().hasOutputs(cursor.partition().topicId()))
        && !stream.skips(cursor);
  }

  /**
   * Whether a cursor is outside the log, or so far behind that an index serves it better than a
   * shared scan.
   */
  boolean needsOwnRead(StreamCursor cursor, OffsetResult end) {
    long backlog = end.offset() - cursor.position();
    return cursor.position() < end.logStartOffset()
        || backlog < 0
        || (backlog > NEAR_OFFSETS && hints.isIndexed(cursor.partition()));
  }

  /**
   * Filters a block as far as the credit goes, and releases it.
   *
   * @param deliver runs in a task of the scheduler, and the matches' memory is held until it
   *     returns
   */
  void scan(
      StreamCursor cursor,
      RecordSlice slice,
      Supplier<Priority> priority,
      Consumer<AsyncResult<Filtered>> deliver) {
    ScanMemory memory = loop.scans().newMemory();
    Consumer<AsyncResult<Filtered>> deliverAndRelease =
        done -> {
          try {
            deliver.accept(done);
          } finally {
            memory.release();
          }
        };
    scan(cursor, slice, memory)
        .onComplete(done -> loop.schedule(priority.get(), () -> deliverAndRelease.accept(done)));
  }

  private Future<Filtered> scan(StreamCursor cursor, RecordSlice slice, ScanMemory memory) {
    TableCursor table = cursor.tableInPass();
    boolean isFirstPass = cursor.isInFirstPass();
    long credit = stream.credit().records();
    Set<String> shown = !isFirstPass && cursor.rows() != null ? cursor.rows().keys() : null;
    long blockEnd = slice.nextOffset();
    Scan scan =
        new Scan(
            query,
            tails.access,
            cursor.topic(),
            slice,
            cursor.position(),
            table == null ? Long.MAX_VALUE : table.passEndOffset(isFirstPass),
            maxRecords(cursor),
            maxBytes(cursor),
            shown == null ? null : () -> new RowChanges(query, shown));
    return loop.scans()
        .scan(scan, memory)
        .compose(
            filtered -> {
              if (!isLarge(filtered)) {
                memory.release(); // The turns of reads bound these matches.
              }

              cursor.scanAlone(cursor.scansAlone() && filtered.nextOffset() < blockEnd);
              return table == null
                  ? Future.succeededFuture(filtered)
                  : table.keep(filtered, isFirstPass, shown, credit);
            });
  }

  /** Whether matches are far larger than a block, which takes a large record. */
  static boolean isLarge(Filtered matches) {
    return matches.batch().limit() > 4 * Scan.BLOCK_BYTES;
  }

  /** Called when the records of a scan were written, as far as the socket took them. */
  void onScanned(StreamCursor cursor, Filtered filtered) {
    tails.onWorked(filtered.undecodable(), 0);
    // A batch that was begun is sent to its end.
    tails.updateRows(
        cursor, filtered, stream.isInBatch() ? filtered.nextOffset() : cursor.position());
    if (cursor.position() < filtered.nextOffset() || !stream.isOpen()) {
      return;
    }
    if (filtered.damagedEndOffset() >= 0) {
      stream.gap(cursor, filtered.damagedEndOffset(), GapCause.DAMAGED);
    }
    if (cursor.table() != null
        && cursor.table().nextWanted(cursor.position()) > cursor.position()) {
      tails.onSkipped(cursor, cursor.table().nextWanted(cursor.position()), cursor.leaderEpoch());
    }
  }

  /** Notes that a cursor has moved from this offset without a message. */
  void onUntold(StreamCursor cursor, long fromOffset) {
    untold.putIfAbsent(cursor, fromOffset);
  }

  /** Notes that the client knows where the cursor is, or need not. */
  void onTold(StreamCursor cursor) {
    if (!untold.isEmpty()) {
      untold.remove(cursor);
    }
  }

  /** Reports all progress, and folds after the present task, which may still use the cursors. */
  void onCaughtUp() {
    tails.settleAll();
    tellProgress();
    if (tails.readsKeys()) {
      loop.tasks().later(this::fold);
    }
  }

  /** Folds the quiet cursors of a key reader, if all have caught up and its client knows that. */
  private void fold() {
    if (tails.readsKeys() && untold.isEmpty() && stream.canFold() && stream.cursors.fold(tails)) {
      untold = new LinkedHashMap<>(2);
      stream.reader.trim();
    }
  }

  /** Reports the progress, and leaves the shared scans if the client has used up a quota. */
  void onRound() {
    tails.settleAll();
    if (session.isWritable()) {
      tellProgress();
    }
    session.throttle().onFiltered();
    if (!session.throttle().isReceiving()) {
      stream.cursors.all().forEach(stream::leaveTail);
    }
    fold();
    stream.cursors.unfolded().forEach(cursor -> cursor.markBusy(false));
  }

  /** Tells the client of skipped and undecodable records, if there are new ones. */
  private void tellProgress() {
    long undecodable = tails.undecodable();
    if ((untold.isEmpty() && undecodable == toldUndecodable) || stream.isInBatch()) {
      return;
    } else if (tellsProgress) {
      stream.tokens.sendProgress(undecodable);
    } else {
      Map.copyOf(untold).forEach(stream::tellOfHidden);
    }
    untold.clear();
    toldUndecodable = undecodable;
  }
}
