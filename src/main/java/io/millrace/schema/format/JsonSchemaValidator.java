package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.Error;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import com.networknt.schema.serialization.JsonMapperFactory;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

  /** How often a value may lead from one part of its schema to another, and more for each byte. */
  private static final int MIN_STEPS = 1_000;

  private static final int BYTES_PER_STEP = 4;

  private static final SchemaRegistryConfig CONFIG =
      SchemaRegistryConfig.builder()
          .regularExpressionFactory(JsonSchemaValidator::pattern)
          .failFast(true)
          // The drafts allow an $id that stays relative, for lack of an absolute one around it.
          .schemaIdValidator((id, isRoot, location, resolved, context) -> true)
          // Else in the language of the machine.
          .locale(Locale.ROOT)
          // References are followed only for a value, which limits how often.
          .preloadSchema(false)
          .cacheRefs(false)
          .build();

  private static final Map<String, Dialect> DRAFTS =
      Stream.of(
              Dialects.getDraft4(),
              Dialects.getDraft6(),
              Dialects.getDraft7(),
              Dialects.getDraft201909(),
              Dialects.getDraft202012())
          .collect(Collectors.toUnmodifiableMap(Dialect::getId, JsonSchemaKeyword::adaptAll));

  /** For a {@code $schema} that names no draft, as in Confluent's registry. */
  private static final Dialect DEFAULT_DRAFT =
      Objects.requireNonNull(DRAFTS.get(Dialects.getDraft7().getId()));

  private static final Map<String, Schema> SCHEMAS_OF_DRAFTS = schemasOfDrafts();

  private final Schema schema;

  /**
   * Loads the drafts and the references of a schema. The library's own loader would read any file
   * of the class path before it asks those that are added to it.
   */
  private static final class Loader extends SchemaLoader {
    private final @Nullable JsonSchemaDocuments documents;

    Loader(@Nullable JsonSchemaDocuments documents) {
      super(List.of(), List.of());
      this.documents = documents;
    }

    @Override
    public InputStreamSource getSchemaResource(AbsoluteIri iri) {
      AbsoluteIri place = Objects.requireNonNullElse(resolveMetaSchemaId(iri), iri);
      String uri = place.toString();
      if (uri.startsWith(BUNDLED) && !uri.contains("..")) {
        return getClasspathResource(place);
      }
      JsonNode found = documents == null ? null : documents.find(uri);
      if (found == null) {
        throw new SchemaException(uri + " is not among the references of the schema");
      }
      return () -> new ByteArrayInputStream(found.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * @throws InvalidSchemaException if no value could be checked with the schema
   */
  JsonSchemaValidator(JsonSchemaDocuments documents) throws InvalidSchemaException {
    try {
      this.schema = JsonSchemaKeyword.rootOf(documents.root(), registry(documents));
    } catch (RuntimeException | StackOverflowError e) {
      throw new InvalidSchemaException("the schema cannot check values: " + reason(e), e);
    }
  }

  private static Map<String, Schema> schemasOfDrafts() {
    Map<String, Schema> schemas = new HashMap<>();
    SchemaRegistry registry = registry(null);
    for (String draft : DRAFTS.keySet()) {
      schemas.put(plain(draft), registry.getSchema(SchemaLocation.of(draft)));
    }
    return schemas;
  }

  /** The URI of a draft without what people write in two ways. */
  private static String plain(String uri) {
    return uri.replaceFirst("^https?:", "").replaceFirst("#$", "");
  }

  private static SchemaRegistry registry(@Nullable JsonSchemaDocuments documents) {
    return SchemaRegistry.builder()
        .schemaRegistryConfig(CONFIG)
        .defaultDialectId(DEFAULT_DRAFT.getId())
        // The library's own would load what an unknown $schema names.
        .dialectRegistry((id, _) -> DRAFTS.getOrDefault(id, DEFAULT_DRAFT))
        .schemaLoader(new Loader(documents))
        // The library takes a reference whose name ends in .yaml for YAML.
        .nodeReader(reader -> reader.yamlMapper(JsonMapperFactory.getInstance()))
        .build();
  }

  private static RegularExpression pattern(String regex) {
    Optional<Predicate<String>> pattern = JsonPattern.of(regex);
    return text ->
        pattern
            .orElseThrow(
                () ->
                    new SchemaException(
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
    Schema draft =
        Objects.requireNonNull(
            SCHEMAS_OF_DRAFTS.get(
                plain(isDraft(named) ? named.replaceFirst("#.*", "") : DEFAULT_DRAFT.getId())));
    List<Error> faults = draft.validate(schema);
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
    List<Error> faults;
    try {
      BoundedReference.Steps steps =
          new BoundedReference.Steps(MIN_STEPS + sizeBytes / BYTES_PER_STEP);
      steps.setExecutionConfig(schema.createExecutionContext().getExecutionConfig());
      faults = schema.validate(steps, value, OutputFormat.DEFAULT);
    } catch (RuntimeException | StackOverflowError e) {
      // The library loads the target of a $ref only now, and has no common type for its faults.
      throw new InvalidValueException("cannot be checked: " + reason(e));
    }
    if (!faults.isEmpty()) {
      String problem = "is not as the schema says: ";
      throw new InvalidValueException(
          problem + text(faults), problem + keywordOf(faults.getFirst()));
    }
  }

  /** The keyword of the schema that a value fails. A fault's own text has names from the value. */
  private static String keywordOf(Error fault) {
    JsonNode keyword = fault.getSchemaNode();
    return fault.getSchemaLocation().getFragment()
        + (keyword == null ? "" : " is " + JsonValues.shown(keyword));
  }

  private static String text(List<Error> faults) {
    return faults.stream()
        .map(JsonSchemaValidator::withPlace)
        // The place is empty for the whole value.
        .map(text -> text.startsWith(": ") ? text.substring(2) : text)
        .collect(Collectors.joining("; "));
  }

  private static @Nullable String reason(Throwable failure) {
    return failure instanceof SchemaException known && known.getError() != null
        ? withPlace(known.getError())
        : failure.getMessage();
  }

  private static String withPlace(Error fault) {
    String text =
        switch (fault.getMessageKey()) {
          // The library leaves out which "not" it is, and writes 100 as 1E+2.
          case "not" ->
              message("not", "\"" + fault.getEvaluationPath() + "\" : " + fault.getSchemaNode());
          case "multipleOf" ->
              message("multipleOf", new BigDecimal(fault.getArguments()[0].toString()));
          case null, default -> fault.getMessage();
        };
    // A fault of the schema itself may have no place in a value.
    NodePath place = fault.getInstanceLocation();
    if (place == null && fault.getSchemaLocation() != null) {
      place = fault.getSchemaLocation().getFragment();
    }
    return Objects.toString(place, "") + ": " + text;
  }

  private static String message(String key, Object argument) {
    return CONFIG.getMessageSource().getMessage(key, CONFIG.getLocale(), argument);
  }
}
