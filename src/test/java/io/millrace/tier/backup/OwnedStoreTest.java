package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.image.TierOwner;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.ObjectStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class OwnedStoreTest {
  private final InMemoryStore store = new InMemoryStore();
  private final ObjectStore owned = new OwnedStore(store, () -> new TierOwner(1, "", false, "us"));

  private void upload() throws IOException {
    owned.put("partitions/p/1-a.records", ObjectStore.Content.of(new byte[1]));
  }

  @Test
  void shouldUploadWhereTheClusterHasItsClaim() throws IOException {
    // given
    Owners.claim(store, 1, "us");

    // when
    upload();

    // then
    assertThat(store.objects()).containsKey("partitions/p/1-a.records");
  }

  @Test
  void shouldUploadNothingOnceAnotherClusterHasTakenTheStoreOver() throws IOException {
    // given
    Owners.claim(store, 1, "us");

    // when
    Owners.claim(store, 2, "restored");

    // then
    assertThatThrownBy(this::upload).hasMessageContaining("belongs to cluster restored");
  }

  @Test
  void shouldUploadNeitherToAnEmptyStoreNorToThatOfAnotherCluster() throws IOException {
    assertThatThrownBy(this::upload).hasMessageContaining("the same store on all nodes");
    Owners.claim(store, 1, "them");
    assertThatThrownBy(this::upload).isInstanceOf(NotOwnerException.class);
    assertThat(store.objects()).containsOnlyKeys("owners/1");
  }

  private void round() throws IOException {
    upload();
    owned.put("partitions/p/1-a.producers", ObjectStore.Content.of(new byte[1]));
    owned.put("partitions/p/1-a.manifest", ObjectStore.Content.of(new byte[1]));
  }

  @Test
  void shouldCheckTheOwnerOnceForARound() throws IOException {
    // given
    Owners.claim(store, 1, "us");
    round();
    int before = store.requests().size();

    // when
    round();

    // then
    assertThat(store.requests().stream().skip(before).map(each -> each.kind().name()))
        .containsExactly("PUT", "PUT", "LIST", "GET", "PUT");
  }

  @Test
  void shouldEndNoRoundAndBeginNoMoreOnceTheStoreIsAnother() throws IOException {
    // given
    Owners.claim(store, 1, "us");
    round();

    // when
    store.objects().clear();

    // then
    assertThatThrownBy(this::round).isInstanceOf(NotOwnerException.class);
    assertThatThrownBy(this::upload).isInstanceOf(NotOwnerException.class);
    assertThat(store.objects()).doesNotContainKey("partitions/p/1-a.manifest");
  }
}
