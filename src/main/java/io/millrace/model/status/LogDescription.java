package io.millrace.model.status;

import java.util.List;

/**
 * A snapshot of a partition's log for administrators: size, offsets and active producers.
 *
 * @param sizeBytes the size of all segments
 * @param logStartOffset the first offset that exists
 * @param logEndOffset one more than the last offset
 * @param lastEpoch leader epoch of the last record, -1 if there is none
 * @param producers the idempotent producers that the partition remembers, longest idle first
 */
public record LogDescription(
    long sizeBytes,
    long logStartOffset,
    long logEndOffset,
    int lastEpoch,
    List<ActiveProducer> producers) {
  public LogDescription {
    producers = List.copyOf(producers);
  }

  /**
   * An idempotent producer.
   *
   * @param lastSequence of its last record, -1 if it appended none under this epoch
   * @param lastTimestampMs the newest timestamp in its last batch or marker, -1 if unknown
   * @param coordinatorEpoch the epoch of the coordinator that ended its last transaction, -1 if
   *     none did
   * @param transactionStart the first offset of its open transaction, -1 if none is open
   */
  public record ActiveProducer(
      long producerId,
      short producerEpoch,
      int lastSequence,
      long lastTimestampMs,
      int coordinatorEpoch,
      long transactionStart) {
    /** A producer without transactions, as it is read from other nodes. */
    public ActiveProducer(
        long producerId, short producerEpoch, int lastSequence, long lastTimestampMs) {
      this(producerId, producerEpoch, lastSequence, lastTimestampMs, -1, -1);
    }
  }
}
