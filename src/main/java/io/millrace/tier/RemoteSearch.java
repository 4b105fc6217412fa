package io.millrace.tier;

import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.model.StreamException;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.StoredRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The search by time in the history of a partition, through its manifest and one block. It bypasses
 * the cache.
 *
 * <p>Threading: one worker.
 *
 * @param endOffset where the local log takes over
 */
public record RemoteSearch(NodeTier node, TierPointer pointer, long endOffset) {
  private static final long DECOMPRESSION_BUDGET_BYTES = 64L << 20;

  /** The first record whose timestamp is at least this one. */
  public Optional<TimestampOffset> byTimestamp(long timestampMs) throws IOException {
    return search(pointer.manifest(), timestampMs);
  }

  /** Whether all records are older, as far as that can be told without blocking. */
  public boolean isKnownToEndBefore(long timestampMs) {
    Manifest manifest = node.manifests().known(pointer.manifest());
    return manifest != null
        && manifest.parts().stream()
            .filter(part -> isHistory(part.baseOffset(), part.nextOffset()))
            .filter(part -> part.newestTimestampMs() >= timestampMs)
            .noneMatch(
                part ->
                    part.isPage()
                        || part.blocks().stream().anyMatch(block -> mayHave(block, timestampMs)));
  }

  private boolean mayHave(Manifest.Block block, long timestampMs) {
    return block.newestTimestampMs() >= timestampMs
        && isHistory(block.baseOffset(), block.nextOffset());
  }

  /** The first record with the newest timestamp, if that is at least this one. */
  public Optional<TimestampOffset> byNewestTimestamp(long atLeastMs) throws IOException {
    long newestMs = newestOf(pointer.manifest(), atLeastMs - 1);
    return newestMs < atLeastMs ? Optional.empty() : byTimestamp(newestMs);
  }

  /**
   * The newest timestamp of the records that are left, or the known one if that is newer. The
   * oldest block comes last, since it must be read if it has deleted records and can be the newest.
   */
  private long newestOf(String manifest, long knownMs) throws IOException {
    long newestMs = knownMs;
    List<Manifest.Part> parts = parts(manifest);
    for (int i = parts.size() - 1; i >= 0; i--) {
      Manifest.Part part = parts.get(i);
      if (part.baseOffset() >= pointer.startOffset()) {
        newestMs = Math.max(newestMs, part.newestTimestampMs());
      } else if (part.newestTimestampMs() > newestMs) {
        newestMs = part.isPage() ? newestOf(part.name(), newestMs) : newestOf(part, newestMs);
      }
    }
    return newestMs;
  }

  private long newestOf(Manifest.Part object, long knownMs) throws IOException {
    long newestMs = knownMs;
    for (int i = object.blocks().size() - 1; i >= 0; i--) {
      Manifest.Block block = object.blocks().get(i);
      if (block.baseOffset() >= pointer.startOffset()) {
        newestMs = Math.max(newestMs, block.newestTimestampMs());
      } else if (block.nextOffset() > pointer.startOffset()
          && block.newestTimestampMs() > newestMs) {
        newestMs = Math.max(newestMs, newestOf(block));
      }
    }
    return newestMs;
  }

  private long newestOf(Manifest.Block block) throws IOException {
    long newestMs = -1;
    try (BlockInput input = new BlockInput(node.downloads(), block)) {
      for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
        try (StoredRecords records =
            new StoredRecords(batch, pointer.startOffset(), 0, DECOMPRESSION_BUDGET_BYTES)) {
          for (; records.hasMore(); records.skip()) {
            records.requireUndamaged();
            newestMs = Math.max(newestMs, records.current().timestampMs());
          }
        } catch (StreamException e) {
          throw input.damaged(String.valueOf(e.getMessage()));
        }
      }
    }
    return newestMs;
  }

  private List<Manifest.Part> parts(String manifest) throws IOException {
    return node.manifests().load(node.downloads(), manifest).parts().stream()
        .filter(part -> isHistory(part.baseOffset(), part.nextOffset()))
        .toList();
  }

  private boolean isHistory(long baseOffset, long nextOffset) {
    return nextOffset > pointer.startOffset() && baseOffset < endOffset;
  }

  private Optional<TimestampOffset> search(String manifest, long timestampMs) throws IOException {
    for (Manifest.Part part : parts(manifest)) {
      Optional<TimestampOffset> found =
          part.isPage() && part.newestTimestampMs() >= timestampMs
              ? search(part.name(), timestampMs)
              : Optional.empty();
      for (Manifest.Block block : part.blocks()) {
        if (found.isEmpty() && mayHave(block, timestampMs)) {
          found = search(block, timestampMs);
        }
      }
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<TimestampOffset> search(Manifest.Block block, long timestampMs)
      throws IOException {
    Optional<TimestampOffset> found = Optional.empty();
    try (BlockInput input = new BlockInput(node.downloads(), block)) {
      for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
        try {
          found = found.isPresent() ? found : search(batch, timestampMs);
        } catch (StreamException e) {
          throw input.damaged(String.valueOf(e.getMessage()));
        }
      }
    }
    return found;
  }

  private Optional<TimestampOffset> search(ByteBuffer batch, long timestampMs) {
    if (BatchHeader.maxTimestampMs(batch, 0) < timestampMs) {
      return Optional.empty();
    }
    try (StoredRecords records =
        new StoredRecords(batch, pointer.startOffset(), 0, DECOMPRESSION_BUDGET_BYTES)) {
      for (; records.hasMore(); records.skip()) {
        records.requireUndamaged();
        RecordReader record = records.current();
        if (record.timestampMs() >= timestampMs) {
          return Optional.of(
              new TimestampOffset(
                  record.timestampMs(), record.offset(), BatchHeader.leaderEpoch(batch, 0)));
        }
      }
    }
    return Optional.empty();
  }
}
