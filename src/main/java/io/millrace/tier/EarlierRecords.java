package io.millrace.tier;

import io.millrace.model.image.TierPointer;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The uploaded records just before a local log, for one segment. All their transactions are
 * decided, so aborted records are left out and the others lose their producer. The log's producers
 * and its index of aborted transactions then need no change. Transaction markers stay, for a
 * follower that has copied the records from another replica.
 *
 * <p>Threading: one worker; its methods block.
 */
public final class EarlierRecords {
  private final ObjectStore store;
  private final TierPointer pointer;
  private final List<Manifest.Block> blocks;
  private final long baseOffset;
  private final long endOffset;
  private final long missingBytes;

  /** The receiver of batches without gaps, each valid during the call. */
  public interface Sink {
    void append(ByteBuffer batch) throws IOException;
  }

  /** Chooses the last blocks before an offset, up to about a size. */
  public EarlierRecords(ObjectStore store, TierPointer pointer, long endOffset, long maxBytes)
      throws IOException {
    List<Manifest.Block> all =
        Manifests.blocks(store, pointer.manifest(), pointer.startOffset(), endOffset);
    int first = all.size();
    long lowest = endOffset - Integer.MAX_VALUE;
    long bytes = 0;
    while (first > 0 && bytes < maxBytes && all.get(first - 1).nextOffset() > lowest) {
      bytes += all.get(--first).sizeBytes();
    }
    this.store = store;
    this.pointer = pointer;
    this.blocks = List.copyOf(all.subList(first, all.size()));
    long previousEnd = first == 0 ? pointer.startOffset() : all.get(first - 1).nextOffset();
    this.baseOffset =
        Math.max(
            lowest,
            blocks.isEmpty() ? previousEnd : Math.min(previousEnd, blocks.get(0).baseOffset()));
    this.endOffset = endOffset;
    this.missingBytes = all.stream().mapToLong(Manifest.Block::sizeBytes).sum();
  }

  public long baseOffset() {
    return baseOffset;
  }

  /** The size of these records and of all earlier ones. */
  public long missingBytes() {
    return missingBytes;
  }

  /**
   * Downloads the records. None may be served unless this returns.
   *
   * @param nextEpoch the leader epoch of the local log's first record; -1 if it is empty
   * @param keepsMarkers the leader epochs whose transaction markers stay
   */
  public void copyTo(Sink sink, int nextEpoch, IntPredicate keepsMarkers) throws IOException {
    long end = baseOffset;
    int epoch = nextEpoch < 0 ? pointer.lastEpoch() : Math.min(nextEpoch, pointer.lastEpoch());
    for (Manifest.Block block : blocks) {
      try (BlockInput input = new BlockInput(store, block)) {
        ByteBuffer batch = input.next();
        AbortedBatchFilter aborted = new AbortedBatchFilter(input.aborted());
        for (; batch != null; batch = input.next()) {
          boolean isOfNoReader = StoredLog.isOfNoReader(batch, aborted);
          long next = Math.min(endOffset, BatchHeader.nextOffset(batch, 0));
          if (next <= end || BatchHeader.baseOffset(batch, 0) >= endOffset) {
            continue;
          }
          epoch = BatchHeader.leaderEpoch(batch, 0);
          boolean isControl = BatchHeader.isControl(batch, 0);
          if (BatchHeader.recordCount(batch, 0) > 0
              && (isControl ? keepsMarkers.test(epoch) : !isOfNoReader)) {
            requireApplied(batch);
            fill(end, BatchHeader.baseOffset(batch, 0), epoch, sink);
            sink.append(isControl ? batch : StoredLog.withoutProducer(batch, input));
          } else {
            fill(end, next, epoch, sink);
          }
          end = next;
        }
      }
    }
    fill(end, endOffset, endOffset == pointer.endOffset() ? pointer.lastEpoch() : epoch, sink);
  }

  /** A log applies only the erasure markers that are appended to it. */
  private void requireApplied(ByteBuffer batch) throws IOException {
    if (ErasureMarker.isAt(batch, 0) && BatchHeader.baseOffset(batch, 0) >= pointer.erasedBelow()) {
      throw new IOException("the uploads may still have erased records");
    }
  }

  private static void fill(long from, long to, int epoch, Sink sink) throws IOException {
    if (from < to) {
      sink.append(BatchRewriter.inPlaceOf(from, to - 1, epoch, -1));
    }
  }
}
