package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.log.directory.CheckpointFile;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingScope;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestAccess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Each setting that can change at run time, changed on a running broker, and its effect. */
class LiveSettingsIT {
  /**
   * These need a queue or several nodes; QueueCommandsIT, ClientNodesIT and {@link KafkaClusterIT}
   * change them.
   */
  private static final List<String> ELSEWHERE =
      List.of(
          "queue.auto.retention.ms",
          "topic.defaults.min.insync.replicas",
          "topic.defaults.unclean.leader.election.enable",
          "replication.throttle.bytes.per.sec",
          "default.replication.factor",
          "auto.leader.rebalance.enable",
          "cluster.balance.enable",
          "cluster.balance.clients.enable",
          "cluster.balance.moves.max");

  private static final String DEFAULTS = "topic.defaults.";
  private static final long HOUR_MS = 3_600_000;

  /** With these, the broker would never do what the tests wait for. */
  private static final Map<String, String> START =
      SettingPairs.of(
          DEFAULTS + "flush.ms",
          "" + HOUR_MS,
          DEFAULTS + "min.compaction.lag.ms",
          "" + HOUR_MS,
          DEFAULTS + "min.cleanable.dirty.ratio",
          "1",
          "log.scrub.bytes.per.second",
          "0",
          "log.cleaner.io.max.bytes.per.second",
          "1024",
          "max.connections.per.ip.overrides",
          "192.0.2.1:1",
          "log.checkpoint.interval.ms",
          "1",
          "transaction.state.log.num.partitions",
          "1",
          "log.hot.bytes",
          "0",
          "remote.upload.interval.ms",
          "500",
          "http.port",
          "0",
          "tcp.port",
          "0");

  private static final String SMALL = "segment.bytes=1024 flush.mode=ack ";
  private static final String COMPACT = SMALL + "cleanup.policy=compact ";
  private static final String NO_LAG = "min.compaction.lag.ms=0 ";

  /** The ratio for a topic that is cleaned while it is filled: at 1, a first pass is the last. */
  private static final String ANY_DIRT = "min.cleanable.dirty.ratio=0 ";

  @TempDir static Path data;
  private static KafkaBroker broker;
  private static Admin admin;
  private static KafkaProducer<byte[], byte[]> producer;

  /** Something that is done with a topic. */
  private interface Step {
    void on(String topic) throws Exception;
  }

  /**
   * A setting with its new value. Its topic has the setting's name.
   *
   * @param own the topic's settings, which say all other defaults too, so that only this change
   *     reaches it
   */
  private record Change(String name, String value, String own, Step before, Step effect) {
    Change(String name, String value, String own, Step effect) {
      this(name, value, own, topic -> {}, effect);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Stream<Change> ofRecords() {
    return Stream.of(
        new Change(
            DEFAULTS + "max.message.bytes", "300", "", LiveSettingsIT::takesSmallBatchesOnly),
        new Change(
            DEFAULTS + "message.timestamp.type",
            "LogAppendTime",
            "",
            topic -> assertThat(await(send(topic, 1, 1)).timestamp()).isGreaterThan(1)),
        new Change(
            DEFAULTS + "message.timestamp.before.max.ms",
            "1000",
            "",
            topic -> refused("InvalidTimestamp", send(topic, 1, 1))),
        new Change(
            DEFAULTS + "message.timestamp.after.max.ms",
            "1000",
            "",
            topic -> refused("InvalidTimestamp", send(topic, now() + HOUR_MS / 2, 1))),
        new Change(
            DEFAULTS + "compression.type",
            "gzip",
            "",
            topic -> {
              await(send(topic, now(), 10_000));
              assertThat(Files.size(segments(topic).get(0))).isBetween(1L, 1_000L);
            }),
        new Change(
            DEFAULTS + "validate.records",
            "true",
            "",
            topic -> assertThat(sendMalformed(topic)).isZero(),
            topic -> assertThat(sendMalformed(topic)).isNotZero()));
  }

  private static Stream<Change> ofFiles() {
    return Stream.of(
        new Change(DEFAULTS + "segment.bytes", "1024", "", topic -> rolls(topic, 2, 600, 0)),
        new Change(DEFAULTS + "segment.ms", "1000", "", topic -> rolls(topic, 2, 1, 2_000)),
        new Change(
            DEFAULTS + "segment.jitter.ms",
            "" + HOUR_MS,
            "segment.ms=" + HOUR_MS,
            topic -> rolls(topic, 2, 1, HOUR_MS)),
        new Change(
            DEFAULTS + "index.interval.bytes",
            "0",
            "segment.index.bytes=4096",
            topic -> rolls(topic, 350, 1, 1)),
        new Change(
            DEFAULTS + "segment.index.bytes",
            "4096",
            "index.interval.bytes=0",
            topic -> rolls(topic, 350, 1, 1)),
        new Change(DEFAULTS + "flush.ms", "1", "", LiveSettingsIT::isFlushed),
        new Change(DEFAULTS + "flush.messages", "2", "", LiveSettingsIT::isFlushed),
        new Change(DEFAULTS + "flush.mode", "ack", "", LiveSettingsIT::isFlushed),
        new Change(
            "log.scrub.bytes.per.second",
            "100000000",
            SMALL,
            topic -> {
              fill(topic);
              try (FileChannel file =
                  FileChannel.open(segments(topic).get(0), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(new byte[] {1}), 300);
              }
            },
            topic ->
                until(
                    "the damage is found", () -> http("GET", "/v1/problems", "").contains(topic))));
  }

  private static Stream<Change> ofKeeping() {
    Step fill = LiveSettingsIT::fill;
    Step deleted = topic -> until("records are deleted", () -> baseOffset(topic) > 0);
    Step compacted = LiveSettingsIT::isCompacted;
    return Stream.of(
        new Change("log.retention.check.interval.ms", "1", SMALL + "retention.ms=1", fill, deleted),
        new Change(DEFAULTS + "retention.ms", "1", SMALL, fill, deleted),
        new Change(DEFAULTS + "retention.bytes", "0", SMALL, fill, deleted),
        new Change(
            DEFAULTS + "cleanup.policy", "compact", SMALL + NO_LAG + ANY_DIRT, fill, compacted),
        new Change(DEFAULTS + "min.compaction.lag.ms", "0", COMPACT + ANY_DIRT, fill, compacted),
        new Change(
            DEFAULTS + "min.cleanable.dirty.ratio",
            "0",
            COMPACT + NO_LAG + ANY_DIRT,
            topic -> leavePartlyClean(topic, "null"),
            compacted),
        new Change(
            DEFAULTS + "max.compaction.lag.ms",
            "1",
            COMPACT + NO_LAG + ANY_DIRT,
            topic -> leavePartlyClean(topic, "\"1\""),
            compacted),
        new Change(
            DEFAULTS + "delete.retention.ms",
            "0",
            COMPACT + NO_LAG + ANY_DIRT,
            topic -> {
              await(
                  producer.send(
                      new ProducerRecord<>(
                          topic, "tombstone".getBytes(StandardCharsets.UTF_8), null)));
              fill(topic);
              until("the tombstone is gone", () -> !stored(topic).contains("tombstone"));
            }),
        new Change(
            "log.cleaner.io.max.bytes.per.second",
            "1000000000",
            "flush.mode=ack cleanup.policy=compact segment.bytes=300000 " + NO_LAG + ANY_DIRT,
            topic -> {
              for (int i = 0; i < 4; i++) {
                await(send(topic, now(), 200_000));
              }
            },
            topic -> until("all is compacted", () -> stored(topic).length() < 500_000)));
  }

  private static Stream<Change> ofTiers() {
    String tiered = SMALL + "remote.storage.enable=true";
    String off = "\"remote.storage.enable\":\"false\"";
    Step fill = LiveSettingsIT::fill;
    Step moved = topic -> until("records leave the node", () -> baseOffset(topic) > 0);
    return Stream.of(
        new Change(
            DEFAULTS + "remote.storage.enable",
            "true",
            SMALL + "local.retention.ms=1",
            fill,
            moved),
        new Change(DEFAULTS + "local.retention.ms", "1", tiered, fill, moved),
        new Change(DEFAULTS + "local.retention.bytes", "0", tiered, fill, moved),
        new Change(
            DEFAULTS + "remote.log.copy.disable",
            "true",
            tiered,
            topic ->
                assertThat(alter(topic, "\"local.retention.ms\":\"1\""))
                    .contains("with remote.log.copy.disable=true")),
        new Change(
            DEFAULTS + "remote.log.delete.on.disable",
            "true",
            tiered,
            topic -> assertThat(alter(topic, off)).contains("INVALID_CONFIG"),
            topic -> assertThat(alter(topic, off)).doesNotContain("\"error\"")));
  }

  private static String alter(String topic, String member) throws Exception {
    return http("PATCH", "/v1/topics/" + topic, "{\"settings\":{" + member + "}}");
  }

  private static Stream<Change> ofLogs() {
    return Stream.of(ofRecords(), ofFiles(), ofKeeping(), ofTiers()).flatMap(changes -> changes);
  }

  private static Stream<Change> ofRequests() {
    Step expires =
        id -> {
          await(admin.fenceProducers(List.of(id)).all());
          until("the id expires", () -> await(admin.listTransactions().all()).isEmpty());
        };
    return Stream.concat(
        ofLimits(), Stream.of(new Change("transactional.id.expiration.ms", "1", "", expires)));
  }

  private static Stream<Change> ofLimits() {
    Step noConnection =
        any -> {
          try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
            assertThat(client.isClosedByPeer()).isTrue();
          }
          until(
              "why names the limit",
              () -> http("GET", "/v1/problems", "").contains("(max.connections"));
        };
    return Stream.of(
        new Change(
            "num.partitions",
            "3",
            "",
            topic -> assertThat(await(create(topic).numPartitions(topic))).isEqualTo(3)),
        new Change(
            "auto.create.topics.enable", "false", "", LiveSettingsIT::isNotCreatedWhenAskedFor),
        new Change(
            "delete.topic.enable",
            "false",
            "",
            topic -> refused(topic, admin.deleteTopics(List.of(DEFAULTS + "flush.ms")).all())),
        new Change(
            "max.partitions.per.topic",
            "1",
            "",
            topic ->
                refused(
                    topic, admin.createTopics(List.of(new NewTopic("two", 2, (short) 1))).all())),
        new Change(
            "max.partitions", "1", "", topic -> refused("(max.partitions)", create(topic).all())),
        new Change(
            "users.max",
            "1",
            "",
            name -> {
              await(addUser("ann"));
              refused(name, addUser("bob"));
            }),
        new Change(
            "acls.max",
            "0",
            "",
            name -> command("acl", "add", "ann", "read", "t").assertFailed(1, name)),
        new Change(
            "quotas.max",
            "0",
            "",
            name ->
                command("quota", "set", "--user", "ann", "producer_byte_rate=1")
                    .assertFailed(1, name)),
        new Change("group.settings.max.groups", "0", "", name -> refused(name, alterGroup())),
        new Change("max.connections", "1", "", noConnection),
        new Change("max.connections.per.ip", "1", "", noConnection),
        new Change("max.connections.per.ip.overrides", "127.0.0.1:1", "", noConnection),
        new Change(
            "logger.io.millrace.server",
            "trace",
            "",
            any -> assertThat(LoggerFactory.getLogger(Server.class).isTraceEnabled()).isTrue()));
  }

  /** The logs work side by side, so all their settings are changed at once. */
  @BeforeAll
  static void start() throws Exception {
    broker =
        new KafkaBroker(
            data,
            TestAccess.reporting(
                START.entrySet().stream()
                    .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
                    .toArray(String[]::new)));
    // It would count for users.max.
    command("user", "delete", "admin").succeeded();
    admin = broker.admin();
    Properties client = broker.client();
    client.put("batch.size", "0");
    client.put("linger.ms", "0");
    client.put("enable.idempotence", "false");
    producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    await(admin.createTopics(ofLogs().map(LiveSettingsIT::topic).toList()).all());
    String cleanerRate = "log.cleaner.io.max.bytes.per.second";
    set(Map.of(cleanerRate, "1000000"));
    for (Change change : ofLogs().toList()) {
      if (change.name().equals(cleanerRate)) {
        set(Map.of(cleanerRate, ""));
      }
      change.before().on(change.name());
    }
    set(ofLogs().collect(Collectors.toMap(Change::name, Change::value)));
  }

  private static NewTopic topic(Change change) {
    Map<String, String> own = new HashMap<>();
    for (Setting<?> setting : BrokerSettings.all()) {
      String name = setting.name();
      if (name.startsWith(DEFAULTS) && !name.equals(change.name())) {
        own.put(name.substring(DEFAULTS.length()), START.getOrDefault(name, setting.defaultText()));
      }
    }
    Arrays.stream(change.own().split(" "))
        .filter(pair -> !pair.isEmpty())
        .forEach(pair -> own.put(pair.split("=")[0], pair.split("=")[1]));
    return new NewTopic(change.name(), 1, (short) 1).configs(own);
  }

  @AfterAll
  static void stop() {
    producer.close();
    admin.close();
    broker.close();
  }

  @Test
  void shouldChangeEveryLiveSettingInSomeTest() {
    assertThat(
            Stream.concat(
                Stream.concat(ofLogs(), ofRequests()).map(Change::name), ELSEWHERE.stream()))
        .containsAll(
            BrokerSettings.all().stream()
                .filter(setting -> setting.scope() != SettingScope.RESTART)
                .map(Setting::name)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("ofLogs")
  void shouldFollowInOpenLogs(Change change) throws Exception {
    change.effect().on(change.name());
  }

  @ParameterizedTest
  @MethodSource("ofRequests")
  void shouldFollowWithTheNextRequest(Change change) throws Exception {
    // when
    set(Map.of(change.name(), change.value()));

    // then
    try {
      change.effect().on(change.name());
    } finally {
      set(Map.of(change.name(), ""));
    }
  }

  private static String http(String method, String path, String body) throws Exception {
    return Http.at(broker.httpPort()).send(method, path, body).body();
  }

  @Test
  void shouldNotTakeAnEmptyValueForARemoval() throws Exception {
    // when
    String answer =
        http("PATCH", "/v1/cluster/settings", "{\"settings\":{\"log.retention.ms\":\"\"}}");

    // then
    assertThat(answer).contains("INVALID_CONFIG", "null removes a value");
  }

  /** An empty text unsets a value. */
  private static void set(Map<String, String> changes) throws Exception {
    JsonObject settings = new JsonObject();
    changes.forEach((name, value) -> settings.put(name, value.isEmpty() ? null : value));
    String body = new JsonObject().put("settings", settings).encode();
    assertThat(http("PATCH", "/v1/cluster/settings", body))
        .isEqualTo("{\"changed\":" + changes.size() + "}");
  }

  private static CommandResult command(String... words) {
    return TerminalRun.result(
        Stream.concat(Stream.of(words), Stream.of("-b", "127.0.0.1:" + broker.tcpPort()))
            .toArray(String[]::new));
  }

  private static long now() {
    return System.currentTimeMillis();
  }

  private static Future<RecordMetadata> send(String topic, long timestampMs, int bytes) {
    return producer.send(new ProducerRecord<>(topic, 0, timestampMs, new byte[1], new byte[bytes]));
  }

  private static void refused(String reason, Future<?> request) {
    assertThatThrownBy(() -> await(request)).hasMessageContaining(reason);
  }

  private static CreateTopicsResult create(String topic) {
    return admin.createTopics(List.of(new NewTopic(topic, Optional.empty(), Optional.empty())));
  }

  private static Future<Void> alterGroup() {
    ConfigEntry timeout = new ConfigEntry("consumer.session.timeout.ms", "50000");
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "g");
    return admin
        .incrementalAlterConfigs(
            Map.of(group, List.of(new AlterConfigOp(timeout, AlterConfigOp.OpType.SET))))
        .all();
  }

  private static Future<Void> addUser(String name) {
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    return admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion(name, scram, "a long password")))
        .all();
  }

  private static void isNotCreatedWhenAskedFor(String topic) throws IOException {
    MetadataRequestData request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(true)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.send(ApiMessageType.METADATA, 9, 1, request);
      MetadataResponseData answer =
          (MetadataResponseData) client.receive(ApiMessageType.METADATA, 9, 1);
      assertThat(answer.topics().find(topic).errorCode())
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }
  }

  /** The server puts plain records into batches of the new size. */
  private static void takesSmallBatchesOnly(String topic) throws Exception {
    refused("RecordTooLarge", send(topic, now(), 400));
    String record = "{\"value\":\"" + "v".repeat(150) + "\"}";
    assertThat(http("POST", "/v1/topics/" + topic + "/records", "[" + record + "," + record + "]"))
        .doesNotContain("\"error\"");
  }

  /** Sends a batch with a right checksum whose record claims a wrong length; returns the error. */
  private static short sendMalformed(String topic) throws IOException {
    MemoryRecords batch =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(now(), new byte[10]));
    ByteBuffer bytes = batch.buffer();
    bytes.put(61, (byte) 2);
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.duplicate().position(21));
    bytes.putInt(17, (int) checksum.getValue());
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      return client.produce(1, topic, 0, batch).errorCode();
    }
  }

  private static List<Path> segments(String topic) throws IOException {
    try (Stream<Path> files = Files.list(data.resolve(topic + "-0"))) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  private static long baseOffset(String topic) throws IOException {
    return Long.parseLong(segments(topic).get(0).getFileName().toString().replace(".log", ""));
  }

  private static String stored(String topic) throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path segment : segments(topic)) {
      all.append(Files.readString(segment, StandardCharsets.ISO_8859_1));
    }
    return all.toString();
  }

  private static void rolls(String topic, int batches, int bytes, long apartMs) throws IOException {
    long firstMs = now() - batches * apartMs;
    IntStream.range(0, batches).forEach(i -> await(send(topic, firstMs + i * apartMs, bytes)));
    assertThat(segments(topic)).hasSizeGreaterThan(1);
  }

  /** Writes five records of one key, a small segment each. */
  private static void fill(String topic) {
    long timestampMs = now() - 1_000;
    IntStream.range(0, 5).forEach(i -> await(send(topic, timestampMs, 600)));
  }

  /** Leaves dirty records behind clean ones, which the ratio, given as JSON, keeps dirty. */
  private static void leavePartlyClean(String topic, String ratio) throws Exception {
    fill(topic);
    isCompacted(topic);
    assertThat(alter(topic, "\"min.cleanable.dirty.ratio\":" + ratio)).doesNotContain("\"error\"");
    fill(topic);
  }

  /** Waits until one record is left beside that of the open segment. */
  private static void isCompacted(String topic) {
    until("it is compacted", () -> stored(topic).length() < 2_000);
  }

  /** Waits until the topic's entry in the checkpoints has a recovery point. */
  private static void isFlushed(String topic) {
    await(send(topic, now(), 1));
    await(send(topic, now(), 1));
    Uuid id = await(admin.describeTopics(List.of(topic)).topicNameValues().get(topic)).topicId();
    ByteBuffer entry =
        ByteBuffer.allocate(28)
            .putLong(id.getMostSignificantBits())
            .putLong(id.getLeastSignificantBits())
            .putInt(0)
            .putLong(2);
    until(
        "the records are durable",
        () ->
            Files.readString(data.resolve(CheckpointFile.NAME), StandardCharsets.ISO_8859_1)
                .contains(new String(entry.array(), StandardCharsets.ISO_8859_1)));
  }
}
