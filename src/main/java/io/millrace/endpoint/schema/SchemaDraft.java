package io.millrace.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.CanonicalJson;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.SchemaFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A schema in the body of a request.
 *
 * @param content as it was sent; a text may be missing if there are metadata or rules
 * @param hasMetadata whether there are metadata, perhaps empty ones
 * @param hasRules whether there is a rule set, perhaps an empty one
 * @param id that it is to get; 0 for a new one
 * @param version that it is to get; 0 or less for the next one
 * @param skipsMapEntries whether the sender's records name nested Protobuf messages as if maps had
 *     no entries among them
 */
record SchemaDraft(
    SchemaContent content,
    boolean hasMetadata,
    boolean hasRules,
    int id,
    int version,
    boolean skipsMapEntries) {
  private static final int LATEST = -1;

  /**
   * Reads the body of a request.
   *
   * @throws SchemaException INVALID_SCHEMA if it has none, TOO_LARGE
   */
  static SchemaDraft of(RegistryCall call, int maxCharacters) {
    JsonNode body = call.body();
    boolean hasMetadata = body.hasNonNull("metadata");
    boolean hasRules = body.hasNonNull("ruleSet");
    String text = text(body.path("schema"));
    if (text.isBlank() && !hasMetadata && !hasRules) {
      throw new SchemaException(SchemaError.INVALID_SCHEMA, "Empty schema");
    } else if (text.length() > maxCharacters) {
      throw new SchemaException(
          SchemaError.TOO_LARGE,
          "the schema has %s characters, expected at most %s (schema.max.bytes)"
              .formatted(text.length(), maxCharacters));
    }
    List<SchemaReference> references = new ArrayList<>();
    for (JsonNode reference : body.path("references")) {
      references.add(
          new SchemaReference(
              reference.path("name").asText(""),
              reference.path("subject").asText(""),
              reference.path("version").asInt()));
    }
    int id = Math.max(0, body.path("id").asInt());
    // Java's serializer is the one that sends texts with entries. An import has its records
    // already.
    boolean isNormalizedText = call.flag("normalize") && text.contains("map_entry");
    return new SchemaDraft(
        new SchemaContent(
            body.path("schemaType").asText(SchemaContent.AVRO),
            text,
            references,
            CanonicalJson.of(body.path("metadata")),
            CanonicalJson.of(body.path("ruleSet"))),
        hasMetadata,
        hasRules,
        id,
        body.path("version").asInt(),
        id == 0 && !text.isBlank() && (call.isFromJavaScript() || isNormalizedText));
  }

  /** Whether the text is a Protobuf descriptor. */
  boolean isCompiled() {
    return !content.text().isBlank()
        && SchemaFormat.of(content.type())
            .filter(one -> one.isCompiled(content.text()))
            .isPresent();
  }

  /**
   * Refuses a schema that is too large to be stored. One that is stored already may be larger: it
   * has passed as a number of characters.
   */
  void requireSize(int maxBytes) {
    long sizeBytes =
        Stream.of(content.text(), content.metadata(), content.ruleSet())
            .mapToLong(text -> text.getBytes(StandardCharsets.UTF_8).length)
            .sum();
    if (sizeBytes > maxBytes) {
      throw new SchemaException(
          SchemaError.TOO_LARGE,
          "the schema has %s bytes with its metadata and rules, expected at most %s (schema.max.bytes)"
              .formatted(sizeBytes, maxBytes));
    }
  }

  private static String text(JsonNode schema) {
    if (schema.isContainerNode()) {
      throw new SchemaException(
          SchemaError.INVALID_SCHEMA,
          "'schema' is JSON itself; expected the schema as a text, with its quotes escaped");
    }
    return schema.asText("");
  }

  /**
   * The content with what it leaves to the registry: references to the latest version get its
   * number, and a text that is missing is that of the subject's latest version.
   *
   * @throws SchemaException INVALID_SCHEMA if there is no such version
   */
  SchemaContent resolved(SchemaImage image, String subject) {
    if (content.text().isBlank()) {
      SchemaContent latest =
          latest(image, subject)
              .orElseThrow(() -> new SchemaException(SchemaError.INVALID_SCHEMA, "Empty schema"))
              .content();
      return new SchemaContent(
          latest.type(), latest.text(), latest.references(), content.metadata(), content.ruleSet());
    }
    String context = SubjectName.of(subject).context();
    List<SchemaReference> references = new ArrayList<>();
    for (SchemaReference reference : content.references()) {
      int version =
          reference.version() != LATEST
              ? reference.version()
              : latest(image, SubjectName.in(context, reference.subject()).toString())
                  .map(SchemaVersion::version)
                  .orElse(LATEST);
      references.add(new SchemaReference(reference.name(), reference.subject(), version));
    }
    return new SchemaContent(
        content.type(), content.text(), references, content.metadata(), content.ruleSet());
  }

  /**
   * The same content with the metadata and rules of the subject's latest version where the draft
   * has none, so that producers that know only the schema do not remove them. One that names its id
   * is taken as it is.
   */
  SchemaContent inheriting(SchemaContent resolved, SchemaImage image, String subject) {
    SchemaContent latest = latest(image, subject).map(SchemaVersion::content).orElse(resolved);
    return id > 0
        ? resolved
        : new SchemaContent(
            resolved.type(),
            resolved.text(),
            resolved.references(),
            hasMetadata ? resolved.metadata() : latest.metadata(),
            hasRules ? resolved.ruleSet() : latest.ruleSet());
  }

  private static Optional<SchemaVersion> latest(SchemaImage image, String subject) {
    return image.liveVersions(subject).stream().reduce((first, second) -> second);
  }
}
