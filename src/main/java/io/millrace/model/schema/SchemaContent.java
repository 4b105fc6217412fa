package io.millrace.model.schema;

import java.util.List;

/**
 * The content of a schema: equal contents have one id in each context.
 *
 * @param type {@code AVRO}, {@code JSON} or {@code PROTOBUF}
 * @param text in canonical form
 * @param metadata as JSON; empty for none
 * @param ruleSet as JSON; empty for none
 */
public record SchemaContent(
    String type, String text, List<SchemaReference> references, String metadata, String ruleSet) {
  public static final String AVRO = "AVRO";

  public SchemaContent {
    references = List.copyOf(references);
  }

  /** The number of characters in all its parts. */
  public long length() {
    return references.stream().mapToLong(one -> one.name().length() + one.subject().length()).sum()
        + text.length()
        + metadata.length()
        + ruleSet.length();
  }
}
