package io.millrace.transaction;

import io.millrace.model.PartitionId;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of a transactional id, with the transitions between states:
 *
 * <pre>
 *   Empty, Complete --withPartitions--> Ongoing --ended, fenced--> Prepare --completed--> Complete
 *   Empty, Complete --reset--> Empty
 * </pre>
 *
 * <p>Invariants: partitions are there in Ongoing and Prepare only; the epoch is at most {@link
 * ProducerIdAndEpoch#LAST_EPOCH} except in Prepare, where {@code nextProducerId} replaces a
 * producer id without epochs.
 *
 * @param producer the session whose requests are accepted; in Prepare, the id and epoch of the
 *     markers
 * @param previous the session before it, whose last request gets the same answer again; {@link
 *     ProducerIdAndEpoch#NONE} once the producer has moved on or another has taken over
 * @param nextProducerId replaces the producer id after the markers, at epoch 0; -1 for none
 * @param version by which partitions judge markers: V2 if the epoch of these is higher than that of
 *     the transaction's records
 * @param lastCommitId the id that the client gave its last committed transaction, empty if none; in
 *     Prepare and Complete, that of this transaction if it is committed
 * @param startMs when the transaction began, wall-clock time; -1 if there was none
 * @param changedMs when the state changed last, wall-clock time
 */
public record TransactionValue(
    TransactionState state,
    ProducerIdAndEpoch producer,
    ProducerIdAndEpoch previous,
    long nextProducerId,
    TransactionVersion version,
    int timeoutMs,
    List<TransactionPartition> partitions,
    String lastCommitId,
    long startMs,
    long changedMs) {
  static final long NO_ID = -1;
  static final long NO_TIME = -1;

  public TransactionValue {
    partitions = List.copyOf(partitions);
  }

  /** A producer that has not begun a transaction. */
  static TransactionValue empty(
      ProducerIdAndEpoch producer, ProducerIdAndEpoch previous, int timeoutMs, long nowMs) {
    return new TransactionValue(
        TransactionState.EMPTY,
        producer,
        previous,
        NO_ID,
        TransactionVersion.V2,
        timeoutMs,
        List.of(),
        "",
        NO_TIME,
        nowMs);
  }

  TransactionValue withLastCommitId(String commitId) {
    return new TransactionValue(
        state,
        producer,
        previous,
        nextProducerId,
        version,
        timeoutMs,
        partitions,
        commitId,
        startMs,
        changedMs);
  }

  /** The session that the client has, or gets with the answer to its last request. */
  ProducerIdAndEpoch client() {
    return nextProducerId == NO_ID ? producer : new ProducerIdAndEpoch(nextProducerId, 0);
  }

  boolean isOngoing() {
    return state == TransactionState.ONGOING;
  }

  boolean has(PartitionId partition) {
    for (TransactionPartition each : partitions) {
      if (each.id().equals(partition)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the transaction is decided, and how. */
  boolean isEnded(boolean commit) {
    return state == (commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT)
        || state == (commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);
  }

  /** Adds partitions that are not there yet; the first ones begin a transaction. */
  TransactionValue withPartitions(List<TransactionPartition> added, long nowMs) {
    List<TransactionPartition> all = new ArrayList<>(partitions);
    all.addAll(added);
    return new TransactionValue(
        TransactionState.ONGOING,
        producer,
        isOngoing() ? previous : ProducerIdAndEpoch.NONE,
        NO_ID,
        version,
        timeoutMs,
        all,
        lastCommitId,
        isOngoing() ? startMs : nowMs,
        nowMs);
  }

  /** Decides the transaction by the old protocol, in which the epoch stays. */
  TransactionValue endedInEpoch(boolean commit, long nowMs) {
    return prepared(commit, producer, ProducerIdAndEpoch.NONE, NO_ID, TransactionVersion.V1, nowMs);
  }

  /**
   * Decides the transaction and fences its epoch.
   *
   * @param continuing the session that may continue with the next epoch, or none
   * @param nextProducerId for clients if the present id has no next epoch for them, else -1
   */
  TransactionValue endedWithEpoch(
      boolean commit, ProducerIdAndEpoch continuing, long nextProducerId, long nowMs) {
    return prepared(
        commit, producer.raised(), continuing, nextProducerId, TransactionVersion.V2, nowMs);
  }

  private TransactionValue prepared(
      boolean commit,
      ProducerIdAndEpoch marked,
      ProducerIdAndEpoch continuing,
      long nextId,
      TransactionVersion rule,
      long nowMs) {
    return new TransactionValue(
        commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
        marked,
        continuing,
        nextId,
        rule,
        timeoutMs,
        partitions,
        lastCommitId,
        // An abort without partitions ends a transaction that begins with it.
        isOngoing() ? startMs : nowMs,
        nowMs);
  }

  /** When the open transaction began, {@link #NO_TIME} if none is open. */
  long openSinceMs() {
    return isOngoing() ? startMs : NO_TIME;
  }

  /** All partitions have their marker. */
  TransactionValue completed(long nowMs) {
    return new TransactionValue(
        state == TransactionState.PREPARE_COMMIT
            ? TransactionState.COMPLETE_COMMIT
            : TransactionState.COMPLETE_ABORT,
        client(),
        previous,
        NO_ID,
        version,
        timeoutMs,
        List.of(),
        lastCommitId,
        startMs,
        nowMs);
  }
}
