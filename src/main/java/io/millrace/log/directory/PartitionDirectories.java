package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFullException;
import io.millrace.log.LogTask;
import io.millrace.log.segment.CompactionCheckpoint;
import io.millrace.log.segment.ErasureCheckpoint;
import io.millrace.log.segment.PartitionMeta;
import io.millrace.log.segment.StateFiles;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories of the partitions in a data directory. Each is created and deleted by one atomic
 * rename: it is created as {@code <topicId>-<partition>.creating} and gets its name {@code
 * <topic>-<partition>} once its {@code partition.meta} is durable; to delete it, it is renamed to
 * {@code <topicId>-<partition>.deleted}. So a directory with a partition's name always has a
 * readable topic id.
 *
 * <p>Threading: safe from any thread; creations and renames are serialized.
 */
final class PartitionDirectories {
  private static final Logger LOGGER = LoggerFactory.getLogger(PartitionDirectories.class);
  static final String CREATING = ".creating";
  private static final String DELETED = ".deleted";
  private static final Pattern LOG_FILE =
      Pattern.compile(
          "[0-9]{20}[.-].*|(%s|%s|%s|%s|%s)(\\.tmp)?"
              .formatted(
                  PartitionMeta.FILE_NAME,
                  StateFiles.EPOCHS,
                  StateFiles.ABORTED,
                  CompactionCheckpoint.FILE_NAME,
                  ErasureCheckpoint.FILE_NAME));

  private final Disk disk;
  private final Path root;
  private final Map<PartitionId, PartitionDirectory> present = new ConcurrentHashMap<>();
  private final Map<String, String> unreadable = new ConcurrentHashMap<>();

  private PartitionDirectories(Disk disk, Path root) {
    this.disk = disk;
    this.root = root;
  }

  /** Reads the existing directories, and removes those whose creation was not finished. */
  static PartitionDirectories scan(Disk disk, Path root) throws IOException {
    PartitionDirectories directories = new PartitionDirectories(disk, root);
    for (String entry : disk.list(root)) {
      if (entry.endsWith(CREATING)) {
        disk.delete(root.resolve(entry));
        continue;
      }
      Optional<TopicPartition> name = PartitionDirectory.parseName(entry);
      if (name.isPresent()) {
        directories.read(entry, name.get());
      }
    }
    return directories;
  }

  private void read(String entry, TopicPartition name) {
    try {
      PartitionDirectory directory = read(name);
      if (directory != null) {
        present.put(directory.id(), directory);
      } else {
        unreadable.put(entry, root.resolve(entry) + " is a link to a directory that is missing");
      }
    } catch (IOException e) {
      LOGGER.error("ignoring a partition directory with an unknown topic id: {}", e.getMessage());
      unreadable.put(entry, String.valueOf(e.getMessage()));
    }
  }

  /** The directory of this name, or null if there is none. */
  @Nullable PartitionDirectory read(TopicPartition name) throws IOException {
    Path path = root.resolve(name.toString());
    if (!disk.exists(path)) {
      return null;
    }
    PartitionId id = new PartitionId(PartitionMeta.read(disk, path), name.partition());
    return new PartitionDirectory(id, name, path);
  }

  boolean has(PartitionId id) {
    return present.containsKey(id);
  }

  Optional<PartitionDirectory> get(PartitionId id) {
    return Optional.ofNullable(present.get(id));
  }

  Optional<String> whyUnreadable(TopicPartition name) {
    return Optional.ofNullable(unreadable.get(name.toString()));
  }

  /** A copy of all directories. */
  Map<PartitionId, PartitionDirectory> present() {
    return Map.copyOf(present);
  }

  /** The paths of all directories. */
  Map<PartitionId, Path> paths() {
    Map<PartitionId, Path> paths = new HashMap<>();
    present.forEach((id, directory) -> paths.put(id, directory.path()));
    return paths;
  }

  /** Partition directories whose topic id cannot be read, by name, with the reason. */
  Map<String, String> unreadable() {
    return new TreeMap<>(unreadable);
  }

  /**
   * The directory of this partition, created if it is missing.
   *
   * @throws IOException also if another topic's directory has the name
   */
  synchronized PartitionDirectory create(PartitionId id, TopicPartition name) throws IOException {
    if (id.partition() != name.partition()) {
      throw new IllegalArgumentException(
          id + " does not have partition number " + name.partition());
    }
    PartitionDirectory occupant = read(name);
    if (occupant != null && occupant.id().equals(id)) {
      present.put(id, occupant); // In place of a copy under another name.
      return occupant;
    }
    if (occupant != null) {
      throw new IOException(
          "%s holds the log of topic id %s, expected %s"
              .formatted(occupant.path(), occupant.id().topicId(), id.topicId()));
    }
    PartitionDirectory directory = new PartitionDirectory(id, name, root.resolve(name.toString()));
    createAt(id, directory.path());
    present.put(id, directory);
    return directory;
  }

  /** Durably creates a directory that has only the topic id. */
  synchronized void createAt(PartitionId id, Path path) throws IOException {
    Path unfinished = root.resolve(id + CREATING);
    disk.delete(unfinished);
    disk.createDirectories(unfinished);
    writeTopicId(id, unfinished);
    AtomicFile.move(disk, unfinished, path);
  }

  private void writeTopicId(PartitionId id, Path directory) throws IOException {
    PartitionMeta.claim(disk, directory, List.of(), id.topicId());
    disk.syncDirectory(directory);
  }

  /** Writes the topic id anew if the directory of this name is unreadable. */
  synchronized void claim(PartitionId id, TopicPartition name) throws IOException {
    if (!unreadable.containsKey(name.toString())) {
      return;
    }
    Path path = root.resolve(name.toString());
    if (!disk.exists(path)) {
      disk.delete(path); // A link to a directory that is gone.
    } else {
      writeTopicId(id, path);
    }
    unreadable.remove(name.toString());
  }

  /** Durably moves a partition's directory away, also an unreadable one; it may be missing. */
  synchronized void moveOut(PartitionId id, TopicPartition name, Path target) throws IOException {
    Path path = root.resolve(name.toString());
    if (unreadable.containsKey(name.toString()) || disk.exists(path)) {
      AtomicFile.move(disk, path, target);
    }
    present.remove(id);
    unreadable.remove(name.toString());
  }

  /** Durably moves a partition's directory back. */
  synchronized void moveIn(PartitionId id, TopicPartition name, Path source) throws IOException {
    PartitionDirectory directory = new PartitionDirectory(id, name, root.resolve(name.toString()));
    AtomicFile.move(disk, source, directory.path());
    present.put(id, directory);
  }

  /** Durably marks a partition's directory as deleted; its files are removed later. */
  synchronized void delete(PartitionId id) throws IOException {
    PartitionDirectory directory = present.get(id);
    if (directory != null) {
      Path target = root.resolve(id + DELETED);
      deleteFiles(target);
      AtomicFile.move(disk, directory.path(), target);
      present.remove(id);
    }
  }

  /** See {@link DataDirectory#handOverPartition}. */
  synchronized boolean handOver(PartitionId id, LogTask<Boolean> taking) throws IOException {
    try {
      // The mark comes first, or after a crash the checkpoint without a directory tells of a loss.
      AtomicFile.createDirectory(disk, root.resolve(id + DELETED));
    } catch (DiskFullException e) {
      return false;
    }
    boolean isTaken = taking.run();
    if (isTaken) {
      present.remove(id);
    }
    return isTaken;
  }

  /** The partitions whose directory is marked as deleted. */
  synchronized List<PartitionId> deleted() throws IOException {
    return disk.list(root).stream()
        .filter(entry -> entry.endsWith(DELETED))
        .map(entry -> entry.substring(0, entry.length() - DELETED.length()))
        .flatMap(id -> PartitionDirectory.parseId(id).stream())
        .toList();
  }

  /**
   * Removes the files of deleted partitions. Not synced: files that reappear after a power loss are
   * removed again.
   */
  void removeDeleted(List<PartitionId> deleted) throws IOException {
    for (PartitionId id : deleted) {
      deleteFiles(root.resolve(id + DELETED));
    }
  }

  /** Deletes a partition's directory; if that is a link, also the log's files where it leads. */
  void deleteFiles(Path directory) throws IOException {
    for (String name : disk.list(directory)) {
      if (LOG_FILE.matcher(name).matches()) {
        disk.delete(directory.resolve(name));
      }
    }
    disk.delete(directory);
  }
}
