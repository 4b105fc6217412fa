package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.KafkaNames;
import io.millrace.model.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaStartNamesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "log.retention.hours, -1, topic.defaults.retention.ms, -1",
    "log.retention.hours, 2147483647, topic.defaults.retention.ms, 7730941129200000",
    "log.retention.minutes, 2, topic.defaults.retention.ms, 120000",
    "log.retention.ms, 5, topic.defaults.retention.ms, 5",
    "log.roll.hours, 1, topic.defaults.segment.ms, 3600000",
    "message.max.bytes, 2000000, topic.defaults.max.message.bytes, 2000000",
    "min.insync.replicas, 2, topic.defaults.min.insync.replicas, 2",
    "offsets.topic.replication.factor, 3, offsets.topic.replication.factor, 3",
    "log.dirs, logs, data.dir, logs",
    "broker.id, 7, node.id, 7",
    "authorizer.class.name, kafka.security.authorizer.AclAuthorizer, security.mode, enforce"
  })
  void shouldTakeKafkasNameFromEachSource(String name, String text, String here, String value)
      throws IOException {
    // given
    Path file = Files.writeString(directory.resolve("server.yaml"), name + ": " + text);
    String variable = "MILLRACE_" + name.toUpperCase(Locale.ROOT).replace('.', '_');

    // when
    List<Configuration> all =
        List.of(
            load(Map.of(), name + "=" + text),
            load(Map.of(variable, text)),
            Configuration.load(Optional.of(file), Map.of(), List.of()));

    // then
    assertThat(all).extracting(one -> one.settings().given()).containsOnly(Map.of(here, value));
  }

  @Test
  void shouldTakeEachDefaultOfTopicsAsItIsReported() {
    // given
    String[] flags =
        TopicSettings.all().stream()
            .flatMap(
                setting ->
                    KafkaNames.ofTopicDefault(setting)
                        .map(name -> name + "=" + setting.defaultText())
                        .stream())
            .toArray(String[]::new);

    // when // then
    assertThat(load(Map.of(), flags).settings().given()).hasSizeGreaterThan(20);
  }

  @Test
  void shouldKnowEachSettingByItsVariable() {
    assertThat(BrokerSettings.all())
        .allMatch(
            setting ->
                KafkaStartNames.ofVariable(setting.environmentName())
                    .equals("millrace." + setting.name()));
  }

  @Test
  void shouldPreferTheFinerUnitAndSayWhatIsIgnored() {
    // when
    Configuration loaded =
        load(
            Map.of(),
            "log.retention.ms=-1",
            "log.retention.hours=1",
            "process.roles=broker,controller");

    // then
    assertThat(loaded.settings().given()).isEqualTo(Map.of("topic.defaults.retention.ms", "-1"));
    assertThat(String.join("\n", loaded.warnings()))
        .contains("--set log.retention.hours is ignored", "no effect here: --set process.roles");
  }

  @ParameterizedTest
  @CsvSource({
    "process.roles=controller, cluster.seeds",
    "zookeeper.connect=zk:2181, cluster.seeds",
    "'log.dirs=a,b', one data directory",
    "log.dirs=b, MILLRACE_DATA_DIR names another directory",
    "log.retention.hours=1.5, expected a whole number",
    "log.cleaner.enable=false, cleanup.policy",
    "authorizer.class.name=org.example.Own, security.mode=enforce",
    "ssl.keystore.location=a.jks, tls.certificate.file"
  })
  void shouldRefuseWhatItCannotObeyAndSayWhatToWrite(String flag, String advice) {
    assertThatThrownBy(() -> load(Map.of("MILLRACE_DATA_DIR", "a"), flag))
        .hasMessageContaining(advice);
  }

  @Test
  void shouldNameKafkasVariablesWhereTheyAreNotRead() {
    // when
    Configuration loaded = load(Map.of("KAFKA_LOG_RETENTION_HOURS", "-1", "KAFKA_HOME", "/opt"));

    // then
    assertThat(loaded.settings().given()).isEmpty();
    assertThat(loaded.warnings())
        .singleElement()
        .asString()
        .contains("ignored: KAFKA_LOG_RETENTION_HOURS;");
  }

  @Test
  void shouldRefuseKafkasDirectory() throws IOException {
    // given
    Files.createFile(directory.resolve("recovery-point-offset-checkpoint"));

    // when // then
    assertThatThrownBy(() -> load(Map.of(), "data.dir=" + directory))
        .hasMessageContaining("has Kafka's files");
  }

  private Configuration load(Map<String, String> environment, String... flags) {
    return Configuration.load(Optional.empty(), environment, List.of(flags), directory);
  }
}
