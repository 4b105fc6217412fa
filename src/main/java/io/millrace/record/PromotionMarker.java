package io.millrace.record;

import java.nio.ByteBuffer;

/**
 * The control batch with which a mirror's own history begins. Producer ids start at 0 in every
 * cluster, so behind it the log knows none of the producers before it. It has no producer, is in no
 * transaction, and its one record is
 *
 * <pre>
 *  key    version (2) = 0 | type (2) = 0x4d52
 *  value  version (2) = 0
 * </pre>
 *
 * <p>Some clients take it for a record, or commit past unread records because of it. So only logs
 * of metadata version 7 have it.
 */
public final class PromotionMarker {
  /** The coordinator epoch of a marker that aborts a transaction of another cluster's producer. */
  public static final int NO_COORDINATOR = Integer.MAX_VALUE;

  private PromotionMarker() {}

  /** Whether a batch is one; its header tells. */
  public static boolean isAt(ByteBuffer batch, int at) {
    return BatchHeader.isControl(batch, at)
        && BatchHeader.producerId(batch, at) == BatchHeader.NO_PRODUCER_ID;
  }

  /** The marker that aborts a transaction of the source, after which its producer is unknown. */
  public static ByteBuffer abort(long producerId, short producerEpoch, long timestampMs) {
    return new TransactionMarker(
            producerId, (short) Math.max(0, producerEpoch), false, NO_COORDINATOR)
        .toBatch(timestampMs);
  }
}
