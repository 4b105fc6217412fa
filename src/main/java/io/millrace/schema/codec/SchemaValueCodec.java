package io.millrace.schema.codec;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectConfig;
import io.millrace.schema.CanonicalJson;
import io.millrace.schema.SchemaKey;
import io.millrace.schema.SchemaValue;
import io.millrace.schema.SchemaVersion;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The conversion of values in {@code _schemas} to JSON and back. */
final class SchemaValueCodec {
  private static final String VALIDATES = "validateNewSchemas";
  private static final String HIGHEST_IDS = "highestIds";

  private static final Set<String> VERSION_MEMBERS =
      Set.of(
          "subject",
          "version",
          "id",
          "schemaType",
          "references",
          "metadata",
          "ruleSet",
          "schema",
          "deleted");

  private final JsonMapper mapper;

  SchemaValueCodec(JsonMapper mapper) {
    this.mapper = mapper;
  }

  JsonNode write(String subject, SchemaValue value) {
    ObjectNode json = mapper.createObjectNode();
    switch (value) {
      case SchemaVersion version -> writeVersion(version, json);
      case SchemaValue.Config config -> {
        String level = config.config().compatibilityLevel();
        json.put("compatibilityLevel", level.isEmpty() ? null : level);
        if (config.config().normalize()) {
          json.put("normalize", true);
        }
        if (config.validates() != null) {
          json.put(VALIDATES, config.validates());
        }
      }
      case SchemaValue.Mode mode -> json.put("mode", mode.mode().name());
      case SchemaValue.DeletedVersions deleted ->
          json.put("subject", subject).put("version", deleted.lastVersion());
      case SchemaValue.HighestIds highest -> {
        ObjectNode ids = json.putObject(HIGHEST_IDS);
        highest.byContext().forEach(ids::put);
      }
    }
    return json;
  }

  private void writeVersion(SchemaVersion version, ObjectNode json) {
    SchemaContent content = version.content();
    json.put("subject", version.subject())
        .put("version", version.version())
        .put("id", version.id());
    if (!content.type().equals(SchemaContent.AVRO)) {
      json.put("schemaType", content.type());
    }
    if (!content.references().isEmpty()) {
      ArrayNode references = json.putArray("references");
      for (SchemaReference reference : content.references()) {
        references
            .addObject()
            .put("name", reference.name())
            .put("subject", reference.subject())
            .put("version", reference.version());
      }
    }
    putJson(json, "metadata", content.metadata());
    putJson(json, "ruleSet", content.ruleSet());
    json.put("schema", content.text()).put("deleted", version.deleted());
    if (!version.others().isEmpty()) {
      json.setAll((ObjectNode) parsed(version.others()));
    }
  }

  private void putJson(ObjectNode json, String name, String value) {
    if (!value.isEmpty()) {
      json.set(name, parsed(value));
    }
  }

  private JsonNode parsed(String json) {
    try {
      return mapper.readTree(json);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("reading what was written as JSON", e);
    }
  }

  /**
   * Reads a value.
   *
   * @return null if it says that there is none
   * @throws IllegalArgumentException if it is not a value of this kind
   */
  @Nullable SchemaValue read(SchemaKey key, JsonNode json) {
    if (json.isNull()) {
      return null;
    } else if (!json.isObject()) {
      throw new IllegalArgumentException("expected an object");
    }
    return switch (key.kind()) {
      case SCHEMA -> readVersion(key, (ObjectNode) json);
      case CONFIG ->
          new SchemaValue.Config(
              new SubjectConfig(
                  json.path("compatibilityLevel").asText(""), json.path("normalize").asBoolean()),
              json.hasNonNull(VALIDATES) ? json.get(VALIDATES).asBoolean() : null);
      case MODE -> new SchemaValue.Mode(mode(json.path("mode").asText()));
      case DELETE_SUBJECT -> new SchemaValue.DeletedVersions(json.path("version").asInt());
      case NOOP -> readHighestIds(json.path(HIGHEST_IDS));
    };
  }

  /** Other registries have more modes: in all but one nothing is written. */
  private static SchemaMode mode(String name) {
    return switch (name) {
      case "READWRITE", "FORWARD" -> SchemaMode.READWRITE;
      case "IMPORT" -> SchemaMode.IMPORT;
      default -> SchemaMode.READONLY;
    };
  }

  private static SchemaValue.HighestIds readHighestIds(JsonNode json) {
    Map<String, Integer> ids = new HashMap<>();
    json.properties().forEach(member -> ids.put(member.getKey(), member.getValue().asInt()));
    return new SchemaValue.HighestIds(ids);
  }

  private static SchemaVersion readVersion(SchemaKey key, ObjectNode json) {
    int id = json.path("id").asInt();
    if (id <= 0 || !json.path("schema").isTextual()) {
      throw new IllegalArgumentException("a schema needs an id and a text");
    }
    List<SchemaReference> references = new ArrayList<>();
    for (JsonNode reference : json.path("references")) {
      references.add(
          new SchemaReference(
              reference.path("name").asText(),
              reference.path("subject").asText(),
              reference.path("version").asInt()));
    }
    ObjectNode others = json.deepCopy().without(VERSION_MEMBERS);
    return new SchemaVersion(
        key.subject(),
        key.version(),
        id,
        new SchemaContent(
            json.path("schemaType").asText(SchemaContent.AVRO),
            json.path("schema").asText(),
            references,
            CanonicalJson.of(json.path("metadata")),
            CanonicalJson.of(json.path("ruleSet"))),
        json.path("deleted").asBoolean(),
        others.isEmpty() ? "" : others.toString());
  }
}
