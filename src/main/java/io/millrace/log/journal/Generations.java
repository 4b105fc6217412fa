package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.MAX_BLOCK_BYTES;
import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.journal.WalStatus.State;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the write-ahead log, which are created when it is first needed. The {@link
 * WalWriter} fills one {@link Generation} while the one before is released: its segments are
 * synced, its entries become void, and its file is used again.
 *
 * <p>Invariant: a segment is not cut, replaced, moved or deleted while entries for it count. {@link
 * JournaledDisk} sees to that.
 *
 * <p>Threading: safe from any thread. Methods that throw IOException block, hold this object's
 * monitor, and wait for the owner thread, which never calls them.
 */
public final class Generations implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(Generations.class);

  /**
   * A generation may be released before it is full once it has this size, since awaited fsyncs wait
   * behind a large write-back of segments.
   */
  private static final int EARLY_RELEASE_BYTES = 8 << 20;

  /** The fsync of a segment has a fixed cost, so each must have this size on average. */
  private static final long BYTES_PER_SEGMENT = 512 << 10;

  /** Or the generation has this age, and each segment the smaller size or an age of its own. */
  private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long OLD_BYTES_PER_SEGMENT = 128 << 10;
  private static final long OLD_NANOS_PER_SEGMENT = TimeUnit.MILLISECONDS.toNanos(8);

  private final Disk disk;
  private final Path directory;
  private final JournalMark mark;
  private final LongConsumer onFirstGeneration;
  private final TimeSource time;
  private final JournalSize size;
  private final WalThreads threads;
  private final WalStatus status;
  private final ListedPartitions listed = new ListedPartitions();
  private final AtomicBoolean hasUpkeepTask = new AtomicBoolean();

  /** The generations whose entries count, oldest first; at most two. */
  private final List<Generation> live = new CopyOnWriteArrayList<>();

  /** By the number of the file. */
  private final List<VoidEntries> voided = List.of(new VoidEntries(), new VoidEntries());

  private volatile long releasedNanos;
  private volatile boolean isMarked;
  private long nextNumber;
  private int releasedBytes;
  private @Nullable JournalState stored;

  /**
   * @param maxBytes of both files together
   * @param firstNumber a secret random number, so that no record in a reused file passes for a
   *     block
   * @param onFirstGeneration gets each number before which all are durably void; must not block
   */
  public Generations(
      Disk disk,
      Path directory,
      JournalMark mark,
      int maxBytes,
      long firstNumber,
      LongConsumer onFirstGeneration,
      TimeSource time,
      WalThreads threads) {
    this.disk = disk;
    this.directory = directory;
    this.mark = mark;
    this.size = JournalSize.ofBoth(maxBytes);
    this.threads = threads;
    this.nextNumber = firstNumber;
    this.onFirstGeneration = onFirstGeneration;
    this.time = time;
    this.status = new WalStatus(time);
    this.releasedNanos = time.monotonicNanos();
  }

  Executor owner() {
    return threads.owner();
  }

  WalStatus status() {
    return status;
  }

  /** Whether a partition may have entries. If not, the next upkeep lists it. */
  boolean lists(PartitionId id) {
    return status.allowsUpkeep() && listed.hasOrAsk(id);
  }

  int maxBlockBytes() {
    return Math.min(MAX_BLOCK_BYTES, size.maxFileBytes() - PAGE_BYTES);
  }

  long roomBytes() {
    long room = 0;
    for (Generation generation : live) {
      room += generation.roomBytes();
    }
    return status.state() == State.OPEN ? room : 0;
  }

  /**
   * The generation for the next block, or null; those before it are sealed. On the owner thread.
   */
  @Nullable Generation withRoomFor(int blockBytes) {
    if (status.state() != State.OPEN) {
      return null;
    }
    for (Generation generation : live) {
      if (generation.roomBytes() >= blockBytes) {
        return generation;
      } else if (generation.roomBytes() > 0) {
        generation.seal();
      }
    }
    return null;
  }

  /** Starts a task that lists partitions or makes room, if one is needed. */
  void maintainIfDue() {
    if (status.allowsUpkeep()
        && (status.state() == State.PAUSED || live.size() < 2 || listed.isAsked() || isReleaseDue())
        && hasUpkeepTask.compareAndSet(false, true)) {
      threads.upkeep().execute(this::maintain);
    }
  }

  private boolean isReleaseDue() {
    Iterator<Generation> oldestFirst = live.iterator();
    if (!oldestFirst.hasNext()) {
      return false;
    }
    Generation oldest = oldestFirst.next();
    long ageNanos = time.monotonicNanos() - releasedNanos;
    int segments = oldest.segmentCount();
    long worthBytes = segments * BYTES_PER_SEGMENT;
    if (ageNanos >= OLD_NANOS) {
      worthBytes =
          ageNanos >= segments * OLD_NANOS_PER_SEGMENT ? 0 : segments * OLD_BYTES_PER_SEGMENT;
    }
    return oldest.isNearlyFull() || oldest.position() >= Math.max(EARLY_RELEASE_BYTES, worthBytes);
  }

  private synchronized void maintain() {
    try {
      if (status.allowsUpkeep()) {
        if (isReleaseDue()) {
          releaseOldest();
        }
        refill();
      }
    } catch (IOException e) {
      status.onFailure(e);
    } finally {
      hasUpkeepTask.set(false);
    }
  }

  /** Brings the log to two generations, or deletes it if records need its space more. */
  private void refill() throws IOException {
    while (live.size() < 2) {
      VoidEntries reused = voided.get((int) (nextNumber & 1));
      int fileBytes = size.next(releasedBytes, reused.end(), disk.space(directory).usableBytes());
      if (fileBytes == 0) {
        status.pauseForSpace();
        purge();
        return;
      }
      if (!isMarked) {
        ReplayLimit.raise(disk, directory, nextNumber);
      }
      store(live);
      if (!isMarked) {
        mark.set(true);
        isMarked = true;
      }
      live.add(
          Generation.create(
              disk, directory, nextNumber, fileBytes, reused.keptBytes(), threads.syncs()));
      reused.onReused(fileBytes);
      nextNumber++;
    }
    store(live);
    status.moveTo(State.OPEN);
  }

  /** Durably lets these generations count, and opens them for the listed partitions. */
  private void store(List<Generation> generations) throws IOException {
    Set<PartitionId> partitions = listed.next();
    long first = generations.isEmpty() ? nextNumber : generations.getFirst().number();
    JournalState next =
        new JournalState(first, generations.size(), JournalState.Stage.IN_USE, partitions);
    if (!next.equals(stored)) {
      stored = null;
      next.write(disk, directory);
      stored = next;
    }
    listed.onStored(partitions, time.monotonicNanos());
    generations.forEach(Generation::open);
  }

  /** Syncs the segments of the oldest generation, and durably makes its entries void. */
  private void releaseOldest() throws IOException {
    Generation oldest = live.getFirst();
    sealAndSync(oldest);
    try {
      store(live.subList(1, live.size()));
    } catch (TransientDiskException e) {
      oldest.cutEntries();
    } catch (IOException e) {
      status.onFailure(e);
      throw e;
    }
    raiseLimit(oldest.number() + 1);
    onFirstGeneration.accept(oldest.number() + 1);
    live.removeFirst();
    releasedNanos = time.monotonicNanos();
    releasedBytes = oldest.position();
    voided.get((int) (oldest.number() & 1)).add(oldest.position(), releasedNanos);
    oldest.close();
  }

  private void sealAndSync(Generation generation) throws IOException {
    threads.betweenBlocks(
        () -> {
          generation.seal();
          listed.expire(live, time.monotonicNanos());
          return generation;
        });
    generation.syncSegments();
  }

  /** A shortage must not stop the removals that end it; the next release tries again. */
  private void raiseLimit(long first) throws IOException {
    try {
      ReplayLimit.raise(disk, directory, first);
    } catch (TransientDiskException e) {
      LOG.warn("cannot write {}: {}", ReplayLimit.FILE, e.toString());
    } catch (IOException e) {
      status.onFailure(e);
      throw e;
    }
  }

  /** Whether {@link #eraseVoidEntries} has work. */
  public boolean isErasureDue() {
    return voided.stream().anyMatch(entries -> entries.isDue(time.monotonicNanos()));
  }

  /** Erases the entries that have been void for a minute. */
  public void eraseVoidEntries() throws IOException {
    for (int file = 0; file < voided.size(); file++) {
      if (voided.get(file).isDue(time.monotonicNanos())) {
        erase(file);
      }
    }
  }

  private synchronized void erase(int number) throws IOException {
    VoidEntries entries = voided.get(number);
    Optional<Generation> user = live.stream().filter(one -> (one.number() & 1) == number).findAny();
    if (entries.isLarge() && status.state() != State.STOPPED && user.isPresent()) {
      // A file that a burst has filled shrinks when it begins again.
      while (live.contains(user.get())) {
        releaseOldest();
        refill();
      }
      return;
    }
    Path path = JournalFormat.file(directory, number);
    if (disk.exists(path)) {
      try (DiskFile file = disk.open(path, true)) {
        entries.erase(file, threads, () -> user.map(Generation::position).orElse(PAGE_BYTES));
      }
    }
    entries.forget();
  }

  /** Makes all entries void for a segment from this position on, or for a partition's directory. */
  void release(Path path, long fromPosition) throws IOException {
    if (covers(path, fromPosition)) {
      synchronized (this) {
        while (covers(path, fromPosition)) {
          releaseOldest();
        }
      }
    }
  }

  private boolean covers(Path path, long fromPosition) {
    return live.stream().anyMatch(generation -> generation.covers(path, fromPosition));
  }

  /** Deletes the files, whose void entries may hold removed records. It goes on with new ones. */
  public synchronized void purge() throws IOException {
    while (!live.isEmpty()) {
      releaseOldest();
    }
    deleteFiles();
  }

  private void deleteFiles() throws IOException {
    boolean wasMarked = isMarked;
    isMarked = false;
    stored = null;
    listed.clear();
    if (wasMarked || JournalState.hasFiles(disk, directory)) {
      JournalState.remove(disk, directory, mark);
    }
    voided.forEach(VoidEntries::forget);
  }

  /** Gives its space to a write that has found the disk full; false if it has none to give. */
  public boolean releaseSpace() {
    if (!isMarked || status.state() == State.STOPPED) {
      return false;
    }
    try {
      synchronized (this) {
        status.pauseForSpace();
        purge();
      }
      return true;
    } catch (IOException e) {
      status.onFailure(e);
      return false;
    }
  }

  /** Syncs all segments, and deletes the log. */
  public synchronized void remove() throws IOException {
    status.moveTo(State.STOPPED);
    for (Generation generation : live) {
      sealAndSync(generation);
    }
    close();
    deleteFiles();
    live.clear();
  }

  /** Closes the files, and leaves their entries to the next start. */
  @Override
  public synchronized void close() throws IOException {
    status.moveTo(State.STOPPED);
    voided.forEach(VoidEntries::forget);
    for (Generation generation : live) {
      generation.close();
    }
  }
}
