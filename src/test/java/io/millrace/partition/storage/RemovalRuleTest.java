package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.status.StrayDirectory;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The fate of a replica that no leader has compared with its own log. */
final class RemovalRuleTest {
  @Test
  void shouldKeepAndReportAReplicaThatMovedAwayWhileItsNodeWasDownAfterACrash() throws IOException {
    // given
    StorageNode node = StorageNode.withRecords();
    node.kill();

    // when
    node.start(StorageNode.image(ID, OTHER, EPOCH + 1, List.of(OTHER), List.of(OTHER), List.of()));

    // then
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).hasSize(35);
    assertThat(node.strays())
        .extracting(StrayDirectory::reason)
        .containsExactly(StrayDirectory.Reason.UNCONFIRMED);
  }

  @Test
  void shouldKeepAReplicaWhoseAssignmentTheClusterMayHaveForgotten() throws IOException {
    // given
    StorageNode node = StorageNode.withRecords();
    node.stop();

    // when
    node.start(StorageNode.image(ID, OTHER, EPOCH + 1, List.of(OTHER), List.of(OTHER), List.of()));

    // then
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).hasSize(35);
  }

  @Test
  void shouldRememberACrashUntilItsRecordsAreConfirmed() throws IOException {
    // given
    StorageNode node = StorageNode.withRecords();
    node.checkpoint();
    StorageNode.append(node.log(ID), 2, EPOCH);
    node.kill();
    node.start(StorageNode.ALONE);

    // when
    node.stored.close(true);
    node.check();

    // then
    assertThat(node.directory.previousStop().needsRecovery()).isTrue();
  }
}
