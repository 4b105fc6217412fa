package io.millrace.bus.client;

import io.millrace.bus.HeldReplies;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShardRequest.Turn;
import io.millrace.model.ErrorCode;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The read from one shard in one round of a fetch, and in later rounds for as long as the shard is
 * quiet. A shard that has given a session all its records is quiet too: the part then knows the
 * results of a fetch that continues behind them.
 */
final class FetchPart extends ShardCall {
  private FetchCall fetch;
  private ShardSplit<FetchRequest.Entry> split;
  private List<ReadResult> results = List.of();
  private List<FetchRequest.Entry> sessionNews = List.of();
  private Map<FetchRequest.Entry, ReadResult> atEnd = Map.of();
  private final long watchEndNanos;
  private boolean wakesOnAnyRecord;
  private boolean foundNothing;
  private boolean isSessionWatched;
  private boolean gathered;
  private boolean watching;
  private boolean news;
  private boolean dropped;

  FetchPart(
      LoopBus loop,
      ShardPort port,
      FetchCall fetch,
      ShardSplit<FetchRequest.Entry> split,
      long deadlineNanos) {
    super(loop, port, 0, deadlineNanos);
    this.fetch = fetch;
    this.split = split;
    this.watchEndNanos = deadlineNanos;
  }

  void read(FetchRequest request, ShardRequest.WaitFor waitFor, HeldReplies.@Nullable Group group) {
    wakesOnAnyRecord = !port.remote() && !waitFor.sole() && waitFor.wakeBytes() == 1;
    FetchRequest.Session session = port.remote() ? null : request.session().orElse(null);
    // Another node would send records that are dropped here, so it waits for its turn.
    boolean asksForOffsets =
        fetch.takesTurns() && port.remote() && waitFor.minBytes() == 0 && split.position(0) > 0;
    send(
        group,
        id -> {
          ShardRequest.Read read =
              new ShardRequest.Read(
                  id,
                  replyTo(),
                  asksForOffsets ? withoutRecords(split.entries()) : split.entries(),
                  request.maxBytes(),
                  waitFor,
                  request.imageVersion(),
                  deadlineNanos(),
                  fetch.takesTurns() ? Turn.UNDECIDED : Turn.FIRST);
          return session == null ? read : new ShardRequest.SessionRead(read, session);
        });
  }

  /** Reads by key stay as they are, since they mostly find little. */
  private static List<FetchRequest.Entry> withoutRecords(List<FetchRequest.Entry> entries) {
    return entries.stream()
        .map(entry -> entry.hint().isPresent() ? entry : entry.withMaxBytes(0))
        .toList();
  }

  /** Whether the shard has returned none of the records of a listed partition. */
  boolean hasOmitted() {
    for (int i = 0; i < Math.min(results.size(), split.entries().size()); i++) {
      if (results.get(i).isOmitted(split.entries().get(i).offset())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean hasMemory() {
    return fetch.hasMemory();
  }

  ShardSplit<FetchRequest.Entry> split() {
    return split;
  }

  int portNumber() {
    return split.port();
  }

  /**
   * Whether the shard has no more records, and reports the first one that comes before this time.
   */
  boolean isQuietUntil(long nanos) {
    return watching
        && wakesOnAnyRecord
        && (foundNothing || !atEnd.isEmpty())
        && watchEndNanos - nanos > 0;
  }

  /**
   * Makes a quiet part one of a new round: of its own fetch, or of a later one of its session.
   *
   * @return false if that round has something else to ask of the shard
   */
  boolean continueFor(FetchCall next, ShardSplit<FetchRequest.Entry> asked) {
    if (next == fetch ? asked != split || !foundNothing : !continueAtEnd(next, asked.entries())) {
      return false;
    }
    fetch = next;
    split = asked;
    moveDeadline(watchEndNanos);
    return true;
  }

  /** Sets the results if these are just the partitions that had records, each at its end. */
  private boolean continueAtEnd(FetchCall next, List<FetchRequest.Entry> asked) {
    if (asked.size() != atEnd.size() || (!asked.isEmpty() && !next.hasImageOf(fetch))) {
      return false;
    }
    List<ReadResult> known = new ArrayList<>(asked.size());
    for (FetchRequest.Entry entry : asked) {
      ReadResult result = atEnd.get(entry);
      if (result == null) {
        return false;
      }
      known.add(result);
    }
    results = known;
    foundNothing = true;
    return true;
  }

  /** The reads at the end of the partitions with records, and their results. */
  private Map<FetchRequest.Entry, ReadResult> readsAtEnd() {
    Map<FetchRequest.Entry, ReadResult> reads = new HashMap<>();
    int listed = split.entries().size();
    for (int i = 0; i < results.size(); i++) {
      ReadResult result = results.get(i);
      if (result.slice().isPresent()) {
        FetchRequest.Entry read = i < listed ? split.entries().get(i) : sessionNews.get(i - listed);
        reads.put(read.at(result.lastStableOffset()), result.withoutRecords());
      }
    }
    return reads;
  }

  /** Whether the shard has answered for the session, and so keeps watching it. */
  boolean isSessionWatched() {
    return isSessionWatched;
  }

  boolean isWatching() {
    return watching;
  }

  /** Whether the shard reported new records before the other shards had answered. */
  boolean hasNews() {
    return news;
  }

  boolean isFailed() {
    for (ReadResult result : results) {
      if (result.error() != ErrorCode.NONE) {
        return true;
      }
    }
    return false;
  }

  boolean isPending() {
    for (ReadResult result : results) {
      if (result.isPending()) {
        return true;
      }
    }
    return false;
  }

  long sizeBytes() {
    long sum = 0;
    for (ReadResult result : results) {
      sum += FetchCall.sizeBytes(result);
    }
    return sum;
  }

  /** Waits for new records or this deadline. Releases the slices, since the wait may be long. */
  void waitUntil(long deadlineNanos) {
    if (!foundNothing) {
      releaseSlices();
    }
    moveDeadline(deadlineNanos);
  }

  /** Moves the results into the fetch's reply: to their entry's position, or news to the end. */
  void handOver(List<@Nullable ReadResult> all, List<FetchRequest.Entry> allNews, BitSet unsent) {
    int listed = split.entries().size();
    for (int i = 0; i < results.size(); i++) {
      if (i < listed) {
        all.set(split.position(i), results.get(i));
        unsent.set(split.position(i), foundNothing && !atEnd.isEmpty());
      } else {
        all.add(results.get(i));
        allNews.add(sessionNews.get(i - listed));
      }
    }
    results = List.of();
  }

  /** Drops this part from the fetch; later replies to it are released. */
  void drop() {
    if (dropped) {
      return;
    }
    dropped = true;
    releaseSlices();
    if (watching) {
      watching = false;
      forgetAtShard();
      end();
    } else {
      if (port.remote() && !isAnswered()) {
        forgetAtShard();
      }
      abandon();
    }
  }

  private void forgetAtShard() {
    port.sender()
        .send(
            new ShardRequest.Forget(
                correlationId(), replyTo(), 0, loop.nowNanos() + Long.MAX_VALUE / 2));
  }

  private void releaseSlices() {
    results.forEach(result -> result.slice().ifPresent(RecordSlice::release));
    results = List.of();
  }

  @Override
  void replied(BusReply reply) {
    if (reply instanceof ShardReply.SessionReadDone inSession) {
      sessionNews = inSession.news();
      isSessionWatched = true;
      replied(inSession.done());
    } else if (reply instanceof ShardReply.ReadDone done) {
      releaseSlices();
      results = done.results();
      watching = done.watching();
      foundNothing = watching && sizeBytes() == 0 && !isPending() && !isFailed();
      if (!watching) {
        end();
      } else if (isSessionWatched && !foundNothing && !isPending()) {
        atEnd = readsAtEnd();
      }
      if (gathered) {
        fetch.onRead();
      } else {
        gathered = true;
        fetch.onPart();
      }
    } else {
      watching = false;
      news = true;
      end();
      fetch.onWoken(this, wakesOnAnyRecord && foundNothing);
    }
  }

  @Override
  void late(BusReply reply) {
    // A shard that still watches for the fetch must be told to stop; all its other replies are
    // final.
    BusReply read = reply instanceof ShardReply.SessionReadDone both ? both.done() : reply;
    if (read instanceof ShardReply.ReadDone done && done.watching()) {
      forgetAtShard();
    }
    super.late(reply);
  }

  @Override
  void timedOut() {
    if (fetch.isDone()) {
      drop(); // Its session has not fetched again.
    } else if (gathered) {
      fetch.onNews();
    } else {
      gathered = true;
      abandon();
      results = failures(ErrorCode.REQUEST_TIMED_OUT, "the log shard did not answer in time");
      fetch.onPart();
    }
  }

  @Override
  void interrupted() {
    if (!fetch.isDone()) {
      fetch.nextRound();
    }
  }

  @Override
  void refused(ErrorCode error, String reason) {
    gathered = true;
    results = failures(error, reason);
    fetch.onPart();
  }

  private List<ReadResult> failures(ErrorCode error, String reason) {
    return split.entries().stream().map(entry -> ReadResult.failed(error, reason)).toList();
  }
}
