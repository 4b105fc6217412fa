package io.millrace.endpoint.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaGuid;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.SchemaFormat;
import java.util.Collection;
import java.util.function.BiFunction;

/** The JSON form of schemas in the answer to one request. */
final class SchemaView {
  static final String RESOLVED = "resolved";
  static final String SERIALIZED = "serialized";

  private final RegistryCall call;
  private final String format;
  private final BiFunction<String, SchemaContent, String> serializer;
  private final boolean all;

  /**
   * Creates the view.
   *
   * @param format of the texts; empty for the stored one
   * @param serializer gives the text in that format, on a worker; it gets the context in which the
   *     schema refers to others
   */
  SchemaView(
      RegistryCall call, String format, BiFunction<String, SchemaContent, String> serializer) {
    this.call = call;
    this.format = format;
    this.serializer = serializer;
    // Old clients fail at members that they do not know.
    this.all = call.acceptsUnknownMembers();
  }

  ObjectNode version(SchemaVersion version) {
    ObjectNode json =
        RegistryCall.MAPPER
            .createObjectNode()
            .put("subject", version.subject())
            .put("version", version.version())
            .put("id", version.id());
    addContent(json, SubjectName.of(version.subject()).context(), version.content());
    if (all && version.deleted()) {
      json.put("deleted", true);
    }
    return json;
  }

  /**
   * A schema without a subject.
   *
   * @param context in which it refers to others
   */
  ObjectNode schema(String context, SchemaContent content) {
    return addContent(RegistryCall.MAPPER.createObjectNode(), context, content);
  }

  private ObjectNode addContent(ObjectNode json, String context, SchemaContent content) {
    if (all) {
      json.put("guid", SchemaGuid.of(content).toString());
    }
    if (all || !content.type().equals(SchemaContent.AVRO)) {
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
    addJson(json, "metadata", content.metadata());
    addJson(json, "ruleSet", content.ruleSet());
    if (hasOtherFormat(content)) {
      call.beforeAnswer(() -> json.put("schema", serializer.apply(context, content)));
    }
    return json.put("schema", content.text());
  }

  /** Protobuf as base64 of its descriptor, or Avro with its references written out. */
  private boolean hasOtherFormat(SchemaContent content) {
    return format.equals(RESOLVED)
        ? content.type().equals(SchemaContent.AVRO) && !content.references().isEmpty()
        : format.equals(SERIALIZED) && content.type().equals(SchemaFormat.PROTOBUF.name());
  }

  private static void addJson(ObjectNode json, String name, String value) {
    if (!value.isEmpty()) {
      try {
        json.set(name, RegistryCall.MAPPER.readTree(value));
      } catch (JsonProcessingException e) {
        throw new IllegalStateException("it was stored as JSON", e);
      }
    }
  }

  static ArrayNode texts(Collection<String> values) {
    ArrayNode json = RegistryCall.MAPPER.createArrayNode();
    values.forEach(json::add);
    return json;
  }

  static ArrayNode numbers(Collection<Integer> values) {
    ArrayNode json = RegistryCall.MAPPER.createArrayNode();
    values.forEach(json::add);
    return json;
  }
}
