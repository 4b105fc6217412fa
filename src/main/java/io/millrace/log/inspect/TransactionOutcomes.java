package io.millrace.log.inspect;

import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of a log's transactions, from their markers alone. One scan learns them, and a
 * second one asks for them. Transactions are numbered in the order in which they begin, so one that
 * has ended takes two bits.
 */
final class TransactionOutcomes implements LogSalvage.Visitor {
  /** The fate of a batch's records. */
  enum Outcome {
    COMMITTED,
    ABORTED,
    /** The log ends, or has a gap, before the marker. */
    UNDECIDED
  }

  private final BitSet decided = new BitSet();
  private final BitSet committed = new BitSet();
  private final Map<Long, Integer> openByProducer = new HashMap<>();
  private int begun;

  @Override
  public void batch(ByteBuffer batch, long fromOffset) {
    Integer number = follow(batch);
    TransactionMarker marker = TransactionMarker.of(batch, 0);
    if (number != null && marker != null) {
      decided.set(number);
      committed.set(number, marker.isCommit());
    }
  }

  /** Markers may have been in the gap: a producer's next one may end another transaction. */
  @Override
  public void gap(long fromOffset, long endOffset, String cause) {
    openByProducer.clear();
  }

  /** Ends the scan that learns. The next one passes its gaps to {@link #gap} as well. */
  void rewind() {
    openByProducer.clear();
    begun = 0;
  }

  /** The outcome of the next batch of the second scan, which must ask for every batch. */
  Outcome next(ByteBuffer batch) {
    Integer number = follow(batch);
    if (number == null || committed.get(number)) {
      return Outcome.COMMITTED;
    }
    return decided.get(number) ? Outcome.ABORTED : Outcome.UNDECIDED;
  }

  /** The number of the transaction that a batch belongs to or ends; null for none. */
  private @Nullable Integer follow(ByteBuffer batch) {
    if (!BatchHeader.isTransactional(batch, 0)) {
      return null;
    }
    long producerId = BatchHeader.producerId(batch, 0);
    return BatchHeader.isControl(batch, 0)
        ? openByProducer.remove(producerId)
        : openByProducer.computeIfAbsent(producerId, id -> begun++);
  }
}
