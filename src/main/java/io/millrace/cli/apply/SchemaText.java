package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A schema with the texts of all that it refers to.
 *
 * @param references direct and indirect ones, each after those that it refers to itself
 */
record SchemaText(SchemaFormat format, String text, List<SchemaSource.Reference> references) {
  /** A schema that refers to these by their keys. */
  static SchemaText of(SchemaFormat format, String text, Map<String, SchemaText> direct) {
    Map<String, SchemaSource.Reference> all = new LinkedHashMap<>();
    direct.forEach(
        (name, target) -> {
          target.references.forEach(each -> all.putIfAbsent(each.name(), each));
          all.putIfAbsent(name, new SchemaSource.Reference(name, target.text));
        });
    return new SchemaText(format, text, List.copyOf(all.values()));
  }

  /** Parses it; one that is not stored yet is held to stricter rules. */
  ParsedSchema parse(boolean isStored) {
    try {
      return format.parse(new SchemaSource(text, references, isStored));
    } catch (InvalidSchemaException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "the schema is no valid %s: %s".formatted(YamlValue.spelled(format), e.getMessage()),
          e);
    }
  }
}
