package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderCopyTest {
  private static final TopicId TOPIC = new TopicId(1, 2);

  private final InMemoryStore store = new InMemoryStore();
  @TempDir private Path folder;

  private static Manifest.Part object(String name, long offset) {
    return Manifest.Part.ofObject(
        name, 0, List.of(new Manifest.Block(name, 0, 100, 0, 0, offset, offset + 1, 0, 0)));
  }

  @Test
  void shouldNeedNothingOfItsSourceAndStillNameAnObjectThatWasMissing() throws IOException {
    // given
    List<Manifest.Part> paged = List.of(object("a/1-lost.records", 0), object("a/2-x.records", 1));
    List<Manifest.Part> parts =
        List.of(Manifest.Part.ofPage("a/2-x.page", paged), object("a/3-x.records", 2));
    store.objects().put("a/2-x.records", new byte[] {2});
    store.objects().put("a/3-x.records", new byte[] {3});
    new Manifests().store(store, "a/2-x.page", new Manifest(TOPIC, "", paged));
    new Manifests().store(store, "a/3-x.manifest", new Manifest(TOPIC, "a/3-x.producers", parts));
    FolderCopy copy =
        new FolderCopy(store, new TierPointer("a", 3, "a/3-x.manifest", 0, 3, 0, 300), "b", folder);

    // when
    copy.run();

    // then
    assertThat(Manifests.reachable(store, copy.pointer()))
        .containsExactlyInAnyOrder(
            "b/3-x.manifest", "b/2-x.page", "b/1-lost.records", "b/2-x.records", "b/3-x.records");
    assertThat(store.objects().get("b/2-x.records")).containsExactly(2);
    assertThat(store.objects().get("b/3-x.records")).containsExactly(3);
  }
}
