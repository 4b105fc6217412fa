package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnknownSchemaException;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.Filtered;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared reader of one partition for filtered cursors. It works in rounds: it matches records
 * against all queries, hands the matches out, and only then moves its position. A cursor without a
 * match is not visited; it is at that position, and {@link #settle} says so. A cursor that cannot
 * take a delivery leaves, and its stream scans for it.
 *
 * <p>Invariants: {@code position <= scanned}. Each follower has got all its matches below the
 * larger of its own position and {@code position}; none joins below {@code scanned}.
 *
 * <p>Threading: its loop's event loop, in tasks of its scheduler.
 */
final class FilteredTailer {
  private static final Logger LOG = LoggerFactory.getLogger(FilteredTailer.class);

  /** A cursor may wait for so many offsets more than it has to read itself. */
  private static final long NEAR_OFFSETS = 4_096;

  private static final int RETRY_MS = 100;

  private final SessionLoop loop;
  private final FilteredTailers tailers;
  private final FilteredTailers.Key key;
  private final TailFailover fetch;
  private final ReadSpacing spacing;
  private final Audiences audiences;

  /** The followers that have not reached the end as it was when they joined. */
  private final Set<StreamCursor> arriving = new LinkedHashSet<>();

  private long position;
  private long scanned;

  /** Until its first read, it goes back as far as this for a cursor that joins. */
  private long lowestStart;

  private int leaderEpoch = -1;

  /** The latest epoch of a read. A cursor from before it has missed the comparison of the logs. */
  private int readEpoch = -1;

  /**
   * The latest epoch of a cursor that has joined. A late reply of an earlier leader is not for it.
   */
  private int joinedEpoch = -1;

  private @Nullable Block block;
  private long scanNanos;

  /** Its turn among the passes, which lasts for one block. */
  private @Nullable Promise<Void> turn;

  /** Whether it has reached the end once, and so is no pass over a backlog. */
  private boolean isLive;

  private boolean isAtEnd;
  private boolean closed;

  /** The records of one read. */
  private static final class Block {
    private final StoredRecords records;
    private final ReadResult read;
    private boolean schemasAreCurrent;

    Block(StoredRecords records, ReadResult read) {
      this.records = records;
      this.read = read;
    }
  }

  FilteredTailer(
      SessionLoop loop,
      FilteredTailers tailers,
      LiveViews liveViews,
      FilteredTailers.Key key,
      StreamCursor first) {
    this.loop = loop;
    this.tailers = tailers;
    this.key = key;
    this.audiences = new Audiences(row -> liveViews.holdersOf(key.partition(), row));
    this.fetch =
        new TailFailover(
            loop, key.partition(), key.isolation(), tailers.leaderRetries, this::preceding);
    this.position = Math.min(first.position, first.endOffset);
    this.scanned = position;
    this.spacing = new ReadSpacing(loop.nowNanos());
    this.isAtEnd = position == first.endOffset;
    this.lowestStart = position - backlog(first) - NEAR_OFFSETS;
  }

  private static long backlog(StreamCursor cursor) {
    return Math.max(0, cursor.endOffset - cursor.position);
  }

  /**
   * Whether it can read for the cursor, which then waits at most about twice as long as alone.
   *
   * @param isGathering whether it waits for others, so that even a few offsets take long
   */
  boolean suits(StreamCursor cursor, boolean isGathering) {
    return hasLogOf(cursor)
        && cursor.position >= Math.min(scanned, lowestStart)
        && Math.min(cursor.position, cursor.endOffset) - position
            <= backlog(cursor) + (isGathering ? 0 : NEAR_OFFSETS);
  }

  /**
   * Whether the cursor has missed no comparison of logs, and the block in hand is not of a leader
   * before its own.
   */
  private boolean hasLogOf(StreamCursor cursor) {
    return !cursor.precedes(readEpoch) && (block == null || cursor.leaderEpoch <= readEpoch);
  }

  void add(StreamFilter filter, StreamCursor cursor) {
    if (cursor.position < scanned) {
      if (cursor.position < lowestStart) {
        throw new IllegalStateException(
            "a follower at " + cursor.position + " of a reader at " + scanned);
      }
      position = cursor.position;
      scanned = position;
      isAtEnd = false;
    }
    audiences.add(filter, cursor);
    cursor.tailer = this;
    joinedEpoch = Math.max(joinedEpoch, cursor.leaderEpoch);
    if (cursor.position < cursor.endOffset) {
      arriving.add(cursor);
    }
  }

  /** Brings a cursor's position up to date, and tells its stream of the work for it. */
  void settle(StreamCursor cursor) {
    Audiences.Follower follower = audiences.get(cursor);
    if (cursor.position < position) {
      follower.filter.onSkipped(cursor, position, leaderEpoch);
    }
    if (cursor.table != null && isAtEnd && cursor.position >= cursor.endOffset) {
      cursor.table.onAtEnd(loop.nowNanos());
    }
    double nanos = follower.takeEvaluations() * scanNanos / Math.max(1, audiences.steps());
    follower.filter.onWorked(follower.takeUndecodable(), (long) nanos);
  }

  void remove(StreamCursor cursor) {
    settle(cursor);
    audiences.remove(cursor);
    arriving.remove(cursor);
    cursor.tailer = null;
    if (audiences.size() == 0) {
      close();
    }
  }

  /** Scans the present block and hands out its matches, for as long as the scheduler allows. */
  private void work() {
    while (!closed && step()) {
      if (!loop.scheduler().hasTime()) {
        goOn();
        return;
      }
    }
  }

  /** Returns false if it has to wait. */
  private boolean step() {
    if (audiences.handOutNext(loop.services().crowdLimits().readersPerStep(), this::deliver)) {
      return true;
    }
    position = scanned;
    Block current = block;
    if (current == null) {
      readNext();
      return false;
    } else if (current.records.isDamaged()) {
      dismiss(follower -> true, true);
    } else if (current.records.hasMore() || current.records.nextOffset() > position) {
      return scan(current);
    } else {
      block = null;
      isAtEnd = position >= current.read.lastStableOffset();
      tellArrived();
      tailers.merge(key);
    }
    return true;
  }

  /** Reads the next block, or the first. */
  void readNext() {
    endTurn();
    isLive |= isAtEnd;
    long pauseNanos = isAtEnd ? spacing.nextPauseNanos(loop.nowNanos()) : 0;
    if (!isLive) {
      loop.queues()
          .passes
          .hold(
              own -> {
                turn = own;
                read();
              });
    } else if (pauseNanos > 0) {
      loop.tasks().afterReading(pauseNanos, this::read);
    } else {
      read();
    }
  }

  private void read() {
    lowestStart = Long.MAX_VALUE;
    if (closed) {
      endTurn();
    } else {
      fetch.read(position, Scan.BLOCK_BYTES, this::onResult);
    }
  }

  private void endTurn() {
    if (turn != null) {
      turn.tryComplete();
    }
  }

  private void onResult(ReadResult result) {
    int epoch = result.leaderEpoch();
    readEpoch = Math.max(readEpoch, epoch);
    if (result.error() != ErrorCode.NONE) {
      dismiss(follower -> true, !result.error().retriable());
    } else if (epoch != leaderEpoch || epoch < joinedEpoch) {
      joinedEpoch = epoch;
      dismiss(follower -> follower.cursor.isOfOtherLeader(epoch), false);
    }
    result.slice().ifPresent(slice -> take(result, slice));
    goOn();
  }

  /** The settled cursors whose positions the leader of this epoch may lack. */
  private List<StreamCursor> preceding(int epoch) {
    List<StreamCursor> cursors = new ArrayList<>();
    for (Audiences.Follower follower : audiences.all()) {
      if (follower.cursor.tailer == this && follower.cursor.precedes(epoch)) {
        settle(follower.cursor);
        cursors.add(follower.cursor);
      }
    }
    return cursors;
  }

  private void take(ReadResult result, RecordSlice slice) {
    try {
      if (audiences.hasTables() && TableCursor.lacksRecords(slice, position)) {
        isAtEnd = false;
        dismiss(follower -> follower.cursor.table != null, true);
      }
      RecordSlice visible = loop.visible(key.isolation(), result, slice);
      block =
          new Block(StoredRecords.of(visible, position, loop.decompressionBudgetBytes()), result);
    } catch (IOException e) {
      LOG.debug("cannot read the batches of {} from offset {}", key.partition(), position, e);
      dismiss(follower -> true, true);
    } finally {
      slice.release();
    }
  }

  private void goOn() {
    loop.schedule(priority(), this::work);
  }

  private Priority priority() {
    return isLive ? Priority.LIVE : Priority.BACKLOG;
  }

  /** Matches the records of one round; false if it has to wait for a schema. */
  private boolean scan(Block current) {
    StoredRecords records = current.records;
    RecordSchemas.View schemas = loop.schemas().sharedView();
    ContentDecoder decoder = schemas.forFilter(key.topic(), current.schemasAreCurrent);
    long beganNanos = loop.nowNanos();
    RuntimeException obstacle = null;
    try {
      for (boolean hasTime = true; hasTime && isInRound(records); records.skip()) {
        audiences.match(records.current(), decoder);
        hasTime = loop.scheduler().hasTime();
      }
    } catch (UnparsedSchemaException | UnknownSchemaException | StreamException e) {
      obstacle = e;
    }
    scanNanos += loop.nowNanos() - beganNanos;
    boolean hasNext = records.hasMore() && !records.isDamaged();
    scanned = hasNext ? records.current().offset() : records.nextOffset();
    leaderEpoch = current.read.leaderEpoch();
    if (!loop.schemas().viewOf(key.topic()).covers(schemas)) {
      dismiss(follower -> !follower.filter.maySee(schemas), true);
    }
    if (obstacle != null) {
      awaitSchemas(current, obstacle);
    }
    return obstacle == null;
  }

  /** Whether there is another record, near enough to the first for one batch. */
  private boolean isInRound(StoredRecords records) {
    return records.hasMore()
        && !records.isDamaged()
        && records.current().offset() - position < Integer.MAX_VALUE;
  }

  private void awaitSchemas(Block current, RuntimeException cause) {

    if (cause instanceof UnparsedSchemaException unparsed) {
      unparsed.whenParsed(this::goOn);
    } else if (cause instanceof UnknownSchemaException) {
      loop.readSchemas()
          .onSuccess(read -> current.schemasAreCurrent = true)
          .onFailure(failed -> dismiss(follower -> true, true))
          .onComplete(done -> goOn());
    } else {
      if (cause instanceof StreamException refusal && !refusal.code().retriable()) {
        // Each stream that needs the record meets the refusal in its own scan, and tells its
        // client.
        dismiss(follower -> true, true);
      }
      loop.after(RETRY_MS, this::goOn);
    }
  }

  private void deliver(Audiences.Audience audience, List<Audiences.Follower> members) {
    if (isLive) {
      spacing.onDelivery();
    }
    if (audience.isOfViews) {
      deliverChanges(audience, members);
      return;
    }
    Map<Long, SharedRecords> byStart = new HashMap<>(2);

    try {
      for (Audiences.Follower follower : members) {
        StreamCursor cursor = follower.cursor;
        if (cursor.tailer == this && cursor.position <= audience.lastMatch()) {
          settle(cursor);
          SharedRecords records =
              byStart.computeIfAbsent(
                  cursor.position,
                  from ->
                      new SharedRecords(
                          loop,
                          audience.matches(from, scanned),
                          from,
                          leaderEpoch,
                          audience.size()));
          if (!follower.filter.offer(cursor, records)) {
            follower.filter.dismiss(cursor, true);
          }
        }
      }
    } finally {
      byStart.values().forEach(SharedRecords::close);
    }
  }

  /** Live views with one query may have different rows, so each gets a batch of its own. */
  private void deliverChanges(Audiences.Audience audience, List<Audiences.Follower> members) {
    for (Audiences.Follower follower : members) {
      StreamCursor cursor = follower.cursor;
      if (cursor.tailer == this && cursor.position <= audience.lastMatch()) {
        settle(cursor);
        Filtered changes = audience.changes(cursor, scanned);
        if (changes.records() > 0 && !follower.filter.offerChanges(cursor, changes, leaderEpoch)) {
          follower.filter.dismiss(cursor, true);
        }
      }
    }
  }

  private void tellArrived() {
    for (StreamCursor cursor : List.copyOf(arriving)) {
      if (cursor.endOffset <= position && arriving.remove(cursor)) {
        settle(cursor);
        loop.schedule(Priority.BACKLOG, audiences.get(cursor).filter::onArrived);
      }
    }
  }

  /**
   * @param scansAlone whether they must get past these records before they share again
   */
  private void dismiss(Predicate<Audiences.Follower> which, boolean scansAlone) {
    List<Audiences.Follower> leaving = audiences.all().stream().filter(which).toList();
    if (leaving.size() == audiences.size()) {
      close(); // First, or they might join it again at once.
    }
    for (Audiences.Follower follower : leaving) {
      if (follower.cursor.tailer == this) {
        follower.filter.dismiss(follower.cursor, scansAlone);
      }
    }
  }

  /** Hands its followers to a tailer that has reached the end and is not ahead of it. */
  void mergeInto(FilteredTailer other) {
    if (other.isAtEnd
        && position == scanned
        && position >= other.scanned
        && audiences.all().stream().allMatch(follower -> other.hasLogOf(follower.cursor))) {
      tellArrived();
      for (Audiences.Follower follower : audiences.all()) {
        remove(follower.cursor);
        other.add(follower.filter, follower.cursor);
      }
    }
  }

  FilteredTailers.Key key() {
    return key;
  }

  long position() {
    return position;
  }

  int size() {
    return audiences.size();
  }

  private void close() {
    closed = true;
    tailers.remove(this);
    fetch.close();
    endTurn();
    if (block != null) {
      block.records.close();
      block = null;
    }
  }
}
