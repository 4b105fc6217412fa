package io.millrace.endpoint.transaction;

import io.millrace.bus.client.Retry;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.transaction.TransactionContent.Batch;
import io.millrace.endpoint.transaction.TransactionContent.CommitId;
import io.millrace.endpoint.transaction.TransactionContent.PartitionBatches;
import io.millrace.endpoint.transaction.TransactionWriter.Outcome;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionReply.ProducerGiven;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionRequest.AddPartitions;
import io.millrace.model.transaction.TransactionRequest.EndTransaction;
import io.millrace.model.transaction.TransactionRequest.InitProducerId;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The producer of one transaction. It begins a session of its transactional id, which aborts what
 * an earlier session has left open, writes all batches and positions, and commits. Every step can
 * be repeated without effect, so errors that pass are retried until the deadline.
 *
 * <p>Threading: its event loop.
 */
final class TransactionalProducer {
  private static final int RETRY_MS = 50;

  /** Errors that pass by themselves. */
  private static final Set<ErrorCode> TEMPORARY =
      EnumSet.of(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.LEADER_NOT_AVAILABLE,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.THROTTLED,
          ErrorCode.SPLIT_IN_PROGRESS,
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          ErrorCode.NOT_COORDINATOR,
          ErrorCode.CONCURRENT_TRANSACTIONS);

  /** Errors of a session after which a newer one has begun. */
  private static final Set<ErrorCode> FENCED =
      EnumSet.of(
          ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_PRODUCER_EPOCH,
          ErrorCode.INVALID_PRODUCER_ID_MAPPING);

  /** Errors after which a coordinator may have done what it was asked for. */
  private static final Set<ErrorCode> UNCLEAR =
      EnumSet.of(ErrorCode.NOT_COORDINATOR, ErrorCode.REQUEST_TIMED_OUT, ErrorCode.SHUTTING_DOWN);

  private final ProducerPool.Services services;
  private final String transactionalId;
  private final long deadlineNanos;
  private ProducerIdAndEpoch session = ProducerIdAndEpoch.NONE;
  private final List<ProduceRequest.Entry> firstBatches = new ArrayList<>();
  private final List<Promise<BatchResult>> firstResults = new ArrayList<>();
  private boolean isGathering;
  private boolean mayBeCommitted;
  private boolean areMarkersWritten;

  TransactionalProducer(
      ProducerPool.Services services, String transactionalId, long deadlineNanos) {
    this.services = services;
    this.transactionalId = transactionalId;
    this.deadlineNanos = deadlineNanos;
  }

  /** Begins a session and returns the id of the last committed transaction. */
  Future<String> lastCommitId() {
    return begin()
        .map(ProducerGiven::lastCommitId)
        .recover(cause -> Future.failedFuture(failure(cause)));
  }

  /** The state of its transactional id, without beginning a session; an unknown id is empty. */
  Future<TransactionState> state() {
    return services
        .clients()
        .transactions()
        .ask(new TransactionRequest.Describe(transactionalId), deadlineNanos)
        .map(TransactionReply.Described::state);
  }

  /** Writes the transaction; called once. */
  Future<Outcome> write(TransactionContent content) {
    String commitId = content.commitId().map(CommitId::id).orElse("");
    return begin()
        .compose(
            given -> {
              if (!commitId.isEmpty() && commitId.equals(given.lastCommitId())) {
                return Future.succeededFuture(Outcome.COMMITTED_BEFORE);
              }
              content.commitId().ifPresent(id -> requireNext(id, given.lastCommitId()));
              session = given.producer();
              return addPartitions(content)
                  .compose(added -> append(content))
                  .compose(written -> commit(commitId))
                  .onFailure(cause -> abort())
                  .compose(ended -> awaitMarkers(ended.producer()))
                  .map(Outcome.COMMITTED);
            })
        .recover(cause -> Future.failedFuture(failure(cause)));
  }

  /**
   * Refuses a request that comes after a later one, for instance because it waited in a broker that
   * had stalled. An id that has expired has no last commit.
   */
  private static void requireNext(CommitId id, String lastId) {
    String previousId = id.previousId();
    if (previousId != null && !lastId.isEmpty() && !previousId.equals(lastId)) {
      throw new StreamException(
          ErrorCode.PRODUCER_FENCED,
          "'%s' has committed '%s' since '%s'; another client uses the same transactionalId"
              .formatted(id.transactionalId(), lastId, previousId));
    }
  }

  private Future<ProducerGiven> begin() {
    InitProducerId init =
        new InitProducerId(
            transactionalId, services.transactionTimeoutMs(), ProducerIdAndEpoch.NONE);
    return retry(
        () ->
            services
                .clients()
                .transactions()
                .findCoordinator(transactionalId)
                .compose(found -> ask(init)));
  }

  private <R extends TransactionReply> Future<R> ask(TransactionRequest<R> request) {
    return services
        .clients()
        .transactions()
        .ask(request, deadlineNanos)
        .map(
            reply -> {
              requireNone(reply.error(), reply.reason());
              return reply;
            });
  }

  /**
   * Adds the partitions in one step. Otherwise each would add itself with its first batch, and the
   * coordinator would store the whole list again each time.
   */
  private Future<?> addPartitions(TransactionContent content) {
    ClusterImage image = services.clients().image();
    List<TransactionPartition> all =
        content.partitions().stream()
            .map(PartitionBatches::id)
            .filter(id -> takesMarkers(image, id))
            .map(id -> new TransactionPartition(id, image.version()))
            .toList();
    return all.size() < 2
        ? Future.succeededFuture()
        : retry(() -> ask(new AddPartitions(transactionalId, session, all)));
  }

  /**
   * A partition that may refuse its batch has to add itself. It would refuse the abort's marker
   * too, and the next transactions would wait for that.
   */
  private static boolean takesMarkers(ClusterImage image, PartitionId id) {
    return image.topic(id.topicId()).filter(topic -> !topic.isInternal()).isPresent()
        && image
            .partition(id)
            .filter(one -> one.leader().isPresent())
            .filter(one -> one.inSyncReplicas().size() >= one.settledReplicas())
            .isPresent();
  }

  private Future<?> append(TransactionContent content) {
    List<Future<?>> parts = new ArrayList<>();
    isGathering = true;
    content.partitions().forEach(partition -> parts.add(append(partition)));
    isGathering = false;
    services.clients().appendEach(firstBatches, firstResults, deadlineNanos);
    content.offsets().ifPresent(offsets -> parts.add(retry(() -> commit(offsets))));
    return Future.all(parts);
  }

  private Future<?> append(PartitionBatches partition) {
    Future<BatchResult> last = Future.succeededFuture();
    int sequence = 0;
    for (Batch batch : partition.batches()) {
      ByteBuffer bytes = batch.bytes();
      BatchHeader.setTransaction(bytes, 0, session.id(), (short) session.epoch(), sequence);
      sequence = BatchHeader.sequenceAfter(sequence, BatchHeader.recordCount(bytes, 0));
      last =
          last.compose(before -> retry(() -> append(partition, bytes)))
              .onSuccess(batch.whenAppended()::accept);
    }
    return last;
  }

  private Future<BatchResult> append(PartitionBatches partition, ByteBuffer batch) {
    // A copy, since an earlier attempt may still be being read.
    ByteBuf copy = ByteBufAllocator.DEFAULT.directBuffer(batch.remaining());
    ProduceRequest.Entry entry =
        new ProduceRequest.Entry(
            partition.id(),
            new OwnedBuffer(copy.writeBytes(batch.duplicate())),
            new ProducerTransaction(transactionalId, TransactionVersion.V2));
    return send(entry.placedBy(partition.partitionCount()))
        .map(
            result -> {
              if (result.error() != ErrorCode.NONE) {
                String reason = "partition " + partition.name() + ": " + result.reason();
                throw new StreamException(result.error(), reason);
              }
              return result;
            });
  }

  /** The first batches of all partitions go in one round. */
  private Future<BatchResult> send(ProduceRequest.Entry entry) {
    if (!isGathering) {
      return services.clients().append(entry, deadlineNanos);
    }
    firstBatches.add(entry);
    firstResults.add(Promise.promise());
    return firstResults.getLast().future();
  }

  private Future<GroupReply.OffsetsCommitted> commit(GroupRequest.CommitOffsets offsets) {
    GroupRequest.CommitInTransaction request =
        new GroupRequest.CommitInTransaction(
            offsets, transactionalId, session, TransactionVersion.V2);
    return services
        .clients()
        .askGroup(request, () -> deadlineNanos)
        .map(
            reply -> {
              for (GroupReply.PartitionResult one : reply.partitions()) {
                requireNone(one.error().code(), one.partition() + ": " + one.error().reason());
              }
              return reply;
            });
  }

  private static void requireNone(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error, reason);
    }
  }

  private Future<ProducerGiven> commit(String commitId) {
    EndTransaction end =
        new EndTransaction(transactionalId, session, true, TransactionVersion.V2, commitId);
    return retry(
        () ->
            ask(end)
                .onFailure(
                    cause -> mayBeCommitted |= UNCLEAR.contains(StreamException.of(cause).code())));
  }

  /**
   * Waits until readers see the transaction: the coordinator answers an addition of nothing once
   * all markers are written. The transaction is committed already, whatever the answer is.
   */
  private Future<?> awaitMarkers(ProducerIdAndEpoch next) {
    return retry(() -> ask(new AddPartitions(transactionalId, next, List.of())))
        .onSuccess(done -> areMarkersWritten = true)
        .otherwiseEmpty();
  }

  /** Whether the transaction is known to be complete, so that the next need not wait for it. */
  boolean isComplete() {
    return areMarkersWritten;
  }

  /** Aborts at once what the timeout, or the next session, would abort as well. */
  private void abort() {
    long endNanos =
        services.time().monotonicNanos()
            + TimeUnit.MILLISECONDS.toNanos(services.transactionTimeoutMs());
    services
        .clients()
        .transactions()
        .ask(new EndTransaction(transactionalId, session, false, TransactionVersion.V2), endNanos);
  }

  private <T> Future<T> retry(Supplier<Future<T>> attempt) {
    return new Retry(RETRY_MS, services.time()::monotonicNanos, services.later())
        .until(deadlineNanos, TEMPORARY::contains, attempt);
  }

  /** The outcome of a batch may be unknown, but not that of a transaction without a commit. */
  private StreamException failure(Throwable cause) {
    StreamException known = StreamException.of(cause);
    if (mayBeCommitted) {
      return new StreamException(
          ErrorCode.UNKNOWN_OUTCOME,
          "the transaction's coordinator did not answer in time; the transaction may be committed");
    }
    if (FENCED.contains(known.code()) && !session.equals(ProducerIdAndEpoch.NONE)) {
      return new StreamException(
          ErrorCode.CONCURRENT_TRANSACTIONS,
          "a later request with the same transactionalId, or its timeout, has aborted the transaction");
    }
    return known.code() == ErrorCode.UNKNOWN_OUTCOME
        ? new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "the transaction could not be written in time and is aborted")
        : known;
  }
}
