package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.PARTITION_BYTES;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.segment.CheckedFile;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The file that says which entries of the journal count: those of these generations and, after a
 * replay, of these partitions. All others are void. Payload of a {@link CheckedFile} with magic
 * {@code MRWS}, version 1: 8 bytes first generation, 1 number of generations, 1 stage, then 20 for
 * each partition.
 */
record JournalState(long first, int generations, Stage stage, Set<PartitionId> partitions) {
  static final String FILE = "write-journal.state";
  static final int MAX_BYTES = 64 << 20;

  private static final int MAGIC = 0x4d525753;
  private static final int VERSION = 1;
  private static final int HEAD_BYTES = 10;

  /** Stored by ordinal. */
  enum Stage {
    /** The entries of all partitions count. */
    IN_USE,
    /** A replay could not complete these partitions. */
    INCOMPLETE,
    /** This file itself was lost, so nobody knows what these partitions lack. */
    LOST
  }

  static JournalState read(Disk disk, Path directory) throws IOException {
    byte[] bytes = AtomicFile.read(disk, directory.resolve(FILE), MAX_BYTES);
    return decode(CheckedFile.unframe(MAGIC, VERSION, ByteBuffer.wrap(bytes)));
  }

  static JournalState decode(ByteBuffer payload) throws IOException {
    if (payload.remaining() % PARTITION_BYTES != HEAD_BYTES) {
      throw new IOException("its payload has " + payload.remaining() + " bytes");
    }
    long first = payload.getLong();
    int generations = Byte.toUnsignedInt(payload.get());
    int stage = Byte.toUnsignedInt(payload.get());
    if (generations > 2 || stage >= Stage.values().length) {
      throw new IOException("it has " + generations + " generations in stage " + stage);
    }
    return new JournalState(
        first, generations, Stage.values()[stage], JournalFormat.getPartitions(payload));
  }

  @SuppressWarnings("EnumOrdinal")
  void write(Disk disk, Path directory) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(HEAD_BYTES + partitions.size() * PARTITION_BYTES);
    payload.putLong(first).put((byte) generations).put((byte) stage.ordinal());
    partitions.forEach(id -> JournalFormat.putPartition(payload, id));
    AtomicFile.replace(
        disk, directory.resolve(FILE), CheckedFile.frame(MAGIC, VERSION, payload.flip()).array());
  }

  static boolean hasFiles(Disk disk, Path directory) throws IOException {
    for (Path file : otherFiles(directory)) {
      if (disk.exists(file)) {
        return true;
      }
    }
    return disk.exists(directory.resolve(FILE));
  }

  private static List<Path> otherFiles(Path directory) {
    return List.of(
        JournalFormat.file(directory, 0),
        JournalFormat.file(directory, 1),
        directory.resolve(FILE + AtomicFile.TEMPORARY_SUFFIX),
        directory.resolve(ReplayLimit.FILE),
        directory.resolve(ReplayLimit.FILE + AtomicFile.TEMPORARY_SUFFIX));
  }

  /** Deletes a journal whose entries are not needed. Any step may be the last. */
  static void remove(Disk disk, Path directory, JournalMark mark) throws IOException {
    mark.set(false);
    disk.delete(directory.resolve(FILE));
    disk.syncDirectory(directory);
    for (Path file : otherFiles(directory)) {
      disk.delete(file);
    }
    disk.syncDirectory(directory); // Purged records must not return.
  }
}
