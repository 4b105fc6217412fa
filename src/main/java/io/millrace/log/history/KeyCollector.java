package io.millrace.log.history;

import io.millrace.log.segment.BatchAddress;
import io.millrace.log.segment.SegmentBatches;
import io.millrace.log.segment.SegmentSnapshot;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The pass over a segment's next batches that collects their keys for a new index file. */
final class KeyCollector {
  private static final ByteBuffer NO_KEY = ByteBuffer.allocate(0);
  private static final int READ_BYTES = 256 << 10;

  /** The most that one pass reads and decompresses, so that other partitions get their turn. */
  private static final long MAX_BYTES = 128 << 20;

  private final SortBuffer pairs;
  private final long decompressionBytes;
  private long handledBytes;
  private int kinds;

  KeyCollector(SortBuffer pairs, long decompressionBytes) {
    this.pairs = pairs;
    this.decompressionBytes = decompressionBytes;
  }

  /** Collects from an address on; null if no batch there is committed. */
  @Nullable Coverage collect(SegmentSnapshot segment, long first, long highWatermark)
      throws IOException {
    Coverage all = null;
    try (SegmentBatches batch = segment.open()) {
      batch.readAhead(READ_BYTES);
      for (long address = first;
          BatchAddress.position(address) < segment.sizeBytes() && handledBytes < MAX_BYTES;
          address = batch.nextAddress()) {
        batch.moveTo(address);
        batch.load();
        int before = pairs.size();
        if (batch.nextOffset() > highWatermark || !add(batch, address)) {
          break;
        }
        int offsets =
            pairs.size() == before
                ? 0
                : (int)
                    Math.min(
                        Integer.MAX_VALUE,
                        BatchHeader.lastOffsetDelta(batch.buffer(), batch.at()) + 1L);
        long compactedEnd =
            BatchHeader.isCompacted(batch.buffer(), batch.at()) ? batch.nextOffset() : 0;
        Coverage one =
            new Coverage(
                segment.baseOffset(),
                address,
                address,
                batch.nextAddress(),
                Coverage.checksumOf(batch),
                offsets,
                compactedEnd,
                kinds);
        all = all == null ? one : all.plus(one);
      }
    }
    return all;
  }

  /** Adds a batch; false if it has to begin the next file. */
  private boolean add(SegmentBatches batch, long address) {
    int before = pairs.size();
    handledBytes += batch.sizeBytes();
    if (BatchHeader.isControl(batch.buffer(), batch.at()) || addKeys(batch, address)) {
      return true;
    }
    boolean mayFitAlone = pairs.isFull() && before > 0;
    pairs.truncate(before);
    if (!mayFitAlone) {
      addTerm(Terms.UNLISTED, NO_KEY, address);
    }
    return !mayFitAlone;
  }

  /** False if the batch's keys do not fit, or cannot be read. */
  private boolean addKeys(SegmentBatches batch, long address) {
    boolean isEncoded = false;
    try (RecordReader record = RecordReader.of(batch.buffer(), batch.at(), decompressionBytes)) {
      while (!pairs.isFull() && record.advance()) {
        handledBytes += record.valueSizeBytes();
        ByteBuffer key = Erasure.keyOf(record);
        if (key != null) {
          addTerm(Terms.KEY, key, address);
          isEncoded = isEncoded || Terms.isEncoded(record, key);
        }
      }
    } catch (StreamException e) {
      return false; // Each read then meets the batch, and reports it to its client.
    }
    if (isEncoded) {
      addTerm(Terms.ENCODED, NO_KEY, address);
    }
    return !pairs.isFull();
  }

  private void addTerm(byte kind, ByteBuffer key, long address) {
    kinds |= 1 << kind;
    pairs.add(kind, key, address);
  }
}
