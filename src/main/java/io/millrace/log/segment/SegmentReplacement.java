package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The replacement of segment files by those of a compacted segment. The old files stay open during
 * it, so that readers of the old segments never open a new file under an old name.
 *
 * <p>Threading: made on the log's owner thread, run once on a pool thread.
 */
public final class SegmentReplacement implements LogTask<SegmentReplacement.Replaced> {
  private final Disk disk;
  private final List<Segment> replaced;
  private final SegmentWriter writer;

  SegmentReplacement(Disk disk, List<Segment> replaced, SegmentWriter writer) {
    this.disk = disk;
    this.replaced = replaced;
    this.writer = writer;
  }

  /**
   * Thrown when the replacement was interrupted between the old and the new files; opening the log
   * again completes it.
   */
  public static final class InterruptedSwapException extends IOException {
    private static final long serialVersionUID = 1L;

    InterruptedSwapException(IOException cause) {
      super("replacing segments by a compacted one failed: " + cause.getMessage(), cause);
    }
  }

  /**
   * @throws InterruptedSwapException if the log must not be used any more; after any other
   *     exception it is unchanged
   */
  @Override
  public Replaced run() throws IOException {
    writer.finish();
    keepTimeOfAppend();
    List<SegmentFile> held = new ArrayList<>();
    try {
      for (Segment segment : replaced) {
        segment.log().acquire();
        held.add(segment.log());
      }
      held.forEach(SegmentFile::markSwapping);
      swap();
    } catch (IOException e) {
      held.forEach(SegmentFile::release);
      throw e;
    }
    return new Replaced(disk, replaced, writer, held);
  }

  /** A segment's file has the time of its last append, by which retention and message ids go. */
  private void keepTimeOfAppend() {
    Path file = SegmentFiles.cleaned(SegmentFiles.log(writer.directory(), writer.baseOffset()));
    try {
      long appendedMs = 0;
      for (Segment segment : replaced) {
        appendedMs = Math.max(appendedMs, disk.lastModifiedMs(segment.log().path()));
      }
      disk.setLastModifiedMs(file, appendedMs);
    } catch (IOException e) {
      // Some network file systems refuse it, which must not end compaction and erasure.
      SegmentLogger.LOG.warn(
          "{}: cannot set its time, so its records may expire late: {}", file, e.toString());
    }
  }

  private void swap() throws IOException {
    Path directory = writer.directory();
    try {
      SegmentSwap.run(disk, directory, writer.baseOffset(), writer.nextOffset());
    } catch (IOException e) {
      throw new InterruptedSwapException(e);
    }
  }

  /** The result: the new files are in place, but the log still uses the old segments. */
  public static final class Replaced {
    private final Disk disk;
    private final List<Segment> old;
    private final SegmentWriter writer;
    private final List<SegmentFile> held;

    private Replaced(Disk disk, List<Segment> old, SegmentWriter writer, List<SegmentFile> held) {
      this.disk = disk;
      this.old = old;
      this.writer = writer;
      this.held = held;
    }

    /** Called on the owner thread. */
    LogTask<?> install(LogState state) {
      Segment first = old.get(0);
      Segment next =
          new Segment(
              disk,
              writer.directory(),
              writer.baseOffset(),
              first.windowBase(),
              writer.sizeBytes(),
              writer.nextOffset());
      state.segments().replace(old, next);
      SegmentView view = SegmentView.of(next, state.epochs(), state.aborted().transactions());
      old.forEach(segment -> segment.log().markReplaced(view));
      return () -> {
        for (Segment segment : old) {
          segment.closeWriter();
        }
        held.forEach(SegmentFile::release);
        return old.size();
      };
    }
  }
}
