package io.millrace.coordinator.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.apache.avro.SchemaFormatter;
import org.junit.jupiter.api.Test;

/** Holds the schemas of a coordinator's records to those of its releases. */
public abstract class SchemaBaseline {
  private final ReleasedSchemas released;
  private final List<Schema> current;

  protected SchemaBaseline(ReleasedSchemas released, List<? extends RecordKind<?, ?, ?, ?>> kinds) {
    this.released = released;
    this.current = kinds.stream().<Schema>map(kind -> kind.newValue().get().getSchema()).toList();
  }

  @Test
  protected void shouldKeepWhatIsWrittenAsTheNewestBaseline() throws IOException {
    assertStored(
        released.folder(),
        current,
        name ->
            released.releases().stream()
                .flatMap(release -> released.find(release, name).stream())
                .reduce((older, newer) -> newer));
  }

  /**
   * Fails for each schema that differs from its newest stored one, and writes it to a folder of
   * that name in {@code target}.
   */
  public static void assertStored(
      String folder, List<Schema> current, Function<String, Optional<Schema>> newest)
      throws IOException {
    Path target = Files.createDirectories(Path.of("target", folder));
    List<Path> changed = new ArrayList<>();
    for (Schema schema : current) {
      Optional<Long> stored = newest.apply(schema.getName()).map(ReleasedSchemas::fingerprint);
      if (!stored.equals(Optional.of(ReleasedSchemas.fingerprint(schema)))) {
        Path file = target.resolve(schema.getName() + ".avsc");
        changed.add(Files.writeString(file, SchemaFormatter.format("json/pretty", schema) + "\n"));
      }
    }
    assertThat(changed)
        .as(
            "copy these files to an unreleased version in src/main/resources/%s, which the codec"
                + " must list",
            folder)
        .isEmpty();
  }

  @Test
  protected void shouldReadWhatEveryReleaseWrote() {
    for (Schema schema : current) {
      assertThat(
              released.releases().stream()
                  .map(release -> released.find(release, schema.getName()))
                  .flatMap(Optional::stream))
          .isNotEmpty()
          .allSatisfy(
              old ->
                  assertThat(
                          SchemaCompatibility.checkReaderWriterCompatibility(schema, old).getType())
                      .isEqualTo(SchemaCompatibilityType.COMPATIBLE));
    }
  }

  @Test
  protected void shouldDocumentEveryField() {
    assertThat(current)
        .allSatisfy(
            schema ->
                assertThat(schema.getFields())
                    .allSatisfy(
                        field ->
                            assertThat(Objects.requireNonNullElse(field.doc(), ""))
                                .as(field.name())
                                .endsWith(".")));
  }
}
