package io.millrace.partition.storage;

import static io.millrace.partition.storage.StorageNode.EPOCH;
import static io.millrace.partition.storage.StorageNode.ID;
import static io.millrace.partition.storage.StorageNode.OTHER;
import static io.millrace.partition.storage.StorageNode.ROOT;
import static io.millrace.partition.storage.StorageNode.SELF;
import static io.millrace.partition.storage.StorageNode.append;
import static io.millrace.partition.storage.StorageNode.segment;
import static io.millrace.partition.storage.StorageNode.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.directory.KeptDirectories;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.status.StrayDirectory;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The former files of a replica that is being added, which have offsets 0 to 34. */
final class FormerCopyTest {
  private static final ClusterImage ADDING =
      StorageNode.image(ID, OTHER, EPOCH + 1, List.of(OTHER, SELF), List.of(OTHER), List.of(SELF));

  private StorageNode node;

  @BeforeEach
  void stop() throws IOException {
    node = StorageNode.withRecords();
    node.stop();
  }

  @Test
  void shouldGoOnceALaterCopyHasTheirLastBatch() throws IOException {
    // when
    copy(45);
    node.start(ADDING);

    // then
    assertThat(folderNumbers()).containsExactly(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldStayIfALaterCopyHasLostItsFirstSegments(int lostSegments) throws IOException {
    // given
    copy(45);
    for (int i = 0; i < lostSegments; i++) {
      node.delete(segment(10L * i));
    }

    // when
    copy(2);
    node.start(ADDING);

    // then
    assertThat(node.valuesBelow(ROOT.resolve("repair"))).containsAll(values(0, 35));
  }

  @Test
  void shouldStayIfTheirLastBatchIsDamagedInALaterCopy() throws IOException {
    // given
    copy(45);
    byte[] bytes = node.disk.bytes(segment(30));
    bytes[bytes.length / 2 - 5] ^= 1;
    node.write(segment(30), bytes);

    // when
    node.start(ADDING);

    // then
    assertThat(folderNumbers()).containsExactly(1, 2);
  }

  @Test
  void shouldStayIfDamageHidesTheirEnd() throws IOException {
    // given
    byte[] bytes = node.disk.bytes(segment(30));
    bytes[bytes.length / 5 * 3] ^= 1;
    node.write(segment(30), bytes);

    // when
    copy(33);
    node.start(ADDING);

    // then
    assertThat(folderNumbers()).contains(1);
  }

  @Test
  void shouldBeKeptAsUnconfirmedIfTheCopyIsCalledOff() throws IOException {
    // given
    node.start(ADDING);

    // when
    node.remove(StorageNode.image(ID, OTHER, EPOCH + 2, List.of(OTHER), List.of(OTHER), List.of()));

    // then
    assertThat(node.valuesBelow(ROOT.resolve("stray"))).isEqualTo(values(0, 35));
    assertThat(node.strays())
        .extracting(StrayDirectory::reason)
        .containsExactly(StrayDirectory.Reason.UNCONFIRMED);
  }

  private void copy(int records) throws IOException {
    append(node.start(ADDING), records, EPOCH);
    node.stop();
  }

  private List<Integer> folderNumbers() {
    return node.directory.kept().repairsOf(ID).stream()
        .map(KeptDirectories.Kept::number)
        .sorted()
        .toList();
  }
}
