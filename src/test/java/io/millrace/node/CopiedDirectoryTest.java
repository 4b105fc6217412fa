package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.directory.DataDirectory;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.raft.MemberHistory;
import io.millrace.model.config.BrokerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopiedDirectoryTest {
  private static final MemberHistory.Commit COMMIT = new MemberHistory.Commit(40, 3);

  private final Random random = new Random(1);
  @TempDir private Path folder;
  private Path original;

  @BeforeEach
  void runOnce() throws IOException {
    original = folder.resolve("original");
    try (NodeFiles files = open(original)) {
      ClusterStart start = files.startInCluster(random);
      start.joined("cluster", StoredNode.ID, StoredNode.FOUNDER);
      RegistrationRecord record = start.registration(random);
      record.granted(record.own(), 1);
      start.history(BrokerSettings.of(Map.of())).onCommit(COMMIT);
    }
  }

  @Test
  void shouldTakeARenamedDirectoryForNoCopyButForAPossibleSnapshot() throws IOException {
    // when
    MemberHistory history = historyOf(Files.move(original, folder.resolve("moved")), Map.of());

    // then
    assertThat(history.voterWaitMs()).isEqualTo(5_000);
    assertThat(history.lastCommit()).isEqualTo(COMMIT);
  }

  @Test
  void shouldWaitSomeSecondsAfterAKill() throws IOException {
    // when
    DataDirectory.open(NodeDisk.local(original).disk(), original, StoredNode.MACHINE).markRunning();

    // then
    assertThat(historyOf(original, Map.of()).voterWaitMs()).isEqualTo(5_000);
  }

  @Test
  void shouldDoubtACopyUntilItHasRegistered() throws IOException {
    // given
    Path copy = folder.resolve("copy");
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(original.relativize(file)));
      }
    }

    // when // then
    assertThat(historyOf(copy, Map.of("metadata.raft.trust.copy", "true")).voterWaitMs())
        .isEqualTo(5_000);
    assertThat(historyOf(copy, Map.of()).voterWaitMs()).isEqualTo(MemberHistory.WAIT_FOR_ALL);
    try (NodeFiles files = open(copy)) {
      RegistrationRecord record = files.startInCluster(random).registration(random);
      record.granted(record.own(), 2);
    }
    assertThat(historyOf(copy, Map.of()).voterWaitMs()).isEqualTo(5_000);
  }

  private MemberHistory historyOf(Path directory, Map<String, String> settings) throws IOException {
    try (NodeFiles files = open(directory)) {
      return files.startInCluster(random).history(BrokerSettings.of(settings));
    }
  }

  private static NodeFiles open(Path directory) {
    NodeDisk place = NodeDisk.local(directory);
    return NodeFiles.open(place, DataDirectory.open(place.disk(), directory, StoredNode.MACHINE));
  }
}
