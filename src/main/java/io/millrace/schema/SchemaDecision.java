package io.millrace.schema;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaKey.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The decision of the coordinator on one request: the records to write, and the reply.
 *
 * <p>Threading: one thread, one request.
 */
final class SchemaDecision {
  private static final int MAX_VERSIONS = 1_000;

  private final SchemaImage image;
  private final List<SchemaRecord> records = new ArrayList<>();

  SchemaDecision(SchemaImage image) {
    this.image = image;
  }

  /** To be written as one batch; empty if the request changes nothing. */
  List<SchemaRecord> records() {
    return records;
  }

  SchemaReply decide(SchemaRequest request) {
    try {
      switch (request) {
        case SchemaRequest.Register register -> {
          return register(register);
        }
        case SchemaRequest.Delete delete -> {
          return SchemaReply.deleted(delete.permanent() ? remove(delete) : delete(delete));
        }
        case SchemaRequest.SetConfig set -> {
          requireWritable(set.subject());
          SchemaValue value =
              set.config() == null
                  ? null
                  : new SchemaValue.Config(set.config(), config(set).validates());
          put(SchemaKey.of(Kind.CONFIG, set.subject()), value);
        }
        case SchemaRequest.SetValidation set -> {
          requireWritable(set.subject());
          put(
              SchemaKey.of(Kind.CONFIG, set.subject()),
              new SchemaValue.Config(config(set).config(), set.validates()));
        }
        case SchemaRequest.SetMode set -> setMode(set);
      }
      return SchemaReply.DONE;
    } catch (SchemaException e) {
      records.clear();
      return SchemaReply.refused(e.error(), Objects.requireNonNull(e.getMessage()));
    }
  }

  private SchemaValue.Config config(SchemaRequest request) {
    return image.config(request.subject()).orElse(SchemaValue.Config.UNSET);
  }

  private SchemaReply register(SchemaRequest.Register request) {
    String subject = request.subject();
    SchemaContent content = request.content();
    for (SchemaVersion known : image.liveVersions(subject)) {
      if (known.content().equals(content)
          && (request.id() == 0 || request.id() == known.id())
          && (request.version() <= 0 || request.version() == known.version())) {
        return SchemaReply.registered(known.id(), known.version());
      }
    }
    boolean imports = request.id() > 0;
    requireMode(subject, imports);
    if (!imports && !image.basis(subject, content.references()).equals(request.basis())) {
      throw new SchemaException(
          SchemaError.CHANGED, "subject '" + subject + "' has changed meanwhile; retry");
    }
    String context = SubjectName.of(subject).context();
    int version = version(request, imports);
    int id = image.idOf(context, content);
    if (imports) {
      requireFreeId(context, request.id(), content);
      id = request.id();
    } else if (id == 0) {
      id = Math.addExact(image.highestId(context), 1);
    }
    put(
        new SchemaKey(Kind.SCHEMA, subject, version),
        new SchemaVersion(subject, version, id, content));
    return SchemaReply.registered(id, version);
  }

  private void requireMode(String subject, boolean imports) {
    SchemaMode mode = image.effectiveMode(subject);
    if (mode == SchemaMode.READONLY) {
      throw new SchemaException(
          SchemaError.NOT_PERMITTED, "Subject '" + subject + "' is in mode READONLY");
    } else if (imports != (mode == SchemaMode.IMPORT)) {
      throw new SchemaException(
          SchemaError.NOT_PERMITTED,
          imports
              ? "Subject '%s' is in mode %s; only in mode IMPORT may a request name the id"
                  .formatted(subject, mode)
              : "Subject '%s' is in mode IMPORT, where a request must name the id"
                  .formatted(subject));
    }
  }

  private int version(SchemaRequest.Register request, boolean imports) {
    List<SchemaVersion> versions = image.versions(request.subject());
    if (versions.size() >= MAX_VERSIONS) {
      throw new SchemaException(
          SchemaError.INVALID_SCHEMA,
          "Subject '%s' has %s versions, which is the limit; delete old ones permanently"
              .formatted(request.subject(), versions.size()));
    }
    int next = versions.isEmpty() ? 1 : versions.get(versions.size() - 1).version() + 1;
    int wanted = request.version() <= 0 ? next : request.version();
    if (imports
        ? versions.stream().anyMatch(known -> known.version() == wanted && !known.deleted())
        : wanted != next) {
      throw new SchemaException(
          imports ? SchemaError.NOT_PERMITTED : SchemaError.INVALID_SCHEMA,
          "Subject '%s' cannot get version %s; the next one is %s"
              .formatted(request.subject(), wanted, next));
    }
    return wanted;
  }

  private void requireFreeId(String context, int id, SchemaContent content) {
    if (image.schema(context, id).filter(known -> !known.equals(content)).isPresent()) {
      throw new SchemaException(
          SchemaError.ID_TAKEN, "Id " + id + " belongs to another schema already");
    }
  }

  /** Marks versions as deleted; with the last one go the settings of the subject. */
  private List<Integer> delete(SchemaRequest.Delete request) {
    String subject = request.subject();
    List<SchemaVersion> live = image.liveVersions(subject);
    List<SchemaVersion> deleted = requested(request);
    if (deleted.stream().allMatch(SchemaVersion::deleted)) {
      throw request.version() == 0
          ? new SchemaException(
              SchemaError.SUBJECT_DELETED,
              "Subject '%s' was soft deleted. Set permanent=true to delete permanently"
                  .formatted(subject))
          : new SchemaException(
              SchemaError.VERSION_DELETED,
              "Subject '%s' Version %s was soft deleted. Set permanent=true to delete permanently"
                  .formatted(subject, request.version()));
    }
    List<SchemaVersion> now = deleted.stream().filter(version -> !version.deleted()).toList();
    now.forEach(version -> requireUnreferenced(version, request));
    if (request.version() == 0) {
      int last = now.get(now.size() - 1).version();
      put(SchemaKey.of(Kind.DELETE_SUBJECT, subject), new SchemaValue.DeletedVersions(last));
    } else {
      put(new SchemaKey(Kind.SCHEMA, subject, request.version()), now.get(0).toDeleted());
    }
    if (now.size() == live.size()) {
      if (image.config(subject).isPresent()) {
        put(SchemaKey.of(Kind.CONFIG, subject), null);
      }
      if (image.mode(subject).isPresent()) {
        put(SchemaKey.of(Kind.MODE, subject), null);
      }
    }
    return now.stream().map(SchemaVersion::version).toList();
  }

  /** Removes versions for good that are marked as deleted. */
  private List<Integer> remove(SchemaRequest.Delete request) {
    String subject = request.subject();
    List<SchemaVersion> removed = requested(request);
    if (removed.stream().anyMatch(version -> !version.deleted())) {
      throw request.version() == 0
          ? new SchemaException(
              SchemaError.SUBJECT_NOT_DELETED,
              "Subject '%s' was not deleted first before being permanently deleted"
                  .formatted(subject))
          : new SchemaException(
              SchemaError.VERSION_NOT_DELETED,
              "Subject '%s' Version %s was not deleted first before being permanently deleted"
                  .formatted(subject, request.version()));
    }
    removed.forEach(version -> requireUnreferenced(version, request));
    // First, so that no id is given again after compaction has removed the versions.
    put(SchemaKey.NOOP, image.highestIds());
    for (SchemaVersion version : removed) {
      put(new SchemaKey(Kind.SCHEMA, subject, version.version()), null);
    }
    if (removed.size() == image.versions(subject).size()) {
      put(SchemaKey.of(Kind.DELETE_SUBJECT, subject), null);
    }
    return removed.stream().map(SchemaVersion::version).toList();
  }

  private List<SchemaVersion> requested(SchemaRequest.Delete request) {
    requireWritable(request.subject());
    List<SchemaVersion> all = image.versions(request.subject());
    if (all.isEmpty()) {
      throw new SchemaException(
          SchemaError.SUBJECT_NOT_FOUND, "Subject '" + request.subject() + "' not found.");
    }
    List<SchemaVersion> named =
        all.stream()
            .filter(one -> request.version() == 0 || one.version() == request.version())
            .toList();
    if (named.isEmpty()) {
      throw new SchemaException(
          SchemaError.VERSION_NOT_FOUND, "Version " + request.version() + " not found.");
    }
    return named;
  }

  private void requireWritable(String subject) {
    if (image.effectiveMode(subject) == SchemaMode.READONLY) {
      throw new SchemaException(
          SchemaError.NOT_PERMITTED,
          (subject.isEmpty() ? "The registry" : "Subject '" + subject + "'")
              + " is in mode READONLY");
    }
  }

  /** What is marked as deleted can be read as long as all that it refers to is there. */
  private void requireUnreferenced(SchemaVersion version, SchemaRequest.Delete request) {
    boolean isSubject = request.version() == 0;
    List<SchemaVersion> references =
        image.referencesTo(version).stream()
            .filter(other -> request.permanent() || !other.deleted())
            .filter(other -> !isSubject || !other.subject().equals(version.subject()))
            .toList();
    if (!references.isEmpty()) {
      SchemaVersion first = references.get(0);
      throw new SchemaException(
          SchemaError.REFERENCED,
          "Version %s of subject '%s' is referenced by version %s of '%s' and %s others"
              .formatted(
                  version.version(),
                  version.subject(),
                  first.version(),
                  first.subject(),
                  references.size() - 1));
    }
  }

  private void setMode(SchemaRequest.SetMode request) {
    if (request.mode() == SchemaMode.IMPORT
        && !request.force()
        && image.effectiveMode(request.subject()) != SchemaMode.IMPORT
        && hasVersions(request.subject())) {
      throw new SchemaException(
          SchemaError.NOT_PERMITTED,
          "Cannot import since found existing subjects; set force=true to import anyway");
    }
    SchemaMode mode = request.mode();
    put(
        SchemaKey.of(Kind.MODE, request.subject()),
        mode == null ? null : new SchemaValue.Mode(mode));
  }

  /** Whether there are schemas for which a mode of the subject, context or registry counts. */
  private boolean hasVersions(String subject) {
    SubjectName name = SubjectName.of(subject);
    return name.name().isEmpty()
        ? image.subjects().stream()
            .anyMatch(
                versions ->
                    !image.liveVersions(versions.get(0).subject()).isEmpty()
                        && (subject.isEmpty()
                            || SubjectName.of(versions.get(0).subject())
                                .context()
                                .equals(name.context())))
        : !image.liveVersions(subject).isEmpty();
  }

  /** Writes a value, or removes it, under this registry's key, and removes it under all others. */
  private void put(SchemaKey key, @Nullable SchemaValue value) {
    for (OpaqueBytes foreign : image.foreignKeys(key)) {
      records.add(new SchemaRecord(key, foreign, -1, null));
    }
    records.add(new SchemaRecord(key, value));
  }
}
