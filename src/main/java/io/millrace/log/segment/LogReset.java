package io.millrace.log.segment;

import io.millrace.model.Removal.Cut;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The reset of a log to another start offset: durably deletes all records, for a follower whose
 * records are all older than its leader's log. The state of idempotent producers is replaced.
 *
 * <p>The new log start offset was checkpointed before: after a crash, {@link LogOpening} finds a
 * log that ends before its start offset, or none, and has the same result.
 *
 * <p>Threading: runs on a pool thread while the owner thread does not use the log, under the
 * monitor of {@link PendingSync}. Blocking.
 */
final class LogReset {
  private final LogState state;
  private final long offset;
  private final ByteBuffer producers;

  /**
   * @param producers their snapshot at the offset; without bytes for none
   */
  LogReset(LogState state, long offset, ByteBuffer producers) {
    this.producers = producers;
    this.state = state;
    this.offset = offset;
  }

  void run(Cut reason) throws IOException {
    SegmentList segments = state.segments();
    Segment last = segments.active();
    long windowBase = last.windowBase() + last.sizeBytes();
    // Written before the new segment, for whose first record the old epochs would be too old.
    CheckedFile.replace(
        state.disk(), state.directory().resolve(EpochTable.FILE_NAME), EpochTable.EMPTY.toFile());
    // Deleted before the segments, whose deletion also makes this durable: otherwise the snapshots
    // could reappear after a power loss, with producers of deleted records.
    PartitionFiles files = PartitionFiles.list(state.disk(), state.directory());
    for (long snapshot : files.snapshots()) {
      state.disk().delete(SegmentFiles.producers(state.directory(), snapshot));
    }
    state.disk().delete(state.directory().resolve(CompactionCheckpoint.FILE_NAME));
    state.erasures().truncateTo(offset);
    state.aborted().truncateTo(0); // The files are deleted with their segments.
    // Deletes from the oldest segment on, each durably, so that after a crash the rest still has
    // the same end.
    Departure all = Departure.ofAll(state.disk(), reason, segments, state.epochs().latest());
    if (all.sizeBytes() > 0) {
      state.request().exit().dispose(all);
    }
    new SegmentDeletion(state.disk(), state.directory(), segments.all()).run();
    Segment first = new Segment(state.disk(), state.directory(), offset, windowBase, 0, offset);
    first.writer();
    // Makes the first segment's name durable before a later one's: a later segment found alone
    // after
    // a power loss would pass for the whole log.
    state.disk().syncDirectory(state.directory());
    segments.reset(first);
    state.window().truncateTo(0, windowBase);
    state.setEpochs(EpochTable.EMPTY);
    state.setProducers(storeProducers());
    state.setCompacted(CompactionCheckpoint.NONE);
    state.pending().wasReset(offset);
  }

  /** Without its producers a log only cannot tell their resent batches, so damage is no failure. */
  private ProducerState storeProducers() throws IOException {
    ProducerState known = new ProducerState(state.limits());
    if (!producers.hasRemaining()) {
      return known;
    }
    try {
      known =
          ProducerSnapshot.decode(
              producers.duplicate(), offset, state.limits(), state.time().monotonicNanos());
    } catch (IOException e) {
      SegmentLogger.LOG.warn(
          "{}: starting without producers, whose snapshot is corrupt: {}",
          state.request().partition(),
          e.getMessage());
      return known;
    }
    CheckedFile.replace(state.disk(), SegmentFiles.producers(state.directory(), offset), producers);
    state.disk().syncDirectory(state.directory());
    return known;
  }
}
