package io.millrace.schema.format;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The differences between a writer's and a reader's schema that Avro's rules of compatibility
 * accept, although they can change a value. It compares every pair of types that Avro's reader or
 * {@link AvroResolver} may match.
 *
 * <p>Threading: one thread.
 */
final class AvroDifferences {
  /** Several times the parts of the largest schema; only the branches of unions multiply. */
  private static final int MAX_STEPS = 500_000;

  /** A path of fields that is longer begins anew with the name of its last record. */
  private static final int MAX_PATH_LENGTH = 200;

  private final boolean isReaderNewer;

  /** A queue, since a chain of records may be thousands long. */
  private final Deque<Pair> unfinished = new ArrayDeque<>();

  /** The readers of each record; a record's own hash code walks all types that it leads to. */
  private final IdentityHashMap<Schema, Set<Schema>> compared = new IdentityHashMap<>();

  private final Set<LogicalChange> changes = EnumSet.noneOf(LogicalChange.class);
  private final List<String> warnings = new ArrayList<>();
  private @Nullable String misreading;
  private int steps;

  private record Pair(String path, Schema writer, Schema reader) {}

  /**
   * Compares two schemas.
   *
   * @param isReaderNewer for the warnings, which speak of a change from the older to the newer
   */
  AvroDifferences(Schema writer, Schema reader, boolean isReaderNewer) {
    this.isReaderNewer = isReaderNewer;
    compare("", writer, reader);
    while (!unfinished.isEmpty() && steps <= MAX_STEPS) {
      compareFields(unfinished.remove());
    }
    if (steps > MAX_STEPS) {
      changes.add(LogicalChange.UNRELATED);
      warn(CompatibilityLevel.TOO_COMPLEX);
    }
  }

  /** Whether Avro's own reader may give another value than the written one. */
  boolean isMisread() {
    return changes.stream().anyMatch(LogicalChange::isMisread);
  }

  /** Whether each written value is a value of the reader's logical types as it is stored. */
  boolean keepsValues() {
    return !isMisread() && !changes.contains(LogicalChange.NARROWED);
  }

  /** A sentence for each of the first differences. */
  List<String> warnings() {
    return warnings;
  }

  /** The first change by which Avro's own reader gives another value than the written one. */
  Optional<String> misreading() {
    return Optional.ofNullable(misreading);
  }

  private void warn(String sentence) {
    if (warnings.size() < SchemaWarnings.MAX_WARNINGS) {
      warnings.add(sentence);
    }
  }

  private void compare(String path, Schema writer, Schema reader) {
    if (++steps > MAX_STEPS) {
      return;
    }
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> compare(path, branch, reader));
    } else if (reader.isUnion()) {
      Integer same = reader.getIndexNamed(writer.getFullName());
      for (Schema branch : reader.getTypes()) {
        // Avro's reader prefers an alias to the same name.
        if (++steps <= MAX_STEPS
            && (same == null
                || branch.getFullName().equals(writer.getFullName())
                || AvroResolver.isAlias(branch, writer))) {
          compare(path, writer, branch);
        }
      }
    } else if (AvroResolver.canRead(reader, writer)) {
      switch (writer.getType()) {
        case RECORD -> addRecords(path, writer, reader);
        case ARRAY -> compare(path + "[]", writer.getElementType(), reader.getElementType());
        case MAP -> compare(path + "{}", writer.getValueType(), reader.getValueType());
        default -> compareScalars(path, writer, reader);
      }
    }
  }

  private void addRecords(String path, Schema writer, Schema reader) {
    if (compared
        .computeIfAbsent(writer, first -> Collections.newSetFromMap(new IdentityHashMap<>(1)))
        .add(reader)) {
      unfinished.add(
          new Pair(path.length() > MAX_PATH_LENGTH ? reader.getName() : path, writer, reader));
    }
  }

  private void compareFields(Pair records) {
    String prefix = records.path().isEmpty() ? "" : records.path() + ".";
    for (Schema.Field field : records.reader().getFields()) {
      steps += 1 + field.aliases().size();
      Stream.concat(Stream.of(field.name()), field.aliases().stream())
          .map(records.writer()::getField)
          .filter(Objects::nonNull)
          .forEach(written -> compare(prefix + field.name(), written.schema(), field.schema()));
    }
    if (!isReaderNewer) {
      records.writer().getFields().forEach(field -> warnOfRename(prefix, field, records));
    }
  }

  /** An alias works only for the reader that has it. */
  private void warnOfRename(String prefix, Schema.Field written, Pair records) {
    steps += 1 + written.aliases().size();
    for (String alias : written.aliases()) {
      Schema.Field old = records.reader().getField(alias);
      if (old != null && old.hasDefaultValue() && records.writer().getField(alias) == null) {
        warn(
            "'%s' is renamed to '%s'; readers of the old name get its default in place of the written value"
                .formatted(prefix + alias, written.name()));
      }
    }
  }

  private void compareScalars(String path, Schema writer, Schema reader) {
    LogicalChange change = LogicalChange.between(writer, reader);
    changes.add(change);
    Schema older = isReaderNewer ? writer : reader;
    Schema newer = isReaderNewer ? reader : writer;
    String effect =
        switch (change) {
          case NONE, ANNOTATED -> effectOfSameBytes(change, older, newer);
          case NARROWED -> isReaderNewer ? "older values may have too many digits" : "";
          case RESCALED ->
              "Millrace's readers convert a value if that is exact and otherwise report an error, but other Avro readers get wrong values; let producers name their version, or their numbers get the new meaning";
          case UNRELATED ->
              "Millrace's readers report an error, but other Avro readers get wrong values";
        };
    if (!effect.isEmpty()) {
      String sentence =
          "%s changes from %s to %s; %s"
              .formatted(
                  path.isEmpty() ? "the schema" : "'" + path + "'",
                  LogicalChange.nameOf(older),
                  LogicalChange.nameOf(newer),
                  effect);
      warn(sentence);
      if (misreading == null && change.isMisread()) {
        misreading = sentence;
      }
    }
  }

  private static String effectOfSameBytes(LogicalChange change, Schema older, Schema newer) {
    if (older.getType() == Schema.Type.STRING && newer.getType() == Schema.Type.BYTES) {
      return "a text that a producer sends as JSON may be taken for base64";
    }
    return change == LogicalChange.NONE || older.getType() == Schema.Type.STRING
        ? ""
        : "readers get the stored number or bytes without a conversion";
  }
}
