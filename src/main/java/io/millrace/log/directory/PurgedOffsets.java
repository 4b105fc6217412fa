package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The file {@code trash/purged}, a {@link KeyValueText} with the offset of each partition below
 * which no restore may serve records. A purge cannot delete records that share a segment with later
 * ones.
 *
 * <p>Threading: safe from any thread, by the lock of the trash; blocking.
 */
public final class PurgedOffsets {
  private static final String NAME = "purged";
  private static final int MAX_BYTES = 64 << 20;

  private final DataDirectory directory;
  private final Disk disk;
  private final Path shelf;
  private final Path file;

  public PurgedOffsets(DataDirectory directory) {
    this.directory = directory;
    this.disk = directory.disk();
    this.shelf = directory.path().resolve(Trash.NAME);
    this.file = shelf.resolve(NAME);
  }

  /** The present offsets; 0 for a partition without one. */
  public ToLongFunction<PartitionId> read() throws IOException {
    Map<String, Long> offsets = stored();
    return id -> offsets.getOrDefault(id.toString(), 0L);
  }

  /** Durably gives up all that is below the starts of these logs. */
  public void raiseToLogStarts(Predicate<TopicPartition> isWanted) throws IOException {
    Map<PartitionId, Long> starts = new HashMap<>();
    for (PartitionDirectory log : directory.partitions().values()) {
      if (isWanted.test(log.name())) {
        starts.put(log.id(), directory.checkpointOf(log.id()).logStartOffset());
      }
    }
    raise(starts);
  }

  /** Durably raises offsets, and forgets other partitions of which the node has nothing. */
  public void raise(Map<PartitionId, Long> raised) throws IOException {
    if (raised.values().stream().allMatch(offset -> offset <= 0)) {
      return;
    }
    synchronized (directory.trash()) {
      Set<String> needed = new HashSet<>();
      directory.partitions().keySet().forEach(id -> needed.add(id.toString()));
      directory.trash().entries().forEach(entry -> needed.add(entry.origin().id().toString()));
      Map<String, Long> offsets = stored();
      offsets.keySet().retainAll(needed);
      raised.forEach((id, offset) -> offsets.merge(id.toString(), offset, Math::max));
      Map<String, String> lines = new TreeMap<>();
      offsets.forEach((id, offset) -> lines.put(id, offset.toString()));
      if (!disk.exists(shelf)) {
        AtomicFile.createDirectory(disk, shelf);
      }
      AtomicFile.replace(disk, file, KeyValueText.format(lines));
    }
  }

  private Map<String, Long> stored() throws IOException {
    Map<String, Long> offsets = new HashMap<>();
    try {
      if (disk.exists(file)) {
        KeyValueText text = KeyValueText.parse(NAME, AtomicFile.read(disk, file, MAX_BYTES));
        for (String id : text.keys()) {
          offsets.put(id, text.getLong(id));
        }
      }
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          "cannot read %s (%s); delete it, and repeat the purges of topics that still exist"
              .formatted(file, e.getMessage()),
          e);
    }
    return offsets;
  }
}
