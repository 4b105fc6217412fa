package io.millrace.partition;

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
 *   <li>The records and offsets of a transaction, so that they are durable before its decision. If
 *       only one of the two survived, its input would be skipped or processed twice. A sync at the
 *       commit would be too late for a producer that outlives the power loss.
 *   <li>Erasure markers, whose loss would bring the records back.
 * </ul>
 */
final class SyncedBatches {
  private SyncedBatches() {}

  static boolean includes(ByteBuffer batch, int at) {
    return BatchHeader.isTransactional(batch, at) || ErasureMarker.isAt(batch, at);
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
      if (includes(batches, at)
          && !partition.mirror().isCopied(BatchHeader.leaderEpoch(batches, at))) {
        partition.flush().awaitUpTo(offset);
      }
    }
  }
}
