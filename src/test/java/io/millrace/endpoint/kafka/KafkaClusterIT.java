package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Released;
import io.millrace.testing.ScrapedMetrics;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What Kafka's clients do with the replicas of a cluster: three whole brokers in this process. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaClusterIT {
  private static final int NODES = 3;
  private static final int RECORDS = 60;

  @TempDir static Path folder;
  private static KafkaCluster cluster;
  private static Admin admin;

  @BeforeAll
  static void start() {
    cluster =
        new KafkaCluster(
            folder,
            NODES,
            "replica.selector.class",
            "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            "remote.storage.url",
            folder.resolve("store").toString(),
            "remote.upload.interval.ms",
            "500",
            // Every read is checked.
            "log.hot.bytes",
            "0",
            // Nothing moves but what is told to.
            "cluster.balance.enable",
            "false",
            "auto.leader.rebalance.enable",
            "false",
            "auto.leader.rebalance.delay.ms",
            "0",
            "cluster.balance.interval.ms",
            "200");
    admin = cluster.admin();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void shouldHaveEveryReleasedMetricOfAClusterWithItsType() throws Exception {
    // when
    Set<String> today = new HashSet<>();
    for (int node = 1; node <= NODES; node++) {
      today.addAll(ScrapedMetrics.types(cluster.httpPort(node)));
    }

    // then
    Released.assertKept("cluster-metrics.txt", today);
  }

  @Test
  void shouldHaveOnlyMetricsThatTheReferenceLists() throws Exception {
    for (int node = 1; node <= NODES; node++) {
      ScrapedMetrics.assertDocumented(cluster.httpPort(node));
    }
  }

  private static TopicPartition create(String topic, int replicas, Map<String, String> settings) {
    KafkaBroker.await(
        admin
            .createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(settings)))
            .all());
    awaitInSync(topic, replicas);
    return new TopicPartition(topic, 0);
  }

  private static void awaitInSync(String topic, int count) {
    cluster.partition(topic, partition -> partition.isrNodes().size() == count);
  }

  private static void reassign(TopicPartition partition, List<Integer> replicas) {
    KafkaBroker.await(
        admin
            .alterPartitionReassignments(
                Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
            .all());
  }

  @Test
  void shouldMoveAPartitionToTheReplicasThatAreWanted() {
    // given
    TopicPartition partition = create("moved", 1, Map.of());
    int first = cluster.partition("moved").leaderId();
    List<Integer> others = IntStream.rangeClosed(1, NODES).filter(n -> n != first).boxed().toList();

    // when
    reassign(partition, others);

    // then
    MetadataResponsePartition moved =
        cluster.partition("moved", now -> now.replicaNodes().equals(others));
    assertThat(KafkaBroker.await(admin.listPartitionReassignments().reassignments())).isEmpty();
    assertThat(moved.leaderId()).isIn(others);
    assertThatThrownBy(
            () ->
                admin.alterPartitionReassignments(Map.of(partition, Optional.empty())).all().get())
        .hasCauseInstanceOf(NoReassignmentInProgressException.class);
    assertThatThrownBy(
            () ->
                admin
                    .alterPartitionReassignments(
                        Map.of(
                            partition, Optional.of(new NewPartitionReassignment(List.of(1, 99)))))
                    .all()
                    .get())
        .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
  }

  @Test
  void shouldListAPartitionInTheLogDirectoriesOfAllItsReplicas() {
    // given
    TopicPartition partition = create("sized", 2, Map.of());
    produce("sized"); // A new replica counts as in sync before its log is open.

    // when
    List<Integer> holders =
        KafkaBroker.await(admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions())
            .entrySet()
            .stream()
            .filter(
                node ->
                    node.getValue().values().stream()
                        .anyMatch(directory -> directory.replicaInfos().containsKey(partition)))
            .map(Map.Entry::getKey)
            .toList();

    // then
    assertThat(holders)
        .containsExactlyInAnyOrderElementsOf(cluster.partition("sized").replicaNodes());
  }

  @Test
  void shouldChangeAReplicationFactorAndTellWhatADrainWouldDrop() throws Exception {
    // given
    create("factor", 1, Map.of());
    String tcp =
        http("GET", "/v1/cluster", "")
            .getJsonArray("brokers")
            .getJsonObject(1)
            .getJsonObject("endpoints")
            .getString("tcp");

    // when
    JsonObject raised = http("PATCH", "/v1/topics/factor", "{\"replicationFactor\":3}");
    awaitInSync("factor", 3);
    JsonObject told = http("GET", "/v1/cluster/brokers/3/drain", "");
    String dryRun = TerminalRun.run("cluster", "drain", "3", "--dry-run", "-b", tcp);
    CommandResult forgotten = TerminalRun.result("cluster", "forget", "3", "-b", tcp);
    TerminalRun.run("topic", "alter", "factor", "--replication-factor", "2", "-b", tcp);

    // then
    assertThat(raised.getInteger("replicationFactor")).isEqualTo(3);
    assertThat(told.getJsonArray("reducedTopics")).contains("factor");
    assertThat(dryRun)
        .contains("would be drained", "each partition keeps 2", "1 of 3 voters remains");
    assertThat(http("GET", "/v1/cluster/brokers/3/drain", "").getBoolean("draining")).isFalse();
    forgotten.assertFailed(1, "broker 3 is running");
    cluster.partition("factor", now -> now.replicaNodes().size() == 2);
  }

  /** Last, since it lets the cluster move the partitions of other tests. */
  @Test
  @Order(Integer.MAX_VALUE)
  @LongRun
  void shouldFollowChangedSettingsOnEveryNodeAlsoAfterARestart() throws Exception {
    // given
    cluster.createOn("replicated", 3, 1, 2);
    for (int node = 1; node <= NODES; node++) {
      // One replica each, since followers also delete what their leader has deleted.
      cluster.createOn("only-on-" + node, node);
      assertThat(write(node, "only-on-" + node, 1)).isZero();
    }
    copySlowly("copied", 2);
    copySlowly("unclean", 3);

    // when
    set("log.retention.ms", "1");
    set("min.insync.replicas", "3");
    cluster.stop(3);
    followWithoutNode3();
    cluster.start(3);
    set("log.retention.check.interval.ms", "1");

    // then
    for (int node = 1; node <= NODES; node++) {
      int each = node;
      KafkaCluster.until(
          "node " + node + " has deleted",
          () -> !logs(each, "only-on-" + each).containsKey("0".repeat(20) + ".log"));
    }
    assertThat(http("GET", "/v1/cluster/settings?name=log.retention.ms", "").encode())
        .contains("\"value\":\"1\",\"source\":\"cluster\"");
    set("auto.leader.rebalance.enable", "true");
    cluster.partition("replicated", now -> now.leaderId() == 3);
    followWhenBalancing();
  }

  private static void set(String name, String value) throws Exception {
    setAt("/v1/cluster/settings", name, value);
  }

  private static void setAt(String path, String name, String value) throws Exception {
    JsonObject settings = new JsonObject().put(name, value.isEmpty() ? null : value);
    String body = new JsonObject().put("settings", settings).encode();
    assertThat(http("PATCH", path, body).encode()).startsWith("{\"changed\":");
  }

  /** Writes as a client does, which asks again while a new leader still opens its log. */
  private static short write(int node, String topic, int bytes) {
    return Await.until(
        () -> {
          short error = writeOnce(node, topic, bytes);
          Await.require(
              !(Errors.forCode(error).exception() instanceof InvalidMetadataException),
              "error " + error);
          return error;
        });
  }

  private static short writeOnce(int node, String topic, int bytes) throws IOException {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(node))) {
      SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[bytes]);
      return client
          .produce(1, topic, 0, MemoryRecords.withRecords(Compression.NONE, record))
          .errorCode();
    }
  }

  /** Begins to copy a new topic to node 1, which would take minutes. */
  private static void copySlowly(String topic, int from) throws Exception {
    setAt("/v1/cluster/brokers/1/settings", "follower.replication.throttled.rate", "1024");
    cluster.createOn(topic, from);
    for (int i = 0; i < 3; i++) {
      assertThat(write(from, topic, 200_000)).isZero();
    }
    reassign(new TopicPartition(topic, 0), List.of(from, 1));
    KafkaCluster.until("node 1 has a log", () -> !segments(1, topic).isEmpty());
    assertShownAsMoving(topic, from);
  }

  private static void assertShownAsMoving(String topic, int from) throws Exception {
    String tcp = "127.0.0.1:" + cluster.tcpPort(1);
    KafkaCluster.until(
        "the bytes left are known",
        () ->
            TerminalRun.run("cluster", "moves", "-b", tcp)
                .matches("(?s).*" + topic + " +0 +\\[1] +\\[] +copying +[0-9].*"));
    assertThat(http("GET", "/v1/cluster/moves", "").encode()).contains("node 1 to catch up");
    CommandResult stop = TerminalRun.result("cluster", "can-stop", "" + from, "-b", tcp);
    assertThat(stop.exitCode()).isEqualTo(5);
    assertThat(stop.out()).contains("do not stop node " + from, "would have no in-sync replica");
    assertThat(http("GET", "/v1/cluster/brokers/" + from + "/can-stop", "").getBoolean("canStop"))
        .isFalse();
  }

  private static TopicPartitionInfo described(String topic) {
    return KafkaBroker.await(admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
        .partitions()
        .get(0);
  }

  private static void followWithoutNode3() throws Exception {
    KafkaCluster.until("two in sync are too few", () -> described("replicated").isr().size() == 2);
    KafkaCluster.until(
        "writes are refused",
        () ->
            writeOnce(described("replicated").leader().id(), "replicated", 1)
                == Errors.NOT_ENOUGH_REPLICAS.code());
    assertThat(described("replicated").elr()).extracting(Node::id).containsExactly(3);
    set("min.insync.replicas", "");
    assertThat(write(described("replicated").leader().id(), "replicated", 1)).isZero();
    assertThat(described("replicated").elr()).isEmpty();

    assertThat(described("unclean").leader()).isNull();
    set("unclean.leader.election.enable", "true");
    KafkaCluster.until("the copy leads", () -> described("unclean").leader().id() == 1);
    set("unclean.leader.election.enable", "");

    assertThat(described("copied").isr()).hasSize(1);
    setAt("/v1/cluster/brokers/1/settings", "follower.replication.throttled.rate", "");
    KafkaCluster.until("the copy is in sync", () -> described("copied").isr().size() == 2);

    set("default.replication.factor", "1");
    NewTopic uneven = new NewTopic("uneven", Optional.of(12), Optional.empty());
    assertThat(KafkaBroker.await(admin.createTopics(List.of(uneven)).replicationFactor("uneven")))
        .isOne();
  }

  private static void followWhenBalancing() throws Exception {
    set("cluster.balance.moves.max", "1");
    assertThat(http("POST", "/v1/cluster/rebalance", "").getInteger("moves")).isPositive();
    assertThat(KafkaBroker.await(admin.listPartitionReassignments().reassignments()).values())
        .filteredOn(move -> !move.addingReplicas().isEmpty())
        .hasSizeLessThanOrEqualTo(1);
    set("cluster.balance.enable", "true");
    KafkaCluster.until(
        "more partitions move",
        () ->
            IntStream.range(0, 12)
                    .filter(partition -> replicas("uneven", partition).contains(3))
                    .count()
                > 1);
  }

  private static JsonObject http(String method, String path, String body) throws Exception {
    return new JsonObject(Http.at(cluster.httpPort(1)).send(method, path, body).body());
  }

  @Test
  void shouldPutNewPartitionsOnTheBrokersThatAreChosen() {
    // when
    cluster.createOn("chosen", 3, 1);
    KafkaBroker.await(
        admin
            .createPartitions(Map.of("chosen", NewPartitions.increaseTo(2, List.of(List.of(2, 3)))))
            .all());

    // then
    cluster.partition("chosen", now -> now.replicaNodes().equals(List.of(3, 1)));
    KafkaCluster.until(
        "the second partition is on the brokers 2 and 3",
        () -> replicas("chosen", 1).equals(List.of(2, 3)));
    assertThatThrownBy(
            () ->
                admin
                    .createTopics(
                        List.of(new NewTopic("x", Map.of(0, List.of(1, 2), 1, List.of(3)))))
                    .all()
                    .get())
        .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
        .hasMessageContaining("as for other partitions");
  }

  private static List<Integer> replicas(String topic, int partition) {
    return KafkaBroker.await(admin.describeTopics(List.of(topic)).allTopicNames())
        .get(topic)
        .partitions()
        .get(partition)
        .replicas()
        .stream()
        .map(Node::id)
        .toList();
  }

  @Test
  void shouldElectThePreferredLeader() throws Exception {
    // given
    TopicPartition partition = create("elected", 3, Map.of());
    List<Integer> replicas = cluster.partition("elected").replicaNodes();
    List<Integer> reversed = List.of(replicas.get(2), replicas.get(1), replicas.get(0));
    reassign(partition, reversed);
    cluster.partition("elected", now -> now.replicaNodes().equals(reversed));

    // when
    Optional<Throwable> elected = elect(partition);
    Optional<Throwable> again = elect(partition);

    // then
    assertThat(elected.filter(e -> !(e instanceof ElectionNotNeededException))).isEmpty();
    cluster.partition("elected", now -> now.leaderId() == reversed.get(0));
    assertThat(again.orElseThrow()).isInstanceOf(ElectionNotNeededException.class);
  }

  @Test
  void shouldDisconnectAProducerWithoutAcksThatHasOnePartitionOfAnotherLeader() throws Exception {
    // given
    var request = new ProduceRequestData().setAcks((short) 0);
    for (int node = 1; node <= 2; node++) {
      String topic = "unacknowledged-" + node;
      cluster.createOn(topic, node);
      var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
      request
          .topicData()
          .add(
              new ProduceRequestData.TopicProduceData()
                  .setName(topic)
                  .setPartitionData(
                      List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
    }
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(1))) {
      // when
      client.send(ApiMessageType.PRODUCE, 9, 1, request);

      // then
      assertThat(client.isClosedByPeer()).isTrue();
    }
  }

  private static Optional<Throwable> elect(TopicPartition partition) {
    return KafkaBroker.await(
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions())
        .get(partition);
  }

  @Test
  void shouldShowTheBrokerThatWasAskedWhatWasDone() throws Exception {
    // given
    create("grown", 1, Map.of());
    for (int node = 1; node <= NODES; node++) {
      int partitions = 1 + node;
      try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(node))) {
        // when
        short error = grow(client, partitions);

        // then
        assertThat(error).isZero();
        assertThat(partitionsSeen(client)).as("by broker %d", node).isEqualTo(partitions);
      }
    }
  }

  private static short grow(RawKafkaClient client, int partitions) throws IOException {
    CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(10_000);
    CreatePartitionsTopic topic = new CreatePartitionsTopic().setName("grown");
    request.topics().add(topic.setCount(partitions).setAssignments(null));
    client.send(ApiMessageType.CREATE_PARTITIONS, 3, 1, request);
    return ((CreatePartitionsResponseData) client.receive(ApiMessageType.CREATE_PARTITIONS, 3, 1))
        .results()
        .get(0)
        .errorCode();
  }

  private static int partitionsSeen(RawKafkaClient client) throws IOException {
    client.send(
        ApiMessageType.METADATA,
        9,
        2,
        new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("grown"))));
    return ((MetadataResponseData) client.receive(ApiMessageType.METADATA, 9, 2))
        .topics()
        .find("grown")
        .partitions()
        .size();
  }

  @Test
  void shouldSendAConsumerToTheReplicaInItsRack() throws Exception {
    // given
    TopicPartition partition = create("racked", 3, Map.of());
    List<String> values = produce("racked");
    int leader = cluster.partition("racked").leaderId();
    int follower = leader % NODES + 1;

    // when
    FetchResponseData.PartitionData sent = fetch(leader, partition, KafkaCluster.rack(follower));
    FetchResponseData.PartitionData own = fetch(leader, partition, KafkaCluster.rack(leader));
    KafkaCluster.until(
        "the follower has heard what is committed",
        () -> fetch(follower, partition, KafkaCluster.rack(follower)).highWatermark() == RECORDS);
    FetchResponseData.PartitionData followed =
        fetch(follower, partition, KafkaCluster.rack(follower));
    FetchResponseData.PartitionData noRack = fetch(follower, partition, "");

    // then
    assertThat(sent.preferredReadReplica()).isEqualTo(follower);
    assertThat(sent.records().sizeInBytes()).isZero();
    assertThat(own.preferredReadReplica()).isEqualTo(-1);
    assertThat(own.records().sizeInBytes()).isPositive();
    assertThat(followed.errorCode()).isZero();
    assertThat(followed.records().sizeInBytes()).isPositive();
    assertThat(noRack.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(read(partition, KafkaCluster.rack(follower), follower)).isEqualTo(values);
  }

  private static FetchResponseData.PartitionData fetch(
      int node, TopicPartition partition, String rack) throws Exception {
    FetchRequestData request =
        new FetchRequestData()
            .setMaxBytes(1 << 20)
            .setRackId(rack)
            .setTopics(
                List.of(
                    new FetchTopic()
                        .setTopic(partition.topic())
                        .setPartitions(
                            List.of(
                                new FetchPartition()
                                    .setPartition(partition.partition())
                                    .setPartitionMaxBytes(1 << 20)))));
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", cluster.port(node))) {
      client.send(ApiMessageType.FETCH, 12, 1, request);
      return ((FetchResponseData) client.receive(ApiMessageType.FETCH, 12, 1))
          .responses()
          .get(0)
          .partitions()
          .get(0);
    }
  }

  @Test
  void shouldRepairADamagedFollowerAndADamagedLeaderFromTheOthers() throws Exception {
    // given
    TopicPartition partition = create("damaged", 3, Map.of("segment.bytes", "4096"));
    List<String> values = produce("damaged");
    int leader = cluster.partition("damaged").leaderId();
    int follower = leader % NODES + 1;

    // when
    flipABit(follower, "damaged");
    List<String> byTheFollower = read(partition, KafkaCluster.rack(follower), -1);
    awaitIdentical("damaged");
    awaitInSync("damaged", NODES);
    int leaderSince = cluster.partition("damaged").leaderId();
    flipABit(leaderSince, "damaged");
    List<String> byTheLeader = read(partition, "", -1);
    awaitIdentical("damaged");
    awaitInSync("damaged", NODES);

    // then
    assertThat(byTheFollower).isEqualTo(values);
    assertThat(byTheLeader).isEqualTo(values);
    assertThat(leaderSince).as("damage of a follower moves nothing").isEqualTo(leader);
    assertThat(read(partition, "", -1)).isEqualTo(values);
  }

  @Test
  @LongRun
  void shouldRepairTheReplicaThatStaysBeforeTheOthersAreRemoved() throws Exception {
    // given
    TopicPartition partition = create("lowered", 3, Map.of("segment.bytes", "4096"));
    List<String> values = produce("lowered");
    int staying = cluster.partition("lowered").leaderId() % NODES + 1;
    flipABit(staying, "lowered");

    // when
    reassign(partition, List.of(staying));

    // then
    cluster.partition("lowered", now -> now.replicaNodes().equals(List.of(staying)));
    assertThat(read(partition, "", -1)).isEqualTo(values);
  }

  private static List<String> produce(String topic) {
    List<String> values = new ArrayList<>();
    Properties properties = cluster.client();
    properties.put("acks", "all");
    properties.put("batch.size", "0");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        values.add("value " + i + " " + "x".repeat(500));
        producer.send(new ProducerRecord<>(topic, 0, null, values.get(i)));
      }
    }
    return values;
  }

  /** All there is, and, unless it is -1, read from this replica. */
  private static List<String> read(TopicPartition partition, String rack, int from) {
    Properties properties = cluster.client();
    properties.put("client.rack", rack);
    if (from >= 0) {
      properties.put("metadata.max.age.ms", "300000"); // Then it would ask the leader again.
    }
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (values.size() < RECORDS && System.nanoTime() - deadline < 0) {
        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
      }
      if (from >= 0) {
        assertThat(
                consumer.metrics().entrySet().stream()
                    .filter(metric -> metric.getKey().name().equals("preferred-read-replica"))
                    .map(metric -> metric.getValue().metricValue()))
            .containsExactly(from);
      }
    }
    return values;
  }

  private static List<Path> segments(int node, String topic) throws IOException {
    try (Stream<Path> files = Files.list(cluster.data(node).resolve(topic + "-0"))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  /** In the middle of the second segment. */
  private static void flipABit(int node, String topic) throws IOException {
    Path segment = segments(node, topic).get(1);
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long position = file.size() / 2;
      ByteBuffer one = ByteBuffer.allocate(1);
      file.read(one, position);
      one.put(0, (byte) (one.get(0) ^ 4)).rewind();
      file.write(one, position);
    }
  }

  private static void awaitIdentical(String topic) {
    KafkaCluster.until(
        "the replicas are byte for byte the same",
        () ->
            logs(1, topic).equals(logs(2, topic))
                && logs(2, topic).equals(logs(3, topic))
                && logs(1, topic).size() > 2);
  }

  private static Map<String, ByteBuffer> logs(int node, String topic) throws IOException {
    Map<String, ByteBuffer> logs = new TreeMap<>();
    for (Path segment : segments(node, topic)) {
      if (Files.exists(segment)) {
        logs.put(segment.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(segment)));
      }
    }
    return logs;
  }

  @Test
  @LongRun
  void shouldTurnTieringOffOnlyWithoutTheReplicaThatLacksRecords() throws Exception {
    // given
    TopicPartition partition = new TopicPartition("tiered", 0);
    cluster.createOn("tiered", 1, 2);
    assertThat(write(cluster.partition("tiered").leaderId(), "tiered", 1)).isZero();
    assertThat(setTiered(true)).contains("topicId");
    KafkaCluster.until("it is uploaded", () -> offset(partition, OffsetSpec.latestTiered()) == 0);
    reassign(partition, List.of(1, 2, 3));
    awaitInSync("tiered", 3);

    // when // then
    KafkaCluster.until(
        "all answer", () -> setTiered(false).contains("node 3 lacks the offsets 0 to 0"));
    reassign(partition, List.of(1, 2));
    KafkaCluster.until("it is off", () -> setTiered(false).contains("topicId"));
    reassign(partition, List.of(3));
    cluster.partition("tiered", now -> now.leaderId() == 3);
    assertThat(offset(partition, OffsetSpec.earliest())).isZero();
    KafkaBroker.await(admin.deleteTopics(List.of("tiered")).all());
  }

  private static String setTiered(boolean isOn) throws Exception {
    JsonObject settings =
        JsonObject.of("remote.storage.enable", "" + isOn, "remote.log.delete.on.disable", "true");
    return http("PATCH", "/v1/topics/tiered", JsonObject.of("settings", settings).encode())
        .encode();
  }

  private static long offset(TopicPartition partition, OffsetSpec which) {
    return KafkaBroker.await(admin.listOffsets(Map.of(partition, which)).partitionResult(partition))
        .offset();
  }
}
