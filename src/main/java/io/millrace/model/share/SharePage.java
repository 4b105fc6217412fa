package io.millrace.model.share;

import io.millrace.model.group.OpaqueBytes;
import java.nio.ByteBuffer;

/**
 * The runs of {@link #OFFSETS} consecutive offsets, encoded.
 *
 * @param number its first offset divided by {@link #OFFSETS}
 * @param runs empty if all of its records are finished
 */
public record SharePage(long number, OpaqueBytes runs) {
  public static final int OFFSETS = 256;

  /** The number that is added to those of pages with dead letters; no offset has such a page. */
  public static final long FIRST_OF_DEAD = 1L << 56;

  /** The number of the page that has figures in place of runs. */
  public static final long LEDGER = 1L << 57;

  /** The number of pages for locks, which come just before the ledger. */
  public static final int LOCK_PAGES = 64;

  public static final long FIRST_OF_LOCKS = LEDGER - LOCK_PAGES;

  public boolean isOfLocks() {
    return number >= FIRST_OF_LOCKS && number < LEDGER;
  }

  public boolean isOfUnfinished() {
    return number < FIRST_OF_DEAD;
  }

  /** The first figure of a ledger, which is the only one that coordinators read; 0 if damaged. */
  public static long firstDeadOffset(OpaqueBytes ledger) {
    return ledger.size() < Long.BYTES ? 0 : ByteBuffer.wrap(ledger.array()).getLong();
  }
}
