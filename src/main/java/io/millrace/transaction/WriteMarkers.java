package io.millrace.transaction;

import io.millrace.coordinator.Effect;
import io.millrace.model.PartitionId;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionVersion;
import java.util.List;

/**
 * Writes the markers that end a transaction, one into each partition, and reports what became of
 * them to {@link TransactionCoordinator#onMarkersWritten}.
 *
 * @param number identifies the transaction within its coordinator
 * @param producer the id and epoch that the markers carry
 * @param version the rule by which partitions take or refuse the markers
 */
public record WriteMarkers(
    String transactionalId,
    long number,
    ProducerIdAndEpoch producer,
    boolean commit,
    TransactionVersion version,
    List<PartitionId> partitions)
    implements Effect {
  /** The same for some of the partitions. */
  public WriteMarkers only(List<PartitionId> some) {
    return new WriteMarkers(transactionalId, number, producer, commit, version, some);
  }
}
