package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.cursor.StreamCursor.State.TAILING;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.Credit;
import io.millrace.endpoint.session.OpenStream;
import io.millrace.endpoint.session.Pace;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.SharedBody;
import io.millrace.endpoint.session.StreamErrors;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.tail.SharedFilters;
import io.millrace.endpoint.session.tail.SharedRecords;
import io.millrace.endpoint.session.tail.Subscriber;
import io.millrace.endpoint.session.tail.TailClient;
import io.millrace.filter.Query;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.RecordsRange;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.Throttle;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The records of one subscription on their way to the client, within its credit. Records that wait
 * for credit stay in the log, not in memory. A cursor that has nothing left to read shares the
 * partition's broadcast or shared scan with all others; a cursor that is behind is read by this
 * stream's {@link StreamReader}.
 *
 * <p>Threading: its session's.
 */
public final class RecordStream implements Subscriber {

  private static final int STREAM_BYTES = 1_200;
  private static final int FILTER_BYTES = 300;
  private static final int CURSOR_BYTES = 280;
  private static final int INTEREST_BYTES = 120;

  /** A client may grant its first credit after subscribed, so the hint waits for that. */
  private static final long CREDIT_HINT_MS = 2_000;

  private final StreamSession session;
  final SharedReads shared;
  private final int id;
  final StreamOptions options;
  final StreamCursors cursors;
  private final Credit credit = new Credit();
  final StreamReader reader;
  private final CaughtUpNotifier caughtUpNotifier;
  final UrlTokens tokens;
  final TailClient tails;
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
      StreamCursors cursors,
      ClientAccess access) {
    this.session = session;
    this.shared = shared;
    this.id = id;
    this.options = options;
    this.cursors = cursors;
    this.tails = new TailClient(this, cursors, shared.scans, access);
    this.reader = new StreamReader(this);
    this.caughtUpNotifier = new CaughtUpNotifier(this);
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
  public Query filterBy(Query query, Object source, boolean tellsProgress, boolean isTable) {
    SharedFilters.Filter acquired =
        shared.filters.acquire(isTable ? query.ofTable() : query, source);
    tails.filterBy(acquired, isTable);
    filter = new StreamFilter(this, acquired, tellsProgress);
    return acquired.searched;
  }

  /**
   * Tells the node's feeds which records the stream needs of the topics that it has cursors for.
   */
  public void announce() {
    if (!closed) {
      cursors.unfolded().forEach(tails::interestIn);
    }
  }

  /** A group keeps its members' cursors. */
  boolean canFold() {
    return isOpen() && member == null && !isInBatch();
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
      session.loop().after(CREDIT_HINT_MS, this::hintAtCredit);
    }
  }

  /**
   * The hint is a throttle, which every client knows and may ignore; an error would end the stream.
   */
  private void hintAtCredit() {
    if (!hadCredit && isOpen()) {
      String hint =
          "stream "
              + id
              + " gets no records until it has credit: set both creditRecords and creditBytes in subscribe, or send credit";
      session.send(new Throttle(0, hint));
    }
  }

  /** Reports the stream's progress; called every few seconds. */
  void onRound() {
    if (filter != null) {
      filter.onRound();
    }
    if (options.skipWhenSlow() && !mayRead()) {
      cursors.all().forEach(StreamCursor::onHeldRound);
    }
    if (tokens.onRound()) {
      // At the end of the log, caughtUp is that message.
      caughtUpNotifier.fellBehind();
      checkCaughtUp();
    }
  }

  public boolean isOpen() {
    return opened && !closed;
  }

  /**
   * Adds partitions that the group assigned; they are not read before {@link #toBehind}.
   *
   * @throws StreamException LIMIT_EXCEEDED if they are too many
   */
  public void assign(List<StreamCursor> added, Map<PartitionId, StartPosition> positions) {
    cursors.add(added);
    announce();
    place(positions);
  }

  /** Sets positions; partitions that the stream does not read any more are left out. */
  public void place(Map<PartitionId, StartPosition> positions) {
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

  private void place(StreamCursor cursor, StartPosition to) {
    leaveTail(cursor);
    cursor.startAt(to);
    forgetUntold(cursor);
    notices.add(cursor, to);
  }

  /** Continues at other positions, as the client asked. */
  public void moveTo(Map<PartitionId, StartPosition> positions) {
    reader.cancel();
    place(positions);
    for (StreamCursor cursor : cursors.all()) {
      if (positions.containsKey(cursor.partition())) {
        if (member != null) {
          member.onMoved(cursor);
        }
        cursor.useTable(null, cursor.rows());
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
    cursors.named(partitions).forEach(cursor -> cursor.pause(true));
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
    (all ? cursors.all() : cursors.named(partitions)).forEach(cursor -> cursor.pause(false));
    cursors.all().forEach(reader::updateQueue);
    pump();
  }

  public ResumeToken resumeToken() {
    return cursors.resumeToken(session.loop().image().clusterId());
  }

  /** Whether the client has got only a part of a batch. */
  boolean isInBatch() {
    return reader.isInBatch();
  }

  /** Continues reading if there is something to read and credit and socket allow it. */
  public void pump() {
    if (isOpen()) {
      notices.tell();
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
    return cursor.isSlow() && options.skipWhenSlow();
  }

  /** True if its client or the order of a split topic holds a cursor. */
  boolean isPaused(StreamCursor cursor) {
    return paused || cursor.isPaused() || (order != null && order.holds(cursor));
  }

  /**
   * Decides whether a cursor that is behind may be read now, or is paused or waits for its
   * ancestors.
   */
  boolean admit(StreamCursor cursor) {
    if (isOpen() && !SplitOrder.ancestorsOf(this, cursor).isEmpty()) {
      order = order == null ? new SplitOrder(this) : order;
      order.update(cursor);
    }
    return !isPaused(cursor);
  }

  @Override
  public void delivered(StreamCursor cursor, long nextOffset, long records, long bytes) {
    long before = cursor.position();
    cursor.onDelivered(nextOffset);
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

  int schemaVersion() {
    return session.streams().schemaVersion(id);
  }

  /** Whether it gets selected parts of its values. */
  boolean selects() {
    return filter != null && filter.query.selects();
  }

  @Override
  public Form form(boolean isDecoded, boolean isPaced) {
    int bodyMaxBytes = bodyMaxBytes(session.messageMaxBytes(), isPaced);
    int version = isDecoded ? schemaVersion() : ContentDecoder.AS_WRITTEN;
    return new Form(session.format(), isDecoded, selects(), version, bodyMaxBytes);
  }

  /** Moving past records that the client does not see needs no credit. */
  @Override
  public boolean offer(StreamCursor cursor, SharedRecords.Encoded batch, boolean isPaced) {
    boolean fits = isReady() && credit.covers(batch.records(), batch.sizeBytes());
    if (!fits && batch.sizeBytes() > 0) {
      // A reader with little outstanding is not slow, however large the burst.
      cursor.onHeldBack(!isReady() || !credit.isMostlyLeft());
      return false;
    }
    if (isPaced && batch.sizeBytes() > 0 && !pace().hasRoomAtEnd(batch.laterBytes())) {
      cursor.onHeldBack(false);
      return false;
    }
    if (batch.sizeBytes() == 0 && tellsOfHidden() && !session.isWritable()) {
      return false;
    }
    cursor.onServedBy(batch.leaderEpoch());
    if (isPaced) {
      write(cursor, batch);
    } else {
      pace().exempt(() -> write(cursor, batch));
    }
    return true;
  }

  /** Writes shared messages. The cursor moves with each, and so does the token. */
  private void write(StreamCursor cursor, SharedRecords.Encoded batch) {
    SessionTransport transport = session.transport();
    List<SharedBody> bodies = batch.bodies();
    for (int i = 0; i < bodies.size(); i++) {
      RecordsRange range = batch.rangeOf(i);
      ByteBuf head = transport.newHead(RecordsEncoder.MAX_PREFIX_BYTES, bodies.get(i));
      RecordsEncoder.encodePrefix(session.format(), id, head);
      tokens.writeMember(cursor, range.nextOffset(), head);
      transport.write(head, bodies.get(i));
      delivered(cursor, range.nextOffset(), range.creditRecords(), range.creditBytes());
    }
    if (bodies.isEmpty()) {
      delivered(cursor, batch.nextOffset(), 0, 0);
    }
  }

  @Override
  public void dismiss(StreamCursor cursor, boolean scansAlone) {
    leaveTail(cursor);
    cursor.onDismissed(scansAlone);
    pump();
  }

  /** Moves the position and reports to the client which offsets are skipped or repeated. */
  public void gap(StreamCursor cursor, long toOffset, GapCause cause) {
    boolean back = toOffset < cursor.position();
    session.send(gapOf(cursor, cursor.position(), toOffset, cause));
    cursor.moveTo(toOffset);
    if (filter != null) {
      filter.onTold(cursor);
    }
    if (member != null && back) {
      member.onMoved(cursor);
    } else if (member != null) {
      member.onDelivered(cursor, 0);
    }
  }

  Gap gapOf(StreamCursor cursor, long from, long to, GapCause cause) {
    return new Gap(
        id, cursor.topic().value(), cursor.partition().partition(), from, to, cause.text());
  }

  /** Removes a partition whose topic was deleted, and tells the client. */
  public void onDeleted(StreamCursor cursor) {
    session.send(gapOf(cursor, cursor.position(), -1, GapCause.DELETED));
    drop(cursor);
    if (cursors.all().stream()
        .noneMatch(other -> other.topicIdText().equals(cursor.topicIdText()))) {
      tails.keepOnly(cursors.all());
    }
  }

  /** Lets the stream itself read for this cursor. */
  public void toBehind(StreamCursor cursor) {
    cursor.toBehind();
    caughtUpNotifier.fellBehind();
    reader.updateQueue(cursor);
  }

  /** Retries the cursors that wait for a new leader, which a new image may have. */
  public void retryFenced() {
    cursors.unfolded().stream().filter(StreamCursor::unfence).forEach(this::toBehind);
  }

  /** Takes the cursor back from its broadcast or shared scan, if it has one. */
  void leaveTail(StreamCursor cursor) {
    if (cursor.isIn(TAILING)) {
      if (cursor.reader() != null) {
        cursor.reader().remove(cursor);
      }
      toBehind(cursor);
    }
  }

  /** Stops reading partitions that the group takes away. */
  public void revoke(List<StreamCursor> revoked) {
    revoked.forEach(this::drop);
    tails.keepOnly(cursors.all());
    checkCaughtUp();
    pump();
  }

  private void drop(StreamCursor cursor) {
    leaveTail(cursor);
    cursor.toEnded();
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

  @Override
  public void checkCaughtUp() {
    if (order != null) {
      order.release();
    }
    if (isOpen() && !paused) {
      caughtUpNotifier.check();
    }
  }

  public void sendError(StreamException e) {
    StreamErrors.send(session, id, e);
  }

  @Override
  public void fail(StreamException e) {
    sendError(e);
    end(String.valueOf(e.getMessage()));
  }

  /** Ends the subscription from the server's side. */
  public void end(String reason) {
    session.streams().end(id, reason);
    session.streamGone(CloseCode.SUBSCRIPTION_ENDED, reason);
  }

  /** Stops reading. */
  public void close() {
    closed = true;
    shared.progressRounds.remove(this);
    reader.cancel();
    for (StreamCursor cursor : cursors.all()) {
      leaveTail(cursor);
      cursor.toEnded();
    }
    tails.close();
  }

  /** See {@link OpenStream#countHeap}. */
  public long countHeap() {
    int partitions = cursors.size();
    int topics = tails.countHeap(partitions);
    // Folded cursors count too: all are unfolded at once if the node loses its cluster.
    long ofCursors = (long) partitions * CURSOR_BYTES + (long) topics * INTEREST_BYTES;
    return STREAM_BYTES + (filter == null ? 0 : FILTER_BYTES) + ofCursors;
  }

  @Override
  public int id() {
    return id;
  }

  @Override
  public StreamSession session() {
    return session;
  }

  public Credit credit() {
    return credit;
  }
}
