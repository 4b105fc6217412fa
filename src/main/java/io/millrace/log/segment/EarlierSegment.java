package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A segment that is added before the first of an open log.
 *
 * <pre>
 * write its files -> flush its leader epochs -> place the files -> install it
 * </pre>
 *
 * <p>The log start offset is lowered afterwards. A crash before that leaves a segment below the
 * start, as an interrupted deletion does.
 *
 * <p>Threading: the methods that throw IOException on one worker at a time; the others on the log's
 * owner thread.
 */
public final class EarlierSegment {
  private static final long SPARE_BYTES = 1L << 30;

  private final LogState state;
  private final CompactableLog log;
  private final long endOffset;
  private final int nextEpoch;
  private final int truncations;
  private final int indexIntervalBytes;
  private EpochTable epochs = EpochTable.EMPTY;
  private @Nullable SegmentWriter writer;

  EarlierSegment(LogState state, CompactableLog log) {
    this.state = state;
    this.log = log;
    this.endOffset = state.segments().first().baseOffset();
    this.nextEpoch = state.epochs().at(endOffset);
    this.truncations = state.truncations();
    this.indexIntervalBytes = state.config().indexIntervalBytes();
  }

  public long endOffset() {
    return endOffset;
  }

  /** The leader epoch at its end offset; -1 if the log knows none. */
  public int nextEpoch() {
    return nextEpoch;
  }

  private SegmentWriter writer() {
    return Objects.requireNonNull(writer, "the segment was not begun");
  }

  /** Creates its files, if the disk has room for so many bytes. */
  public void begin(long baseOffset, long neededBytes) throws IOException {
    Disk.Space space = state.disk().space(state.directory());
    long wanted = neededBytes + Math.min(SPARE_BYTES, space.totalBytes() / 20);
    if (wanted > space.usableBytes()) {
      throw new IOException(
          "it takes %s free bytes, and the disk has %s".formatted(wanted, space.usableBytes()));
    }
    writer = new SegmentWriter(state.disk(), state.directory(), baseOffset, indexIntervalBytes);
  }

  public void append(ByteBuffer batch) throws IOException {
    long base = BatchHeader.baseOffset(batch, 0);
    int epoch = BatchHeader.leaderEpoch(batch, 0);
    if (base != writer().nextOffset()
        || epoch < Math.max(0, epochs.latest())
        || (nextEpoch >= 0 && epoch > nextEpoch)) {
      throw new IOException(
          "the batch at offset %s with leader epoch %s does not fit the log"
              .formatted(base, epoch));
    }
    epochs = epochs.with(epoch, base);
    writer().append(batch, 0, batch.limit());
  }

  /** Makes its files durable. */
  public void finish() throws IOException {
    if (writer().nextOffset() != endOffset) {
      throw new IOException(
          "the batches end at offset %s, and the log begins at %s"
              .formatted(writer().nextOffset(), endOffset));
    }
    writer().finish();
  }

  /** Deletes the files, unless they are placed. */
  public void discard() throws IOException {
    if (writer != null) {
      writer.discard();
    }
  }

  /** Whether the log still begins where this segment ends. */
  public boolean fits() {
    return !log.isUnavailable()
        && state.truncations() == truncations
        && state.segments().first().baseOffset() == endOffset;
  }

  /** Gives its epochs to a log that it fits; returns whether a flush has stored them. */
  public boolean storeEpochs() {
    EpochTable all = epochs;
    for (StateFiles.EpochStart later : state.epochs().startingAt(endOffset).entries()) {
      all = all.with(later.leaderEpoch(), later.startOffset());
    }
    state.setEpochs(all);
    state.pending().requireEpochs();
    return state.pending().areEpochsStored();
  }

  /**
   * The maintenance task that places the files, once the epochs are stored. Run its result at once
   * on the owner thread. After a failure the log must be opened again.
   */
  public LogTask<Runnable> place() {
    SegmentWriter written = writer();
    log.pinSegments();
    return () -> {
      SegmentSwap.run(state.disk(), state.directory(), written.baseOffset(), endOffset);
      state.disk().syncDirectory(state.directory()); // A start would otherwise find it lost.
      return () -> install(written);
    };
  }

  private void install(SegmentWriter written) {
    log.unpinSegments();
    // Only the segments that this process appends to need their place in the hot window.
    long windowBase = state.segments().first().windowBase();
    state
        .segments()
        .addFirst(
            new Segment(
                state.disk(),
                state.directory(),
                written.baseOffset(),
                windowBase,
                written.sizeBytes(),
                endOffset));
  }
}
