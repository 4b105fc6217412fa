package io.millrace.bus.request;

import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.keys.RowOffsets;
import io.millrace.model.share.ShareInspection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A request to a log shard. Each is answered by one {@link ShardReply} with its correlation id,
 * except {@link Forget}, {@link Follow}, {@link EndSession} and {@link ChangeSieve}; a {@link Read}
 * that waits gets a second reply.
 */
public sealed interface ShardRequest extends BusMessage {
  /** Unique among the requests of its reply address. */
  long correlationId();

  Address<ReplyBatch> replyTo();

  /** The version of the image in which the sender looked up the partitions. */
  long imageVersion();

  /** Monotonic; a request that is read later is refused, not executed. */
  long deadlineNanos();

  /**
   * Appends batches to partitions; answered by {@link ShardReply.Appended}.
   *
   * @param isAnsweredInParts whether each event that has results answers with {@link
   *     ShardReply.PartlyAppended} instead; only within a node
   */
  record Append(
      long correlationId,
      Address<ReplyBatch> replyTo,
      Acks acks,
      List<ProduceRequest.Entry> entries,
      long imageVersion,
      long deadlineNanos,
      boolean isAnsweredInParts)
      implements ShardRequest {
    /** A request that is answered as a whole. */
    public Append(
        long correlationId,
        Address<ReplyBatch> replyTo,
        Acks acks,
        List<ProduceRequest.Entry> entries,
        long imageVersion,
        long deadlineNanos) {
      this(correlationId, replyTo, acks, entries, imageVersion, deadlineNanos, false);
    }

    /** Whether a client has a condition for one of the batches. */
    public boolean hasClientConditions() {
      return entries.stream().anyMatch(entry -> entry.clientCondition().isPresent());
    }

    /** True if a batch names the partition count by which its keys were placed. */
    public boolean hasPartitionCounts() {
      return entries.stream().anyMatch(entry -> entry.partitionCount() != TopicSplits.NO_COUNT);
    }

    /** Whether there is a marker or a batch of a transaction among the batches. */
    public boolean hasTransactions() {
      return entries.stream()
          .anyMatch(
              entry -> entry.origin() != AppendOrigin.CLIENT || entry.transaction().isPresent());
    }

    @Override
    public long sizeBytes() {
      long sum = 0;
      for (ProduceRequest.Entry entry : entries) {
        sum += entry.batch().sizeBytes();
      }
      return sum;
    }

    @Override
    public void discard() {
      entries.forEach(entry -> entry.batch().cancel());
    }
  }

  /** Appends of one loop that share a message, and are answered one by one; local. */
  record Joined(List<Append> appends) implements ShardRequest {
    @Override
    public long correlationId() {
      return appends.getFirst().correlationId();
    }

    @Override
    public Address<ReplyBatch> replyTo() {
      return appends.getFirst().replyTo();
    }

    @Override
    public long imageVersion() {
      return appends.getFirst().imageVersion();
    }

    @Override
    public long deadlineNanos() {
      return appends.getFirst().deadlineNanos();
    }

    @Override
    public void discard() {
      appends.forEach(Append::discard);
    }
  }

  /**
   * Reads partitions; answered by {@link ShardReply.ReadDone}, which tells whether the shard keeps
   * watching them. It does if {@code waitFor} asks for it and there are fewer than {@code
   * waitFor.minBytes}.
   */
  record Read(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<FetchRequest.Entry> entries,
      int maxBytes,
      WaitFor waitFor,
      long imageVersion,
      long deadlineNanos,
      Turn turn)
      implements ShardRequest {

    /** A read that has the first turn, as all reads from other nodes do. */
    public Read(
        long correlationId,
        Address<ReplyBatch> replyTo,
        List<FetchRequest.Entry> entries,
        int maxBytes,
        WaitFor waitFor,
        long imageVersion,
        long deadlineNanos) {
      this(
          correlationId,
          replyTo,
          entries,
          maxBytes,
          waitFor,
          imageVersion,
          deadlineNanos,
          Turn.FIRST);
    }

    /** Whether a reader wants only committed records. */
    public boolean isOfCommitted() {
      return entries.stream().anyMatch(entry -> entry.isolation() == Isolation.COMMITTED);
    }
  }

  /** The place of a {@link Read} among those that share the size limit of a fetch. */
  enum Turn {
    /** The read returns at least one batch, whatever its size. */
    FIRST,

    /** The fetch has records already, so the read returns only batches that fit. */
    LATER,

    /** Other shards may fill the fetch, so the read stops at the first records on disk. */
    UNDECIDED
  }

  /**
   * A {@link Read} in a session; answered by {@link ShardReply.SessionReadDone} instead of {@link
   * ShardReply.ReadDone}. It never leaves its node. The shard may also keep watching after it has
   * found enough, if that was all there is.
   */
  record SessionRead(Read read, FetchRequest.Session session) implements ShardRequest {
    @Override
    public long correlationId() {
      return read.correlationId();
    }

    @Override
    public Address<ReplyBatch> replyTo() {
      return read.replyTo();
    }

    @Override
    public long imageVersion() {
      return read.imageVersion();
    }

    @Override
    public long deadlineNanos() {
      return read.deadlineNanos();
    }
  }

  /**
   * Changes the standing reads of a loop. It never leaves its node. The shard sends {@link
   * ShardReply.Pushed} whenever it has news, and the loop has taken the round before.
   *
   * @param begun each replaces the read of its partition, if there is one
   */
  record Follow(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<StandingRead> begun,
      List<StandingRead> ended,
      boolean hasTakenRound,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}

  /**
   * A read that continues behind the records that it has found.
   *
   * @param id unique among those of its loop
   */
  record StandingRead(long id, FetchRequest.Entry entry) {}

  /** Ends the watch of a session, whose id is the correlation id; not answered, and local. */
  record EndSession(
      long correlationId, Address<ReplyBatch> replyTo, long imageVersion, long deadlineNanos)
      implements ShardRequest {}

  /**
   * The condition for which a read waits.
   *
   * @param minBytes the minimum of the whole fetch; if this shard alone has as many bytes, it does
   *     not wait; 0 never waits
   * @param wakeBytes the number of new bytes on this shard that ends the wait
   * @param sole whether no other shard takes part: then the shard reads again itself and sends
   *     {@link ShardReply.ReadDone}, else it sends {@link ShardReply.Woken}
   * @param untilNanos monotonic: when the sender stops waiting
   */
  record WaitFor(int minBytes, int wakeBytes, boolean sole, long untilNanos) {
    /** Does not wait. */
    public static final WaitFor NOTHING = new WaitFor(0, 0, false, 0);

    public WaitFor {
      if (minBytes <= 0) { // Equal to NOTHING.
        minBytes = 0;
        wakeBytes = 0;
        sole = false;
        untilNanos = 0;
      }
    }
  }

  /** Changes a sieve of the sender at another node's gateway; not answered. */
  record ChangeSieve(
      long correlationId,
      Address<ReplyBatch> replyTo,
      SieveChange change,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {
    @Override
    public long sizeBytes() {
      return Stream.concat(change.added().stream(), change.removed().stream())
          .mapToLong(range -> range.bytes().size())
          .sum();
    }
  }

  /**
   * Waits at another node's gateway for the records that pass a sieve; answered by {@link
   * ShardReply.Sieved}, at the latest at its deadline.
   *
   * @param entries exactly one
   * @param version the oldest version of the sieve that may be used
   */
  record SievedRead(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<FetchRequest.Entry> entries,
      long sieveId,
      long version,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {
    public FetchRequest.Entry entry() {
      return entries.get(0);
    }
  }

  /** Ends a read that waits; not answered. The correlation id is that of the read. */
  record Forget(
      long correlationId, Address<ReplyBatch> replyTo, long imageVersion, long deadlineNanos)
      implements ShardRequest {}

  /** Looks up offsets; answered by {@link ShardReply.OffsetsFound}. */
  record FindOffsets(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<OffsetsRequest.Entry> entries,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {
    /** Whether a reader wants only committed records. */
    public boolean isOfCommitted() {
      return entries.stream().anyMatch(entry -> entry.isolation() == Isolation.COMMITTED);
    }
  }

  /**
   * Looks up the latest offsets of keys in each of the partitions; answered by {@link
   * ShardReply.KeysFound}.
   *
   * @param withRecord whether the first key's record is wanted as well; a shard reads it only if no
   *     other of its partitions has the key
   */
  record FindKeys(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<PartitionId> partitions,
      List<OpaqueBytes> keys,
      boolean withRecord,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {
    @Override
    public long sizeBytes() {
      return keys.stream().mapToLong(OpaqueBytes::size).sum();
    }
  }

  /**
   * Lists the current keys with a prefix in each of the partitions; answered by {@link
   * ShardReply.KeysListed}.
   *
   * @param after the key after which to begin; empty for the first
   * @param limit the most keys of each partition
   */
  record ListKeys(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<PartitionId> partitions,
      OpaqueBytes prefix,
      Optional<OpaqueBytes> after,
      int limit,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}

  /**
   * Reads the records of listed keys; answered by {@link ShardReply.RowsRead}.
   *
   * @param maxBytes of each partition; the record that reaches it is the last one
   */
  record ReadRows(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<RowOffsets> entries,
      int maxBytes,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}

  /** Raises a log start offset; answered by {@link ShardReply.RecordsDeleted}. */
  record DeleteRecords(
      long correlationId,
      Address<ReplyBatch> replyTo,
      PartitionId partition,
      long beforeOffset,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}

  /**
   * Acknowledges and fetches records of a queue; answered by {@link ShardReply.Shared}, at once
   * after a {@link Forget}.
   */
  record Share(long correlationId, Address<ReplyBatch> replyTo, ShareRequest request)
      implements ShardRequest {
    @Override
    public long imageVersion() {
      return request.imageVersion();
    }

    @Override
    public long deadlineNanos() {
      return request.deadlineNanos();
    }

    @Override
    public long sizeBytes() {
      long count = 0;
      for (ShareRequest.Entry entry : request.entries()) {
        count += 1 + entry.acknowledgements().size();
      }
      return 48 * count;
    }
  }

  /**
   * Reports on partitions of a queue, or purges them; answered by {@link
   * ShardReply.SharesInspected}.
   */
  record InspectShares(
      long correlationId,
      Address<ReplyBatch> replyTo,
      String groupId,
      List<ShareInspection> entries,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}

  /** Describes logs; answered by {@link ShardReply.LogsDescribed}. */
  record DescribeLogs(
      long correlationId,
      Address<ReplyBatch> replyTo,
      List<PartitionId> partitions,
      long imageVersion,
      long deadlineNanos)
      implements ShardRequest {}
}
