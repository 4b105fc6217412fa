package io.millrace.verticle.shard;

import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.partition.TransactionVerifier;
import io.millrace.partition.TransactionalAppend;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The questions of a shard's partitions to the coordinators of transactions. By the new protocol,
 * the first batch of a transaction adds the partition to it. The coordinator stores the whole list
 * with each addition, so the partitions whose batches arrive together are added by one request.
 *
 * <p>Threading: the shard's thread.
 */
final class JointVerifications implements TransactionVerifier {
  private final TransactionCoordinators coordinators;
  private final Consumer<Runnable> later;
  private final LongSupplier imageVersion;
  private final TimeSource time;
  private final Map<Session, List<Question>> gathered = new HashMap<>();

  private record Session(String transactionalId, ProducerIdAndEpoch producer) {}

  private record Question(
      TransactionPartition partition,
      long deadlineNanos,
      Consumer<TransactionReply.Done> whenAnswered) {}

  /**
   * @param later runs a task on the shard's thread, after the events that wait for it
   */
  JointVerifications(
      TransactionCoordinators coordinators,
      Consumer<Runnable> later,
      LongSupplier imageVersion,
      TimeSource time) {
    this.coordinators = coordinators;
    this.later = later;
    this.imageVersion = imageVersion;
    this.time = time;
  }

  @Override
  public void verify(
      PartitionId partition,
      TransactionalAppend batch,
      Consumer<TransactionReply.Done> whenAnswered) {
    String id = batch.transaction().transactionalId();
    long nowNanos = time.monotonicNanos();
    // Half of the time, since the batch's sender is to hear of a failure.
    long deadlineNanos = nowNanos + (batch.deadlineNanos() - nowNanos) / 2;
    if (batch.transaction().version() == TransactionVersion.V1) {
      coordinators.ask(
          new TransactionRequest.VerifyPartition(id, batch.producer(), partition),
          deadlineNanos,
          whenAnswered);
      return;
    }
    Session session = new Session(id, batch.producer());
    List<Question> questions = gathered.computeIfAbsent(session, first -> new ArrayList<>());
    questions.add(
        new Question(
            new TransactionPartition(partition, imageVersion.getAsLong()),
            deadlineNanos,
            whenAnswered));
    if (questions.size() == 1) {
      later.accept(() -> ask(session, questions));
    }
  }

  private void ask(Session session, List<Question> questions) {
    gathered.remove(session);
    long deadlineNanos = questions.getFirst().deadlineNanos();
    List<TransactionPartition> partitions = new ArrayList<>(questions.size());
    for (Question question : questions) {
      partitions.add(question.partition());
      deadlineNanos += Math.min(0, question.deadlineNanos() - deadlineNanos);
    }
    coordinators.ask(
        new TransactionRequest.AddPartitions(
            session.transactionalId(), session.producer(), partitions),
        deadlineNanos,
        answer ->
            questions.forEach(each -> Events.guard(() -> each.whenAnswered().accept(answer))));
  }
}
