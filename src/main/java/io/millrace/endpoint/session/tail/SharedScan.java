package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnknownSchemaException;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.tail.FoldableCursors.Slot;
import io.millrace.endpoint.session.tail.ScanRecipients.Recipient;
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
import java.util.Objects;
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
 * <p>Invariants: {@code position <= scanned}. Each recipient has got all its matches below the
 * larger of its own position and {@code position}; none joins below {@code scanned}.
 *
 * <p>Threading: its loop's event loop, in tasks of its scheduler.
 */
public final class SharedScan implements StreamCursor.SharedReader {
  private static final Logger LOG = LoggerFactory.getLogger(SharedScan.class);

  /** A cursor may wait for so many offsets more than it has to read itself. */
  private static final long NEAR_OFFSETS = 4_096;

  private static final int RETRY_MS = 100;

  /**
   * A round may match for one more step for so many audiences that have matches. Each of them costs
   * a message, so a scan that is behind catches up only if its messages grow.
   */
  private static final int AUDIENCES_PER_STEP = 8;

  private static final int MAX_ROUND_STEPS = 32;

  final KeyReaders.Topic keyReaders;

  private final SessionLoop loop;
  private final SharedScans scans;
  private final SharedScans.Key key;
  private final Tail tail;
  private final ScanRecipients recipients;

  /** The recipients that have not reached the end as it was when they joined. */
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

  private @Nullable ScanBlock block;
  private @Nullable Slot lastSlot;
  private boolean isDismissing;

  /** Whether the round matches more records before it hands any out. */
  private boolean isRoundOpen;

  private int roundSteps;

  /** The size of the round's values, which its matches may keep on the heap. */
  private long roundBytes;

  /** Its permit among the passes, which lasts for one block. */
  private @Nullable Promise<Void> permit;

  /** Whether it has reached the end once, and so is no pass over a backlog. */
  private boolean isLive;

  private boolean isAtEnd;
  private boolean closed;

  SharedScan(SharedScans scans, SharedScans.Key key, StreamCursor first) {
    this.loop = scans.loop;
    this.scans = scans;
    this.key = key;
    this.keyReaders = scans.keyReaders.acquire(key.partition().topicId(), key.isolation());
    this.recipients = new ScanRecipients(this, scans.liveViews, keyReaders.index);
    this.tail = new Tail(scans.context, first, key.isolation(), true, this::preceding);
    this.position = Math.min(first.position(), first.endOffset());
    this.scanned = position;
    this.isAtEnd = position == first.endOffset();
    this.lowestStart = position - backlog(first) - NEAR_OFFSETS;
  }

  private static long backlog(StreamCursor cursor) {
    return Math.max(0, cursor.endOffset() - cursor.position());
  }

  /**
   * Whether it can read for the cursor, which then waits at most about twice as long as alone.
   *
   * @param isGathering whether it waits for others, so that even a few offsets take long
   */
  boolean suits(TailClient client, StreamCursor cursor, boolean isGathering) {
    return hasLogOf(client, cursor)
        && cursor.position() >= Math.min(scanned, lowestStart)
        && Math.min(cursor.position(), cursor.endOffset()) - position
            <= backlog(cursor) + (isGathering ? 0 : NEAR_OFFSETS);
  }

  /**
   * Whether the cursor has missed no comparison of logs, and the block in hand is not of a leader
   * before its own, nor sieved without its keys.
   */
  private boolean hasLogOf(TailClient client, StreamCursor cursor) {
    return !cursor.precedes(readEpoch)
        && (block == null || cursor.leaderEpoch() <= readEpoch)
        && tail.feed.hasTakenFor(client.interestIn(cursor), cursor.position());
  }

  void add(TailClient client, StreamCursor cursor) {
    if (cursor.position() < scanned) {
      if (cursor.position() < lowestStart) {
        throw new IllegalStateException(
            "a recipient at " + cursor.position() + " of a reader at " + scanned);
      }
      position = cursor.position();
      scanned = position;
      isAtEnd = false;
    }
    recipients.add(client, cursor);
    tail.feed.require(client.interestIn(cursor), cursor.position());
    cursor.attach(this);
    joinedEpoch = Math.max(joinedEpoch, cursor.leaderEpoch());
    if (cursor.position() < cursor.endOffset()) {
      arriving.add(cursor);
      // The feed tells of skipped offsets only after a while.
      loop.tasks().later(tail.feed::stopWaiting);
    }
  }

  /** Brings a cursor's position up to date, and tells its stream of the work for it. */
  void settle(StreamCursor cursor) {
    Recipient recipient = recipients.get(cursor);
    if (cursor.position() < position) {
      recipient.client().onSkipped(cursor, position, leaderEpoch);
    }
    if (cursor.table() != null && isAtEnd && cursor.position() >= cursor.endOffset()) {
      cursor.table().onAtEnd(loop.nowNanos());
    }
    if (recipient.member() != null) {
      recipient.member().settle();
    }
  }

  /** Whether a key reader's cursor has caught up, and will stay with this scan. */
  boolean canFold(StreamCursor cursor) {
    return !isDismissing
        && !arriving.contains(cursor)
        && cursor.isAtEnd()
        && scans.largest(key) == this;
  }

  /** Goes on reading for a cursor without the object. */
  void fold(StreamCursor cursor) {
    recipients.fold(cursor);
    cursor.attach(null);
    cursor.toEnded();
  }

  Slot slotOf(StreamCursor cursor) {
    Slot slot = new Slot(this, cursor.position(), cursor.leaderEpoch(), cursor.isProven());
    lastSlot = slot.equals(lastSlot) ? lastSlot : slot;
    return Objects.requireNonNull(lastSlot);
  }

  void unfold(TailClient client, StreamCursor cursor) {
    recipients.unfold(client, cursor);
    cursor.attach(this);
  }

  @Override
  public void remove(StreamCursor cursor) {
    settle(cursor);
    recipients.remove(cursor);
    arriving.remove(cursor);
    cursor.attach(null);
    if (recipients.size() == 0) {
      close();
    }
  }

  /** Scans the present block and hands out its matches, for as long as the scheduler allows. */
  private void work() {
    while (!closed && step()) {
      if (!loop.scheduler().hasTime()) {
        scheduleWork();
        return;
      }
    }
  }

  /** Returns false if it has to wait. */
  private boolean step() {
    if (block != null && isRoundOpen) {
      return scan(block);
    } else if (recipients.matches.handOutNext(
        loop.services().crowdLimits().readersPerStep(), this::deliver)) {
      return true;
    }
    position = scanned;
    roundSteps = 0;
    roundBytes = 0;
    ScanBlock current = block;
    if (current == null) {
      readNext();
      return false;
    } else if (current.needsMemory()) {
      return current.reserve(this::scheduleWork);
    }
    try {
      current.open(position);
    } catch (IOException e) {
      onUnreadable(e);
      return true;
    }
    boolean hasRecord = current.hasRecord();
    if (current.needsMemory()) {
      return true;
    } else if (current.records().isDamaged()) {
      dismiss(recipient -> true, true);
    } else if (hasRecord || current.records().nextOffset() > position) {
      return scan(current);
    } else {
      closeBlock();
      isAtEnd = position >= current.read.lastStableOffset();
      tellArrived();
      scans.merge(key);
    }
    return true;
  }

  /** Reads the next block, or the first. */
  void readNext() {
    releasePermit();
    isLive |= isAtEnd;
    if (!isLive) {
      loop.queues()
          .passes
          .hold(
              own -> {
                permit = own;
                read();
              });
    } else {
      read();
    }
  }

  private void read() {
    lowestStart = Long.MAX_VALUE;
    if (closed) {
      releasePermit();
    } else {
      tail.read(position, Scan.BLOCK_BYTES, isLive && arriving.isEmpty(), this::onResult);
    }
  }

  private void releasePermit() {
    if (permit != null) {
      permit.tryComplete();
    }
  }

  private void onResult(ReadResult result) {
    int epoch = result.leaderEpoch();
    readEpoch = Math.max(readEpoch, epoch);
    if (result.error() != ErrorCode.NONE) {
      dismiss(recipient -> true, !result.error().retriable());
    } else if (epoch != leaderEpoch || epoch < joinedEpoch) {
      joinedEpoch = epoch;
      dismiss(recipient -> LeaderChange.isOther(recipient.cursor().leaderEpoch(), epoch), false);
    }
    result.slice().ifPresent(slice -> take(result, slice));
    scheduleWork();
  }

  /** The settled cursors whose positions the leader of this epoch may lack. */
  private List<StreamCursor> preceding(int epoch) {
    List<StreamCursor> cursors = new ArrayList<>();
    for (Recipient recipient : recipients.all()) {
      if (recipient.cursor().reader() == this && recipient.cursor().precedes(epoch)) {
        settle(recipient.cursor());
        cursors.add(recipient.cursor());
      }
    }
    return cursors;
  }

  private void take(ReadResult result, RecordSlice slice) {
    try {
      if (recipients.hasTables() && result.isCompactedFrom(position)) {
        isAtEnd = false;
        dismiss(recipient -> recipient.cursor().table() != null, true);
      }
      RecordSlice visible = loop.visible(key.isolation(), result, slice);
      if (!closed) {
        block = new ScanBlock(result, visible.retain(), loop.scans().newMemory());
      }
    } catch (IOException e) {
      onUnreadable(e);
    } finally {
      slice.release();
    }
  }

  private void onUnreadable(IOException cause) {
    LOG.debug("cannot read the batches of {} from offset {}", key.partition(), position, cause);
    dismiss(recipient -> true, true);
  }

  private void scheduleWork() {
    loop.schedule(priority(), this::work);
  }

  private Priority priority() {
    return isLive ? Priority.LIVE : Priority.BACKLOG;
  }

  /** Matches records for one step of a round; false if it has to wait for a schema. */
  private boolean scan(ScanBlock current) {
    StoredRecords records = current.records();
    RecordSchemas.View schemas = loop.schemas().sharedView();
    ContentDecoder decoder = schemas.forFilter(key.topic(), current.schemasAreCurrent);
    RuntimeException obstacle = null;
    try {
      recipients.timed(loop::nowNanos, () -> match(current, decoder));
    } catch (UnparsedSchemaException | UnknownSchemaException | StreamException e) {
      obstacle = e;
    }
    scanned = current.hasRecord() ? records.current().offset() : records.nextOffset();
    leaderEpoch = current.read.leaderEpoch();
    if (!loop.schemas().viewOf(key.topic()).covers(schemas)) {
      dismiss(recipient -> !recipient.client().maySee(schemas), true);
    }
    isRoundOpen = obstacle == null && !closed && mayGrow(current);
    if (obstacle != null) {
      awaitSchemas(current, obstacle);
    }
    return obstacle == null;
  }

  private boolean mayGrow(ScanBlock current) {
    int allowedSteps = 1 + recipients.matches.audiences() / AUDIENCES_PER_STEP;
    return ++roundSteps < Math.min(allowedSteps, MAX_ROUND_STEPS)
        && roundBytes < Scan.BLOCK_BYTES
        && isInRound(current);
  }

  private void match(ScanBlock current, ContentDecoder decoder) {
    StoredRecords records = current.records();
    for (boolean hasTime = true; hasTime && isInRound(current); records.skip()) {
      recipients.match(records.current(), decoder);
      roundBytes += Math.max(0, records.current().valueSizeBytes());
      hasTime = loop.scheduler().hasTime();
    }
  }

  /** Whether there is another record, near enough to the first for one batch. */
  private boolean isInRound(ScanBlock current) {
    return current.hasRecord()
        && current.records().current().offset() - position < Integer.MAX_VALUE;
  }

  private void awaitSchemas(ScanBlock current, RuntimeException cause) {
    if (cause instanceof UnparsedSchemaException unparsed) {
      unparsed.whenParsed(this::scheduleWork);
    } else if (cause instanceof UnknownSchemaException) {
      loop.readSchemas()
          .onSuccess(read -> current.schemasAreCurrent = true)
          .onFailure(failed -> dismiss(recipient -> true, true))
          .onComplete(done -> scheduleWork());
    } else {
      if (cause instanceof StreamException refusal && !refusal.code().retriable()) {
        // Each stream that needs the record meets the refusal in its own scan, and reports it.
        dismiss(recipient -> true, true);
      }
      loop.after(RETRY_MS, this::scheduleWork);
    }
  }

  private void deliver(RoundMatches.Matches matches, List<QueryIndex.Member> members) {
    Map<Long, Filtered> byStart = new HashMap<>(2);
    Map<Long, SharedRecords> encoded = new HashMap<>(2);
    try {
      for (QueryIndex.Member member : members) {
        TailClient client = member.client;
        StreamCursor cursor = client.cursorAt(this);
        if (cursor == null || cursor.position() >= scanned) {
          continue;
        }
        if (matches.undecodable() > 0) {
          client.onWorked(matches.undecodable(), 0);
        }
        if (cursor.position() <= matches.lastOffset()) {
          long knownOffset = skipToRound(client, cursor);
          if (!offer(client, cursor, matches, byStart, encoded)) {
            cursor.moveTo(knownOffset);
            client.stream.dismiss(cursor, true);
          }
        }
      }
    } finally {
      encoded.values().forEach(SharedRecords::close);
    }
  }

  /**
   * Moves a cursor to the first offset of this round. A key reader's stream hears of that only with
   * the records, which spares it a note of skipped ones for each delivery.
   *
   * @return the position that the stream knows
   */
  private long skipToRound(TailClient client, StreamCursor cursor) {
    if (!client.readsKeys()) {
      settle(cursor);
    }
    long knownOffset = cursor.position();
    cursor.moveTo(Math.max(knownOffset, position));
    return knownOffset;
  }

  /** Live views with one query may have different rows, so each gets a batch of its own. */
  private boolean offer(
      TailClient client,
      StreamCursor cursor,
      RoundMatches.Matches matches,
      Map<Long, Filtered> byStart,
      Map<Long, SharedRecords> encoded) {
    if (matches.audience.isOfViews) {
      Filtered changes = matches.changes(cursor, scanned);
      return changes.records() == 0 || client.offerChanges(cursor, changes, leaderEpoch);
    }
    Filtered records =
        byStart.computeIfAbsent(cursor.position(), from -> matches.within(from, scanned));
    int readers = matches.audience.members().size();
    SharedRecords shared =
        encoded.computeIfAbsent(
            cursor.position(),
            from -> new SharedRecords(loop, records.slice(), from, leaderEpoch, readers));
    return client.offer(cursor, shared, records.undecodable());
  }

  private void tellArrived() {
    for (StreamCursor cursor : List.copyOf(arriving)) {
      if (cursor.endOffset() <= position && arriving.remove(cursor)) {
        settle(cursor);
        loop.schedule(Priority.BACKLOG, recipients.get(cursor).client().stream::checkCaughtUp);
      }
    }
  }

  /**
   * @param scansAlone whether they must get past these records before they share again
   */
  private void dismiss(Predicate<Recipient> which, boolean scansAlone) {
    List<Recipient> leaving = recipients.all().stream().filter(which).toList();
    if (leaving.size() == recipients.size()) {
      close(); // First, or they might join it again at once.
    }
    boolean wasDismissing = isDismissing;
    isDismissing = true;
    try {
      for (Recipient recipient : leaving) {
        if (recipient.cursor().reader() == this) {
          recipient.client().stream.dismiss(recipient.cursor(), scansAlone);
        }
      }
    } finally {
      isDismissing = wasDismissing;
    }
  }

  /** Hands its recipients to a scan that has reached the end and is not ahead of it. */
  void mergeInto(SharedScan other) {
    if (other.isAtEnd
        && position == scanned
        && position >= other.scanned
        && recipients.all().stream()
            .allMatch(recipient -> other.hasLogOf(recipient.client(), recipient.cursor()))) {
      tellArrived();
      for (Recipient recipient : recipients.all()) {
        remove(recipient.cursor());
        other.add(recipient.client(), recipient.cursor());
      }
    }
  }

  SharedScans.Key key() {
    return key;
  }

  public long position() {
    return position;
  }

  /** The epoch of the leader in whose log its position is. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  int size() {
    return recipients.size();
  }

  private void close() {
    if (closed) {
      return;
    }
    closed = true;
    scans.remove(this);
    tail.close();
    keyReaders.release();
    releasePermit();
    closeBlock();
  }

  private void closeBlock() {
    if (block != null) {
      block.close();
      block = null;
    }
  }
}
