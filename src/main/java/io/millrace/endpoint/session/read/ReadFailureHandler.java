package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest;
import io.millrace.record.ReadResult;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reaction to a failed read of a cursor. If the position is out of range, it is reset as the
 * client asked, or to the end of what a truncation has left, and the client is told; other errors
 * are retried as long as that can help.
 */
final class ReadFailureHandler {
  /** After this many consecutive failures the client is told. */
  private static final int TOLD_AFTER = 5;

  /** The same while a partition changes its leader: about 26 s, which outlasts a failover. */
  private static final int LEADER_TOLD_AFTER = 10;

  static final Set<ErrorCode> OF_LEADER_CHANGE =
      Set.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.FENCED_LEADER_EPOCH,
          ErrorCode.UNKNOWN_LEADER_EPOCH);

  private final RecordStream stream;
  private final StreamCursor cursor;

  ReadFailureHandler(RecordStream stream, StreamCursor cursor) {
    this.stream = stream;
    this.cursor = cursor;
  }

  void handle(ReadResult result, Consumer<StreamCursor> retryLater) {
    if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
      outOfRange(result);
    } else if (result.error().retriable()) {
      cursor.fenced = OF_LEADER_CHANGE.contains(result.error());
      int limit = cursor.fenced ? LEADER_TOLD_AFTER : TOLD_AFTER;
      cursor.isFailureTold &= cursor.failures > 0;
      if (cursor.failures >= limit && !cursor.isFailureTold) {
        cursor.isFailureTold = true;
        tell(result.error(), result.reason());
      }
      retryLater.accept(cursor);
    } else {
      tell(result.error(), result.reason());
      stream.toEnded(cursor);
    }
  }

  private void outOfRange(ReadResult result) {
    boolean removed = cursor.position < result.logStartOffset();
    if (cursor.proven && !removed) {
      truncated(result.lastStableOffset());
      return;
    }
    if (removed) {
      onDeletedRecords(result.logStartOffset());
    }
    String cause = removed ? "retention" : "reset";
    switch (stream.options().whenOutOfRange()) {
      case EARLIEST -> stream.gap(cursor, result.logStartOffset(), cause);
      case LATEST -> stream.gap(cursor, result.lastStableOffset(), cause);
      case NEAREST ->
          stream.gap(cursor, removed ? result.logStartOffset() : result.lastStableOffset(), cause);
      case ERROR -> {
        tell(result.error(), result.reason());
        stream.toEnded(cursor);
      }
    }
  }

  /**
   * The records before the position are no longer in the log: resets the cursor to the last offset
   * at which the log is unchanged.
   */
  void truncated(long commonEndOffset) {
    if (stream.options().whenOutOfRange() == StreamOptions.OutOfRange.ERROR) {
      tell(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the log was truncated; the records read before are unchanged"
              + " only up to offset "
              + commonEndOffset);
      stream.toEnded(cursor);
    } else {
      stream.gap(cursor, commonEndOffset, "truncation");
    }
  }

  /** Remembers, for {@code why}, that the client wanted records that had been deleted. */
  private void onDeletedRecords(long logStartOffset) {
    StreamSession session = stream.session();
    GroupRequest.ClientOrigin origin = session.origin();
    session
        .loop()
        .services()
        .journal()
        .refusals()
        .onDeletedRecords(
            origin.clientId(),
            origin.clientHost(),
            new TopicPartition(cursor.topic, cursor.partition.partition()),
            cursor.position,
            logStartOffset);
  }

  private void tell(ErrorCode error, String reason) {
    String text =
        "partition "
            + cursor.partition.partition()
            + " of '"
            + cursor.topic
            + "' cannot be read at offset "
            + cursor.position
            + ": "
            + (reason.isEmpty() ? error.sentence() : reason);
    stream.sendError(new StreamException(error, text));
  }
}
