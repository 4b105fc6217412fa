package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.OffsetSpan;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.PromotionMarker;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The making of a new, closed log from the segments of another, which may lie in several
 * directories. Every batch is checked and keeps its offsets. The copy ends before the first damaged
 * batch, because a gap could hide the outcome of a transaction. Transactions that are open at the
 * end are aborted.
 *
 * <p>Erasure markers behind the copied records are appended, and all markers are pending in the new
 * log. So it hides and removes erased records that the segments still have.
 *
 * <p>Producer ids get {@link #RESTORED_PRODUCER}. A running producer begins with sequence 0 in the
 * new topic, and its batches would otherwise be dropped as repetitions.
 *
 * <p>Threading: one thread, for one run. Blocking.
 */
public final class LogAssembly {
  /** A bit that no id has which the controller hands out. */
  private static final long RESTORED_PRODUCER = 1L << 62;

  /** The source of the segments. */
  public interface Sources {
    /** The directories with segments now; of two with the same base offset, the later counts. */
    List<Path> directories() throws IOException;
  }

  private final Disk disk;
  private final Sources sources;
  private final Path target;
  private final CopyOrder.Part part;
  private final BooleanSupplier isCancelled;
  private final NavigableMap<Long, Path> directoryByBase = new TreeMap<>();
  private final Map<Long, Short> openTransactions = new LinkedHashMap<>();
  private long end;
  private boolean hasErasures;
  private int epoch = EpochTable.NO_EPOCH;

  /**
   * @param target a directory without segments
   */
  public LogAssembly(
      Disk disk, Sources sources, Path target, CopyOrder.Part part, BooleanSupplier isCancelled) {
    this.disk = disk;
    this.sources = sources;
    this.target = target;
    this.part = part;
    this.isCancelled = isCancelled;
    this.end = part.span().start();
  }

  /**
   * Writes the log with its indexes; it is durable when this returns.
   *
   * @throws IOException also if segments have gone, or the copy is cancelled
   */
  public CopiedLog run(TopicId id, TopicName name, TimeSource time) throws IOException {
    PartitionMeta.claim(disk, target, List.of(), id);
    listSources();
    Optional<OffsetSpan> damaged = Optional.empty();
    while (end < part.span().end() && damaged.isEmpty()) {
      try {
        damaged = copySegment();
      } catch (NoSuchFileException e) {
        listSources(); // Retention has moved the segment from the log to the trash.
        damaged = copySegment();
      }
    }
    appendMarkers(time.wallClockMs());
    index(id, name, time);
    return new CopiedLog(part.partition(), epoch, openTransactions.size(), damaged);
  }

  /** The end of the new log, with the markers that were added. */
  public long endOffset() {
    return end;
  }

  private void listSources() throws IOException {
    directoryByBase.clear();
    for (Path directory : sources.directories()) {
      PartitionFiles.list(disk, directory)
          .logs()
          .forEach(base -> directoryByBase.put(base, directory));
    }
  }

  /** Copies the batches of the segment that has the next offset; returns its damaged offsets. */
  private Optional<OffsetSpan> copySegment() throws IOException {
    Map.Entry<Long, Path> segment = directoryByBase.floorEntry(end);
    if (segment == null) {
      throw gone();
    }
    Path path = SegmentFiles.log(segment.getValue(), segment.getKey());
    EpochTable epochs = epochsIn(segment.getValue());
    try (DiskFile file = disk.open(path, false)) {
      BatchScanner scanner = BatchScanner.checking(file, 0, file.size(), segment.getKey());
      Step step = scanner.next();
      while (step == Step.BATCH && scanner.expectedOffset() <= end) {
        step = scanner.next();
      }
      if (step == Step.END) {
        throw gone();
      }
      if (step == Step.BATCH && fits(scanner.header(), epochs) && copy(file, scanner, epochs)) {
        return Optional.empty();
      }
    }
    SegmentLogger.LOG.warn("cannot restore {} from offset {} on: it is corrupt", path, end);
    Long next = directoryByBase.higherKey(end);
    return Optional.of(new OffsetSpan(end, next == null ? part.span().end() : next));
  }

  private NoSuchFileException gone() {
    return new NoSuchFileException(
        "offset %d of partition %d has left the node".formatted(end, part.partition()));
  }

  private EpochTable epochsIn(Path directory) throws IOException {
    PartitionFiles files = PartitionFiles.list(disk, directory);
    return LogOpening.readEpochs(disk, directory, files, List.of()).orElse(EpochTable.EMPTY);
  }

  /** Whether a batch continues the copy. No CRC covers its epoch; a table may lack the newest. */
  private boolean fits(ByteBuffer header, EpochTable epochs) {
    long base = BatchHeader.baseOffset(header, 0);
    int found = BatchHeader.leaderEpoch(header, 0);
    int expected = epochs.at(base);
    return (base == end || end == part.span().start())
        && found >= Math.max(0, Math.max(epoch, expected))
        && found <= part.lastEpoch()
        && (found == expected || expected == epochs.latest() || expected < 0);
  }

  /** Copies from the scanner's batch on into a new segment; false if damage has ended that. */
  private boolean copy(DiskFile file, BatchScanner scanner, EpochTable epochs) throws IOException {
    Path path = SegmentFiles.log(target, BatchHeader.baseOffset(scanner.header(), 0));
    long first = scanner.position();
    long written = first;
    Step step;
    try (DiskFile copy = disk.open(path, true)) {
      do {
        end = scanner.expectedOffset();
        epoch = BatchHeader.leaderEpoch(scanner.header(), 0);
        long checked = scanner.endPosition();
        step = end < part.span().end() ? scanner.next() : Step.END;
        if (step == Step.BATCH && !fits(scanner.header(), epochs)) {
          step = Step.DAMAGE;
        }
        if (step != Step.BATCH || checked - written >= BatchScanner.MAX_STEP_BYTES) {
          copy.write(restored(file, written, checked), written - first);
          written = checked;
        }
      } while (step == Step.BATCH);
      copy.sync();
    }
    return step == Step.END;
  }

  /** The batches between two positions, as the new log has them. */
  private ByteBuffer restored(DiskFile file, long from, long toExclusive) throws IOException {
    if (isCancelled.getAsBoolean()) {
      throw new InterruptedIOException("the restore was given up");
    }
    ByteBuffer batches = ByteBuffer.allocate(Math.toIntExact(toExclusive - from));
    file.read(batches, from);
    batches.clear();
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      BatchHeader.requireValid(batches, at); // The new CRC must not cover up a bad second read.
      hasErasures |= ErasureMarker.isAt(batches, at);
      if (BatchHeader.producerId(batches, at) >= 0) {
        long producer = BatchHeader.producerId(batches, at) | RESTORED_PRODUCER;
        short producerEpoch = BatchHeader.producerEpoch(batches, at);
        BatchHeader.setProducer(
            batches, at, producer, producerEpoch, BatchHeader.baseSequence(batches, at));
        if (BatchHeader.isControl(batches, at)) {
          openTransactions.remove(producer);
        } else if (BatchHeader.isTransactional(batches, at)) {
          openTransactions.put(producer, producerEpoch);
        }
      }
    }
    return batches;
  }

  /** The markers get a segment of their own, so that opening the log has little to read. */
  private void appendMarkers(long nowMs) throws IOException {
    long copiedEnd = end;
    try (DiskFile last = disk.open(SegmentFiles.log(target, end), true)) {
      for (Map.Entry<Long, Short> open : openTransactions.entrySet()) {
        append(PromotionMarker.abort(open.getKey(), open.getValue(), nowMs), last);
      }
      if (copiedEnd > part.span().start()) {
        appendErasures(part.markers(), copiedEnd, last);
        for (long offset = copiedEnd; offset != StoredMarkers.END; ) {
          StoredMarkers own = ownMarkers(offset);
          appendErasures(own.batches(), copiedEnd, last);
          offset = own.nextOffset();
        }
      }
    }
  }

  private StoredMarkers ownMarkers(long fromOffset) throws IOException {
    try {
      return StoredMarkers.search(disk, sources.directories(), fromOffset);
    } catch (NoSuchFileException e) {
      // Retention has moved the segment from the log to the trash.
      return StoredMarkers.search(disk, sources.directories(), fromOffset);
    }
  }

  private void appendErasures(List<ByteBuffer> markers, long copiedEnd, DiskFile last)
      throws IOException {
    for (ByteBuffer marker : markers) {
      Erasure erasure = ErasureMarker.read(marker, 0);
      if (erasure != null && erasure.erasedOffset() < copiedEnd) {
        hasErasures = true;
        append(marker.duplicate(), last);
      }
    }
  }

  private void append(ByteBuffer marker, DiskFile last) throws IOException {
    BatchHeader.setBaseOffset(marker, marker.position(), end++);
    BatchHeader.setLeaderEpoch(marker, marker.position(), epoch);
    last.write(marker, last.size());
  }

  /**
   * A recovery reads the copy back, and derives epochs, indexes and aborted transactions. Closing
   * the log syncs its last segment and its directory.
   */
  private void index(TopicId id, TopicName name, TimeSource time) throws IOException {
    SegmentedLog log =
        SegmentedLog.open(
            new OpenRequest(
                disk,
                target,
                new TopicPartition(name, part.partition()),
                id,
                TopicSettings.of(Map.of(TopicSettings.ERASURE_ENABLE.name(), "" + hasErasures)),
                LogLimits.DEFAULTS,
                time,
                LastStop.PROCESS_DIED,
                end,
                part.span().start()));
    try {
      if (hasErasures) {
        log.maintainErasures().run();
      }
    } finally {
      log.close().run();
    }
    if (log.damage().isPresent()) {
      throw new IOException("the copy in " + target + " is corrupt: " + log.damage().get());
    }
  }
}
