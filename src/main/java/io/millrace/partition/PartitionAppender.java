package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.PartitionLog.Precondition;
import io.millrace.log.Preparation;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.record.BatchHeader;
import io.millrace.replication.LeaderReplica;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The appends to a partition: checks that this replica may take a batch, appends it, and has it
 * answered when its acks are satisfied.
 *
 * <p>Threading: the partition's owner thread.
 */
final class PartitionAppender {
  private final Partition partition;
  private final PartitionEnvironment environment;
  private final Acknowledgements acknowledgements;
  private final TransactionGate gate;
  private final KeyReservations reservations;
  private boolean refusesAll;

  PartitionAppender(
      Partition partition, PartitionEnvironment environment, Acknowledgements acknowledgements) {
    this.partition = partition;
    this.environment = environment;
    this.acknowledgements = acknowledgements;
    this.reservations = new KeyReservations(environment.time());
    this.gate = new TransactionGate(partition.id(), environment.transactions(), this::isFull);
  }

  /** Appends a batch now, or once its transaction is verified. */
  void append(TransactionalAppend batch) {
    gate.enter(batch);
  }

  /** Refuses what waits to be appended, since the replica does not lead the partition any more. */
  void close() {
    gate.close();
  }

  /** Answers from now on as if another node led, since this one is stopping. */
  void refuseAll() {
    refusesAll = true;
  }

  boolean refusesAll() {
    return refusesAll;
  }

  private boolean isFull() {
    return pending() >= environment.maxPendingAcks();
  }

  /** The batches that wait for their acknowledgement, or for their coordinator. */
  int pending() {
    return acknowledgements.size() + gate.size();
  }

  /** Appends a client's batch with acks=all if its condition holds; returns as below. */
  boolean append(
      ByteBuffer batch,
      ClientCondition condition,
      @Nullable Preparation prepared,
      BatchResult.Listener listener) {
    Precondition check = new ConditionCheck(partition, condition, reservations);
    return append(
        batch, Acks.ALL, AppendOrigin.CLIENT, Optional.empty(), check, prepared, listener);
  }

  /** Appends a batch; false if it would begin a transaction that is not verified. */
  boolean append(
      ByteBuffer batch,
      Acks acks,
      AppendOrigin origin,
      Optional<AppendCondition> condition,
      Precondition precondition,
      @Nullable Preparation prepared,
      BatchResult.Listener listener) {
    LeaderRole leading = partition.leading();
    if (refusesAll
        || leading == null
        || partition.handover().isRequested()
        || (acks != Acks.ALL && !partition.hasLease())) {
      listener.onProduced(unavailable());
      return true;
    }
    LeaderReplica current = leading.replica();
    BatchResult ofMirror = partition.mirror().refuse(origin);
    BatchResult refused =
        ofMirror != null ? unlessStale(ofMirror) : refuse(acks, origin, condition, current);
    if (refused != null) {
      listener.onProduced(refused);
      return true;
    }
    int sizeBytes = batch.remaining();
    MessageIds.Check ids = MessageIds.checkOf(partition, batch, precondition);
    Precondition check = ids == null ? precondition : ids;
    AppendOutcome outcome =
        partition
            .log()
            .append(batch, partition.leaderEpoch(), originInLog(origin), check, prepared);
    switch (outcome) {
      case AppendOutcome.Appended appended -> {
        index(batch, appended, ids);
        if (origin.isMarker()) {
          gate.onMarker(ended(batch, origin));
        }
        partition.onAppended(appended.lastOffset(), sizeBytes);
        boolean isSynced = SyncedBatches.includes(batch, batch.position());
        if (isSynced) {
          partition.flush().awaitUpTo(appended.lastOffset() + 1);
        }
        answer(
            acks,
            isSynced,
            appended.lastOffset(),
            success(appended.baseOffset(), appended.logAppendTimeMs()),
            listener);
        partition.onLocalEnd(current);
        partition.replicaWatchers().onCommitted(sizeBytes);
      }
      case AppendOutcome.Duplicate original ->
          answerDuplicate(batch, acks, original, current, listener);
      case AppendOutcome.Repeated first -> answerOnceCommitted(first, listener);
      case AppendOutcome.Conflict conflict ->
          listener.onProduced(BatchResult.conflict(conflict.reason(), conflict.actualOffset()));
      case AppendOutcome.Refused wrong -> {
        listener.onProduced(
            unlessStale(BatchResult.failed(wrong.error(), wrong.reason(), wrong.recordErrors())));
        partition.checkHealth();
      }
      case AppendOutcome.Unverified _ -> {
        return false;
      }
    }
    return true;
  }

  /** Enters an appended batch into the message ids and the key index, where there are such. */
  private void index(
      ByteBuffer batch, AppendOutcome.Appended appended, MessageIds.@Nullable Check ids) {
    if (ids != null) {
      ids.onAppended(appended);
    }
    KeyIndex keys = partition.keyIndex();
    if (keys != null) {
      keys.onAppended(batch, appended.baseOffset(), appended.lastOffset() + 1);
    }
  }

  /**
   * The origin by which the log checks a batch. After a leader change, a producer's earlier batch
   * may still be on its way to the former leader, so only a resend may begin in mid-sequence.
   */
  private AppendOrigin originInLog(AppendOrigin origin) {
    return origin == AppendOrigin.RESUMING_CLIENT && partition.role().hasFollowedRecently()
        ? AppendOrigin.CLIENT
        : origin;
  }

  /** The last epoch whose transaction a marker ends; by the new protocol it has the next one. */
  private static ProducerIdAndEpoch ended(ByteBuffer marker, AppendOrigin origin) {
    int at = marker.position();
    int epoch = BatchHeader.producerEpoch(marker, at);
    return new ProducerIdAndEpoch(
        BatchHeader.producerId(marker, at), origin == AppendOrigin.OLD_MARKER ? epoch : epoch - 1);
  }

  private void answer(
      Acks acks,
      boolean isSynced,
      long lastOffset,
      BatchResult appended,
      BatchResult.Listener listener) {
    if (isSynced) {
      acknowledgements.addSynced(lastOffset, appended, listener);
      return;
    } else if (acks != Acks.ALL) {
      partition.role().onAcknowledgedEarly();
    }
    acknowledgements.add(acks, partition.countsDurable(), lastOffset, appended, listener);
  }

  /** The original may not be committed or synced yet: the duplicate waits like it. */
  private void answerDuplicate(
      ByteBuffer batch,
      Acks acks,
      AppendOutcome.Duplicate original,
      LeaderReplica current,
      BatchResult.Listener listener) {
    boolean isSynced = SyncedBatches.includes(batch, batch.position());
    BatchResult result = success(original.baseOffset(), original.logAppendTimeMs());
    answer(acks, isSynced, original.lastOffset(), result, listener);
    acknowledgements.synced(partition.log().durableEndOffset(), current.highWatermark());
    acknowledgements.committed(current.highWatermark());
    acknowledgements.durable(partition.log().durableEndOffset());
  }

  /** Until the first write is committed, it may be lost, and its id with it. */
  private void answerOnceCommitted(AppendOutcome.Repeated first, BatchResult.Listener listener) {
    BatchResult result = MessageIds.resultOf(partition, first);
    acknowledgements.add(Acks.ALL, true, first.firstOffset(), result, listener);
    acknowledgements.committed(partition.highWatermark());
  }

  private BatchResult success(long baseOffset, long logAppendTimeMs) {
    return new BatchResult(
        ErrorCode.NONE,
        "",
        baseOffset,
        logAppendTimeMs,
        partition.logStartOffset(),
        partition.leaderEpoch());
  }

  /** Why the leader does not append a batch now; null if it does. */
  private @Nullable BatchResult refuse(
      Acks acks, AppendOrigin origin, Optional<AppendCondition> condition, LeaderReplica current) {
    Optional<String> ofStore = partition.tier().writeRefusal();
    if (ofStore.isPresent()) {
      // Every client repeats a write after this error, and knows that nothing was written.
      return BatchResult.failed(ErrorCode.NOT_ENOUGH_REPLICAS, ofStore.get());
    }
    if (condition.isPresent() && !isMet(condition.get())) {
      return unmet(condition.get());
    }
    if (acks == Acks.ALL && !current.hasEnoughInSync()) {
      return BatchResult.failed(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          "not enough in-sync replicas for min.insync.replicas; nothing was written");
    }
    if (acks != Acks.ALL && origin != AppendOrigin.CLIENT && !origin.allowsAnyFirstSequence()) {
      return BatchResult.failed(
          ErrorCode.INVALID_REQUIRED_ACKS,
          "a transaction needs acks=all: without a batch that is lost later it would be"
              + " incomplete");
    }
    // The batches that fill the queue may be waiting for this marker. One without acks never joins
    // it.
    return isFull() && !origin.isMarker() && acks != Acks.NONE
        ? BatchResult.failed(
            ErrorCode.THROTTLED,
            "too many batches of this partition wait for acknowledgement: " + pending())
        : null;
  }

  private boolean isMet(AppendCondition condition) {
    return condition.leaderEpoch() == partition.leaderEpoch()
        && condition.endOffset() == partition.log().endOffset();
  }

  private BatchResult unmet(AppendCondition condition) {
    return BatchResult.failed(
        ErrorCode.APPEND_CONDITION_FAILED,
        String.format(
            "the append requires leader epoch %s and end offset %s, but the partition is at %s and"
                + " %s; read the log again",
            condition.leaderEpoch(),
            condition.endOffset(),
            partition.leaderEpoch(),
            partition.log().endOffset()));
  }

  /** Without a lease, another node may lead and have a longer log, so no refusal is final. */
  private BatchResult unlessStale(BatchResult refusal) {
    return refusal.error().retriable() || partition.hasLease() ? refusal : unavailable();
  }

  private BatchResult unavailable() {
    return partition.offline().isPresent()
        ? BatchResult.failed(ErrorCode.STORAGE_ERROR, partition.offline().get())
        : BatchResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, PartitionReader.NOT_LEADING);
  }
}
