package io.millrace.client;

import io.millrace.schema.format.ParsedSchema;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fields of a serde's class, compared with schemas. A field that a schema lacks is read as 0 or
 * null without an error. Nothing is known of the application's own mapper.
 *
 * <p>Threading: any.
 */
final class ClassFields {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

  private final JsonMapping.@Nullable OfClass<?> mapped;
  private final Set<List<String>> reported = ConcurrentHashMap.newKeySet();

  ClassFields(Serde<?> json) {
    this.mapped = json instanceof JsonMapping.OfClass<?> ofClass ? ofClass : null;
  }

  /** The paths of the fields that none of these schemas has. */
  List<List<String>> missingIn(List<ParsedSchema> schemas) {
    return mapped == null
        ? List.of()
        : mapped.fields().stream()
            .filter(path -> schemas.stream().allMatch(schema -> schema.lacksField(path)))
            .toList();
  }

  /** Logs those of the fields that it has not logged before. */
  void warnOf(List<List<String>> fields, String problem) {
    List<String> names =
        fields.stream().filter(reported::add).map(path -> String.join(".", path)).toList();
    if (mapped != null && !names.isEmpty()) {
      LOG.warn(
          "{} has fields that {}: {}. Without a default, they are read as 0 or null.",
          mapped.type().getName(),
          problem,
          names);
    }
  }
}
