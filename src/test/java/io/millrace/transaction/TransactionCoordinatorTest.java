package io.millrace.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.image.TopicImage;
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
import io.millrace.testing.TestImage;
import io.millrace.verticle.shard.TestNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCoordinatorTest {
  private static final String ID = "pay";
  private static final int TIMEOUT_MS = 10_000;
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 2, 3, Map.of());
  private static final TransactionConfig CONFIG =
      new TransactionConfig(900_000, 86_400_000, 3_600_000, 2, 5);

  private final AtomicLong nextProducerId = new AtomicLong(1_000);
  private final List<WriteMarkers> markers = new ArrayList<>();
  private final SimulatedCoordinator coordinator =
      new SimulatedCoordinator(CONFIG, nextProducerId::getAndIncrement, markers::add);

  TransactionCoordinatorTest() {
    publish(5, FLIGHTS);
  }

  @ParameterizedTest
  @EnumSource(TransactionVersion.class)
  void shouldCommitATransactionOnceAllPartitionsHaveTheirMarker(TransactionVersion version) {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0, 1);

    // when
    ProducerIdAndEpoch next = end(producer, true, version);

    // then
    boolean raises = version == TransactionVersion.V2;
    assertThat(next).isEqualTo(raises ? producer.raised() : producer);
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    WriteMarkers sent = markers.remove(0);
    assertThat(sent.producer()).isEqualTo(next);
    assertThat(sent.commit()).isTrue();
    assertThat(sent.version()).isEqualTo(version);
    assertThat(sent.partitions()).containsExactly(partition(0), partition(1));
    answer(sent, ErrorCode.NONE, ErrorCode.NONE);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(coordinator.log().get(ID).partitions()).isEmpty();
  }

  @Test
  void shouldAnswerTheSameAgainAndNeverChangeTheOutcome() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    ProducerIdAndEpoch next = end(producer, true, TransactionVersion.V2);

    // when
    ProducerGiven whilePrepared = ask(ending(producer, true, TransactionVersion.V2));
    answer(markers.remove(0), ErrorCode.NONE);

    // then
    assertThat(whilePrepared).isEqualTo(ProducerGiven.of(next));
    assertThat(ask(ending(producer, true, TransactionVersion.V2)))
        .isEqualTo(ProducerGiven.of(next));
    assertThat(ask(ending(producer, false, TransactionVersion.V2)).error())
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
    assertThat(ask(ending(next, true, TransactionVersion.V2)).error())
        .as("there is nothing to commit")
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @Test
  void shouldLetAnOldClientRepeatItsEndInTheSameEpoch() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    end(producer, false, TransactionVersion.V1);

    // when // then
    assertThat(ask(ending(producer, false, TransactionVersion.V1)))
        .isEqualTo(ProducerGiven.of(producer));
    answer(markers.remove(0), ErrorCode.NONE);
    assertThat(ask(ending(producer, false, TransactionVersion.V1)))
        .isEqualTo(ProducerGiven.of(producer));
    assertThat(ask(ending(producer, true, TransactionVersion.V1)).error())
        .isEqualTo(ErrorCode.INVALID_TXN_STATE);
  }

  @Test
  void shouldLetAnOldClientRepeatTheEndOfANewOne() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    ProducerIdAndEpoch next = end(producer, true, TransactionVersion.V2);
    answer(markers.remove(0), ErrorCode.NONE);

    // when // then
    assertThat(ask(ending(producer, true, TransactionVersion.V1)))
        .isEqualTo(ProducerGiven.of(next));
    assertThat(ask(ending(producer, false, TransactionVersion.V1)).error())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void shouldKeepTheIdOfTheLastCommitForTheNextSession() {
    // given
    ProducerIdAndEpoch producer = init();
    for (boolean commit : new boolean[] {true, false}) {
      add(producer, 0);
      String commitId = commit ? "order 1" : "order 2";
      producer =
          ask(new EndTransaction(ID, producer, commit, TransactionVersion.V2, commitId)).producer();
      answer(markers.remove(0), ErrorCode.NONE);
    }
    add(producer, 0);
    coordinator.failOver(0);
    List<ProducerGiven> replies = new ArrayList<>();

    // when
    coordinator.ask(
        continuing(ProducerIdAndEpoch.NONE), reply -> replies.add((ProducerGiven) reply));
    coordinator.commitAll();
    answer(markers.remove(0), ErrorCode.NONE);

    // then
    assertThat(replies).extracting(ProducerGiven::lastCommitId).containsExactly("order 1");
  }

  /** Trap 3: the epoch tells one transaction from the next. */
  @Test
  void shouldNotEndTheNextTransactionByALateRequest() {
    // given
    ProducerIdAndEpoch first = init();
    add(first, 0);
    ProducerIdAndEpoch second = end(first, true, TransactionVersion.V2);
    answer(markers.remove(0), ErrorCode.NONE);
    add(second, 0);

    // when
    ProducerGiven late = ask(ending(first, true, TransactionVersion.V2));

    // then
    assertThat(late.error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void shouldLetRequestsWaitWhileMarkersAreWritten() {
    // given
    ProducerIdAndEpoch next = prepared();
    List<TransactionReply> replies = new ArrayList<>();

    // when
    coordinator.ask(adding(next, 1), replies::add);
    coordinator.commitAll();

    // then
    assertThat(replies).isEmpty();
    answer(markers.remove(0), ErrorCode.NONE);
    assertThat(replies).containsExactly(TransactionReply.Done.SUCCESS);
    assertThat(state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void shouldLetRequestsWaitNoLongerThanAClientWould() {
    // given
    ProducerIdAndEpoch next = prepared();
    List<TransactionReply> replies = new ArrayList<>();
    coordinator.ask(adding(next, 1), replies::add);

    // when
    coordinator.advanceMs(100);
    coordinator.commitAll();

    // then
    assertThat(replies)
        .extracting(TransactionReply::error)
        .containsExactly(ErrorCode.CONCURRENT_TRANSACTIONS);
    answer(markers.remove(0), ErrorCode.NONE);
    assertThat(replies).hasSize(1);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldRefuseWhoIsNotTheProducer() {
    // given
    ProducerIdAndEpoch first = init();
    ProducerIdAndEpoch second = init();

    // when // then
    assertThat(second).isEqualTo(first.raised());
    assertThat(ask(adding(first, 0)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(ask(adding(new ProducerIdAndEpoch(1, 0), 0)).error())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(ask(new AddPartitions("unknown", second, List.of())).error())
        .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(ask(ending(first, false, TransactionVersion.V2)).error())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  @Test
  void shouldAbortTheTransactionOfTheProducerThatIsReplaced() {
    // given
    ProducerIdAndEpoch old = init();
    add(old, 0);
    List<ProducerGiven> replies = new ArrayList<>();

    // when
    coordinator.ask(
        new InitProducerId(ID, TIMEOUT_MS, ProducerIdAndEpoch.NONE),
        reply -> replies.add((ProducerGiven) reply));
    coordinator.commitAll();

    // then
    assertThat(replies).as("the transaction is still being aborted").isEmpty();
    WriteMarkers sent = markers.remove(0);
    assertThat(sent.commit()).isFalse();
    assertThat(sent.producer()).isEqualTo(old.raised());
    answer(sent, ErrorCode.NONE);
    assertThat(replies).containsExactly(ProducerGiven.of(old.raised().raised()));
    assertThat(ask(continuing(old)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  /** KIP-360. */
  @Test
  void shouldRaiseTheEpochOfAProducerThatContinuesAfterAnError() {
    // given
    ProducerIdAndEpoch producer = init();

    // when
    ProducerIdAndEpoch next = ask(continuing(producer)).producer();

    // then
    assertThat(next).isEqualTo(producer.raised());
    assertThat(ask(continuing(producer)).producer()).as("the answer was lost").isEqualTo(next);
    ProducerIdAndEpoch third = ask(continuing(next)).producer();
    assertThat(third).isEqualTo(next.raised());
    assertThat(ask(continuing(producer)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
  }

  /** Trap 6. */
  @Test
  void shouldFenceAProducerWhoseTransactionTimedOut() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);

    // when
    coordinator.advanceMs(TIMEOUT_MS);
    coordinator.commitAll();

    // then
    WriteMarkers sent = markers.remove(0);
    assertThat(sent.commit()).isFalse();
    assertThat(sent.producer()).isEqualTo(producer.raised());
    answer(sent, ErrorCode.NONE);
    assertThat(ask(adding(producer, 1)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(ask(ending(producer, true, TransactionVersion.V1)).error())
        .isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(ask(ending(producer, false, TransactionVersion.V2)))
        .as("an abort is what happened, so the producer can go on")
        .isEqualTo(ProducerGiven.of(producer.raised()));
  }

  @ParameterizedTest
  @EnumSource(TransactionVersion.class)
  void shouldFenceACommitThatComesAfterTheTimeout(TransactionVersion version) {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    coordinator.advanceMs(TIMEOUT_MS);
    coordinator.commitAll();

    // when
    ProducerGiven whilePrepared = ask(ending(producer, true, version));
    answer(markers.remove(0), ErrorCode.NONE);
    ProducerGiven whenComplete = ask(ending(producer, true, version));

    // then
    assertThat(whilePrepared.error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(whenComplete.error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_ABORT);
  }

  @Test
  void shouldDescribeWhenTheLastTransactionBegan() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    long startMs = ask(new TransactionRequest.Describe(ID)).startMs();

    // when
    end(producer, true, TransactionVersion.V2);
    answer(markers.remove(0), ErrorCode.NONE);

    // then
    assertThat(ask(new TransactionRequest.Describe(ID)).startMs())
        .isNotNegative()
        .isEqualTo(startMs);
  }

  @Test
  void shouldNotAbortEarlyAfterALoad() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    coordinator.advanceMs(TIMEOUT_MS - 1);

    // when
    coordinator.failOver(0);
    coordinator.advanceMs(TIMEOUT_MS - 1);

    // then
    assertThat(state()).isEqualTo(TransactionState.ONGOING);
    coordinator.advanceMs(1);
    coordinator.commitAll();
    assertThat(state()).isEqualTo(TransactionState.PREPARE_ABORT);
  }

  /** Trap 7: epochs up to 32,766 are for clients, and then comes another producer id. */
  @ParameterizedTest
  @ValueSource(strings = {"commit", "abort", "empty abort", "timeout", "continue", "replace"})
  void shouldNeverRunOutOfEpochs(String kind) {
    // given
    ProducerIdAndEpoch producer = new ProducerIdAndEpoch(7, 32_764);
    coordinator.store(ID, TransactionValue.empty(producer, ProducerIdAndEpoch.NONE, TIMEOUT_MS, 1));
    List<ProducerIdAndEpoch> given = new ArrayList<>();

    // when
    for (int i = 0; i < 5; i++) {
      producer = afterOneTransaction(producer, kind);
      given.add(producer);
    }

    // then
    assertThat(given).doesNotHaveDuplicates();
    assertThat(given).allMatch(one -> one.epoch() <= 32_766);
    assertThat(given.get(4).id()).isGreaterThanOrEqualTo(1_000);
  }

  private ProducerIdAndEpoch afterOneTransaction(ProducerIdAndEpoch producer, String kind) {
    if (!kind.equals("empty abort")) {
      add(producer, 0);
    }
    List<ProducerGiven> replies = new ArrayList<>();
    if (kind.equals("timeout")) {
      coordinator.advanceMs(TIMEOUT_MS);
    }
    TransactionRequest<?> request =
        switch (kind) {
          case "commit" -> ending(producer, true, TransactionVersion.V2);
          case "abort", "empty abort", "timeout" -> ending(producer, false, TransactionVersion.V2);
          case "continue" -> continuing(producer);
          default -> continuing(ProducerIdAndEpoch.NONE);
        };
    coordinator.ask(request, reply -> replies.add((ProducerGiven) reply));
    coordinator.commitAll();
    while (!markers.isEmpty()) {
      answer(markers.remove(0), ErrorCode.NONE);
    }
    assertThat(replies).extracting(ProducerGiven::error).containsExactly(ErrorCode.NONE);
    if (!kind.equals("replace")) {
      assertThat(ask(request)).as("the answer was lost").isEqualTo(replies.get(0));
    }
    return replies.get(0).producer();
  }

  /** Trap 8. */
  @Test
  void shouldSendMarkersOnlyOnceTheDecisionIsCommitted() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    coordinator.ask(ending(producer, true, TransactionVersion.V2), reply -> {});
    assertThat(markers).isEmpty();

    // when
    coordinator.failOver(0);

    // then
    ProducerIdAndEpoch next = end(producer, false, TransactionVersion.V2);
    assertThat(markers).extracting(WriteMarkers::commit).containsExactly(false);
    assertThat(next).isEqualTo(producer.raised());
  }

  @Test
  void shouldSendMarkersAgainAfterALoad() {
    // given
    prepared();
    WriteMarkers before = markers.remove(0);
    int epoch = coordinator.epoch();

    // when
    coordinator.failOver(0);
    coordinator.tick();
    coordinator.commitAll();

    // then
    assertThat(markers).hasSize(1);
    coordinator.onMarkersWritten(epoch, before, List.of(ErrorCode.NONE));
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    answer(markers.remove(0), ErrorCode.NONE);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldSendFailedMarkersUntilTheyAreWritten() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0, 1, 2);
    end(producer, true, TransactionVersion.V2);
    answer(
        markers.remove(0),
        ErrorCode.NONE,
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        ErrorCode.REQUEST_TIMED_OUT);
    assertThat(markers).as("not at once").isEmpty();

    // when
    coordinator.advanceMs(100);
    coordinator.commitAll();

    // then
    assertThat(markers.get(0).partitions()).containsExactly(partition(1), partition(2));
    answer(markers.remove(0), ErrorCode.NONE, ErrorCode.NONE);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  /** Trap 9. */
  @Test
  void shouldKeepTheMarkerOfATopicThatItDoesNotKnowYet() {
    // given
    TopicImage fresh = TestNode.topic("fresh", 3, 1, Map.of());
    ProducerIdAndEpoch producer = init();
    coordinator.ask(
        new AddPartitions(ID, producer, List.of(new TransactionPartition(fresh.partitionId(0), 6))),
        reply -> {});
    end(producer, true, TransactionVersion.V2);

    // when
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    publish(6, FLIGHTS);

    // then
    coordinator.commitAll();
    assertThat(state()).as("it is deleted").isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  /** Trap 10. */
  @Test
  void shouldCompleteWhenAPartitionIsPastTheMarker() {
    // given
    prepared();

    // when
    answer(markers.remove(0), ErrorCode.INVALID_PRODUCER_EPOCH);

    // then
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldFenceABatchThatIsStillOnItsWayWhenNothingIsOpen() {
    // given
    ProducerIdAndEpoch producer = init();

    // when
    ProducerIdAndEpoch next = end(producer, false, TransactionVersion.V2);

    // then
    assertThat(next).isEqualTo(producer.raised());
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(ask(adding(producer, 0)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    assertThat(markers).isEmpty();
  }

  @Test
  void shouldSayWhetherAPartitionIsInTheTransaction() {
    // given
    ProducerIdAndEpoch producer = init();
    add(producer, 0);

    // when // then
    assertThat(ask(new VerifyPartition(ID, producer, partition(0))).error())
        .isEqualTo(ErrorCode.NONE);
    assertThat(ask(new VerifyPartition(ID, producer, partition(1))).error())
        .isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
  }

  @Test
  void shouldForgetAnIdThatNobodyUses() {
    // given
    ProducerIdAndEpoch producer = init();

    // when
    coordinator.advanceMs(CONFIG.idExpirationMs() + 3_600_000);
    coordinator.commitAll();

    // then
    assertThat(coordinator.log()).isEmpty();
    assertThat(ask(adding(producer, 0)).error()).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    assertThat(ask(continuing(producer)).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldKeepAnIdAsLongAsAnotherNodeDoes() {
    // given
    init();
    coordinator.onImage(
        TestImage.withDeclared(
            TestImage.of(9, "c", List.of(), List.of(FLIGHTS)),
            new NodeId(9),
            Map.of("transactional.id.expiration.ms", String.valueOf(Integer.MAX_VALUE)),
            false));

    // when
    coordinator.advanceMs(CONFIG.idExpirationMs() + 3_600_000);
    coordinator.commitAll();

    // then
    assertThat(coordinator.log()).isNotEmpty();
  }

  @Test
  void shouldKeepItsLimits() {
    // given
    ProducerIdAndEpoch producer = init();
    ask(new InitProducerId("second", TIMEOUT_MS, ProducerIdAndEpoch.NONE));

    // when // then
    assertThat(ask(new InitProducerId("third", TIMEOUT_MS, ProducerIdAndEpoch.NONE)).error())
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(ask(new InitProducerId(ID, 900_001, ProducerIdAndEpoch.NONE)).error())
        .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
    assertThat(ask(new InitProducerId(ID, 0, ProducerIdAndEpoch.NONE)).error())
        .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
    assertThat(ask(adding(producer, 0, 1, 2, 3, 4, 5)).error())
        .isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
    assertThat(ask(adding(producer, 0, 1, 2, 3, 4)).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAbortManyTransactionsInBatchesThatFitTheLog() {
    // given
    SimulatedCoordinator many =
        new SimulatedCoordinator(
            TransactionConfig.of(BrokerSettings.of(Map.of())),
            nextProducerId::getAndIncrement,
            markers::add);
    List<TransactionPartition> partitions =
        IntStream.range(0, 2_000)
            .mapToObj(p -> new TransactionPartition(new PartitionId(new TopicId(7, 9), p), 99))
            .toList();
    for (int i = 0; i < 50; i++) {
      String id = "id" + i;
      many.ask(
          new InitProducerId(id, TIMEOUT_MS, ProducerIdAndEpoch.NONE),
          reply ->
              many.ask(
                  new AddPartitions(id, ((ProducerGiven) reply).producer(), partitions),
                  added -> {}));
      many.commitAll();
    }

    // when
    many.advanceMs(TIMEOUT_MS);

    // then
    assertThat(many.largestBatch()).isLessThan(10);
    many.commitAll();
    assertThat(markers).hasSize(50);
  }

  // --- what the tests do ---

  /** A committed transaction whose marker is on its way; returns what the client has now. */
  private ProducerIdAndEpoch prepared() {
    ProducerIdAndEpoch producer = init();
    add(producer, 0);
    return end(producer, true, TransactionVersion.V2);
  }

  private ProducerIdAndEpoch init() {
    return ask(continuing(ProducerIdAndEpoch.NONE)).producer();
  }

  private void add(ProducerIdAndEpoch producer, int... partitions) {
    assertThat(ask(adding(producer, partitions)).error()).isEqualTo(ErrorCode.NONE);
  }

  private ProducerIdAndEpoch end(
      ProducerIdAndEpoch producer, boolean commit, TransactionVersion version) {
    ProducerGiven reply = ask(ending(producer, commit, version));
    assertThat(reply.error()).as(reply.reason()).isEqualTo(ErrorCode.NONE);
    return reply.producer();
  }

  private static InitProducerId continuing(ProducerIdAndEpoch producer) {
    return new InitProducerId(ID, TIMEOUT_MS, producer);
  }

  private static AddPartitions adding(ProducerIdAndEpoch producer, int... partitions) {
    return new AddPartitions(
        ID,
        producer,
        IntStream.of(partitions)
            .mapToObj(number -> new TransactionPartition(partition(number), 5))
            .toList());
  }

  private static EndTransaction ending(
      ProducerIdAndEpoch producer, boolean commit, TransactionVersion version) {
    return new EndTransaction(ID, producer, commit, version);
  }

  private static PartitionId partition(int number) {
    return FLIGHTS.partitionId(number);
  }

  private <R extends TransactionReply> R ask(TransactionRequest<R> request) {
    List<TransactionReply> replies = new ArrayList<>();
    coordinator.ask(request, replies::add);
    coordinator.commitAll();
    assertThat(replies).as("replies to " + request).hasSize(1);
    @SuppressWarnings("unchecked") // each request names the type of its reply
    R reply = (R) replies.get(0);
    return reply;
  }

  private void answer(WriteMarkers sent, ErrorCode... errors) {
    coordinator.onMarkersWritten(coordinator.epoch(), sent, List.of(errors));
    coordinator.commitAll();
  }

  private TransactionState state() {
    return coordinator.log().get(ID).state();
  }

  private void publish(long version, TopicImage... topics) {
    coordinator.onImage(TestImage.of(version, "c", Collections.emptyList(), List.of(topics)));
  }
}
