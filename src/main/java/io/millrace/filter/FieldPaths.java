package io.millrace.filter;

import java.util.Collection;

/** The paths that conditions read in keys and in values. */
record FieldPaths(JsonPaths ofKey, JsonPaths ofValue) {
  static FieldPaths of(Collection<Field> fields) {
    return new FieldPaths(paths(fields, Field.Source.KEY), paths(fields, Field.Source.VALUE));
  }

  private static JsonPaths paths(Collection<Field> fields, Field.Source source) {
    return new JsonPaths(
        fields.stream().filter(field -> field.source() == source).map(Field::path).toList());
  }
}
