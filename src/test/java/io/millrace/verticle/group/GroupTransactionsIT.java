package io.millrace.verticle.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Sender;
import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.verticle.shard.SegmentedLogs;
import io.millrace.verticle.shard.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets in transactions, with group coordinators, shards and real files. */
class GroupTransactionsIT {
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 2, 6, Map.of());
  private static final TopicImage OFFSETS = TestNode.topic("__consumer_offsets", 1, 1, Map.of());
  private static final TopicImage TRANSACTIONS =
      TestNode.topic("__transaction_state", 3, 1, Map.of());
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(40, 2);

  @TempDir private Path root;
  private final BlockingQueue<TransactionRequest<?>> questions = new LinkedBlockingQueue<>();
  private SegmentedLogs logs;
  private GroupNode coordinators;
  private TestNode node;
  private TypedBus.Registration transactions;

  private void start() {
    logs = logs == null ? new SegmentedLogs(root, new LogLimits(0, 60_000, 100, 1 << 20)) : logs;
    coordinators = new GroupNode(logs, Map.of());
    node = coordinators.node;
    transactions =
        node.call(
            () ->
                node.bus.consume(
                    Addresses.coordinators(CoordinatorKind.TRANSACTION), this::onQuestion));
    TestNode.get(node.publish(FLIGHTS, OFFSETS, TRANSACTIONS));
    TestNode.get(node.call(() -> coordinators.client.findCoordinator("g")));
  }

  /** The transaction is open. */
  private void onQuestion(CoordinatorRequest request) {
    questions.add((TransactionRequest<?>) ((CoordinatorRequest.Ask) request).request());
    Sender<ReplyBatch> sender = node.bus.sender(request.replyTo());
    sender.send(
        new ReplyBatch(
            List.of(
                new CoordinatorReply.Answered(
                    request.correlationId(),
                    CoordinatorKind.TRANSACTION,
                    TransactionReply.Done.SUCCESS))));
  }

  @AfterEach
  void stop() {
    if (node != null) {
      transactions.close();
      coordinators.close();
      node = null;
    }
  }

  private <R extends GroupReply> R ask(GroupRequest<R> request) {
    return TestNode.get(coordinators.ask(request));
  }

  private ErrorCode commit(long offset, TransactionVersion version) {
    return ask(new GroupRequest.CommitInTransaction(
            TestCoordinators.commit("g", "flights", 1, offset), "pay", PRODUCER, version))
        .error()
        .code();
  }

  private ErrorCode end(boolean isCommit) {
    return ask(new GroupRequest.WriteMarker(PRODUCER.raised(), isCommit, 0, TransactionVersion.V2))
        .error()
        .code();
  }

  private CommittedOffset stable() {
    return ask(new GroupRequest.FetchOffsets("g", null, -1, null, true)).offsets().get(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldEndATransactionThatBeganBeforeARestart(boolean isCommit) {
    // given
    start();
    ask(TestCoordinators.commit("g", "flights", 1, 5));
    assertThat(commit(10, TransactionVersion.V2)).isEqualTo(ErrorCode.NONE);

    // when
    stop();
    start();

    // then
    assertThat(stable().error().code()).isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    assertThat(end(isCommit)).isEqualTo(ErrorCode.NONE);
    assertThat(stable().offset()).isEqualTo(isCommit ? 10 : 5);
    stop();
    start();
    assertThat(stable().offset()).isEqualTo(isCommit ? 10 : 5);
    assertThat(end(isCommit)).as("the same marker again").isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAskByTheProtocolOfTheClient() throws Exception {
    // given
    start();

    // when
    commit(10, TransactionVersion.V2);
    end(true);
    TransactionRequest<?> adds = questions.poll(20, TimeUnit.SECONDS);
    ErrorCode old =
        ask(new GroupRequest.CommitInTransaction(
                TestCoordinators.commit("g", "flights", 1, 11),
                "pay",
                PRODUCER.raised(),
                TransactionVersion.V1))
            .error()
            .code();

    // then
    assertThat(old).isEqualTo(ErrorCode.NONE);
    assertThat(adds)
        .isEqualTo(
            new TransactionRequest.AddPartitions(
                "pay",
                PRODUCER,
                List.of(new TransactionPartition(OFFSETS.partitionId(0), node.version()))));
    assertThat(questions.poll(20, TimeUnit.SECONDS))
        .isEqualTo(
            new TransactionRequest.VerifyPartition(
                "pay", PRODUCER.raised(), OFFSETS.partitionId(0)));
  }
}
