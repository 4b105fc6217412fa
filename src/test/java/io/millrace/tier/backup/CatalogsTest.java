package io.millrace.tier.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.access.KeyPurpose;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.backup.Catalog.Id;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogsTest {
  private static final Id ID = new Id(1, 20, 300);

  private final InMemoryStore store = new InMemoryStore();
  @TempDir private Path folder;

  private List<SchemaEntry> schemas() throws IOException {
    List<SchemaEntry> all = new ArrayList<>();
    Catalogs.readSchemas(store, ID, all::add);
    return all;
  }

  @Test
  void shouldReadWhatWasWrittenExceptKeysAndLinks() throws IOException {
    // given
    Catalog written = SampleCatalog.of(ID);
    Catalogs.write(store, written, SampleCatalog.schemas(), folder);

    // when
    Catalog read = Catalogs.read(store, ID);

    // then
    assertThat(read).usingRecursiveComparison().ignoringFields("image").isEqualTo(written);
    assertThat(schemas()).isEqualTo(SampleCatalog.SCHEMAS);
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
    Catalogs.write(store, SampleCatalog.of(ID), SampleCatalog.schemas(), folder);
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
            .hasMessageStartingWith("the object " + ID.name() + " is corrupt");
      }
    }
  }

  @Test
  void shouldWriteSchemasThatAreFarLargerThanTheMemoryForThem() throws IOException {
    // given
    List<SchemaEntry> written = new ArrayList<>();
    try (LastRecords records = new LastRecords(folder, 10_000)) {
      for (int i = 0; i < 50; i++) {
        byte[] value = new byte[100_000];
        new Random(i).nextBytes(value);
        written.add(new SchemaEntry(UTF_8.encode("key" + i), ByteBuffer.wrap(value)));
        records.add(written.get(i));
      }

      // when
      Catalogs.write(store, SampleCatalog.of(ID), records, folder);

      // then
      assertThat(schemas()).isEqualTo(written);
      assertThatThrownBy(() -> records.add(SampleCatalog.SCHEMAS.get(0)))
          .hasMessageContaining("state.memory.bytes");
    }
  }
}
