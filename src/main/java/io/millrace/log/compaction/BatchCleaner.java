package io.millrace.log.compaction;

import io.millrace.model.StreamException;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.ErasureMarker;
import io.millrace.record.PromotionMarker;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The decision which records of a batch survive compaction. A record stays if no later one has its
 * key. A tombstone that stays gives its batch a delete horizon, now plus delete.retention.ms, once
 * the records before it are removed, and is removed when that time is past (KIP-534) and every
 * replica has it. Records without a key, which a topic may have from before it was compacted, are
 * removed. The header of the last batches of a known producer stays, without records. Erasure
 * markers stay.
 *
 * <p>Of an aborted transaction nothing stays, whatever its keys. A marker is treated like a
 * tombstone once nothing needs it, except for the last one of a known producer, and goes only after
 * the transaction has left the aborted index.
 *
 * <p>A damaged batch stays, and so do all tombstones and markers behind it, since it may have their
 * keys. Any other batch that cannot be read ends the compaction.
 *
 * <p>Threading: one thread at a time.
 */
final class BatchCleaner implements SegmentGroupCleaner.Judge {
  private final OffsetMap map;
  private final long endOffset;
  private final long replicatedEnd;
  private final long nowMs;
  private final long deleteRetentionMs;
  private final long[] rememberedBatches;
  private final long decompressionBytes;
  private final BitSet kept = new BitSet();
  private final TransactionTracker transactions = new TransactionTracker();
  private boolean isBehindDamage;
  private long removedRecords;
  private long nextHorizonMs = Long.MAX_VALUE;

  /**
   * @param endOffset the map covers all records before this offset
   * @param replicatedEnd every replica has the records below this offset
   * @param nowMs the run's time, ms since 1970
   * @param rememberedBatches base offsets of the batches whose headers must stay, ascending
   */
  BatchCleaner(
      OffsetMap map,
      long endOffset,
      long replicatedEnd,
      long nowMs,
      long deleteRetentionMs,
      long[] rememberedBatches,
      long decompressionBytes) {
    this.map = map;
    this.endOffset = endOffset;
    this.replicatedEnd = replicatedEnd;
    this.nowMs = nowMs;
    this.deleteRetentionMs = deleteRetentionMs;
    this.rememberedBatches = rememberedBatches;
    this.decompressionBytes = decompressionBytes;
  }

  /** What to write in place of a batch. */
  sealed interface Verdict {
    /** The batch as it is. */
    record Keep() implements Verdict {}

    /** Nothing. */
    record Drop() implements Verdict {}

    /** Another batch over the same offsets. */
    record Replace(ByteBuffer batch) implements Verdict {}
  }

  private static final Verdict KEEP = new Verdict.Keep();
  private static final Verdict DROP = new Verdict.Drop();

  /**
   * Decides about the next batch of the log.
   *
   * @param isAborted as {@link io.millrace.log.segment.BatchInput#isAborted}
   */
  @Override
  public Verdict judge(ByteBuffer buffer, int at, boolean isAborted) throws IOException {
    if (ErasureMarker.isAt(buffer, at)) {
      return KEEP; // A replica that is behind, or a restore, may still have the records.
    }
    if (BatchHeader.isControl(buffer, at)) {
      // Without it, a new replica would take the source's producers for this cluster's.
      return PromotionMarker.isAt(buffer, at) ? KEEP : judgeMarker(buffer, at, isAborted);
    }
    Verdict verdict =
        BatchHeader.baseOffset(buffer, at) < endOffset ? judgeData(buffer, at, isAborted) : KEEP;
    if (verdict instanceof Verdict.Replace replace) {
      transactions.keep(replace.batch(), 0);
    } else if (verdict instanceof Verdict.Keep) {
      transactions.keep(buffer, at);
    }
    return verdict;
  }

  private Verdict judgeMarker(ByteBuffer buffer, int at, boolean isInIndex) throws IOException {
    long offset = BatchHeader.baseOffset(buffer, at);
    if (transactions.end(buffer, at, isInIndex) || offset >= endOffset || isRemembered(offset)) {
      return KEEP;
    }
    int count = BatchHeader.recordCount(buffer, at);
    if (count != 1) {
      // Only a link brings these: Kafka's compaction keeps the header of a producer's last marker.
      return count == 0 ? DROP : KEEP;
    }
    kept.clear();
    kept.set(0, isInIndex || !isPastHorizon(buffer, at));
    return verdict(buffer, at, 1, !kept.isEmpty());
  }

  private Verdict judgeData(ByteBuffer buffer, int at, boolean isAborted) throws IOException {
    int count = BatchHeader.recordCount(buffer, at);
    if (count == 0) {
      return isRemembered(BatchHeader.baseOffset(buffer, at)) ? KEEP : DROP;
    }
    if (isAborted) {
      kept.clear();
      return verdict(buffer, at, count, false);
    }
    try {
      boolean hasTombstone = select(buffer, at);
      return verdict(buffer, at, count, hasTombstone);
    } catch (StreamException e) {
      requireDamaged(e, buffer, at);
      isBehindDamage = true;
      return KEEP; // DirtyKeyReader has logged this.
    }
  }

  /**
   * Throws unless nobody will ever read this batch. If compaction passed one that a later run can
   * read, that run would remove its tombstones and keep the records that they delete.
   */
  static void requireDamaged(StreamException failure, ByteBuffer buffer, int at)
      throws IOException {
    BatchFault fault = BatchFault.of(failure);
    if (fault != BatchFault.DAMAGED) {
      throw new IOException(
          "cannot read the batch at offset %s: %s%s"
              .formatted(
                  BatchHeader.baseOffset(buffer, at),
                  failure.getMessage(),
                  fault == BatchFault.TOO_LARGE ? "; raise decompression.max.bytes" : ""),
          failure);
    }
  }

  /** Selects the records that stay; returns whether a tombstone is among them. */
  private boolean select(ByteBuffer buffer, int at) {
    boolean isPastHorizon = isPastHorizon(buffer, at);
    boolean hasTombstone = false;
    kept.clear();
    int index = 0;
    try (RecordReader reader = RecordReader.of(buffer, at, decompressionBytes)) {
      while (reader.advance()) {
        boolean isTombstone = reader.valueSizeBytes() < 0;
        if (stays(reader, isTombstone && isPastHorizon)) {
          kept.set(index);
          hasTombstone |= isTombstone;
        }
        index++;
      }
    }
    return hasTombstone;
  }

  private boolean isPastHorizon(ByteBuffer buffer, int at) {
    return !isBehindDamage
        && BatchHeader.hasDeleteHorizon(buffer, at)
        && BatchHeader.baseTimestampMs(buffer, at) <= nowMs
        && BatchHeader.nextOffset(buffer, at) <= replicatedEnd;
  }

  private boolean stays(RecordReader reader, boolean isOverdueTombstone) {
    if (reader.offset() >= endOffset) {
      return true;
    }
    ByteBuffer key = reader.key();
    return key != null && !isOverdueTombstone && map.get(key) <= reader.offset();
  }

  private Verdict verdict(ByteBuffer buffer, int at, int count, boolean hasTombstone) {
    int stay = kept.cardinality();
    OptionalLong horizon = horizon(buffer, at, hasTombstone);
    Verdict verdict;
    if (stay == count && horizon.isEmpty()) {
      verdict = KEEP;
    } else if (stay > 0) {
      verdict =
          new Verdict.Replace(BatchRewriter.keeping(buffer, at, kept, horizon, decompressionBytes));
    } else {
      @Nullable ByteBuffer header =
          isRemembered(BatchHeader.baseOffset(buffer, at))
              ? BatchRewriter.withoutRecords(buffer, at)
              : null;
      verdict = header == null ? DROP : new Verdict.Replace(header);
    }
    removedRecords += count - stay;
    return verdict;
  }

  /** The new delete horizon, if the batch needs one; remembers the earliest horizon. */
  private OptionalLong horizon(ByteBuffer buffer, int at, boolean hasTombstone) {
    if (!hasTombstone || isBehindDamage) {
      return OptionalLong.empty();
    }
    if (BatchHeader.hasDeleteHorizon(buffer, at)) {
      updateNextHorizon(BatchHeader.baseTimestampMs(buffer, at));
      return OptionalLong.empty();
    }
    if (BatchHeader.nextOffset(buffer, at) > endOffset) {
      return OptionalLong.empty(); // Records that its tombstones delete may remain.
    }
    long horizon = nowMs + deleteRetentionMs;
    if (horizon < 0) {
      return OptionalLong.empty(); // Overflow: keep it forever.
    }
    updateNextHorizon(horizon);
    return OptionalLong.of(horizon);
  }

  /**
   * Remembers the earliest horizon. One in the past belongs to a tombstone that a replica still
   * lacks.
   */
  private void updateNextHorizon(long horizonMs) {
    nextHorizonMs = Math.min(nextHorizonMs, horizonMs);
  }

  private boolean isRemembered(long baseOffset) {
    return Arrays.binarySearch(rememberedBatches, baseOffset) >= 0;
  }

  long removedRecords() {
    return removedRecords;
  }

  TransactionTracker transactions() {
    return transactions;
  }

  /** When the next of the remaining tombstones can be removed; {@link Long#MAX_VALUE} for never. */
  long nextHorizonMs() {
    return nextHorizonMs;
  }
}
