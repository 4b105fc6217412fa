package io.millrace.log.keys;

import io.millrace.log.PartitionLog;
import io.millrace.log.keys.KeyCoverage.Horizon;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The merge of consecutive files into one, in steps between which other files are written. It
 * leaves out records below the log start offset. A merge that includes the oldest file also leaves
 * out old tombstones of a compacted log, since no older record is left for them to hide.
 *
 * <p>Threading: created on the log's owner thread; its steps run on a pool, one at a time.
 */
final class KeyMerge {
  private static final int MIN_FILES = 4;
  private static final int MAX_FILES = 32;
  private static final long STEP_BYTES = 4 << 20;

  private final NodeKeyIndexes node;
  private final List<KeyFile> sources;
  private final long startOffset;
  private final long forgottenOffset;
  private final KeyFileWriter writer;
  private KeyRange rest = KeyRange.ALL;

  /**
   * @param tombstoneMs how long a tombstone stays after the log was compacted beyond it
   */
  KeyMerge(
      NodeKeyIndexes node,
      PartitionId id,
      PartitionLog log,
      List<KeyFile> sources,
      long nowMs,
      long tombstoneMs) {
    this.node = node;
    this.sources = List.copyOf(sources);
    this.startOffset = log.startOffset();
    KeyCoverage first = sources.get(0).coverage();
    KeyCoverage last = sources.get(sources.size() - 1).coverage();
    boolean isDue =
        first.fromOffset() <= startOffset && nowMs - first.horizon().sinceMs() >= tombstoneMs;
    this.forgottenOffset = isDue ? first.horizon().offset() : 0;
    KeyCoverage all =
        new KeyCoverage(
            Math.max(first.fromOffset(), startOffset),
            last.endOffset(),
            last.witness(),
            last.hashDivisor(),
            sources.stream().mapToLong(file -> file.coverage().unreadEndOffset()).max().orElse(0),
            isDue ? new Horizon(log.compactedEndOffset(), nowMs) : first.horizon());
    this.writer = new KeyFileWriter(node.folder(), id, all);
  }

  /**
   * The files that are worth a merge; none if no merge is due. Afterwards each older file is larger
   * than all newer ones together. That keeps the number of files and the rewrites of a key
   * logarithmic, and replaced keys take at most about half of the space.
   *
   * @param files consecutive ones, the oldest first
   */
  static List<KeyFile> choose(List<KeyFile> files, long startOffset) {
    long newerBytes = files.stream().mapToLong(KeyFile::sizeBytes).sum();
    for (int from = 0; from + MIN_FILES <= files.size(); from++) {
      newerBytes -= files.get(from).sizeBytes();
      if (files.get(from).sizeBytes() <= newerBytes) {
        return files.subList(from, Math.min(files.size(), from + MAX_FILES));
      }
    }
    KeyCoverage oldest = files.isEmpty() ? null : files.get(0).coverage();
    boolean isMostlyDeleted =
        oldest != null && startOffset - oldest.fromOffset() > oldest.endOffset() - startOffset;
    return isMostlyDeleted ? files.subList(0, 1) : List.of();
  }

  List<KeyFile> sources() {
    return sources;
  }

  Path temporaryPath() {
    return writer.temporaryPath();
  }

  /** Does the next step; returns the new file after the last. Blocks. */
  Optional<KeyFile> step() throws IOException {
    long sourceBytes = sources.stream().mapToLong(KeyFile::sizeBytes).sum();
    if (rest == KeyRange.ALL && node.folder().usableBytes() / 2 < sourceBytes) {
      throw new IOException("the disk has too little room to merge " + sourceBytes + " bytes");
    }
    try (MergedCursor keys = new MergedCursor(node, sources, List.of(), rest)) {
      Optional<KeyFile> done = writer.write(keys, this::isKept, STEP_BYTES);
      rest = KeyRange.of(ByteBuffer.allocate(0), keys.copyOfKey());
      return done;
    }
  }

  private boolean isKept(long version) {
    long offset = KeyVersion.offset(version);
    return offset >= startOffset && (KeyVersion.hasValue(version) || offset >= forgottenOffset);
  }
}
