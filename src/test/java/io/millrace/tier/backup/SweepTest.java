package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.PartitionId;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.InMemoryStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SweepTest {
  private final InMemoryStore store = new InMemoryStore();
  private final TestCluster cluster = new TestCluster(store, "cluster");
  private PartitionId orders;
  private TierPointer first;
  private Catalog catalog;

  @BeforeEach
  void uploadOnce() throws IOException {
    cluster.backUp();
    orders = cluster.create("orders");
    first = cluster.upload(orders, 0);
    catalog = cluster.backUp();
  }

  /** Writes a catalog, and sweeps twice after so long. */
  private Sweep.Result sweepAfter(long ms) throws IOException {
    cluster.backUp();
    cluster.nowMs += ms;
    cluster.sweep();
    return cluster.sweep();
  }

  @Test
  void shouldKeepADeletedTopicForTheRetentionAndOneSweepMore() throws IOException {
    // given
    cluster.delete(orders);
    sweepAfter(TestCluster.RETENTION_MS - 1);
    cluster.nowMs++;
    cluster.sweep();
    assertThat(store.objects())
        .containsKey(first.manifest())
        .doesNotContainKey(catalog.id().name());

    // when
    cluster.sweep();

    // then
    assertThat(store.objects().tailMap(TierPointer.FOLDERS)).isEmpty();
    assertThat(Catalogs.list(store)).hasSize(1);
    assertThat(cluster.image.tiers().releasedFolders()).isEmpty();
  }

  @Test
  void shouldOnlyReportFoldersThatAreMerelyUnnamed() throws IOException {
    // given
    List<String> others =
        List.of(
            "partitions/1-1-lost/1-a",
            "partitions/notes/1-a",
            "partitions/1-999-new/1-a",
            first.folder() + "/notes",
            "x");
    others.forEach(name -> store.objects().put(name, new byte[0]));

    // when
    Sweep.Result result = sweepAfter(TestCluster.RETENTION_MS);

    // then
    assertThat(result.unnamed()).containsExactly("partitions/1-1-lost", "partitions/notes");
    assertThat(store.objects().keySet()).containsAll(others);
  }

  @Test
  void shouldLeaveOnlyTheFolderAloneWhoseManifestIsMissing() throws IOException {
    // given
    PartitionId other = cluster.create("other");
    TierPointer replaced = cluster.upload(other, 0);
    cluster.upload(other, 0);
    List<String> records = cluster.listed(first);
    store.objects().remove(first.manifest());

    // when
    Sweep.Result result = sweepAfter(TestCluster.RETENTION_MS);

    // then
    assertThat(result.problem()).contains(first.manifest());
    assertThat(store.objects().keySet()).containsAll(records).doesNotContain(replaced.manifest());
  }

  @Test
  void shouldDeleteNoObjectWhileADamagedCatalogIsKept() throws IOException {
    // given
    cluster.upload(orders, 0);
    cluster.backUp();
    store.objects().put(catalog.id().name(), new byte[0]);
    cluster.nowMs += TestCluster.RETENTION_MS;

    // when // then
    assertThatThrownBy(cluster::sweep).hasMessageContaining(catalog.id().name() + " is corrupt");
    assertThat(store.objects()).containsKey(first.manifest());
    cluster.sweep();
    assertThat(store.objects()).doesNotContainKey(first.manifest());
  }

  @Test
  void shouldKeepBothBranchesOfAFolderThatWasRestoredFromAnEarlierRound() throws IOException {
    // given
    cluster.upload(orders, 0);
    TierPointer abandoned = cluster.upload(orders, 0);
    sweepAfter(0);
    cluster.delete(orders);
    PartitionId restored = cluster.restore("orders", first);
    TierPointer branch = cluster.upload(restored, 0);
    cluster.nowMs += TestCluster.RETENTION_MS / 2;
    cluster.backUp();
    cluster.upload(restored, 0);

    // when
    sweepAfter(TestCluster.RETENTION_MS / 2);

    // then
    assertThat(store.objects()).containsKeys(abandoned.manifest(), branch.manifest());
  }

  @Test
  void shouldNotExpireCatalogsByOneWhoseClockWasBehind() throws IOException {
    // given
    cluster.nowMs -= TestCluster.RETENTION_MS;

    // when
    sweepAfter(TestCluster.RETENTION_MS);

    // then
    assertThat(Catalogs.list(store)).contains(catalog.id());
  }
}
