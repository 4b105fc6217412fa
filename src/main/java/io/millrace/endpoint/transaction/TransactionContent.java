package io.millrace.endpoint.transaction;

import io.millrace.model.BatchResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.image.TopicSplits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records and positions of one transaction.
 *
 * @param partitions each at most once
 * @param offsets the positions of a group that are committed with the records
 * @param commitId by which a resend is recognized; without it the records are written again
 */
public record TransactionContent(
    List<PartitionBatches> partitions,
    Optional<CommitOffsets> offsets,
    Optional<CommitId> commitId) {
  /**
   * The batches for one partition, in their order, with the partition count by which their keys
   * were placed.
   */
  public record PartitionBatches(
      PartitionId id, TopicPartition name, List<Batch> batches, int partitionCount) {
    /** Batches that no split refuses. */
    public PartitionBatches(PartitionId id, TopicPartition name, List<Batch> batches) {
      this(id, name, batches, TopicSplits.NO_COUNT);
    }
  }

  /**
   * A batch without a producer.
   *
   * @param whenAppended gets the offsets, before the transaction is committed
   */
  public record Batch(ByteBuffer bytes, Consumer<BatchResult> whenAppended) {}

  /**
   * The client's name for a transaction.
   *
   * @param transactionalId the same for all transactions of a client, which come one at a time
   * @param id another for each of its transactions
   * @param previousId of the client's last transaction; null if it does not say
   */
  public record CommitId(String transactionalId, String id, @Nullable String previousId) {}
}
