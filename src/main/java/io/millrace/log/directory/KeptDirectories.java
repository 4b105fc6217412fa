package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.status.StrayDirectory;
import io.millrace.model.status.StrayDirectory.Reason;
import java.io.IOException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that a data directory keeps beside its partitions. Only an operator deletes those in
 * {@code stray/}, except {@link Reason#UNCONFIRMED} ones. Those in {@code repair/} are the former
 * files of replicas that are being copied again, and go once the replica is whole.
 *
 * <pre>
 * stray/&lt;topicId&gt;-&lt;partition&gt;.&lt;number&gt;.&lt;reason&gt;/
 *     checkpoints                  the partition's entry at that time
 *     &lt;topic&gt;-&lt;partition&gt;/         its directory as it was, or the segments that were cut
 * </pre>
 *
 * <p>The checkpoint is durable in its new place before a directory moves, in either direction.
 *
 * <p>Threading: safe from any thread; methods that throw IOException block.
 */
public final class KeptDirectories {
  public static final String STRAY = "stray";
  public static final String REPAIR = "repair";

  private static final Logger LOGGER = LoggerFactory.getLogger(KeptDirectories.class);
  private static final Pattern NAME =
      Pattern.compile("(.+)\\.([0-9]{1,9})\\.(unknown|cut|replaced|unconfirmed)");

  /**
   * One kept directory.
   *
   * @param path the directory with the segments; missing if the partition had lost it
   * @param checkpoint empty if there was none; the log start offset of cut records is their first
   * @param isTorn whether the log has not been recovered since a power loss
   */
  public record Kept(
      PartitionId id,
      int number,
      Reason reason,
      Path holder,
      Optional<Path> path,
      Optional<PartitionCheckpoint> checkpoint,
      boolean isTorn) {}

  private final Disk disk;
  private final Path root;
  private final PartitionDirectories partitions;
  private final Checkpoints checkpoints;
  private final Map<PartitionId, List<Kept>> strays = new ConcurrentHashMap<>();
  private final Map<PartitionId, List<Kept>> repairs = new ConcurrentHashMap<>();
  private final Map<PartitionId, Reason> awaitingSpace = new ConcurrentHashMap<>();

  KeptDirectories(Disk disk, Path root, PartitionDirectories partitions, Checkpoints checkpoints)
      throws IOException {
    this.disk = disk;
    this.root = root;
    this.partitions = partitions;
    this.checkpoints = checkpoints;
    for (String shelf : List.of(STRAY, REPAIR)) {
      for (String name : disk.list(root.resolve(shelf))) {
        read(root.resolve(shelf).resolve(name)).ifPresent(kept -> add(shelf, kept));
      }
    }
  }

  private Optional<Kept> read(Path holder) throws IOException {
    Matcher name = NAME.matcher(holder.getFileName().toString());
    Optional<PartitionId> id =
        name.matches() ? PartitionDirectory.parseId(name.group(1)) : Optional.empty();
    if (id.isEmpty()) {
      return Optional.empty();
    }
    CheckpointFile.Content content;
    try {
      Path file = holder.resolve(CheckpointFile.NAME);
      content =
          CheckpointFile.decodeWithState(AtomicFile.read(disk, file, CheckpointFile.MAX_BYTES));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOGGER.warn("ignoring the checkpoint in {}: {}", holder, e.toString());
      content = new CheckpointFile.Content(Map.of(), Optional.empty());
    }
    return Optional.of(
        new Kept(
            id.get(),
            Integer.parseInt(name.group(2)),
            Reason.valueOf(name.group(3).toUpperCase(Locale.ROOT)),
            holder,
            contentOf(holder),
            Optional.ofNullable(content.checkpoints().get(id.get())),
            content.state().filter(CheckpointFile.State::isInUse).isPresent()));
  }

  private Optional<Path> contentOf(Path holder) throws IOException {
    try {
      return disk.list(holder).stream()
          .filter(DataDirectory::isPartitionName)
          .findFirst()
          .map(holder::resolve);
    } catch (NotDirectoryException e) {
      return Optional.empty();
    }
  }

  private void add(String shelf, Kept kept) {
    (shelf.equals(STRAY) ? strays : repairs)
        .merge(
            kept.id(),
            List.of(kept),
            (before, next) -> Stream.concat(before.stream(), next.stream()).toList());
  }

  /** Notes that a shortage keeps a replica from moving to {@code stray/}; returns if it is news. */
  public boolean awaitSpace(PartitionId id, Reason reason) {
    return awaitingSpace.put(id, reason) == null;
  }

  /** Notes that such a replica has left its place, or stays there for good. */
  public void endWaitForSpace(PartitionId id) {
    awaitingSpace.remove(id);
  }

  /** The replicas that are still in their places for a shortage; a live view. */
  public Set<PartitionId> awaitingSpace() {
    return Collections.unmodifiableSet(awaitingSpace.keySet());
  }

  /** The directories in {@code stray/}, or bound for it, as they are on the disk now. */
  public List<StrayDirectory> strays() throws IOException {
    List<StrayDirectory> found = new ArrayList<>();
    for (Kept kept : strays.values().stream().flatMap(List::stream).toList()) {
      Path path = kept.path().orElse(null);
      if (path != null && disk.exists(path)) {
        TopicPartition name =
            PartitionDirectory.parseName(path.getFileName().toString()).orElseThrow();
        found.add(new StrayDirectory(name, path.toString(), kept.reason(), sizeOfSegments(path)));
      }
    }
    for (Map.Entry<PartitionId, Reason> waiting : awaitingSpace.entrySet()) {
      PartitionDirectory place = partitions.get(waiting.getKey()).orElse(null);
      if (place != null && disk.exists(place.path())) {
        long sizeBytes = sizeOfSegments(place.path());
        found.add(
            new StrayDirectory(
                place.name(), place.path().toString(), waiting.getValue(), sizeBytes));
      }
    }
    found.sort(Comparator.comparing(StrayDirectory::path));
    return found;
  }

  private long sizeOfSegments(Path directory) throws IOException {
    long bytes = 0;
    for (String name : disk.list(directory)) {
      if (name.endsWith(SegmentFiles.LOG_SUFFIX)) {
        bytes += AtomicFile.sizeBytes(disk, directory.resolve(name));
      }
    }
    return bytes;
  }

  /** The partitions with files in {@code repair/}; a copy. */
  public Set<PartitionId> inRepair() {
    return Set.copyOf(repairs.keySet());
  }

  /** The former files of a replica that is being copied again. */
  public List<Kept> repairsOf(PartitionId id) {
    return repairs.getOrDefault(id, List.of());
  }

  /**
   * The {@link Reason#UNCONFIRMED} directories of a partition, of which an operator may have
   * deleted some.
   */
  public List<Kept> knownUnconfirmed(PartitionId id) {
    return strays.getOrDefault(id, List.of()).stream()
        .filter(kept -> kept.reason() == Reason.UNCONFIRMED)
        .toList();
  }

  /** The {@link Reason#UNCONFIRMED} tails of a partition, the largest first. */
  public List<Kept> unconfirmed(PartitionId id) throws IOException {
    Map<Kept, Long> sizes = new LinkedHashMap<>();
    for (Kept kept : strays.getOrDefault(id, List.of())) {
      if (kept.reason() == Reason.UNCONFIRMED && disk.exists(kept.holder())) {
        sizes.put(kept, kept.path().isPresent() ? sizeOfSegments(kept.path().get()) : 0);
      }
    }
    return sizes.entrySet().stream()
        .sorted(Map.Entry.<Kept, Long>comparingByValue().reversed())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The newest directory of this partition that waits in {@code stray/} for the metadata. */
  public Optional<Kept> waiting(PartitionId id) throws IOException {
    List<Kept> waiting = new ArrayList<>();
    for (Kept kept : strays.getOrDefault(id, List.of())) {
      if (kept.reason() == Reason.UNKNOWN
          && kept.path().isPresent()
          && disk.exists(kept.path().get())) {
        waiting.add(kept);
      }
    }
    return waiting.stream().max(Comparator.comparingInt(Kept::number));
  }

  /**
   * Moves the directory of this name aside, if there is one, with the partition's checkpoint. The
   * caller stores the checkpoints.
   *
   * @param shelf {@link #STRAY} or {@link #REPAIR}
   * @return where it is now
   */
  public synchronized Path setAside(
      String shelf, PartitionId id, TopicPartition name, Reason reason, boolean isTorn)
      throws IOException {
    Path holder = createHolder(shelf, id, reason, checkpoints.of(id), isTorn);
    partitions.moveOut(id, name, holder.resolve(name.toString()));
    checkpoints.forget(id);
    add(shelf, read(holder).orElseThrow());
    return holder;
  }

  /** Creates a directory for segments that are cut off a log. */
  public synchronized Path createForCut(
      String shelf,
      PartitionId id,
      TopicPartition name,
      Reason reason,
      PartitionCheckpoint checkpoint)
      throws IOException {

    Path holder = createHolder(shelf, id, reason, Optional.of(checkpoint), false);
    Path path = holder.resolve(name.toString());
    try {
      partitions.createAt(id, path);
      add(shelf, read(holder).orElseThrow());
    } catch (TransientDiskException e) {
      disk.delete(holder); // Or each attempt would leave one.
      throw e;
    }
    return path;
  }

  /**
   * Deletes the unfinished copies in such a directory, and one in {@code stray/} that has nothing
   * else. Returns whether segments have reached it.
   */
  public synchronized boolean abandonCut(PartitionId id, Path path) throws IOException {
    for (String name : disk.list(path)) {
      if (name.endsWith(AtomicFile.TEMPORARY_SUFFIX)) {
        disk.delete(path.resolve(name));
      }
    }
    boolean hasSegments = sizeOfSegments(path) > 0;
    for (Kept kept : strays.getOrDefault(id, List.of())) {
      if (!hasSegments && path.startsWith(kept.holder())) {
        deleteStray(kept);
      }
    }
    return hasSegments;
  }

  private Path createHolder(
      String shelf,
      PartitionId id,
      Reason reason,
      Optional<PartitionCheckpoint> checkpoint,
      boolean isTorn)
      throws IOException {
    Path unfinished = root.resolve(shelf + PartitionDirectories.CREATING);
    disk.delete(unfinished);
    disk.createDirectories(unfinished);
    AtomicFile.replace(
        disk,
        unfinished.resolve(CheckpointFile.NAME),
        CheckpointFile.encode(
            checkpoint.map(known -> Map.of(id, known)).orElse(Map.of()),
            new CheckpointFile.State(isTorn, false)));
    Path holder = nextHolder(shelf, id, reason);
    AtomicFile.move(disk, unfinished, holder);
    return holder;
  }

  /** Moves a complete directory with its checkpoint into {@code stray/}, under this name. */
  synchronized void addStray(Path complete, String name) throws IOException {
    createShelf(STRAY);
    Path holder = root.resolve(STRAY).resolve(name);
    AtomicFile.move(disk, complete, holder);
    add(STRAY, read(holder).orElseThrow());
  }

  private void createShelf(String shelf) throws IOException {
    if (!disk.exists(root.resolve(shelf))) {
      Path unfinished = root.resolve("empty" + PartitionDirectories.CREATING);
      disk.createDirectories(unfinished);
      AtomicFile.move(disk, unfinished, root.resolve(shelf));
    }
  }

  private Path nextHolder(String shelf, PartitionId id, Reason reason) throws IOException {
    createShelf(shelf);
    int number =
        Stream.concat(strays.getOrDefault(id, List.of()).stream(), repairsOf(id).stream())
            .mapToInt(Kept::number)
            .max()
            .orElse(0);
    Path holder;
    do {
      String name = id + "." + ++number + "." + reason.name().toLowerCase(Locale.ROOT);
      holder = root.resolve(shelf).resolve(name);
    } while (disk.exists(holder));
    return holder;
  }

  /** Moves a {@link #waiting} directory back, with its checkpoint; its name must be free. */
  public synchronized void restore(Kept kept, TopicPartition name) throws IOException {
    kept.checkpoint().ifPresent(known -> checkpoints.put(kept.id(), known));
    checkpoints.store();
    partitions.moveIn(kept.id(), name, kept.path().orElseThrow());
    deleteStray(kept);
  }

  /** Deletes what is left of a directory in {@code stray/}. */
  public synchronized void deleteStray(Kept kept) throws IOException {
    strays.computeIfPresent(
        kept.id(), (id, all) -> all.stream().filter(other -> !other.equals(kept)).toList());
    disk.delete(kept.holder());
  }

  /** Deletes a directory in {@code repair/}. Not synced: if it reappears, its repair ends again. */
  public void deleteRepair(Kept kept) throws IOException {
    if (kept.path().isPresent()) {
      partitions.deleteFiles(kept.path().get());
    }
    disk.delete(kept.holder());
    repairs.computeIfPresent(
        kept.id(),
        (id, all) -> {
          List<Kept> rest = all.stream().filter(other -> !other.equals(kept)).toList();
          return rest.isEmpty() ? null : rest;
        });
  }

  /** Ends a repair by moving the former files to {@code stray/}. */
  public synchronized void strayRepairs(PartitionId id, Reason reason) throws IOException {
    for (Kept kept : repairsOf(id)) {
      if (kept.path().isPresent() && disk.exists(kept.holder())) {
        Path holder = nextHolder(STRAY, id, reason);
        AtomicFile.move(disk, kept.holder(), holder);
        add(STRAY, read(holder).orElseThrow());
        LOGGER.warn(
            "keeping an earlier copy of a replica, which may have more records: {}", holder);
      } else {
        disk.delete(kept.holder());
      }
    }
    repairs.remove(id);
  }
}
