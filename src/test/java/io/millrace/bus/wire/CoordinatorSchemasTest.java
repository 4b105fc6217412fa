package io.millrace.bus.wire;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.CoordinatorKind;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.group.OpaqueBytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The comparison of each message of a coordinator with its schema. It is stricter than {@link
 * ShapeFactory}, which leaves out a component that the record has a constructor without, and takes
 * a {@code long} in an {@code int} field for a deadline.
 */
class CoordinatorSchemasTest {
  private static final Map<Class<?>, String> SCALARS =
      Map.of(
          String.class, "string",
          TopicName.class, "string",
          Integer.class, "int",
          ErrorCode.class, "int",
          Long.class, "long",
          OpaqueBytes.class, "bytes");

  /** The fields in which {@link ScalarShapes} sends a partition's id. */
  private static final String PARTITION_ID =
      "{ long topicMostSignificantBits; long topicLeastSignificantBits; int partition; }";

  static Stream<Class<?>> bodies() {
    return Stream.concat(
        Stream.of(CoordinatorWire.GroupFilter.class, CoordinatorWire.GroupList.class),
        Stream.of(CoordinatorKind.values())
            .flatMap(kind -> Stream.of(kind.requestType(), kind.responseType())));
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void shouldHaveTheFieldsOfItsSchema(Class<?> body) {
    // given
    Schema schema = BusSchemas.named(body.getSimpleName());

    // when // then
    if (body.isRecord()) {
      assertSameFields(body, schema);
      return;
    }
    List<Schema> branches = schema.getFields().get(0).schema().getTypes();
    for (Class<?> message : body.getPermittedSubclasses()) {
      String name = body.getSimpleName() + message.getSimpleName();
      Optional<Schema> branch =
          branches.stream().filter(one -> one.getName().equals(name)).findFirst();
      assertThat(branch)
          .withFailMessage(
              "append %s to the union in the record %s, and %s",
              name, schema.getName(), advice(name, message))
          .isPresent();
      assertSameFields(message, branch.orElseThrow());
    }
    assertThat(branches)
        .as("each branch of the union in %s needs a record in %s", schema.getName(), body)
        .hasSameSizeAs(body.getPermittedSubclasses());
  }

  private static void assertSameFields(Class<?> message, Schema schema) {
    assertThat(inlined(schema))
        .as("a released message never changes; otherwise %s", advice(schema.getName(), message))
        .isEqualTo(inlined(message));
  }

  /** The IDL of a message and of the records in it. */
  private static String advice(String name, Class<?> message) {
    Set<String> records = new LinkedHashSet<>();
    String fields = fields(message, inner -> named(inner, records));
    return """
        write this in src/main/avro/bus, with a comment on the record and on each field:
        record %s %s
        The records in it may have other names, and may exist already: %s
        Then run 'mvn process-resources'."""
        .formatted(name, fields, records.isEmpty() ? "none" : "\n" + String.join("\n", records));
  }

  private static String named(Class<?> record, Set<String> found) {
    found.add("record " + record.getSimpleName() + " " + fields(record, in -> named(in, found)));
    return record.getSimpleName();
  }

  /** The fields of a record in IDL, with those of inner records in place of their names. */
  private static String inlined(Class<?> record) {
    return fields(record, CoordinatorSchemasTest::inlined);
  }

  private static String inlined(Schema schema) {
    return switch (schema.getType()) {
      case RECORD ->
          schema.getFields().stream()
              .map(field -> inlined(field.schema()) + " " + field.name() + "; ")
              .collect(joining("", "{ ", "}"));
      case UNION ->
          schema.getTypes().stream()
              .map(CoordinatorSchemasTest::inlined)
              .collect(joining(", ", "union { ", " }"));
      case ARRAY -> "array<" + inlined(schema.getElementType()) + ">";
      case MAP -> "map<" + inlined(schema.getValueType()) + ">";
      default -> schema.getType().getName();
    };
  }

  private static String fields(Class<?> record, Function<Class<?>, String> inner) {
    return record == PartitionId.class
        ? PARTITION_ID
        : Arrays.stream(record.getRecordComponents())
            .map(component -> typeOf(component, inner) + " " + component.getName() + "; ")
            .collect(joining("", "{ ", "}"));
  }

  private static String typeOf(RecordComponent component, Function<Class<?>, String> inner) {
    String type = idl(component.getGenericType(), inner);
    return component.getAnnotatedType().isAnnotationPresent(Nullable.class) ? orNull(type) : type;
  }

  private static String idl(Type type, Function<Class<?>, String> inner) {
    if (type instanceof ParameterizedType generic) {
      Type[] of = generic.getActualTypeArguments();
      if (generic.getRawType() == Optional.class) {
        return orNull(idl(of[0], inner));
      } else if (generic.getRawType() != Map.class) {
        return "array<" + idl(of[0], inner) + ">";
      } else if (idl(of[0], inner).equals("string")) {
        return "map<" + idl(of[1], inner) + ">";
      }
      assertThat(of)
          .as("a map without text keys is an array of records; add one for %s to this test", type)
          .containsExactly(PartitionId.class, Long.class);
      return "array<" + inner.apply(PartitionOffset.class) + ">";
    }
    Class<?> raw = (Class<?>) type;
    if (SCALARS.containsKey(raw)) {
      return SCALARS.get(raw);
    }
    return raw.isRecord() ? inner.apply(raw) : raw.isEnum() ? "string" : raw.getName();
  }

  private static String orNull(String type) {
    return "union { null, " + type + " }";
  }

  /** An entry of a map from partitions to offsets. */
  private record PartitionOffset(PartitionId partition, long offset) {}
}
