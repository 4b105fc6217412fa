package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ManifestsTest {
  private static final Manifest EMPTY = new Manifest(new TopicId(1, 2), "", List.of());

  private final InMemoryStore store = new InMemoryStore();

  @Test
  void shouldForgetTheManifestsThatLaterRoundsOfTheirPartitionReplace() throws IOException {
    // given
    Manifests ofLeader = new Manifests();
    Manifests ofFollower = new Manifests();
    List<String> names =
        List.of(
            "b/1-x.manifest", "a/1-x.page", "a/1-x.manifest", "a/2-x.manifest", "a/3-x.manifest");

    // when
    for (String name : names) {
      ofLeader.store(store, name, EMPTY);
      ofFollower.load(store, name);
    }

    // then
    for (Manifests manifests : List.of(ofLeader, ofFollower)) {
      assertThat(names)
          .filteredOn(name -> manifests.known(name) == null)
          .containsExactly("a/1-x.manifest");
      assertThat(manifests.load(store, "a/1-x.manifest")).isEqualTo(EMPTY);
      assertThat(manifests.known("a/1-x.manifest")).as("for a reader that lags").isNotNull();
    }
  }
}
