package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tier.InMemoryStore;
import io.millrace.tier.backup.Owners.Owner;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class OwnersTest {
  private final InMemoryStore store = new InMemoryStore();

  @Test
  void shouldNameTheOwnerWithTheLargestNumber() throws IOException {
    // given
    assertThat(Owners.newest(store)).isEmpty();
    Owners.claim(store, 9, "old");
    Owners.claim(store, 10, "new");
    store.objects().put("owners/11.bak", new byte[0]);

    // when // then
    assertThat(Owners.newest(store)).contains(new Owner(10, "new"));
  }

  @Test
  void shouldGiveANumberToTheFirstClusterAlsoIfItsReplyWasLost() throws IOException {
    // given
    store.after(
        request -> {
          throw new IOException("lost");
        });
    assertThatThrownBy(() -> Owners.claim(store, 1, "first")).hasMessage("lost");
    store.after(InMemoryStore.Hook.NONE);

    // when // then
    assertThat(Owners.claim(store, 1, "second")).isEqualTo(new Owner(1, "first"));
    assertThat(Owners.claim(store, 1, "first")).isEqualTo(new Owner(1, "first"));
  }

  @Test
  void shouldNameADamagedObject() {
    // given
    store.objects().put("owners/1", new byte[] {0, 27});

    // when // then
    assertThatThrownBy(() -> Owners.newest(store))
        .hasMessage("the object owners/1 is corrupt: it is not a cluster id");
  }
}
