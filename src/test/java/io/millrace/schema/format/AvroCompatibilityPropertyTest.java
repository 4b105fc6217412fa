package io.millrace.schema.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.SchemaCompatibilityType;
import org.junit.jupiter.api.Test;

/** The comparison of Avro schemas, held against Avro's own. */
class AvroCompatibilityPropertyTest {
  private static final int PAIRS = Seeds.sample(4_000, 20_000);
  private static final List<Schema.Type> PRIMITIVES =
      List.of(
          Schema.Type.NULL,
          Schema.Type.INT,
          Schema.Type.LONG,
          Schema.Type.DOUBLE,
          Schema.Type.STRING,
          Schema.Type.BYTES);

  @Test
  void shouldGiveAvrosVerdict() {
    int compatible = 0;
    for (int seed = 0; seed < PAIRS; seed++) {
      // given
      Schema reader = new Variant(seed, 2 * seed).schema(3);
      Schema writer = new Variant(seed, 2 * seed + 1).schema(3);

      // when
      List<String> problems = new AvroCompatibility().problems(reader, writer);

      // then
      SchemaCompatibilityType verdict =
          SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getType();
      assertThat(problems.isEmpty())
          .as("seed %s: %s", seed, problems)
          .isEqualTo(verdict == SchemaCompatibilityType.COMPATIBLE);
      compatible += problems.isEmpty() ? 1 : 0;
    }
    assertThat(compatible).isBetween(PAIRS / 10, PAIRS * 9 / 10);
  }

  /** Schemas of few names; those of one shape differ in some choices. */
  private static final class Variant {
    private final Random shape;
    private final Random changes;
    private final List<Schema> records = new ArrayList<>();

    Variant(long shapeSeed, long changesSeed) {
      // The first numbers of neighbouring seeds are alike.
      shape = new Random(new Random(shapeSeed).nextLong());
      changes = new Random(new Random(~changesSeed).nextLong());
    }

    private int choose(int count) {
      int usual = shape.nextInt(1 << 20);
      return (changes.nextInt(12) == 0 ? changes.nextInt(1 << 20) : usual) % count;
    }

    private String name() {
      return List.of("a.R", "b.R", "a.S").get(choose(3));
    }

    Schema schema(int depth) {
      return switch (choose(depth == 0 ? 4 : 12)) {
        case 0 ->
            Schema.createEnum(
                name(),
                null,
                null,
                List.of("A", "B").subList(0, 1 + choose(2)),
                choose(2) == 0 ? "A" : null);
        case 1 -> Schema.createFixed(name(), null, null, 1 + choose(2));
        case 2, 3 -> Schema.create(PRIMITIVES.get(choose(PRIMITIVES.size())));
        case 4 ->
            choose(2) == 0
                ? Schema.createArray(schema(depth - 1))
                : Schema.createMap(schema(depth - 1));
        case 5 -> records.isEmpty() ? record(depth - 1) : records.get(choose(records.size()));
        case 6, 7, 8 -> union(depth - 1);
        default -> record(depth - 1);
      };
    }

    private Schema union(int depth) {
      Map<String, Schema> branches = new HashMap<>();
      for (int left = 3; left > 0; left--) {
        Schema branch = schema(depth);
        if (!branch.isUnion()) {
          branches.put(branch.getFullName(), branch);
        }
      }
      return Schema.createUnion(List.copyOf(branches.values()));
    }

    private Schema record(int depth) {
      Schema record = Schema.createRecord(name(), null, null, false);
      if (choose(3) == 0) {
        record.addAlias(name());
      }
      records.add(record);
      List<Schema.Field> fields = new ArrayList<>();
      for (int at = 0; at < 2; at++) {
        boolean isRenamed = choose(3) == 0;
        String name = (isRenamed ? "new" : "old") + at;
        Schema.Field field =
            choose(4) == 0
                ? new Schema.Field(name, Schema.create(Schema.Type.INT), null, 1)
                : new Schema.Field(name, schema(depth));
        if (choose(2) == 0 && isRenamed) {
          field.addAlias("old" + at);
        }
        fields.add(field);
      }
      record.setFields(fields);
      return record;
    }
  }
}
