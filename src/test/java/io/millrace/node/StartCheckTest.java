package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartCheckTest {
  @TempDir private Path scratch;
  private final StoredNode node = new StoredNode(new SimulatedDisk());

  @Test
  void shouldRefuseEveryCutAndEveryChangedByteOfSyncedMetadata() throws IOException {
    // given
    node.runAlone(0);
    String log = node.newestLog();
    byte[] whole = node.read(log);

    for (int position = 0; position < whole.length; position++) {
      // when
      StoredNode cut = node.copy();
      cut.write(log, Arrays.copyOf(whole, position));
      StoredNode flipped = node.copy();
      flipped.disk.flipByte(StoredNode.DATA.resolve(log), position);

      // then
      assertRefused(cut, log);
      assertRefused(flipped, log.substring("metadata/".length()));
    }
  }

  @Test
  void shouldCutAWriteThatWasNeverSynced() throws IOException {
    // given
    node.runAlone(1);
    byte[] whole = node.read(node.newestLog());
    node.write(node.newestLog(), Arrays.copyOf(whole, whole.length + 13));

    // when // then
    assertThat(node.runAlone(0).nextProducerId()).isEqualTo(1);
  }

  @Test
  void shouldMissTheLogThatFollowsTheNewestSnapshotUntilItIsBack() throws IOException {
    // given
    node.runAlone(7);
    String log = node.newestLog();
    byte[] whole = node.read(log);

    // when
    node.delete(log);

    // then
    assertRefused(node, log + " is missing", "millrace cluster recover");
    node.write(log, whole);
    assertThat(node.runAlone(0).nextProducerId()).isEqualTo(7);
  }

  @Test
  void shouldRefuseAMissingManifest() throws IOException {
    // given
    node.runAlone(0);

    // when
    node.delete("manifest");

    // then
    assertRefused(node, "manifest is missing");
  }

  @Test
  void shouldDoWithEitherCopyInTheManifestButNotWithNone() throws IOException {
    // given
    node.runAlone(0);
    Path manifest = StoredNode.DATA.resolve("manifest");

    // when // then
    for (int position : new int[] {20, 4096 + 20}) {
      node.disk.flipByte(manifest, position);
      assertThat(node.runAlone(0).isInitialized()).isTrue();
    }
    node.disk.flipByte(manifest, 20);
    node.disk.flipByte(manifest, 4096 + 20);
    assertRefused(node, "manifest is corrupt");
  }

  @Test
  void shouldNotBecomeAnotherNodeByOneBit() throws IOException {
    // given
    node.runAlone(0);
    String identity = new String(node.read("meta.properties"), StandardCharsets.UTF_8);

    // when
    node.write(
        "meta.properties",
        identity.replace("node.id=1", "node.id=3").getBytes(StandardCharsets.UTF_8));

    // then
    assertRefused(node, "meta.properties names node 3", "manifest names node 1");
  }

  @Test
  void shouldTakeNothingForTornAfterACleanStopOfAnEarlierRelease() throws IOException {
    // given
    StoredNode released = StoredNode.released("one-node", scratch);
    String log = released.newestLog();

    // when
    released.disk.flipByte(StoredNode.DATA.resolve(log), released.read(log).length - 5);

    // then
    assertRefused(released, log);
  }

  @Test
  void shouldStartWithAllThatWasAcknowledgedWhereverThePowerFails() throws IOException {
    // given
    List<Map.Entry<SimulatedDisk, Long>> crashes = new ArrayList<>();
    node.disk.observe(
        operation -> {
          for (Loss loss :
              List.of(Loss.ALL_DROPPED, Loss.NAMES_DROPPED, Loss.BYTES_DROPPED, Loss.TORN)) {
            crashes.add(
                Map.entry(node.disk.afterPowerLoss(loss, operation.number()), node.acknowledged));
          }
        });

    // when
    node.runAlone(6);
    node.runAlone(3);

    // then
    assertThat(crashes).hasSizeGreaterThan(200);
    for (Map.Entry<SimulatedDisk, Long> crash : crashes) {
      assertThat(new StoredNode(crash.getKey()).runAlone(0).nextProducerId())
          .isGreaterThanOrEqualTo(crash.getValue());
    }
  }

  private static void assertRefused(StoredNode damaged, String... texts) {
    int operations = damaged.disk.operations().size();
    assertThatThrownBy(() -> damaged.runAlone(0))
        .isInstanceOf(StreamException.class)
        .hasMessageContainingAll(texts);
    assertThat(damaged.disk.operations()).as("nothing was changed").hasSize(operations);
  }
}
