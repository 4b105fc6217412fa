package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.SessionLoop;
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
 * The reads of a tailer through a change of leader, once for all its cursors. It waits for the new
 * leader, and asks whether that has the records before the cursors (KIP-320). A cursor that is not
 * confirmed keeps its epoch, so the tailer leaves it to its stream, which reports the truncation.
 *
 * <p>Threading: its loop's event loop. Results arrive in tasks of the scheduler.
 */
final class TailFailover {
  /**
   * The wait for a leader, which outlasts the failover of a controller. Then each stream retries
   * alone, and tells its client.
   */
  static final long PATIENCE_MS = 10_000;

  private final SessionLoop loop;
  private final PartitionId partition;
  private final TailFetch fetch;
  private final Executor retries;
  private final IntFunction<List<StreamCursor>> preceding;
  private OptionalLong deadlineNanos = OptionalLong.empty();
  private int comparedEpoch = -1;
  private boolean isClosed;

  /**
   * @param retries runs a task at the next image or tick
   * @param preceding returns the tailer's cursors from before an epoch, with their present
   *     positions
   */
  TailFailover(
      SessionLoop loop,
      PartitionId partition,
      Isolation isolation,
      Executor retries,
      IntFunction<List<StreamCursor>> preceding) {
    this.loop = loop;
    this.partition = partition;
    this.fetch = new TailFetch(loop, partition, isolation);
    this.retries = retries;
    this.preceding = preceding;
  }

  /** Fetches as {@link TailFetch#begin} does. */
  void read(long offset, int maxBytes, Consumer<ReadResult> onResult) {
    if (!isClosed) {
      Runnable again = () -> read(offset, maxBytes, onResult);
      // A truncation must not stay unnoticed until the next record comes.
      int epoch = loop.leaderEpoch(partition);
      boolean waits = epoch <= comparedEpoch || preceding.apply(epoch).isEmpty();
      fetch.begin(
          offset,
          waits ? 1 : 0,
          maxBytes,
          result -> loop.schedule(Priority.LIVE, () -> take(result, again, onResult)));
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
    if (!ReadFailureHandler.OF_LEADER_CHANGE.contains(error)) {
      deadlineNanos = OptionalLong.empty();
      return false;
    }
    deadlineNanos = OptionalLong.of(deadlineNanos.orElse(loop.inMs(PATIENCE_MS)));
    return loop.nowNanos() - deadlineNanos.getAsLong() < 0;
  }

  private Future<?> compare(int newEpoch) {
    return Future.join(
        preceding.apply(newEpoch).stream()
            .map(cursor -> cursor.leaderEpoch)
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
          && cursor.leaderEpoch == epoch
          && cursor.position <= commonEnd.result()) {
        cursor.leaderEpoch = newEpoch;
        cursor.endOffset = Math.min(cursor.endOffset, commonEnd.result());
      }
    }
  }

  void close() {
    isClosed = true;
    fetch.cancel();
  }
}
