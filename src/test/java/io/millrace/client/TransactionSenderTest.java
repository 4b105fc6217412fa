package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions of a producer, with a broker that loses requests and replies or is late. */
class TransactionSenderTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, this::answer);
  private final List<String> committed = new ArrayList<>();
  private final ArrayDeque<ProduceTransaction> late = new ArrayDeque<>();
  private String lastCommitId = "";
  private Random random = new Random(0);
  private int faults;

  private Producer producer(String... settings) {
    return new Producer(
        ProducerSettings.of(SettingPairs.of(settings)),
        Partitioners.BY_KEY,
        loop,
        broker,
        new Random(7));
  }

  private static Transaction transaction(int number) {
    return Transaction.of(List.of(ProducerRecord.ofText("orders", null, Integer.toString(number))));
  }

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (!(message instanceof ProduceTransaction request)) {
      return List.of();
    }
    if (request.getTopics().stream().anyMatch(one -> one.getTopic().equals("missing"))) {
      return List.of(refusal(request, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
    if (!late.isEmpty() && random.nextBoolean()) {
      carryOut(late.poll());
    }
    switch (faults == 0 ? 0 : random.nextInt(5)) {
      case 1 -> {
        faults--;
        loop.execute(broker::cut);
        return List.of();
      }
      case 2 -> {
        faults--;
        late.add(request);
        loop.execute(broker::cut);
        return List.of();
      }
      case 3 -> {
        faults--;
        carryOut(request);
        loop.execute(broker::cut);
        return List.of();
      }
      case 4 -> {
        faults--;
        return List.of(refusal(request, ErrorCode.CONCURRENT_TRANSACTIONS));
      }
      default -> {
        return List.of(carryOut(request));
      }
    }
  }

  private SpecificRecord carryOut(ProduceTransaction request) {
    boolean isDuplicate = request.getCommitId().equals(lastCommitId);
    if (!request.getTopics().isEmpty() && !isDuplicate) {
      String previous = request.getPreviousCommitId();
      if (previous != null && !previous.equals(lastCommitId)) {
        return refusal(request, ErrorCode.PRODUCER_FENCED);
      }
      lastCommitId = request.getCommitId();
      committed.add(
          StandardCharsets.UTF_8
              .decode(request.getTopics().get(0).getRecords().get(0).getValue().duplicate())
              .toString());
    }
    return new TransactionProduced(request.getRequestId(), List.of(), isDuplicate, lastCommitId);
  }

  private static SpecificRecord refusal(ProduceTransaction request, ErrorCode code) {
    return ModelBroker.error(request.getRequestId(), new StreamException(code));
  }

  @Test
  void shouldFailOnlyTheTransactionWhoseTopicIsMissing() {
    // given
    Producer producer = producer();

    // when
    Future<?> bad =
        producer.sendTransaction(
            Transaction.of(List.of(ProducerRecord.ofText("missing", null, "0"))));
    Future<?> good = producer.sendTransaction(transaction(1));
    loop.runFor(65_000);

    // then
    assertThat(((StreamException) bad.cause()).code())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(good.cause()).isNull();
    assertThat(committed).containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "cashier"})
  void shouldCommitEachTransactionOnceInOrder(String transactionalId) {
    // given
    List<String> expected = new ArrayList<>();
    List<Future<?>> sent = new ArrayList<>();
    for (int seed = 0; seed < 200; seed++) {
      random = new Random(seed);
      Producer producer = producer("transactional.id", transactionalId);
      lastCommitId = transactionalId.isEmpty() ? "" : lastCommitId;
      late.clear();
      faults = 20;

      // when
      IntStream.range(expected.size(), expected.size() + 10)
          .forEach(
              number -> {
                expected.add(Integer.toString(number));
                sent.add(producer.sendTransaction(transaction(number)));
              });
      Future<Void> closed = producer.close();

      // then
      assertThat(loop.runUntil(closed::isComplete, 600_000)).isTrue();
      assertThat(committed).as("seed %d", seed).isEqualTo(expected);
    }
    assertThat(sent).allMatch(Future::succeeded);
  }

  @Test
  void shouldSayWhenATransactionMayBeCommittedAndGoOnAfterIt() {
    // given
    Producer producer = producer("delivery.timeout.ms", "100", "request.timeout.ms", "50");
    Future<?> first = producer.sendTransaction(transaction(1));
    loop.runUntil(first::isComplete, 10_000);
    random =
        new Random() {
          @Override
          public int nextInt(int bound) {
            return 3; // The reply is lost.
          }
        };
    faults = 1_000;

    // when
    Future<?> second = producer.sendTransaction(transaction(2));
    loop.runUntil(second::isComplete, 10_000);
    faults = 0;
    Future<?> third = producer.sendTransaction(transaction(3));
    loop.runUntil(third::isComplete, 10_000);

    // then
    assertThat(((StreamException) second.cause()).code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    assertThat(third.succeeded()).isTrue();
    assertThat(committed).containsExactly("1", "2", "3");
  }

  @Test
  void shouldFenceTheOlderOfTwoProducers() {
    // given
    Producer older = producer("transactional.id", "cashier");
    Producer newer = producer("transactional.id", "cashier");
    Future<?> first = older.sendTransaction(transaction(1).withCommitId("a"));
    loop.runUntil(first::isComplete, 10_000);

    // when
    Future<?> takeover = newer.sendTransaction(transaction(3).withCommitId("b"));
    older.sendTransaction(transaction(2).withCommitId("c"));
    loop.runUntil(takeover::isComplete, 10_000);
    Future<?> late = older.sendTransaction(transaction(4).withCommitId("d"));
    loop.runUntil(late::isComplete, 10_000);

    // then
    assertThat(committed).containsExactly("1", "2", "3");
    assertThat(((StreamException) late.cause()).code()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }
}
