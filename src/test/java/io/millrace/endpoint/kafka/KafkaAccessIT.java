package io.millrace.endpoint.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.bus.request.ShareResult;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.BufferSlice;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds Kafka clients to what ACLs allow. */
class KafkaAccessIT {
  private static final Pattern REFUSED =
      Pattern.compile(
          "[eE]rrorCode=("
              + String.join(
                  "|",
                  Stream.of(
                          Errors.TOPIC_AUTHORIZATION_FAILED,
                          Errors.GROUP_AUTHORIZATION_FAILED,
                          Errors.CLUSTER_AUTHORIZATION_FAILED,
                          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
                      .map(error -> Short.toString(error.code()))
                      .toList())
              + ")\\b");

  /** Lists are empty, and every user may know the brokers. */
  private static final List<ApiMessageType> NOT_REFUSED =
      List.of(
          ApiMessageType.DESCRIBE_CLUSTER,
          ApiMessageType.LIST_GROUPS,
          ApiMessageType.LIST_TRANSACTIONS);

  private static KafkaFixture server;

  @BeforeAll
  static void start() {
    server = new KafkaFixture("security.mode", "enforce");
    server.users.set("ann", "secret");
    server.metadata.withAllFeatures();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  static Collection<ApiMessageType> apis() {
    return server.apis().stream()
        .filter(handler -> handler.needs() != Needs.NOTHING)
        .map(ApiHandler::api)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("apis")
  void shouldTellAUserWithoutRightsNothing(ApiMessageType api) throws Exception {
    // given
    int version = lastWithNames(api);

    // when
    String existing = answer(api, version, "t");
    String missing = answer(api, version, "u");

    // then
    assertThat(existing).isEqualTo(missing);
    if (api.name().matches(".*_DELEGATION_TOKEN")) {
      assertThat(existing).contains("errorCode=" + Errors.DELEGATION_TOKEN_AUTH_DISABLED.code());
    } else if (api.name().matches(".*_RAFT_VOTER|UNREGISTER_BROKER")) {
      assertThat(existing).contains("errorCode=" + Errors.UNSUPPORTED_VERSION.code());
    } else if (!NOT_REFUSED.contains(api)) {
      assertThat(existing).containsPattern(REFUSED);
    }
    assertThat(server.groups.asked).isEmpty();
    assertThat(server.transactions.asked).isEmpty();
  }

  @Test
  void shouldNotAnswerAWaitingFetchWithRecordsThatMayNoLongerBeRead() throws Exception {
    // given
    List<Acl> writing = List.of(allowed(Operation.WRITE));
    List<Acl> reading = List.of(allowed(Operation.READ));
    server.metadata.changeAccess(access -> access.withAcls(writing).withAcls(reading));
    FetchRequestData fetch = new FetchRequestData().setMaxBytes(1_000_000).setMinBytes(1);
    fetch
        .setMaxWaitMs((int) KafkaBroker.TIMEOUT_MS)
        .topics()
        .add(
            new FetchTopic()
                .setTopic("t")
                .setPartitions(
                    List.of(new FetchPartition().setPartition(0).setPartitionMaxBytes(1_000_000))));
    try (RawKafkaClient reader = loggedIn();
        RawKafkaClient writer = loggedIn()) {
      reader.send(ApiMessageType.FETCH, 12, 1, fetch);
      KafkaFixture.until(() -> server.partitions.waiting() == 1);

      // when
      server.metadata.changeAccess(access -> access.withoutAcls(reading));
      MemoryRecords batch =
          MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("secret".getBytes(UTF_8)));
      assertThat(writer.produce(1, "t", 0, batch).errorCode()).isZero();

      // then
      FetchResponseData answer = (FetchResponseData) reader.receive(ApiMessageType.FETCH, 12, 1);
      FetchResponseData.PartitionData partition = answer.responses().get(0).partitions().get(0);
      assertThat(Errors.forCode(partition.errorCode()))
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(partition.records().sizeInBytes()).isZero();
    } finally {
      server.metadata.changeAccess(access -> access.withoutAcls(access.acls()));
    }
  }

  @Test
  void shouldReturnRecordsOfAQueueThatAWaitingWorkerMayNoLongerRead() throws Exception {
    // given
    List<Acl> reading = List.of(allowed(Operation.READ));
    List<Acl> working =
        List.of(
            new Acl(
                new ResourcePattern(ResourceType.GROUP, PatternType.LITERAL, "q"),
                new Principal("ann"),
                Acl.ANY_HOST,
                Operation.READ,
                Permission.ALLOW));
    server.metadata.changeAccess(access -> access.withAcls(working).withAcls(reading));
    ShareFetchRequestData.FetchTopic topic =
        new ShareFetchRequestData.FetchTopic().setTopicId(TopicIds.uuid(server.topic.id()));
    topic.partitions().add(new ShareFetchRequestData.FetchPartition());
    ShareFetchRequestData fetch =
        new ShareFetchRequestData().setGroupId("q").setMemberId("m").setMaxRecords(1);
    fetch.topics().add(topic);
    AcquiredRecords locked = new AcquiredRecords(0, 0, 1);
    BufferSlice slice =
        BufferSlice.of(
            MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("secret".getBytes(UTF_8)))
                .buffer());
    try (RawKafkaClient worker = loggedIn()) {
      worker.send(ApiMessageType.SHARE_FETCH, 2, 1, fetch);
      KafkaFixture.until(() -> server.shares.asked.size() == 1);

      // when
      server.metadata.changeAccess(access -> access.withoutAcls(reading));
      server.shares.answer(
          new ShareResult(
              ShareResult.Acknowledged.NOTHING,
              new ShareResult.Fetched(
                  ErrorCode.NONE, "", Optional.of(slice), List.of(locked), 1, false)));

      // then
      ShareFetchResponseData answer =
          (ShareFetchResponseData) worker.receive(ApiMessageType.SHARE_FETCH, 2, 1);
      ShareFetchResponseData.PartitionData partition =
          answer.responses().iterator().next().partitions().get(0);
      assertThat(Errors.forCode(partition.errorCode()))
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(partition.records().sizeInBytes()).isZero();
      assertThat(slice.references()).isZero();
      assertThat(server.shares.asked.get(1).entries().get(0).acknowledgements())
          .containsExactly(locked.acknowledge(AcknowledgeType.UNDELIVERED));
    } finally {
      server.metadata.changeAccess(access -> access.withoutAcls(access.acls()));
    }
  }

  @Test
  void shouldCloseConnectionsOfAUserWithANewPassword() throws Exception {
    // given
    try (RawKafkaClient client = loggedIn()) {
      // when
      server.users.set("ann", "another");

      // then
      assertThat(client.isClosedByPeer()).isTrue();
    } finally {
      server.users.set("ann", "secret");
    }
  }

  private static Acl allowed(Operation operation) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, "t"),
        new Principal("ann"),
        Acl.ANY_HOST,
        operation,
        Permission.ALLOW);
  }

  /** Later versions name topics by id, which only those who may describe a topic know. */
  private static int lastWithNames(ApiMessageType api) {
    return switch (api) {
      case PRODUCE, FETCH -> 12;
      case OFFSET_COMMIT, OFFSET_FETCH -> 9;
      case TXN_OFFSET_COMMIT -> 5;
      default ->
          server.apis().stream()
              .filter(handler -> handler.api() == api)
              .findFirst()
              .orElseThrow()
              .maxVersion();
    };
  }

  private static String answer(ApiMessageType api, int version, String topic) throws Exception {
    try (RawKafkaClient client = loggedIn()) {
      client.send(api, version, 5, request(api, version, topic));
      return client.receive(api, version, 5).toString().replace("'" + topic + "'", "'?'");
    }
  }

  private static RawKafkaClient loggedIn() throws Exception {
    RawKafkaClient client = server.connect();
    SaslAuthenticateResponseData answer = KafkaLoginIT.logIn(client, "ann");
    assertThat(answer.errorCode()).isZero();
    return client;
  }

  /** A request with each of its fields, and one element in each of its lists. */
  private static ApiMessage request(ApiMessageType api, int version, String topic)
      throws ReflectiveOperationException {
    String converter = api.newRequest().getClass().getName() + "JsonConverter";
    return (ApiMessage)
        Class.forName(converter)
            .getMethod("read", JsonNode.class, short.class)
            .invoke(null, fields(api.requestSchemas()[version], topic), (short) version);
  }

  private static ObjectNode fields(Schema schema, String topic) {
    ObjectNode fields = JsonNodeFactory.instance.objectNode();
    for (BoundField field : schema.fields()) {
      if (!field.def.name.startsWith("_")) {
        String name = camelCase(field.def.name);
        fields.set(name, value(name, field.def.type, topic));
      }
    }
    return fields;
  }

  private static String camelCase(String name) {
    return Pattern.compile("_(.)")
        .matcher(name)
        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
  }

  private static JsonNode value(String name, Type type, String topic) {
    JsonNodeFactory json = JsonNodeFactory.instance;
    if (type instanceof Schema nested) {
      return fields(nested, topic);
    } else if (type.arrayElementType().isPresent()) {
      ArrayNode array = json.arrayNode();
      return name.endsWith("Filter") || name.endsWith("Filters")
          ? array
          : array.add(value(name, type.arrayElementType().get(), topic));
    }
    String kind = type.toString();
    if (kind.contains("STRING")) {
      return json.textNode(topic);
    } else if (kind.contains("UUID")) {
      return json.textNode("AAAAAAAAAAAAAAAAAAAAAA");
    } else if (kind.contains("BYTES") || kind.contains("RECORDS")) {
      return json.textNode("");
    } else if (kind.equals("BOOLEAN")) {
      return json.booleanNode(false);
    } else if (kind.equals("FLOAT64")) {
      return json.numberNode(0.5);
    }
    return json.numberNode(
        switch (name) {
          case "acks" -> -1;
          // Of the topic with exactly this name: READ, allowed.
          case "resourceType", "resourceTypeFilter" -> 2;
          case "operation", "patternTypeFilter", "permissionType", "resourcePatternType" -> 3;
          default -> 0;
        });
  }
}
