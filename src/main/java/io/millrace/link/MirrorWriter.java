package io.millrace.link;

import io.millrace.log.AppendOutcome;
import io.millrace.log.PartitionLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.partition.Partition;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.PromotionMarker;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The appends of a mirror's leader. Its log has no holes, so it fills those of the source with
 * empty batches, in its last epoch: a consumer's position in a hole then stays valid (KIP-320).
 *
 * <p>Each method throws a StreamException with the log's refusal; what was appended before stays.
 *
 * <p>Threading: the partition's owner thread.
 */
final class MirrorWriter {
  /** An empty batch spans at most 2^31 offsets and then takes a segment, so holes have a limit. */
  private static final long MAX_HOLE = 1L << 42;

  private static final long BATCH_SPAN = Integer.MAX_VALUE;
  private static final int HOLES_AT_ONCE = 16;
  private static final int MAX_OPEN_TRANSACTIONS = 10_000;

  /** Up to twice this waits for the other replicas. */
  private static final long WINDOW_BYTES = 4 << 20;

  private final Partition partition;
  private final PartitionLog log;
  private long windowBytes;
  private long windowStart;
  private long recordCount;

  MirrorWriter(Partition partition) {
    this.partition = partition;
    this.log = partition.log();
  }

  /** Whether the replicas have enough of what was appended to go on. */
  boolean hasRoom() {
    if (windowBytes >= WINDOW_BYTES && partition.highWatermark() >= windowStart) {
      if (partition.mirror().openTransactions().size() > MAX_OPEN_TRANSACTIONS) {
        throw stop("the source has more than " + MAX_OPEN_TRANSACTIONS + " open transactions");
      }
      windowBytes = 0;
      windowStart = log.endOffset();
    }
    return windowBytes < WINDOW_BYTES;
  }

  void append(ByteBuffer batch) {
    windowBytes += batch.remaining();
    if (partition.mirror().append(batch) instanceof AppendOutcome.Refused refused) {
      throw new StreamException(refused.error(), refused.reason());
    }
    recordCount += BatchHeader.recordCount(batch, 0);
  }

  long takeRecordCount() {
    long count = recordCount;
    recordCount = 0;
    return count;
  }

  /** Fills offsets that compaction has emptied; false if there is more to fill the next time. */
  boolean fillTo(long offset, long timestampMs) {
    if (offset - log.endOffset() > MAX_HOLE) {
      throw stop(
          "the source continues at offset %s, more than 2^42 after %s"
              .formatted(offset, log.endOffset()));
    }
    for (int i = 0; i < HOLES_AT_ONCE && log.endOffset() < offset; i++) {
      long base = log.endOffset();
      long last = base + Math.min(offset - base, BATCH_SPAN) - 1;
      append(
          BatchRewriter.inPlaceOf(
              base, last, Math.max(0, partition.tier().latestEpoch()), timestampMs));
    }
    return log.endOffset() >= offset;
  }

  /**
   * Fills offsets that the source has deleted, as {@link #fillTo} does. The last of them abort the
   * open transactions, whose markers may have been there.
   */
  boolean fillDeletedTo(long offset, long timestampMs) {
    List<ActiveProducer> open = partition.mirror().openTransactions();
    if (open.size() > offset - log.endOffset()) {
      throw stop(
          "the source deleted offsets %s to %s before they were copied, and with them the outcome of open transactions"
              .formatted(log.endOffset(), offset - 1));
    }
    if (!fillTo(offset - open.size(), timestampMs)) {
      return false;
    }
    for (ActiveProducer producer : open) {
      ByteBuffer marker =
          PromotionMarker.abort(producer.producerId(), producer.producerEpoch(), timestampMs);
      BatchHeader.setBaseOffset(marker, 0, log.endOffset());
      BatchHeader.setLeaderEpoch(marker, 0, log.latestEpoch());
      append(marker);
    }
    return true;
  }

  /** The failure after which a mirror cannot go on. */
  static StreamException stop(String reason) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, reason);
  }
}
