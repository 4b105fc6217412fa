package io.millrace.tier;

import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import io.millrace.record.ErasureMarker;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The erasure markers in a range of a partition's objects, and the copies of objects without the
 * records that they name. It needs no local log, so it also serves a mirror whose old records are
 * only in the store.
 *
 * <p>Threading: one worker at a time; its methods block.
 */
final class ObjectErasure {
  /** The memory for the markers of one round. Further ones are left to the next. */
  private static final long MAX_MARKER_BYTES = 8 << 20;

  private static final int MARKER_OVERHEAD_BYTES = 160;

  private final NodeTier node;
  private final long decompressionBytes;
  private final ErasureFilter filter;
  private final long endOffset;
  private boolean hasRemoved;

  private ObjectErasure(
      NodeTier node, long decompressionBytes, List<Erasure> markers, long endOffset) {
    this.node = node;
    this.decompressionBytes = decompressionBytes;
    this.filter = ErasureFilter.of(markers);
    this.endOffset = endOffset;
  }

  /** Downloads the blocks of a range of offsets, and collects their markers. */
  static ObjectErasure search(
      NodeTier node,
      List<Manifest.Part> objects,
      long fromOffset,
      long toOffsetExclusive,
      long decompressionBytes)
      throws IOException {
    List<Erasure> markers = new ArrayList<>();
    long markerBytes = 0;
    for (Manifest.Part object : objects) {
      for (Manifest.Block block : object.blocks()) {
        if (block.nextOffset() <= fromOffset || block.baseOffset() >= toOffsetExclusive) {
          continue;
        } else if (markerBytes > MAX_MARKER_BYTES) {
          return new ObjectErasure(node, decompressionBytes, markers, block.baseOffset());
        }
        for (Erasure marker : markersOf(node, block)) {
          if (marker.markerOffset() >= fromOffset && marker.markerOffset() < toOffsetExclusive) {
            markers.add(marker);
            markerBytes += MARKER_OVERHEAD_BYTES + marker.keyBytes();
          }
        }
      }
    }
    return new ObjectErasure(node, decompressionBytes, markers, Long.MAX_VALUE);
  }

  private static List<Erasure> markersOf(NodeTier node, Manifest.Block block) throws IOException {
    List<Erasure> markers = new ArrayList<>();
    try (BlockInput input = new BlockInput(node.uploads(), block)) {
      for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
        Erasure marker = ErasureMarker.read(batch, 0);
        if (marker != null) {
          markers.add(marker);
        }
      }
    }
    return markers;
  }

  /** The offset at which the search has run out of memory; the largest long if it has not. */
  long endOffset() {
    return endOffset;
  }

  boolean mayAffect(Manifest.Part object) {
    return filter.nextCandidate(object.baseOffset()) < object.nextOffset();
  }

  /** Uploads an object again without its erased records; empty if it has none. */
  Optional<Manifest.Part> rewrite(Manifest.Part object, String name) throws IOException {
    node.disk().createDirectories(node.cacheDirectory());
    hasRemoved = false;
    try (Spool copy = new Spool(node.cacheDirectory())) {
      List<Manifest.Block> blocks = new ArrayList<>();
      for (Manifest.Block block : object.blocks()) {
        long position = copy.sizeBytes();
        CRC32C crc = new CRC32C();
        copy(block, new CheckedOutputStream(copy, crc));
        blocks.add(
            new Manifest.Block(
                name,
                position,
                Math.toIntExact(copy.sizeBytes() - position),
                (int) crc.getValue(),
                block.abortedCount(),
                block.baseOffset(),
                block.nextOffset(),
                block.firstTimestampMs(),
                block.newestTimestampMs()));
      }
      if (!hasRemoved) {
        return Optional.empty();
      }
      node.uploads().put(name, copy);
      // The time of the first upload stays, since retention may go by it.
      return Optional.of(Manifest.Part.ofObject(name, object.writtenMs(), blocks));
    }
  }

  private void copy(Manifest.Block block, OutputStream target) throws IOException {
    DataOutputStream out = new DataOutputStream(target);
    try (BlockInput input = new BlockInput(node.uploads(), block)) {
      ByteBuffer batch = input.next();
      for (var aborted : input.aborted()) {
        out.writeLong(aborted.producerId());
        out.writeLong(aborted.firstOffset());
      }
      for (; batch != null; batch = input.next()) {
        ByteBuffer kept = filtered(batch, input);
        out.write(kept.array(), kept.arrayOffset() + kept.position(), kept.remaining());
      }
    }
  }

  private ByteBuffer filtered(ByteBuffer batch, BlockInput input) throws IOException {
    if (!BatchHeader.crcMatches(batch, 0)) {
      throw input.damaged("the checksum of a batch is wrong");
    }
    try {
      ByteBuffer kept = filter.apply(batch, 0, decompressionBytes);
      hasRemoved |= kept != null;
      return kept == null ? batch : kept;
    } catch (StreamException e) {
      throw new IOException(
          "cannot erase from the batch at offset %s: %s"
              .formatted(BatchHeader.baseOffset(batch, 0), e.getMessage()),
          e);
    }
  }
}
