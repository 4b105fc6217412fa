package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.JsonMetaSchema;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.resource.InputStreamSource;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A validator of values with a JSON Schema, and of schemas with that of their draft. It finds
 * references among those of the schema and fetches nothing. Patterns run in linear time; a value
 * that meets one that needs more is refused.
 *
 * <p>Threading: immutable.
 */
final class JsonSchemaValidator {
  private static final String BUNDLED = "classpath:draft";
  private static final Set<String> REFERENCES = Set.of("$ref", "$dynamicRef", "$recursiveRef");

  /** How often a value may lead from one part of its schema to another, and more for each byte. */
  private static final int MIN_STEPS = 1_000;

  private static final int BYTES_PER_STEP = 4;

  private static final SchemaValidatorsConfig CONFIG =
      SchemaValidatorsConfig.builder()
          .regularExpressionFactory(JsonSchemaValidator::pattern)
          .failFast(true)
          // The drafts allow an $id that stays relative, for lack of an absolute one around it.
          .schemaIdValidator((id, isRoot, location, resolved, context) -> true)
          // Else in the language of the machine.
          .locale(Locale.ROOT)
          // Else a small schema whose parts refer to each other often fills the memory.
          .preloadJsonSchema(false)
          .cacheRefs(false)
          .build();

  private static final List<JsonMetaSchema> DRAFTS =
      Stream.of(
              JsonMetaSchema.getV4(),
              JsonMetaSchema.getV6(),
              JsonMetaSchema.getV7(),
              JsonMetaSchema.getV201909(),
              JsonMetaSchema.getV202012())
          .map(JsonSchemaValidator::withBoundedReferences)
          .toList();

  /** For a {@code $schema} that names no draft, as in Confluent's registry. */
  private static final JsonMetaSchema DEFAULT_DRAFT = withBoundedReferences(JsonMetaSchema.getV7());

  private static final Map<String, JsonSchema> SCHEMAS_OF_DRAFTS = schemasOfDrafts();

  private final JsonSchema schema;

  /**
   * @throws InvalidSchemaException if no value could be checked with the schema
   */
  JsonSchemaValidator(JsonSchemaDocuments documents) throws InvalidSchemaException {
    try {
      this.schema = factory(documents).getSchema(documents.root(), CONFIG);
    } catch (RuntimeException | StackOverflowError e) {
      throw new InvalidSchemaException("the schema cannot check values: " + e.getMessage(), e);
    }
  }

  private static JsonMetaSchema withBoundedReferences(JsonMetaSchema draft) {
    return JsonMetaSchema.builder(draft)
        .keywords(
            keywords ->
                keywords.replaceAll(
                    (name, keyword) ->
                        REFERENCES.contains(name) ? new BoundedReference(keyword) : keyword))
        .build();
  }

  private static Map<String, JsonSchema> schemasOfDrafts() {
    Map<String, JsonSchema> schemas = new HashMap<>();
    JsonSchemaFactory factory = factory(null);
    for (VersionFlag draft : VersionFlag.values()) {
      schemas.put(
          plain(draft.getId()), factory.getSchema(SchemaLocation.of(draft.getId()), CONFIG));
    }
    return schemas;
  }

  /** The URI of a draft without what people write in two ways. */
  private static String plain(String uri) {
    return uri.replaceFirst("^https?:", "").replaceFirst("#$", "");
  }

  private static JsonSchemaFactory factory(@Nullable JsonSchemaDocuments documents) {
    return JsonSchemaFactory.getInstance(
        VersionFlag.V7,
        builder ->
            builder
                .metaSchemas(DRAFTS)
                .metaSchemaFactory((iri, factory, config) -> DEFAULT_DRAFT)
                .schemaLoaders(loaders -> loaders.add(iri -> find(iri, documents))));
  }

  private static @Nullable InputStreamSource find(
      AbsoluteIri iri, @Nullable JsonSchemaDocuments documents) {
    String uri = iri.toString();
    if (uri.startsWith(BUNDLED) && !uri.contains("..")) {
      // The next loader has the drafts.
      return null;
    }
    JsonNode found = documents == null ? null : documents.find(uri);
    if (found == null) {
      throw new JsonSchemaException(uri + " is not among the references of the schema");
    }
    return () -> new ByteArrayInputStream(found.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static RegularExpression pattern(String regex) {
    Optional<Predicate<String>> pattern = JsonPattern.of(regex);
    return text ->
        pattern
            .orElseThrow(
                () ->
                    new JsonSchemaException(
                        "the pattern " + regex + " needs backtracking, or is too large or invalid"))
            .test(text);
  }

  /** Whether a property's name may have a pattern. */
  static boolean matches(String regex, String name) {
    return JsonPattern.of(regex).map(pattern -> pattern.test(name)).orElse(true);
  }

  /** Whether a {@code $ref} points into the schema of a draft, which needs no reference. */
  static boolean isDraft(String ref) {
    return SCHEMAS_OF_DRAFTS.containsKey(plain(ref.replaceFirst("#.*", "")));
  }

  static void requireValidSchema(JsonNode schema) throws InvalidSchemaException {
    String named = schema.path("$schema").asText();
    JsonSchema draft =
        Objects.requireNonNull(
            SCHEMAS_OF_DRAFTS.get(
                plain(isDraft(named) ? named.replaceFirst("#.*", "") : DEFAULT_DRAFT.getIri())));
    Set<ValidationMessage> faults = draft.validate(schema);
    if (!faults.isEmpty()) {
      throw new InvalidSchemaException("the schema is not valid: " + text(faults));
    }
  }

  /**
   * Refuses a value that the schema does not allow.
   *
   * @param sizeBytes of the value
   */
  void requireValid(JsonNode value, int sizeBytes) throws InvalidValueException {
    Set<ValidationMessage> faults;
    try {
      BoundedReference.Steps steps =
          new BoundedReference.Steps(MIN_STEPS + sizeBytes / BYTES_PER_STEP);
      steps.setExecutionConfig(schema.createExecutionContext().getExecutionConfig());
      faults = schema.validate(steps, value, OutputFormat.DEFAULT);
    } catch (RuntimeException | StackOverflowError e) {
      // The library loads the target of a $ref only now, and has no common type for its faults.
      throw new InvalidValueException("cannot be checked: " + e.getMessage());
    }
    if (!faults.isEmpty()) {
      String problem = "is not as the schema says: ";
      throw new InvalidValueException(
          problem + text(faults), problem + keywordOf(faults.iterator().next()));
    }
  }

  /** The keyword of the schema that a value fails. A fault's own text has names from the value. */
  private static String keywordOf(ValidationMessage fault) {
    JsonNode keyword = fault.getSchemaNode();
    return fault.getSchemaLocation().getFragment()
        + (keyword == null ? "" : " is " + JsonValues.shown(keyword));
  }

  private static String text(Set<ValidationMessage> faults) {
    return faults.stream()
        .map(ValidationMessage::getMessage)
        // The place is empty for the whole value.
        .map(text -> text.startsWith(": ") ? text.substring(2) : text)
        .collect(Collectors.joining("; "));
  }
}
