package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.partition.FollowerAction;
import io.millrace.partition.Partition;
import io.millrace.record.RecordSlice;
import io.millrace.replication.ReplicaFetch;
import io.millrace.replication.ReplicaReply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The executor of a follower's actions after a reply of its leader: appends batches, truncates the
 * log, and deletes records that the leader has deleted.
 *
 * <p>Threading: the shard's thread.
 */
final class FollowerReplyHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(FollowerReplyHandler.class);
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /** A reply from this size on goes through the heap, since each shard keeps its direct buffer. */
  private static final int MAX_SCRATCH_BYTES = 2 << 20;

  private ByteBuffer scratch = ByteBuffer.allocateDirect(16 * 1024);

  /** The next state of the partition's fetch loop. */
  enum Next {
    FETCH,
    BACK_OFF,
    BUSY,
    STOP
  }

  /**
   * The partition's entry in the next fetch; {@link PendingDeletions} explains its high watermark.
   */
  static ReplicaFetchRequest.Entry entry(FollowedPartition followed) {
    Partition partition = followed.hosted().partition();
    boolean confirmsStart = followed.hasLeadersStart() && followed.hosted().isStartStored();
    ReplicaFetch fetch = partition.replication().nextFetch();
    return new ReplicaFetchRequest.Entry(
        partition.id(),
        fetch.leaderEpoch(),
        fetch.fetchOffset(),
        fetch.durableOffset(),
        fetch.lastFetchedEpoch(),
        confirmsStart || fetch.isComparison() ? fetch.highWatermark() : 0);
  }

  /**
   * Begins the fsync that the next fetch must wait for, if that fetch may complete a move. The
   * replicas that go then may have the only synced copies. A fetch that may confirm a transaction
   * marker waits too.
   */
  boolean flushForMove(HostedReplica hosted) {
    Partition partition = hosted.partition();
    boolean needsSync =
        partition.replication().mayCompleteMove() || partition.replication().mayConfirmUnsynced();
    if (!needsSync || !hasUnsynced(partition)) {
      return false;
    }
    partition.requestFlush();
    hosted.scheduleFlush();
    return true;
  }

  static boolean hasUnsynced(Partition partition) {
    return partition.offline().isEmpty()
        && partition.log().durableEndOffset() < partition.log().endOffset();
  }

  /**
   * Applies one result of a reply; the caller keeps ownership of the slice.
   *
   * @param whenDone called later, exactly once, if this returns BUSY
   */
  Next take(FollowedPartition followed, ReplicaFetchReply.Result result, Runnable whenDone) {
    HostedReplica hosted = followed.hosted();
    Partition partition = hosted.partition();
    FollowerAction next;
    try {
      next =
          partition
              .replication()
              .onReplicaAnswer(answer(result, followed.askedEpoch()), batches(result));
    } catch (IOException e) {
      return Next.BACK_OFF; // The slice failed, not this log.
    } catch (RuntimeException e) {
      LOGGER.error("taking partition offline after an unexpected error: {}", partition.name(), e);
      partition.onFailed(new IOException("an invariant of the log is broken: " + e, e));
      return Next.STOP;
    }
    hosted.scheduleFlush();
    if (result.error() == ErrorCode.NONE
        && (partition.log().startOffset() >= result.logStartOffset()
            || partition.tier().keepsHistory())) {
      followed.onLeadersStart(); // That of a log with history is in the metadata.
    }
    if (partition.replication().takeRefilled()) {
      hosted.storeRepaired();
    }
    return switch (next) {
      case FollowerAction.Truncate truncate -> {
        hosted.truncate(truncate, whenDone);
        yield Next.BUSY;
      }
      case FollowerAction.Delete delete -> {
        hosted.delete(delete.task());
        yield Next.FETCH;
      }
      case FollowerAction.BackOff backOff -> {
        LOGGER.debug(
            "delaying the next replica fetch: topic={} partition={} cause={}",
            partition.name().topic(),
            partition.name().partition(),
            backOff.reason());
        yield Next.BACK_OFF;
      }
      case FollowerAction.Fetch _ when hosted.hasStartFailed() -> {
        hosted.delete(() -> true);
        yield Next.BACK_OFF;
      }
      case FollowerAction.Fetch _ -> Next.FETCH;
      case FollowerAction.Stop _ -> Next.STOP;
    };
  }

  static ReplicaReply answer(ReplicaFetchReply.Result result, int lastFetchedEpoch) {
    return new ReplicaReply(
        result.error(),
        result.reason(),
        result.leaderEpoch(),
        result.fetchOffset(),
        lastFetchedEpoch,
        result.highWatermark(),
        result.logStartOffset(),
        result.divergingEndOffset() == ReplicaFetchReply.NOT_DIVERGING
            ? Optional.empty()
            : Optional.of(new EpochEnd(result.divergingEpoch(), result.divergingEndOffset())));
  }

  private ByteBuffer batches(ReplicaFetchReply.Result result) throws IOException {
    RecordSlice slice = result.slice().orElse(null);
    if (slice == null) {
      return NOTHING;
    }
    if (slice.sizeBytes() >= MAX_SCRATCH_BYTES) {
      return slice.readAll();
    }
    if (scratch.capacity() < slice.sizeBytes()) {
      scratch = ByteBuffer.allocateDirect(Integer.highestOneBit(slice.sizeBytes()) * 2);
    }
    scratch.clear().limit(slice.sizeBytes());
    while (scratch.hasRemaining()) {
      if (slice.read(scratch, scratch.position()) <= 0) {
        throw new IOException("the batches in the leader's reply are shorter than announced");
      }
    }
    return scratch.flip();
  }
}
