package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogTask;
import io.millrace.model.NodeId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.Removal.Cut;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.PartitionLogs.Progress;
import io.millrace.partition.RetainedRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that returns with offsets 0 to 34 after the cluster has skipped epochs without it. */
final class ForgottenRecordsTest {
  private static final int LATER = EPOCH + RecoveryEpochs.SKIP;
  private static final ClusterImage FOLLOWING = image(List.of(OTHER, SELF), List.of());
  private static final ClusterImage ADDING = image(List.of(OTHER, SELF), List.of(SELF));

  private StorageNode node;

  @BeforeEach
  void stop() throws IOException {
    node = StorageNode.withRecords();
    node.stop();
  }

  @Test
  void shouldKeepALogThatStartsOver() throws IOException {
    // given
    node.start(FOLLOWING);

    // when
    startOver();

    // then
    assertThat(inStray()).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepALogWhoseHistoryHasSkippedJustALittleFurther() throws IOException {
    // given
    append(node.start(FOLLOWING), 1, LATER + 1);
    node.stop();
    node.start(FOLLOWING);

    // when
    startOver();

    // then
    assertThat(inStray()).containsAll(values(0, 35));
  }

  @Test
  void shouldKeepNoLogThatHasRecordsOfTheNewLeader() throws IOException {
    // given
    append(node.start(FOLLOWING), 1, LATER);

    // when
    startOver();

    // then
    assertThat(inStray()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepALogWhoseStartOverIsInterrupted(boolean isAfterTheEpochs) throws IOException {
    // given
    node.start(FOLLOWING);
    Path epochs = StorageNode.FOLDER.resolve("leader-epoch");
    Map<Path, ByteBuffer> before = node.files(StorageNode.FOLDER);
    startOver();
    if (isAfterTheEpochs) {
      before.put(epochs, ByteBuffer.wrap(node.disk.bytes(epochs)));
    }
    node.losePower();
    node.delete(ROOT.resolve("stray"));
    node.delete(StorageNode.FOLDER);
    node.restore(before);

    // when
    node.start(FOLLOWING);

    // then
    assertThat(inStray()).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepFormerFilesThroughRestartsOfTheCopy() throws IOException {
    // given
    for (int restart = 0; restart < 4; restart++) {
      append(node.start(ADDING), 2, LATER);
      node.stop();
    }
    append(node.start(ADDING), 40, LATER);

    // when
    node.logs.endRepair(ID, false, 0).run();

    // then
    assertThat(inStray()).containsAll(values(0, 35)).hasSize(37);
  }

  @Test
  void shouldKeepFormerFilesIfTheCopyIsCalledOff() throws IOException {
    // given
    node.start(ADDING);

    // when
    node.remove(image(List.of(OTHER), List.of()));

    // then
    assertThat(inStray()).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepFormerFilesThatEndBeforeTheCopyStarts() throws IOException {
    // given
    node.start(ADDING);
    startOver();

    // when
    node.logs.endRepair(ID, false, 50).run();

    // then
    assertThat(inStray()).isEqualTo(values(0, 35));
  }

  @Test
  void shouldKeepNoFormerFilesThatTheCopyHasToo() throws IOException {
    // given
    append(node.start(ADDING), 35, EPOCH);

    // when
    node.logs.endRepair(ID, false, 0).run();

    // then
    assertThat(inStray()).isEmpty();
    assertThat(node.logs.inRepair()).isEmpty();
  }

  @Test
  void shouldKeepOneFolderWhileRestartedCopiesEndBeforeTheSkip() throws IOException {
    // when
    for (int restart = 0; restart < 4; restart++) {
      append(node.start(ADDING), 2 + restart, EPOCH);
      node.stop();
    }

    // then
    assertThat(node.valuesBelow(ROOT.resolve("repair"))).isEqualTo(values(0, 35));
  }

  @ParameterizedTest
  @CsvSource({
    "delete, 1000, -1, 50, 0",
    "delete, 1001, -1, 50, 35",
    "delete, 1000, -1, 34, 35",
    "delete, -1, 4999, 50, 0",
    "delete, -1, 5000, 50, 35",
    "delete, -1, -1, 50, 35",
    "compact, 1, 1, 50, 35"
  })
  void shouldKeepALogOnlyAsLongAsItsTopicWould(
      String policy, String bytes, String ms, long start, int kept) throws IOException {
    // given
    node.start(FOLLOWING);
    startOver();
    SettingValues topic =
        TopicSettings.of(
            Map.of("cleanup.policy", policy, "retention.bytes", bytes, "retention.ms", ms));
    RetainedRange retained = RetainedRange.of(topic, start, 1_000, StorageNode.WRITTEN_MS + 5_000);

    // when
    for (var step = node.logs.expireUnconfirmed(ID, retained);
        step.isPresent();
        step = node.logs.expireUnconfirmed(ID, retained)) {
      step.get().run();
    }

    // then
    assertThat(inStray()).hasSize(kept);
  }

  private void startOver() throws IOException {
    LogTask<?> reset = node.log(ID).startOverAt(50, Cut.LEFT_BEHIND);
    Progress after = new Progress(node.log(ID).durableEndOffset(), 50, 50);
    node.logs.truncating(ID, Cut.LEFT_BEHIND, 0, after, reset).run();
  }

  private List<String> inStray() throws IOException {
    return node.valuesBelow(ROOT.resolve("stray"));
  }

  private static ClusterImage image(List<NodeId> replicas, List<NodeId> adding) {
    return StorageNode.image(ID, OTHER, LATER, replicas, List.of(OTHER), adding);
  }
}
