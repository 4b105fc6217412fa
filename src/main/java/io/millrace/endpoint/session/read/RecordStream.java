package io.millrace.endpoint.session.read;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.Credit;
import io.millrace.endpoint.session.OpenStream;
import io.millrace.endpoint.session.Pace;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.filter.Query;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The records of one subscription on their way to the client, within its credit. Records that wait
 * for credit stay in the log, not in memory. A cursor that has nothing left to read shares the
 * partition's {@link Broadcast} or {@link SharedScan} with all others; a cursor that is behind is
 * read by this stream's {@link StreamReader}.
 *
 * <p>Cursors, credit and reads are in classes of their own; here is what joins them.
 *
 * <p>Threading: its session's.
 */
public final class RecordStream {

  private static final int STREAM_BYTES = 1_200;
  private static final int FILTER_BYTES = 300;
  private static final int CURSOR_BYTES = 280;
  private static final int INTEREST_BYTES = 120;

  private final StreamSession session;
  private final SharedReads shared;
  private final int id;
  private final StreamOptions options;
  private final StreamCursors cursors;
  private final Credit credit = new Credit();
  private final StreamReader reader;
  private final CaughtUpNotifier caughtUpNotifier;
  private final UrlTokens tokens;
  private final StreamInterests interests = new StreamInterests(this);
  private final StartNotices notices = new StartNotices(this);
  private @Nullable StreamMember member;
  private @Nullable StreamFilter filter;

  /** Null until the stream reads a partition that a split has created. */
  private @Nullable SplitOrder order;

  private boolean opened;
  private boolean closed;
  private boolean paused;
  private boolean hadCredit;

  public RecordStream(
      StreamSession session,
      SharedReads shared,
      int id,
      StreamOptions options,
      StreamCursors cursors) {
    this.session = session;
    this.shared = shared;
    this.id = id;
    this.options = options;
    this.cursors = cursors;
    this.reader = new StreamReader(this);
    this.caughtUpNotifier = new CaughtUpNotifier(this, cursors);
    this.tokens = new UrlTokens(this);
  }

  /** Tells the group's member of credit, deliveries and moved positions from now on. */
  public void reportTo(StreamMember groupMember) {
    member = groupMember;
  }

  /**
   * Filters the records; call it before the stream opens or closes.
   *
   * @param source see {@link SharedFilters#acquire}
   * @return the equal query that the loop's streams share
   */
  public Query filterBy(
      Query query, Object source, ClientAccess access, boolean tellsProgress, boolean isTable) {
    SharedFilters.Filter acquired =
        shared.filters.acquire(isTable ? query.ofTable() : query, source);
    releaseFilter();
    interests.keepOnly(List.of());
    filter = new StreamFilter(this, cursors, acquired, access, tellsProgress, isTable);
    return acquired.searched;
  }

  private void releaseFilter() {
    if (filter != null && !closed) {
      filter.shared.release();
    }
  }

  SharedReads shared() {
    return shared;
  }

  boolean followsPattern() {
    return cursors.followsPattern();
  }

  StreamInterests interests() {
    return interests;
  }

  /**
   * Tells the node's feeds which records the stream needs of the topics that it has cursors for.
   */
  public void announce() {
    if (!closed) {
      cursors.unfolded().forEach(interests::of);
    }
  }

  /** A group keeps its members' cursors. */
  boolean canFold() {
    return isOpen() && member == null && !isInBatch();
  }

  /** Folds the cursors of a key reader after the present task, which may still use them. */
  void foldLater() {
    if (filter != null && filter.readsKeys()) {
      session.loop().tasks().later(filter::fold);
    }
  }

  void onFolded() {
    reader.trim();
  }

  @Nullable StreamFilter filter() {
    return filter;
  }

  /** Tells the client that the stream is open, and the positions that it has. */
  public void open() {
    opened = true;
    if (filter != null || tokens.isPeriodic() || options.skipWhenSlow()) {
      shared.progressRounds.add(this);
    }
    tokens.sendSubscribed();
    if (!hadCredit && session.format() == WireFormat.JSON) {
      CreditHint.sendUnless(() -> hadCredit, this);
    }
  }

  /** Reports the stream's progress; called every few seconds. */
  void onRound() {
    if (filter != null) {
      filter.onRound();
    }
    if (options.skipWhenSlow() && !mayRead()) {
      // A burst holds back a fast reader too, but not for a whole round.
      cursors
          .all()
          .forEach(cursor -> cursor.slow |= cursor.heldRounds > 0 && cursor.heldRounds++ > 1);
    }
    if (tokens.onRound()) {
      // At the end of the log, caughtUp is that message.
      caughtUpNotifier.fellBehind();
      checkCaughtUp();
    }
  }

  UrlTokens tokens() {
    return tokens;
  }

  public boolean isOpen() {
    return opened && !closed;
  }

  /**
   * Adds partitions that the group assigned; they are not read before {@link #toBehind}.
   *
   * @throws StreamException LIMIT_EXCEEDED if they are too many
   */
  public void assign(
      List<StreamCursor> added, Map<PartitionId, StartResolver.StartPosition> positions) {
    cursors.add(added);
    announce();
    place(positions);
  }

  /** Sets positions; partitions that the stream does not read any more are left out. */
  public void place(Map<PartitionId, StartResolver.StartPosition> positions) {
    positions.forEach(
        (partition, to) -> {
          StreamCursor cursor = cursors.find(partition);
          if (cursor != null) {
            place(cursor, to);
          }
        });
    if (order != null) {
      order.onMoved();
    }
  }

  private void place(StreamCursor cursor, StartResolver.StartPosition to) {
    leaveTail(cursor);
    cursor.position = to.offset();
    cursor.leaderEpoch = to.leaderEpoch();
    cursor.proven = to.proven();
    cursor.seenEndOffset = to.endOffset();
    forgetUntold(cursor);
    notices.add(cursor, to);
  }

  /** Continues at other positions, as the client asked. */
  public void moveTo(Map<PartitionId, StartResolver.StartPosition> positions) {
    reader.cancel();
    place(positions);
    for (StreamCursor cursor : cursors.all()) {
      if (positions.containsKey(cursor.partition)) {
        if (member != null) {
          member.onMoved(cursor);
        }
        cursor.table = null;
        toBehind(cursor);
      } else {
        reader.updateQueue(cursor);
      }
    }
  }

  public void grant(long records, long bytes) {
    credit.grant(records, bytes);
    hadCredit |= credit.isOpen();
    if (member != null) {
      member.onCredit(records);
    }
    pump();
  }

  /** Pauses the named partitions, or all. */
  public void pause(List<StreamPartition> partitions) {
    cursors.named(partitions).forEach(cursor -> cursor.paused = true);
    paused |= partitions.isEmpty();
    cursors.all().stream().filter(this::isPaused).forEach(this::leaveTail);
    reader.cancelFetch();
    cursors.all().forEach(reader::updateQueue);
    checkCaughtUp();
    pump();
  }

  /** Resumes the named partitions, or all. */
  public void resume(List<StreamPartition> partitions) {
    boolean all = partitions.isEmpty();
    paused &= !all;
    (all ? cursors.all() : cursors.named(partitions)).forEach(cursor -> cursor.paused = false);
    cursors.all().forEach(reader::updateQueue);
    pump();
  }

  public List<Position> positions() {
    settle();
    return cursors.positions();
  }

  public Map<PartitionId, Position> positionsByPartition() {
    settle();
    return cursors.positionsByPartition();
  }

  public ResumeToken resumeToken() {
    settle();
    return cursors.resumeToken(session.loop().image().clusterId(), session.urlOptions() != null);
  }

  private void settle() {
    if (filter != null) {
      filter.settle();
    }
  }

  /** Tells the client of the records that its filter has skipped. */
  void tellProgress() {
    if (filter != null) {
      filter.settleAll();
      filter.tellProgress();
    }
  }

  /** Whether the client has got only a part of a batch. */
  boolean isInBatch() {
    return reader.isInBatch();
  }

  /** Continues reading if there is something to read and credit and socket allow it. */
  public void pump() {
    if (isOpen()) {
      notices.tell(reader::updateQueue);
      reader.pump();
    }
  }

  /** Whether records may be sent now. */
  boolean mayRead() {
    return isReady() && pace().hasRoom();
  }

  private Pace pace() {
    return session.transport().pace();
  }

  /** The limit of a JSON body in a message of this size; in Avro, of the whole message. */
  int bodyMaxBytes(int messageMaxBytes, boolean isPaced) {
    if (session.format() == WireFormat.AVRO) {
      return messageMaxBytes;
    }
    int roomBytes = messageMaxBytes - RecordsEncoder.MAX_PREFIX_BYTES - tokens.reservedBytes();
    return Math.max(0, isPaced ? Math.min(roomBytes, pace().messageBytes()) : roomBytes);
  }

  private boolean isReady() {
    return !closed
        && !paused
        && credit.isOpen()
        && session.isWritable()
        && session.throttle().isReceiving();
  }

  /** Whether its next read skips to the end. */
  boolean skips(StreamCursor cursor) {
    return cursor.slow && options.skipWhenSlow();
  }

  /** True if its client or the order of a split topic holds a cursor. */
  boolean isPaused(StreamCursor cursor) {
    return paused || cursor.paused || cursor.awaitsAncestor;
  }

  /**
   * Decides whether a cursor that is behind may be read now, or is paused or waits for its
   * ancestors.
   */
  boolean admit(StreamCursor cursor) {
    if (isOpen() && !SplitOrder.ancestorsOf(this, cursor).isEmpty()) {
      order = order == null ? new SplitOrder(this, cursors, reader) : order;
      order.update(cursor);
    }
    return !isPaused(cursor);
  }

  /** Called when records were written to the client. */
  void delivered(StreamCursor cursor, long nextOffset, long records, long bytes) {
    long before = cursor.position;
    cursor.position = nextOffset;
    cursor.proven = true;
    credit.use(records, bytes);
    session.throttle().onDelivered(bytes);
    session.liveness.onDelivered(bytes);
    if (bytes > 0) {
      tokens.onRecordsSent();
    }
    if (options.selfGranting()) {
      credit.grant(records, bytes);
    }
    if (member != null) {
      member.onDelivered(cursor, records);
    }
    if (filter != null && bytes > 0) {
      filter.onTold(cursor);
    } else if (filter != null && before < nextOffset) {
      filter.onUntold(cursor, before);
    } else if (bytes == 0 && before < nextOffset) {
      tellOfHidden(cursor, before);
    }
  }

  /**
   * A member that commits has to know of offsets without records, or the group's lag would stay.
   */
  private boolean tellsOfHidden() {
    return session.wantsEmptyRecords() || (member != null && member.isCommittedByClient());
  }

  /** Sends a message without records for the offsets from {@code before} on, if that is wanted. */
  void tellOfHidden(StreamCursor cursor, long before) {
    if (tellsOfHidden() && session.format() == WireFormat.JSON) {
      JsonDelivery.deliverNone(this, cursor);
    } else if (tellsOfHidden()) {
      AvroDelivery.deliverNone(this, cursor, before);
    }
  }

  /**
   * Writes shared records if this cursor can take them; false if the stream must read for it
   * instead. Moving past records that the client does not see needs no credit.
   */
  boolean offer(StreamCursor cursor, TailBatch batch, boolean isPaced) {
    boolean fits = isReady() && credit.covers(batch.records(), batch.sizeBytes());
    if (!fits && batch.sizeBytes() > 0) {
      // A reader with little outstanding is not slow, however large the burst.
      cursor.slow |= !isReady() || !credit.isMostlyLeft();
      cursor.heldRounds = 1;
      return false;
    }
    if (isPaced && batch.sizeBytes() > 0 && !pace().hasRoomAtEnd(batch.laterBytes())) {
      cursor.heldRounds = 1;
      return false;
    }
    if (batch.sizeBytes() == 0 && tellsOfHidden() && !session.isWritable()) {
      return false;
    }
    cursor.leaderEpoch = batch.leaderEpoch();
    if (isPaced) {
      batch.writeTo(this, cursor);
    } else {
      pace().exempt(() -> batch.writeTo(this, cursor));
    }
    return true;
  }

  /** Moves the position and reports to the client which offsets are skipped or repeated. */
  public void gap(StreamCursor cursor, long toOffset, String cause) {
    boolean back = toOffset < cursor.position;
    tellGap(cursor, toOffset, cause);
    cursor.position = toOffset;
    if (filter != null) {
      filter.onTold(cursor);
    }
    if (member != null && back) {
      member.onMoved(cursor);
    } else if (member != null) {
      member.onDelivered(cursor, 0);
    }
  }

  private void tellGap(StreamCursor cursor, long toOffset, String cause) {
    session.send(
        new Gap(
            id,
            cursor.topic.value(),
            cursor.partition.partition(),
            cursor.position,
            toOffset,
            cause));
  }

  /** Removes a partition whose topic was deleted, and tells the client. */
  public void onDeleted(StreamCursor cursor) {
    tellGap(cursor, -1, "deleted");
    drop(cursor);
    if (cursors.all().stream().noneMatch(other -> other.topicIdText.equals(cursor.topicIdText))) {
      interests.keepOnly(cursors.all());
    }
  }

  /** Lets a broadcast or a shared scan read for this cursor. */
  void toTailing(StreamCursor cursor) {
    var unused = interests.of(cursor);
    cursor.state = StreamCursor.State.TAILING;
    cursor.seenEndOffset = cursor.position;
    cursor.slow = false;
    cursor.heldRounds = 0;
  }

  /** Lets the stream itself read for this cursor. */
  public void toBehind(StreamCursor cursor) {
    cursor.state = StreamCursor.State.BEHIND;
    caughtUpNotifier.fellBehind();
    reader.updateQueue(cursor);
  }

  /** A new image has arrived, perhaps with the leader epoch that the partition's leader has. */
  public void toUnfenced(StreamCursor cursor) {
    cursor.fenced = false;
    if (cursor.state == StreamCursor.State.RETRYING) {
      // This attempt is an extra one, which must not bring the error for the client nearer.
      cursor.failures -= cursor.failures > 1 ? 1 : 0;
      toBehind(cursor);
    }
  }

  /** Reading failed permanently. */
  void toEnded(StreamCursor cursor) {
    cursor.state = StreamCursor.State.ENDED;
    if (cursor.rows != null) {
      cursor.rows.close();
    }
  }

  /** Takes the cursor back from its broadcast or shared scan, if it has one. */
  void leaveTail(StreamCursor cursor) {
    if (cursor.state != StreamCursor.State.TAILING) {
      return;
    } else if (cursor.scan != null) {
      cursor.scan.remove(cursor);
    } else {
      shared.broadcasts.leave(this, cursor);
    }
    toBehind(cursor);
  }

  /** Stops reading partitions that the group takes away. */
  public void revoke(List<StreamCursor> revoked) {
    revoked.forEach(this::drop);
    interests.keepOnly(cursors.all());
    checkCaughtUp();
    pump();
  }

  private void drop(StreamCursor cursor) {
    leaveTail(cursor);
    toEnded(cursor);
    reader.forget(cursor);
    cursors.remove(cursor);
    forgetUntold(cursor);
  }

  private void forgetUntold(StreamCursor cursor) {
    notices.remove(cursor);
    if (filter != null) {
      filter.onTold(cursor);
    }
  }

  /** Tells the client once when nothing is left to read. */
  public void checkCaughtUp() {
    if (order != null) {
      order.release();
    }
    if (isOpen() && !paused) {
      caughtUpNotifier.check();
    }
  }

  public void sendError(StreamException e) {
    session.sendError(null, id, e.code(), String.valueOf(e.getMessage()));
  }

  /** Ends the subscription from the server's side. */
  public void end(String reason) {
    session.streams().end(id, reason);
    session.streamGone(CloseCode.SUBSCRIPTION_ENDED, reason);
  }

  /** Stops reading. */
  public void close() {
    releaseFilter();
    closed = true;
    shared.progressRounds.remove(this);
    reader.cancel();
    for (StreamCursor cursor : cursors.all()) {
      leaveTail(cursor);
      toEnded(cursor);
    }
    interests.keepOnly(List.of());
  }

  /** See {@link OpenStream#countHeap}. */
  public long countHeap() {
    int partitions = cursors.size();
    int topics = Math.max(1, interests.size());
    if (filter != null && !closed) {
      filter.shared.count(filter.readsKeys() ? topics : partitions, topics);
    }
    // Folded cursors count too: all are unfolded at once if the node loses its cluster.
    long ofCursors = (long) partitions * CURSOR_BYTES + (long) topics * INTEREST_BYTES;
    return STREAM_BYTES + (filter == null ? 0 : FILTER_BYTES) + ofCursors;
  }

  public int id() {
    return id;
  }

  public StreamSession session() {
    return session;
  }

  public Credit credit() {
    return credit;
  }

  StreamOptions options() {
    return options;
  }
}
