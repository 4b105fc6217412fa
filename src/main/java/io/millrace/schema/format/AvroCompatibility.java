package io.millrace.schema.format;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;

/**
 * A comparison of two Avro schemas, with Avro's own rules and sentences that name the field. Avro's
 * code compares only the types without others in them: it would compare each record of a union with
 * each of the other, and keep all their differences, until the heap is full.
 *
 * <p>Threading: one thread, one comparison.
 */
final class AvroCompatibility {
  /** Several times the parts of the largest schema; only branches of one name multiply. */
  private static final int MAX_STEPS = 500_000;

  /** A path of fields that is longer begins anew with the name of its last record. */
  private static final int MAX_PATH_LENGTH = 200;

  /** The first problem of each pair of records, by their numbers; empty if there is none. */
  private final Map<List<Integer>, String> compared = new HashMap<>();

  /** A record's own hash code walks all types that it leads to. */
  private final IdentityHashMap<Schema, Integer> numbers = new IdentityHashMap<>();

  private final List<String> problems = new ArrayList<>();
  private int steps;

  /** Why one schema cannot read what was written with the other. */
  List<String> problems(Schema reader, Schema writer) {
    compare("", reader, writer);
    return steps > MAX_STEPS
        ? List.of(CompatibilityLevel.TOO_COMPLEX)
        : List.copyOf(new LinkedHashSet<>(problems));
  }

  private void compare(String path, Schema reader, Schema writer) {
    if (++steps > MAX_STEPS) {
      return;
    }
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> compare(path, reader, branch));
    } else if (reader.isUnion()) {
      compareBranches(path, reader, writer);
    } else if (!isSameKind(reader, writer)) {
      problems.add(
          nameOf(path) + " is " + nameOf(reader) + ", but " + nameOf(writer) + " in the records");
    } else {
      switch (reader.getType()) {
        case RECORD -> compareRecords(path, reader, writer);
        case ARRAY -> compare(path + "[]", reader.getElementType(), writer.getElementType());
        case MAP -> compare(path + "{}", reader.getValueType(), writer.getValueType());
        default -> incompatibilities(reader, writer).forEach(found -> explain(path, found));
      }
    }
  }

  /** Whether the types differ at most within. */
  private static boolean isSameKind(Schema reader, Schema writer) {
    boolean isSameType = reader.getType() == writer.getType();
    return switch (reader.getType()) {
      case RECORD, ENUM, FIXED ->
          isSameType && SchemaCompatibility.schemaNameEquals(reader, writer);
      case ARRAY, MAP -> isSameType;
      default -> isSameType || (isPrimitive(writer) && incompatibilities(reader, writer).isEmpty());
    };
  }

  private static boolean isPrimitive(Schema schema) {
    return switch (schema.getType()) {
      case RECORD, ENUM, FIXED, ARRAY, MAP, UNION -> false;
      default -> true;
    };
  }

  private static List<Incompatibility> incompatibilities(Schema reader, Schema writer) {
    return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
        .getResult()
        .getIncompatibilities();
  }

  private void explain(String path, Incompatibility found) {
    problems.add(
        found.getType() == SchemaCompatibility.SchemaIncompatibilityType.FIXED_SIZE_MISMATCH
            ? "%s has %s bytes, but %s in the records"
                .formatted(
                    nameOf(path),
                    found.getReaderFragment().getFixedSize(),
                    found.getWriterFragment().getFixedSize())
            : nameOf(path) + " lacks symbols of the records: " + found.getMessage());
  }

  /** Any branch may read the type. If none does, the problems are those of the one of its name. */
  private void compareBranches(String path, Schema union, Schema writer) {
    int before = problems.size();
    Integer named = union.getIndexNamed(writer.getFullName());
    if (named == null) {
      problems.add(nameOf(path) + " cannot be " + nameOf(writer) + ", as in the records");
    } else {
      compare(path, union.getTypes().get(named), writer);
    }
    for (int at = 0; at < union.getTypes().size() && problems.size() > before; at++) {
      Schema branch = union.getTypes().get(at);
      if (++steps > MAX_STEPS) {
        return;
      }
      if (!Objects.equals(named, at) && isSameKind(branch, writer)) {
        int known = problems.size();
        compare(path, branch, writer);
        problems.subList(problems.size() == known ? before : known, problems.size()).clear();
      }
    }
  }

  private void compareRecords(String path, Schema reader, Schema writer) {
    List<Integer> pair = List.of(numberOf(reader), numberOf(writer));
    // A record within itself is compatible if all else is.
    String known = compared.putIfAbsent(pair, "");
    if (known != null) {
      if (!known.isEmpty()) {
        problems.add(known);
      }
      return;
    }
    int before = problems.size();
    String owner = path.length() > MAX_PATH_LENGTH ? reader.getName() : path;
    for (Schema.Field field : reader.getFields()) {
      if (++steps <= MAX_STEPS) {
        compareField(owner + "." + field.name(), field, writer);
      }
    }
    if (problems.size() > before) {
      compared.put(pair, problems.get(before));
    }
  }

  private void compareField(String path, Schema.Field field, Schema writer) {
    List<Schema.Field> written =
        Stream.concat(Stream.of(field.name()), field.aliases().stream())
            .distinct()
            .map(writer::getField)
            .filter(Objects::nonNull)
            .toList();
    if (written.size() > 1) {
      problems.add(nameOf(path) + " has the names of several fields of the records");
    } else if (written.size() == 1) {
      compare(path, field.schema(), written.get(0).schema());
    } else if (!field.hasDefaultValue()) {
      problems.add(nameOf(path) + " has no default, and the records lack it");
    }
  }

  private int numberOf(Schema record) {
    return numbers.computeIfAbsent(record, first -> numbers.size());
  }

  private static String nameOf(String path) {
    return path.isEmpty()
        ? "the schema"
        : "'" + (path.startsWith(".") ? path.substring(1) : path) + "'";
  }

  private static String nameOf(Schema schema) {
    return schema.getType().getName()
        + (schema.getFullName().equals(schema.getType().getName())
            ? ""
            : " " + schema.getFullName());
  }
}
