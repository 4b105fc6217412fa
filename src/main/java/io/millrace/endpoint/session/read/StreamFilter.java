package io.millrace.endpoint.session.read;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyHints;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.feed.Interest;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.StreamException;
import io.millrace.model.keys.KeyHint;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The filter of one stream. A cursor that is behind is scanned on a worker, one block at a time;
 * near the end, or if many are behind, it follows a {@link SharedScan}. Skipped records use no
 * credit, and the client hears of them every few seconds.
 *
 * <p>Threading: its session's.
 */
final class StreamFilter {
  /** A table's first pass drops most records after the scan, so small credit does not limit it. */
  private static final int MIN_TABLE_RECORDS = 1_000;

  final SharedFilters.Filter shared;

  private final RecordStream stream;
  private final StreamCursors cursors;
  private final StreamSession session;
  private final SessionLoop loop;
  private final Query query;
  private final ClientAccess access;
  private final boolean tellsProgress;
  private final boolean isTable;
  private final KeyHints hints;

  /** The position at which each cursor began to skip records that the client has not heard of. */
  private Map<StreamCursor, Long> untold = new LinkedHashMap<>(2);

  private long undecodable;
  private long toldUndecodable;

  /**
   * @param tellsProgress whether the client knows the message; not if only its ticket filters
   */
  StreamFilter(
      RecordStream stream,
      StreamCursors cursors,
      SharedFilters.Filter shared,
      ClientAccess access,
      boolean tellsProgress,
      boolean isTable) {
    this.stream = stream;
    this.cursors = cursors;
    this.session = stream.session();
    this.loop = session.loop();
    this.query = shared.followed;
    this.shared = shared;
    this.access = access;
    this.hints = new KeyHints(loop, access, shared.keys);
    this.tellsProgress = tellsProgress;
    this.isTable = isTable;
    if (isTable) {
      session.streams().countAtEachSweep();
    }
  }

  /** Notes that an index has an entry with so many terms for its query. */
  void onFiled(int terms) {
    shared.onFiled(terms);
    session.streams().countAtNextSweep();
  }

  Query query() {
    return query;
  }

  /** Whether it is among the {@link KeyReaders}. */
  boolean readsKeys() {
    return shared.keys != null && !isTable;
  }

  boolean isLiveView() {
    return isTable && !query.testsOnlyKeys();
  }

  Interest interestIn(StreamCursor cursor) {
    return stream.interests().of(cursor);
  }

  /** Whether a scan reads for one of its cursors. */
  boolean follows(SharedScan scan) {
    return cursors.scanOf(scan.key().partition()) == scan;
  }

  /** The cursor that a scan reads for; null if there is none. */
  @Nullable StreamCursor cursorAt(SharedScan scan) {
    return follows(scan) ? cursors.find(scan.key().partition()) : null;
  }

  /** A search for the records that the stream would get. */
  MatchSearch newSearch() {
    return new MatchSearch(
        loop, access, shared.searched, session.isolation(), loop.requestDeadline());
  }

  KeyHints hints() {
    return hints;
  }

  /** The hint for a cursor's next read. */
  Optional<KeyHint> hint(StreamCursor cursor) {
    long credit = stream.credit().records();
    if (cursor.table != null && cursor.isInFirstPass()) {
      return hints.of(
          cursor.partition, cursor.table.endOffset(), false, Math.max(credit, MIN_TABLE_RECORDS));
    }
    // A live view also needs the records that remove a row without matching.
    return cursor.rows == null
        ? hints.of(cursor.partition, Long.MAX_VALUE, false, credit)
        : Optional.empty();
  }

  /**
   * Whether a shared scan, which uses no index, had better read these records than the stream
   * itself.
   */
  boolean shouldShare(
      StreamCursor cursor, ReadResult result, RecordSlice slice, boolean isCrowded) {
    IndexedRead indexed = result.indexed().orElse(null);
    boolean isNearEnd =
        slice.nextOffset() >= cursor.endOffset
            && (indexed == null || indexed.readBytes() <= Scan.BLOCK_BYTES);
    return !cursor.scansAlone
        && !cursor.isInFirstPass()
        && (indexed == null || indexed.isDense())
        && (isCrowded || isNearEnd);
  }

  /** Whether a shared scan can read for the cursor without a look at its next records. */
  boolean canShare(StreamCursor cursor) {
    return !cursor.scansAlone
        && !cursor.isInFirstPass()
        && !hints.isIndexed(cursor.partition)
        && !stream.skips(cursor);
  }

  /** Lets a shared scan read for the cursor. */
  void share(StreamCursor cursor) {
    stream.toTailing(cursor);
    cursor.scansAlone = false;
    cursor.failures = 0;
    if (readsKeys()) {
      stream.interests().joinKeyReaders(this, cursor);
    }
    stream.shared().scans.join(this, cursor, session.isolation());
  }

  /** Filters a block as far as the credit goes, and releases it. */
  Future<Filtered> scan(StreamCursor cursor, RecordSlice slice) {
    TableCursor table = cursor.isInFirstPass() ? cursor.table : null;
    long credit = stream.credit().records();
    long blockEnd = slice.nextOffset();
    Scan scan =
        new Scan(
            query,
            access,
            cursor.topic,
            slice,
            cursor.position,
            table == null ? Long.MAX_VALUE : table.endOffset(),
            table == null ? credit : Math.max(credit, MIN_TABLE_RECORDS),
            (int) Math.min(Scan.BLOCK_BYTES, stream.credit().bytes()),
            table == null && cursor.rows != null ? cursor.rows.keys() : null);
    return loop.scans()
        .scan(scan)
        .compose(
            filtered -> {
              cursor.scansAlone &= filtered.nextOffset() < blockEnd;
              return table == null
                  ? Future.succeededFuture(filtered)
                  : table.rowsOf(filtered).map(rows -> filtered.keeping(rows, credit));
            });
  }

  /** Called when the records of a scan were written, as far as the socket took them. */
  void onScanned(StreamCursor cursor, Filtered filtered) {
    undecodable += filtered.undecodable();
    // A batch that was begun is sent to its end.
    updateRows(cursor, filtered, stream.isInBatch() ? filtered.nextOffset() : cursor.position);
    if (cursor.position < filtered.nextOffset() || !stream.isOpen()) {
      return;
    }
    if (filtered.damagedEndOffset() >= 0) {
      stream.gap(cursor, filtered.damagedEndOffset(), "damaged");
    }
    if (cursor.table != null && cursor.table.nextWanted(cursor.position) > cursor.position) {
      onSkipped(cursor, cursor.table.nextWanted(cursor.position), cursor.leaderEpoch);
    }
  }

  /** Follows the rows of a live view, and ends the stream if there is no memory for them. */
  private void updateRows(StreamCursor cursor, Filtered delivered, long endOffsetExclusive) {
    if (cursor.rows == null) {
      return;
    }
    try {
      cursor.rows.onDelivered(delivered, endOffsetExclusive);
    } catch (StreamException e) {
      loop.services()
          .journal()
          .refusals()
          .onLimit(
              session.identity().principal().name(),
              access.address(),
              "a live view of '%s' was ended: %s".formatted(cursor.topic, e.getMessage()));
      stream.sendError(e);
      stream.end(String.valueOf(e.getMessage()));
    }
  }

  /** Moves a cursor past records that do not match. */
  void onSkipped(StreamCursor cursor, long nextOffset, int leaderEpoch) {
    cursor.leaderEpoch = leaderEpoch;
    stream.delivered(cursor, nextOffset, 0, 0);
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

  /** Counts what a shared scan has done for the stream. */
  void onWorked(long undecodableRecords, long nanos) {
    undecodable += undecodableRecords;
    access.quotas().useTime(nanos);
  }

  /** Writes a shared scan's matches; false if the stream must read for itself instead. */
  boolean offer(StreamCursor cursor, SharedRecords records, long undecodableRecords) {
    try {
      boolean isTaken = records.offer(stream, cursor);
      cursor.isBusy = true;
      undecodable += isTaken ? undecodableRecords : 0;
      return isTaken;
    } catch (UnparsedSchemaException e) {
      return false;
    }
  }

  /** The same for the changes of a live view. */
  boolean offerChanges(StreamCursor cursor, Filtered changes, int leaderEpoch) {
    try (SharedRecords records =
        new SharedRecords(loop, changes.slice(), changes.fromOffset(), leaderEpoch, 1)) {
      if (!offer(cursor, records, changes.undecodable())) {
        return false;
      }
    }
    updateRows(cursor, changes, changes.nextOffset());
    return true;
  }

  /** Whether the client may see the schemas by which a shared scan has decoded. */
  boolean maySee(RecordSchemas.View used) {
    return loop.schemas().view(access).covers(used);
  }

  /**
   * Takes a cursor back from its shared scan.
   *
   * @param scansAlone whether it must get past the next records before it shares again
   */
  void dismiss(StreamCursor cursor, boolean scansAlone) {
    stream.leaveTail(cursor);
    cursor.scansAlone = scansAlone;
    // It has not been too slow for records that it has only just asked for.
    if (cursor.position < cursor.endOffset) {
      cursor.slow = false;
      cursor.heldRounds = 0;
    }
    stream.pump();
  }

  /** Called when a shared scan has reached the end for one of the cursors. */
  void onArrived() {
    stream.checkCaughtUp();
  }

  /** Brings the positions of the cursors that are not folded up to date. */
  void settle() {
    for (StreamCursor cursor : cursors.unfolded()) {
      if (cursor.scan != null) {
        cursor.scan.settle(cursor);
      }
    }
  }

  /** Takes note of all skipped records, and of the work for them. */
  void settleAll() {
    cursors.unfoldMoved();
    settle();
    stream.interests().settle(this);
  }

  /** Folds the quiet cursors of a key reader, if all have caught up and its client knows that. */
  void fold() {
    if (readsKeys() && untold.isEmpty() && stream.canFold() && cursors.fold(this)) {
      untold = new LinkedHashMap<>(2);
      stream.onFolded();
    }
  }

  /** Reports the progress, and leaves the shared scans if the client has used up a quota. */
  void onRound() {
    settleAll();
    if (session.isWritable()) {
      tellProgress();
    }
    session.throttle().onFiltered();
    if (!session.throttle().isReceiving()) {
      cursors.all().forEach(stream::leaveTail);
    }
    fold();
    cursors.unfolded().forEach(cursor -> cursor.isBusy = false);
  }

  /** Tells the client of skipped and undecodable records, if there are new ones. */
  void tellProgress() {
    if ((untold.isEmpty() && undecodable == toldUndecodable) || stream.isInBatch()) {
      return;
    } else if (tellsProgress) {
      stream.tokens().sendProgress(undecodable);
    } else {
      Map.copyOf(untold).forEach(stream::tellOfHidden);
    }
    untold.clear();
    toldUndecodable = undecodable;
  }
}
