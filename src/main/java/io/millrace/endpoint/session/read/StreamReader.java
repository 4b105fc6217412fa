package io.millrace.endpoint.session.read;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.Filtered;
import io.millrace.model.Backoff;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.keys.KeyHint;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.AsyncResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reader for those cursors of one stream that are behind: one fetch at a time, for several
 * cursors in turn, never more than the credit allows, and only while the socket keeps up. Records
 * that cannot be delivered are dropped and read again later.
 *
 * <p>Threading: its session's.
 */
final class StreamReader {
  private static final int MAX_CURSORS_PER_FETCH = 64;

  /** Tiered storage does not download ahead for a smaller read. */
  private static final int MIN_READ_BYTES = 32 * 1024;

  /**
   * With so many fetches of filtered streams in flight, further ones leave the reading to tailers.
   */
  private static final int CROWD_FETCHES = 16;

  /** The size of a read that only checks a position before a tailer takes over. */
  private static final int PROBE_BYTES = 4 * 1024;

  private static final Backoff BACKOFF = new Backoff(100, 5_000);

  private final RecordStream stream;
  private final SessionLoop loop;
  private final Pump pump = new Pump(this::step);
  private final Set<StreamCursor> wanting = new LinkedHashSet<>(2);
  private PartitionClient.@Nullable Waiting fetch;
  private boolean fetching;
  private boolean isCounted;
  private @Nullable AvroDelivery unfinished;
  private int scans;

  /** The bytes of log for each record of credit in the last delivery; 0 before the first. */
  private long bytesPerRecord;

  StreamReader(RecordStream stream) {
    this.stream = stream;
    this.loop = stream.session().loop();
  }

  /** Queues a cursor if it is behind and not paused, otherwise removes it. */
  void updateQueue(StreamCursor cursor) {
    if (cursor.state == StreamCursor.State.BEHIND && !stream.isPaused(cursor)) {
      wanting.add(cursor);
    } else {
      wanting.remove(cursor);
    }
  }

  void forget(StreamCursor cursor) {
    wanting.remove(cursor);
    AvroDelivery delivery = unfinished;
    if (delivery != null && delivery.cursor() == cursor) {
      unfinished = null;
      delivery.abandon();
    }
  }

  /** Cancels the fetch and the delivery in progress; the cursors concerned must be queued again. */
  void cancel() {
    cancelFetch();
    AvroDelivery delivery = unfinished;
    unfinished = null;
    if (delivery != null) {
      delivery.abandon();
    }
  }

  /** Cancels only the fetch; a batch that was begun is sent to its end. */
  void cancelFetch() {
    setFetching(false);
    PartitionClient.Waiting waiting = fetch;
    fetch = null;
    if (waiting != null) {
      waiting.cancel();
    }
  }

  private void setFetching(boolean isFetching) {
    boolean counts = isFetching && stream.filter() != null;
    stream.shared().filteredFetches += (counts ? 1 : 0) - (isCounted ? 1 : 0);
    isCounted = counts;
    fetching = isFetching;
  }

  boolean isInBatch() {
    return unfinished != null;
  }

  void pump() {
    pump.run();
  }

  private void step() {
    AvroDelivery delivery = unfinished;
    if (delivery != null) {
      proceed(delivery);
    }
    if (fetching || scans > 0 || unfinished != null || wanting.isEmpty() || !stream.mayRead()) {
      return;
    }
    List<StreamCursor> cursors = takeTurn();
    int maxBytes = maxBytes();
    List<FetchRequest.Entry> entries = new ArrayList<>(cursors.size());
    Isolation isolation = loop.readIsolation(stream.session().isolation());
    StreamFilter filter = stream.filter();
    boolean isInCrowd =
        filter != null
            && (stream.shared().filteredFetches >= CROWD_FETCHES || loop.scans().isCrowded());
    for (StreamCursor cursor : cursors) {
      Optional<KeyHint> hint = filter == null ? Optional.empty() : filter.hint(cursor);
      boolean isIndexed = filter != null && filter.hints().isIndexed(cursor.partition);
      boolean isProbe = isInCrowd && !isIndexed && !cursor.scansAlone;
      int bytes = isProbe ? Math.min(maxBytes, PROBE_BYTES) : maxBytes;
      entries.add(
          new FetchRequest.Entry(
              cursor.partition,
              cursor.position,
              loop.leaderEpoch(cursor.partition),
              cursor.table == null ? bytes : cursor.table.readBytes(cursor.position, maxBytes),
              hint.isEmpty() && mayReadReplica(cursor),
              isolation,
              hint));
    }
    long deadline = loop.requestDeadline();
    FetchRequest request = new FetchRequest(entries, 0, maxBytes, loop.image().version(), deadline);
    setFetching(true);
    PartitionClient.Waiting waiting =
        loop.partitions().fetch(request, reply -> onReply(cursors, entries, reply, isInCrowd));
    // The reply may have arrived already.
    if (fetching) {
      fetch = waiting;
    }
  }

  /**
   * The leader serves a table, whose rows its key index names, and a cursor that skips to its end.
   * It also gives a filtered cursor the end at which that has caught up.
   */
  private boolean mayReadReplica(StreamCursor cursor) {
    return !cursor.asksLeader
        && cursor.table == null
        && !(cursor.slow && stream.options().skipWhenSlow())
        && (stream.filter() == null || cursor.position < cursor.endOffset)
        && ReplicaReads.areAllowed(loop, cursor.partition);
  }

  /** Whether a follower has answered with neither usable records nor a full fetch. */
  private boolean needsLeader(FetchRequest.Entry entry, ReadResult result, boolean anySlice) {
    boolean hasRecords =
        result.slice().isPresent() || (anySlice && result.isOmitted(entry.offset()));
    return entry.fromFollower() && (!hasRecords || ReplicaReads.isRejected(loop, entry, result));
  }

  /** Takes the cursors that have waited longest. */
  private List<StreamCursor> takeTurn() {
    StreamFilter filter = stream.filter();
    int most =
        filter == null ? MAX_CURSORS_PER_FETCH : filter.hints().maxEntries(MAX_CURSORS_PER_FETCH);
    List<StreamCursor> cursors = wanting.stream().limit(most).toList();
    cursors.forEach(wanting::remove);
    return cursors;
  }

  /**
   * Without a filter, no more than the credit; JSON is built in memory, so one message of full
   * size.
   */
  private int maxBytes() {
    int fetchMaxBytes = loop.limits().fetchMaxBytes();
    if (stream.filter() != null) {
      return Math.min(Scan.BLOCK_BYTES, fetchMaxBytes);
    }
    StreamSession session = stream.session();
    int jsonBytes =
        Math.min(
            Math.max(loop.limits().messageMaxBytes(), session.messageMaxBytes()),
            session.transport().messageBytes());
    int most =
        session.format() == WireFormat.AVRO ? fetchMaxBytes : Math.min(jsonBytes, fetchMaxBytes);
    long ofRecords =
        bytesPerRecord == 0 ? most : Math.min(most, stream.credit().records()) * bytesPerRecord;
    return (int)
        Math.min(Math.min(most, Math.max(MIN_READ_BYTES, ofRecords)), stream.credit().bytes());
  }

  private void onReply(
      List<StreamCursor> cursors,
      List<FetchRequest.Entry> entries,
      FetchReply reply,
      boolean wasInCrowd) {
    setFetching(false);
    fetch = null;
    boolean anySlice = reply.results().stream().anyMatch(result -> result.slice().isPresent());
    boolean isCrowded = wasInCrowd || loop.scans().isCrowded();
    List<StreamCursor> served = new ArrayList<>();
    for (int i = 0; i < cursors.size(); i++) {
      StreamCursor cursor = cursors.get(i);
      ReadResult result = reply.results().get(i);
      long before = entries.get(i).offset();
      boolean current =
          cursor.state == StreamCursor.State.BEHIND
              && cursor.position == before
              && !stream.isPaused(cursor);
      cursor.asksLeader = needsLeader(entries.get(i), result, anySlice);
      if (current && !cursor.asksLeader) {
        take(cursor, result, entries.get(i).fromFollower(), anySlice, isCrowded);
      } else {
        result.slice().ifPresent(RecordSlice::release);
      }
      if (cursor.position == before) {
        updateQueue(cursor);
      } else {
        served.add(cursor);
      }
    }
    // After those that got nothing: the first cursor can use up all the credit.
    served.forEach(this::updateQueue);
    stream.checkCaughtUp();
    pump();
  }

  private void take(
      StreamCursor cursor,
      ReadResult result,
      boolean fromFollower,
      boolean anySlice,
      boolean isCrowded) {
    if (cursor.precedes(result.leaderEpoch())
        && (result.error() == ErrorCode.NONE || result.error() == ErrorCode.OFFSET_OUT_OF_RANGE)) {
      result.releaseRecords();
      compare(cursor, result.leaderEpoch());
      return;
    }
    if (result.error() != ErrorCode.NONE) {
      result.slice().ifPresent(RecordSlice::release);
      new ReadFailureHandler(stream, cursor).handle(result, this::retryLater);
      return;
    }
    cursor.leaderEpoch = Math.max(cursor.leaderEpoch, result.leaderEpoch());
    StreamFilter filter = stream.filter();
    if (filter != null) {
      cursor.endOffset = Math.max(fromFollower ? cursor.endOffset : 0, result.lastStableOffset());
    }
    if (result.slice().isPresent()) {
      takeRecords(cursor, result, result.slice().get(), isCrowded);
    } else if (cursor.position >= result.lastStableOffset() && !cursor.isInFirstPass()) {
      if (filter == null) {
        stream.shared().tailers.join(stream, cursor, result.lastStableOffset());
      } else {
        filter.share(cursor);
      }
    } else if (!anySlice) {
      // There should be records, but no cursor got any: wait, to avoid a busy loop.
      retryLater(cursor);
    }
  }

  /**
   * Asks a new leader whether it has all records before the cursor, and then reads on (KIP-320).
   */
  private void compare(StreamCursor cursor, int newEpoch) {
    long position = cursor.position;
    int epoch = cursor.leaderEpoch;
    cursor.state = StreamCursor.State.RETRYING;
    loop.offsets(
            List.of(new OffsetsRequest.Entry(cursor.partition, OffsetsRequest.END_OF_EPOCH, epoch)))
        .map(reply -> reply.results().get(0))
        .onComplete(
            end -> {
              if (!stream.isOpen() || cursor.state != StreamCursor.State.RETRYING) {
                return;
              }
              if (end.failed()
                  || end.result().error() != ErrorCode.NONE
                  || cursor.position != position
                  || cursor.leaderEpoch != epoch) {
                retryLater(cursor);
              } else {
                onCompared(cursor, end.result().offset(), newEpoch);
              }
            });
  }

  private void onCompared(StreamCursor cursor, long commonEndOffset, int newEpoch) {
    if (commonEndOffset < cursor.position) {
      new ReadFailureHandler(stream, cursor).truncated(commonEndOffset);
    }
    if (cursor.state == StreamCursor.State.RETRYING) {
      cursor.leaderEpoch = newEpoch;
      retry(cursor);
    }
  }

  private void takeRecords(
      StreamCursor cursor, ReadResult result, RecordSlice read, boolean isCrowded) {
    StreamFilter filter = stream.filter();
    RecordSlice slice;
    try {
      if (cursor.table != null && cursor.table.mayMissTombstone(result, read, cursor.position)) {
        cursor.table.onAtEnd(loop.nowNanos());
        stream.gap(cursor, cursor.position, "compaction");
      }
      slice = loop.visible(stream.session().isolation(), result, read);
    } catch (IOException e) {
      read.release();
      retryLater(cursor);
      return;
    }
    if (filter == null) {
      cursor.failures = 0;
    }
    if (slice.sizeBytes() == 0) {
      slice.release();
      cursor.leaderEpoch = result.leaderEpoch();
      stream.delivered(cursor, Math.max(cursor.position, slice.nextOffset()), 0, 0);
    } else if (cursor.slow && stream.options().skipWhenSlow()) {
      slice.release();
      cursor.slow = false;
      stream.gap(cursor, Math.max(cursor.position, result.lastStableOffset()), "skipped");
    } else if (unfinished != null || !stream.mayRead()) {
      slice.release();
    } else if (filter == null) {
      cursor.leaderEpoch = result.leaderEpoch();
      if (slice.baseOffset() > cursor.position) {
        stream.gap(cursor, slice.baseOffset(), "compaction");
      }
      deliverAndMeasure(cursor, read, slice);
    } else if (filter.shouldShare(cursor, result, slice, isCrowded)) {
      slice.release();
      filter.share(cursor);
    } else if (result.isSkipped()) {
      slice.release();
      cursor.failures = 0;
      cursor.scansAlone = false;
      filter.hints().count(result);
      filter.onSkipped(cursor, slice.nextOffset(), result.leaderEpoch());
    } else {
      cursor.state = StreamCursor.State.SCANNING;
      filter.hints().count(result);
      scans++;
      filter
          .scan(cursor, slice)
          .onComplete(done -> onScanned(filter, cursor, result.leaderEpoch(), done));
    }
  }

  /** Delivers the visible part of a read, and learns how much to read for a credit of records. */
  private void deliverAndMeasure(StreamCursor cursor, RecordSlice read, RecordSlice visible) {
    double bytesPerOffset = (double) read.sizeBytes() / (read.nextOffset() - read.baseOffset());
    long position = cursor.position;
    long credit = stream.credit().records();
    deliver(cursor, visible);
    long used = credit - stream.credit().records();
    if (used > 0 && cursor.position > position) {
      bytesPerRecord = (long) Math.ceil(bytesPerOffset * (cursor.position - position) / used);
    }
  }

  private void onScanned(
      StreamFilter filter, StreamCursor cursor, int leaderEpoch, AsyncResult<Filtered> done) {
    scans--;
    // Otherwise it was moved or dropped meanwhile.
    if (cursor.state == StreamCursor.State.SCANNING) {
      cursor.state = StreamCursor.State.BEHIND;
      if (done.failed()) {
        StreamException cause = StreamException.of(done.cause());
        new ReadFailureHandler(stream, cursor)
            .handle(
                ReadResult.failed(cause.code(), String.valueOf(cause.getMessage())),
                this::retryLater);
      } else if (unfinished == null && stream.mayRead() && !stream.isPaused(cursor)) {
        cursor.failures = 0;
        cursor.leaderEpoch = leaderEpoch;
        deliver(cursor, done.result());
        filter.onScanned(cursor, done.result());
      }
      updateQueue(cursor);
    }
    // Only now, or a quota below one block would let nothing through.
    stream.session().throttle().onFiltered();
    stream.checkCaughtUp();
    pump();
  }

  private void deliver(StreamCursor cursor, Filtered filtered) {
    if (filtered.records() == 0) {
      stream.delivered(cursor, filtered.nextOffset(), 0, 0);
    } else {
      deliver(cursor, filtered.slice());
    }
  }

  private void deliver(StreamCursor cursor, RecordSlice slice) {
    if (stream.session().format() == WireFormat.AVRO) {
      proceed(new AvroDelivery(stream, cursor, slice));
      return;
    }
    try {
      JsonDelivery.deliver(stream, cursor, slice);
    } catch (UnparsedSchemaException e) {
      cursor.state = StreamCursor.State.RETRYING;
      e.whenParsed(() -> retry(cursor));
    } catch (StreamException e) {
      new ReadFailureHandler(stream, cursor)
          .handle(ReadResult.failed(e.code(), String.valueOf(e.getMessage())), this::retryLater);
    } catch (IOException e) {
      retryLater(cursor);
    } finally {
      slice.release();
    }
  }

  private void proceed(AvroDelivery delivery) {
    unfinished = delivery;
    try {
      if (delivery.proceed()) {
        unfinished = null;
      }
    } catch (IOException e) {
      unfinished = null;
      delivery.abandon();
      retryLater(delivery.cursor());
    }
  }

  /** Retries after a delay that grows with each failure. */
  private void retryLater(StreamCursor cursor) {
    cursor.state = StreamCursor.State.RETRYING;
    cursor.failures++;
    loop.after(BACKOFF.delayMs(cursor.failures), () -> retry(cursor));
  }

  private void retry(StreamCursor cursor) {
    if (cursor.state == StreamCursor.State.RETRYING) {
      stream.toBehind(cursor);
      stream.pump();
    }
  }
}
