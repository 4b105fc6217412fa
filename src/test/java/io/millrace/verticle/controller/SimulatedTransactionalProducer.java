package io.millrace.verticle.controller;

import static io.millrace.partition.ReplicationHistory.check;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionReply.ProducerGiven;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.partition.TestBatches;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.SimulatedTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A client of a {@link ClusterWorld} with one transaction after the other. It sends the same again
 * until it has an answer, aborts when it has waited for long, and begins another session when it is
 * fenced.
 */
final class SimulatedTransactionalProducer {
  private static final int TRANSACTION_TIMEOUT_MS = 4_000;
  private static final long ANSWER_NANOS = 1_500 * SimulatedTime.MS;
  private static final int PACE_MS = 60;
  private static final int MAX_FAILURES = 12;

  private final ClusterWorld world;
  private final ClusterTransactions transactions;
  private final Random random;
  private final String id;
  private final List<PartitionId> partitions;
  private final Map<PartitionId, Integer> sequences = new HashMap<>();
  private ProducerIdAndEpoch session = ProducerIdAndEpoch.NONE;
  private int toWrite;
  private int failures;
  private int attempt;
  private boolean stopped;
  private boolean idle;

  SimulatedTransactionalProducer(
      ClusterWorld world,
      ClusterTransactions transactions,
      String id,
      List<PartitionId> partitions) {
    this.world = world;
    this.transactions = transactions;
    this.random = world.random();
    this.id = id;
    this.partitions = partitions;
  }

  /** Has no other transaction after this one. */
  void stop() {
    stopped = true;
  }

  void requireIdle() {
    check(idle, "NothingHangs: producer %s has no end of its transaction", session);
  }

  /** Begins a session: either a new one, or the next epoch of this one (KIP-360). */
  void begin() {
    ProducerIdAndEpoch current = random.nextBoolean() ? session : ProducerIdAndEpoch.NONE;
    ask(new TransactionRequest.InitProducerId(id, TRANSACTION_TIMEOUT_MS, current), this::given);
  }

  private void given(TransactionReply reply) {
    if (reply instanceof ProducerGiven given && given.error() == ErrorCode.NONE) {
      session = given.producer();
      sequences.clear();
      failures = 0;
      toWrite = 1 + random.nextInt(5);
      if (stopped) {
        idle = true;
      } else {
        later(this::write);
      }
    } else {
      session = ProducerIdAndEpoch.NONE;
      later(this::begin);
    }
  }

  private void write() {
    PartitionId partition = partitions.get(random.nextInt(partitions.size()));
    int sequence = sequences.getOrDefault(partition, 0);
    RecordBatchBuilder builder =
        TestBatches.from(session.id(), session.epoch(), sequence).transactional();
    send(
        partition,
        ClusterTransactions.bytes(
            world.counter() != null && random.nextInt(4) == 0
                ? TestBatches.keyed(builder, ClusterCounter.RESET)
                : TestBatches.transactional(1, session.id(), session.epoch(), sequence)));
  }

  private void send(PartitionId partition, byte[] batch) {
    Consumer<ErrorCode> answer = once(error -> onWritten(partition, batch, error));
    ProducerTransaction transaction = new ProducerTransaction(id, TransactionVersion.V2);
    world.fromClient(
        world.likelyLeader(partition),
        (node, back) -> node.produce(partition, batch.clone(), transaction, ANSWER_NANOS, back),
        answer);
    world.time().after(ANSWER_NANOS, () -> answer.accept(ErrorCode.REQUEST_TIMED_OUT));
  }

  private void onWritten(PartitionId partition, byte[] batch, ErrorCode error) {
    if (error == ErrorCode.NONE) {
      sequences.merge(partition, 1, Integer::sum);
      transactions.onAcknowledged(session, partition);
      later(--toWrite > 0 ? this::write : () -> end(random.nextInt(4) > 0));
    } else if (error.retriable() && ++failures < MAX_FAILURES && random.nextInt(15) > 0) {
      later(() -> send(partition, batch));
    } else {
      end(false); // Whether the last batch is there or still comes, nobody knows.
    }
  }

  private void end(boolean isCommit) {
    ask(
        new TransactionRequest.EndTransaction(id, session, isCommit, TransactionVersion.V2),
        reply -> {
          if (reply.error() == ErrorCode.NONE) {
            transactions.onTold(session, isCommit);
          }
          given(reply);
        });
  }

  /** Asks the coordinator until it answers with something else than to try again. */
  private void ask(TransactionRequest<?> request, Consumer<TransactionReply> whenAnswered) {
    Consumer<TransactionReply> answer =
        once(
            reply -> {
              if (reply.error().retriable()) {
                later(() -> ask(request, whenAnswered));
              } else {
                whenAnswered.accept(reply);
              }
            });
    transactions
        .coordinator(world.log().committed().cluster())
        .ifPresent(to -> world.fromClient(to, (node, back) -> node.ask(request, back), answer));
    world
        .time()
        .after(
            ANSWER_NANOS,
            () -> answer.accept(new TransactionReply.Done(ErrorCode.REQUEST_TIMED_OUT, "")));
  }

  /** Only the first answer counts, and none to an earlier question. */
  private <T> Consumer<T> once(Consumer<T> target) {
    int mine = ++attempt;
    return answer -> {
      if (mine == attempt) {
        attempt++;
        target.accept(answer);
      }
    };
  }

  private void later(Runnable what) {
    world.time().after(world.time().between(0, PACE_MS), what);
  }
}
