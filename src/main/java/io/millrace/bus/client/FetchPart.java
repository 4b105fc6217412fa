package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.ErrorCode;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read from one shard in one round of a fetch, and in later rounds for as long as the shard is
 * quiet.
 */
final class FetchPart extends ShardCall {
  private FetchCall fetch;
  private ShardSplit<FetchRequest.Entry> split;
  private List<ReadResult> results = List.of();
  private List<FetchRequest.Entry> sessionNews = List.of();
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

  void read(FetchRequest request, ShardRequest.WaitFor waitFor) {
    wakesOnAnyRecord = !port.remote() && !waitFor.sole() && waitFor.wakeBytes() == 1;
    FetchRequest.Session session = port.remote() ? null : request.session().orElse(null);
    send(
        id -> {
          ShardRequest.Read read =
              new ShardRequest.Read(
                  id,
                  replyTo(),
                  split.entries(),
                  request.maxBytes(),
                  waitFor,
                  request.imageVersion(),
                  deadlineNanos());
          return session == null ? read : new ShardRequest.SessionRead(read, session);
        });
  }

  int portNumber() {
    return split.port();
  }

  /** Whether the shard had no records, and reports the first one that comes before this time. */
  boolean isQuietUntil(long nanos) {
    return watching && wakesOnAnyRecord && foundNothing && watchEndNanos - nanos > 0;
  }

  /**
   * Makes a quiet part one of a new round: of its own fetch, or of a later one of its session.
   *
   * @return false if that round has something else to ask of the shard
   */
  boolean continueFor(FetchCall next, ShardSplit<FetchRequest.Entry> asked) {
    if (next == fetch ? asked != split : !asked.entries().isEmpty()) {
      return false;
    }
    fetch = next;
    split = asked;
    moveDeadline(watchEndNanos);
    return true;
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
  void handOver(List<@Nullable ReadResult> all, List<FetchRequest.Entry> allNews) {
    int listed = split.entries().size();
    for (int i = 0; i < results.size(); i++) {
      if (i < listed) {
        all.set(split.position(i), results.get(i));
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
      fetch.onNews();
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
  void refused(ErrorCode error, String reason) {
    gathered = true;
    results = failures(error, reason);
    fetch.onPart();
  }

  private List<ReadResult> failures(ErrorCode error, String reason) {
    return split.entries().stream().map(entry -> ReadResult.failed(error, reason)).toList();
  }
}
