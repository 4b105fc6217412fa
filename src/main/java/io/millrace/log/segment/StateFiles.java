package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.ProducerEntry.Batch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A reader of a partition's small files, for tools that do not open the log. Blocking.
 *
 * <p>Threading: stateless.
 */
public final class StateFiles {
  /** The name of the file with a partition's leader epochs. */
  public static final String EPOCHS = EpochTable.FILE_NAME;

  /** The name of the file with the lengths of the indexes of aborted transactions. */
  public static final String ABORTED = AbortedTable.FILE_NAME;

  private static final int MAX_EPOCH_FILE_BYTES = 16 << 20;

  private StateFiles() {}

  /** A leader epoch and the offset of its first record. */
  public record EpochStart(int leaderEpoch, long startOffset) {}

  /**
   * A batch in the state of a producer.
   *
   * @param appendTimeMs the broker's time if it stamped the batch, else -1
   */
  public record ProducerBatch(
      long producerId,
      short producerEpoch,
      int firstSequence,
      int lastSequence,
      long baseOffset,
      long lastOffset,
      long appendTimeMs) {}

  /**
   * The epochs in a {@code leader-epoch} file.
   *
   * @throws IOException that says what is wrong with the file
   */
  public static List<EpochStart> epochs(Disk disk, Path file) throws IOException {
    return EpochTable.parse(CheckedFile.read(disk, file, MAX_EPOCH_FILE_BYTES)).entries();
  }

  /**
   * The content of a {@code compaction} file.
   *
   * @throws IOException that says what is wrong with the file
   */
  public static CompactionCheckpoint compaction(Disk disk, Path file) throws IOException {
    return CompactionCheckpoint.parse(
        CheckedFile.read(disk, file, CompactionCheckpoint.MAX_FILE_BYTES));
  }

  /**
   * The batches in a {@code .producers} file, by producer, oldest first.
   *
   * @throws IOException that says what is wrong with the file
   */
  public static List<ProducerBatch> producers(Disk disk, Path file) throws IOException {
    OptionalLong offset =
        SegmentFiles.offsetIn(file.getFileName().toString(), SegmentFiles.PRODUCERS_SUFFIX);
    if (offset.isEmpty()) {
      throw new IOException("its name is not 20 digits and " + SegmentFiles.PRODUCERS_SUFFIX);
    }
    ProducerState state =
        ProducerSnapshot.read(disk, file, offset.getAsLong(), LogLimits.DEFAULTS, 0);
    List<ProducerBatch> batches = new ArrayList<>();
    for (Map.Entry<Long, ProducerEntry> producer : state.entries()) {
      for (int i = 0; i < producer.getValue().count(); i++) {
        batches.add(described(producer.getKey(), producer.getValue(), i));
      }
    }
    return batches;
  }

  /**
   * Aborted transactions.
   *
   * @param isOutdated whether indexes have fewer of them than the file {@code aborted} says: the
   *     process ended after a compaction and before the next flush, and the next start writes the
   *     file anew
   */
  public record Aborted(List<AbortedEntry> entries, boolean isOutdated) {}

  /**
   * The aborted transactions in an {@code aborted} file and the indexes that it names, or in one
   * index.
   *
   * @throws IOException that says what is wrong with the files
   */
  public static Aborted aborted(Disk disk, Path file) throws IOException {
    List<AbortedEntry> entries = new ArrayList<>();
    if (!file.endsWith(ABORTED)) {
      addAll(CheckedFile.read(disk, file, Integer.MAX_VALUE), entries);
      return new Aborted(entries, false);
    }
    AbortedTable table =
        AbortedTable.parse(CheckedFile.read(disk, file, AbortedTable.MAX_FILE_BYTES));
    boolean isOutdated = false;
    for (Map.Entry<Long, AbortedTable.Row> row : table.rows().entrySet()) {
      Path index = SegmentFiles.abortedIndex(file.resolveSibling(""), row.getKey());
      if (disk.exists(SegmentFiles.log(file.resolveSibling(""), row.getKey()))) {
        isOutdated |= !hasAll(disk, index, row.getValue(), entries);
      }
    }
    return new Aborted(entries, isOutdated);
  }

  /** Reads an index; returns false if it has fewer entries than its row. */
  private static boolean hasAll(
      Disk disk, Path index, AbortedTable.Row row, List<AbortedEntry> entries) throws IOException {
    if (!disk.exists(index)) {
      return false;
    }
    try (DiskFile open = disk.open(index, false)) {
      if (open.size() < (long) row.entries() * AbortedEntry.BYTES) {
        addAll(CheckedFile.read(disk, index, Integer.MAX_VALUE), entries);
        return false;
      }
      ByteBuffer bytes = AbortedTable.entries(open, row);
      if (bytes == null) {
        throw new IOException(index.getFileName() + " is corrupt, expected " + row);
      }
      addAll(bytes, entries);
      return true;
    }
  }

  private static void addAll(ByteBuffer index, List<AbortedEntry> entries) {
    while (index.remaining() >= AbortedEntry.BYTES) {
      entries.add(AbortedEntry.readFrom(index));
    }
  }

  private static ProducerBatch described(long producerId, ProducerEntry entry, int index) {
    Batch batch = entry.batch(index);
    return new ProducerBatch(
        producerId,
        entry.epoch(),
        batch.firstSequence(),
        batch.lastSequence(),
        batch.baseOffset(),
        batch.lastOffset(),
        batch.appendTimeMs());
  }
}
