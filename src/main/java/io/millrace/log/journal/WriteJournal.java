package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.BLOCK_HEADER_BYTES;
import static io.millrace.log.journal.JournalFormat.ENTRY_HEADER_BYTES;
import static io.millrace.log.journal.JournalFormat.MAX_BLOCK_BYTES;
import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Journal;
import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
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
 * The {@link Journal} of a data directory. Its files are created when it is first needed. One
 * generation is filled while the one before is released:
 *
 * <pre>
 *   created -> filled -> sealed -> its segments synced -> void, and its file used again
 * </pre>
 *
 * <p>Invariant: a segment is not cut, replaced, moved or deleted while entries for it count. {@link
 * JournaledDisk} sees to that. If the journal cannot be written, segments are synced instead.
 *
 * <p>Threading: safe from any thread. Locks are taken in the order {@code releasing}, {@code
 * writing}, {@code this}. Tails are added during an fsync, so shards share the next one.
 */
public final class WriteJournal implements Journal, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(WriteJournal.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * A generation is released before it is full once it has this size and age, since the journal's
   * own fsyncs wait behind a large write-back of segments.
   */
  private static final int EARLY_RELEASE_BYTES = 8 << 20;

  private static final long EARLY_RELEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The fsync of a segment has a fixed cost, so each must also have this age or this size. */
  private static final long NANOS_PER_SEGMENT = TimeUnit.MILLISECONDS.toNanos(8);

  private static final long BYTES_PER_SEGMENT = 128 << 10;

  private final Disk disk;
  private final Path directory;
  private final JournalMark mark;
  private final LongConsumer onFirstGeneration;
  private final TimeSource time;
  private final JournalSize size;
  private final ParallelSyncs syncs;
  private final Object releasing = new Object();
  private final Object writing = new Object();
  private final AtomicBoolean isMaintained = new AtomicBoolean();

  /** The generations whose entries count, oldest first; at most two. */
  private final List<Generation> live = new CopyOnWriteArrayList<>();

  /** By the number of the file. */
  private final List<VoidEntries> voided = List.of(new VoidEntries(), new VoidEntries());

  private volatile boolean isStopped;
  private volatile long retryAtNanos;
  private volatile long releasedNanos;
  private long nextNumber;
  private int releasedBytes;
  private boolean lacksSpace;
  private volatile boolean isMarked;
  private @Nullable JournalState stored;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private @Nullable Block open;

  /** The entries that one write and one fsync store. */
  private static final class Block {
    private final Generation generation;
    private boolean hasNewPartition;
    private volatile boolean isDurable;

    Block(Generation generation) {
      this.generation = generation;
    }
  }

  /**
   * @param maxBytes of both files together
   * @param firstNumber a secret random number, so that no record in a reused file passes for a
   *     block
   * @param onFirstGeneration gets each number before which all are durably void; must not block
   * @param syncThreads the threads for the fsyncs of segments
   */
  public WriteJournal(
      Disk disk,
      Path directory,
      JournalMark mark,
      int maxBytes,
      long firstNumber,
      LongConsumer onFirstGeneration,
      TimeSource time,
      Executor syncThreads) {
    this.disk = disk;
    this.directory = directory;
    this.mark = mark;
    this.size = JournalSize.ofBoth(maxBytes);
    this.syncs = new ParallelSyncs(syncThreads);
    this.nextNumber = firstNumber;
    this.onFirstGeneration = onFirstGeneration;
    this.time = time;
    this.retryAtNanos = time.monotonicNanos();
    this.releasedNanos = retryAtNanos;
  }

  @Override
  public long roomBytes() {
    long room = 0;
    for (Generation generation : live) {
      room += generation.roomBytes();
    }
    return isStopped ? 0 : room;
  }

  private @Nullable Generation current() {
    for (Generation generation : live) {
      if (!generation.isSealed() && !isStopped) {
        return generation;
      }
    }
    return null;
  }

  @Override
  public Commit begin() {
    Set<Block> blocks = new LinkedHashSet<>();
    return new Commit() {
      private @Nullable UnsyncedSegments refused;

      @Override
      public TailSink sinkFor(PartitionId partition) {
        return tail -> {
          if (!take(partition, tail, blocks)) {
            refused = refused == null ? new UnsyncedSegments(disk, syncs) : refused;
            refused.add(partition, tail);
          }
          return true;
        };
      }

      @Override
      public void sync() throws IOException {
        for (Block block : blocks) {
          write(block);
          if (!block.isDurable) {
            block.generation.syncSegments();
          }
        }
        if (refused != null) {
          refused.sync(visitor -> {}); // A log closes no file during its flush, except to cut it.
        }
      }
    };
  }

  private boolean take(PartitionId id, Tail tail, Set<Block> blocks) throws IOException {
    int entryBytes = ENTRY_HEADER_BYTES + tail.sizeBytes();
    while (true) {
      Block full;
      synchronized (this) {
        Generation generation = current();
        if (generation == null || BLOCK_HEADER_BYTES + entryBytes > buffer.capacity()) {
          return false;
        }
        if (open != null && (open.generation != generation || entryBytes > buffer.remaining())) {
          full = open;
        } else if (buffer.position() + entryBytes <= generation.roomBytes()) {
          add(generation, id, tail, blocks);
          return true;
        } else {
          generation.seal();
          continue;
        }
      }
      write(full);
    }
  }

  private void add(Generation generation, PartitionId id, Tail tail, Set<Block> blocks)
      throws IOException {
    int partitions = generation.partitions().size();
    generation.add(buffer, id, tail);
    Block block = open == null ? new Block(generation) : open;
    open = block;
    block.hasNewPartition |= generation.partitions().size() > partitions;
    blocks.add(block);
  }

  /** Writes and syncs a block, unless another thread has. If that fails, it is not durable. */
  private void write(Block block) {
    if (block.isDurable) {
      return;
    }
    synchronized (writing) {
      try {
        Set<PartitionId> partitions;
        synchronized (this) {
          if (open != block) {
            return;
          }
          partitions = block.hasNewPartition ? livePartitions() : Set.of();
          try {
            block.generation.write(buffer);
          } finally {
            dropOpenBlock();
          }
        }
        block.generation.sync();
        if (stored == null || !stored.partitions().containsAll(partitions)) {
          storeLive();
        }
        block.isDurable = true;
      } catch (IOException e) {
        synchronized (this) {
          // A good block behind this one would make it look like damage.
          live.forEach(Generation::seal);
          dropOpenBlock();
        }
        pause(e);
      }
    }
  }

  private void dropOpenBlock() {
    open = null;
    buffer.clear().position(BLOCK_HEADER_BYTES);
  }

  private void pause(IOException cause) {
    retryAtNanos = time.monotonicNanos() + RETRY_NANOS;
    boolean isFinal = !(cause instanceof TransientDiskException);
    if (isFinal) {
      isStopped = true;
    }
    LOG.warn(
        "the write-ahead log cannot be used {}, so each partition is synced separately: {}",
        isFinal ? "until a restart" : "for now",
        cause.toString());
  }

  private synchronized Set<PartitionId> livePartitions() {
    Set<PartitionId> all = new LinkedHashSet<>();
    live.forEach(generation -> all.addAll(generation.partitions()));
    return all;
  }

  private void storeLive() throws IOException {
    store(live, stored == null ? Set.of() : stored.partitions());
  }

  /**
   * Durably lets these generations count; hold {@code writing}.
   *
   * @param expected further partitions to list, which spares a write when they come
   */
  private void store(List<Generation> generations, Set<PartitionId> expected) throws IOException {
    Set<PartitionId> partitions = livePartitions();
    partitions.addAll(expected);
    long first = generations.isEmpty() ? nextNumber : generations.get(0).number();
    JournalState next =
        new JournalState(first, generations.size(), JournalState.Stage.IN_USE, partitions);
    if (!next.equals(stored)) {
      stored = null;
      next.write(disk, directory);
      stored = next;
    }
  }

  @Override
  public Optional<LogTask<Boolean>> maintenance() {
    boolean isNeeded = live.size() < 2 || live.stream().anyMatch(this::isReleaseDue);
    return isNeeded
            && !isStopped
            && time.monotonicNanos() - retryAtNanos >= 0
            && isMaintained.compareAndSet(false, true)
        ? Optional.of(this::maintain)
        : Optional.empty();
  }

  private boolean isReleaseDue(Generation generation) {
    long ageNanos = time.monotonicNanos() - releasedNanos;
    int segments = generation.segmentCount();
    return generation.isNearlyFull()
        || (generation.position() >= EARLY_RELEASE_BYTES
            && ageNanos >= EARLY_RELEASE_NANOS
            && (ageNanos >= segments * NANOS_PER_SEGMENT
                || generation.position() >= segments * BYTES_PER_SEGMENT));
  }

  private boolean maintain() {
    synchronized (releasing) {
      try {
        if (!isStopped && !live.isEmpty() && isReleaseDue(live.get(0))) {
          releaseOldest();
        }
        addGenerations();
      } catch (IOException e) {
        pause(e);
      } finally {
        isMaintained.set(false);
      }
    }
    return roomBytes() > 0;
  }

  private void addGenerations() throws IOException {
    while (!isStopped && live.size() < 2) {
      if (!addGeneration()) {
        retryAtNanos = time.monotonicNanos() + RETRY_NANOS;
        return;
      }
    }
  }

  /** Returns false if the volume is nearly full, since records need its space more. */
  private boolean addGeneration() throws IOException {
    VoidEntries reused = voided.get((int) (nextNumber & 1));
    int fileBytes = size.next(releasedBytes, reused.end(), disk.space(directory).usableBytes());
    boolean hasSpace = fileBytes > 0;
    if (!hasSpace && !lacksSpace) {
      LOG.warn(
          "the disk is too full for the write-ahead log, so each partition is synced separately");
    }
    lacksSpace = !hasSpace;
    if (!hasSpace && !isMarked) {
      return false;
    } else if (!isMarked) {
      ReplayLimit.raise(disk, directory, nextNumber);
    }
    synchronized (writing) {
      storeLive();
    }
    if (!hasSpace) {
      disk.delete(JournalFormat.file(directory, nextNumber));
      if (live.isEmpty()) {
        JournalState.deleteEntries(disk, directory);
      }
      return false;
    }
    if (!isMarked) {
      mark.set(true);
      synchronized (this) {
        if (!buffer.isDirect()) {
          int blockBytes = Math.min(MAX_BLOCK_BYTES, size.maxFileBytes() - PAGE_BYTES);
          buffer = ByteBuffer.allocateDirect(blockBytes);
        }
        dropOpenBlock();
      }
      isMarked = true;
    }
    Generation next =
        Generation.create(disk, directory, nextNumber, fileBytes, reused.keptBytes(), syncs);
    reused.onReused(fileBytes);
    nextNumber++;
    synchronized (writing) {
      live.add(next);
      storeLive();
    }
    return true;
  }

  /** Syncs the segments of the oldest generation, and durably makes its entries void. */
  private void releaseOldest() throws IOException {
    Generation oldest = live.get(0);
    Block last;
    synchronized (this) {
      oldest.seal();
      last = open;
    }
    if (last != null) {
      write(last);
    }
    oldest.syncSegments();
    synchronized (writing) {
      try {
        store(live.subList(1, live.size()), Set.of());
      } catch (TransientDiskException e) {
        oldest.cutEntries();
      } catch (IOException e) {
        isStopped = true;
        throw e;
      }
      raiseLimit(oldest.number() + 1);
      onFirstGeneration.accept(oldest.number() + 1);
      live.remove(0);
    }
    releasedNanos = time.monotonicNanos();
    releasedBytes = oldest.position();
    voided.get((int) (oldest.number() & 1)).add(oldest.position(), releasedNanos);
    oldest.close();
  }

  /** A shortage must not stop the removals that end it; the next release tries again. */
  private void raiseLimit(long first) throws IOException {
    try {
      ReplayLimit.raise(disk, directory, first);
    } catch (TransientDiskException e) {
      LOG.warn("cannot write {}: {}", ReplayLimit.FILE, e.toString());
    } catch (IOException e) {
      isStopped = true;
      throw e;
    }
  }

  /** Whether {@link #eraseVoidEntries} has work. Does not block. */
  public boolean isErasureDue() {
    return voided.stream().anyMatch(entries -> entries.isDue(time.monotonicNanos()));
  }

  /** Erases the entries that have been void for a minute. */
  public void eraseVoidEntries() throws IOException {
    for (int number = 0; number < voided.size(); number++) {
      if (voided.get(number).isDue(time.monotonicNanos())) {
        erase(number);
      }
    }
  }

  private void erase(int number) throws IOException {
    synchronized (releasing) {
      if (voided.get(number).isLarge() && !isStopped && userOf(number).isPresent()) {
        cutOff(number);
        return;
      }
      Path path = JournalFormat.file(directory, number);
      Optional<Generation> user = userOf(number);
      if (disk.exists(path)) {
        try (DiskFile file = disk.open(path, true)) {
          voided
              .get(number)
              .erase(file, writing, () -> user.map(Generation::position).orElse(PAGE_BYTES));
        }
      }
      voided.get(number).forget();
    }
  }

  private Optional<Generation> userOf(int file) {
    return live.stream().filter(one -> (one.number() & 1) == file).findAny();
  }

  /** Shrinks a file that a burst has filled, by releasing generations until it begins again. */
  private void cutOff(int file) throws IOException {
    Generation user = userOf(file).orElseThrow();
    while (live.contains(user)) {
      releaseOldest();
      addGenerations();
    }
  }

  /** Makes all entries void for a segment from this position on, or for a partition's directory. */
  void release(Path path, long fromPosition) throws IOException {
    if (covers(path, fromPosition)) {
      synchronized (releasing) {
        while (covers(path, fromPosition)) {
          releaseOldest();
        }
      }
    }
  }

  /** Keeps the entries of a segment whose bytes may never reach the disk, for the next start. */
  void onSyncFailed(Path segment, IOException cause) {
    live.stream()
        .filter(generation -> generation.covers(segment, 0))
        .forEach(generation -> generation.onSyncFailed(cause));
  }

  private boolean covers(Path path, long fromPosition) {
    return live.stream().anyMatch(generation -> generation.covers(path, fromPosition));
  }

  /** Deletes the files, whose void entries may hold removed records. It goes on with new ones. */
  public void purge() throws IOException {
    synchronized (releasing) {
      while (!live.isEmpty()) {
        releaseOldest();
      }
      synchronized (writing) {
        isMarked = false;
        stored = null;
        if (JournalState.hasFiles(disk, directory)) {
          JournalState.remove(disk, directory, mark);
        }
        voided.forEach(VoidEntries::forget);
      }
    }
  }

  /** Gives its space to a write that has found the disk full; false if it has none to give. */
  public boolean releaseSpace() {
    if (!isMarked || isStopped) {
      return false;
    }
    retryAtNanos = time.monotonicNanos() + RETRY_NANOS;
    try {
      purge();
      return true;
    } catch (IOException e) {
      pause(e);
      return false;
    }
  }

  /** Syncs all segments, and deletes the journal. */
  public void remove() throws IOException {
    isStopped = true;
    synchronized (releasing) {
      for (Generation generation : live) {
        synchronized (this) {
          generation.seal();
        }
        generation.syncSegments();
      }
      synchronized (writing) {
        close();
        if (isMarked || JournalState.hasFiles(disk, directory)) {
          JournalState.remove(disk, directory, mark);
        }
        live.clear();
      }
    }
  }

  /** Closes the files, and leaves their entries to the next start. */
  @Override
  public void close() throws IOException {
    isStopped = true;
    synchronized (releasing) {
      voided.forEach(VoidEntries::forget);
      for (Generation generation : live) {
        generation.close();
      }
    }
  }
}
