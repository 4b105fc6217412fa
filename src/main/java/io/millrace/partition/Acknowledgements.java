package io.millrace.partition;

import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Lease;

/**
 * The pending acknowledgements of a partition's appended batches, by acks level. An answer that
 * rests on this node's leadership alone, which is all but acks=all, is given only while the node
 * holds its lease: a node that was suspended acknowledges nothing that the new leader does not
 * have.
 *
 * <p>Threading: the partition's owner thread.
 */
final class Acknowledgements {
  private static final String REPLACED =
      "this broker may have lost the partition's leadership before it answered";

  private final Lease lease;
  private final AckQueue waitingForCommit = new AckQueue();
  private final AckQueue waitingForDisk = new AckQueue();
  private final AckQueue waitingForBoth = new AckQueue();

  Acknowledgements(Lease lease) {
    this.lease = lease;
  }

  int size() {
    return waitingForCommit.size() + waitingForDisk.size() + waitingForBoth.size();
  }

  /** Calls the listener when the acks are satisfied, perhaps at once. */
  void add(
      Acks acks,
      boolean durableCounts,
      long lastOffset,
      BatchResult batchResult,
      BatchResult.Listener listener) {
    if (acks == Acks.ALL) {
      waitingForCommit.add(lastOffset, batchResult, listener);
    } else if (acks == Acks.LEADER && durableCounts) {
      waitingForDisk.add(lastOffset, batchResult, listener);
    } else if (lease.isValid()) {
      listener.onProduced(batchResult);
    } else {
      listener.onProduced(BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, REPLACED));
    }
  }

  /** Calls the listener once the batch is both on the leader's stable storage and committed. */
  void addSynced(long lastOffset, BatchResult batchResult, BatchResult.Listener listener) {
    waitingForBoth.add(
        lastOffset, batchResult, synced -> waitingForCommit.add(lastOffset, batchResult, listener));
  }

  /** Called when the leader's log may be synced further, for the batches of {@link #addSynced}. */
  void synced(long durableEndOffset, long highWatermark) {
    if (waitingForBoth.size() > 0) {
      waitingForBoth.passed(durableEndOffset);
      waitingForCommit.passed(highWatermark);
    }
  }

  /** Called when every record below this offset is committed. */
  void committed(long highWatermark) {
    waitingForCommit.passed(highWatermark);
  }

  /** Called when every record below this offset is on the leader's stable storage. */
  void durable(long durableEndOffset) {
    if (waitingForDisk.size() == 0) {
      return;
    }
    if (lease.isValid()) {
      waitingForDisk.passed(durableEndOffset);
    } else {
      waitingForDisk.failAll(BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, REPLACED));
    }
  }

  /** Answers all waiting batches with UNKNOWN_OUTCOME. */
  void failAll(String reason) {
    BatchResult unknown = BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, reason);
    waitingForBoth.failAll(unknown); // Moves them to the next queue.
    waitingForCommit.failAll(unknown);
    waitingForDisk.failAll(unknown);
  }
}
