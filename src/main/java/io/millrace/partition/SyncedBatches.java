package io.millrace.partition;

import io.millrace.model.InternalTopics;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureMarker;
import java.nio.ByteBuffer;

/**
 * The batches that every in-sync replica syncs before they are acknowledged, whatever flush.mode
 * is.
 *
 * <ul>
 *   <li>Transaction markers. A coordinator forgets an outcome once its markers are acknowledged, so
 *       nobody could replace one that a power loss takes.
 *   <li>The offsets that a transaction commits. If only its records survived, its input would be
 *       processed twice.
 *   <li>Erasure markers, whose loss would bring the records back.
 * </ul>
 */
final class SyncedBatches {
  private SyncedBatches() {}

  static boolean includes(Partition partition, ByteBuffer batch, int at) {
    return BatchHeader.isTransactional(batch, at)
        ? BatchHeader.isControl(batch, at)
            || partition.name().topic().equals(InternalTopics.OFFSETS)
        : ErasureMarker.isAt(batch, at);
  }

  /**
   * Makes an fsync due if a follower has just appended such a batch. A mirror can copy its markers
   * again.
   *
   * @param batches of the leader's reply; the log may have taken only the first ones
   * @param fromOffset the log's end before the reply
   */
  static void onReplicated(Partition partition, ByteBuffer batches, long fromOffset) {
    long endOffset = partition.log().endOffset();
    long offset = fromOffset;
    for (int at = batches.position();
        offset < endOffset && at < batches.limit();
        at += BatchHeader.sizeBytes(batches, at)) {
      offset = BatchHeader.nextOffset(batches, at);
      if (includes(partition, batches, at)
          && !partition.mirror().isCopied(BatchHeader.leaderEpoch(batches, at))) {
        partition.flush().awaitUpTo(offset);
      }
    }
  }
}
