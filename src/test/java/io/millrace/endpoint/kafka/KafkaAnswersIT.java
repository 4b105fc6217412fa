package io.millrace.endpoint.kafka;

import static org.apache.kafka.common.message.ApiMessageType.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.message.ApiMessageType.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.message.ApiMessageType.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.message.ApiMessageType.DESCRIBE_TOPIC_PARTITIONS;
import static org.apache.kafka.common.message.ApiMessageType.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.message.ApiMessageType.FETCH;
import static org.apache.kafka.common.message.ApiMessageType.JOIN_GROUP;
import static org.apache.kafka.common.message.ApiMessageType.LEAVE_GROUP;
import static org.apache.kafka.common.message.ApiMessageType.OFFSET_COMMIT;
import static org.apache.kafka.common.message.ApiMessageType.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.message.ApiMessageType.STREAMS_GROUP_HEARTBEAT;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.transaction.TransactionVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers to unusual requests, with the values that Apache Kafka 4.4.0 gives. */
class KafkaAnswersIT {
  private static final String TOPIC = "answers";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  @TempDir static Path folder;
  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() throws IOException {
    broker =
        new KafkaBroker(
            folder,
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "0",
            "group.streams.initial.rebalance.delay.ms",
            "0");
    admin = broker.admin();
    KafkaBroker.await(admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all());
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.produce(
          1, TOPIC, 0, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
    }
    // Waits for the coordinator of all groups.
    commit("first");
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  private static void commit(String group) {
    KafkaBroker.await(
        admin.alterConsumerGroupOffsets(group, Map.of(PARTITION, new OffsetAndMetadata(1))).all());
  }

  private static ApiMessage ask(ApiMessageType api, int version, ApiMessage request)
      throws IOException {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.send(api, version, 1, request);
      return client.receive(api, version, 1);
    }
  }

  private static FetchResponseData.PartitionData fetch(int maxBytes, int partitionMaxBytes)
      throws IOException {
    var partition = new FetchPartition().setPartitionMaxBytes(partitionMaxBytes);
    var request =
        new FetchRequestData()
            .setMaxBytes(maxBytes)
            .setTopics(List.of(new FetchTopic().setTopic(TOPIC).setPartitions(List.of(partition))));
    return ((FetchResponseData) ask(FETCH, 12, request)).responses().get(0).partitions().get(0);
  }

  @Test
  void shouldRefuseAnAclWithAValueOfFilters() throws IOException {
    // given
    var anyOperation =
        new CreateAclsRequestData.AclCreation()
            .setResourceType(ResourceType.TOPIC.code())
            .setResourceName(TOPIC)
            .setResourcePatternType(PatternType.LITERAL.code())
            .setPrincipal("User:ann")
            .setHost("*")
            .setOperation(AclOperation.ANY.code())
            .setPermissionType(AclPermissionType.ALLOW.code());

    // when
    var answer =
        (CreateAclsResponseData)
            ask(
                ApiMessageType.CREATE_ACLS,
                3,
                new CreateAclsRequestData().setCreations(List.of(anyOperation)));

    // then
    assertThat(answer.results().get(0).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
    assertThat(answer.results().get(0).errorMessage()).contains("operation must not be ANY");
  }

  @Test
  void shouldListNoAbortedTransactionsForAReaderOfUncommittedRecords() throws IOException {
    assertThat(fetch(1_000, 1_000).abortedTransactions()).isNull();
  }

  @Test
  void shouldReturnTheFirstBatchWhateverTheLimits() throws IOException {
    assertThat(fetch(0, 1_000).records().sizeInBytes()).isPositive();
    assertThat(fetch(1_000, 0).records().sizeInBytes()).isPositive();
  }

  @Test
  void shouldLeaveAnUnknownTopicBehindAFullPageToTheNextPage() throws IOException {
    // given
    var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(1);
    request.setTopics(
        List.of(new TopicRequest().setName(TOPIC), new TopicRequest().setName("unknown")));

    // when
    var answer = (DescribeTopicPartitionsResponseData) ask(DESCRIBE_TOPIC_PARTITIONS, 0, request);

    // then
    assertThat(answer.topics()).hasSize(1);
    assertThat(answer.nextCursor().topicName()).isEqualTo("unknown");
  }

  @Test
  void shouldKnowNoEndOfAnEpochThatHasNotBegun() throws IOException {
    // given
    var request = new OffsetForLeaderEpochRequestData();
    request
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(TOPIC)
                .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(1))));

    // when
    var answer = (OffsetForLeaderEpochResponseData) ask(OFFSET_FOR_LEADER_EPOCH, 4, request);

    // then
    var end = answer.topics().find(TOPIC).partitions().get(0);
    assertThat(end.errorCode()).isZero();
    assertThat(end.leaderEpoch()).isEqualTo(-1);
    assertThat(end.endOffset()).isEqualTo(-1);
  }

  @Test
  void shouldSendNoDocumentationUnlessItIsAskedFor() throws IOException {
    // given
    var topic =
        new DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(TOPIC);

    // when
    var answer =
        (DescribeConfigsResponseData)
            ask(DESCRIBE_CONFIGS, 4, new DescribeConfigsRequestData().setResources(List.of(topic)));

    // then
    assertThat(answer.results().get(0).configs())
        .isNotEmpty()
        .allMatch(setting -> setting.documentation() == null);
  }

  @Test
  void shouldDeleteOffsetsOfAnEmptyGroupWhoseMembersWereNoConsumers() throws IOException {
    // given
    commit("workers");
    var join =
        new JoinGroupRequestData()
            .setGroupId("workers")
            .setProtocolType("connect")
            .setSessionTimeoutMs(60_000);
    join.protocols().add(new JoinGroupRequestProtocol().setName("default"));
    var joined = (JoinGroupResponseData) ask(JOIN_GROUP, 0, join);
    assertThat(joined.errorCode()).isZero();
    ask(
        LEAVE_GROUP,
        0,
        new LeaveGroupRequestData().setGroupId("workers").setMemberId(joined.memberId()));

    // when
    KafkaBroker.await(admin.deleteConsumerGroupOffsets("workers", Set.of(PARTITION)).all());

    // then
    assertThat(
            KafkaBroker.await(
                admin.listConsumerGroupOffsets("workers").partitionsToOffsetAndMetadata()))
        .isEmpty();
  }

  @Test
  void shouldNotKnowTheMemberWhoCommitsForAGroupThatHasOnlyOffsets() throws IOException {
    // given
    commit("offsets");
    var topic =
        new OffsetCommitRequestTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new OffsetCommitRequestPartition()));
    var request =
        new OffsetCommitRequestData()
            .setGroupId("offsets")
            .setMemberId("m")
            .setGenerationIdOrMemberEpoch(1)
            .setTopics(List.of(topic));

    // when
    var answer = (OffsetCommitResponseData) ask(OFFSET_COMMIT, 9, request);

    // then
    assertThat(Errors.forCode(answer.topics().get(0).partitions().get(0).errorCode()))
        .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
  }

  @Test
  void shouldShowNoPendingAssignmentOfAnEmptyGroup() throws IOException {
    // given
    var member =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId("left")
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(TOPIC))
            .setTopicPartitions(List.of());
    ask(CONSUMER_GROUP_HEARTBEAT, 1, member);
    ask(CONSUMER_GROUP_HEARTBEAT, 1, member.setMemberEpoch(-1));

    // when
    var answer =
        (ConsumerGroupDescribeResponseData)
            ask(
                CONSUMER_GROUP_DESCRIBE,
                1,
                new ConsumerGroupDescribeRequestData().setGroupIds(List.of("left")));

    // then
    assertThat(answer.groups().get(0).groupEpoch()).isEqualTo(3);
    assertThat(answer.groups().get(0).assignmentEpoch()).isEqualTo(3);
  }

  @Test
  void shouldTakeAStreamsClientWithoutAProcessId() throws IOException {
    // given
    var subtopology = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(TOPIC));
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId("streams")
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setTopology(new Topology().setSubtopologies(List.of(subtopology)));

    // when
    var answer = (StreamsGroupHeartbeatResponseData) ask(STREAMS_GROUP_HEARTBEAT, 0, request);

    // then
    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NONE);
    assertThat(answer.activeTasks()).hasSize(1);
  }

  @Test
  void shouldTellTheStartOfATransactionThatWasAbortedWithoutPartitions() throws Exception {
    // given
    try (var producer = new RawTransactionalProducer(broker.port(), TransactionVersion.V2)) {
      assertThat(producer.end(false)).isEqualTo(Errors.NONE);
    }
    var request =
        new DescribeTransactionsRequestData()
            .setTransactionalIds(List.of(RawTransactionalProducer.ID));

    // when
    var answer = (DescribeTransactionsResponseData) ask(DESCRIBE_TRANSACTIONS, 0, request);

    // then
    assertThat(answer.transactionStates().get(0).transactionStartTimeMs()).isPositive();
  }
}
