package io.millrace.log.segment;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * A segment as it was at one moment, for a task that reads some of its batches. Such a task checks
 * {@link #isCurrent} before it uses what it has read.
 *
 * <p>Threading: any thread.
 */
public final class SegmentSnapshot {
  private final SegmentView view;
  private final Version version;
  private final BooleanSupplier isLogUnchanged;

  /**
   * The identity of a segment's bytes in this process. Appends do not change it.
   *
   * @param file another object once compaction has rewritten the segment
   */
  public record Version(Object file, int truncations) {}

  SegmentSnapshot(SegmentView view, int truncations, BooleanSupplier isLogUnchanged) {
    this.view = view;
    this.version = new Version(view.log(), truncations);
    this.isLogUnchanged = isLogUnchanged;
  }

  public long baseOffset() {
    return view.baseOffset();
  }

  public long nextOffset() {
    return view.nextOffset();
  }

  public int sizeBytes() {
    return view.sizeBytes();
  }

  public Version version() {
    return version;
  }

  /** False once the segment is deleted or replaced, or its log is truncated or closed. */
  public boolean isCurrent() {
    return isLogUnchanged.getAsBoolean() && !view.log().isDeleted();
  }

  /** Opens it for reading; a thread has one open at a time. */
  public SegmentBatches open() throws IOException {
    return new SegmentBatches(view);
  }
}
