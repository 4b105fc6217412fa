package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Await;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

class KafkaAdminIT {
  @TempDir static Path data;
  private static KafkaBroker broker;
  private static Admin admin;
  private String topic = "";

  @BeforeAll
  static void start() {
    broker = new KafkaBroker(data, "topic.defaults.retention.ms", "1000000");
    admin = broker.admin();
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  @BeforeEach
  void name(TestInfo test) {
    topic = test.getTestMethod().orElseThrow().getName();
  }

  private static <T> T await(Future<T> future) {
    return KafkaBroker.await(future);
  }

  private static void assertFails(Class<? extends Exception> type, String text, Future<?> future) {
    assertThatThrownBy(future::get)
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(type)
        .hasMessageContaining(text);
  }

  private static Future<Void> create(NewTopic topic) {
    return admin.createTopics(List.of(topic)).all();
  }

  private void createOne() {
    await(create(new NewTopic(topic, 1, (short) 1)));
  }

  private ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private Config configs(ConfigResource resource) {
    return await(
            admin
                .describeConfigs(
                    List.of(resource),
                    new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true))
                .all())
        .get(resource);
  }

  private Future<Void> alter(AlterConfigOp... operations) {
    return admin.incrementalAlterConfigs(Map.of(resource(), List.of(operations))).all();
  }

  private static AlterConfigOp operation(OpType type, String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), type);
  }

  private static int nodeId() {
    return await(admin.describeCluster().nodes()).iterator().next().id();
  }

  @Test
  void shouldCreateDescribeAndDeleteATopic() {
    // when
    var created =
        admin.createTopics(
            List.of(
                new NewTopic(topic, Optional.of(3), Optional.empty())
                    .configs(Map.of("segment.bytes", "1048576"))));
    Uuid id = await(created.topicId(topic));

    // then
    assertThat(await(created.numPartitions(topic))).isEqualTo(3);
    assertThat(await(created.replicationFactor(topic))).isEqualTo(1);
    assertThat(await(created.config(topic)).get("segment.bytes").value()).isEqualTo("1048576");
    TopicDescription described =
        await(admin.describeTopics(TopicCollection.ofTopicIds(List.of(id))).allTopicIds()).get(id);
    assertThat(described.name()).isEqualTo(topic);
    assertThat(described.partitions()).hasSize(3);

    // when
    await(admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());

    // then
    assertThat(await(admin.listTopics().names())).doesNotContain(topic);
    assertFails(
        UnknownTopicIdException.class,
        "",
        admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());
    assertFails(
        UnknownTopicOrPartitionException.class, "", admin.deleteTopics(List.of(topic)).all());
  }

  @Test
  void shouldCreateNothingIfOnlyAskedToCheck() {
    // when
    var checked =
        admin.createTopics(
            List.of(new NewTopic(topic, 2, (short) 1)),
            new CreateTopicsOptions().validateOnly(true));

    // then
    await(checked.all());
    assertThat(await(admin.listTopics().names())).doesNotContain(topic);
  }

  @Test
  void shouldRefuseTopicsThatCannotBe() {
    createOne();
    assertFails(TopicExistsException.class, "", create(new NewTopic(topic, 1, (short) 1)));
    assertFails(InvalidTopicException.class, "", create(new NewTopic("a b", 1, (short) 1)));
    assertFails(
        InvalidReplicationFactorException.class,
        "expected 1 to 1",
        create(new NewTopic("x", 1, (short) 3)));
    assertFails(InvalidPartitionsException.class, "", create(new NewTopic("x", 0, (short) 1)));
    assertFails(
        InvalidConfigurationException.class,
        "segment.bytes",
        create(new NewTopic("x", 1, (short) 1).configs(Map.of("segment.bites", "1"))));
    assertFails(
        InvalidConfigurationException.class,
        "expected int",
        create(new NewTopic("x", 1, (short) 1).configs(Map.of("segment.bytes", "many"))));
    assertFails(
        InvalidReplicaAssignmentException.class,
        "expected some of [",
        create(new NewTopic("x", Map.of(0, List.of(nodeId() + 1)))));
    assertThat(await(admin.listTopics().names())).doesNotContain("x");
  }

  @Test
  void shouldTakeReplicasThatAreWhereTheyCanBe() {
    await(create(new NewTopic(topic, Map.of(0, List.of(nodeId()), 1, List.of(nodeId())))));
    assertThat(await(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions())
        .hasSize(2);
  }

  @Test
  void shouldAddPartitions() {
    createOne();
    // when
    await(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all());

    // then
    assertThat(await(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions())
        .hasSize(4);
    assertFails(
        InvalidPartitionsException.class,
        "has 4 partitions",
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(4))).all());
    assertFails(
        InvalidReplicaAssignmentException.class,
        "expected 2",
        admin
            .createPartitions(
                Map.of(topic, NewPartitions.increaseTo(6, List.of(List.of(nodeId())))))
            .all());
    assertFails(
        UnknownTopicOrPartitionException.class,
        "",
        admin.createPartitions(Map.of("nowhere", NewPartitions.increaseTo(4))).all());
  }

  @Test
  void shouldDescribeEverySettingOfATopicAndWhereItIsFrom() {
    await(create(new NewTopic(topic, 1, (short) 1).configs(Map.of("flush.mode", "ack"))));
    // when
    Config config = configs(resource());

    // then
    assertThat(config.get("flush.mode").value()).isEqualTo("ack");
    assertThat(config.get("flush.mode").source())
        .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    assertThat(config.get("retention.ms").value()).isEqualTo("1000000");
    assertThat(config.get("retention.ms").source())
        .isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);
    assertThat(config.get("retention.ms").synonyms()).hasSize(2);
    assertThat(config.get("max.message.bytes").isDefault()).isTrue();
    assertThat(config.get("max.message.bytes").value()).isEqualTo("1048588");
    assertThat(config.get("max.message.bytes").type()).isEqualTo(ConfigEntry.ConfigType.INT);
    assertThat(config.get("max.message.bytes").documentation()).isNotEmpty();
  }

  @Test
  void shouldDescribeTheBrokersSettings() {
    // when
    Config config =
        configs(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId())));

    // then
    assertThat(config.get("log.shards").isReadOnly()).isTrue();
    assertThat(config.get("data.dir").value()).isEqualTo(data.toString());
    assertThat(config.entries()).hasSizeGreaterThan(50);
    assertThat(configs(new ConfigResource(ConfigResource.Type.BROKER, "")).entries()).isEmpty();
    ConfigResource other = new ConfigResource(ConfigResource.Type.TOPIC, "nowhere");
    assertFails(
        UnknownTopicOrPartitionException.class, "", admin.describeConfigs(List.of(other)).all());
  }

  @Test
  void shouldChangeSettingsOneByOne() {
    createOne();
    // when
    await(
        alter(
            operation(OpType.SET, "segment.bytes", "2000000"),
            operation(OpType.SET, "retention.ms", "5000")));
    await(alter(operation(OpType.DELETE, "retention.ms", null)));

    // then
    assertThat(configs(resource()).get("segment.bytes").value()).isEqualTo("2000000");
    assertThat(configs(resource()).get("retention.ms").value()).isEqualTo("1000000");
    assertFails(
        InvalidConfigurationException.class,
        "not a list",
        alter(operation(OpType.APPEND, "segment.bytes", "1")));
    assertFails(
        InvalidConfigurationException.class,
        "expected long",
        alter(operation(OpType.SET, "retention.ms", "soon")));
    assertThat(configs(resource()).get("retention.ms").value()).isEqualTo("1000000");
  }

  @Test
  void shouldChangeNothingIfOnlyAskedToCheck() {
    createOne();
    // when
    await(
        admin
            .incrementalAlterConfigs(
                Map.of(resource(), List.of(operation(OpType.SET, "segment.bytes", "2000000"))),
                new AlterConfigsOptions().validateOnly(true))
            .all());

    // then
    assertThat(configs(resource()).get("segment.bytes").isDefault()).isTrue();
  }

  @Test
  void shouldRefuseToChangeASettingThatNeedsARestart() {
    ConfigResource self =
        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(nodeId()));
    assertFails(
        InvalidConfigurationException.class,
        "log.shards needs a restart",
        admin
            .incrementalAlterConfigs(
                Map.of(self, List.of(operation(OpType.SET, "log.shards", "3"))))
            .all());
  }

  @Test
  void shouldDeleteRecords() throws Exception {
    createOne();
    Map<TopicPartition, RecordsToDelete> all =
        Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1));
    // when
    var deleted = await(admin.deleteRecords(all).lowWatermarks().values().iterator().next());

    // then
    assertThat(deleted.lowWatermark()).isZero();
    assertFails(
        OffsetOutOfRangeException.class,
        "",
        admin
            .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(5)))
            .all());
  }

  @Test
  void shouldDescribeLogsAndProducers() {
    createOne();
    TopicPartition partition = new TopicPartition(topic, 0);
    // when
    var directories =
        await(admin.describeLogDirs(List.of(nodeId())).allDescriptions()).get(nodeId());
    var producers = await(admin.describeProducers(List.of(partition)).partitionResult(partition));

    // then
    assertThat(directories).containsOnlyKeys(data.toString());
    assertThat(directories.get(data.toString()).replicaInfos().get(partition).size()).isZero();
    assertThat(directories.get(data.toString()).totalBytes())
        .hasValue(data.toFile().getTotalSpace());
    assertThat(producers.activeProducers()).isEmpty();
  }

  @Test
  void shouldDescribeTheCluster() {
    // when
    Collection<Node> nodes = await(admin.describeCluster().nodes());

    // then
    assertThat(nodes).singleElement().satisfies(n -> assertThat(n.port()).isEqualTo(broker.port()));
    assertThat(await(admin.describeCluster().controller()).id()).isEqualTo(nodeId());
    assertThat(await(admin.describeCluster().clusterId())).isNotEmpty();
  }

  @Test
  void shouldSayThatThereIsNothingToMoveOrElect() {
    createOne();
    TopicPartition partition = new TopicPartition(topic, 0);
    assertThat(await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())).isEmpty();
    assertThat(await(admin.listPartitionReassignments().reassignments())).isEmpty();
    await(
        admin
            .alterPartitionReassignments(
                Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(nodeId())))))
            .all());
    assertFails(
        NoReassignmentInProgressException.class,
        "",
        admin.alterPartitionReassignments(Map.of(partition, Optional.empty())).all());
    assertThat(
            await(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions())
                .get(partition)
                .orElseThrow())
        .isInstanceOf(ElectionNotNeededException.class);
  }

  /** A client of Kafka Streams joins, is given tasks at once, and leaves. */
  @Test
  void shouldMakeTheInternalTopicsOfAStreamsGroupAndDescribeIt() throws Exception {
    // given
    createOne();
    ConfigResource settings = new ConfigResource(ConfigResource.Type.GROUP, topic);
    await(
        admin
            .incrementalAlterConfigs(
                Map.of(
                    settings,
                    List.of(operation(OpType.SET, "streams.initial.rebalance.delay.ms", "0"))))
            .all());
    assertFails(
        GroupIdNotFoundException.class,
        "not found",
        admin.describeStreamsGroups(List.of(topic)).all());
    TopicInfo changelog = new TopicInfo().setName(topic + "-changelog");
    changelog.topicConfigs().add(new KeyValue().setKey("cleanup.policy").setValue("compact"));
    StreamsGroupHeartbeatRequestData joining =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(topic)
            .setMemberId("m")
            .setProcessId("p")
            .setRebalanceTimeoutMs(1_000)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setTopology(
                new Topology()
                    .setSubtopologies(
                        List.of(
                            new Subtopology()
                                .setSubtopologyId("0")
                                .setSourceTopics(List.of(topic))
                                .setStateChangelogTopics(List.of(changelog)))));

    // when
    StreamsGroupHeartbeatResponseData joined = heartbeat(joining);
    StreamsGroupDescription described =
        await(admin.describeStreamsGroups(List.of(topic)).all()).get(topic);
    heartbeat(joining.setMemberEpoch(-1).setTopology(null));

    // then
    assertThat(joined.status()).isEmpty();
    assertThat(joined.activeTasks().get(0).partitions()).containsExactly(0);
    assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
    assertThat(described.subtopologies().iterator().next().stateChangelogTopics())
        .containsOnlyKeys(changelog.name());
    assertThat(
            configs(new ConfigResource(ConfigResource.Type.TOPIC, changelog.name()))
                .get("cleanup.policy")
                .value())
        .isEqualTo("compact");
    await(admin.deleteStreamsGroups(List.of(topic)).all());
  }

  private static StreamsGroupHeartbeatResponseData heartbeat(
      StreamsGroupHeartbeatRequestData request) throws Exception {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.send(ApiMessageType.STREAMS_GROUP_HEARTBEAT, 0, 1, request);
      return (StreamsGroupHeartbeatResponseData)
          client.receive(ApiMessageType.STREAMS_GROUP_HEARTBEAT, 0, 1);
    }
  }

  @Test
  void shouldCreateATopicWithThrottledReplicasAndWithoutAnErrorMessage() throws Exception {
    // given
    var topic =
        new CreateTopicsRequestData.CreatableTopic()
            .setName("throttled")
            .setNumPartitions(1)
            .setReplicationFactor((short) 1);
    topic
        .configs()
        .add(
            new CreateTopicsRequestData.CreatableTopicConfig()
                .setName("leader.replication.throttled.replicas")
                .setValue("*"));
    var request = new CreateTopicsRequestData();
    request.topics().add(topic);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      // when
      client.send(ApiMessageType.CREATE_TOPICS, 3, 1, request);

      // then
      var response = (CreateTopicsResponseData) client.receive(ApiMessageType.CREATE_TOPICS, 3, 1);
      assertThat(response.topics().find("throttled").errorMessage()).isNull();
      assertThat(response.topics().find("throttled").errorCode()).isZero();
    }
  }

  @Test
  void shouldMoveAReplicaOnlyToItsOwnDirectory() {
    // given
    await(admin.createTopics(List.of(new NewTopic("unmoved", 1, (short) 1))).all());
    var replica = new TopicPartitionReplica("unmoved", 0, nodeId());
    String own =
        await(admin.describeReplicaLogDirs(List.of(replica)).all())
            .get(replica)
            .getCurrentReplicaLogDir();

    // when // then
    assertThat(admin.alterReplicaLogDirs(Map.of(replica, own)).all()).succeedsWithin(Await.LIMIT);
    assertThat(admin.alterReplicaLogDirs(Map.of(replica, "/other")).all())
        .failsWithin(Await.LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(LogDirNotFoundException.class);
  }

  @Test
  void shouldDescribeASingleNodeAsItsOwnQuorum() {
    // when
    var quorum = await(admin.describeMetadataQuorum().quorumInfo());

    // then
    assertThat(quorum.leaderId()).isEqualTo(nodeId());
    assertThat(quorum.voters()).extracting(voter -> voter.replicaId()).containsExactly(nodeId());
    assertThat(quorum.highWatermark())
        .isPositive()
        .isEqualTo(quorum.voters().get(0).logEndOffset());
  }

  /** The condition under which franz-go and the consoles built on it show a version of 4. */
  @Test
  void shouldListTheApisOfKafka42() throws Exception {
    // given
    var optional =
        List.of(
            ApiKeys.UPDATE_FEATURES, ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, ApiKeys.PUSH_TELEMETRY);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      // when
      client.send(ApiMessageType.API_VERSIONS, 0, 1, new ApiVersionsRequestData());

      // then
      var listed = (ApiVersionsResponseData) client.receive(ApiMessageType.API_VERSIONS, 0, 1);
      assertThat(ApiKeys.brokerApis())
          .filteredOn(
              api -> api.id <= ApiKeys.DELETE_SHARE_GROUP_OFFSETS.id && !optional.contains(api))
          .allMatch(api -> listed.apiKeys().find(api.id) != null);
    }
  }
}
