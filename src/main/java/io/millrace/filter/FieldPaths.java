package io.millrace.filter;

import java.util.Collection;
import java.util.List;

/** The paths that conditions read in keys and in values. */
record FieldPaths(JsonPaths ofKey, JsonPaths ofValue) {
  // Shared, since many sockets each have a query that only compares the key.
  private static final JsonPaths NONE = new JsonPaths(List.of());

  static FieldPaths of(Collection<Field> fields) {
    return new FieldPaths(paths(fields, Field.Source.KEY), paths(fields, Field.Source.VALUE));
  }

  private static JsonPaths paths(Collection<Field> fields, Field.Source source) {
    List<List<Object>> paths =
        fields.stream().filter(field -> field.source() == source).map(Field::path).toList();
    if (paths.stream().allMatch(List::isEmpty)) {
      return paths.isEmpty() ? NONE : JsonPaths.ROOT;
    }
    return new JsonPaths(paths);
  }
}
