package io.millrace.endpoint.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.schema.SubjectConfig;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaValue;
import io.millrace.schema.format.CompatibilityLevel;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The requests about compatibility levels and modes: of a subject, a context or the registry.
 *
 * <p>Threading: one event loop.
 */
final class SettingRequests {
  private static final String VALIDATES = "validateNewSchemas";
  private static final Set<String> CONFIG = Set.of("compatibility", "normalize", VALIDATES);

  private final RegistryReads reads;
  private final RegistryWrites writes;

  SettingRequests(RegistryReads reads, RegistryWrites writes) {
    this.reads = reads;
    this.writes = writes;
  }

  /** A change of settings. */
  @FunctionalInterface
  interface Change {
    /**
     * Sets what the body says.
     *
     * @param body null to unset it
     */
    Future<JsonNode> apply(RegistryCall call, @Nullable JsonNode body);
  }

  Future<JsonNode> config(RegistryCall call) {
    return get(
            call, SchemaImage::config, SettingRequests::effectiveConfig, SchemaError.CONFIG_NOT_SET)
        .map(SettingRequests::json);
  }

  private static SchemaValue.Config effectiveConfig(SchemaImage image, String subject) {
    return new SchemaValue.Config(
        image.effectiveConfig(subject), image.effectiveValidation(subject).orElse(null));
  }

  private static JsonNode json(SchemaValue.Config all) {
    SubjectConfig config = all.config();
    ObjectNode json = RegistryCall.MAPPER.createObjectNode();
    if (config.normalize()) {
      json.put("normalize", true);
    }
    if (!config.compatibilityLevel().isEmpty()) {
      json.put("compatibilityLevel", config.compatibilityLevel());
    }
    if (all.validates() != null) {
      json.put(VALIDATES, all.validates());
    }
    return json;
  }

  Future<JsonNode> mode(RegistryCall call) {
    return get(call, SchemaImage::mode, SchemaImage::effectiveMode, SchemaError.MODE_NOT_SET)
        .map(SettingRequests::json);
  }

  private static JsonNode json(SchemaMode mode) {
    return RegistryCall.MAPPER.createObjectNode().put("mode", mode.name());
  }

  /** A setting of an image for a subject. */
  private interface Getter<T> {
    T of(SchemaImage image, String subject);
  }

  private <T> Future<T> get(
      RegistryCall call, Getter<Optional<T>> own, Getter<T> effective, SchemaError notSet) {
    String subject = call.subject();
    String visible = call.visibleSubject();
    boolean isDefaulted = subject.isEmpty() || call.flag("defaultToGlobal");
    Function<SchemaImage, T> lookup =
        image ->
            isDefaulted
                ? effective.of(image, visible)
                : own.of(image, subject)
                    .filter(setting -> visible.equals(subject))
                    .orElseThrow(
                        () ->
                            new SchemaException(
                                notSet,
                                "Subject '%s' does not have this set for itself; add"
                                        .formatted(subject)
                                    + " defaultToGlobal=true for what it has"));
    return isDefaulted ? reads.list(lookup) : reads.find(lookup);
  }

  Future<JsonNode> setConfig(RegistryCall call, @Nullable JsonNode body) {
    String subject = call.subjectToConfigure();
    if (body == null) {
      return unset(
          subject,
          SchemaImage::config,
          SettingRequests::effectiveConfig,
          SettingRequests::json,
          new SchemaRequest.SetConfig(subject, null));
    }
    requireSupported(body);
    String level = body.path("compatibility").asText("").toUpperCase(Locale.ROOT);
    if (!level.isEmpty()
        && Arrays.stream(CompatibilityLevel.values()).noneMatch(one -> one.name().equals(level))) {
      throw new SchemaException(
          SchemaError.INVALID_COMPATIBILITY_LEVEL,
          "Invalid compatibility level. Valid values are none, backward, forward, full,"
              + " backward_transitive, forward_transitive, and full_transitive");
    }
    Future<?> validation =
        body.hasNonNull(VALIDATES)
            ? writes.setValidation(subject, body.get(VALIDATES).asBoolean())
            : Future.succeededFuture();
    return validation
        .compose(done -> reads.newest())
        .map(image -> image.config(subject).orElse(SchemaValue.Config.UNSET).config())
        .map(
            before ->
                new SubjectConfig(
                    level.isEmpty() ? before.compatibilityLevel() : level,
                    body.path("normalize").asBoolean(before.normalize())))
        .compose(config -> writes.ask(new SchemaRequest.SetConfig(subject, config)))
        .map(body);
  }

  /** Refuses what would have no effect here, such as default rules that encrypt fields. */
  private static void requireSupported(JsonNode body) {
    for (Map.Entry<String, JsonNode> member : body.properties()) {
      boolean isSet = !member.getValue().isNull() && !member.getValue().equals(BooleanNode.FALSE);
      if (isSet && !CONFIG.contains(member.getKey())) {
        throw new SchemaException(
            SchemaError.NOT_PERMITTED,
            "'%s' is not a setting of this registry; expected compatibility, normalize or validateNewSchemas"
                .formatted(member.getKey()));
      }
    }
  }

  Future<JsonNode> setMode(RegistryCall call, @Nullable JsonNode body) {
    String subject = call.subjectToConfigure();
    if (body == null) {
      return unset(
          subject,
          SchemaImage::mode,
          SchemaImage::effectiveMode,
          SettingRequests::json,
          new SchemaRequest.SetMode(subject, null, false));
    }
    String name = body.path("mode").asText("").toUpperCase(Locale.ROOT);
    SchemaMode mode =
        Arrays.stream(SchemaMode.values())
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    new SchemaException(
                        SchemaError.INVALID_MODE,
                        "Invalid mode. Valid values are READWRITE, READONLY and IMPORT"));
    return writes.ask(new SchemaRequest.SetMode(subject, mode, call.flag("force"))).map(body);
  }

  /** Unsets a setting and answers what it was. */
  private <T> Future<JsonNode> unset(
      String subject,
      Getter<Optional<T>> own,
      Getter<T> effective,
      Function<T, JsonNode> json,
      SchemaRequest request) {
    return reads
        .newest()
        .compose(
            image -> {
              if (!subject.isEmpty() && own.of(image, subject).isEmpty()) {
                throw new SchemaException(
                    SchemaError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
              }
              T before = effective.of(image, subject);
              return writes.ask(request).map(reply -> json.apply(before));
            });
  }
}
