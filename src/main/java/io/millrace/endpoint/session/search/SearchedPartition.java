package io.millrace.endpoint.session.search;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.filter.Filtered;
import io.millrace.filter.Query;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.record.BatchRewriter;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link MatchSearch} in one partition: the offsets that are left, and the findings
 * that have not been taken. The next block is read only when there are no findings.
 *
 * <p>A log can only be read forward. Going backward, the search therefore guesses where the last
 * block begins. For example, with the offsets 0 to 9,999 left:
 *
 * <ol>
 *   <li>A read from 8,000 ends at 9,000. It is dropped, because later matches may exist.
 *   <li>A read from 9,250 reaches 10,000. Its matches are the findings, and 0 to 9,249 are left.
 * </ol>
 *
 * <p>Threading: its loop's event loop.
 */
final class SearchedPartition {
  private static final int FIRST_BLOCK_OFFSETS = 512;
  private static final int MAX_BLOCK_OFFSETS = 1 << 30;

  final PartitionId id;
  final TopicName topic;
  final boolean isBackward;

  /** The number of findings after which the rest of a block is not needed; at least 1. */
  long wanted = 1;

  /** The size of all blocks that were scanned record by record. */
  long scannedBytes;

  /**
   * The epoch in which its end was found, if the search should fail when a later leader lacks that.
   */
  int leaderEpoch = Integer.MAX_VALUE;

  /** The form of the next block's matches; null for whole records. */
  @Nullable Excerpts excerpts;

  /** Whether the last block has left out records that its scans had looked at. */
  boolean isShortened;

  private final int maxBytes;

  /** In the order of their offsets. */
  private final ArrayDeque<Finding> findings = new ArrayDeque<>();

  private long heldBytes;
  private long fromOffset;
  private long endOffset;
  private long blockOffsets = FIRST_BLOCK_OFFSETS;
  private boolean findsAll;

  /**
   * @param maxBytes the most that it holds in findings, unless one is larger
   */
  SearchedPartition(
      PartitionId id,
      TopicName topic,
      long fromOffset,
      long endOffset,
      boolean isBackward,
      int maxBytes) {
    this.id = id;
    this.topic = topic;
    this.fromOffset = fromOffset;
    this.endOffset = endOffset;
    this.isBackward = isBackward;
    this.maxBytes = maxBytes;
  }

  /** Notes that every record matches, so that the first read needs only the wanted ones. */
  void expectAllToMatch() {
    findsAll = true;
    blockOffsets = wanted;
  }

  boolean needsRead() {
    return findings.isEmpty() && fromOffset < endOffset;
  }

  boolean isExhausted() {
    return findings.isEmpty() && fromOffset >= endOffset;
  }

  long endOffset() {
    return endOffset;
  }

  long heldBytes() {
    return heldBytes;
  }

  /** The offset from which the next block is read. */
  long readOffset() {
    return isBackward ? Math.max(fromOffset, endOffset - blockOffsets) : fromOffset;
  }

  /** The boundary between the findings that were taken and all others. */
  long position() {
    Finding next = peek();
    if (next == null) {
      return isBackward ? endOffset : fromOffset;
    }
    return isBackward ? next.nextOffset() : next.offset();
  }

  /** The next finding in the direction of the search. */
  @Nullable Finding peek() {
    return isBackward ? findings.peekLast() : findings.peekFirst();
  }

  Finding take() {
    Finding next = isBackward ? findings.removeLast() : findings.removeFirst();
    heldBytes -= next.sizeBytes();
    return next;
  }

  /** Releases the findings, which the next read finds again. */
  void rewind() {
    if (isBackward) {
      endOffset = position();
    } else {
      fromOffset = position();
    }
    findings.clear();
    heldBytes = 0;
  }

  /** Skips the offsets that retention has removed. Going backward, they are simply the end. */
  void onLogStart(long logStartOffset) {
    if (!isBackward && fromOffset < logStartOffset) {
      findings.add(
          new Finding.Missing(id.partition(), fromOffset, logStartOffset, GapCause.RETENTION));
      heldBytes += Finding.OVERHEAD_BYTES;
    }
    fromOffset = Math.max(fromOffset, logStartOffset);
  }

  /** Leaves out the offsets below this one, which are known to have no match. */
  void skipBelow(long offset) {
    fromOffset = Math.max(fromOffset, Math.min(offset, endOffset));
  }

  /** The block of a read from {@link #readOffset}; null if the guess was too early. */
  @Nullable Block blockOf(RecordSlice read) {
    long asked = readOffset();
    long first = Math.min(asked, read.baseOffset());
    double offsetsPerByte = (double) (read.nextOffset() - first) / read.sizeBytes();
    blockOffsets =
        (long) Math.max(1, Math.min(MAX_BLOCK_OFFSETS, 0.75 * Scan.BLOCK_BYTES * offsetsPerByte));
    if (isBackward && read.nextOffset() < endOffset) {
      blockOffsets = Math.min(blockOffsets, endOffset - read.nextOffset());
      return null;
    }
    scannedBytes += read.sizeBytes();
    return new Block(findsAll ? asked : first, read.nextOffset());
  }

  /** The block of a read through the key history index, which needs no guess. */
  Block indexedBlockOf(RecordSlice read) {
    return new Block(read.baseOffset(), read.nextOffset());
  }

  /** The offsets of one read, which may take several scans. It counts only once it is finished. */
  final class Block {
    private final ArrayDeque<Finding> found = new ArrayDeque<>();
    private long sizeBytes;
    private long first;
    private long scanned;
    private long end;

    Block(long firstOffset, long nextOffset) {
      this.first = Math.max(fromOffset, firstOffset);
      this.scanned = first;
      this.end = Math.min(endOffset, nextOffset);
      isShortened = false;
    }

    boolean isScanned() {
      return scanned >= end;
    }

    Scan nextScan(Query query, ClientAccess access, RecordSlice records) {
      Excerpts output = excerpts;
      return new Scan(
          query,
          access,
          topic,
          records,
          scanned,
          end,
          isBackward ? Long.MAX_VALUE : wanted + 1,
          4 * Scan.BLOCK_BYTES,
          output == null ? null : () -> output);
    }

    void onScanned(Filtered filtered) {
      try (StoredRecords records = filtered.read()) {
        for (; records.hasMore() && records.current().offset() < end; records.skip()) {
          RecordReader record = records.current();
          add(
              new Finding.Match(
                  id.partition(),
                  record.offset(),
                  record.timestampMs(),
                  BatchRewriter.only(filtered.batch(), 0, record)));
        }
      }
      scanned = filtered.nextOffset();
      if (filtered.damagedEndOffset() >= 0 && scanned < end) {
        onDamage(Math.min(end, filtered.damagedEndOffset()));
      }
    }

    /** No scan gets past a corrupt batch, so the offsets after it need a read of their own. */
    private void onDamage(long nextOffset) {
      if (isBackward && nextOffset < end) {
        blockOffsets = end - nextOffset;
        found.clear();
        sizeBytes = 0;
        first = end;
        isShortened = true;
      } else {
        end = nextOffset;
        add(new Finding.Missing(id.partition(), scanned, nextOffset, GapCause.DAMAGED));
      }
      scanned = end;
    }

    /** Adds a finding, and shortens the block at its far end if it has too many. */
    private void add(Finding finding) {
      found.add(finding);
      sizeBytes += finding.sizeBytes();
      while (found.size() > 1 && (found.size() > wanted || sizeBytes > maxBytes)) {
        Finding dropped = isBackward ? found.removeFirst() : found.removeLast();
        sizeBytes -= dropped.sizeBytes();
        isShortened = true;
        if (isBackward) {
          first = dropped.nextOffset();
        } else {
          end = dropped.offset();
        }
      }
    }

    void finish() {
      findings.addAll(found);
      heldBytes += sizeBytes;
      if (isBackward) {
        endOffset = first;
      } else {
        fromOffset = end;
      }
    }
  }
}
