package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.FileInUseException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * The crash-safe replacement of segments by a compacted one. After any crash either all of the old
 * segments exist, or only the new one:
 *
 * <pre>
 *   B.{log,index,timeindex}.cleaned   being written; synced when complete
 *   B.{index,timeindex}.swap          complete; not committed yet
 *   B-E.log.swap                      committed: it replaces every segment that begins from B to E
 *   B.{index,timeindex}               in place, and files of other segments from B to E deleted
 *   B.log                             in place
 * </pre>
 *
 * <p>The directory is synced between any two of these steps. The last one can be repeated, so it is
 * synced with the next change. Opening a log completes a committed replacement and deletes any
 * other.
 *
 * <p>Threading: stateless. Blocking.
 */
final class SegmentSwap {
  /** The disk tries each call for a second, so this outlasts a backup of five minutes. */
  private static final int ATTEMPTS = 300;

  private SegmentSwap() {}

  /**
   * Commits a replacement and carries it out. A failure takes the log offline, so this waits for
   * other programs that have its files open.
   */
  static void run(Disk disk, Path directory, long base, long next) throws IOException {
    decide(disk, directory, base, next);
    for (int attempt = 1; ; attempt++) {
      try {
        finish(disk, directory, base, next);
        return;
      } catch (FileInUseException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Commits the replacement of all segments from base to next by the new one, which must be synced.
   */
  static void decide(Disk disk, Path directory, long base, long next) throws IOException {
    Path offsets = SegmentFiles.offsetIndex(directory, base);
    Path times = SegmentFiles.timeIndex(directory, base);
    disk.rename(SegmentFiles.cleaned(offsets), SegmentFiles.swap(offsets));
    disk.rename(SegmentFiles.cleaned(times), SegmentFiles.swap(times));
    disk.syncDirectory(directory);
    disk.rename(
        SegmentFiles.cleaned(SegmentFiles.log(directory, base)),
        SegmentFiles.swapLog(directory, base, next));
    disk.syncDirectory(directory);
  }

  /** Carries out a committed replacement; may be repeated after any interruption. */
  static void finish(Disk disk, Path directory, long base, long next) throws IOException {
    for (String name : disk.list(directory)) {
      if (isReplaced(name, base, next)) {
        disk.delete(directory.resolve(name));
      }
    }
    Path offsets = SegmentFiles.offsetIndex(directory, base);
    Path times = SegmentFiles.timeIndex(directory, base);
    renameIfThere(disk, SegmentFiles.swap(offsets), offsets);
    renameIfThere(disk, SegmentFiles.swap(times), times);
    disk.syncDirectory(directory);
    // Until this name is durable, opening the log repeats the step.
    disk.rename(SegmentFiles.swapLog(directory, base, next), SegmentFiles.log(directory, base));
  }

  private static boolean isReplaced(String name, long base, long next) {
    for (String suffix :
        List.of(
            SegmentFiles.LOG_SUFFIX,
            SegmentFiles.OFFSET_INDEX_SUFFIX,
            SegmentFiles.TIME_INDEX_SUFFIX,
            SegmentFiles.PRODUCERS_SUFFIX)) {
      OptionalLong offset = SegmentFiles.offsetIn(name, suffix);
      if (offset.isPresent()) {
        return offset.getAsLong() > base && offset.getAsLong() < next;
      }
    }
    return false;
  }

  private static void renameIfThere(Disk disk, Path from, Path to) throws IOException {
    if (disk.exists(from)) {
      disk.rename(from, to);
    }
  }

  /**
   * Before a log is opened: completes a committed replacement and deletes any other.
   *
   * @return whether files changed, so that the directory must be listed again
   */
  static boolean recover(Disk disk, Path directory, List<String> names) throws IOException {
    boolean changed = false;
    for (String name : names) {
      long[] range = SegmentFiles.swapRange(name);
      if (range != null) {
        SegmentLogger.LOG.info("{}: completing an interrupted compaction: {}", directory, name);
        finish(disk, directory, range[0], range[1]);
        changed = true;
      }
    }
    for (String name : changed ? disk.list(directory) : names) {
      if (name.endsWith(SegmentFiles.CLEANED_SUFFIX) || name.endsWith(SegmentFiles.SWAP_SUFFIX)) {
        disk.delete(directory.resolve(name));
        changed = true;
      }
    }
    return changed;
  }
}
