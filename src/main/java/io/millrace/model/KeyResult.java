package io.millrace.model;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The result of looking up keys in one partition; see {@link KeyOffsets}.
 *
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param batch a batch with only the first key's latest record, if that was read; else no bytes
 */
public record KeyResult(
    ErrorCode error, String reason, long indexedEndOffset, List<Long> offsets, ByteBuffer batch) {
  /** The offset of an absent key that has a tombstone or an undecided record here. */
  public static final long DELETED = -2;

  /**
   * The end of the reason of KEY_INDEX_FULL or KEY_INDEX_INCOMPLETE if the partition may hold any
   * key, whatever its hash. Nodes compare it, so it never changes.
   */
  public static final String MISPLACED_KEYS = " (the partition has keys of another hash)";

  private static final ByteBuffer NO_BATCH = ByteBuffer.allocate(0);

  public static KeyResult found(long indexedEndOffset, List<Long> offsets) {
    return new KeyResult(ErrorCode.NONE, "", indexedEndOffset, offsets, NO_BATCH);
  }

  public static KeyResult failed(ErrorCode error, String reason) {
    return new KeyResult(error, reason, -1, List.of(), NO_BATCH);
  }

  /** Whether the first key that was asked for is present. */
  public boolean hasFirstKey() {
    return !offsets.isEmpty() && offsets.get(0) >= 0;
  }

  public KeyResult withBatch(ByteBuffer record) {
    return new KeyResult(error, reason, indexedEndOffset, offsets, record);
  }
}
