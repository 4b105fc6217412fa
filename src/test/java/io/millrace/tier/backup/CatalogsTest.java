package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.access.KeyPurpose;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.backup.Catalog.Id;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogsTest {
  private static final Id ID = new Id(1, 20, 300);

  private final InMemoryStore store = new InMemoryStore();

  @Test
  void shouldReadWhatWasWrittenExceptKeysAndLinks() throws IOException {
    // given
    Catalog written = SampleCatalog.of(ID);
    Catalogs.write(store, written);

    // when
    Catalog read = Catalogs.read(store, ID);

    // then
    assertThat(read)
        .usingRecursiveComparison()
        .ignoringFields("image", "schemas")
        .isEqualTo(written);
    assertThat(read.schemas()).isEqualTo(written.schemas());
    assertThat(read.image().clusterId()).isEqualTo("cluster");
    assertThat(read.image().topics()).containsExactly(SampleCatalog.TOPIC);
    assertThat(read.image().access().users()).containsExactly(SampleCatalog.USER);
    assertThat(read.image().access().acls()).isEqualTo(SampleCatalog.ACCESS.acls());
    assertThat(read.image().access().keys(KeyPurpose.TICKETS)).isEmpty();
    assertThat(read.image().links()).isEmpty();
  }

  @Test
  void shouldListByOwnerAndIndexWhateverTheClocksSaid() throws IOException {
    // given
    List<Id> newestFirst = List.of(new Id(10, 1, 1), new Id(9, 100, 2), new Id(9, 99, 3));
    newestFirst.forEach(id -> store.objects().put(id.name(), new byte[0]));
    store.objects().put("catalogs/notes.txt", new byte[0]);

    // when // then
    assertThat(Catalogs.list(store)).isEqualTo(newestFirst);
  }

  @Test
  void shouldRefuseACatalogThatIsCutOrChangedAnywhere() throws IOException {
    // given
    Catalogs.write(store, SampleCatalog.of(ID));
    byte[] whole = store.objects().get(ID.name());
    int gzipHeaderBytes = 10;

    for (int at = gzipHeaderBytes; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, at))) {
        store.objects().put(ID.name(), damaged);

        // when // then
        assertThatThrownBy(() -> Catalogs.read(store, ID))
            .isInstanceOf(IOException.class)
            .hasMessageStartingWith("the object " + ID.name() + " is damaged");
      }
    }
  }
}
