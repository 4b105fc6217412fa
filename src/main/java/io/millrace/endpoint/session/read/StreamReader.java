package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.cursor.StreamCursor.State.BEHIND;
import static io.millrace.endpoint.session.cursor.StreamCursor.State.SCANNING;
import static io.millrace.endpoint.session.cursor.StreamCursor.State.TAILING;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.session.LoopQueues;
import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.Scans;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SharedOffsets;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.feed.ReplicaReads;
import io.millrace.endpoint.session.tail.Broadcasts;
import io.millrace.filter.Filtered;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.keys.KeyHint;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.AsyncResult;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The reader for those cursors of one stream that are behind: one fetch at a time, for several
 * cursors at once, never more than the credit allows, and only while the socket keeps up. Records
 * that cannot be delivered are dropped and read again later. Each read waits for a permit of the
 * {@link LoopQueues}.
 *
 * <p>Threading: its session's.
 */
final class StreamReader {
  private static final int MAX_FETCH_CURSORS = 64;

  /** Tiered storage does not download ahead for a smaller read. */
  private static final int MIN_READ_BYTES = 32 * 1024;

  private final RecordStream stream;
  private final SessionLoop loop;
  final ReadFailures failures;
  private final Pump pump = new Pump(this::step);
  private Set<StreamCursor> wanting = new LinkedHashSet<>(2);
  private boolean isQueued;

  /** Its permit among the loop's reads, until the records are delivered or dropped. */
  private @Nullable Promise<Void> permit;

  /** The fetch or lookup in progress. The reply to a cancelled one is dropped. */
  private @Nullable Call call;

  /** LIVE while its reads reach the end of the log. */
  private Priority priority = Priority.BACKLOG;

  private @Nullable AvroDelivery unfinished;
  private int scans;
  private final List<StreamCursor> servedByScans = new ArrayList<>(0);

  /** The bytes of log for each record of credit in the last delivery; 0 before the first. */
  private long bytesPerRecord;

  private static final class Call {
    PartitionClient.Waiting waiting = () -> {};
  }

  StreamReader(RecordStream stream) {
    this.stream = stream;
    this.failures = new ReadFailures(stream);
    this.loop = stream.session().loop();
  }

  /** Queues a cursor if it is behind and not paused, otherwise removes it. */
  void updateQueue(StreamCursor cursor) {
    if (cursor.isIn(BEHIND) && stream.admit(cursor)) {
      wanting.add(cursor);
    } else {
      wanting.remove(cursor);
    }
  }

  void forget(StreamCursor cursor) {
    wanting.remove(cursor);
    if (unfinished != null && unfinished.cursor() == cursor) {
      abandonDelivery();
    }
  }

  /** Cancels the fetch and the delivery in progress; the cursors concerned must be queued again. */
  void cancel() {
    cancelFetch();
    abandonDelivery();
  }

  private void abandonDelivery() {
    if (unfinished != null) {
      unfinished.abandon();
      unfinished = null;
    }
  }

  /** Cancels only the fetch; a batch that was begun is sent to its end. */
  void cancelFetch() {
    Call cancelled = call;
    call = null;
    if (cancelled != null) {
      cancelled.waiting.cancel();
    }
    releasePermit();
  }

  private void releasePermit() {
    Promise<Void> ended = permit;
    if (ended != null && call == null && scans == 0) {
      permit = null;
      ended.complete();
    }
  }

  /** Frees the queue's memory, if that is empty. */
  void trim() {
    wanting = wanting.isEmpty() ? new LinkedHashSet<>(2) : wanting;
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
    releasePermit();
    if (!isQueued && permit == null && call == null && wantsToRead()) {
      isQueued = true;
      loop.queues().reads(priority).hold(this::onPermit);
    }
  }

  private boolean wantsToRead() {
    return unfinished == null && !wanting.isEmpty() && stream.mayRead();
  }

  private void onPermit(Promise<Void> own) {
    isQueued = false;
    if (!wantsToRead()) {
      own.complete();
      return;
    }
    permit = own;
    Call begun = new Call();
    call = begun;
    StreamFilter filter = stream.filter();
    SharedReads shared = stream.shared;
    // A filtered stream scans for itself only while a worker is free, and no crowd is arriving.
    boolean isInCrowd =
        shared.filteredReads >= Scans.MAX_RUNNING
            || loop.scans().isCrowded()
            || loop.queues().isCrowded();
    if (filter == null && takeShared()) {
      endCall();
    } else if (filter == null) {
      fetch(begun, isInCrowd);
    } else if (isInCrowd && wanting.stream().anyMatch(filter::canShare)) {
      permit = null;
      own.complete(); // The more wait for one lookup, the better.
      share(begun, filter);
    } else {
      shared.filteredReads++;
      own.future().onComplete(done -> shared.filteredReads--);
      fetch(begun, isInCrowd);
    }
  }

  /**
   * Leaves cursors to shared scans after a lookup that the crowd shares. Even the smallest fetch
   * would read a whole batch.
   */
  private void share(Call begun, StreamFilter filter) {
    List<StreamCursor> cursors = takeNext(filter::canShare);
    SharedOffsets offsets = loop.sharedOffsets();
    offsets
        .find(
            cursors.stream()
                .map(cursor -> offsets.endOf(cursor.partition(), stream.session().isolation()))
                .toList(),
            priority)
        .onComplete(
            ends -> {
              if (call != begun) {
                return;
              }
              for (int i = 0; i < cursors.size(); i++) {
                StreamCursor cursor = cursors.get(i);
                if (cursor.isIn(BEHIND) && ends.succeeded()) {
                  share(cursor, filter, ends.result().get(i));
                } else {
                  cursor.scanAlone(true); // Its own read reports the failure.
                }
                updateQueue(cursor);
              }
              endCall();
            });
  }

  private void endCall() {
    call = null;
    stream.checkCaughtUp();
    pump();
  }

  /**
   * Serves the next unfiltered cursors from what others have just read, up to one that needs a
   * fetch; false if the first does.
   */
  private boolean takeShared() {
    boolean hasServed = false;
    while (wantsToRead() && (!hasServed || loop.scheduler().hasTime())) {
      StreamCursor cursor = wanting.iterator().next();
      long before = cursor.position();
      RecordSlice records = stream.shared.recent.recordsFor(stream.session(), cursor);
      if (records != null && !stream.skips(cursor)) {
        deliver(cursor, records);
      }
      if (cursor.isIn(BEHIND) && cursor.hasSeenEnd() && stream.mayRead()) {
        stream.shared.broadcasts.joinIfLevel(stream.tails, cursor);
      }
      if (cursor.isIn(BEHIND) && cursor.position() == before) {
        break;
      }
      hasServed = true;
      wanting.remove(cursor);
      updateQueue(cursor);
    }
    priority = wanting.isEmpty() ? Priority.LIVE : priority;
    return hasServed;
  }

  private void share(StreamCursor cursor, StreamFilter filter, OffsetResult end) {
    if (end.error() != ErrorCode.NONE) {
      failures.onFailure(cursor, ReadResult.failed(end.error(), end.reason()));
    } else if (cursor.precedes(end.leaderEpoch())) {
      failures.compare(cursor, end.leaderEpoch());
    } else if (filter.needsOwnRead(cursor, end)) {
      cursor.scanAlone(true);
    } else {
      cursor.onAnswered(end.leaderEpoch(), end.offset());
      priority = Priority.LIVE;
      stream.tails.joinScan(cursor);
    }
  }

  private void fetch(Call begun, boolean isInCrowd) {
    List<StreamCursor> cursors = takeNext(any -> true);
    int maxBytes = maxBytes();
    List<FetchRequest.Entry> entries = new ArrayList<>(cursors.size());
    Isolation isolation = stream.session().isolation();
    StreamFilter filter = stream.filter();
    for (StreamCursor cursor : cursors) {
      Optional<KeyHint> hint = filter == null ? Optional.empty() : filter.hint(cursor);
      entries.add(
          new FetchRequest.Entry(
              cursor.partition(),
              cursor.position(),
              loop.leaderEpoch(cursor.partition()),
              cursor.readBytes(maxBytes),
              hint.isEmpty() && mayReadReplica(cursor),
              isolation,
              hint));
    }
    long deadline = loop.requestDeadline();
    FetchRequest request = new FetchRequest(entries, 0, maxBytes, loop.image().version(), deadline);
    // A live reader that waited for the scheduler would find its feed gone ahead again.
    Executor delivery =
        priority == Priority.LIVE ? Runnable::run : task -> loop.schedule(Priority.BACKLOG, task);
    begun.waiting =
        loop.partitions()
            .fetch(
                request,
                reply ->
                    delivery.execute(() -> onReply(begun, cursors, entries, reply, isInCrowd)));
  }

  /**
   * Whether this node's replica may serve a cursor. The leader serves a table, whose rows its key
   * index names, and a cursor that skips to its end. It also gives a filtered cursor the end at
   * which that has caught up.
   */
  private boolean mayReadReplica(StreamCursor cursor) {
    return !cursor.asksLeader()
        && cursor.table() == null
        && !stream.skips(cursor)
        && (stream.filter() == null || cursor.position() < cursor.endOffset())
        && ReplicaReads.areAllowed(loop, cursor.partition());
  }

  /** Takes the cursors that have waited longest. */
  private List<StreamCursor> takeNext(Predicate<StreamCursor> which) {
    StreamFilter filter = stream.filter();
    int most = filter == null ? MAX_FETCH_CURSORS : filter.hints.maxEntries(MAX_FETCH_CURSORS);
    List<StreamCursor> cursors = wanting.stream().filter(which).limit(most).toList();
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
      Call begun,
      List<StreamCursor> cursors,
      List<FetchRequest.Entry> entries,
      FetchReply reply,
      boolean wasInCrowd) {
    if (call != begun) {
      reply.results().forEach(ReadResult::releaseRecords);
      return;
    }
    boolean isAtEnd = true;
    boolean anySlice = reply.results().stream().anyMatch(result -> result.slice().isPresent());
    boolean isCrowded = wasInCrowd || loop.scans().isCrowded();
    List<StreamCursor> served = new ArrayList<>();
    for (int i = 0; i < cursors.size(); i++) {
      StreamCursor cursor = cursors.get(i);
      ReadResult result = reply.results().get(i);
      long before = entries.get(i).offset();
      boolean current =
          cursor.isIn(BEHIND) && cursor.position() == before && !stream.isPaused(cursor);
      cursor.askLeader(ReplicaReads.needsLeader(loop, entries.get(i), result, anySlice));
      if (current && !cursor.asksLeader()) {
        take(cursor, result, entries.get(i).fromFollower(), anySlice, isCrowded);
      } else {
        result.releaseRecords();
      }
      isAtEnd &= cursor.isIn(TAILING) || cursor.position() >= result.lastStableOffset();
      if (cursor.position() == before) {
        updateQueue(cursor);
      } else {
        served.add(cursor);
      }
    }
    priority = isAtEnd ? Priority.LIVE : Priority.BACKLOG;
    // After those that got nothing: the first cursor can use up all the credit.
    served.forEach(this::updateQueue);
    endCall();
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
      failures.compare(cursor, result.leaderEpoch());
      return;
    }
    if (result.error() != ErrorCode.NONE) {
      result.releaseRecords();
      failures.onFailure(cursor, result);
      return;
    }
    StreamFilter filter = stream.filter();
    long end = Math.max(fromFollower ? cursor.endOffset() : 0, result.lastStableOffset());
    cursor.onAnswered(result.leaderEpoch(), filter == null ? cursor.endOffset() : end);
    if (result.slice().isPresent()) {
      takeRecords(cursor, result, result.slice().get(), isCrowded);
      if (filter == null && cursor.position() >= result.lastStableOffset()) {
        onEndRead(cursor, fromFollower);
      }
    } else if (cursor.position() >= result.lastStableOffset() && !cursor.isInFirstPass()) {
      if (filter == null) {
        stream.shared.broadcasts.join(stream.tails, cursor, result.lastStableOffset());
      } else {
        stream.tails.joinScan(cursor);
      }
    } else if (!anySlice) {
      // There should be records, but no cursor got any: wait, to avoid a busy loop.
      failures.retryLater(cursor);
    }
  }

  /**
   * Lets a cursor that has just read to the end join the others there. On a busy loop and topic,
   * its next read would never be empty. It would then keep encoding the records for itself.
   */
  private void onEndRead(StreamCursor cursor, boolean fromFollower) {
    Broadcasts broadcasts = stream.shared.broadcasts;
    if (!fromFollower) {
      cursor.onEndRead();
    }
    if (!broadcasts.has(stream.tails, cursor) && loop.queues().reads(priority).waiting() == 0) {
      return;
    }
    if (!cursor.hasSeenEnd()) {
      cursor.askLeader(true);
    } else if (cursor.isIn(BEHIND) && unfinished == null && stream.mayRead()) {
      broadcasts.join(stream.tails, cursor, cursor.position());
    }
  }

  private void takeRecords(
      StreamCursor cursor, ReadResult result, RecordSlice read, boolean isCrowded) {
    StreamFilter filter = stream.filter();
    RecordSlice slice;
    try {
      if (cursor.table() != null
          && cursor.table().mayMissTombstone(result, read, cursor.position())) {
        cursor.table().onAtEnd(loop.nowNanos());
        stream.gap(cursor, cursor.position(), GapCause.COMPACTION);
      }
      slice = loop.visible(stream.session().isolation(), result, read);
    } catch (IOException e) {
      read.release();
      failures.retryLater(cursor);
      return;
    }
    if (filter == null) {
      cursor.onReadSucceeded();
    }
    if (slice.sizeBytes() == 0) {
      slice.release();
      cursor.onServedBy(result.leaderEpoch());
      stream.delivered(cursor, Math.max(cursor.position(), slice.nextOffset()), 0, 0);
    } else if (stream.skips(cursor)) {
      slice.release();
      cursor.onSkippedToEnd();
      stream.gap(cursor, Math.max(cursor.position(), result.lastStableOffset()), GapCause.SKIPPED);
    } else if (unfinished != null || !stream.mayRead()) {
      slice.release();
    } else if (filter == null) {
      cursor.onServedBy(result.leaderEpoch());
      if (slice.baseOffset() > cursor.position()) {
        stream.gap(cursor, slice.baseOffset(), GapCause.COMPACTION);
      }
      RecordSlice shared = stream.shared.recent.share(stream.session(), cursor, slice);
      if (shared == null) {
        deliverAndMeasure(cursor, read, slice);
      } else {
        slice.release();
        deliver(cursor, shared);
      }
    } else if (filter.shouldShare(cursor, result, slice, isCrowded)) {
      slice.release();
      stream.tails.joinScan(cursor);
    } else if (result.isSkipped()) {
      slice.release();
      cursor.onReadSucceeded();
      cursor.scanAlone(false);
      filter.hints.count(result);
      stream.tails.onSkipped(cursor, slice.nextOffset(), result.leaderEpoch());
    } else {
      cursor.toScanning();
      filter.hints.count(result);
      scans++;
      int epoch = result.leaderEpoch();
      filter.scan(cursor, slice, () -> priority, done -> onScanned(filter, cursor, epoch, done));
    }
  }

  /** Delivers the visible part of a read, and learns how much to read for a credit of records. */
  private void deliverAndMeasure(StreamCursor cursor, RecordSlice read, RecordSlice visible) {
    double bytesPerOffset = (double) read.sizeBytes() / (read.nextOffset() - read.baseOffset());
    long position = cursor.position();
    long credit = stream.credit().records();
    deliver(cursor, visible);
    long used = credit - stream.credit().records();
    if (used > 0 && cursor.position() > position) {
      bytesPerRecord = (long) Math.ceil(bytesPerOffset * (cursor.position() - position) / used);
    }
  }

  private void onScanned(
      StreamFilter filter, StreamCursor cursor, int leaderEpoch, AsyncResult<Filtered> done) {
    scans--;
    long before = cursor.position();
    // Otherwise it was moved or dropped meanwhile.
    if (cursor.isIn(SCANNING)) {
      cursor.toBehind();
      if (done.failed()) {
        failures.onFailure(cursor, StreamException.of(done.cause()));
      } else if (unfinished == null && stream.mayRead() && !stream.isPaused(cursor)) {
        cursor.onReadSucceeded();
        cursor.onServedBy(leaderEpoch);
        Filtered filtered = done.result();
        if (filtered.records() == 0) {
          stream.delivered(cursor, filtered.nextOffset(), 0, 0);
        } else if (stream.session().format() == WireFormat.AVRO && StreamFilter.isLarge(filtered)) {
          proceed(new AvroDelivery(stream, cursor, filtered.slice()).withoutPause());
        } else {
          deliver(cursor, filtered.slice());
        }
        filter.onScanned(cursor, filtered);
      }
      updateQueue(cursor);
    }
    if (cursor.position() > before) {
      servedByScans.add(cursor);
    }
    if (scans == 0) {
      // After those that got nothing: the scan that ends first can use up all the credit.
      servedByScans.stream().filter(wanting::remove).forEach(wanting::add);
      servedByScans.clear();
    }
    // Only now, or a quota below one block would let nothing through.
    stream.session().throttle().onFiltered();
    stream.checkCaughtUp();
    pump();
  }

  private void deliver(StreamCursor cursor, RecordSlice slice) {
    if (stream.session().format() == WireFormat.AVRO) {
      proceed(new AvroDelivery(stream, cursor, slice));
      return;
    }
    try {
      JsonDelivery.deliver(stream, cursor, slice);
    } catch (UnparsedSchemaException e) {
      cursor.toRetrying();
      e.whenParsed(() -> failures.retry(cursor));
    } catch (StreamException e) {
      failures.onFailure(cursor, e);
    } catch (IOException e) {
      failures.retryLater(cursor);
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
      abandonDelivery();
      failures.retryLater(delivery.cursor());
    }
  }
}
