package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.PartitionMeta;
import io.millrace.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The files of one entry in the {@link Trash}. Its note is durable before a segment arrives.
 *
 * <p>Threading: under the lock of the trash, but {@link #entry} from any thread; blocking.
 */
final class TrashFolder {
  private final Disk disk;
  private final Path holder;
  private final TrashNote note;
  private final NavigableMap<Long, Long> sizesByOffset = new TreeMap<>();
  private volatile TrashEntry entry;
  private long checkpointedStart;
  private long sinceMs;

  TrashFolder(Disk disk, Path holder, long number, TrashNote note) {
    this.disk = disk;
    this.holder = holder;
    this.note = note;
    this.sinceMs = note.timeMs();
    this.checkpointedStart = note.origin().checkpoint().logStartOffset();
    Path path = holder.resolve(note.origin().name().toString());
    this.entry = new TrashEntry(number, path, sinceMs, note.origin(), checkpointedStart, 0);
  }

  static TrashFolder read(Disk disk, Path holder, long number) throws IOException {
    byte[] note = AtomicFile.read(disk, holder.resolve(TrashNote.NAME), KeyValueText.MAX_BYTES);
    TrashFolder folder = new TrashFolder(disk, holder, number, TrashNote.decode(note));
    Path path = folder.entry.path();
    for (String name : disk.list(path)) {
      if (name.endsWith(AtomicFile.TEMPORARY_SUFFIX)) {
        disk.delete(path.resolve(name)); // A crash has interrupted the copy of a tail.
      }
    }
    LogSurvey.segmentSizes(disk, path).forEach(folder::add);
    return folder;
  }

  TrashEntry entry() {
    return entry;
  }

  TrashNote note() {
    return note;
  }

  boolean isEmpty() {
    return sizesByOffset.isEmpty();
  }

  /** The time since the removal, or since the clock was set back to before it. */
  long ageMs(long nowMs) {
    sinceMs = Math.min(sinceMs, nowMs);
    return nowMs - sinceMs;
  }

  /**
   * Durably creates the entry without segments.
   *
   * @param takesPieces whether it needs a directory for them, and does not take a whole one
   */
  void create(boolean takesPieces) throws IOException {
    AtomicFile.createDirectory(disk, holder);
    if (takesPieces) {
      disk.createDirectories(entry.path());
      PartitionMeta.claim(disk, entry.path(), List.of(), note.origin().id().topicId());
    }
    AtomicFile.replace(disk, holder.resolve(TrashNote.NAME), note.encode());
    writeCheckpoint();
  }

  /** Durably takes a piece of a log. */
  void take(Piece piece) throws IOException {
    Path target = piece.in(entry.path());
    if (piece.isTail()) {
      try {
        piece.copyTo(disk, entry.path());
      } catch (IOException e) {
        disk.delete(target.resolveSibling(target.getFileName() + AtomicFile.TEMPORARY_SUFFIX));
        throw e;
      }
    } else {
      AtomicFile.move(disk, piece.file(), target);
    }
    add(piece.baseOffset(), piece.sizeBytes());
  }

  /** Durably takes a whole directory. */
  void take(Path directory, Map<Long, Long> segmentSizes) throws IOException {
    AtomicFile.move(disk, directory, entry.path());
    segmentSizes.forEach(this::add);
  }

  /** Durably replaces a segment that is still here. Its indexes would point to other batches. */
  void replace(long baseOffset, Path file, long sizeBytes) throws IOException {
    Long formerBytes = sizesByOffset.get(baseOffset);
    if (formerBytes != null) {
      disk.delete(SegmentFiles.offsetIndex(entry.path(), baseOffset));
      disk.delete(SegmentFiles.timeIndex(entry.path(), baseOffset));
      AtomicFile.move(disk, file, SegmentFiles.log(entry.path(), baseOffset));
      sizesByOffset.put(baseOffset, sizeBytes);
      resize(sizeBytes - formerBytes);
    }
  }

  private void add(long baseOffset, long sizeBytes) {
    sizesByOffset.put(baseOffset, sizeBytes);
    resize(sizeBytes);
  }

  private void resize(long byBytes) {
    Origin origin = note.origin();
    long first = isEmpty() ? origin.endOffset() : sizesByOffset.firstKey();
    long from = Math.max(first, origin.checkpoint().logStartOffset());
    TrashEntry old = entry;
    entry =
        new TrashEntry(
            old.number(), old.path(), old.timeMs(), origin, from, old.sizeBytes() + byBytes);
  }

  /** Deletes the oldest segments until so many bytes are freed, and all else with the last one. */
  void delete(long bytes) throws IOException {
    for (long freed = 0; sizesByOffset.size() > 1; ) {
      disk.delete(SegmentFiles.log(entry.path(), sizesByOffset.firstKey()));
      long size = sizesByOffset.pollFirstEntry().getValue();
      resize(-size);
      freed += size;
      if (freed >= bytes) {
        return;
      }
    }
    disk.delete(holder);
    sizesByOffset.clear();
    resize(-entry.sizeBytes());
  }

  /** Raises the checkpoint past evicted segments, which an export would report as lost. */
  void updateCheckpoint() throws IOException {
    if (!isEmpty() && entry.fromOffset() > checkpointedStart) {
      writeCheckpoint();
    }
  }

  private void writeCheckpoint() throws IOException {
    Origin origin = note.origin();
    PartitionCheckpoint former = origin.checkpoint();
    checkpointedStart = entry.fromOffset();
    PartitionCheckpoint checkpoint =
        new PartitionCheckpoint(former.recoveryPoint(), former.highWatermark(), checkpointedStart);
    AtomicFile.replace(
        disk,
        holder.resolve(CheckpointFile.NAME),
        CheckpointFile.encode(
            Map.of(origin.id(), checkpoint), new CheckpointFile.State(origin.isTorn(), false)));
  }
}
