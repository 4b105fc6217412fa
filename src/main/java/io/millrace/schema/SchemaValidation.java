package io.millrace.schema;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.RecordError;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.SubjectNameStrategy;
import io.millrace.model.schema.SubjectName;
import io.millrace.record.RecordReader;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The check that records name schemas of the registry, for topics that demand it ({@code
 * confluent.value.schema.validation}). The content of the records is not read.
 *
 * <p>A schema that this node's image lacks may have been registered just now. So the batch is
 * refused for the moment, which makes the shard or the client try again, and only refused for good
 * once the image has all that was registered before.
 *
 * <p>Threading: thread-safe.
 */
public final class SchemaValidation {
  private static final long DECOMPRESSION_BUDGET_BYTES = 64L << 20;

  /** The maximum number of invalid records that an answer lists. */
  private static final int MAX_ERRORS = 1_000;

  /** The maximum number of missing schemas that are remembered. */
  private static final int MAX_MISSING = 1_000;

  private final LatestSchemas latest;

  /** Schemas that were missing, with an image that has all that was registered until then. */
  private final Map<WantedSchema, CompletableFuture<SchemaImage>> missing =
      new ConcurrentHashMap<>();

  public SchemaValidation(LatestSchemas latest) {
    this.latest = latest;
  }

  /** Where the schema of a key or value must be. */
  private record Subject(SubjectNameStrategy strategy, String topic, String suffix) {
    private String name() {
      return topic + suffix;
    }

    private boolean has(SchemaImage image, ContextId schema) {
      return switch (strategy) {
        case TOPIC ->
            image.versions(new SubjectName(schema.context(), name()).toString()).stream()
                .anyMatch(each -> each.id() == schema.id());
        case RECORD -> image.schema(schema.context(), schema.id()).isPresent();
        case TOPIC_RECORD ->
            image
                .versions(schema.context(), schema.id())
                .anyMatch(each -> SubjectName.of(each.subject()).name().startsWith(topic + "-"));
      };
    }
  }

  /** A schema that a record names: by its id, or by its GUID as text. */
  private record WantedSchema(Subject subject, int id, String guid) {
    private boolean isIn(SchemaImage image) {
      Stream<ContextId> ids =
          guid.isEmpty()
              ? Stream.of(
                  new ContextId(
                      image.contextOf(subject.name(), id).orElse(SubjectName.DEFAULT_CONTEXT), id))
              : image.find(UUID.fromString(guid), SchemaFormat.NAMES).stream();
      return ids.anyMatch(schema -> subject.has(image, schema));
    }

    @Override
    public String toString() {
      return guid.isEmpty() ? "schema id " + id : "schema " + guid;
    }
  }

  /** Why a batch cannot be appended to the topic; null if it can. */
  public @Nullable BatchResult refuse(TopicName topic, SettingValues settings, ByteBuffer batch) {
    return check(topic, settings, batch, false);
  }

  /**
   * As {@link #refuse}, but never THROTTLED. The caller has awaited {@link LatestSchemas#newest}
   * since the batch arrived.
   */
  public @Nullable BatchResult refuseFinally(
      TopicName topic, SettingValues settings, ByteBuffer batch) {
    return check(topic, settings, batch, true);
  }

  private @Nullable BatchResult check(
      TopicName topic, SettingValues settings, ByteBuffer batch, boolean isFinal) {
    boolean checksKeys = settings.get(TopicSettings.KEY_SCHEMA_VALIDATION);
    boolean checksValues = settings.get(TopicSettings.VALUE_SCHEMA_VALIDATION);
    if (!checksKeys && !checksValues) {
      return null;
    }
    Subject ofKeys =
        new Subject(settings.get(TopicSettings.KEY_SUBJECT_NAME_STRATEGY), topic.value(), "-key");
    Subject ofValues =
        new Subject(
            settings.get(TopicSettings.VALUE_SUBJECT_NAME_STRATEGY), topic.value(), "-value");
    Check check = new Check(latest.get(), isFinal);
    try (RecordReader reader =
        RecordReader.of(batch, batch.position(), DECOMPRESSION_BUDGET_BYTES)) {
      while (reader.advance()) {
        if (checksKeys) {
          check.take(reader, true, ofKeys);
        }
        if (checksValues) {
          check.take(reader, false, ofValues);
        }
        check.index++;
      }
    } catch (StreamException e) {
      return BatchResult.failed(e.code(), String.valueOf(e.getMessage()));
    }
    return check.result();
  }

  /** The check of one batch. */
  private final class Check {
    private final SchemaImage image;
    private final boolean isFinal;
    private final List<RecordError> errors = new ArrayList<>(0);
    private int index;
    private @Nullable WantedSchema known;
    private boolean isUnsure;

    Check(SchemaImage image, boolean isFinal) {
      this.isFinal = isFinal;
      this.image = image;
    }

    /** Checks a key or a value; null needs no schema. */
    void take(RecordReader record, boolean isKey, Subject subject) {
      ByteBuffer content = isKey ? record.key() : record.value();
      if (content == null) {
        return;
      }
      Optional<SchemaPrefix> named = SchemaPrefix.of(isKey, record.headers(), content);
      if (named.isEmpty()) {
        refuse(PublicReason.NO_SCHEMA);
        return;
      }
      SchemaPrefix prefix = named.get();
      WantedSchema wanted =
          new WantedSchema(subject, prefix.id(), prefix.guid() == null ? "" : "" + prefix.guid());
      if (wanted.equals(known)) {
        return; // As nearly always: a batch has one schema.
      }
      if (wanted.isIn(image)) {
        known = wanted;
      } else if (isFinal || isMissing(wanted)) {
        missing.remove(wanted); // It may be registered before the next batch.
        refuse("has " + wanted + ", " + PublicReason.UNKNOWN_SCHEMA);
      } else {
        isUnsure = true;
      }
    }

    private void refuse(String reason) {
      if (errors.size() < MAX_ERRORS) {
        errors.add(new RecordError(index, "record " + index + " of the batch " + reason));
      }
    }

    @Nullable BatchResult result() {
      if (!errors.isEmpty()) {
        return BatchResult.failed(
            ErrorCode.INVALID_RECORD, errors.get(0).reason(), List.copyOf(errors));
      }
      return isUnsure
          ? BatchResult.failed(
              ErrorCode.THROTTLED, "a schema was perhaps registered just now; send it again")
          : null;
    }
  }

  /** Whether a schema is known to be missing; if not, this is found out for the next time. */
  private boolean isMissing(WantedSchema wanted) {
    CompletableFuture<SchemaImage> newest = missing.get(wanted);
    if (newest == null) {
      if (missing.size() >= MAX_MISSING) {
        missing.clear();
      }
      missing.put(wanted, latest.newest());
      return false;
    }
    // The next time it may have been registered, or there may be a leader to ask.
    return newest.isDone()
        && missing.remove(wanted, newest)
        && !newest.isCompletedExceptionally()
        && !wanted.isIn(newest.join());
  }
}
