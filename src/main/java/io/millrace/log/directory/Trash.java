package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.FileInUseException;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.model.PartitionId;
import io.millrace.model.RemovalListener;
import io.millrace.model.RemovalListener.Eviction;
import io.millrace.model.RemovalListener.Fate;
import io.millrace.model.RemovalListener.Records;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.LogSettings;
import io.millrace.model.system.SpareSpace;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that a node's logs have given up, kept for a while in the space that they had.
 *
 * <pre>
 * trash/&lt;topicId&gt;-&lt;partition&gt;.&lt;number&gt;.&lt;reason&gt;/
 *     removal                      a {@link TrashNote}
 *     checkpoints                  the partition's entry as it was, for an export
 *     &lt;topic&gt;-&lt;partition&gt;/         its directory, or the segments that were removed
 * </pre>
 *
 * <p>After each removal and each {@link #maintain}, unless a topic is {@link #hold held}, and
 * without the entries that are {@link #pin pinned}:
 *
 * <pre>
 *   logs + trash &lt;= peak of the logs + max(peak / 10, extraBytes)
 *   entries &lt;= maxEntries
 *   free space &gt;= minFreePercent of the volume, or the trash is empty
 * </pre>
 *
 * <p>Evictions are not synced: what a power loss brings back is evicted again. A purge is.
 *
 * <p>Threading: safe from any thread. The synchronized methods block. Any write may wait for their
 * lock in {@link #release}, so they take no lock that is held during a write.
 */
public final class Trash implements SpareSpace {
  /** Its name in the data directory. */
  public static final String NAME = "trash";

  private static final Logger LOG = LoggerFactory.getLogger(Trash.class);
  private static final Pattern ENTRY =
      Pattern.compile("[A-Za-z0-9_-]{22}-[0-9]+\\.([0-9]{1,18})\\.[a-z-]+");
  private static final long ALL = Long.MAX_VALUE;

  private record Rules(TrashLimits limits, TimeSource time, LogSizes sizes) {}

  private final Disk disk;
  private final Path root;
  private final Path shelf;
  private final TopicDelays delays;
  private final TrashPin pinned;
  private final NavigableMap<Long, TrashFolder> folders = new ConcurrentSkipListMap<>();
  private final List<RemovalListener> listeners = new CopyOnWriteArrayList<>();
  private final Set<TrashFolder> undeletable = new HashSet<>();
  private final Map<Object, TopicId> holds = new ConcurrentHashMap<>();

  /** The entries without a readable note or without records, which the first upkeep deletes. */
  private final Queue<Path> leftovers = new ConcurrentLinkedQueue<>();

  private volatile @Nullable Rules rules;
  private long lastNumber;
  private long lastNumberAtShortage;
  private boolean isFailing;

  /** Reads the entries. It deletes none, since the start may yet be refused. */
  Trash(Disk disk, Path root) throws IOException {
    this.disk = disk;
    this.root = root;
    this.shelf = root.resolve(NAME);
    this.delays = new TopicDelays(disk, shelf);
    for (String name : disk.list(shelf)) {
      Matcher entry = ENTRY.matcher(name);
      if (entry.matches()) {
        read(shelf.resolve(name), Long.parseLong(entry.group(1)));
      }
    }
    this.pinned = new TrashPin(disk, shelf, lastNumber);
    lastNumber = Math.max(lastNumber, pinned.lastNumber());
  }

  private void read(Path holder, long number) throws IOException {
    // An entry that was copied here from another node may have a number that is taken.
    long unique = folders.containsKey(number) ? lastNumber + 1 : number;
    lastNumber = Math.max(lastNumber, unique);
    try {
      TrashFolder folder = TrashFolder.read(disk, holder, unique);
      if (!folder.isEmpty()) {
        folders.put(unique, folder);
        return;
      }
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("discarding {}, which is incomplete or corrupt: {}", holder, e.toString());
    }
    leftovers.add(holder);
  }

  /** Returns whether any was deleted. One that cannot be is left to the next start. */
  private boolean deleteLeftovers() {
    boolean hasDeleted = false;
    for (Path holder = leftovers.poll(); holder != null; holder = leftovers.poll()) {
      try {
        disk.delete(holder);
        hasDeleted = true;
      } catch (IOException e) {
        LOG.warn("cannot delete {} from the trash: {}", holder, e.toString());
      }
    }
    return hasDeleted;
  }

  /**
   * Sets the limits, before any log is opened. Until then it takes nothing, and nothing expires.
   */
  public synchronized void configure(TrashLimits limits, TimeSource time) {
    LogSizes sizes = new LogSizes(limits.keepMs());
    folders.values().forEach(folder -> sizes.note(folder.note().peak(), time.wallClockMs()));
    rules = new Rules(limits, time, sizes);
  }

  public void listen(RemovalListener listener) {
    listeners.add(listener);
  }

  /** Tells the listeners of a removal, wherever its records went. */
  public void report(Records records, Fate fate) {
    listeners.forEach(listener -> listener.onRemoved(records, fate));
  }

  /** The entries, oldest first. */
  public List<TrashEntry> entries() {
    return folders.values().stream().map(TrashFolder::entry).toList();
  }

  /** The entries, with the segments that are just leaving their log. */
  public synchronized List<TrashEntry> settledEntries() {
    return entries();
  }

  /**
   * Exempts a topic's entries from the limits until this is closed, but not from a full disk or a
   * purge.
   */
  public synchronized Closeable hold(TopicId topic) {
    Object hold = new Object();
    holds.put(hold, topic);
    return () -> holds.remove(hold);
  }

  /** Durably lets the present entries stay until they expire, are purged, or the disk is full. */
  public synchronized void pin() throws IOException {
    pinned.add(folders.values());
  }

  private boolean isHeld(TrashFolder folder) {
    return holds.containsValue(folder.note().origin().id().topicId());
  }

  /** The size of the segments in all entries. */
  public long sizeBytes() {
    return folders.values().stream().mapToLong(folder -> folder.entry().sizeBytes()).sum();
  }

  /** The longest time for which records of this origin stay after their removal. */
  public long keepMs(Origin origin) {
    return Math.min(keepMs(), delays.of(origin));
  }

  public long keepMs() {
    Rules known = rules;
    return known == null ? 0 : known.limits().keepMs();
  }

  /** The reason why records that are removed now would be evicted at once; else empty. */
  public String whyKeepsNothing() {
    Rules known = rules;
    if (known == null || known.limits().keepMs() <= 0) {
      return "log.trash.ms is 0";
    }
    return known.limits().lackingBytes(disk.space(root), known.sizes().totalBytes()) > 0
        ? "less than %s %% of the disk is free (%s)"
            .formatted(known.limits().minFreePercent(), LogSettings.LOG_TRASH_MIN_FREE_PERCENT)
        : "";
  }

  /** Notes the present settings of a topic that has a replica here. */
  public void onTopic(TopicId id, TrashEntry.Topic topic) {
    delays.set(id, topic);
  }

  /** Whether a log counts with a size above 0. */
  public boolean hasLogSize(PartitionId id) {
    Rules known = rules;
    return known != null && known.sizes().of(id) > 0;
  }

  /** Notes the present size of a log; 0 if it is gone. */
  public void onLogSize(PartitionId id, long sizeBytes) {
    Rules known = rules;
    if (known != null) {
      known.sizes().set(id, sizeBytes, known.time().wallClockMs());
    }
  }

  /**
   * Takes the pieces that leave a log, as far as it can; the caller deletes the others.
   *
   * @return whether it has taken any
   * @throws IOException if the log's own directory cannot be synced
   */
  public synchronized boolean keep(Origin origin, List<Piece> pieces) throws IOException {
    long copied = pieces.stream().filter(Piece::isTail).mapToLong(Piece::sizeBytes).sum();
    TrashFolder folder = begin(origin, copied);
    if (folder == null) {
      return false;
    }
    try {
      boolean goesOn = attempt(origin, () -> create(folder, true));
      for (Piece piece : pieces) {
        goesOn = goesOn && move(origin, piece.file(), () -> folder.take(piece));
      }
    } finally {
      finish(folder);
    }
    return !folder.isEmpty();
  }

  /**
   * Takes the directory of a closed log if it can; otherwise the caller deletes it.
   *
   * @param segmentSizes by their base offsets
   * @throws IOException if the directory's former parent cannot be synced
   */
  public synchronized boolean keep(Origin origin, Path directory, Map<Long, Long> segmentSizes)
      throws IOException {
    // The files behind a link are on a volume whose space the trash does not watch.
    TrashFolder folder = disk.isLink(directory) ? null : begin(origin, 0);
    if (folder == null) {
      return false;
    }
    try {
      return attempt(origin, () -> create(folder, false))
          && move(origin, directory, () -> folder.take(directory, segmentSizes));
    } finally {
      finish(folder);
    }
  }

  private @Nullable TrashFolder begin(Origin origin, long copiedBytes) {
    Rules known = rules;
    if (known == null || keepMs(origin) <= 0) {
      return null;
    }
    Disk.Space space = disk.space(root);
    if (space.usableBytes() <= copiedBytes) {
      return null;
    }
    long nowMs = known.time().wallClockMs();
    long number = ++lastNumber;
    return new TrashFolder(
        disk,
        shelf.resolve(origin.id() + "." + number + "." + origin.reason().label()),
        number,
        new TrashNote(origin, nowMs, known.sizes().of(origin.id()), known.sizes().peak(nowMs)));
  }

  private void create(TrashFolder folder, boolean takesPieces) throws IOException {
    createShelf();
    folder.create(takesPieces);
  }

  private void createShelf() throws IOException {
    if (!disk.exists(shelf)) {
      AtomicFile.createDirectory(disk, shelf);
    }
  }

  /** A move that fails after its rename has failed to sync, which the log must not try again. */
  private boolean move(Origin origin, Path source, SpareSpace.Write step) throws IOException {
    try {
      step.run();
      return true;
    } catch (FileInUseException e) {
      throw e; // The records wait in place, so that their deletion can still be undone.
    } catch (IOException e) {
      if (!(e instanceof NoSuchFileException) && !disk.exists(source)) {
        throw e;
      }
      onFailed(origin, e);
      return false;
    }
  }

  /** Runs a step of keeping, whose failure never stops a removal. */
  private boolean attempt(Origin origin, SpareSpace.Write step) {
    try {
      step.run();
      return true;
    } catch (IOException e) {
      onFailed(origin, e);
      return false;
    }
  }

  /** Logs the first failure of a series. */
  private void onFailed(Origin origin, IOException e) {
    if (!isFailing) {
      LOG.warn(
          "cannot keep removed records in the trash, deleting them: topic={} partition={} cause={}",
          origin.name().topic(),
          origin.name().partition(),
          e.toString());
    }
    isFailing = true;
  }

  private void finish(TrashFolder folder) {
    if (folder.isEmpty()) {
      attempt(folder.note().origin(), () -> folder.delete(ALL));
    } else {
      isFailing = false;
      folders.put(folder.entry().number(), folder);
    }
  }

  /** Durably puts a synced file in the place of an entry's segment, unless that was evicted. */
  synchronized void replaceSegment(long number, long baseOffset, Path file, long sizeBytes)
      throws IOException {
    TrashFolder folder = folders.get(number);
    if (folder != null) {
      folder.replace(baseOffset, file, sizeBytes);
    }
  }

  /** Whether {@link #maintain} may have something to do. */
  public boolean needsMaintenance() {
    return rules != null && (!folders.isEmpty() || !leftovers.isEmpty() || delays.isChanged());
  }

  /**
   * Evicts what has expired or exceeds a limit; to be called every second.
   *
   * @param replicas returns the partitions of the node
   */
  public synchronized void maintain(Supplier<Stream<PartitionId>> replicas) throws IOException {
    long nowMs = Objects.requireNonNull(rules).time().wallClockMs();
    for (TrashFolder folder : folders.values()) {
      if (folder.entry().number() <= lastNumberAtShortage) {
        evict(folder, ALL, Eviction.DISK_FULL);
      } else if (folder.ageMs(nowMs) >= keepMs(folder.note().origin()) && !isHeld(folder)) {
        evict(folder, ALL, Eviction.EXPIRED);
      }
    }
    deleteLeftovers();
    enforceLimits();
    if (delays.isChanged()) {
      createShelf();
      delays.store(
          () -> Stream.concat(replicas.get(), entries().stream().map(kept -> kept.origin().id())));
    }
    for (TrashFolder folder : folders.values()) {
      folder.updateCheckpoint();
    }
  }

  /** Evicts what exceeds the limits of size and number; to be called after it has taken records. */
  public synchronized void enforceLimits() {
    Rules known = Objects.requireNonNull(rules);
    TrashLimits limits = known.limits();
    LogSizes sizes = known.sizes();
    long maxBytes =
        limits.maxBytes(sizes.totalBytes(), sizes.peak(known.time().wallClockMs()).bytes());
    // Measured first, since a file system may free the space of deleted files later.
    long lackingBytes = limits.lackingBytes(disk.space(root), sizes.totalBytes());
    long freed = evict(sizeBytes() - pinned.sizeBytes(folders.values()) - maxBytes, Eviction.SIZE);
    if (lackingBytes > freed) {
      evict(lackingBytes - freed, Eviction.LOW_SPACE);
    }
    int surplus = folders.tailMap(pinned.lastNumber(), false).size() - limits.maxEntries();
    if (surplus > 0) {
      inOrderOfEviction().stream().limit(surplus).forEach(each -> evict(each, ALL, Eviction.COUNT));
    }
  }

  /**
   * Evicts one segment, so that the write waits no longer than it must. The next {@link #maintain}
   * evicts all others: under a quota, the free space of the volume tells nothing.
   */
  @Override
  public synchronized boolean release() {
    if (!folders.isEmpty() && folders.firstKey() > lastNumberAtShortage) {
      LOG.warn("the disk is full, emptying the trash: bytes={}", sizeBytes());
    }
    lastNumberAtShortage = lastNumber;
    for (TrashFolder folder : folders.values()) {
      if (evict(folder, 1, Eviction.DISK_FULL) > 0) {
        return true;
      }
    }
    return deleteLeftovers();
  }

  /**
   * Deletes entries durably.
   *
   * @return the entries as they were
   * @throws IOException if one of them is left; the others are deleted
   */
  public synchronized List<TrashEntry> purge(Predicate<TrashEntry> isWanted) throws IOException {
    List<TrashFolder> wanted =
        folders.values().stream().filter(folder -> isWanted.test(folder.entry())).toList();
    List<TrashEntry> purged = wanted.stream().map(TrashFolder::entry).toList();
    wanted.forEach(folder -> evict(folder, ALL, Eviction.PURGED));
    deleteLeftovers();
    if (disk.exists(shelf)) {
      disk.syncDirectory(shelf);
    }
    for (TrashFolder folder : wanted) {
      if (!folder.isEmpty()) {
        throw new IOException("cannot delete " + folder.entry().path() + "; see the node's log");
      }
    }
    return purged;
  }

  private long evict(long bytes, Eviction cause) {
    long freed = 0;
    if (bytes > 0) {
      for (Iterator<TrashFolder> next = inOrderOfEviction().iterator();
          freed < bytes && next.hasNext(); ) {
        freed += evict(next.next(), bytes - freed, cause);
      }
    }
    return freed;
  }

  /**
   * The entries, first those whose partition has since written the most in proportion to their
   * size. So steady retention gives up its own entries, and a sudden loss stays.
   */
  private List<TrashFolder> inOrderOfEviction() {
    LogSizes sizes = Objects.requireNonNull(rules).sizes();
    Map<PartitionId, Long> laterBytes = new HashMap<>();
    Map<TrashFolder, Double> regrowth = new HashMap<>();
    for (TrashFolder folder : folders.descendingMap().values()) {
      PartitionId id = folder.note().origin().id();
      long later = laterBytes.computeIfAbsent(id, sizes::of);
      long size = folder.entry().sizeBytes();
      regrowth.put(folder, Math.max(0.0, later - (double) folder.note().remainingBytes()) / size);
      laterBytes.put(id, later + size);
    }
    return folders.values().stream()
        .filter(folder -> !isHeld(folder) && !pinned.covers(folder))
        .sorted(Comparator.comparingDouble(folder -> -regrowth.getOrDefault(folder, 0.0)))
        .toList();
  }

  /**
   * Returns the bytes that were freed. An entry that cannot be deleted stays, and is tried again.
   */
  private long evict(TrashFolder folder, long bytes, Eviction cause) {
    TrashEntry before = folder.entry();
    try {
      folder.delete(bytes);
    } catch (IOException e) {
      if (undeletable.add(folder)) {
        LOG.warn("cannot delete {} from the trash, retrying: {}", before.path(), e.toString());
      }
    }
    if (folder.isEmpty()) {
      folders.remove(before.number());
      undeletable.remove(folder);
    }
    TrashEntry after = folder.entry();
    long freed = before.sizeBytes() - after.sizeBytes();
    if (freed > 0) {
      Origin origin = before.origin();
      Records records =
          new Records(
              origin.id(),
              origin.name(),
              origin.reason(),
              before.fromOffset(),
              after.fromOffset(),
              freed);
      listeners.forEach(listener -> listener.onEvicted(records, cause));
    }
    return freed;
  }
}
