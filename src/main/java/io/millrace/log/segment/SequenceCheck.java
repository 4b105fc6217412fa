package io.millrace.log.segment;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Duplicate;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The check of a batch's producer epoch and sequence against the state of its producer.
 *
 * <p>Threading: stateless.
 */
final class SequenceCheck {
  private static final int HALF_OF_ALL_SEQUENCES = 1 << 30;

  private SequenceCheck() {}

  /**
   * Checks whether a batch may be appended: null if so, otherwise a duplicate or a refusal.
   *
   * @param at position of a batch that has a producer id
   */
  static @Nullable AppendOutcome check(@Nullable ProducerEntry entry, ByteBuffer batch, int at) {
    long id = BatchHeader.producerId(batch, at);
    short epoch = BatchHeader.producerEpoch(batch, at);
    int first = BatchHeader.baseSequence(batch, at);
    if (epoch < 0 || first < 0) {
      return new Refused(
          ErrorCode.INVALID_RECORD,
          "producer id "
              + id
              + " has epoch "
              + epoch
              + " and sequence "
              + first
              + ", both must be 0 or more");
    }
    if (entry == null) {
      return first == 0 ? null : unknown(id, first);
    }
    if (entry.isInTransaction() && !BatchHeader.isTransactional(batch, at)) {
      return new Refused(
          ErrorCode.INVALID_TXN_STATE,
          "producer id " + id + " has an open transaction, to which this batch does not belong");
    }
    if (epoch != entry.epoch()) {
      return checkNewEpoch(id, entry.epoch(), epoch, first);
    }
    int ahead = (first - entry.nextSequence()) & Integer.MAX_VALUE;
    if (ahead == 0) {
      return null;
    }
    int last = BatchHeader.lastSequence(batch, at);
    for (int i = entry.count() - 1; i >= 0; i--) {
      ProducerEntry.Batch known = entry.batch(i);
      // After an abort, librdkafka gives the sequence of an unanswered batch to other records.
      boolean hasEnded =
          BatchHeader.isTransactional(batch, at) && known.lastOffset() < entry.lastMarkerOffset();
      if (!hasEnded && known.firstSequence() == first && known.lastSequence() == last) {
        return new Duplicate(known.baseOffset(), known.lastOffset(), known.appendTimeMs());
      }
    }
    // A transaction may have begun in mid-sequence, so that an earlier batch was never appended.
    return ahead < HALF_OF_ALL_SEQUENCES || BatchHeader.isTransactional(batch, at)
        ? outOfOrder(id, epoch, first, entry.nextSequence())
        : tooOld(id, first, entry);
  }

  /**
   * Checks a refused batch of a Kafka client again. Kafka's Java client sends any number of batches
   * to a new leader while the former has not answered one, and then retries that one until it
   * expires.
   *
   * @return null if the batch may be appended
   */
  static @Nullable AppendOutcome checkResent(
      Refused refused, @Nullable ProducerEntry entry, ByteBuffer batch, int at) {
    if (refused.error() == ErrorCode.UNKNOWN_PRODUCER_ID) {
      return null;
    }
    return refused.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER
            && entry != null
            && entry.hasAppendedEarlier(
                BatchHeader.baseSequence(batch, at), BatchHeader.lastSequence(batch, at))
        ? new Duplicate(Duplicate.UNKNOWN_OFFSET, entry.batch(0).baseOffset() - 1, -1)
        : refused;
  }

  private static Refused unknown(long id, int first) {
    return new Refused(
        ErrorCode.UNKNOWN_PRODUCER_ID,
        "producer id "
            + id
            + " is unknown or expired, and its sequence begins at "
            + first
            + ", expected 0; continue with a new producer epoch");
  }

  private static @Nullable AppendOutcome checkNewEpoch(
      long id, short known, short epoch, int first) {
    if (epoch < known) {
      return fenced(id, epoch, known);
    }
    return first == 0 ? null : outOfOrder(id, epoch, first, 0);
  }

  static Refused fenced(long id, short epoch, short known) {
    return new Refused(
        ErrorCode.INVALID_PRODUCER_EPOCH,
        "producer id "
            + id
            + " has epoch "
            + known
            + " now, the batch has "
            + epoch
            + "; a new session begins with InitProducerId");
  }

  private static Refused outOfOrder(long id, short epoch, int first, int expected) {
    return new Refused(
        ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
        "producer id "
            + id
            + ", epoch "
            + epoch
            + ": the batch's sequence begins at "
            + first
            + ", expected "
            + expected);
  }

  private static Refused tooOld(long id, int first, ProducerEntry entry) {
    int oldest = entry.batch(0).firstSequence();
    return first - oldest >= 0
        ? outOfOrder(id, entry.epoch(), first, entry.nextSequence())
        : new Refused(
            ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
            "producer id "
                + id
                + ": sequence "
                + first
                + " was appended before the last "
                + entry.count()
                + " batches, which begin at "
                + oldest);
  }
}
