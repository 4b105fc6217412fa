package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.ALONE;
import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.segment;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogTask;
import io.millrace.model.Removal.Cut;
import io.millrace.partition.PartitionLogs.Progress;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that is marked as synced, with a checkpoint at offset 35 and records up to 44. */
final class ReplicaMarksTest {
  private StorageNode node;

  @BeforeEach
  void start() throws IOException {
    node = StorageNode.withRecords();
    node.logs.noteSynced(ID, true);
    node.checkpoint();
    append(node.log(ID), 10, EPOCH);
  }

  @Test
  void shouldStaySyncedThroughPowerLossesAndAnIncompleteLastBatch() throws IOException {
    // given
    node.losePower();
    node.check().inUseBeforeRecovery();
    node.losePower();

    // when
    node.cut(segment(40), node.disk.bytes(segment(40)).length - 7);

    // then
    assertThat(node.check().synced()).containsExactly(ID);
    assertThat(node.directory.checkpoints().partitions()).containsExactly(ID);
  }

  @ParameterizedTest
  @CsvSource({"30, 1500", "40, 7", "40, 10", "40, 15", "40, 100", "40, 800"})
  void shouldProveNothingWithCorruptionAboveTheCheckpoint(int segment, int position)
      throws IOException {
    // given
    node.losePower();

    // when
    node.disk.flipByte(segment(segment), position);

    // then
    assertThat(node.check().synced()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"running", "orders-0", "orders-0/00000000000000000010.log"})
  void shouldProveNothingWithoutAFile(String file) throws IOException {
    // given
    node.losePower();

    // when
    node.delete(ROOT.resolve(file));

    // then
    assertThat(node.check().synced()).isEmpty();
  }

  @Test
  void shouldProveNothingWhileItFetchesCommittedRecordsAgain() throws IOException {
    // when
    node.logs.lacksCommitted(ID, true).run();
    node.kill();

    // then
    assertThat(node.check().synced()).isEmpty();
  }

  @Test
  void shouldCountAsMarkedUntilTheRemovalIsStored() throws IOException {
    // when
    node.logs.noteSynced(ID, false);
    boolean before = node.logs.mayBeMarkedSynced(ID);
    node.checkpoint();

    // then
    assertThat(before).isTrue();
    assertThat(node.logs.mayBeMarkedSynced(ID)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, 42, 0",
    "false, false, 42, 1",
    "true, true, 42, 1",
    "true, false, 41, 1"
  })
  void shouldSetAsideAllButAnUnacknowledgedTail(
      boolean isMarked, boolean crashes, long from, int strays) throws IOException {
    // given
    if (isMarked) {
      node.logs.noteUnacknowledgedTail(ID);
    }
    node.log(ID).close().run();
    node.logs.checkpoint(Map.of(ID, new Progress(45, 42, 0))).run();
    node.stored.close(true);
    if (crashes) {
      node.start(ALONE);
      node.kill();
    }

    // when
    LogTask<?> cut = node.start(ALONE).truncateTo(from, Cut.DIVERGED);
    node.logs.truncating(ID, Cut.DIVERGED, 42, new Progress(from, from, 0), cut).run();

    // then
    assertThat(node.strays()).hasSize(strays);
  }
}
