package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.model.NodeId;
import io.millrace.node.NodeBackup;
import io.millrace.node.NodeDisk;
import io.millrace.node.StoppedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeCheckTest {
  private static final String USERS =
      "KAFKA_LISTENERS=SASL_PLAINTEXT://127.0.0.1:9092 KAFKA_CLIENT_USERS=ann KAFKA_CLIENT_PASSWORDS=hush";

  @TempDir Path root;
  private Path data;

  @BeforeEach
  void writeDirectoryOfEarlierRelease() throws IOException {
    data = Files.createDirectory(root.resolve("millrace-data"));
    Files.createFile(data.resolve(DirectoryIdentity.FILE));
    Files.writeString(data.resolve(NodeManifest.FILE), "version=1\nmetadata.bytes=0\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "KAFKA_LOG_RETENTION_HOURS=1 | MILLRACE_TOPIC_DEFAULTS_RETENTION_MS=3600000",
        "MILLRACE_LOG_RETENTION_MS=5 | MILLRACE_TOPIC_DEFAULTS_RETENTION_MS=5",
        "KAFKA_CFG_LOG_RETENTION_BYTES=5 | MILLRACE_TOPIC_DEFAULTS_RETENTION_BYTES=5",
        "KAFKA_LOG_CLEANUP_POLICY=compact | MILLRACE_TOPIC_DEFAULTS_CLEANUP_POLICY=compact",
        "KAFKA_OFFSETS_RETENTION_MINUTES=5 | MILLRACE_OFFSETS_RETENTION_MINUTES=5",
        "KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE=true | MILLRACE_TOPIC_DEFAULTS_UNCLEAN_LEADER_ELECTION_ENABLE=true",
        "MILLRACE_LOG_DIR=logs | MILLRACE_DATA_DIR=logs",
        "MILLRACE_SECURITY_MODE=enforce KAFKA_SUPER_USERS=User:a | MILLRACE_SUPER_USERS=User:a",
        "MILLRACE_SECURITY_MODE=enforce KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true | MILLRACE_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true"
      })
  void shouldRefuseAHarmfulVariableUntilItIsConfirmed(String variables, String confirmation) {
    assertThatThrownBy(() -> load(variables)).hasMessageEndingWith(confirmation);
    assertThatCode(() -> load(variables + " " + confirmation)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KAFKA_LOG_RETENTION_HOURS=-1",
        "KAFKA_LOG_RETENTION_HOURS=168",
        "KAFKA_LOG_RETENTION_HOURS=169",
        "KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS=5",
        "KAFKA_SUPER_USERS=User:a"
      })
  void shouldTakeAHarmlessVariable(String variable) {
    assertThatCode(() -> load(variable)).doesNotThrowAnyException();
  }

  @Test
  void shouldTakeAShorterRetentionAndUsersOnceThisReleaseHasRun() throws IOException {
    // given
    String id = "A".repeat(22);
    ManifestFile.create(
        NodeDisk.local(data).disk(),
        data,
        NodeManifest.ofSingleNode(
            new DirectoryIdentity(id, new NodeId(1), id), NodeManifest.SyncedEnd.NONE));

    // when // then
    assertThatCode(() -> load("KAFKA_LOG_RETENTION_HOURS=1 " + USERS)).doesNotThrowAnyException();
  }

  @Test
  void shouldRefuseListedUsers() {
    assertThatThrownBy(() -> load("MILLRACE_SECURITY_MODE=enforce " + USERS))
        .hasMessageContainingAll("(ann)", "start once without")
        .hasMessageNotContaining("hush");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKnowTheLastReleaseAfterARepairAndInABackup(boolean isEarlier) throws IOException {
    // given
    NodeDisk place = NodeDisk.local(data);
    Path copy = root.resolve("copy");
    String id = "A".repeat(22);
    DirectoryIdentity identity = new DirectoryIdentity(id, new NodeId(1), id);
    identity.write(place.disk(), data);
    Files.createFile(data.resolve("cluster.properties"));
    if (!isEarlier) {
      ManifestFile.create(
          place.disk(), data, NodeManifest.ofSingleNode(identity, NodeManifest.SyncedEnd.NONE));
    }

    // when
    try (StoppedNode node = StoppedNode.open(place, new LocalMachine())) {
      node.rejoin(new Random(1));
    }
    try (StoppedNode node = StoppedNode.open(place, new LocalMachine())) {
      NodeBackup.write(node, copy);
    }

    // then
    assertThat(ManifestFile.isOfEarlierRelease(place.disk(), data)).isEqualTo(isEarlier);
    assertThat(ManifestFile.isOfEarlierRelease(place.disk(), copy)).isEqualTo(isEarlier);
    assertThat(ManifestFile.read(place.disk(), copy).orElseThrow().rejoins()).isTrue();
  }

  private void load(String variables) {
    Map<String, String> environment =
        Arrays.stream(variables.split(" "))
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    Configuration.load(Optional.empty(), environment, List.of("kafka.variables.enable=true"), root);
  }
}
