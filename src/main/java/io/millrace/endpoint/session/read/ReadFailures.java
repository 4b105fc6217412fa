package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.cursor.StreamCursor.State.RETRYING;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.LatestRows;
import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.limit.Backoff;
import io.millrace.record.ReadResult;

/**
 * The reaction of one stream to failed reads and to new leaders. A position that is out of range is
 * reset as the client asked, or to the end of what a truncation has left, and the client is told.
 * Other errors are retried as long as that can help.
 *
 * <p>Threading: its session's.
 */
final class ReadFailures {
  /** After this many consecutive failures the client is told. */
  private static final int TOLD_AFTER = 5;

  /** The same while a partition changes its leader: about 26 s, which outlasts a failover. */
  private static final int LEADER_TOLD_AFTER = 10;

  private static final Backoff BACKOFF = new Backoff(100, 5_000);

  private final RecordStream stream;
  private final SessionLoop loop;

  ReadFailures(RecordStream stream) {
    this.stream = stream;
    this.loop = stream.session().loop();
  }

  /** Retries a failed read, moves the cursor or ends it, as the error demands. */
  void onFailure(StreamCursor cursor, ReadResult result) {
    if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
      outOfRange(cursor, result);
    } else if (result.error().retriable()) {
      boolean awaitsLeader = LeaderChange.explains(result.error());
      if (cursor.onReadFailed(awaitsLeader, awaitsLeader ? LEADER_TOLD_AFTER : TOLD_AFTER)) {
        tell(cursor, result.error(), result.reason());
      }
      retryLater(cursor);
    } else {
      end(cursor, result.error(), result.reason());
    }
  }

  void onFailure(StreamCursor cursor, StreamException cause) {
    onFailure(cursor, ReadResult.failed(cause.code(), String.valueOf(cause.getMessage())));
  }

  /**
   * Asks a new leader whether it has all records before the cursor, and then reads on (KIP-320).
   */
  void compare(StreamCursor cursor, int newEpoch) {
    long position = cursor.position();
    int epoch = cursor.leaderEpoch();
    cursor.toRetrying();
    loop.sharedOffsets()
        .commonEnd(cursor.partition(), epoch)
        .onComplete(
            end -> {
              if (!stream.isOpen() || !cursor.isIn(RETRYING)) {
                return;
              }
              if (end.failed() || cursor.position() != position || cursor.leaderEpoch() != epoch) {

                retryLater(cursor);
              } else {
                onCompared(cursor, end.result(), newEpoch);
              }
            });
  }

  /** Retries after a delay that grows with each failure. */
  void retryLater(StreamCursor cursor) {
    int own = cursor.toBackoff();
    loop.after(
        BACKOFF.delayMs(cursor.failures()),
        () -> {
          if (own == cursor.backoffs()) {
            retry(cursor);
          }
        });
  }

  void retry(StreamCursor cursor) {
    if (cursor.isIn(RETRYING)) {
      stream.toBehind(cursor);
      stream.pump();
    }
  }

  private void onCompared(StreamCursor cursor, long commonEndOffset, int newEpoch) {
    LatestRows latest = cursor.latestRows();
    if (LeaderChange.hasTruncated(cursor.position(), commonEndOffset)) {
      truncated(cursor, commonEndOffset);
    } else if (latest != null && latest.awaitsFrom(commonEndOffset)) {
      truncated(cursor, cursor.position());
    }
    if (cursor.isIn(RETRYING)) {
      cursor.onCompared(newEpoch, commonEndOffset);
      retry(cursor);
    }
  }

  private void outOfRange(StreamCursor cursor, ReadResult result) {
    boolean removed = cursor.position() < result.logStartOffset();
    if (cursor.isProven() && !removed) {
      truncated(cursor, result.lastStableOffset());
      return;
    }
    if (removed) {
      onDeletedRecords(cursor, result.logStartOffset());
    }
    GapCause cause = removed ? GapCause.RETENTION : GapCause.RESET;
    switch (stream.options.whenOutOfRange()) {
      case EARLIEST -> stream.gap(cursor, result.logStartOffset(), cause);
      case LATEST -> stream.gap(cursor, result.lastStableOffset(), cause);
      case NEAREST ->
          stream.gap(cursor, removed ? result.logStartOffset() : result.lastStableOffset(), cause);
      case ERROR -> end(cursor, result.error(), result.reason());
    }
  }

  /**
   * The records before the position are no longer in the log: resets the cursor to the last offset
   * at which the log is unchanged.
   */
  void truncated(StreamCursor cursor, long commonEndOffset) {
    if (stream.options.whenOutOfRange() == StreamOptions.OutOfRange.ERROR) {
      String reason =
          "the log was truncated; the records read before are unchanged only up to offset ";
      end(cursor, ErrorCode.OFFSET_OUT_OF_RANGE, reason + commonEndOffset);
    } else {
      stream.gap(cursor, commonEndOffset, GapCause.TRUNCATION);
    }
  }

  /** Remembers, for {@code why}, that the client wanted records that had been deleted. */
  private void onDeletedRecords(StreamCursor cursor, long logStartOffset) {
    GroupRequest.ClientOrigin origin = stream.session().origin();
    loop.services()
        .journal()
        .refusals()
        .onDeletedRecords(
            origin.clientId(),
            origin.clientHost(),
            cursor.name(),
            cursor.position(),
            logStartOffset);
  }

  private void end(StreamCursor cursor, ErrorCode error, String reason) {
    tell(cursor, error, reason);
    cursor.toEnded();
  }

  private void tell(StreamCursor cursor, ErrorCode error, String reason) {
    String text =
        "partition %s of '%s' cannot be read at offset %s: "
            .formatted(cursor.partition().partition(), cursor.topic(), cursor.position());
    stream.sendError(
        new StreamException(error, text + (reason.isEmpty() ? error.sentence() : reason)));
  }
}
