package io.millrace.log.segment;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names of the files in a partition's directory. */
public final class SegmentFiles {
  public static final String LOG_SUFFIX = ".log";
  public static final String OFFSET_INDEX_SUFFIX = ".index";
  public static final String TIME_INDEX_SUFFIX = ".timeindex";
  public static final String PRODUCERS_SUFFIX = ".producers";

  /** The suffix of a segment's aborted transactions. */
  public static final String ABORTED_SUFFIX = ".txnindex";

  /** The suffix of a file that compaction is still writing. */
  static final String CLEANED_SUFFIX = ".cleaned";

  /** The suffix of a file that is about to replace others. */
  static final String SWAP_SUFFIX = ".swap";

  private static final int DIGITS = 20;

  private SegmentFiles() {}

  public static Path log(Path directory, long baseOffset) {
    return named(directory, baseOffset, LOG_SUFFIX);
  }

  public static Path offsetIndex(Path directory, long baseOffset) {
    return named(directory, baseOffset, OFFSET_INDEX_SUFFIX);
  }

  public static Path timeIndex(Path directory, long baseOffset) {
    return named(directory, baseOffset, TIME_INDEX_SUFFIX);
  }

  public static Path producers(Path directory, long offset) {
    return named(directory, offset, PRODUCERS_SUFFIX);
  }

  public static Path abortedIndex(Path directory, long baseOffset) {
    return named(directory, baseOffset, ABORTED_SUFFIX);
  }

  /** The name of a file while compaction writes it. */
  static Path cleaned(Path file) {
    return file.resolveSibling(file.getFileName() + CLEANED_SUFFIX);
  }

  /** The name of an index until its segment has replaced others. */
  static Path swap(Path file) {
    return file.resolveSibling(file.getFileName() + SWAP_SUFFIX);
  }

  /** The name of a compacted log until it has replaced all segments from base to next. */
  static Path swapLog(Path directory, long baseOffset, long nextOffset) {
    return directory.resolve(
        digits(baseOffset) + "-" + digits(nextOffset) + LOG_SUFFIX + SWAP_SUFFIX);
  }

  /** The two offsets in the name of {@link #swapLog}; null for any other name. */
  public static long @Nullable [] swapRange(String name) {
    if (name.length() <= DIGITS || name.charAt(DIGITS) != '-') {
      return null;
    }
    OptionalLong base = offsetIn(name.substring(0, DIGITS), "");
    OptionalLong next = offsetIn(name.substring(DIGITS + 1), LOG_SUFFIX + SWAP_SUFFIX);
    return base.isPresent() && next.isPresent()
        ? new long[] {base.getAsLong(), next.getAsLong()}
        : null;
  }

  /**
   * The names of the files that are appended to, and may have bytes that were not synced at this
   * recovery point. The segment that ends there is among them, since its indexes are synced later.
   */
  public static List<String> growingFrom(List<String> names, long recoveryPoint) {
    long first =
        names.stream()
            .flatMapToLong(name -> offsetIn(name, LOG_SUFFIX).stream())
            .filter(base -> base < recoveryPoint)
            .max()
            .orElse(0);
    return names.stream()
        .filter(
            name ->
                Stream.of(LOG_SUFFIX, OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, ABORTED_SUFFIX)
                    .anyMatch(suffix -> offsetIn(name, suffix).orElse(-1) >= first))
        .toList();
  }

  private static String digits(long offset) {
    String digits = Long.toString(offset);
    return "0".repeat(DIGITS - digits.length()) + digits;
  }

  private static Path named(Path directory, long offset, String suffix) {
    return directory.resolve(digits(offset) + suffix);
  }

  /** The offset in a name of 20 digits and this suffix; empty for any other name. */
  public static OptionalLong offsetIn(String name, String suffix) {
    if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix)) {
      return OptionalLong.empty();
    }
    for (int i = 0; i < DIGITS; i++) {
      if (name.charAt(i) < '0' || name.charAt(i) > '9') {
        return OptionalLong.empty();
      }
    }
    try {
      return OptionalLong.of(Long.parseLong(name.substring(0, DIGITS)));
    } catch (NumberFormatException e) {
      return OptionalLong.empty(); // 20 digits can be more than a long.
    }
  }
}
