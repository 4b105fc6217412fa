package io.millrace.transaction;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.limit.StateMemory.Refusal;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionReply.ProducerGiven;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionRequest.AddPartitions;
import io.millrace.model.transaction.TransactionRequest.EndTransaction;
import io.millrace.model.transaction.TransactionRequest.InitProducerId;
import io.millrace.model.transaction.TransactionRequest.VerifyPartition;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which requests change transactions.
 *
 * <p>A request is accepted from the session that the client has or is just being given ({@link
 * TransactionValue#client}). The session before it ({@link TransactionValue#previous}) may only
 * repeat its last request, whose answer was lost.
 *
 * <p>All requests are in one class, since they share these rules.
 */
final class TransactionRequests {
  private final TransactionConfig config;
  private final LongSupplier producerIds;
  private final OpenTransactions open;
  private final WaitingRequests waiting;
  private final IntSupplier idCount;
  private final TransactionMemory memory;
  private final IdAdmission admission;

  /**
   * Creates the rules.
   *
   * @param producerIds returns a producer id that was never given before
   * @param idCount the number of known transactional ids
   */
  TransactionRequests(
      TransactionConfig config,
      LongSupplier producerIds,
      OpenTransactions open,
      WaitingRequests waiting,
      IntSupplier idCount,
      TransactionMemory memory,
      IdAdmission admission) {
    this.config = config;
    this.producerIds = producerIds;
    this.open = open;
    this.waiting = waiting;
    this.idCount = idCount;
    this.memory = memory;
    this.admission = admission;
  }

  void handle(TransactionBatch batch, long requestId, TransactionRequest<?> request) {
    TransactionValue value = batch.find(request.transactionalId());
    switch (request) {
      case TransactionRequest.Describe _ -> batch.reply(requestId, describe(value));
      case InitProducerId init -> initProducerId(batch, requestId, init, value);
      case EndTransaction end when value != null -> end(batch, requestId, end, value);
      case AddPartitions add when value != null -> {
        if (isAccepted(batch, requestId, request, add.producer(), value)) {
          addPartitions(batch, requestId, add, value);
        }
      }
      case VerifyPartition verify when value != null -> {
        if (isAccepted(batch, requestId, request, verify.producer(), value)) {
          verifyPartition(batch, requestId, verify, value);
        }
      }
      case EndTransaction _, AddPartitions _, VerifyPartition _ ->
          refuse(
              batch,
              requestId,
              request,
              ErrorCode.INVALID_PRODUCER_ID_MAPPING,
              "the transactional id is unknown or has expired; begin with InitProducerId");
      case TransactionRequest.ListTransactions _ ->
          throw new IllegalArgumentException("not about one transactional id: " + request);
    }
  }

  private static TransactionReply.Described describe(@Nullable TransactionValue value) {
    if (value == null) {
      ErrorCode error = ErrorCode.TRANSACTIONAL_ID_NOT_FOUND;
      return new TransactionReply.Described(
          error,
          error.sentence(),
          TransactionState.EMPTY,
          ProducerIdAndEpoch.NONE,
          0,
          TransactionValue.NO_TIME,
          List.of());
    }
    return new TransactionReply.Described(
        ErrorCode.NONE,
        "",
        value.state(),
        value.producer(),
        value.timeoutMs(),
        value.startMs(),
        value.partitions().stream().map(TransactionPartition::id).toList());
  }

  private void initProducerId(
      TransactionBatch batch,
      long requestId,
      InitProducerId request,
      @Nullable TransactionValue value) {
    ProducerIdAndEpoch current = request.current();
    boolean isNew = current.equals(ProducerIdAndEpoch.NONE);
    if (request.timeoutMs() < 1 || request.timeoutMs() > config.maxTimeoutMs()) {
      refuse(
          batch,
          requestId,
          request,
          ErrorCode.INVALID_TRANSACTION_TIMEOUT,
          "the transaction timeout is "
              + request.timeoutMs()
              + " ms, expected 1 to "
              + config.maxTimeoutMs());
    } else if (value == null) {
      create(batch, requestId, request);
    } else if (!isNew && !current.equals(value.client()) && !current.equals(value.previous())) {
      refuseFenced(batch, requestId, request);
    } else if (value.state().isPrepared()) {
      waiting.add(requestId, request, batch.nowNanos());
    } else if (value.isOngoing()) {
      open.fence(
          batch,
          request.transactionalId(),
          value,
          isNew ? ProducerIdAndEpoch.NONE : value.producer());
      waiting.add(requestId, request, batch.nowNanos());
    } else if (current.equals(value.previous()) && !isNew) {
      batch.reply(requestId, new ProducerGiven(value.producer(), value.lastCommitId()));
    } else {
      ProducerIdAndEpoch next =
          value.producer().hasNext() ? value.producer().raised() : newProducer();
      give(batch, requestId, request, next, value.lastCommitId());
    }
  }

  private void create(TransactionBatch batch, long requestId, InitProducerId request) {
    Refusal refusal = admission.admit(batch, request.transactionalId());
    if (refusal == null) {
      refusal = memory.refuseId(request.transactionalId());
    }
    if (refusal != null) {
      refuse(batch, requestId, request, refusal.error(), refusal.reason());
    } else if (idCount.getAsInt() < config.maxIds()) {
      give(batch, requestId, request, newProducer(), "");
    } else {
      refuse(
          batch,
          requestId,
          request,
          ErrorCode.POLICY_VIOLATION,
          "this coordinator has "
              + config.maxIds()
              + " transactional ids already; use the same ids again after a restart");
    }
  }

  private ProducerIdAndEpoch newProducer() {
    return new ProducerIdAndEpoch(producerIds.getAsLong(), 0);
  }

  private static void give(
      TransactionBatch batch,
      long requestId,
      InitProducerId request,
      ProducerIdAndEpoch given,
      String lastCommitId) {
    batch.put(
        request.transactionalId(),
        TransactionValue.empty(given, request.current(), request.timeoutMs(), batch.stampMs())
            .withLastCommitId(lastCommitId));
    batch.reply(requestId, new ProducerGiven(given, lastCommitId));
  }

  /** Whether to handle a request now: else it is refused or waits. */
  private boolean isAccepted(
      TransactionBatch batch,
      long requestId,
      TransactionRequest<?> request,
      ProducerIdAndEpoch producer,
      TransactionValue value) {
    if (producer.id() != value.client().id()) {
      refuse(
          batch,
          requestId,
          request,
          ErrorCode.INVALID_PRODUCER_ID_MAPPING,
          "producer id "
              + producer.id()
              + " does not belong to the transactional id any more; begin with InitProducerId");
      return false;
    } else if (!producer.equals(value.client())) {
      refuseFenced(batch, requestId, request);
      return false;
    } else if (value.state().isPrepared()) {
      waiting.add(requestId, request, batch.nowNanos());
      return false;
    }
    return true;
  }

  private void addPartitions(
      TransactionBatch batch, long requestId, AddPartitions request, TransactionValue value) {
    // Each partition asks for itself with its first batch, so this case must be cheap.
    if (request.partitions().size() == 1 && value.has(request.partitions().get(0).id())) {
      batch.reply(requestId, TransactionReply.Done.SUCCESS);
      return;
    }
    Set<PartitionId> known = new HashSet<>();
    value.partitions().forEach(partition -> known.add(partition.id()));
    List<TransactionPartition> added =
        request.partitions().stream().filter(partition -> known.add(partition.id())).toList();
    if (known.size() > config.maxPartitions()) {
      refuse(
          batch,
          requestId,
          request,
          ErrorCode.TRANSACTION_ABORTABLE,
          "a transaction can have "
              + config.maxPartitions()
              + " partitions at most; write to fewer in each (transaction.max.partitions)");
      return;
    }
    Refusal refusal = memory.refusePartitions(request.transactionalId(), value, known.size());
    if (refusal != null) {
      // Producers abort after this error, which frees memory, and give up after others.
      refuse(batch, requestId, request, ErrorCode.TRANSACTION_ABORTABLE, refusal.reason());
      return;
    }
    if (!added.isEmpty()) {
      open.add(batch, request.transactionalId(), value, added);
    }
    batch.reply(requestId, TransactionReply.Done.SUCCESS);
  }

  private static void verifyPartition(
      TransactionBatch batch, long requestId, VerifyPartition request, TransactionValue value) {
    if (value.has(request.partition())) {
      batch.reply(requestId, TransactionReply.Done.SUCCESS);
    } else {
      refuse(
          batch,
          requestId,
          request,
          ErrorCode.TRANSACTION_ABORTABLE,
          "partition "
              + request.partition()
              + " is not in the producer's open transaction; add it first");
    }
  }

  private void end(
      TransactionBatch batch, long requestId, EndTransaction request, TransactionValue value) {
    boolean raisesEpoch = request.version() == TransactionVersion.V2;
    ProducerIdAndEpoch asked = raisesEpoch ? value.previous() : value.producer();
    // After a restart, Flink ends transactions of the new protocol again by the old one.
    boolean isEndedAgain =
        request.producer().equals(value.previous()) && value.isEnded(request.commit());
    if (isEndedAgain || (!value.isOngoing() && request.producer().equals(asked))) {
      repeat(batch, requestId, request, value);
    } else if (isAccepted(batch, requestId, request, request.producer(), value)) {
      if (value.isOngoing() || !request.commit()) {
        // Without partitions, the abort fences a batch of this epoch that is still on its way.
        TransactionValue ended =
            open.end(
                batch,
                request.transactionalId(),
                request.commit() ? value.withLastCommitId(request.commitId()) : value,
                request.commit(),
                raisesEpoch);
        batch.reply(requestId, ProducerGiven.of(ended.client()));
      } else {
        refuseState(batch, requestId, request, value);
      }
    }
  }

  /** A request that comes again gets the same answer again; nobody can change the outcome. */
  private static void repeat(
      TransactionBatch batch, long requestId, EndTransaction request, TransactionValue value) {
    if (value.isEnded(request.commit())) {
      batch.reply(requestId, ProducerGiven.of(value.client()));
    } else if (request.version() == TransactionVersion.V2 && value.isEnded(false)) {
      // As after a timeout. Applications recover from this error, and end at INVALID_TXN_STATE.
      refuseFenced(batch, requestId, request);
    } else {
      refuseState(batch, requestId, request, value);
    }
  }

  private static void refuseState(
      TransactionBatch batch, long requestId, EndTransaction request, TransactionValue value) {
    refuse(
        batch,
        requestId,
        request,
        ErrorCode.INVALID_TXN_STATE,
        "cannot "
            + (request.commit() ? "commit" : "abort")
            + " a transaction in state "
            + value.state()
            + "; begin another");
  }

  private static void refuseFenced(
      TransactionBatch batch, long requestId, TransactionRequest<?> request) {
    ErrorCode error = ErrorCode.PRODUCER_FENCED;
    refuse(
        batch,
        requestId,
        request,
        error,
        error.sentence() + " A new session begins with InitProducerId.");
  }

  static void refuse(
      TransactionBatch batch,
      long requestId,
      TransactionRequest<?> request,
      ErrorCode error,
      String reason) {
    boolean isGiven = request instanceof InitProducerId || request instanceof EndTransaction;
    batch.reply(
        requestId,
        isGiven ? ProducerGiven.refused(error, reason) : new TransactionReply.Done(error, reason));
  }
}
