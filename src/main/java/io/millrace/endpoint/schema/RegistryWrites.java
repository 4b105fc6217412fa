package io.millrace.endpoint.schema;

import io.millrace.model.StreamException;
import io.millrace.model.config.SchemaSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The changes of the registry. A schema is parsed and compared on this node, then the coordinator
 * gives it an id, or has it compared again if something has changed meanwhile. A change is answered
 * once it is committed and this node's image has it.
 *
 * <p>Threading: one event loop; schemas are parsed on workers.
 */
final class RegistryWrites {
  /** More writers at one time on one subject than there ever are. */
  private static final int MAX_ATTEMPTS = 50;

  private final SchemaServices services;
  private final RegistryReads reads;

  RegistryWrites(SchemaServices services, RegistryReads reads) {
    this.services = services;
    this.reads = reads;
  }

  /** What became of a comparison: the version that is there already, or the request to make. */
  private record Compared(Optional<SchemaVersion> known, SchemaRequest.Register request) {}

  /** Registers a schema; the reply has its id and version. */
  Future<SchemaReply> register(String subject, SchemaDraft draft, boolean normalize) {
    SubjectName name = SubjectName.of(subject).requireValid();
    Registration registration =
        new Registration(name.toString(), draft, normalize, deadlineNanos());
    return registration
        .attempt(reads.image())
        .recover(
            failure ->
                dependsOnImage(failure)
                    ? reads.newest().compose(registration::attempt)
                    : Future.failedFuture(failure));
  }

  /** The image may lack what the schema refers to, or have what is deleted. */
  private static boolean dependsOnImage(Throwable failure) {
    return failure instanceof SchemaException refused
        && (refused.error() == SchemaError.INVALID_SCHEMA
            || refused.error() == SchemaError.INCOMPATIBLE);
  }

  private long deadlineNanos() {
    return services.time().monotonicNanos()
        + TimeUnit.MILLISECONDS.toNanos(services.settings().get(ServerSettings.REQUEST_TIMEOUT_MS));
  }

  private final class Registration {
    private final String subject;
    private final SchemaDraft draft;
    private final boolean normalize;
    private final long deadlineNanos;
    private int attempts;

    Registration(String subject, SchemaDraft draft, boolean normalize, long deadlineNanos) {
      this.subject = subject;
      this.draft = draft;
      this.normalize = normalize;
      this.deadlineNanos = deadlineNanos;
    }

    Future<SchemaReply> attempt(SchemaImage image) {
      return services
          .vertx()
          .executeBlocking(() -> compare(image), false)
          .compose(
              compared ->
                  compared
                      .known()
                      .map(one -> SchemaReply.registered(one.id(), one.version()))
                      .map(Future::succeededFuture)
                      .orElseGet(() -> ask(compared.request(), deadlineNanos)))
          .recover(this::again);
    }

    private Future<SchemaReply> again(Throwable failure) {
      return failure instanceof SchemaException refused
              && refused.error() == SchemaError.CHANGED
              && ++attempts < MAX_ATTEMPTS
          ? reads.newest().compose(this::attempt)
          : Future.failedFuture(failure);
    }

    private Compared compare(SchemaImage image) {
      return SchemaComparison.run(
          services.parser(), image, subject, draft, normalize, parsed -> compare(image, parsed));
    }

    private Compared compare(SchemaImage image, SchemaComparison comparison) {
      List<SchemaVersion> live = image.liveVersions(subject);
      Optional<SchemaVersion> known = draft.id() > 0 ? Optional.empty() : comparison.match(live);
      if (known.isEmpty()) {
        draft.requireSize(services.settings().get(SchemaSettings.SCHEMA_MAX_BYTES));
      }
      if (known.isEmpty() && draft.id() == 0) {
        List<String> problems = comparison.problems(live);
        if (!problems.isEmpty()) {
          throw new SchemaException(
              SchemaError.INCOMPATIBLE,
              "Schema being registered is incompatible with an earlier schema for subject \"%s\": %s"
                  .formatted(subject, String.join("; ", problems)));
        }
      }
      return new Compared(
          known,
          new SchemaRequest.Register(
              subject,
              comparison.content(),
              draft.id(),
              draft.version(),
              image.basis(subject, comparison.content().references())));
    }
  }

  /** Sets {@code validateNewSchemas}. */
  Future<SchemaReply> setValidation(String subject, boolean validates) {
    return ask(new SchemaRequest.SetValidation(subject, validates));
  }

  /** Makes another change; fails if it is refused. */
  Future<SchemaReply> ask(SchemaRequest request) {
    return ask(request, deadlineNanos());
  }

  private Future<SchemaReply> ask(SchemaRequest request, long deadlineNanos) {
    requireOwnTopic();
    return services
        .coordinator()
        .ask(request, deadlineNanos)
        .recover(failure -> Future.failedFuture(refusal(failure)))
        .compose(
            reply ->
                reply.error() == SchemaError.NONE
                    ? reads.newest().map(reply).otherwise(reply)
                    : Future.failedFuture(new SchemaException(reply.error(), reply.reason())));
  }

  private void requireOwnTopic() {
    services
        .coordinator()
        .topic()
        .filter(topic -> !topic.settings().get(TopicSettings.SCHEMA_REGISTRY))
        .ifPresent(
            topic -> {
              throw new SchemaException(
                  SchemaError.NOT_PERMITTED,
                  topic
                      .readOnlyMirror()
                      .map(mirror -> mirror.refusal(topic.name()))
                      .orElse(
                          "another schema registry writes to topic _schemas; stop it, then run 'millrace"
                              + " schema adopt'"));
            });
  }

  private static Throwable refusal(Throwable failure) {
    if (!(failure instanceof StreamException known)) {
      return failure;
    }
    SchemaError error =
        switch (known.code()) {
          case REQUEST_TIMED_OUT -> SchemaError.TIMED_OUT;
          case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR ->
              SchemaError.NO_LEADER;
          default -> SchemaError.LOG_FAILED;
        };
    return new SchemaException(error, known.code() + ": " + known.getMessage());
  }
}
