package io.millrace.tier;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.ReadOutcome;
import io.millrace.model.AbortedTransaction;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A verified block whose batches are in a file of the cache.
 *
 * <p>Threading: immutable once it is downloaded; its methods block.
 */
final class CachedBlock {
  private static final int INDEX_INTERVAL_BYTES = 16 << 10;
  private static final int WRITE_BYTES = 256 << 10;

  private final Disk disk;
  private final Path file;

  /** The positions of some batches by their base offsets, and the end by the next offset. */
  private final NavigableMap<Long, Integer> positions = new TreeMap<>();

  /** The offsets of the markers of aborted transactions, as far as they are in the block. */
  private final Map<AbortedTransaction, Long> markers = new HashMap<>();

  private List<AbortedTransaction> aborted = List.of();
  private boolean hasMarkers;
  private boolean hasEmptyBatches;

  private CachedBlock(Disk disk, Path file) {
    this.disk = disk;
    this.file = file;
  }

  /** Downloads a block into a new file, which the caller deletes also if this fails. */
  static CachedBlock download(ObjectStore store, Manifest.Block block, Disk disk, Path file)
      throws IOException {
    CachedBlock cached = new CachedBlock(disk, file);
    disk.createDirectories(Objects.requireNonNull(file.getParent()));
    try (BlockInput input = new BlockInput(store, block);
        DiskFile target = disk.open(file, true)) {
      cached.copy(input, target);
    }
    cached.positions.put(block.nextOffset(), block.batchBytes());
    return cached;
  }

  private void copy(BlockInput input, DiskFile target) throws IOException {
    ByteBuffer unwritten = ByteBuffer.allocate(WRITE_BYTES);
    Map<Long, NavigableSet<Long>> markersByProducer = new HashMap<>();
    int position = 0;
    int indexed = -INDEX_INTERVAL_BYTES;
    for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
      long baseOffset = BatchHeader.baseOffset(batch, 0);
      if (position - indexed >= INDEX_INTERVAL_BYTES) {
        positions.put(baseOffset, position);
        indexed = position;
      }
      hasEmptyBatches |= BatchHeader.recordCount(batch, 0) == 0;
      if (BatchHeader.isControl(batch, 0)) {
        markersByProducer
            .computeIfAbsent(BatchHeader.producerId(batch, 0), first -> new TreeSet<>())
            .add(baseOffset);
      }
      while (batch.hasRemaining()) {
        int count = Math.min(batch.remaining(), unwritten.remaining());
        unwritten.put(batch.slice(batch.position(), count));
        batch.position(batch.position() + count);
        position += count;
        if (!unwritten.hasRemaining()) {
          target.write(unwritten.flip(), position - WRITE_BYTES);
          unwritten.clear();
        }
      }
    }
    int rest = unwritten.position();
    target.write(unwritten.flip(), position - rest);
    hasMarkers = !markersByProducer.isEmpty();
    aborted = input.aborted();
    for (AbortedTransaction one : aborted) {
      NavigableSet<Long> own = markersByProducer.get(one.producerId());
      Long marker = own == null ? null : own.higher(one.firstOffset());
      if (marker != null) {
        markers.put(one, marker);
      }
    }
  }

  /**
   * Reads whole batches from the one with this offset: that one, and more up to about {@code
   * maxBytes} and the limit.
   */
  ReadOutcome.Batches read(long offset, int maxBytes, long limitOffset) throws IOException {
    Map.Entry<Long, Integer> before =
        Objects.requireNonNullElse(positions.floorEntry(offset), positions.firstEntry());
    DiskFile open = disk.open(file, false);
    try {
      ByteBuffer headers = ByteBuffer.allocate(INDEX_INTERVAL_BYTES + BatchHeader.SIZE_BYTES);
      open.read(headers, before.getValue());
      int at = 0;
      while (BatchHeader.nextOffset(headers, at) <= offset) {
        at += BatchHeader.sizeBytes(headers, at);
        if (at >= INDEX_INTERVAL_BYTES) {
          // The offset is missing, and the next batch is in the index.
          open.close();
          return read(Objects.requireNonNull(positions.higherKey(offset)), maxBytes, limitOffset);
        }
      }
      int start = before.getValue() + at;
      int end = start + BatchHeader.sizeBytes(headers, at);
      long baseOffset = BatchHeader.baseOffset(headers, at);
      long nextOffset = BatchHeader.nextOffset(headers, at);
      for (Map.Entry<Long, Integer> later : positions.tailMap(nextOffset, true).entrySet()) {
        if (later.getValue() - start > maxBytes || later.getKey() > limitOffset) {
          break;
        }
        nextOffset = later.getKey();
        end = later.getValue();
      }
      RecordSlice slice =
          new CacheSlice(open, start, end - start, baseOffset, nextOffset, hasEmptyBatches);
      return new ReadOutcome.Batches(slice, abortedIn(baseOffset, nextOffset), hasMarkers);
    } catch (IOException | RuntimeException e) {
      open.close();
      throw e;
    }
  }

  private List<AbortedTransaction> abortedIn(long baseOffset, long nextOffset) {
    return aborted.stream()
        .filter(one -> one.firstOffset() < nextOffset)
        .filter(one -> markers.getOrDefault(one, Long.MAX_VALUE) >= baseOffset)
        .toList();
  }
}
