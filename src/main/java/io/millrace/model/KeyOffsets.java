package io.millrace.model;

import java.util.List;

/**
 * The latest offsets of keys in one partition.
 *
 * @param indexedEndOffset all committed records below it are considered; at least the partition's
 *     last stable offset when the request arrived
 * @param offsets one for each key that was asked for, in order; {@link #ABSENT} for a key that was
 *     never written or is deleted
 * @param deleted the positions of the absent keys that are known to have been deleted here
 */
public record KeyOffsets(
    int partition, long indexedEndOffset, List<Long> offsets, List<Integer> deleted) {
  public static final long ABSENT = -1;

  /** Offsets without known deletions. */
  public KeyOffsets(int partition, long indexedEndOffset, List<Long> offsets) {
    this(partition, indexedEndOffset, offsets, List.of());
  }
}
