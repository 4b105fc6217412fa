package io.millrace.log.journal;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.CheckedFile;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that tells the journal from an older copy of all its files, whose replay would overwrite
 * newer records. Its name differs from theirs, so that it is not put back with them. Payload of a
 * {@link CheckedFile} with magic {@code MRWL}, version 1: 8 bytes first generation, then 20 for
 * each partition.
 *
 * @param first earlier generations are void, as are those of other processes
 * @param partitions the only ones for which a replay has kept the journal; none before a replay
 */
record ReplayLimit(long first, Set<PartitionId> partitions) {
  static final String FILE = "replay-limit";

  private static final Logger LOG = LoggerFactory.getLogger(ReplayLimit.class);
  private static final int MAGIC = 0x4d52574c;
  private static final int VERSION = 1;
  private static final int HEAD_BYTES = 8;

  /** A file that is missing or torn limits nothing. */
  static Optional<ReplayLimit> read(Disk disk, Path directory) throws TransientDiskException {
    Path file = directory.resolve(FILE);
    try {
      disk.dropCache(file);
      byte[] bytes = AtomicFile.read(disk, file, JournalState.MAX_BYTES);
      return Optional.of(decode(CheckedFile.unframe(MAGIC, VERSION, ByteBuffer.wrap(bytes))));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("replaying the write-ahead log without {}: {}", file, e.toString());
      return Optional.empty();
    }
  }

  static ReplayLimit decode(ByteBuffer payload) throws IOException {
    if (payload.remaining() % JournalFormat.PARTITION_BYTES != HEAD_BYTES) {
      throw new IOException("its payload has " + payload.remaining() + " bytes");
    }
    return new ReplayLimit(payload.getLong(), JournalFormat.getPartitions(payload));
  }

  /** Durably makes earlier generations void. It writes in place, which a full disk allows. */
  static void raise(Disk disk, Path directory, long first) throws IOException {
    try (DiskFile file = disk.open(directory.resolve(FILE), true)) {
      file.write(new ReplayLimit(first, Set.of()).encode(), 0);
      file.sync();
    }
  }

  void write(Disk disk, Path directory) throws IOException {
    AtomicFile.replace(disk, directory.resolve(FILE), encode().array());
  }

  private ByteBuffer encode() {
    ByteBuffer payload =
        ByteBuffer.allocate(HEAD_BYTES + partitions.size() * JournalFormat.PARTITION_BYTES);
    payload.putLong(first);
    partitions.forEach(id -> JournalFormat.putPartition(payload, id));
    return CheckedFile.frame(MAGIC, VERSION, payload.flip());
  }

  /** This limit, unless the checkpoints show that it is an older copy itself. */
  ReplayLimit atLeast(OptionalLong checkpointed) {
    long other = checkpointed.orElse(first);
    return GenerationNumbers.isLater(other, first) ? new ReplayLimit(other, Set.of()) : this;
  }

  /** A limit that allows no generation of this one's process. */
  ReplayLimit beyond() {
    return new ReplayLimit(first + GenerationNumbers.PER_PROCESS, partitions);
  }

  boolean allows(long generation) {
    return Long.compareUnsigned(generation - first, GenerationNumbers.PER_PROCESS) < 0;
  }
}
