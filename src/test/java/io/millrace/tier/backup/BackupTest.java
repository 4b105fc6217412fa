package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.control.TierChange;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupTest {
  private static final TopicPartition ORDERS = TopicPartition.of("orders", 0);

  private final InMemoryStore store = new InMemoryStore();
  private final TestCluster cluster = new TestCluster(store, "first");
  private PartitionId orders;

  @BeforeEach
  void claim() throws IOException {
    cluster.backUp();
    orders = cluster.create("orders");
  }

  @Test
  void shouldNameALatePartitionAndKeepPositionsWithinItsPointer() throws IOException {
    // given
    cluster.ends.put(orders, 4L);
    cluster.upload(orders, 9);
    cluster.ends.put(orders, 9L);
    cluster.positions.add(new Position("g", false, ORDERS, 7, 3, "note"));

    // when
    Catalog catalog = cluster.backUp();

    // then
    assertThat(catalog.late()).containsExactly(ORDERS);
    assertThat(catalog.positions())
        .containsExactly(new Position("g", false, ORDERS, 4, -1, "note"));
  }

  @Test
  void shouldCallAPartitionLateWhoseLeaderIsSilent() throws IOException {
    cluster.ends.remove(orders);

    assertThat(cluster.backUp().late()).containsExactly(ORDERS);
  }

  @Test
  void shouldDropThePositionsOfATopicThatWasCreatedAgainMeanwhile() throws IOException {
    // given
    cluster.ends.put(orders, 9L);
    cluster.positions.add(new Position("g", false, ORDERS, 7, -1, ""));
    cluster.meanwhile =
        () -> {
          cluster.meanwhile = () -> {};
          cluster.delete(orders);
          cluster.create("orders");
        };

    // when
    Catalog catalog = cluster.backUp();

    // then
    assertThat(catalog.positions()).isEmpty();
    assertThat(catalog.late()).isEmpty();
  }

  @Test
  void shouldLeaveTheStoreOfAnotherClusterAlone() {
    // given
    TestCluster other = new TestCluster(store, "second");

    // when // then
    assertRefused(other, "the store belongs to cluster first");
  }

  @Test
  void shouldStopUploadsOnceARestoreHasTakenTheStore() throws IOException {
    // given
    Owners.claim(store, 2, "second");

    // when // then
    assertRefused(cluster, "the store belongs to cluster second");
  }

  @Test
  void shouldRefuseAnOlderCopyAlsoWhenItsLogHasGrownLonger() throws IOException {
    // given
    TestCluster copy = new TestCluster(store, "first");
    copy.image = cluster.image.withVersion(1_000);
    Catalog newer = cluster.backUp();

    // when // then
    assertRefused(copy, "the store has " + newer.id().name() + ", which is newer");
  }

  @Test
  void shouldStopAtAnEmptyStoreAndGoOnWhenTheRightOneIsBack() throws IOException {
    // given
    Map<String, byte[]> right = Map.copyOf(store.objects());
    store.objects().clear();
    assertRefused(cluster, "the store lacks the object owners/1");

    // when
    store.objects().putAll(right);
    cluster.backUp();

    // then
    assertThat(cluster.image.tierOwner()).hasValue(1);
  }

  @Test
  void shouldTakeItsOwnStoreOverAfterARecovery() throws IOException {
    // given
    TestCluster recovered = new TestCluster(store, "recovered");
    recovered.image = cluster.image.withClusterId("recovered");
    cluster.backUp();

    // when
    Catalog catalog = recovered.backUp();

    // then
    assertThat(catalog.id().owner()).isEqualTo(2);
    assertRefused(cluster, "the store belongs to cluster recovered");
  }

  @Test
  void shouldNotTakeAnOlderCopyOfTheStoreOverAfterARecovery() throws IOException {
    // given
    Set<String> older = Set.copyOf(store.objects().keySet());
    cluster.upload(orders, 0);
    cluster.backUp();
    store.objects().keySet().retainAll(older);

    // when
    cluster.image = cluster.image.withClusterId("recovered");

    // then
    assertThatThrownBy(cluster::backUp).hasMessageEndingWith("so it is stale");
    assertThat(cluster.image.awaitsStoreTakeover()).isTrue();
    assertThat(store.objects()).containsOnlyKeys(older);
  }

  @Test
  void shouldNotHoldUpAClusterThatAnEarlierReleaseLetGoOnWithoutItsStore() {
    // given
    cluster.image = cluster.image.withClusterId("recovered");
    cluster.change(new TierChange.Suspend());
    store.objects().clear();

    // when
    assertRefused(cluster, "the store lacks the object owners/1");

    // then
    assertThat(cluster.image.awaitsStoreTakeover()).isFalse();
    assertThat(cluster.image.tiers().owner().isBehind()).isFalse();
  }

  @Test
  void shouldHoldTheStartOfAnOlderCopyUntilItsWritesAreRefused() throws IOException {
    // given
    TestCluster copy = new TestCluster(store, "first");
    copy.image = cluster.image;
    copy.meanwhile = copy::awaitStore;
    cluster.backUp();

    // when
    Ownership.awaitVerdict(store, copy, new NodeId(1));

    // then
    assertThat(copy.image.tiers().owner().writeRefusal(ORDERS.topic(), true)).isPresent();
    assertThat(copy.image.tiers().owner().writeRefusal(ORDERS.topic(), false)).isEmpty();
  }

  private void assertRefused(TestCluster refused, String cause) {
    Set<String> before = Set.copyOf(store.objects().keySet());
    refused.nowMs += 10 * TestCluster.RETENTION_MS;
    assertThatThrownBy(refused::sweep)
        .isInstanceOf(NotOwnerException.class)
        .hasMessageStartingWith(cause);
    assertThatThrownBy(refused::backUp)
        .isInstanceOf(NotOwnerException.class)
        .hasMessageStartingWith(cause);
    assertThat(refused.image.tierOwner()).isEmpty();
    assertThat(store.objects()).containsOnlyKeys(before);
  }
}
