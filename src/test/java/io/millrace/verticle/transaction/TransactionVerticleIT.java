package io.millrace.verticle.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Admission;
import io.millrace.bus.Sender;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusTransactionClient;
import io.millrace.bus.client.TransactionClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.MetadataRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.TransactionMarker;
import io.millrace.verticle.shard.SegmentedLogs;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client, transaction coordinators, shards and real files together. */
class TransactionVerticleIT {
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 2, 6, Map.of());
  private static final TopicImage TRANSACTIONS =
      TestNode.topic("__transaction_state", 1, 5, Map.of("cleanup.policy", "compact"));

  @TempDir private Path root;
  private final AtomicLong nextProducerId = new AtomicLong(7);
  private final BlockingQueue<ControllerCommand<?>> commands = new LinkedBlockingQueue<>();
  private SegmentedLogs logs;
  private TestNode node;
  private TypedBus.Registration metadata;
  private String deployment;
  private Admission admission;
  private TransactionClient client;

  private void start(TopicImage... topics) {
    logs = logs == null ? new SegmentedLogs(root, new LogLimits(0, 60_000, 100, 1 << 20)) : logs;
    SettingValues settings = BrokerSettings.of(Map.of());
    node = new TestNode(2, 2, logs, Map.of());
    metadata = node.call(() -> node.bus.consume(Addresses.metadata(), this::onMetadataRequest));
    deployment =
        TestNode.get(
            node.vertx.deployVerticle(
                new TransactionVerticle(node.coordinators(settings), new StateMemory(0))));
    admission = new Admission(100, 100_000);
    client =
        node.call(
            () ->
                new BusTransactionClient(
                    node.loopBus,
                    new BusMetadataClient(node.loopBus, node.latest, 20_000),
                    admission,
                    settings,
                    false));
    TestNode.get(node.publish(topics));
  }

  private void onMetadataRequest(MetadataRequest request) {
    long id = request.correlationId();
    BusReply reply;
    if (request instanceof MetadataRequest.ExecuteCommand execute) {
      commands.add(execute.command());
      reply = new MetadataReply.Failed(id, ErrorCode.POLICY_VIOLATION, "not in this test");
    } else {
      reply = new MetadataReply.ProducerIdAllocated(id, nextProducerId.getAndIncrement());
    }
    Sender<ReplyBatch> sender = node.bus.sender(request.replyTo());
    sender.send(new ReplyBatch(List.of(reply)));
  }

  @AfterEach
  void stop() {
    if (node != null) {
      TestNode.get(node.vertx.undeploy(deployment));
      assertThat(admission.messages()).isZero();
      metadata.close();
      node.close();
      node = null;
    }
  }

  @Test
  void shouldWriteTheMarkerOfACommittedTransaction() throws Exception {
    // given
    start(FLIGHTS, TRANSACTIONS);
    ProducerIdAndEpoch producer = init();
    ask(adding(producer, 3));

    // when
    TransactionReply.ProducerGiven ended =
        ask(new TransactionRequest.EndTransaction("pay", producer, true, TransactionVersion.V2));

    // then
    assertThat(ended).isEqualTo(TransactionReply.ProducerGiven.of(producer.raised()));
    TransactionMarker marker = firstMarker(3);
    assertThat(marker)
        .isEqualTo(new TransactionMarker(producer.id(), (short) (producer.epoch() + 1), true, 1));
    awaitState(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldContinueWhereItWasAfterARestart() throws Exception {
    // given
    start(FLIGHTS, TRANSACTIONS);
    ProducerIdAndEpoch producer = init();
    ask(adding(producer, 3));

    // when
    stop();
    start(FLIGHTS, TRANSACTIONS);

    // then
    assertThat(ask(new TransactionRequest.Describe("pay")).state())
        .isEqualTo(TransactionState.ONGOING);
    assertThat(init())
        .as("a new producer aborts what the old one left open")
        .isEqualTo(producer.raised().raised());
    assertThat(firstMarker(3).isCommit()).isFalse();
  }

  @Test
  void shouldCreateItsTopicWhenTheFirstIdIsLookedFor() throws Exception {
    // given
    start(FLIGHTS);
    assertThat(commands).isEmpty();

    // when
    node.call(() -> client.findCoordinator("pay"));

    // then
    ControllerCommand.CreateTopic create =
        (ControllerCommand.CreateTopic) commands.poll(20, TimeUnit.SECONDS);
    assertThat(create.name()).isEqualTo(TRANSACTIONS.name());
    assertThat(create.settings()).containsEntry("cleanup.policy", "compact");
  }

  private ProducerIdAndEpoch init() {
    return ask(new TransactionRequest.InitProducerId("pay", 60_000, ProducerIdAndEpoch.NONE))
        .producer();
  }

  private TransactionRequest.AddPartitions adding(ProducerIdAndEpoch producer, int partition) {
    return new TransactionRequest.AddPartitions(
        "pay",
        producer,
        List.of(new TransactionPartition(FLIGHTS.partitionId(partition), node.version())));
  }

  private void awaitState(TransactionState state) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    TransactionState now = ask(new TransactionRequest.Describe("pay")).state();
    while (now != state && System.nanoTime() < deadline) {
      now = ask(new TransactionRequest.Describe("pay")).state();
    }
    assertThat(now).isEqualTo(state);
  }

  private TransactionMarker firstMarker(int partition) throws Exception {
    ReadResult fetched =
        node.fetch(1, TestNode.FAR_MS, 0, FLIGHTS.partitionId(partition))
            .get(20, TimeUnit.SECONDS)
            .results()
            .get(0);
    RecordSlice slice = fetched.slice().orElseThrow();
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.read(bytes, 0);
    slice.release();
    return TransactionMarker.of(bytes.flip(), 0);
  }

  /** Asks until the coordinator has decided, as clients do. */
  private <R extends TransactionReply> R ask(TransactionRequest<R> request) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (true) {
      try {
        Future<R> asked = node.call(() -> client.ask(request, TestNode.inMs(TestNode.FAR_MS)));
        R reply = asked.toCompletionStage().toCompletableFuture().join();
        if (!reply.error().retriable() || System.nanoTime() > deadline) {
          assertThat(reply.error()).as(reply.reason()).isEqualTo(ErrorCode.NONE);
          return reply;
        }
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof StreamException failed)
            || !failed.code().retriable()
            || System.nanoTime() > deadline) {
          throw e;
        }
      }
    }
  }
}
