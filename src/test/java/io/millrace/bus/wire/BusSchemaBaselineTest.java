package io.millrace.bus.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.SchemaNormalization;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes of two releases talk to each other while a cluster is upgraded, and no frame carries its
 * schema. So a message is what its baseline in {@code src/test/resources/schemas/bus} says, and a
 * changed one is another kind of frame. Only the unions of the controller's commands and answers
 * may grow at their ends: that keeps the bytes of the others, and an older node refuses a branch
 * that it does not know.
 */
class BusSchemaBaselineTest {
  private static final Path SCHEMAS = Path.of("src/main/resources/bus-schemas");
  private static final Path BASELINES = Path.of("src/test/resources/schemas/bus");

  /** What others name comes first: a partition, then what the controller is asked and answers. */
  private static final String SHARED = "ControlPartition";

  private static final List<String> ENVELOPES = List.of("ControllerQuestion", "ControllerAnswer");

  static Stream<String> messages() throws IOException {
    return names(SCHEMAS);
  }

  private static Stream<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString().replace(".avsc", ""))
          .sorted()
          .toList()
          .stream();
    }
  }

  @ParameterizedTest
  @MethodSource("messages")
  void shouldBeAsItsBaselineSays(String message) throws Exception {
    // when
    Schema schema = BusSchemas.named(message);

    // then
    assertThat(releasedPart(schema))
        .as(
            "%s differs from %s: before the first release copy it there; after it, a changed"
                + " message is another kind of frame",
            message, BASELINES)
        .isEqualTo(SchemaNormalization.toParsingForm(baseline(message)));
  }

  @ParameterizedTest
  @FieldSource("ENVELOPES")
  void shouldAllowAnAppendedBranch(String envelope) throws IOException {
    // when
    Schema grown = withBranches(envelope, branches -> branches.add(newBranch()));

    // then
    assertThat(releasedPart(grown))
        .isEqualTo(SchemaNormalization.toParsingForm(baseline(envelope)));
  }

  static Stream<Arguments> breakingChanges() {
    List<Named<Consumer<List<Schema>>>> changes =
        List.of(
            named("reordered", branches -> Collections.swap(branches, 0, 1)),
            named("inserted", branches -> branches.add(branches.size() - 1, newBranch())),
            named("removed", branches -> branches.remove(branches.size() - 1)),
            named("replaced", branches -> branches.set(branches.size() - 1, newBranch())),
            named(
                "with another field", branches -> branches.set(0, withNewField(branches.get(0)))));
    return ENVELOPES.stream()
        .flatMap(envelope -> changes.stream().map(change -> Arguments.of(envelope, change)));
  }

  @ParameterizedTest
  @MethodSource("breakingChanges")
  void shouldRefuseAnyOtherChangeOfTheBranches(String envelope, Consumer<List<Schema>> change)
      throws IOException {
    // when
    Schema changed = withBranches(envelope, change);

    // then
    assertThat(releasedPart(changed))
        .isNotEqualTo(SchemaNormalization.toParsingForm(baseline(envelope)));
  }

  private static Schema newBranch() {
    return SchemaBuilder.record("Later").fields().endRecord();
  }

  private static Schema withNewField(Schema record) {
    List<Schema.Field> fields = new ArrayList<>();
    record.getFields().forEach(field -> fields.add(new Schema.Field(field.name(), field.schema())));
    fields.add(new Schema.Field("later", Schema.create(Schema.Type.INT), null, 0));
    return Schema.createRecord(record.getName(), null, record.getNamespace(), false, fields);
  }

  /** The baseline of an envelope after a change of its union. */
  private static Schema withBranches(String envelope, Consumer<List<Schema>> change)
      throws IOException {
    return withUnions(
        baseline(envelope),
        field -> {
          List<Schema> branches = new ArrayList<>(field.schema().getTypes());
          change.accept(branches);
          return branches;
        });
  }

  /** The canonical form of a message, without the branches that follow those of its baseline. */
  private static String releasedPart(Schema schema) throws IOException {
    if (!ENVELOPES.contains(schema.getName())) {
      return SchemaNormalization.toParsingForm(schema);
    }
    Schema released = baseline(schema.getName());
    return SchemaNormalization.toParsingForm(
        withUnions(
            schema,
            field -> {
              int branches = released.getField(field.name()).schema().getTypes().size();
              return field.schema().getTypes().stream().limit(branches).toList();
            }));
  }

  private static Schema withUnions(Schema schema, Function<Schema.Field, List<Schema>> branches) {
    List<Schema.Field> fields = new ArrayList<>();
    for (Schema.Field field : schema.getFields()) {
      Schema type =
          field.schema().isUnion() ? Schema.createUnion(branches.apply(field)) : field.schema();
      fields.add(new Schema.Field(field.name(), type));
    }
    return Schema.createRecord(schema.getName(), null, schema.getNamespace(), false, fields);
  }

  @ParameterizedTest
  @MethodSource("baselines")
  void shouldKeepWhatEarlierReleasesSend(String message) {
    // when // then
    assertThat(SCHEMAS.resolve(message + ".avsc")).exists();
  }

  static Stream<String> baselines() throws IOException {
    return names(BASELINES);
  }

  private static Schema baseline(String name) throws IOException {
    assertThat(BASELINES.resolve(name + ".avsc"))
        .as("copy %s there if it is new", SCHEMAS.resolve(name + ".avsc"))
        .exists();
    Schema.Parser parser = new Schema.Parser();
    parse(parser, SHARED);
    if (ENVELOPES.contains(name)) {
      for (String content : baselines().toList()) {
        if (content.matches(".*(Ask|Answer)") && !ENVELOPES.contains(content)) {
          parse(parser, content);
        }
      }
    }
    return name.equals(SHARED) ? parse(new Schema.Parser(), name) : parse(parser, name);
  }

  private static Schema parse(Schema.Parser parser, String name) throws IOException {
    return parser.parse(Files.readString(BASELINES.resolve(name + ".avsc")));
  }
}
