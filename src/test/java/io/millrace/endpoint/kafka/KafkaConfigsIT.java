package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiMessageType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Settings as Kafka's tools read, copy and declare them. */
final class KafkaConfigsIT {
  @TempDir static Path data;
  private static KafkaBroker broker;
  private static Admin admin;
  private String topic = "";

  @BeforeAll
  static void start() {
    broker = new KafkaBroker(data, "topic.defaults.retention.ms", "7200000");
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

  private void create(Map<String, String> settings) {
    KafkaBroker.await(
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings))).all());
  }

  private ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  private static ConfigResource node() {
    int id = KafkaBroker.await(admin.describeCluster().nodes()).iterator().next().id();
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
  }

  private static Config describe(ConfigResource resource) {
    return KafkaBroker.await(admin.describeConfigs(List.of(resource)).all()).get(resource);
  }

  private static void alter(ConfigResource resource, AlterConfigOp... operations) {
    KafkaBroker.await(
        admin.incrementalAlterConfigs(Map.of(resource, Arrays.asList(operations))).all());
  }

  private static AlterConfigOp operation(OpType type, String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), type);
  }

  @Test
  void shouldKeepRecordsForEverWithoutACleanupPolicy() {
    // given
    create(Map.of("cleanup.policy", ""));
    assertThat(describe(resource()).get("cleanup.policy").value()).isEmpty();

    // when
    alter(resource(), operation(OpType.APPEND, "cleanup.policy", "compact"));
    assertThat(describe(resource()).get("cleanup.policy").value()).isEqualTo("compact");
    alter(resource(), operation(OpType.SUBTRACT, "cleanup.policy", "compact"));

    // then
    ConfigEntry policy = describe(resource()).get("cleanup.policy");
    assertThat(policy.value()).isEmpty();
    assertThat(policy.source()).isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    alter(resource(), operation(OpType.DELETE, "cleanup.policy", null));
    assertThat(describe(resource()).get("cleanup.policy").value()).isEqualTo("delete");
  }

  @Test
  void shouldRefuseAnEmptyNumberInsteadOfTakingItBack() {
    // given
    create(Map.of("retention.ms", "5000"));

    // then
    assertThatThrownBy(
            () ->
                admin
                    .incrementalAlterConfigs(
                        Map.of(resource(), List.of(operation(OpType.SET, "retention.ms", ""))))
                    .all()
                    .get())
        .hasCauseInstanceOf(InvalidConfigurationException.class);
    assertThat(describe(resource()).get("retention.ms").value()).isEqualTo("5000");
  }

  /** A mirror sets what differs from the source's defaults and deletes all the rest. */
  @Test
  void shouldTakeAllSettingsOfATopicThatIsMirroredFromKafka() {
    // given
    create(Map.of());
    // when
    alter(
        resource(),
        operation(OpType.SET, "retention.ms", "1234567"),
        operation(OpType.SET, "segment.jitter.ms", "0"),
        operation(OpType.SET, "file.delete.delay.ms", "1000"),
        operation(OpType.SET, "unclean.leader.election.enable", "FALSE"),
        operation(OpType.DELETE, "flush.messages", ""),
        operation(OpType.DELETE, "confluent.tier.enable", ""));

    // then
    Config config = describe(resource());
    assertThat(config.get("retention.ms").value()).isEqualTo("1234567");
    assertThat(config.get("file.delete.delay.ms").value()).isEqualTo("1000");
    assertThat(config.get("file.delete.delay.ms").isReadOnly()).isFalse();
    assertThat(config.get("file.delete.delay.ms").source())
        .as("what is declared is found again")
        .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
  }

  /** By the rules of MirrorMaker 2, whichever cluster's defaults it is told to use. */
  @Test
  void shouldShowAMirrorOnlyWhatKafkaTakes() {
    // given
    create(Map.of("flush.mode", "ack", "validate.records", "true", "retention.ms", "5000"));
    // when
    List<String> copied = new ArrayList<>();
    for (ConfigEntry entry : describe(resource()).entries()) {
      if (!entry.isReadOnly()
          && !entry.isSensitive()
          && entry.source() != ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG) {
        copied.add(entry.name());
      }
    }

    // then
    assertThat(copied)
        .contains("retention.ms", "segment.jitter.ms")
        .doesNotContain("flush.mode", "validate.records")
        .as("so that the copy loses them when the topic does")
        .contains("preallocate", "file.delete.delay.ms")
        .as("which Kafka has from 4.4 on")
        .doesNotContain("errors.deadletterqueue.group.enable", "remote.copy.lag.ms");
    assertThat(describe(resource()).get("flush.mode").value()).isEqualTo("ack");
  }

  @Test
  void shouldTellNumbersWhereTheServerDecides() {
    // given
    create(Map.of());
    // then
    assertThat(describe(resource()).get("min.insync.replicas").value()).isEqualTo("1");
    Config self = describe(node());
    assertThat(self.get("min.insync.replicas").value()).isEqualTo("1");
    assertThat(self.get("default.replication.factor").value()).isEqualTo("1");
    assertThat(self.get("transaction.state.log.replication.factor").value()).isEqualTo("1");
    assertThat(self.get("transaction.state.log.min.isr").value()).isEqualTo("1");
    assertThat(self.get("node.id").value()).isEqualTo(node().name());
  }

  @Test
  void shouldDescribeABrokerUnderKafkasNames() {
    // when
    Config self = describe(node());

    // then
    assertThat(self.get("log.retention.ms").value()).isEqualTo("7200000");
    assertThat(self.get("log.retention.ms").source())
        .isEqualTo(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG);
    assertThat(self.get("log.retention.hours").value()).isEqualTo("2");
    assertThat(self.get("message.max.bytes").value()).isEqualTo("1048588");
    assertThat(self.get("log.cleanup.policy").value()).isEqualTo("delete");
    assertThat(self.get("log.dirs").value()).isEqualTo(data.toString());
    assertThat(self.get("offsets.topic.replication.factor").value()).isEqualTo("1");
    assertThat(self.get("log.retention.hours").isReadOnly()).isTrue();
    assertThat(self.get("log.retention.ms").isReadOnly()).isFalse();
  }

  @Test
  void shouldChangeADefaultOfTheClusterUnderKafkasName() {
    // given
    create(Map.of());
    ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
    AlterConfigOp set = operation(OpType.SET, "log.retention.ms", "3600000");
    KafkaBroker.await(
        admin
            .incrementalAlterConfigs(
                Map.of(all, List.of(set)), new AlterConfigsOptions().validateOnly(true))
            .all());
    assertThat(describe(all).entries()).isEmpty();

    // when
    alter(all, set);

    // then
    assertThat(describe(all).entries())
        .extracting(ConfigEntry::name)
        .containsExactly("log.retention.ms");
    assertThat(synonyms(resource(), "retention.ms"))
        .containsExactly(
            "DYNAMIC_DEFAULT_BROKER_CONFIG log.retention.ms=3600000",
            "STATIC_BROKER_CONFIG log.retention.ms=7200000",
            "DEFAULT_CONFIG log.retention.ms=604800000");
    assertThatThrownBy(() -> alter(node(), set)).hasMessageContaining("the same on all nodes");
    alter(all, operation(OpType.DELETE, "log.retention.ms", null));
    assertThat(describe(resource()).get("retention.ms").value()).isEqualTo("7200000");
  }

  private static List<String> synonyms(ConfigResource resource, String name) {
    DescribeConfigsOptions options = new DescribeConfigsOptions().includeSynonyms(true);
    return KafkaBroker.await(admin.describeConfigs(List.of(resource), options).all())
        .get(resource)
        .get(name)
        .synonyms()
        .stream()
        .map(each -> each.source() + " " + each.name() + "=" + each.value())
        .toList();
  }

  @Test
  void shouldTakeTheThrottleOfAReassignment() throws Exception {
    // given
    create(Map.of());
    AlterConfigOp leader = operation(OpType.SET, "leader.replication.throttled.rate", "5000");
    String follower = "follower.replication.throttled.rate";
    String here = "replication.throttle.bytes.per.sec";

    // when
    alter(resource(), operation(OpType.SET, "leader.replication.throttled.replicas", "0:1,0:2"));
    alter(node(), leader, operation(OpType.SET, follower, "5000"));

    // then
    assertThat(synonyms(node(), follower))
        .startsWith("DYNAMIC_BROKER_CONFIG " + follower + "=5000");
    assertThat(describe(node()).get(here).value()).isEqualTo("5000");
    assertThatThrownBy(() -> alter(node(), leader)).hasMessageContaining("no effect by itself");
    assertThatThrownBy(
            () ->
                alter(
                    node(),
                    operation(OpType.SET, follower, "6000"),
                    operation(OpType.SET, here, "7000")))
        .hasMessageContaining("under two names");
    replaceAll(node(), "max.connections", "900");
    assertThat(describe(node()).get(here).isDefault()).isTrue();
    assertThat(describe(node()).get("max.connections").value()).isEqualTo("900");
  }

  /** By AlterConfigs, which Kafka's client no longer sends. */
  private static void replaceAll(ConfigResource resource, String name, String value)
      throws Exception {
    AlterConfigsRequestData.AlterConfigsResource replaced =
        new AlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.type().id())
            .setResourceName(resource.name());
    replaced
        .configs()
        .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value));
    AlterConfigsRequestData request = new AlterConfigsRequestData();
    request.resources().add(replaced);
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      client.send(ApiMessageType.ALTER_CONFIGS, 2, 1, request);
      client.receive(ApiMessageType.ALTER_CONFIGS, 2, 1);
    }
  }

  @Test
  void shouldChangeTheLevelOfALogger() {
    // given
    ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, node().name());
    String name = "io.millrace.verticle.shard";
    String before = describe(loggers).get(name).value();

    // when
    alter(loggers, operation(OpType.SET, name, "TRACE"));

    // then
    assertThat(LoggerFactory.getLogger(name + ".Shard").isTraceEnabled()).isTrue();
    assertThat(describe(loggers).get(name + ".Shard").value()).isEqualTo("TRACE");
    assertThatThrownBy(() -> alter(loggers, operation(OpType.SET, name + "s", "INFO")))
        .hasMessageContaining("there is no logger");
    alter(loggers, operation(OpType.DELETE, name, null));
    assertThat(describe(loggers).get(name).value()).isEqualTo(before);
  }

  /** Tools that move partitions clean up after themselves, whether they set anything or not. */
  @ParameterizedTest
  @ValueSource(strings = {"leader.replication.throttled.rate", "num.partitions"})
  void shouldTakeBackWhatIsNotSetOnABroker(String setting) {
    // then
    alter(node(), operation(OpType.DELETE, setting, ""));
    alter(
        new ConfigResource(ConfigResource.Type.BROKER, ""), operation(OpType.DELETE, setting, ""));
  }

  @Test
  void shouldTakeSmallSegmentsAsApplicationTestsAskForThem() {
    // given
    String setting = "internal.segment.bytes";

    // when
    CreateTopicsResult created =
        admin.createTopics(
            List.of(
                new NewTopic(topic, 1, (short) 1).configs(Map.of(setting, "1000")),
                new NewTopic(topic + "-other", 1, (short) 1)));

    // then
    assertThat(KafkaBroker.await(created.config(topic)).get(setting).value()).isEqualTo("1000");
    assertThat(KafkaBroker.await(created.config(topic + "-other")).get(setting)).isNull();
    assertThat(describe(resource()).get(setting).value()).isEqualTo("1000");
  }

  @Test
  void shouldGiveOneGroupSettingsOfItsOwn() {
    // given
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic);
    String setting = "consumer.session.timeout.ms";
    assertThat(describe(group).get(setting).isDefault()).isTrue();

    // when
    alter(group, operation(OpType.SET, setting, "45001"));

    // then
    ConfigEntry timeout = describe(group).get(setting);
    assertThat(timeout.value()).isEqualTo("45001");
    assertThat(timeout.source()).isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
    assertThat(groupsWithSettings()).containsExactly(group);
    assertThatThrownBy(() -> alter(group, operation(OpType.SET, setting, "1000")))
        .hasRootCauseInstanceOf(InvalidConfigurationException.class);
    alter(group, operation(OpType.DELETE, setting, null));
    assertThat(groupsWithSettings()).isEmpty();
  }

  /** As Kafka Streams' tests and tools do, whatever protocol the group has. */
  @Test
  void shouldKeepTheSettingsOfStreamsGroups() {
    // given
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, topic);
    String setting = "streams.num.standby.replicas";

    // when
    alter(group, operation(OpType.SET, setting, "1"));

    // then
    assertThat(describe(group).get(setting).value()).isEqualTo("1");
    assertThat(describe(group).get("streams.session.timeout.ms").value()).isEqualTo("45000");
    assertThatThrownBy(() -> alter(group, operation(OpType.SET, setting, "3")))
        .hasRootCauseInstanceOf(InvalidConfigurationException.class);
    alter(group, operation(OpType.DELETE, setting, null));
  }

  private static Collection<ConfigResource> groupsWithSettings() {
    return KafkaBroker.await(
        admin
            .listConfigResources(
                Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
            .all());
  }

  @Test
  void shouldSayWhatIsWrongWithAValueForClientMetrics() {
    // given
    ConfigResource metrics = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");

    // then
    assertThatThrownBy(() -> alter(metrics, operation(OpType.SET, "interval.ms", "often")))
        .hasRootCauseInstanceOf(InvalidConfigurationException.class)
        .hasStackTraceContaining("interval.ms is 'often'");
    assertThatThrownBy(() -> alter(metrics, operation(OpType.SET, "interval.ms", "1000")))
        .hasRootCauseInstanceOf(InvalidRequestException.class);
  }

  /** On which a mirror gives up copying them, without an error at each interval. */
  @Test
  void shouldNameWhatHasSettings() {
    // given
    create(Map.of());
    // when
    Collection<ConfigResource> all = KafkaBroker.await(admin.listConfigResources().all());

    // then
    assertThat(all).contains(resource(), node());
    assertThat(
            KafkaBroker.await(
                admin
                    .listConfigResources(
                        Set.of(ConfigResource.Type.BROKER), new ListConfigResourcesOptions())
                    .all()))
        .containsExactly(node());
    assertThat(groupsWithSettings()).isEmpty();
  }
}
