package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.feed.FeedBuffer;
import io.millrace.endpoint.session.feed.FeedClient;
import io.millrace.endpoint.session.feed.LogFetch;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The next records of one partition, for the cursors of a {@link Broadcast} or a {@link
 * SharedScan}. At the end of the log they come from the node's feed. Records that the feed has
 * passed or left out come from the log.
 *
 * <p>It takes its cursors through a change of leader together. It waits for the new leader, and
 * asks whether that has the records before the cursors (KIP-320). A cursor that is not confirmed
 * keeps its epoch, and so is left to its stream, which reports the truncation.
 *
 * <p>Threading: its loop's event loop. Results arrive in tasks of the scheduler.
 */
public final class Tail {
  /**
   * The wait for a leader, which outlasts the failover of a controller. Then each stream retries
   * alone, and tells its client.
   */
  public static final long PATIENCE_MS = 10_000;

  /** The parts of a loop that its tails use. The retries run with the next image or tick. */
  public record Context(SessionLoop loop, FeedClient feeds, Executor retries) {}

  private final SessionLoop loop;
  private final PartitionId partition;
  final FeedBuffer feed;
  private final LogFetch fetch;
  private final Executor retries;
  private final IntFunction<List<StreamCursor>> preceding;
  private OptionalLong deadlineNanos = OptionalLong.empty();
  private int comparedEpoch = -1;
  private boolean isClosed;

  /**
   * @param first any of its cursors
   * @param preceding returns its cursors from before an epoch, with their present positions
   */
  Tail(
      Context context,
      StreamCursor first,
      Isolation isolation,
      boolean isFiltered,
      IntFunction<List<StreamCursor>> preceding) {
    this.loop = context.loop();
    this.partition = first.partition();
    this.fetch = new LogFetch(loop, partition, isolation);
    this.feed = context.feeds().open(partition, first.topic(), isolation, isFiltered);
    this.retries = context.retries();
    this.preceding = preceding;
  }

  /**
   * Waits for the records from an offset on. The first batch may begin before it.
   *
   * @param isAtEnd whether the cursors have caught up, so that the feed can serve them
   * @param onResult called once, possibly before this returns; a result with an error has no
   *     records
   */
  void read(long offset, int maxBytes, boolean isAtEnd, Consumer<ReadResult> onResult) {
    if (isClosed) {
      return;
    }
    Runnable again = () -> read(offset, maxBytes, isAtEnd, onResult);
    Consumer<ReadResult> onRead =
        result -> loop.schedule(Priority.LIVE, () -> take(result, again, onResult));
    // A truncation must not stay unnoticed until the next record comes.
    int epoch = loop.leaderEpoch(partition);
    boolean waits = epoch <= comparedEpoch || preceding.apply(epoch).isEmpty();
    Runnable readLog = () -> fetch.begin(offset, epoch, waits ? 1 : 0, maxBytes, onRead);
    if (waits && isAtEnd) {
      feed.next(offset, pushed -> pushed.ifPresentOrElse(onRead, readLog));
    } else {
      readLog.run();
    }
  }

  private void take(ReadResult result, Runnable again, Consumer<ReadResult> onResult) {
    if (isClosed) {
      result.releaseRecords();
    } else if (awaitsLeader(result.error())) {
      retries.execute(again);
    } else if (result.error() == ErrorCode.NONE && result.leaderEpoch() > comparedEpoch) {
      comparedEpoch = result.leaderEpoch();
      compare(comparedEpoch).onComplete(done -> take(result, again, onResult));
    } else {
      onResult.accept(result);
    }
  }

  private boolean awaitsLeader(ErrorCode error) {
    if (!LeaderChange.explains(error)) {
      deadlineNanos = OptionalLong.empty();
      return false;
    }
    deadlineNanos = OptionalLong.of(deadlineNanos.orElse(loop.inMs(PATIENCE_MS)));
    return loop.nowNanos() - deadlineNanos.getAsLong() < 0;
  }

  private Future<?> compare(int newEpoch) {
    return Future.join(
        preceding.apply(newEpoch).stream()
            .map(StreamCursor::leaderEpoch)
            .distinct()
            .map(
                epoch ->
                    loop.sharedOffsets()
                        .commonEnd(partition, epoch)
                        .andThen(end -> confirm(epoch, end, newEpoch)))
            .toList());
  }

  private void confirm(int epoch, AsyncResult<Long> commonEnd, int newEpoch) {
    for (StreamCursor cursor : preceding.apply(newEpoch)) {
      if (commonEnd.succeeded()
          && cursor.leaderEpoch() == epoch
          && !LeaderChange.hasTruncated(cursor.position(), commonEnd.result())) {
        cursor.onCompared(newEpoch, commonEnd.result());
      }
    }
  }

  void close() {
    isClosed = true;
    fetch.cancel();
    feed.close();
  }
}
