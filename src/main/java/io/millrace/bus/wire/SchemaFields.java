package io.millrace.bus.wire;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;

/** The fields of an Avro record, in order, while the components that fill them are found. */
final class SchemaFields {
  /** The components that fill a field of another name. */
  private static final Map<String, Set<String>> COMPONENTS =
      Map.ofEntries(
          Map.entry("timeoutMs", Set.of("deadlineNanos")),
          Map.entry("waitMs", Set.of("untilNanos", "waitUntilNanos")),
          Map.entry("acknowledgeErrorCode", Set.of("acknowledgeError")),
          Map.entry("errorCode", Set.of("error")),
          Map.entry("topicMostSignificantBits", Set.of("partition", "id")),
          Map.entry("expectedLeaderEpoch", Set.of("condition")),
          Map.entry("entries", Set.of("partitions")),
          Map.entry("sizeBytes", Set.of("batch", "slice", "bytes")),
          Map.entry("nodeId", Set.of("node")),
          Map.entry("lifeId", Set.of("id")),
          Map.entry("ask", Set.of("command")),
          Map.entry("answer", Set.of("result")));

  private final Schema schema;
  private final List<Schema> types;
  private int next;

  /**
   * @param schema a record, or the type of a single value, which is its only field
   */
  SchemaFields(Schema schema) {
    this.schema = schema;
    this.types =
        schema.getType() == Schema.Type.RECORD
            ? schema.getFields().stream().map(Schema.Field::schema).toList()
            : List.of(schema);
  }

  /** Whether the component of this name fills the next field. */
  boolean isNext(String component) {
    if (next == types.size()) {
      return false;
    }
    String field = schema.getFields().get(next).name();
    return field.equals(component) || COMPONENTS.getOrDefault(field, Set.of()).contains(component);
  }

  /** Whether the type of the next field is a record. */
  boolean isRecordNext() {
    return next < types.size() && types.get(next).getType() == Schema.Type.RECORD;
  }

  /** Passes the next field; returns its type. */
  Schema next() {
    return types.get(next++);
  }

  /** Passes the next fields if they have these types. */
  boolean skip(List<Schema.Type> wanted) {
    int end = next + wanted.size();
    boolean isMatch =
        end <= types.size()
            && types.subList(next, end).stream().map(Schema::getType).toList().equals(wanted);
    next = isMatch ? end : next;
    return isMatch;
  }

  void requireEnd() {
    if (next < types.size()) {
      throw new IllegalStateException(
          "no component fills the field %s of %s"
              .formatted(schema.getFields().get(next).name(), schema.getName()));
    }
  }
}
