package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.Backoff;
import io.millrace.record.ReadResult;

/**
 * The waits of one stream's cursors: for a backoff, or for the comparison with a new leader's log.
 *
 * <p>Threading: its session's.
 */
final class CursorRetries {
  private static final Backoff BACKOFF = new Backoff(100, 5_000);

  private final RecordStream stream;
  private final SessionLoop loop;

  CursorRetries(RecordStream stream) {
    this.stream = stream;
    this.loop = stream.session().loop();
  }

  /** Retries a failed read, moves the cursor or ends it, as the error demands. */
  void onFailure(StreamCursor cursor, ReadResult result) {
    new ReadFailureHandler(stream, cursor).handle(result, this::retryLater);
  }

  /**
   * Asks a new leader whether it has all records before the cursor, and then reads on (KIP-320).
   */
  void compare(StreamCursor cursor, int newEpoch) {
    long position = cursor.position;
    int epoch = cursor.leaderEpoch;
    cursor.state = StreamCursor.State.RETRYING;
    loop.sharedOffsets()
        .commonEnd(cursor.partition, epoch)
        .onComplete(
            end -> {
              if (!stream.isOpen() || cursor.state != StreamCursor.State.RETRYING) {
                return;
              }
              if (end.failed() || cursor.position != position || cursor.leaderEpoch != epoch) {

                retryLater(cursor);
              } else {
                onCompared(cursor, end.result(), newEpoch);
              }
            });
  }

  private void onCompared(StreamCursor cursor, long commonEndOffset, int newEpoch) {
    if (commonEndOffset < cursor.position) {
      new ReadFailureHandler(stream, cursor).truncated(commonEndOffset);
    }
    if (cursor.state == StreamCursor.State.RETRYING) {
      cursor.leaderEpoch = newEpoch;
      cursor.endOffset = Math.min(cursor.endOffset, commonEndOffset);
      retry(cursor);
    }
  }

  /** Retries after a delay that grows with each failure. */
  void retryLater(StreamCursor cursor) {
    cursor.state = StreamCursor.State.RETRYING;
    cursor.failures++;
    int own = ++cursor.backoffs;
    loop.after(
        BACKOFF.delayMs(cursor.failures),
        () -> {
          if (own == cursor.backoffs) {
            retry(cursor);
          }
        });
  }

  void retry(StreamCursor cursor) {
    if (cursor.state == StreamCursor.State.RETRYING) {
      stream.toBehind(cursor);
      stream.pump();
    }
  }
}
