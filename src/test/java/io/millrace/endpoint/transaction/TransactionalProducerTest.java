package io.millrace.endpoint.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.NoGroups;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.client.TransactionClient;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.endpoint.transaction.TransactionContent.Batch;
import io.millrace.endpoint.transaction.TransactionContent.PartitionBatches;
import io.millrace.endpoint.transaction.TransactionWriter.Outcome;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionRequest.AddPartitions;
import io.millrace.model.transaction.TransactionRequest.EndTransaction;
import io.millrace.model.transaction.TransactionState;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients are told of a transaction when something fails on the way. */
class TransactionalProducerTest implements TimeSource, TransactionClient {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, 0);

  private final InMemoryPartitions partitions = new InMemoryPartitions();
  private final InMemoryMetadata metadata = new InMemoryMetadata(partitions);
  private final List<TransactionRequest<?>> asked = new ArrayList<>();
  private Function<TransactionRequest<?>, ErrorCode> coordinator = request -> ErrorCode.NONE;
  private final Set<String> awaitingMarkers = new HashSet<>();
  private final ProducerPool pool =
      new ProducerPool(
          new ProducerPool.Services(
              this,
              this::later,
              TestClients.of(metadata, partitions, new NoGroups(), this, null, null, null),
              1_000),
          "pool-");
  private long nowNanos;

  @BeforeEach
  void openPartition() {
    partitions.open(PARTITION);
  }

  @ParameterizedTest
  @CsvSource({
    "NONE,              NONE,                      NONE,                    NONE",
    "NONE,              NONE,                      CONCURRENT_TRANSACTIONS, NONE",
    "NONE,              NONE,                      PRODUCER_FENCED,         NONE",
    "NONE,              NOT_COORDINATOR,           NONE,                    UNKNOWN_OUTCOME",
    "NONE,              SHUTTING_DOWN,             NONE,                    UNKNOWN_OUTCOME",
    "NONE,              COORDINATOR_NOT_AVAILABLE, NONE,                   "
        + " COORDINATOR_NOT_AVAILABLE",
    "NONE,              PRODUCER_FENCED,           NONE,                   "
        + " CONCURRENT_TRANSACTIONS",
    "UNKNOWN_OUTCOME,   NONE,                      NONE,                    REQUEST_TIMED_OUT",
    "MESSAGE_TOO_LARGE, NONE,                      NONE,                    MESSAGE_TOO_LARGE",
  })
  void shouldTellWhetherTheTransactionIsCommitted(
      ErrorCode ofBatch, ErrorCode ofCommit, ErrorCode ofMarkers, ErrorCode expected) {
    // given
    partitions.failWith(ofBatch);
    coordinator =
        request ->
            request instanceof EndTransaction end && end.commit()
                ? ofCommit
                : request instanceof AddPartitions ? ofMarkers : ErrorCode.NONE;

    // when
    Future<Outcome> outcome = write();

    // then
    assertThat(errorOf(outcome)).isEqualTo(expected);
    boolean isAborted =
        asked.stream().anyMatch(one -> one instanceof EndTransaction e && !e.commit());
    assertThat(isAborted).isEqualTo(expected != ErrorCode.NONE);
  }

  @Test
  void shouldRepeatACommitWhoseAnswerWasLost() {
    // given
    coordinator =
        request ->
            request instanceof EndTransaction
                    && !(asked.get(asked.size() - 2) instanceof EndTransaction)
                ? ErrorCode.NOT_COORDINATOR
                : ErrorCode.NONE;

    // when // then
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldUseAnIdAgainOnlyOnceItsMarkersAreWritten() {
    // given
    coordinator =
        request -> {
          if (request instanceof EndTransaction && request.transactionalId().equals("pool-0")) {
            awaitingMarkers.add("pool-0");
          }
          return ErrorCode.NONE;
        };
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);

    // when // then
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);
    awaitingMarkers.clear();
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);
    assertThat(asked)
        .filteredOn(EndTransaction.class::isInstance)
        .map(TransactionRequest::transactionalId)
        .containsExactly("pool-0", "pool-1", "pool-1", "pool-0");
  }

  @Test
  void shouldPassOverIdsWhoseMarkersWaitSinceBeforeTheStart() {
    // given
    awaitingMarkers.addAll(List.of("pool-0", "pool-1"));

    // when // then
    assertThat(errorOf(write())).isEqualTo(ErrorCode.NONE);
    assertThat(nowNanos).isZero();
  }

  @Test
  void shouldAddThePartitionsInOneRequestExceptThoseThatMayRefuseAMarker() {
    // given
    TopicName name = new TopicName("t");
    TopicImage topic = metadata.createTopic(name, 3, Map.of(), false).result();
    metadata.lead(name, 1, new NodeId(0), new NodeId(1), new NodeId(2));

    // when
    Future<Outcome> outcome = write(IntStream.range(0, 3).mapToObj(topic::partitionId).toList());

    // then
    assertThat(errorOf(outcome)).isEqualTo(ErrorCode.NONE);
    assertThat(asked)
        .filteredOn(AddPartitions.class::isInstance)
        .map(request -> ((AddPartitions) request).partitions().size())
        .containsExactly(2, 0);
  }

  private Future<Outcome> write() {
    return write(List.of(PARTITION));
  }

  private static PartitionBatches oneRecordFor(PartitionId id) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100);
    batch.append(1, new byte[1], null, List.of());
    return new PartitionBatches(
        id,
        new TopicPartition(new TopicName("t"), id.partition()),
        List.of(new Batch(batch.build(), result -> {})));
  }

  private Future<Outcome> write(List<PartitionId> to) {
    TransactionContent content =
        new TransactionContent(
            to.stream().map(TransactionalProducerTest::oneRecordFor).toList(),
            Optional.empty(),
            Optional.empty());
    return pool.write(content, nowNanos + TimeUnit.SECONDS.toNanos(1));
  }

  private static ErrorCode errorOf(Future<Outcome> outcome) {
    assertThat(outcome.isComplete()).isTrue();
    return outcome.succeeded() ? ErrorCode.NONE : ((StreamException) outcome.cause()).code();
  }

  private Future<Long> later(long delayMs) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(delayMs);
    return Future.succeededFuture(0L);
  }

  @Override
  public long wallClockMs() {
    return 0;
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }

  @Override
  @SuppressWarnings("unchecked") // each request names the type of its reply
  public <R extends TransactionReply> Future<R> ask(
      TransactionRequest<R> request, long deadlineNanos) {
    asked.add(request);
    boolean waits = awaitingMarkers.contains(request.transactionalId());
    if (request instanceof TransactionRequest.Describe) {
      TransactionState state = waits ? TransactionState.PREPARE_COMMIT : TransactionState.EMPTY;
      return Future.succeededFuture(
          (R)
              new TransactionReply.Described(
                  ErrorCode.NONE, "", state, PRODUCER, 1, -1, List.of()));
    }
    ErrorCode error = waits ? ErrorCode.CONCURRENT_TRANSACTIONS : coordinator.apply(request);
    if (error != ErrorCode.NONE) {
      return Future.failedFuture(new StreamException(error));
    }
    TransactionReply reply =
        request instanceof AddPartitions
            ? TransactionReply.Done.SUCCESS
            : TransactionReply.ProducerGiven.of(PRODUCER);
    return Future.succeededFuture((R) reply);
  }

  @Override
  public Future<List<ListedTransaction>> listAll(long deadlineNanos) {
    return list(deadlineNanos);
  }

  @Override
  public Future<List<ListedTransaction>> list(long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String transactionalId) {
    return Future.succeededFuture(new CoordinatorLocation(new NodeId(0), PARTITION));
  }
}
