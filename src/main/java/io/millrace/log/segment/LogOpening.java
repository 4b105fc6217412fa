package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.model.Removal.Cut;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The opening of a log from its files. After a clean stop that takes a directory listing and some
 * small reads; otherwise {@link LogRecovery} checks all data that is not known to be durable.
 * Blocking.
 */
final class LogOpening {
  /** The state of a log after opening. */
  record Opened(
      SegmentList segments,
      EpochTable epochs,
      ProducerState producers,
      AbortedIndex aborted,
      Optional<LogDamage> damage,
      Optional<LogRecovered> recovered) {}

  private static final int MAX_EPOCH_FILE_BYTES = 16 << 20;

  private final OpenRequest request;
  private final Disk disk;
  private final Path directory;

  private LogOpening(OpenRequest request) {
    this.request = request;
    this.disk = request.disk();
    this.directory = request.directory();
  }

  /**
   * @throws IOException if the directory is another topic's, of another format, or cannot be read
   *     or written
   */
  static Opened open(OpenRequest request) throws IOException {
    LogOpening opening = new LogOpening(request);
    Opened opened = opening.open();
    ProducerReplay.readTimestamps(opened.producers(), opened.segments(), opened.epochs());
    boolean endsBeforeItsStart =
        opened.damage().isEmpty()
            && opened.segments().active().nextOffset() < request.logStartOffset();
    return endsBeforeItsStart ? opening.reset(opened) : opened;
  }

  /**
   * Restarts an empty log at its log start offset, if the log ends before that. Either the power
   * loss left only records that had been deleted (DeleteRecords), or a follower was about to reset
   * its log to that offset. The new log has no leader epochs.
   */
  private Opened reset(Opened opened) throws IOException {
    SegmentLogger.LOG.warn(
        "{}: resetting the log to its start offset {}, since it ends before that, at {}",
        directory,
        request.logStartOffset(),
        opened.segments().active().nextOffset());
    CheckedFile.replace(disk, directory.resolve(EpochTable.FILE_NAME), EpochTable.EMPTY.toFile());
    opened.aborted().truncateTo(0);
    opened.producers().forgetTransactions(); // Their markers were among the lost records.
    // Deletes from the oldest segment on, each durably, so that after a crash the rest still has
    // the same end.
    request
        .exit()
        .dispose(
            Departure.ofAll(disk, Cut.LEFT_BEHIND, opened.segments(), opened.epochs().latest()));
    new SegmentDeletion(disk, directory, opened.segments().all()).run();
    long start = request.logStartOffset();
    Segment first = new Segment(disk, directory, start, 0, 0, start);
    first.writer();
    first.closeWriter();
    CheckedFile.replace(
        disk,
        SegmentFiles.producers(directory, start),
        ProducerSnapshot.encode(opened.producers(), start));
    disk.syncDirectory(directory);
    return new Opened(
        new SegmentList(List.of(first)),
        EpochTable.EMPTY,
        opened.producers(),
        opened.aborted(),
        opened.damage(),
        opened.recovered());
  }

  private Opened open() throws IOException {
    disk.createDirectories(directory);
    PartitionFiles files = PartitionFiles.list(disk, directory);
    if (SegmentSwap.recover(disk, directory, files.names())) {
      files = PartitionFiles.list(disk, directory);
    }
    if (PartitionMeta.claim(disk, directory, files.names(), request.topicId())) {
      disk.syncDirectory(directory); // Makes partition.meta durable before any segment.
    }
    files.deleteLeftovers(disk, directory);
    if (files.logs().isEmpty()) {
      return create();
    }
    List<Segment> segments = files.segments(disk, directory);
    Optional<EpochTable> epochs = readEpochs(disk, directory, files, segments);
    AbortedIndex aborted = AbortedIndex.load(disk, directory, files);
    if (request.lastStop() == LastStop.CLEAN
        && epochs.isPresent()
        && aborted.damagedFrom().isEmpty()
        && endsWhole(segments, epochs.get())) {
      for (Segment segment : segments) {
        rebuildMissingIndexes(files, segment);
      }
      SegmentList list = new SegmentList(segments);
      try {
        ProducerState producers =
            new ProducerReplay(request, aborted).stateAtEnd(files.snapshots(), list, epochs.get());
        return new Opened(
            list, epochs.get(), producers, aborted, Optional.empty(), Optional.empty());
      } catch (DamagedSegmentException e) {
        ProducerState none = new ProducerState(request.limits());
        return new Opened(
            list, epochs.get(), none, aborted, Optional.of(e.damage()), Optional.empty());
      }
    }
    if (epochs.isPresent() && isOutdated(epochs.get(), segments)) {
      SegmentLogger.LOG.warn(
          "ignoring {}: it is older than the log", directory.resolve(EpochTable.FILE_NAME));
      epochs = Optional.empty();
    }
    return new LogRecovery(request, files, segments, aborted).recover(epochs);
  }

  /**
   * Whether the last synced batches have later epochs than the table. It takes two, since one may
   * itself be damaged: the CRC does not cover its epoch.
   */
  private boolean isOutdated(EpochTable epochs, List<Segment> segments) throws IOException {
    long lastSynced = request.recoveryPoint() - 1;
    List<Segment> synced =
        segments.stream().filter(segment -> segment.baseOffset() <= lastSynced).toList();
    int later = 0;
    for (Segment segment : synced.subList(Math.max(0, synced.size() - 2), synced.size())) {
      BatchPosition first = new BatchPosition(segment.baseOffset(), 0);
      BatchPosition last = entryAtOrBelow(segment, lastSynced, first);
      BatchPosition before = entryAtOrBelow(segment, last.offset() - 1, first);
      DiskFile file = segment.log().acquire();
      try {
        BatchScanner scanner =
            BatchScanner.headersOnly(file, before.position(), segment.sizeBytes(), before.offset());
        while (scanner.expectedOffset() <= lastSynced && scanner.next() == Step.BATCH) {
          if (BatchHeader.leaderEpoch(scanner.header(), 0) > epochs.latest()) {
            later++;
          }
        }
      } finally {
        segment.log().release();
      }
    }
    return later > 1;
  }

  private static BatchPosition entryAtOrBelow(Segment segment, long offset, BatchPosition otherwise)
      throws IOException {
    return offset <= segment.baseOffset()
        ? otherwise
        : segment
            .offsets()
            .floorOffset(offset)
            .filter(entry -> entry.position() > 0 && entry.position() < segment.sizeBytes())
            .orElse(otherwise);
  }

  /**
   * Creates an empty log. The name of its segment is made durable before a second one exists, which
   * could otherwise survive it.
   */
  private Opened create() throws IOException {
    long base = Math.max(0, Math.max(request.recoveryPoint(), request.logStartOffset()));
    Segment first = new Segment(disk, directory, base, 0, 0, base);
    first.writer();
    first.closeWriter();
    disk.syncDirectory(directory);
    long start = Math.max(0, request.logStartOffset());
    Optional<LogDamage> damage =
        request.recoveryPoint() > start
            ? Optional.of(
                new LogDamage(
                    String.format(
                        "all segments of partition %s are missing; records up to offset %s had been"
                            + " written",
                        request.partition(), request.recoveryPoint()),
                    start))
            : Optional.empty();
    return new Opened(
        new SegmentList(List.of(first)),
        EpochTable.EMPTY,
        new ProducerState(request.limits()),
        new AbortedIndex(disk, directory),
        damage,
        Optional.empty());
  }

  /** Reads the epoch table; empty if it is missing or invalid. */
  static Optional<EpochTable> readEpochs(
      Disk disk, Path directory, PartitionFiles files, List<Segment> segments)
      throws TransientDiskException {
    if (!files.names().contains(EpochTable.FILE_NAME)) {
      boolean neverAppended = segments.size() == 1 && segments.get(0).sizeBytes() == 0;
      return neverAppended ? Optional.of(EpochTable.EMPTY) : Optional.empty();
    }
    Path path = directory.resolve(EpochTable.FILE_NAME);
    try {
      return Optional.of(EpochTable.parse(CheckedFile.read(disk, path, MAX_EPOCH_FILE_BYTES)));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      SegmentLogger.LOG.warn("ignoring {}: {}", path, e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Determines the end of the last segment, starting at its last index entry.
   *
   * @return false if the file does not end with a whole batch of a known epoch, or not at the
   *     recovery point: then the log was not closed cleanly, whatever the marker says
   */
  private boolean endsWhole(List<Segment> segments, EpochTable epochs) throws IOException {
    Segment last = segments.get(segments.size() - 1);
    long end = last.baseOffset();
    if (last.sizeBytes() > 0) {
      BatchPosition place =
          last.offsets()
              .floorOffset(Long.MAX_VALUE)
              .filter(entry -> entry.position() > 0 && entry.position() < last.sizeBytes())
              .orElse(new BatchPosition(last.baseOffset(), 0));
      DiskFile file = last.log().acquire();
      try {
        BatchScanner scanner =
            BatchScanner.headersOnly(file, place.position(), last.sizeBytes(), place.offset())
                .withEpochs(epochs);
        Step step = scanner.next();
        while (step == Step.BATCH) {
          step = scanner.next();
        }
        if (step == Step.DAMAGE) {
          return false;
        }
        end = scanner.expectedOffset();
      } finally {
        last.log().release();
      }
    }
    last.endsAt(last.sizeBytes(), end);
    return end >= request.logStartOffset()
        && (request.recoveryPoint() == OpenRequest.UNKNOWN_OFFSET
            || request.recoveryPoint() == end);
  }

  private void rebuildMissingIndexes(PartitionFiles files, Segment segment) throws IOException {
    int interval = LogConfig.of(request.topicSettings()).indexIntervalBytes();
    if (segment.sizeBytes() > interval && !files.hasIndexes(segment)) {
      SegmentLogger.LOG.info("rebuilding the missing indexes of {}", segment);
      IndexRebuild.rebuild(segment, interval);
    }
  }
}
