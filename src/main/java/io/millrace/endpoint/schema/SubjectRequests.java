package io.millrace.endpoint.schema;

import static io.millrace.model.access.Operation.DELETE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * The requests about subjects and their versions.
 *
 * <p>Threading: one event loop; schemas are parsed on workers.
 */
final class SubjectRequests {
  private final SchemaServices services;
  private final RegistryReads reads;
  private final RegistryWrites writes;
  private final int maxCharacters;

  SubjectRequests(
      SchemaServices services, RegistryReads reads, RegistryWrites writes, int maxCharacters) {
    this.services = services;
    this.reads = reads;
    this.writes = writes;
    this.maxCharacters = maxCharacters;
  }

  Future<JsonNode> list(RegistryCall call) {
    return reads.list(
        image ->
            SchemaView.texts(
                call.page(
                    call.subjects(image).stream()
                        .filter(versions -> isListed(call, versions))
                        .map(versions -> versions.get(0).subject())
                        .toList())));
  }

  /** A subject is deleted once all its versions are. */
  private static boolean isListed(RegistryCall call, List<SchemaVersion> versions) {
    boolean deletedOnly = call.flag("deletedOnly");
    return versions.stream().allMatch(SchemaVersion::deleted)
        ? deletedOnly || call.flag("deleted")
        : !deletedOnly;
  }

  /** Those versions that the query asks for; without a word about deleted ones the others. */
  private static List<SchemaVersion> selected(RegistryCall call, List<SchemaVersion> versions) {
    boolean deletedOnly = call.flag("deletedOnly");
    boolean deleted = deletedOnly || call.flag("deleted");
    return versions.stream().filter(version -> version.deleted() ? deleted : !deletedOnly).toList();
  }

  Future<JsonNode> versions(RegistryCall call) {
    boolean deleted = call.flag("deleted") || call.flag("deletedOnly");
    return reads.find(
        image ->
            SchemaView.numbers(
                call.page(
                    selected(call, call.versions(image, deleted)).stream()
                        .map(SchemaVersion::version)
                        .toList())));
  }

  Future<JsonNode> version(RegistryCall call) {
    return reads.find(image -> reads.view(call).version(call.version(image, call.flag("deleted"))));
  }

  /** Who has looked up which version. */
  Future<JsonNode> lookups(RegistryCall call) {
    return reads.find(image -> services.lookups().of(call.versions(image, true)));
  }

  Future<JsonNode> referencedBy(RegistryCall call) {
    boolean deleted = call.flag("deleted");
    return reads.find(
        image ->
            SchemaView.numbers(
                call.page(
                    image.referencesTo(call.version(image, true)).stream()
                        .filter(version -> deleted || !version.deleted())
                        .filter(version -> call.maySee(version.subject()))
                        .map(SchemaVersion::id)
                        .distinct()
                        .sorted()
                        .toList())));
  }

  /** The newest version whose metadata have the properties in the query. */
  Future<JsonNode> withMetadata(RegistryCall call) {
    List<String> keys = call.texts("key");
    List<String> values = call.texts("value");
    return reads.find(
        image -> {
          List<SchemaVersion> versions = call.versions(image, call.flag("deleted"));
          for (int i = versions.size() - 1; i >= 0; i--) {
            ObjectNode json = reads.view(call).version(versions.get(i));
            JsonNode properties = json.path("metadata").path("properties");
            boolean matches = properties.isObject();
            for (int k = 0; matches && k < Math.min(keys.size(), values.size()); k++) {
              matches = properties.path(keys.get(k)).asText("").equals(values.get(k));
            }
            if (matches) {
              return json;
            }
          }
          throw new SchemaException(SchemaError.SCHEMA_NOT_FOUND, "Schema not found");
        });
  }

  Future<JsonNode> register(RegistryCall call) {
    String subject = call.subjectToRegister();
    SchemaDraft draft = SchemaDraft.of(call, maxCharacters);
    call.requireVisibleReferences(draft);
    // Python's client keeps the answer for its deserializers, which read only descriptors.
    String format =
        call.format().isEmpty() && draft.isCompiled() ? SchemaView.SERIALIZED : call.format();
    return writes
        .register(subject, draft, call.flag("normalize"))
        .map(
            reply -> {
              ObjectNode id = RegistryCall.MAPPER.createObjectNode().put("id", reply.id());
              return call.acceptsUnknownMembers()
                  ? reads.image().versions(subject).stream()
                      .filter(version -> version.version() == reply.versions().get(0))
                      .findFirst()
                      .map(reads.view(call, format)::version)
                      .orElse(id)
                  : id;
            });
  }

  /** Finds the version that has a schema. */
  Future<JsonNode> lookUp(RegistryCall call) {
    SchemaDraft draft = SchemaDraft.of(call, maxCharacters);
    return reads.findLater(
        image -> {
          List<SchemaVersion> versions = call.versions(image, call.flag("deleted"));
          return compare(call, image, draft, comparison -> comparison.lookUp(versions))
              .map(
                  match ->
                      match
                          .map(reads.view(call)::version)
                          .orElseThrow(
                              () ->
                                  new SchemaException(
                                      SchemaError.SCHEMA_NOT_FOUND, "Schema not found")));
        });
  }

  /** Parses a schema on a worker, and compares it there. */
  private <T> Future<T> compare(
      RegistryCall call,
      SchemaImage image,
      SchemaDraft draft,
      Function<SchemaComparison, T> comparing) {
    call.requireVisibleReferences(draft);
    String subject = call.visibleSubject();
    boolean normalize = call.flag("normalize");
    return services
        .vertx()
        .executeBlocking(
            () ->
                SchemaComparison.run(
                    services.parser(), image, subject, draft, normalize, comparing),
            false);
  }

  /**
   * Says whether a schema may follow the versions of a subject.
   *
   * @param one whether it is compared only with the version that the path names
   */
  Future<JsonNode> check(RegistryCall call, boolean one) {
    SchemaDraft draft = SchemaDraft.of(call, maxCharacters);
    boolean warns = call.flag("warnings");
    return reads
        .newest()
        .compose(
            image -> {
              List<SchemaVersion> versions = compared(call, image, one);
              return compare(
                  call,
                  image,
                  draft,
                  comparison ->
                      new Verdict(
                          comparison.problems(versions),
                          warns ? comparison.warnings(versions) : List.of()));
            })
        .recover(
            failure -> invalid(call, failure).map(problems -> new Verdict(problems, List.of())))
        .map(
            verdict -> {
              List<String> problems = verdict.problems();
              ObjectNode json =
                  RegistryCall.MAPPER.createObjectNode().put("is_compatible", problems.isEmpty());
              if (call.flag("verbose")) {
                json.set("messages", SchemaView.texts(problems));
              }
              if (warns) {
                json.set("warnings", SchemaView.texts(verdict.warnings()));
              }
              return json;
            });
  }

  private record Verdict(List<String> problems, List<String> warnings) {}

  /** Clients that want messages are told so why a schema is invalid, not by an error. */
  private static Future<List<String>> invalid(RegistryCall call, Throwable failure) {
    return call.flag("verbose")
            && failure instanceof SchemaException refused
            && refused.error() == SchemaError.INVALID_SCHEMA
        ? Future.succeededFuture(List.of(String.valueOf(failure.getMessage())))
        : Future.failedFuture(failure);
  }

  /** A new subject has no latest version, so every schema may follow it. */
  private static List<SchemaVersion> compared(RegistryCall call, SchemaImage image, boolean one) {
    boolean isNew = image.liveVersions(call.subject()).isEmpty() || !call.maySee(call.subject());
    if (isNew && one && !call.isLatest()) {
      throw call.versionNotFound();
    } else if (isNew) {
      return List.of();
    }
    return one ? List.of(call.version(image, false)) : call.versions(image, false);
  }

  Future<JsonNode> delete(RegistryCall call) {
    String subject = call.subjectFor(DELETE);
    return writes
        .ask(new SchemaRequest.Delete(subject, 0, call.flag("permanent")))
        .map(reply -> SchemaView.numbers(reply.versions()));
  }

  Future<JsonNode> deleteVersion(RegistryCall call) {
    String subject = call.subjectFor(DELETE);
    return reads
        .newest()
        .compose(
            image ->
                writes.ask(
                    new SchemaRequest.Delete(
                        subject, call.version(image, true).version(), call.flag("permanent"))))
        .map(reply -> IntNode.valueOf(reply.versions().get(0)));
  }
}
