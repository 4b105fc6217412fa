package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.TransientDiskException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The append on a follower: batches are stored as on the leader, with its offsets and epochs. Each
 * is checked to continue this log: it begins where the previous one ends, its epoch is neither
 * older than the log's nor newer than the leader's, and its CRC is right. Producer sequences are
 * recorded but not validated, since the leader has done that.
 *
 * <p>Threading: the log's owner thread.
 */
final class FollowerAppender {
  private final LogState state;
  private final LogAppender appender;

  FollowerAppender(LogState state, LogAppender appender) {
    this.state = state;
    this.appender = appender;
  }

  /** Appends whole batches, back to back; those before the first that is refused are appended. */
  AppendOutcome append(ByteBuffer batches, int leaderEpoch) {
    long base = state.endOffset();
    int at = batches.position();
    while (at < batches.limit()) {
      Refused refused = appendNext(batches, at, leaderEpoch);
      if (refused != null) {
        return refused;
      }
      at += BatchHeader.sizeBytes(batches, at);
    }
    return new Appended(base, state.endOffset() - 1, -1);
  }

  private @Nullable Refused appendNext(ByteBuffer batches, int at, int leaderEpoch) {
    try {
      BatchHeader.requireValid(batches, at);
    } catch (StreamException e) {
      return new Refused(e.code(), String.valueOf(e.getMessage()));
    }
    ByteBuffer batch = inPlace(batches.slice(at, BatchHeader.sizeBytes(batches, at)));
    Refused refused = check(batch, leaderEpoch);
    if (refused != null) {
      return refused;
    }
    try {
      appender.store(batch);
      if (BatchHeader.recordCount(batch, 0) == 0) {
        state.emptyBatchAppended(BatchHeader.lastOffset(batch, 0));
      }
      return null;
    } catch (TransientDiskException e) {
      return appender.cutPartialWrite(e);
    } catch (IOException e) {
      return appender.failed(e);
    }
  }

  /**
   * Compaction on the leader fills gaps with an empty batch, which may begin before this log's end:
   * only the part after it is appended.
   */
  private ByteBuffer inPlace(ByteBuffer batch) {
    boolean isHole =
        BatchHeader.recordCount(batch, 0) == 0
            && BatchHeader.producerId(batch, 0) == BatchHeader.NO_PRODUCER_ID;
    long end = state.endOffset();
    return isHole
            && BatchHeader.baseOffset(batch, 0) < end
            && BatchHeader.lastOffset(batch, 0) >= end
        ? BatchRewriter.inPlaceOf(
            end,
            BatchHeader.lastOffset(batch, 0),
            BatchHeader.leaderEpoch(batch, 0),
            BatchHeader.maxTimestampMs(batch, 0))
        : batch;
  }

  private @Nullable Refused check(ByteBuffer batch, int leaderEpoch) {
    long base = BatchHeader.baseOffset(batch, 0);
    if (base != state.endOffset() || BatchHeader.lastOffsetDelta(batch, 0) < 0) {
      return new Refused(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the leader's batch has offsets %s to %s, this log ends at %s"
              .formatted(base, BatchHeader.lastOffset(batch, 0), state.endOffset()));
    }
    int epoch = BatchHeader.leaderEpoch(batch, 0);
    if (epoch < Math.max(0, state.epochs().latest()) || epoch > leaderEpoch) {
      return new Refused(
          ErrorCode.FENCED_LEADER_EPOCH,
          "the leader's batch has epoch %s, expected %s to %s"
              .formatted(epoch, Math.max(0, state.epochs().latest()), leaderEpoch));
    }
    return null;
  }
}
