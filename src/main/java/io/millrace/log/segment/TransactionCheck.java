package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.AppendOutcome.Unverified;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The check of batches that belong to a transaction, and of markers, against the state of their
 * producer. Every batch but the first of a transaction is known to belong to it; whether the first
 * one may begin it, only its coordinator knows.
 *
 * <p>Threading: the log's owner thread.
 */
final class TransactionCheck {
  private final ProducerState producers;
  private final int maxOpen;

  TransactionCheck(ProducerState producers, int maxOpen) {
    this.producers = producers;
    this.maxOpen = maxOpen;
  }

  /** Checks a data batch; null if it may be appended. */
  @Nullable AppendOutcome data(ByteBuffer batch, int at, AppendOrigin origin, long nowNanos) {
    long id = BatchHeader.producerId(batch, at);
    short epoch = BatchHeader.producerEpoch(batch, at);
    if (id < 0 || epoch < 0) {
      return new Refused(
          ErrorCode.INVALID_RECORD,
          "the batch belongs to a transaction, but has producer id " + id + ", epoch " + epoch);
    }
    ProducerEntry entry = producers.known(id, nowNanos);
    AppendOutcome wrong =
        origin == AppendOrigin.COORDINATOR
            ? olderEpoch(id, epoch, entry)
            : SequenceCheck.check(entry, batch, at);
    if (wrong != null && !isGap(wrong)) {
      return wrong;
    }
    ProducerEntry open = entry != null && entry.isInTransaction() ? entry : null;
    if (open != null && open.epoch() == epoch) {
      return wrong;
    }
    boolean hasNoSequence = entry == null || (entry.count() == 0 && entry.epoch() == epoch);
    if (origin == AppendOrigin.CLIENT) {
      if (hasNoSequence) {
        producers.awaitsVerification(batch, at);
      }
      // Meanwhile the marker of the last transaction comes, and earlier batches close a gap.
      return new Unverified(id, epoch);
    }
    if (open != null) {
      return stillOpen(id, epoch, open);
    }
    if (origin == AppendOrigin.VERIFIED_OLD_CLIENT
        && hasNoSequence
        && producers.isFirstToArrive(batch, at)) {
      // It has expired, or the topic is new. Some clients never begin their sequence anew.
      wrong = null;
    }
    return wrong == null && producers.openTransactions() >= maxOpen
        ? new Refused(ErrorCode.THROTTLED, "the partition has " + maxOpen + " open transactions")
        : wrong;
  }

  private static boolean isGap(AppendOutcome outcome) {
    return outcome instanceof Refused refused
        && (refused.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
            || refused.error() == ErrorCode.UNKNOWN_PRODUCER_ID);
  }

  private static @Nullable Refused olderEpoch(long id, short epoch, @Nullable ProducerEntry entry) {
    return entry == null || epoch >= entry.epoch()
        ? null
        : SequenceCheck.fenced(id, epoch, entry.epoch());
  }

  private static Refused stillOpen(long id, short epoch, ProducerEntry entry) {
    return new Refused(
        ErrorCode.INVALID_TXN_STATE,
        "producer id %s has an open transaction of epoch %s, the batch has epoch %s"
            .formatted(id, entry.epoch(), epoch));
  }

  /**
   * Checks a marker; null if it may be appended. Without an open transaction it still keeps older
   * epochs of the producer from writing.
   */
  @Nullable Refused marker(ByteBuffer batch, int at, AppendOrigin origin, long nowNanos) {
    TransactionMarker marker = TransactionMarker.of(batch, at);
    if (marker == null) {
      return new Refused(ErrorCode.INVALID_RECORD, "the batch is not a transaction marker");
    }
    ProducerEntry entry = producers.known(marker.producerId(), nowNanos);
    if (entry == null) {
      return null;
    }
    if (marker.coordinatorEpoch() < entry.coordinatorEpoch()) {
      return new Refused(
          ErrorCode.TRANSACTION_COORDINATOR_FENCED,
          "the marker is of coordinator epoch %s, the last one was of %s"
              .formatted(marker.coordinatorEpoch(), entry.coordinatorEpoch()));
    }
    // With a raised epoch for each end, a late marker cannot end the next transaction (KIP-1228).
    boolean mayKeepEpoch = origin == AppendOrigin.OLD_MARKER || !entry.isInTransaction();
    int lowest = mayKeepEpoch ? entry.epoch() : entry.epoch() + 1;
    return marker.producerEpoch() >= lowest
        ? null
        : SequenceCheck.fenced(marker.producerId(), marker.producerEpoch(), entry.epoch());
  }
}
