package io.millrace.bus.request;

import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ClientCondition;
import io.millrace.model.PartitionId;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.transaction.ProducerTransaction;
import java.util.List;
import java.util.Optional;

/**
 * A request to append batches to partitions in any shards.
 *
 * @param entries those of a partition in their order; the bus takes ownership of their buffers, and
 *     releases each exactly once
 * @param acks the acknowledgement to wait for
 * @param imageVersion the version of the image in which the sender looked up the partitions; a
 *     shard with an older one waits for it
 * @param deadlineNanos monotonic; after it the request is answered REQUEST_TIMED_OUT (not written)
 *     or UNKNOWN_OUTCOME
 */
public record ProduceRequest(
    List<Entry> entries, Acks acks, long imageVersion, long deadlineNanos) {
  /** The heap that a batch of a round takes while it waits, by which tiny ones are limited. */
  public static final int WAITING_BATCH_BYTES = 512;

  /** The same request for other batches. */
  public ProduceRequest withEntries(List<Entry> others) {
    return new ProduceRequest(others, acks, imageVersion, deadlineNanos);
  }

  /**
   * A batch for one partition.
   *
   * @param condition the server's own condition for appending the batch
   * @param origin who appends it
   * @param transaction of a client; without it, a batch that begins a transaction is refused
   * @param partitionCount by which its keys were placed, or {@link TopicSplits#NO_COUNT}
   */
  public record Entry(
      PartitionId partition,
      OwnedBuffer batch,
      Optional<AppendCondition> condition,
      AppendOrigin origin,
      Optional<ProducerTransaction> transaction,
      Optional<ClientCondition> clientCondition,
      int partitionCount) {
    public Entry {
      boolean isOfClient = origin == AppendOrigin.CLIENT || origin == AppendOrigin.MESSAGE_IDS;
      if (clientCondition.isPresent()
          && (condition.isPresent() || !isOfClient || transaction.isPresent())) {
        throw new IllegalArgumentException("only a client's plain batch has a client's condition");
      }
    }

    /** A batch that no split refuses. */
    public Entry(
        PartitionId partition,
        OwnedBuffer batch,
        Optional<AppendCondition> condition,
        AppendOrigin origin,
        Optional<ProducerTransaction> transaction,
        Optional<ClientCondition> clientCondition) {
      this(partition, batch, condition, origin, transaction, clientCondition, TopicSplits.NO_COUNT);
    }

    /** A batch without a client's condition. */
    public Entry(
        PartitionId partition,
        OwnedBuffer batch,
        Optional<AppendCondition> condition,
        AppendOrigin origin,
        Optional<ProducerTransaction> transaction) {
      this(partition, batch, condition, origin, transaction, Optional.empty());
    }

    /** A client's batch that is appended if the client's condition holds; it needs acks=all. */
    public Entry(PartitionId partition, OwnedBuffer batch, ClientCondition condition) {
      this(
          partition,
          batch,
          Optional.empty(),
          AppendOrigin.CLIENT,
          Optional.empty(),
          Optional.of(condition));
    }

    /** A batch without a transaction, or a marker. */
    public Entry(
        PartitionId partition,
        OwnedBuffer batch,
        Optional<AppendCondition> condition,
        AppendOrigin origin) {
      this(partition, batch, condition, origin, Optional.empty());
    }

    /** A client's batch that is appended if the condition holds. */
    public Entry(PartitionId partition, OwnedBuffer batch, Optional<AppendCondition> condition) {
      this(partition, batch, condition, AppendOrigin.CLIENT);
    }

    /** A client's batch that is appended unconditionally. */
    public Entry(PartitionId partition, OwnedBuffer batch) {
      this(partition, batch, Optional.empty());
    }

    /** A client's batch of a transaction, as it is read from other nodes. */
    public Entry(PartitionId partition, OwnedBuffer batch, ProducerTransaction transaction) {
      this(partition, batch, Optional.empty(), AppendOrigin.CLIENT, Optional.of(transaction));
    }

    /** A client's batch with the partition count by which its keys were placed. */
    public static Entry placed(PartitionId partition, OwnedBuffer batch, int count) {
      return new Entry(
          partition,
          batch,
          Optional.empty(),
          AppendOrigin.CLIENT,
          Optional.empty(),
          Optional.empty(),
          count);
    }

    /** The same batch with its partition count. */
    public Entry placedBy(int count) {
      return new Entry(partition, batch, condition, origin, transaction, clientCondition, count);
    }
  }
}
