package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.LogErasures;
import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import io.millrace.record.ErasureMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The pending erasures of a {@link SegmentedLog}, and their {@link ErasureCheckpoint}.
 *
 * <p>Invariants:
 *
 * <pre>
 *   a log with a marker has a checkpoint, whatever the topic's settings are
 *   the checkpoint's searched end <= the log's end
 *   every pending marker below unlistedFrom is listed
 * </pre>
 *
 * <p>A new replica can meet more markers than fit into memory. It lists the later ones once it has
 * applied the first.
 *
 * <p>Threading: safe from any thread. Its tasks run one at a time with the log's other maintenance.
 */
public final class ErasureState implements LogErasures {
  private static final long ALL_LISTED = Long.MAX_VALUE;
  private static final long MAX_LISTED_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 160;

  /** Opening the log searches at most about so many bytes. */
  private static final long SAVE_EVERY_BYTES = 64L << 20;

  private final Disk disk;
  private final Path directory;
  private final Object writing = new Object();
  private final List<Erasure> pending = new ArrayList<>();
  private volatile long lastPendingOffset = -1;
  private long pendingBytes;
  private volatile long lastMarkerOffset = -1;
  private long unlistedFrom = ALL_LISTED;
  private volatile boolean hasCheckpoint;
  private volatile long savedEnd;
  private long unsavedBytes;
  private ErasureFilter filter = ErasureFilter.NONE;
  private int filteredCount;
  private @Nullable UnreadBatch unread;
  private Runnable onMarker = () -> {};

  private ErasureState(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Reads the checkpoint, and searches the log from where it ends. Blocking. */
  static ErasureState open(OpenRequest request, LogOpening.Opened log) throws IOException {
    ErasureState state = new ErasureState(request.disk(), request.directory());
    ErasureCheckpoint saved = new ErasureCheckpoint(0, -1, List.of());
    boolean isIntact = false;
    try {
      saved = ErasureCheckpoint.read(request.disk(), request.directory());
      isIntact = true;
    } catch (TransientDiskException e) {
      throw e;
    } catch (NoSuchFileException e) {
      if (!request.topicSettings().get(TopicSettings.ERASURE_ENABLE)) {
        return state;
      }
    } catch (IOException e) {
      SegmentLogger.LOG.warn(
          "{}: searching the log for erasures, since their checkpoint is corrupt: {}",
          request.directory(),
          e.getMessage());
    }
    state.load(saved, isIntact, log);
    return state;
  }

  private synchronized void load(ErasureCheckpoint saved, boolean isIntact, LogOpening.Opened log)
      throws IOException {
    hasCheckpoint = isIntact;
    savedEnd = saved.searchedEnd();
    lastMarkerOffset = saved.lastMarkerOffset();
    saved.pending().forEach(this::list);
    long endOffset = log.segments().active().nextOffset();
    truncateTo(endOffset);
    List<SegmentView> segments =
        log.segments().all().stream().map(each -> SegmentView.of(each, log.epochs())).toList();
    MarkerSearch search = MarkerSearch.run(segments, savedEnd, MAX_LISTED_BYTES - pendingBytes);
    search.found().forEach(this::list);
    unlistedFrom = search.endOffset() < endOffset ? search.endOffset() : ALL_LISTED;
    unsavedBytes = search.searchedBytes();
  }

  static long sizeOf(Erasure erasure) {
    return (long) ENTRY_BYTES + erasure.keyBytes();
  }

  private void list(Erasure erasure) {
    pending.add(erasure);
    pendingBytes += sizeOf(erasure);
    lastPendingOffset = erasure.markerOffset();
    lastMarkerOffset = Math.max(lastMarkerOffset, erasure.markerOffset());
  }

  /** Called before a batch is written at the log's end. Blocks for the log's first marker. */
  void beforeAppend(ByteBuffer batch, long endOffset) throws IOException {
    if (!hasCheckpoint && ErasureMarker.isAt(batch, batch.position())) {
      write(checkpoint(endOffset), true);
    }
  }

  /** Called after the batch at this position was written. */
  void appended(ByteBuffer batch, int at, int sizeBytes) {
    if (hasCheckpoint) {
      note(batch, at, sizeBytes);
    }
  }

  private synchronized void note(ByteBuffer batch, int at, int sizeBytes) {
    unsavedBytes += sizeBytes;
    Erasure erasure = ErasureMarker.read(batch, at);
    if (erasure == null) {
      return;
    } else if (unlistedFrom == ALL_LISTED && pendingBytes < MAX_LISTED_BYTES) {
      list(erasure);
    } else {
      unlistedFrom = Math.min(unlistedFrom, erasure.markerOffset());
      lastMarkerOffset = erasure.markerOffset();
    }
    onMarker.run();
  }

  /** Sets the listener that is called on the log's owner thread for each appended marker. */
  public synchronized void whenMarked(Runnable listener) {
    onMarker = listener;
  }

  /** Durably forgets the markers from the log's new end on. Blocking. */
  void truncateTo(long endOffset) throws IOException {
    boolean isSavedBeyond;
    synchronized (this) {
      pending.removeIf(erasure -> erasure.markerOffset() >= endOffset);
      onRemoved();
      lastMarkerOffset = Math.min(lastMarkerOffset, endOffset - 1);
      unlistedFrom = unlistedFrom >= endOffset ? ALL_LISTED : unlistedFrom;
      isSavedBeyond = savedEnd > endOffset;
    }
    if (isSavedBeyond) {
      write(checkpoint(Math.min(endOffset, savedEnd)), false);
    }
  }

  /** Notes that this replica has durably applied the listed markers below an offset. */
  public synchronized void onErased(long endOffset) {
    pending.removeIf(erasure -> erasure.markerOffset() < endOffset);
    onRemoved();
    unsavedBytes = SAVE_EVERY_BYTES;
  }

  /** Notes a batch that may have erased records, and cannot be filtered. */
  public synchronized UnreadBatch onUnreadable(ByteBuffer batch, int at, StreamException failure) {
    UnreadBatch found =
        new UnreadBatch(
            BatchHeader.baseOffset(batch, at),
            BatchHeader.nextOffset(batch, at),
            failure.getMessage()
                + (BatchFault.of(failure) == BatchFault.TOO_LARGE
                    ? " (decompression.max.bytes)"
                    : ""));
    unread = found;
    return found;
  }

  /** The last such batch, while its markers are pending. */
  public synchronized Optional<UnreadBatch> unreadBatch() {
    return Optional.ofNullable(unread).filter(batch -> hasPendingAbove(batch.baseOffset()));
  }

  private void onRemoved() {
    unread = null;
    pendingBytes = pending.stream().mapToLong(ErasureState::sizeOf).sum();
    lastPendingOffset = pending.isEmpty() ? -1 : pending.get(pending.size() - 1).markerOffset();
    filter = ErasureFilter.NONE;
    filteredCount = 0;
  }

  /** Whether the log has or had a marker, or was prepared for one. */
  public synchronized boolean isInUse() {
    return hasCheckpoint || lastMarkerOffset >= 0;
  }

  /** Whether {@link SegmentedLog#maintainErasures} has work. */
  public synchronized boolean needsMaintenance() {
    return !hasCheckpoint || unsavedBytes >= SAVE_EVERY_BYTES || hasUnlistedOnly();
  }

  private boolean hasUnlistedOnly() {
    return pending.isEmpty() && unlistedFrom != ALL_LISTED;
  }

  /** The task that lists further markers, or else saves the checkpoint. */
  synchronized LogTask<?> maintenance(List<SegmentView> segments, long endOffset) {
    if (hasUnlistedOnly()) {
      long fromOffset = unlistedFrom;
      return () -> onSearched(MarkerSearch.run(segments, fromOffset, MAX_LISTED_BYTES), endOffset);
    }
    ErasureCheckpoint next = checkpoint(endOffset);
    boolean isFirst = !hasCheckpoint;
    long coveredBytes = unsavedBytes;
    return () -> {
      write(next, isFirst);
      synchronized (this) {
        unsavedBytes -= coveredBytes;
      }
      return next;
    };
  }

  private synchronized boolean onSearched(MarkerSearch search, long endOffset) {
    search.found().forEach(this::list);
    boolean hasAll = search.endOffset() >= endOffset && lastMarkerOffset < endOffset;
    unlistedFrom = hasAll ? ALL_LISTED : search.endOffset();
    return hasAll;
  }

  private synchronized ErasureCheckpoint checkpoint(long endOffset) {
    return new ErasureCheckpoint(
        Math.min(endOffset, unlistedFrom), lastMarkerOffset, List.copyOf(pending));
  }

  /**
   * @param isFirst whether an append and a task may both be writing the first checkpoint, of which
   *     one is enough
   */
  private void write(ErasureCheckpoint next, boolean isFirst) throws IOException {
    synchronized (writing) {
      if (!isFirst || !hasCheckpoint) {
        next.write(disk, directory);
        savedEnd = next.searchedEnd();
        hasCheckpoint = true;
      }
    }
  }

  @Override
  public synchronized List<Erasure> pending() {
    return List.copyOf(pending);
  }

  @Override
  public boolean hasPendingAbove(long offset) {
    return lastPendingOffset > offset;
  }

  @Override
  public synchronized ErasureFilter filter(long endOffset) {
    int count = pending.size();
    while (count > 0 && pending.get(count - 1).markerOffset() >= endOffset) {
      count--;
    }
    if (count != filteredCount) {
      filter = ErasureFilter.of(pending.subList(0, count));
      filteredCount = count;
    }
    return filter;
  }

  @Override
  public synchronized long pendingBytes() {
    return unlistedFrom == ALL_LISTED ? pendingBytes : MAX_LISTED_BYTES;
  }

  @Override
  public synchronized long erasedBelow(long highWatermark) {
    return Math.min(
        highWatermark, pending.isEmpty() ? unlistedFrom : pending.get(0).markerOffset());
  }

  @Override
  public long lastMarkerOffset() {
    return lastMarkerOffset;
  }
}
