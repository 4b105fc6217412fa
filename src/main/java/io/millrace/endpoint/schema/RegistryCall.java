package io.millrace.endpoint.schema;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TOPIC;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One request to the registry: what it names, and what its client may see. A subject belongs to a
 * topic, and what the client may do with that topic it may do with the subject.
 *
 * <p>Threading: its event loop.
 */
final class RegistryCall {
  /** The key in the data of a request's context for the context in the path. */
  static final String CONTEXT = "schemaContext";

  static final JsonMapper MAPPER = new JsonMapper();

  /** The reader of bodies, whose schema is one token: each further one becomes an object. */
  private static final JsonMapper BODY_READER =
      new JsonMapper(
          JsonFactory.builder()
              .streamReadConstraints(StreamReadConstraints.builder().maxTokenCount(50_000).build())
              .build());

  private static final int LATEST = -1;

  private final RegistryRequest request;
  private final ClientAccess access;
  private final List<Runnable> workBeforeAnswer = new ArrayList<>();

  RegistryCall(RegistryRequest request, ClientAccess access) {
    this.request = request;
    this.access = access;
  }

  private static String topicOf(String subject) {
    return SubjectName.of(subject).topic();
  }

  boolean maySee(String subject) {
    return access.allows(DESCRIBE, TOPIC, topicOf(subject));
  }

  /** Whether the client may see a subject that has this schema. */
  boolean maySeeAny(SchemaImage image, String schemaContext, int id) {
    return image.versions(schemaContext, id).anyMatch(version -> maySee(version.subject()));
  }

  /**
   * Returns the subject that the path names, if the client may do this with it.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED
   */
  String subjectFor(Operation operation) {
    String subject = subject();
    access.require(operation, TOPIC, topicOf(subject));
    return subject;
  }

  /**
   * The subject that the path names, if the client may add a schema to it. A schema binds all
   * writers of the topic, so a ticket to write records is not enough.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED
   */
  String subjectToRegister() {
    if (!access.identity().mayDo(Operation.ALL)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "a ticket registers schemas only if it allows 'all' and does not limit records; register the schema as a user");
    }
    return subjectFor(Operation.WRITE);
  }

  /**
   * Returns what the path names, if the client may change its settings. Those of a context or the
   * whole registry count for subjects of all topics, so they need the right on the cluster.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED
   */
  String subjectToConfigure() {
    if (!SubjectName.of(subject()).name().isEmpty()) {
      return subjectFor(Operation.ALTER_CONFIGS);
    }
    access.require(Operation.ALTER_CONFIGS);
    return subject();
  }

  /**
   * The subject that the path names, or its context if the client may not see it. That has the
   * settings of a subject that does not exist, and no versions.
   */
  String visibleSubject() {
    String subject = subject();
    SubjectName name = SubjectName.of(subject);
    return name.name().isEmpty() || maySee(subject)
        ? subject
        : new SubjectName(name.context(), "").toString();
  }

  /**
   * Refuses references to subjects that the client may not see, like those to missing ones.
   *
   * @throws SchemaException INVALID_SCHEMA
   */
  void requireVisibleReferences(SchemaDraft draft) {
    String schemaContext = SubjectName.of(subject()).context();
    for (SchemaReference reference : draft.content().references()) {
      if (!maySee(SubjectName.in(schemaContext, reference.subject()).toString())) {
        throw new SchemaException(SchemaError.INVALID_SCHEMA, reference.whyMissing());
      }
    }
  }

  /** The subject that the path names; empty if it names none. */
  String subject() {
    String name = request.path().get("subject");
    return SubjectName.in(schemaContext(), name == null ? "" : name).toString();
  }

  /** The context that the path or the subject in the query names, or else the default one. */
  String schemaContext() {
    String fromPath = request.pathContext();
    String start = fromPath == null ? SubjectName.DEFAULT_CONTEXT : fromPath;
    return SubjectName.in(start, text("subject", "")).context();
  }

  /** The subject in the query if neither it nor the path names a context; else empty. */
  String unqualifiedSubject() {
    String subject = text("subject", "");
    return request.pathContext() == null && SubjectName.of(subject).name().equals(subject)
        ? subject
        : "";
  }

  /** Those subjects that match the prefix in the query and that the client may see. */
  List<List<SchemaVersion>> subjects(SchemaImage image) {
    String prefix = text("subjectPrefix", request.pathContext() == null ? ":*:" : "");
    boolean inAll = prefix.startsWith(":*:");
    SubjectName wanted =
        inAll ? new SubjectName("", prefix.substring(3)) : SubjectName.in(schemaContext(), prefix);
    Collection<List<SchemaVersion>> visible =
        access.filter(
            DESCRIBE, TOPIC, image.subjects(), versions -> topicOf(versions.get(0).subject()));
    return visible.stream()
        .filter(
            versions -> {
              SubjectName name = SubjectName.of(versions.get(0).subject());
              return name.name().startsWith(wanted.name())
                  && (inAll || name.context().equals(wanted.context()));
            })
        .toList();
  }

  /**
   * The version that the path names. The latest is never a deleted one.
   *
   * @param deleted whether a version that is named by its number may be deleted
   * @throws SchemaException SUBJECT_NOT_FOUND, VERSION_NOT_FOUND, INVALID_VERSION
   */
  SchemaVersion version(SchemaImage image, boolean deleted) {
    int number = versionNumber();
    SchemaVersion found = null;
    for (SchemaVersion version : versions(image, deleted)) {
      boolean isWanted = number == LATEST ? !version.deleted() : version.version() == number;
      found = isWanted ? version : found;
    }
    if (found == null) {
      throw versionNotFound();
    }
    return found;
  }

  /** The error if there is no version as the path names it. */
  SchemaException versionNotFound() {
    return new SchemaException(
        SchemaError.VERSION_NOT_FOUND, "Version " + versionNumber() + " not found.");
  }

  /**
   * The versions of the subject that the path names, at least one.
   *
   * @throws SchemaException SUBJECT_NOT_FOUND, also if the client may not see it
   */
  List<SchemaVersion> versions(SchemaImage image, boolean deleted) {
    String subject = subject();
    List<SchemaVersion> versions =
        !maySee(subject)
            ? List.of()
            : deleted ? image.versions(subject) : image.liveVersions(subject);
    if (versions.isEmpty()) {
      throw new SchemaException(
          SchemaError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
    }
    return versions;
  }

  /** Whether the path names the latest version, not a number. */
  boolean isLatest() {
    return versionNumber() == LATEST;
  }

  private int versionNumber() {
    String version = path("version");
    if (version.equals("latest") || version.equals("-1")) {
      return LATEST;
    }
    try {
      int number = Integer.parseInt(version);
      if (number > 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Refused below.
    }
    throw new SchemaException(
        SchemaError.INVALID_VERSION,
        "The specified version '%s' is not a valid version id. Allowed values are between [1,"
                .formatted(version)
            + " 2^31-1] and the string \"latest\"");
  }

  /** The schema id in the path; 0 if it is no number. */
  int id() {
    try {
      return Integer.parseInt(path("id"));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  String path(String name) {
    return Objects.requireNonNull(request.path().get(name));
  }

  boolean flag(String name) {
    return Boolean.parseBoolean(text(name, "false"));
  }

  List<String> texts(String name) {
    return request.query().apply(name);
  }

  /** A parameter of the query. */
  String text(String name, String otherwise) {
    List<String> values = request.query().apply(name);
    return values.isEmpty() ? otherwise : values.get(0);
  }

  /** The part of a list that the query asks for. */
  <T> List<T> page(List<T> all) {
    int offset = Math.min(number("offset", 0), all.size());
    int limit = number("limit", all.size());
    return all.subList(offset, (int) Math.min(all.size(), (long) offset + limit));
  }

  /** A negative number means none. */
  private int number(String name, int otherwise) {
    try {
      int number = Integer.parseInt(text(name, Integer.toString(otherwise)));
      return number < 0 ? otherwise : number;
    } catch (NumberFormatException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " is not a number: " + text(name, ""), e);
    }
  }

  /** The body, which must be a JSON object. */
  JsonNode body() {
    try {
      JsonNode body = BODY_READER.readTree(request.body().get());
      if (body.isObject()) {
        return body;
      }
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the body is not a JSON object");
    } catch (JsonProcessingException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the body is not JSON: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the body is not JSON", e);
    }
  }

  /** The form in which the text of a schema is wanted; empty for the stored one. */
  String format() {
    return text("format", "");
  }

  /** Has something done before the answer is sent that takes too long for an event loop. */
  void beforeAnswer(Runnable work) {
    workBeforeAnswer.add(work);
  }

  /** The answer, once a worker has done what is left to do for it. */
  Future<JsonNode> completed(JsonNode answer) {
    return workBeforeAnswer.isEmpty()
        ? Future.succeededFuture(answer)
        : request
            .vertx()
            .executeBlocking(
                () -> {
                  workBeforeAnswer.forEach(Runnable::run);
                  return answer;
                },
                false);
  }

  /** Whether the client ignores members that it does not know; old ones fail. */
  boolean acceptsUnknownMembers() {
    return Boolean.parseBoolean(header("Confluent-Accept-Unknown-Properties"));
  }

  /** Whether this is Confluent's client for JavaScript, which skips maps in message indexes. */
  boolean isFromJavaScript() {
    return String.valueOf(header("Confluent-Client-Version")).startsWith("javascript/");
  }

  /** The client's address, numeric, as groups name that of their members. */
  String clientHost() {
    return request.clientHost();
  }

  private @Nullable String header(String name) {
    return request.headers().apply(name);
  }
}
