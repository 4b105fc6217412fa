package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The directories of the logs that a restore makes for a topic that does not exist yet. A log is
 * written under a name that the next start deletes. It then waits in {@code stray/} with the number
 * 0, which tells it from all directories that were ever a replica.
 *
 * <p>Threading: safe from any thread, with one thread for each topic id. Blocking.
 */
public final class RestoredCopies {
  private static final String WAITING = ".0.unknown";

  private final Disk disk;
  private final DataDirectory directory;
  private final Path shelf;

  public RestoredCopies(Disk disk, DataDirectory directory) {
    this.disk = disk;
    this.directory = directory;
    this.shelf = directory.path().resolve(KeptDirectories.STRAY);
  }

  private Path unfinished(PartitionId id) {
    return directory.path().resolve(id + ".restore" + PartitionDirectories.CREATING);
  }

  /** Creates the directory into which a log is written. */
  public Path begin(PartitionId id, TopicName name) throws IOException {
    Path path = unfinished(id).resolve(new TopicPartition(name, id.partition()).toString());
    disk.createDirectories(path);
    return path;
  }

  /** Stores the checkpoint of a log that is written and synced. */
  public void complete(PartitionId id, long startOffset, long endOffset) throws IOException {
    AtomicFile.replace(
        disk,
        unfinished(id).resolve(CheckpointFile.NAME),
        CheckpointFile.encode(
            Map.of(id, new PartitionCheckpoint(endOffset, endOffset, startOffset)),
            new CheckpointFile.State(false, false)));
  }

  /** Durably lets a complete log wait for the metadata to name it. */
  public void place(PartitionId id) throws IOException {
    directory.kept().addStray(unfinished(id), id + WAITING);
  }

  /** Deletes a log unless it was placed. */
  public void abandon(PartitionId id) throws IOException {
    disk.delete(unfinished(id));
  }

  /** Deletes the waiting logs whose topic was deleted, or whose name another topic has got. */
  public synchronized void deleteSuperseded(TopicName name, ClusterImage image) throws IOException {
    for (String entry : disk.list(shelf)) {
      Optional<PartitionId> id =
          entry.endsWith(WAITING)
              ? PartitionDirectory.parseId(entry.substring(0, entry.length() - WAITING.length()))
              : Optional.empty();
      if (id.isEmpty() || image.topic(id.get().topicId()).isPresent()) {
        continue;
      }
      Path holder = shelf.resolve(entry);
      Path log = holder.resolve(new TopicPartition(name, id.get().partition()).toString());
      if (image.deletedTopics().contains(id.get().topicId())
          || (image.topic(name).isPresent() && disk.exists(log))) {
        AtomicFile.move(disk, holder, unfinished(id.get()));
        abandon(id.get());
      }
    }
  }
}
