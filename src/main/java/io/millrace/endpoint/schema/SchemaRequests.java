package io.millrace.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.config.SchemaSettings;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.ContextId;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.SchemaFormat;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The requests about schemas by their ids, and about contexts.
 *
 * <p>Threading: one event loop.
 */
final class SchemaRequests {
  private final SchemaServices services;
  private final RegistryReads reads;

  SchemaRequests(SchemaServices services, RegistryReads reads) {
    this.services = services;
    this.reads = reads;
  }

  Future<JsonNode> list(RegistryCall call) {
    boolean deleted = call.flag("deleted");
    boolean latestOnly = call.flag("latestOnly");
    SchemaView view = reads.view(call);
    return reads.list(
        image -> {
          List<SchemaVersion> all =
              call.subjects(image).stream()
                  .map(
                      versions ->
                          versions.stream().filter(one -> deleted || !one.deleted()).toList())
                  .flatMap(
                      versions ->
                          versions.stream().skip(latestOnly ? Math.max(0, versions.size() - 1) : 0))
                  .toList();
          ArrayNode json = RegistryCall.MAPPER.createArrayNode();
          List<SchemaVersion> page = call.page(all);
          requireRoom(page);
          page.forEach(version -> json.add(view.version(version)));
          return json;
        });
  }

  /** Versions share their texts in memory, but not in an answer. */
  private void requireRoom(List<SchemaVersion> page) {
    long sizeBytes = page.stream().mapToLong(version -> version.content().length()).sum();
    long maxBytes = 2L * services.parser().maxValueBytes();
    if (page.size() > 1 && sizeBytes > maxBytes) {
      throw new SchemaException(
          SchemaError.TOO_LARGE,
          String.format(
              "the %s schemas have %s characters, and %s allows %s in one answer; ask for fewer with"
                  + " limit and offset",
              page.size(), sizeBytes, SchemaSettings.SCHEMA_MEMORY_BYTES, maxBytes));
    }
  }

  Future<JsonNode> types(RegistryCall call) {
    return Future.succeededFuture(SchemaView.texts(SchemaFormat.NAMES));
  }

  Future<JsonNode> schema(RegistryCall call) {
    return findById(
        call,
        (image, context) -> {
          ObjectNode json = reads.view(call).schema(context, content(call, image, context));
          if (!context.equals(call.schemaContext())) {
            // The client would look for them in the context that it has asked in.
            for (JsonNode reference : json.path("references")) {
              String subject = reference.get("subject").asText();
              ((ObjectNode) reference).put("subject", SubjectName.in(context, subject).toString());
            }
          }
          services
              .lookups()
              .add(
                  call.clientHost(),
                  new ContextId(context, call.id()),
                  services.time().wallClockMs());
          return call.flag("fetchMaxId") ? json.put("maxId", image.highestId(context)) : json;
        });
  }

  /**
   * Looks up the id in the path, in the context where the subject in the query has it. The id alone
   * counts only if no subject of that name has it, not even in what was committed just now.
   */
  private Future<JsonNode> findById(
      RegistryCall call, BiFunction<SchemaImage, String, JsonNode> lookup) {
    String subject = call.unqualifiedSubject();
    if (subject.isEmpty() || !call.maySee(subject)) {
      return reads.find(image -> lookup.apply(image, call.schemaContext()));
    }
    Function<SchemaImage, JsonNode> inContext =
        image ->
            lookup.apply(image, image.contextOf(subject, call.id()).orElse(call.schemaContext()));
    return reads.image().contextOf(subject, call.id()).isPresent()
        ? reads.find(inContext)
        : reads.list(image -> image).compose(caughtUp -> reads.find(inContext));
  }

  private static SchemaContent content(RegistryCall call, SchemaImage image, String context) {
    SchemaContent content = image.schema(context, call.id()).orElse(null);
    if (content == null || !call.maySeeAny(image, context, call.id())) {
      throw notFound(call.path("id"));
    }
    return content;
  }

  private static SchemaException notFound(String id) {
    return new SchemaException(SchemaError.SCHEMA_NOT_FOUND, "Schema " + id + " not found");
  }

  Future<JsonNode> subjects(RegistryCall call) {
    return findById(
        call,
        (image, context) ->
            SchemaView.texts(
                call.page(
                    users(call, image, context).stream()
                        .map(SchemaVersion::subject)
                        .distinct()
                        .toList())));
  }

  Future<JsonNode> versions(RegistryCall call) {
    return findById(
        call,
        (image, context) -> {
          ArrayNode json = RegistryCall.MAPPER.createArrayNode();
          for (SchemaVersion version : call.page(users(call, image, context))) {
            json.addObject().put("subject", version.subject()).put("version", version.version());
          }
          return json;
        });
  }

  /** The versions that have the id in the path. */
  private static List<SchemaVersion> users(RegistryCall call, SchemaImage image, String context) {
    List<SchemaVersion> users =
        image
            .versions(context, call.id())
            .filter(version -> call.maySee(version.subject()))
            .toList();
    if (users.isEmpty()) {
      throw notFound(call.path("id"));
    }
    boolean deleted = call.flag("deleted");
    return users.stream().filter(version -> deleted || !version.deleted()).toList();
  }

  Future<JsonNode> schemaByGuid(RegistryCall call) {
    return reads.find(
        image -> {
          ContextId first =
              ids(call, image).stream().findFirst().orElseThrow(() -> notFound(call.path("guid")));
          return reads
              .view(call)
              .schema(first.context(), image.schema(first.context(), first.id()).orElseThrow());
        });
  }

  Future<JsonNode> idsByGuid(RegistryCall call) {
    return reads.list(
        image -> {
          ArrayNode json = RegistryCall.MAPPER.createArrayNode();
          for (ContextId id : ids(call, image)) {
            json.addObject().put("context", id.context()).put("id", id.id());
          }
          return json;
        });
  }

  private static List<ContextId> ids(RegistryCall call, SchemaImage image) {
    UUID guid;
    try {
      guid = UUID.fromString(call.path("guid"));
    } catch (IllegalArgumentException e) {
      return List.of(); // Not a GUID, so no schema has it.
    }
    return image.find(guid, SchemaFormat.NAMES).stream()
        .filter(id -> call.maySeeAny(image, id.context(), id.id()))
        .toList();
  }

  Future<JsonNode> contexts(RegistryCall call) {
    return reads.list(
        image -> {
          Collection<String> contexts = new TreeSet<>(List.of(SubjectName.DEFAULT_CONTEXT));
          for (List<SchemaVersion> versions : call.subjects(image)) {
            contexts.add(SubjectName.of(versions.get(0).subject()).context());
          }
          String prefix = call.text("contextPrefix", "");
          return SchemaView.texts(
              call.page(contexts.stream().filter(name -> name.startsWith(prefix)).toList()));
        });
  }

  /** The cluster that the registry belongs to, in the form of Confluent's tools. */
  Future<JsonNode> clusterId(RegistryCall call) {
    String id = services.coordinator().cluster().clusterId();
    ObjectNode json = RegistryCall.MAPPER.createObjectNode();
    ObjectNode scope = json.putObject("scope");
    scope.putArray("path");
    scope
        .putObject("clusters")
        .put("kafka-cluster", id)
        .put("schema-registry-cluster", "schema-registry");
    return Future.succeededFuture(json.put("id", id));
  }

  Future<JsonNode> nothing(RegistryCall call) {
    return Future.succeededFuture(RegistryCall.MAPPER.createObjectNode());
  }
}
