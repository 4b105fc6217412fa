package io.millrace.verticle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.LatestRecord;
import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.cluster.BusNode;
import io.millrace.cluster.HostPort;
import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.Worker;
import io.millrace.partition.TestBatches;
import io.millrace.record.LogRecord;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.testing.TestImage;
import io.millrace.verticle.shard.InMemoryLogs;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two nodes with real shards: what the one leads, the other writes and reads. */
class NodeGatewayIT {
  private static final int ONE = 0;
  private static final int TWO = 1;

  /** Shared by all tests, because nodes take seconds to find each other. */
  private static final List<BusNode> buses = new ArrayList<>();

  private final List<TestNode> nodes = new ArrayList<>();
  private final List<LoopBus> stoppedLoops = new ArrayList<>();

  @BeforeAll
  static void join() {
    for (int id = 0; id < 2; id++) {
      List<HostPort> seeds = buses.stream().map(BusNode::discovery).toList();
      buses.add(new BusNode(id, 1, seeds, Map.of()));
    }
    BusNode.until(() -> buses.get(0).node().routes().hasRoute("1"));
    BusNode.until(() -> buses.get(1).node().routes().hasRoute("0"));
  }

  @AfterAll
  static void part() {
    buses.forEach(BusNode::close);
  }

  @BeforeEach
  void start() {
    for (BusNode bus : buses) {
      assertThat(bus.bus().consumedAddresses()).as("left by another test").isEmpty();
      NodeId id = new NodeId(nodes.size());
      nodes.add(new TestNode(bus.vertx(), bus.bus(), id, 2, new InMemoryLogs(), Map.of()));
    }
  }

  private void openGateway(int node) {
    TestNode on = nodes.get(node);
    GatewayEnvironment environment =
        new GatewayEnvironment(
            MemoryPlan.ofProcess(BrokerSettings.of(Map.of())),
            on.self,
            on.bus,
            BusLimits.of(BrokerSettings.of(Map.of())),
            on.admissions,
            on.latest,
            image -> {},
            TimeSource.SYSTEM);
    NodeGateway.forLoops(environment, 3)
        .forEach(gateway -> TestNode.get(on.vertx.deployVerticle(gateway)));
  }

  @AfterEach
  void stop() {
    nodes
        .get(TWO)
        .call(
            () -> {
              stoppedLoops.forEach(LoopBus::close);
              return true;
            });
    nodes.forEach(TestNode::leave);
  }

  /** A loop of node TWO whose clock stands in the future, so that no deadline passes anywhere. */
  private LoopBus loopWithStoppedClock() {
    ManualTime time = new ManualTime();
    time.advanceMs(TimeUnit.NANOSECONDS.toMillis(TestNode.inMs(TestNode.FAR_MS)));
    TestNode two = nodes.get(TWO);
    LoopBus loop = two.call(() -> LoopBus.open(two.vertx, two.bus, time, two.loopBus.limits()));
    stoppedLoops.add(loop);
    return loop;
  }

  /** Asks node TWO for the latest offset, with a deadline that leaves no time for a retry. */
  private Future<OffsetsReply> latestAtDeadline(PartitionId partition) {
    TestNode two = nodes.get(TWO);
    LoopBus loop = loopWithStoppedClock();
    OffsetsRequest.Entry entry = new OffsetsRequest.Entry(partition, OffsetsRequest.LATEST);
    OffsetsRequest request = new OffsetsRequest(List.of(entry), two.version(), loop.nowNanos() + 1);
    return two.call(
        () ->
            BusPartitionClient.ofCluster(loop, two.admissions, two.self, two.latest)
                .offsets(request));
  }

  /** A topic with a partition for each of these leaders. */
  private static TopicImage topic(int... leaders) {
    List<PartitionImage> partitions = new ArrayList<>();
    for (int i = 0; i < leaders.length; i++) {
      NodeId leader = new NodeId(leaders[i]);
      partitions.add(
          new PartitionImage(i, Optional.of(leader), 1, 0, List.of(leader), List.of(leader)));
    }
    return topic(partitions);
  }

  private static TopicImage topic(List<PartitionImage> partitions) {
    return new TopicImage(
        new TopicId(7, 1), new TopicName("flights"), partitions, TopicSettings.of(Map.of()), false);
  }

  private PartitionId[] publish(TopicImage topic) {
    nodes.forEach(node -> TestNode.get(node.publish(topic)));
    return topic.partitions().stream()
        .map(partition -> topic.partitionId(partition.partition()))
        .toArray(PartitionId[]::new);
  }

  private ProduceReply produce(TestNode from, PartitionId... partitions) {
    return TestNode.get(
        from.produce(Acks.ALL, TestNode.FAR_MS, from.version(), partitions, TestBatches.of(3)));
  }

  private static long next(ReadResult result) {
    RecordSlice slice = result.slice().orElseThrow();
    long next = slice.nextOffset();
    slice.release();
    return next;
  }

  @Test
  void shouldWriteAndReadWhateverNodeLeads() {
    // given
    openGateway(ONE);
    openGateway(TWO);
    PartitionId[] all = publish(topic(ONE, TWO, ONE, TWO, ONE));
    TestNode two = nodes.get(TWO);

    // when
    ProduceReply produced = produce(two, all);
    FetchReply fetched = TestNode.get(two.fetch(1, TestNode.FAR_MS, 0, all));

    // then
    assertThat(produced.results())
        .hasSize(5)
        .allSatisfy(result -> assertThat(result.error()).isEqualTo(ErrorCode.NONE))
        .allSatisfy(result -> assertThat(result.baseOffset()).isZero());
    assertThat(fetched.results())
        .hasSize(5)
        .allSatisfy(result -> assertThat(next(result)).isEqualTo(3));
    assertThat(two.offset(all[0], OffsetsRequest.LATEST).offset()).isEqualTo(3);
    assertThat(TestNode.get(two.deleteRecords(all[0], 2))).isEqualTo(2);
    assertThat(two.offset(all[0], OffsetsRequest.EARLIEST).offset()).isEqualTo(2);
  }

  @Test
  void shouldLookUpKeysAndAppendUnderConditionsWhateverNodeLeads() {
    // given
    openGateway(ONE);
    TopicImage plain = topic(ONE, TWO, ONE);
    SettingValues indexed = TopicSettings.of(Map.of("key.index.enable", "true"));
    TopicImage topic = new TopicImage(plain.id(), plain.name(), plain.partitions(), indexed, false);
    PartitionId remote = publish(topic)[2];
    TestNode two = nodes.get(TWO);
    ClientCondition isAbsent = new ClientCondition.KeyOffset(-1);

    // when
    BatchResult won = two.produce(Acks.ALL, remote, TestBatches.keyed("a=1", "a=2"), isAbsent);
    BatchResult lost = two.produce(Acks.ALL, remote, TestBatches.keyed("a=3"), isAbsent);
    LatestRecord.Found found = (LatestRecord.Found) TestNode.get(two.latest(topic, "a"));

    // then
    assertThat(won.error()).isEqualTo(ErrorCode.NONE);
    assertThat(lost.error()).isEqualTo(ErrorCode.APPEND_CONDITION_FAILED);
    assertThat(lost.actualOffset()).isEqualTo(1);
    assertThat(found.partition()).isEqualTo(2);
    assertThat(Batches.recordsIn(found.batch()))
        .map(LogRecord::value)
        .containsExactly(TestBatches.bytes("2"));
  }

  @Test
  void shouldAskAgainUntilANewLeaderKnowsWhatIsCommitted() {
    // given
    openGateway(ONE);
    NodeId silent = new NodeId(9);
    PartitionId[] all = publish(inSync(1, silent));
    TestNode one = nodes.get(ONE);
    TestNode.get(one.produce(Acks.LEADER, TestNode.FAR_MS, one.version(), all, TestBatches.of(3)));
    publish(inSync(2, silent));
    TestNode two = nodes.get(TWO);
    two.offset(all[0], OffsetsRequest.EARLIEST); // The nodes know each other now.
    OffsetResult early = TestNode.get(latestAtDeadline(all[0])).results().get(0);

    // when
    Future<OffsetsReply> late = two.latest(all[0], TestNode.FAR_MS);
    publish(inSync(3));

    // then
    assertThat(early.error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    assertThat(TestNode.get(late).results().get(0).offset()).isEqualTo(3);
  }

  /** A partition that node ONE leads, with other replicas in sync. */
  private static TopicImage inSync(int epoch, NodeId... others) {
    NodeId leader = new NodeId(ONE);
    List<NodeId> replicas = new ArrayList<>(List.of(leader));
    replicas.addAll(List.of(others));
    return topic(
        List.of(new PartitionImage(0, Optional.of(leader), epoch, epoch, replicas, replicas)));
  }

  @Test
  void shouldWakeAFetchThatWaitsForAnotherNode() {
    // given
    openGateway(ONE);
    PartitionId[] all = publish(topic(ONE, TWO));
    TestNode two = nodes.get(TWO);
    CompletableFuture<FetchReply> alone = two.fetch(1, TestNode.FAR_MS, 0, all[0]);
    CompletableFuture<FetchReply> both = two.fetch(1, TestNode.FAR_MS, 0, all);

    // when
    produce(nodes.get(ONE), all[0]);

    // then
    assertThat(next(TestNode.get(alone).results().get(0))).isEqualTo(3);
    FetchReply found = TestNode.get(both);
    assertThat(next(found.results().get(0))).isEqualTo(3);
    assertThat(found.results().get(1).slice()).isEmpty();
    assertThat(found.results().get(1).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAskAnewWhenAnotherNodeLeads() {
    // given
    openGateway(ONE);
    PartitionId[] all = publish(topic(ONE));
    TestNode two = nodes.get(TWO);
    CompletableFuture<FetchReply> waiting = two.fetch(1, TestNode.FAR_MS, 0, all[0]);

    // when
    TestNode.get(two.publish(topic(TWO)));
    produce(two, all[0]);

    // then
    assertThat(next(TestNode.get(waiting).results().get(0))).isEqualTo(3);
  }

  @Test
  void shouldSayThatItDoesNotLeadWhatHasMovedAway() {
    // given
    openGateway(ONE);
    PartitionId[] all = publish(topic(ONE));
    TestNode two = nodes.get(TWO);
    CompletableFuture<FetchReply> waiting = two.fetch(1, TestNode.FAR_MS, 0, all[0]);

    // when
    TestNode.get(nodes.get(ONE).publish(topic(TWO))); // The other node does not know it yet.

    // then
    assertThat(TestNode.get(waiting).results().get(0).error())
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(produce(two, all[0]).results().get(0).error())
        .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    Future<OffsetsReply> asked = two.latest(all[0], TestNode.FAR_MS);
    TestNode.get(two.publish(topic(TWO)));
    assertThat(TestNode.get(asked).results().get(0).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldAskTheNewLeaderForOffsetsOnceASilentOneIsFenced() {
    // given
    BlockingQueue<ShardRequest> taken = new LinkedBlockingQueue<>();
    TypedBus.Registration gateway = listenAsGateways((address, request) -> taken.add(request));
    PartitionId[] all = publish(topic(ONE));
    Future<OffsetsReply> asked = nodes.get(TWO).latest(all[0], TestNode.FAR_MS);
    BusNode.until(() -> !taken.isEmpty());
    gateway.close();

    // when
    publishNodeOne(true);

    // then
    assertThat(TestNode.get(asked).results().get(0).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void shouldWaitForASilentCoordinatorOnlyUntilItIsFenced() {
    // given
    BlockingQueue<CoordinatorRequest> taken = new LinkedBlockingQueue<>();
    TypedBus.Registration coordinators =
        nodes
            .get(ONE)
            .bus
            .consume(
                Addresses.nodeCoordinators(new NodeId(ONE), CoordinatorKind.GROUP), taken::add);
    publishNodeOne(false);
    TestNode two = nodes.get(TWO);
    SettingValues settings = BrokerSettings.of(Map.of());
    Future<?> asked =
        two.call(
            () ->
                new BusGroupClient(
                        two.loopBus,
                        new BusMetadataClient(two.loopBus, two.latest, 1),
                        BusGroupClient.newAdmission(settings),
                        settings)
                    .list(Set.of(), Set.of(), TestNode.inMs(TestNode.FAR_MS)));
    BusNode.until(() -> !taken.isEmpty());
    coordinators.close();
    publishNodeOne(false);
    assertThat(two.call(asked::isComplete)).isFalse();

    // when
    publishNodeOne(true);

    // then
    BusNode.until(asked::isComplete);
    assertThat(asked.cause())
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_COORDINATOR));
  }

  @ParameterizedTest
  @CsvSource({"ACCEPT, LEADER_NOT_AVAILABLE", "UNDELIVERED, UNKNOWN_OUTCOME"})
  void shouldEndTheRequestOfAQueueOnceItsSilentLeaderIsFenced(
      AcknowledgeType type, ErrorCode error) {
    // given
    BlockingQueue<ShardRequest> taken = new LinkedBlockingQueue<>();
    TypedBus.Registration gateway = listenAsGateways((address, request) -> taken.add(request));
    var acknowledged = List.of(new Acknowledgement(0, 0, type, 1, Acknowledgement.BACKOFF));
    var entry =
        new ShareRequest.Entry(publish(topic(ONE))[0], acknowledged, ShareRequest.Action.NONE);
    TestNode two = nodes.get(TWO);
    ShareRequest request =
        ShareRequest.of(
            new Worker("q", "w", 1), List.of(entry), two.version(), TestNode.inMs(TestNode.FAR_MS));
    var image = two.latest.get();
    CompletableFuture<List<ShareResult>> results = new CompletableFuture<>();
    two.call(() -> two.client.shares(() -> image).exchange(request, results::complete));
    BusNode.until(() -> !taken.isEmpty());
    gateway.close();

    // when
    publishNodeOne(true);

    // then
    assertThat(TestNode.get(results).get(0).acknowledged().acknowledgeError()).isEqualTo(error);
  }

  /** Gives node TWO an image with node ONE, and with a partition that it leads itself. */
  private void publishNodeOne(boolean isFenced) {
    var brokers = List.of(TestImage.broker(new NodeId(ONE), 1, isFenced));
    TestNode.get(nodes.get(TWO).publish(TestImage.of(0, "c", brokers, List.of(topic(TWO)))));
  }

  @Test
  void shouldNotKnowWhatBecameOfABatchWhoseLeaderWasReplaced() throws Exception {
    // given
    BlockingQueue<ShardRequest> taken = new LinkedBlockingQueue<>();
    TypedBus.Registration gateway = listenAsGateways((address, request) -> taken.add(request));
    PartitionId[] all = publish(topic(ONE));
    TestNode two = nodes.get(TWO);
    CompletableFuture<ProduceReply> sent =
        two.produce(Acks.ALL, TestNode.FAR_MS, two.version(), all, TestBatches.of(3));
    assertThat(taken.poll(20, TimeUnit.SECONDS)).isInstanceOf(ShardRequest.Append.class);
    gateway.close();

    // when
    TestNode.get(two.publish(topic(TWO)));

    // then
    assertThat(TestNode.get(sent).results().get(0).error()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }

  @Test
  void shouldTakeTheReplyOfALeaderThatHasHandedOver() throws Exception {
    // given
    BlockingQueue<ShardRequest> taken = new LinkedBlockingQueue<>();
    TypedBus.Registration gateway = listenAsGateways((address, request) -> taken.add(request));
    PartitionId[] all = publish(topic(ONE));
    TestNode two = nodes.get(TWO);
    CompletableFuture<ProduceReply> sent =
        two.produce(Acks.ALL, TestNode.FAR_MS, two.version(), all, TestBatches.of(3));
    ShardRequest held = taken.poll(20, TimeUnit.SECONDS);
    gateway.close();
    BatchResult refusal = BatchResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "handed over");

    // when
    publishNodeOne(false);
    new Outbox(nodes.get(ONE).bus)
        .send(held.replyTo(), new ShardReply.Appended(held.correlationId(), List.of(refusal)));

    // then
    assertThat(TestNode.get(sent).results().get(0).error()).isEqualTo(refusal.error());
  }

  /** Publishes a topic that node ONE leads. */
  private PartitionId publishTopic() {
    TopicImage topic = topic(ONE);
    var image = TestImage.of(0, "c", List.of(), List.of(topic));
    nodes.forEach(node -> TestNode.get(node.publish(image)));
    return topic.partitionId(0);
  }

  @Test
  void shouldAnswerAtEachGatewayAddress() {
    // given
    PartitionId partition = publishTopic();
    openGateway(ONE);
    TestNode two = nodes.get(TWO);
    var entry = new OffsetsRequest.Entry(partition, OffsetsRequest.LATEST);

    for (int i = 0; i < Addresses.GATEWAY_ADDRESSES; i++) {
      // when
      LoopBus loop = loopWithStoppedClock();
      var request =
          new OffsetsRequest(List.of(entry), two.version(), loop.nowNanos() + 30_000_000_000L);
      Future<OffsetsReply> asked =
          two.call(
              () ->
                  BusPartitionClient.ofCluster(loop, two.admissions, two.self, two.latest)
                      .offsets(request));

      // then
      assertThat(TestNode.get(asked).results().get(0).error()).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void shouldSpreadLoopsOverTheGateways() {
    // given
    Queue<Integer> used = new ConcurrentLinkedQueue<>();
    TypedBus.Registration silent = listenAsGateways((address, request) -> used.add(address));
    PartitionId partition = publishTopic();

    // when
    IntStream.range(0, Addresses.GATEWAY_ADDRESSES).forEach(loop -> latestAtDeadline(partition));
    BusNode.until(() -> used.size() == Addresses.GATEWAY_ADDRESSES);
    silent.close();

    // then
    assertThat(Set.copyOf(used)).hasSize(Addresses.GATEWAY_ADDRESSES).contains(0);
  }

  /** Takes the requests at each address of node ONE, with its number, and answers none. */
  private TypedBus.Registration listenAsGateways(BiConsumer<Integer, ShardRequest> taker) {
    TestNode one = nodes.get(ONE);
    List<TypedBus.Registration> all =
        IntStream.range(0, Addresses.GATEWAY_ADDRESSES)
            .mapToObj(
                at ->
                    one.bus.consume(
                        Addresses.shards(one.self, at), request -> taker.accept(at, request)))
            .toList();
    return () -> all.forEach(TypedBus.Registration::close);
  }

  @Test
  void shouldAskEachNodeForItsReport() {
    // given
    for (TestNode node : nodes) {
      NodeReportVerticle.Source source =
          about -> Future.succeededFuture(new JsonObject().put("is", node.self + about));
      TestNode.get(
          node.vertx.deployVerticle(
              new NodeReportVerticle(node.bus, node.self, () -> Map.of("name", source))));
    }
    NodeId silent = new NodeId(8);
    NodeId fenced = new NodeId(9);
    ClusterImage image =
        TestImage.of(
            1,
            "",
            List.of(
                TestImage.broker(new NodeId(ONE), 1, false),
                TestImage.broker(new NodeId(TWO), 1, false),
                TestImage.broker(silent, 1, false),
                TestImage.broker(fenced, 1, true),
                TestImage.broker(new NodeId(10), 1, true).marked(true, true)),
            List.of());
    TestNode two = nodes.get(TWO);
    LoopBus loop = loopWithStoppedClock();
    NodeReportClient client = two.call(() -> new BusNodeReportClient(loop, two.self, () -> image));

    // when
    CompletableFuture<Future<NodeReports>> again = new CompletableFuture<>();
    Future<NodeReports> asked =
        two.call(
            () -> {
              Future<NodeReports> first = client.ask("name", "!");
              first.onComplete(done -> again.complete(client.ask("name", "!")));
              return first;
            });

    // then
    NodeReports all = TestNode.get(asked);
    assertThat(all.byNode())
        .containsOnly(
            Map.entry(new NodeId(ONE), new JsonObject().put("is", "0!")),
            Map.entry(new NodeId(TWO), new JsonObject().put("is", "1!")));
    assertThat(all.missing()).containsExactlyInAnyOrder(silent, fenced);
    Future<NodeReports> kept = TestNode.get(again);
    assertThat(kept).isSameAs(asked);
    assertThat(TestNode.get(two.call(() -> client.ask("unknown", ""))).byNode()).isEmpty();
  }

  @Test
  void shouldRefuseAtOnceWhatCanReachNobody() {
    // given
    PartitionId[] all = publish(topic(9));

    // when
    ProduceReply reply = produce(nodes.get(TWO), all);

    // then
    assertThat(reply.results().get(0).error()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
  }

  @Test
  void shouldRefuseABatchThatNeverLeftWhenTheConnectionIsRefused() {
    // given
    PartitionId[] all = publish(topic(5));
    buses
        .get(TWO)
        .node()
        .routes()
        .registered(new NodeId(5), "gone", 1, new HostPort("127.0.0.1", 1));

    // when
    ProduceReply reply = produce(nodes.get(TWO), all);

    // then
    assertThat(reply.results().get(0).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
}
