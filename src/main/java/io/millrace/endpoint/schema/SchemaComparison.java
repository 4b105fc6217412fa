package io.millrace.endpoint.schema;

import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaMemoryException;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.CompatibilityLevel;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaWarnings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A new schema, parsed, in comparison with the versions of a subject.
 *
 * <p>Threading: a worker.
 */
final class SchemaComparison {
  private final SchemaParser.Work parser;
  private final SchemaImage image;
  private final String subject;
  private final boolean normalizes;
  private final ParsedSchema parsed;
  private final @Nullable InvalidSchemaException fault;
  private final SchemaContent sent;
  private final SchemaContent content;

  /** Does something with a comparison, for which memory is reserved meanwhile. */
  static <T> T run(
      SchemaParser parser,
      SchemaImage image,
      String subject,
      SchemaDraft draft,
      boolean normalize,
      Function<SchemaComparison, T> comparing) {
    try (SchemaParser.Work work = parser.begin()) {
      return comparing.apply(new SchemaComparison(work, image, subject, draft, normalize));
    }
  }

  /**
   * Parses the schema. One that a registry may have accepted before can be compared, even if it
   * could not be registered today.
   *
   * @param normalize whether to ignore the order where it has no meaning, even if the subject's
   *     settings do not say so
   * @throws SchemaException INVALID_SCHEMA
   */
  private SchemaComparison(
      SchemaParser.Work parser,
      SchemaImage image,
      String subject,
      SchemaDraft draft,
      boolean normalize) {
    this.parser = parser;
    this.image = image;
    this.subject = subject;
    this.normalizes = normalize || image.effectiveConfig(subject).normalize();
    String context = SubjectName.of(subject).context();
    SchemaContent given = draft.resolved(image, subject);
    ParsedSchema schema;
    InvalidSchemaException problem = null;
    try {
      schema = parse(context, given, draft, false);
    } catch (InvalidSchemaException e) {
      problem = e;
      schema = parsedByOlderRules(context, given, draft, e);
    }
    this.parsed = schema;
    this.fault = problem;
    this.sent = withText(given, text(parsed));
    this.content = draft.inheriting(sent, image, subject);
  }

  /** Parses the schema as the sender's records mean it. */
  private ParsedSchema parse(
      String context, SchemaContent given, SchemaDraft draft, boolean byOlderRules)
      throws InvalidSchemaException {
    ParsedSchema schema = parser.parse(image, context, given, byOlderRules);
    Optional<String> meant =
        draft.skipsMapEntries() ? schema.textWithEntriesSkipped() : Optional.empty();
    return meant.isEmpty()
        ? schema
        : parser.parse(image, context, withText(given, meant.get()), byOlderRules);
  }

  private static SchemaContent withText(SchemaContent given, String text) {
    return new SchemaContent(
        given.type(), text, given.references(), given.metadata(), given.ruleSet());
  }

  private ParsedSchema parsedByOlderRules(
      String context, SchemaContent given, SchemaDraft draft, InvalidSchemaException fault) {
    try {
      return parse(context, given, draft, true);
    } catch (InvalidSchemaException e) {
      throw invalid(fault);
    }
  }

  private static SchemaException invalid(InvalidSchemaException cause) {
    return new SchemaException(
        SchemaError.INVALID_SCHEMA, Objects.requireNonNull(cause.getMessage()));
  }

  /** Refuses a schema that is not valid by the rules for new ones. */
  private void requireValid() {
    if (fault != null && image.effectiveValidation(subject).orElse(true)) {
      throw new SchemaException(
          SchemaError.INVALID_SCHEMA,
          fault.getMessage()
              + "; with validateNewSchemas false in the subject's config it is accepted");
    }
  }

  private String text(ParsedSchema schema) {
    return normalizes ? schema.normalizedText() : schema.canonicalText();
  }

  /** The content as it is stored. */
  SchemaContent content() {
    return content;
  }

  /**
   * The newest of these versions with the schema as it was sent, or else with the metadata and
   * rules that it would be registered with.
   *
   * @throws SchemaException SCHEMA_NOT_FOUND if the only such version would misread its records
   */
  Optional<SchemaVersion> lookUp(List<SchemaVersion> versions) {
    return newestAsSentOrInheriting(versions, this::isSame).or(() -> resembling(versions));
  }

  /**
   * A version that differs in the indexes of nested messages. They do not matter in an imported
   * file, and under normalize Confluent's registry ignores them too.
   */
  private Optional<SchemaVersion> resembling(List<SchemaVersion> versions) {
    Optional<SchemaVersion> found = newestAsSentOrInheriting(versions, this::resembles);
    if (found.isEmpty() || normalizes || subject.endsWith(".proto")) {
      return found;
    }
    Optional<SchemaVersion> safe =
        newestAsSentOrInheriting(
            versions, stored -> resembles(stored) && !parsed.hasOtherIndexes(stored));
    if (safe.isEmpty()) {
      throw new SchemaException(
          SchemaError.SCHEMA_NOT_FOUND,
          "Schema not found: version "
              + found.get().version()
              + " has its declarations, but other indexes for nested messages that follow a map, so"
              + " one would be read as another. Declare nested messages before maps, or let this"
              + " client register its schema. If it writes no nested message as a record,"
              + " normalize.schemas=true finds that version");
    }
    return safe;
  }

  private Optional<SchemaVersion> newestAsSentOrInheriting(
      List<SchemaVersion> versions, Predicate<ParsedSchema> fits) {
    return newest(versions, sent, fits).or(() -> newest(versions, content, fits));
  }

  /** The newest of these versions that has the same content. */
  Optional<SchemaVersion> match(List<SchemaVersion> versions) {
    return newest(versions, content, this::isSame);
  }

  private boolean isSame(ParsedSchema stored) {
    return parsed.isSame(stored, normalizes);
  }

  private boolean resembles(ParsedSchema stored) {
    return parsed.resembles(stored, normalizes);
  }

  private Optional<SchemaVersion> newest(
      List<SchemaVersion> versions, SchemaContent wanted, Predicate<ParsedSchema> fits) {
    for (int i = versions.size() - 1; i >= 0; i--) {
      if (versions.get(i).content().equals(wanted) || matches(versions.get(i), wanted, fits)) {
        return Optional.of(versions.get(i));
      }
    }
    return Optional.empty();
  }

  /** Other registries store texts in other forms; what cannot be read is another schema. */
  private boolean matches(
      SchemaVersion version, SchemaContent wanted, Predicate<ParsedSchema> fits) {
    SchemaContent stored = version.content();
    try {
      return stored.type().equals(wanted.type())
          && hasReferences(stored, wanted.references())
          && stored.metadata().equals(wanted.metadata())
          && stored.ruleSet().equals(wanted.ruleSet())
          && fits.test(parseStored(version));
    } catch (InvalidSchemaException e) {
      return false;
    }
  }

  /**
   * A schema that is sent without references has their types written out, or imports built-in ones.
   */
  private boolean hasReferences(SchemaContent stored, List<SchemaReference> wanted) {
    return wanted.isEmpty()
        || stored.references().equals(wanted)
        || (normalizes && Set.copyOf(stored.references()).equals(Set.copyOf(wanted)));
  }

  private ParsedSchema parseStored(SchemaVersion version) throws InvalidSchemaException {
    return parser.parseStored(
        image, SubjectName.of(version.subject()).context(), version.content());
  }

  private ParsedSchema parsed(SchemaVersion version) {
    try {
      return parseStored(version);
    } catch (InvalidSchemaException e) {
      throw new SchemaException(
          SchemaError.INVALID_SCHEMA,
          "version %s of subject '%s' cannot be read: %s"
              .formatted(version.version(), version.subject(), e.getMessage()));
    }
  }

  /**
   * Why the schema may not follow these versions; empty if it may.
   *
   * @throws SchemaException INVALID_SCHEMA if it may not be registered at all
   */
  List<String> problems(List<SchemaVersion> versions) {
    requireValid();
    return level()
        .problems(
            parsed,
            versions.stream().map(SchemaVersion::version).toList(),
            number ->
                parsed(
                    versions.stream()
                        .filter(version -> version.version() == number)
                        .findFirst()
                        .orElseThrow()));
  }

  /** The {@link SchemaWarnings} of the schema after these versions. */
  List<String> warnings(List<SchemaVersion> versions) {
    Map<Integer, SchemaVersion> byNumber = new TreeMap<>();
    versions.forEach(version -> byNumber.put(version.version(), version));
    try {
      return SchemaWarnings.of(
          parsed,
          List.copyOf(byNumber.keySet()),
          number -> parseStored(Objects.requireNonNull(byNumber.get(number))));
    } catch (InvalidSchemaException | SchemaMemoryException e) {
      return List.of("not all versions are compared: " + e.getMessage());
    }
  }

  private CompatibilityLevel level() {
    String name = image.effectiveConfig(subject).compatibilityLevel();
    for (CompatibilityLevel level : CompatibilityLevel.values()) {
      if (level.name().equals(name)) {
        return level;
      }
    }
    return CompatibilityLevel.BACKWARD; // Of another registry, which has more.
  }
}
