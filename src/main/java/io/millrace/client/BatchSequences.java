package io.millrace.client;

import io.millrace.record.BatchHeader;
import org.jspecify.annotations.Nullable;

/**
 * The sequence numbers of an idempotent producer in one partition, by which the broker recognizes a
 * batch that it already has (KIP-98): they follow each other without a gap within an epoch of the
 * producer id.
 *
 * <p>Threading: the loop.
 */
final class BatchSequences {
  private final RecordSender sender;
  private @Nullable ProducerIdentity identity;
  private int next;
  private boolean renumbering; // A later epoch begins as soon as nothing is in flight.

  BatchSequences(RecordSender sender) {
    this.sender = sender;
  }

  /**
   * Begins a later epoch, with new sequence numbers, as soon as nothing is in flight: the log is to
   * accept nothing of the epochs before any more.
   */
  void renumber() {
    renumbering = true;
  }

  /** Whether a later epoch waits until nothing is in flight. */
  boolean isRenumbering() {
    return renumbering;
  }

  /** Whether there is a producer id and epoch to number under; to be called before each batch. */
  boolean claim() {
    ProducerIdentity mine = identity;
    if (renumbering) {
      renumbering = false;
      next = 0;
      if (mine != null && mine.next() == null) {
        sender.retire(mine);
      }
      mine = mine == null ? null : mine.next();
    }
    identity = mine == null ? sender.identity() : mine;
    return identity != null;
  }

  /** Numbers a batch; without effect before the first {@link #claim}. */
  void number(ProduceBatch batch) {
    if (identity != null) {
      batch.sequence(identity, next);
      next = BatchHeader.sequenceAfter(next, batch.recordCount());
    }
  }

  /** Takes back the numbers of the last batch, which nobody has seen. */
  void rewind(ProduceBatch last) {
    next = last.baseSequence();
  }
}
