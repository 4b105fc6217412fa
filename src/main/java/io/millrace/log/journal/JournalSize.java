package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

/**
 * The size of the journal's files, which follows the need, within a share of the free space.
 *
 * @param maxFileBytes the limit for each of the two files; it bounds the time of a replay
 */
record JournalSize(int maxFileBytes) {
  private static final int FIRST_FILE_BYTES = 8 << 20;

  /** A smaller file would be released after every few fsyncs. */
  private static final int LEAST_FILE_BYTES = 256 << 10;

  /** A generation must also take what arrives while the one before it is released. */
  private static final int HEADROOM = 4;

  /** A file takes at most this part of the free space, since records need it more. */
  private static final int SHARE_OF_FREE_SPACE = 16;

  /** The size for this setting of both files together. */
  static JournalSize ofBoth(int maxBytes) {
    return new JournalSize(Math.max(2 * PAGE_BYTES, (maxBytes / 2) & -PAGE_BYTES));
  }

  /**
   * The size of the next generation; 0 if the volume is too full for one.
   *
   * @param usedBytes the size that the last released generation has reached
   * @param heldBytes the space that its file has already
   */
  int next(int usedBytes, int heldBytes, long freeBytes) {
    long allowed =
        Math.min(maxFileBytes, freeBytes / SHARE_OF_FREE_SPACE + heldBytes / SHARE_OF_FREE_SPACE);
    if (allowed < Math.min(maxFileBytes, LEAST_FILE_BYTES)) {
      return 0;
    }
    long needed = Math.max(FIRST_FILE_BYTES, (long) HEADROOM * usedBytes);
    return (int) Math.min(allowed, needed) & -PAGE_BYTES;
  }
}
