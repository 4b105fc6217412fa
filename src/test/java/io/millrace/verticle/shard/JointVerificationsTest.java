package io.millrace.verticle.shard;

import static io.millrace.model.transaction.TransactionVersion.V1;
import static io.millrace.model.transaction.TransactionVersion.V2;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply.Done;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.partition.TransactionalAppend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JointVerificationsTest {
  private static final long IMAGE_VERSION = 7;
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(9, 0);

  private final ManualTime time = new ManualTime();
  private final ArrayDeque<Runnable> later = new ArrayDeque<>();
  private final List<Asked> asked = new ArrayList<>();
  private final List<String> answers = new ArrayList<>();
  private final JointVerifications verifications =
      new JointVerifications(
          (request, deadline, whenAnswered) ->
              asked.add(new Asked(request, deadline, whenAnswered)),
          later::add,
          () -> IMAGE_VERSION,
          time);

  private record Asked(
      TransactionRequest<?> request, long deadlineNanos, Consumer<Done> whenAnswered) {}

  private record Batch(
      ProducerTransaction transaction, ProducerIdAndEpoch producer, long deadlineNanos)
      implements TransactionalAppend {
    @Override
    public boolean append(boolean isVerified) {
      throw new AssertionError("only the partition appends");
    }

    @Override
    public void refuse(ErrorCode error, String reason) {
      throw new AssertionError("only the partition refuses");
    }
  }

  @Test
  void shouldAddThePartitionsOfBatchesThatArriveTogetherByOneRequest() {
    // given
    verify(0, batch("pay", PRODUCER, V2, 800));
    verify(1, batch("pay", PRODUCER, V2, 200));
    verify(2, batch("pay", PRODUCER, V2, 600));

    // when
    runLater();
    asked.getFirst().whenAnswered().accept(new Done(ErrorCode.PRODUCER_FENCED, ""));

    // then
    assertThat(asked).extracting(Asked::request).containsExactly(adding("pay", PRODUCER, 0, 1, 2));
    assertThat(asked.getFirst().deadlineNanos() - time.monotonicNanos())
        .as("half of the shortest wait")
        .isEqualTo(100);
    assertThat(answers)
        .containsExactly("0 PRODUCER_FENCED", "1 PRODUCER_FENCED", "2 PRODUCER_FENCED");
  }

  @Test
  void shouldKeepTheSessionsApart() {
    // given
    verify(0, batch("pay", PRODUCER, V2, 800));
    verify(1, batch("pay", PRODUCER.raised(), V2, 800));
    verify(2, batch("ship", PRODUCER, V2, 800));
    verify(3, batch("pay", PRODUCER, V1, 800));

    // when
    runLater();

    // then
    assertThat(asked)
        .extracting(Asked::request)
        .containsExactlyInAnyOrder(
            adding("pay", PRODUCER, 0),
            adding("pay", PRODUCER.raised(), 1),
            adding("ship", PRODUCER, 2),
            new TransactionRequest.VerifyPartition("pay", PRODUCER, idOf(3)));
  }

  /** The answer to an earlier request may be about a transaction that has ended since. */
  @Test
  void shouldNotAnswerABatchByARequestThatLeftBeforeIt() {
    // given
    verify(0, batch("pay", PRODUCER, V2, 800));
    runLater();
    verify(1, batch("pay", PRODUCER, V2, 800));

    // when
    asked.getFirst().whenAnswered().accept(Done.SUCCESS);
    runLater();

    // then
    assertThat(answers).containsExactly("0 NONE");
    assertThat(asked)
        .extracting(Asked::request)
        .containsExactly(adding("pay", PRODUCER, 0), adding("pay", PRODUCER, 1));
  }

  private Batch batch(
      String id, ProducerIdAndEpoch producer, TransactionVersion version, long waitNanos) {
    return new Batch(
        new ProducerTransaction(id, version), producer, time.monotonicNanos() + waitNanos);
  }

  private void verify(int partition, Batch batch) {
    verifications.verify(
        idOf(partition), batch, answer -> answers.add(partition + " " + answer.error()));
  }

  private void runLater() {
    while (!later.isEmpty()) {
      later.remove().run();
    }
  }

  private static TransactionRequest<?> adding(
      String id, ProducerIdAndEpoch producer, int... partitions) {
    return new TransactionRequest.AddPartitions(
        id,
        producer,
        IntStream.of(partitions)
            .mapToObj(number -> new TransactionPartition(idOf(number), IMAGE_VERSION))
            .toList());
  }

  private static PartitionId idOf(int number) {
    return new PartitionId(new TopicId(1, 1), number);
  }
}
