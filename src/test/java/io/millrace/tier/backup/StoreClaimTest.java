package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tier.InMemoryStore;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StoreClaimTest {
  private final InMemoryStore store = new InMemoryStore();
  private final TestCluster cluster = new TestCluster(store, "first");

  @BeforeEach
  void backUp() throws IOException {
    cluster.backUp();
  }

  private int claim(TestCluster claiming, boolean isForced) throws IOException {
    return StoreClaim.run(store, claiming::image, claiming::change, isForced);
  }

  @Test
  void shouldBeginWithAnEmptyStoreOnce() throws IOException {
    store.objects().clear();

    assertThat(claim(cluster, false)).isEqualTo(2);
    assertThat(cluster.backUp().id().owner()).isEqualTo(2);
    assertThat(claim(cluster, false)).isEqualTo(2);
  }

  @Test
  void shouldTakeItsStoreBackOnlyByForce() throws IOException {
    Owners.claim(store, 2, "restored");

    assertThatThrownBy(() -> claim(cluster, false)).hasMessageContainingAll("restored", "--force");
    assertThat(claim(cluster, true)).isEqualTo(3);
    assertThat(cluster.backUp().id().owner()).isEqualTo(3);
  }

  @Test
  void shouldNeverTakeTheStoreOfAStranger() {
    assertThatThrownBy(() -> claim(new TestCluster(store, "second"), true))
        .hasMessageContaining("never been this cluster's");
  }

  @Test
  void shouldNeverLetAnOlderCopyPassOverLaterUploads() throws IOException {
    // given
    TestCluster copy = new TestCluster(store, "first");
    copy.image = cluster.image;
    cluster.backUp();

    // when // then
    assertThatThrownBy(() -> claim(copy, true)).hasMessageContaining("cluster recover");
    copy.image = copy.image.withClusterId("recovered");
    assertThat(claim(copy, true)).isEqualTo(2);
    assertThat(copy.image.awaitsStoreTakeover()).isTrue();
  }
}
