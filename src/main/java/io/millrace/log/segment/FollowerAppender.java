package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.TransientDiskException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.ErasureMarker;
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
    try {
      while (at < batches.limit()) {
        int runBytes = runBytes(batches, at, leaderEpoch);
        if (runBytes > 0) {
          appender.storeAll(batches.slice(at, runBytes));
          at += runBytes;
        } else {
          Refused refused = appendAlone(batches, at, leaderEpoch);
          if (refused != null) {
            return refused;
          }
          at += BatchHeader.sizeBytes(batches, at);
        }
      }
    } catch (TransientDiskException e) {
      return appender.cutPartialWrite(e);
    } catch (IOException e) {
      return appender.failed(e);
    }
    return new Appended(base, state.endOffset() - 1, -1);
  }

  /**
   * The size of the next batches that can share a write, which costs the kernel half as much for
   * batches of 16 kB. They are valid, have records, and fit into the active segment.
   */
  private int runBytes(ByteBuffer batches, int from, int leaderEpoch) throws IOException {
    if (state.segments().active().sizeBytes() == 0) {
      return 0;
    }
    long nextOffset = state.endOffset();
    int epoch = state.epochs().latest();
    int at = from;
    for (int count = 0; at < batches.limit(); count++) {
      if (checkValid(batches, at) != null
          || checkOrder(batches, at, nextOffset, epoch, leaderEpoch) != null
          || BatchHeader.isControl(batches, at)
          || ErasureMarker.isAt(batches, at)
          || BatchHeader.recordCount(batches, at) == 0
          || !appender.fits(batches, at, count, at - from)) {
        break;
      }
      nextOffset = BatchHeader.nextOffset(batches, at);
      epoch = BatchHeader.leaderEpoch(batches, at);
      at += BatchHeader.sizeBytes(batches, at);
    }
    return at - from;
  }

  private @Nullable Refused appendAlone(ByteBuffer batches, int at, int leaderEpoch)
      throws IOException {
    Refused invalid = checkValid(batches, at);
    if (invalid != null) {
      return invalid;
    }
    ByteBuffer batch = inPlace(batches.slice(at, BatchHeader.sizeBytes(batches, at)));
    Refused refused = checkOrder(batch, 0, state.endOffset(), state.epochs().latest(), leaderEpoch);
    if (refused != null) {
      return refused;
    }
    appender.store(batch);
    if (BatchHeader.recordCount(batch, 0) == 0) {
      state.emptyBatchAppended(BatchHeader.lastOffset(batch, 0));
    }
    return null;
  }

  private static @Nullable Refused checkValid(ByteBuffer batches, int at) {
    try {
      BatchHeader.requireValid(batches, at);
      return null;
    } catch (StreamException e) {
      return new Refused(e.code(), String.valueOf(e.getMessage()));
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

  private static @Nullable Refused checkOrder(
      ByteBuffer batches, int at, long endOffset, int lastEpoch, int leaderEpoch) {
    long base = BatchHeader.baseOffset(batches, at);
    if (base != endOffset || BatchHeader.lastOffsetDelta(batches, at) < 0) {
      return new Refused(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the leader's batch has offsets %s to %s, this log ends at %s"
              .formatted(base, BatchHeader.lastOffset(batches, at), endOffset));
    }
    int epoch = BatchHeader.leaderEpoch(batches, at);
    if (epoch < Math.max(0, lastEpoch) || epoch > leaderEpoch) {
      return new Refused(
          ErrorCode.FENCED_LEADER_EPOCH,
          "the leader's batch has epoch %s, expected %s to %s"
              .formatted(epoch, Math.max(0, lastEpoch), leaderEpoch));
    }
    return null;
  }
}
