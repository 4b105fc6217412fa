package io.millrace.log.inspect;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.directory.CheckpointFile;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.inspect.TransactionOutcomes.Outcome;
import io.millrace.log.segment.PartitionMeta;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import io.millrace.record.ErasureMarker;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The export of the committed records of a partition's directory, for {@code log export}. It needs
 * only the {@code .log} files, reads them twice, and goes on behind damage. Records that a marker
 * erases are left out, also if the replica has not been rewritten yet.
 *
 * <p>If the directory is still beside its {@code checkpoints}, records before the log start offset
 * are left out, and missing first or last segments are noticed. Records above the checkpointed high
 * watermark are exported: the checkpoint lags, so they may have been acknowledged.
 *
 * <p>Threading: one thread; blocking.
 */
public final class LogExport {
  /** The end of damage behind which nothing tells how far the log went. */
  public static final long UNKNOWN_END = Long.MAX_VALUE;

  static final String MISSING = "no segment has them";

  /** The receiver of an export, in the order of the offsets. */
  public interface Sink {
    /** The record at which the reader stands; valid only during the call. */
    void record(RecordReader record) throws IOException;

    /** Offsets that cannot be read; the end is exclusive, or {@link #UNKNOWN_END}. */
    void damage(long fromOffset, long endOffset, String cause);

    /** A fact that the operator needs and that is no damage. */
    void note(String text);
  }

  /**
   * The counts of an export.
   *
   * @param undecided records of transactions without a marker, whether exported or not
   * @param firstUndecidedOffset -1 if there are none
   * @param damagedRanges how often {@link Sink#damage} was called
   */
  public record Result(
      long exported, long aborted, long undecided, long firstUndecidedOffset, long damagedRanges) {}

  private final TransactionOutcomes outcomes;
  private final ErasureFilter erased;
  private final boolean withUndecided;
  private final long logStartOffset;
  private final Sink sink;
  private long exported;
  private long aborted;
  private long undecided;
  private long firstUndecidedOffset = -1;
  private long damagedRanges;

  /** The scan that learns what later batches say about earlier ones. */
  private static final class FirstScan implements LogSalvage.Visitor {
    final TransactionOutcomes outcomes = new TransactionOutcomes();
    final List<Erasure> erasures = new ArrayList<>();

    @Override
    public void batch(ByteBuffer batch, long fromOffset) {
      outcomes.batch(batch, fromOffset);
      Erasure erasure = ErasureMarker.read(batch, 0);
      if (erasure != null) {
        erasures.add(erasure);
      }
    }

    @Override
    public void gap(long fromOffset, long endOffset, String cause) {
      outcomes.gap(fromOffset, endOffset, cause);
    }
  }

  private LogExport(FirstScan first, boolean withUndecided, long logStartOffset, Sink sink) {
    this.outcomes = first.outcomes;
    this.erased = ErasureFilter.of(first.erasures);
    this.withUndecided = withUndecided;
    this.logStartOffset = logStartOffset;
    this.sink = sink;
  }

  /**
   * Exports a directory.
   *
   * @param partition its number, to find its checkpoint
   * @param withUndecided whether to export the records of transactions without a marker too
   * @throws IOException if it has no segments, they cannot be opened or change, or the sink throws
   */
  public static Result run(
      Disk disk, Path directory, int partition, boolean withUndecided, Sink sink)
      throws IOException {
    LogSalvage log = new LogSalvage(disk, directory);
    Optional<PartitionCheckpoint> found = checkpoint(disk, directory, partition, sink);
    PartitionCheckpoint stored = found.orElse(PartitionCheckpoint.NONE);
    FirstScan first = new FirstScan();
    long end = log.scan(knownEnd(stored), first);
    first.outcomes.rewind();
    PartitionCheckpoint known = stored.covering(log.startOffset(), end);
    if (!known.equals(stored)) {
      sink.note(
          "this log was about to start over at offset %s: the partition may have deleted its records"
              .formatted(stored.logStartOffset()));
    }
    LogExport export = new LogExport(first, withUndecided, known.logStartOffset(), sink);
    if (found.isPresent() && known.logStartOffset() < log.startOffset()) {
      export.damage(known.logStartOffset(), log.startOffset(), MISSING);
    }
    end = export.read(log, knownEnd(known));
    long committedEnd = Math.max(known.highWatermark(), known.logStartOffset());
    if (found.isPresent() && end > committedEnd) {
      sink.note(
          "offsets "
              + committedEnd
              + " to "
              + (end - 1)
              + " are above the last checkpointed high watermark: they are exported, but may"
              + " not have been acknowledged");
    }
    return new Result(
        export.exported,
        export.aborted,
        export.undecided,
        export.firstUndecidedOffset,
        export.damagedRanges);
  }

  private static long knownEnd(PartitionCheckpoint known) {
    return Math.max(known.recoveryPoint(), known.highWatermark());
  }

  private static Optional<PartitionCheckpoint> checkpoint(
      Disk disk, Path directory, int partition, Sink sink) {
    Path file = directory.resolveSibling(CheckpointFile.NAME);
    String reason;
    try {
      if (disk.exists(file)) {
        PartitionId id = new PartitionId(PartitionMeta.read(disk, directory), partition);
        PartitionCheckpoint found =
            CheckpointFile.decode(AtomicFile.read(disk, file, LogInspector.MAX_CHECKPOINT_BYTES))
                .get(id);
        if (found != null) {
          return Optional.of(found);
        }
      }
      reason = "there is none beside the folder";
    } catch (IOException e) {
      reason = String.valueOf(e.getMessage());
    }
    sink.note(
        "no checkpoint ("
            + reason
            + "): the first records may have been deleted, the last ones may not have been"
            + " acknowledged, and segments that are missing at either end are not noticed");
    return Optional.empty();
  }

  private long read(LogSalvage log, long knownEnd) throws IOException {
    return log.scan(
        knownEnd,
        new LogSalvage.Visitor() {
          @Override
          public void batch(ByteBuffer batch, long fromOffset) throws IOException {
            Outcome outcome = outcomes.next(batch);
            if (!BatchHeader.isControl(batch, 0)) {
              records(batch, Math.max(fromOffset, logStartOffset), outcome);
            }
          }

          @Override
          public void gap(long fromOffset, long endOffset, String cause) {
            outcomes.gap(fromOffset, endOffset, cause);
            damage(fromOffset, endOffset, cause);
          }
        });
  }

  private void records(ByteBuffer batch, long fromOffset, Outcome outcome) throws IOException {
    long unread = BatchHeader.baseOffset(batch, 0);
    try (RecordReader reader =
        RecordReader.of(withoutErased(batch), 0, BatchWalk.MAX_DECOMPRESSED_BYTES)) {
      while (reader.advance()) {
        if (reader.offset() >= fromOffset) {
          record(reader, outcome);
        }
        unread = reader.offset() + 1;
      }
    } catch (StreamException e) {
      BatchFault.requireSkippable(e);
      // The CRC is right, so a producer has sent them like this.
      damage(unread, BatchHeader.nextOffset(batch, 0), String.valueOf(e.getMessage()));
    }
  }

  private ByteBuffer withoutErased(ByteBuffer batch) {
    return Objects.requireNonNullElse(
        erased.apply(batch, 0, BatchWalk.MAX_DECOMPRESSED_BYTES), batch);
  }

  private void record(RecordReader record, Outcome outcome) throws IOException {
    if (outcome == Outcome.ABORTED) {
      aborted++;
      return;
    }
    if (outcome == Outcome.UNDECIDED && undecided++ == 0) {
      firstUndecidedOffset = record.offset();
    }
    if (outcome == Outcome.COMMITTED || withUndecided) {
      sink.record(record);
      exported++;
    }
  }

  private void damage(long fromOffset, long endOffset, String cause) {
    long from = Math.max(fromOffset, logStartOffset);
    if (from < endOffset) {
      damagedRanges++;
      sink.damage(from, endOffset, cause);
    }
  }
}
