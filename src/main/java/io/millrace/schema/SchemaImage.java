package io.millrace.schema;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.schema.SchemaBasis;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectConfig;
import io.millrace.model.schema.SubjectName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable image of the schema registry. Changed copies share their unchanged parts.
 *
 * <p>Names of subjects are as {@link SubjectName#toString} gives them; that of a context has no
 * name after it, and the empty one means the whole registry.
 */
public final class SchemaImage {
  private static final long OBJECT_BYTES = 100;

  public static final SchemaImage EMPTY =
      new SchemaImage(
          TextMap.empty(SchemaImage::sizeOf),
          SchemaIds.NONE,
          TextMap.empty(config -> OBJECT_BYTES),
          TextMap.empty(mode -> 0),
          ForeignKeys.NONE);

  private static final SubjectConfig DEFAULT_CONFIG = new SubjectConfig("BACKWARD", false);

  private final TextMap<List<SchemaVersion>> subjects;
  private final SchemaIds ids;
  private final TextMap<SchemaValue.Config> configs;
  private final TextMap<SchemaMode> modes;
  private final ForeignKeys foreignKeys;

  private SchemaImage(
      TextMap<List<SchemaVersion>> subjects,
      SchemaIds ids,
      TextMap<SchemaValue.Config> configs,
      TextMap<SchemaMode> modes,
      ForeignKeys foreignKeys) {
    this.subjects = subjects;
    this.ids = ids;
    this.configs = configs;
    this.modes = modes;
    this.foreignKeys = foreignKeys;
  }

  /** An estimate of the heap on the node that leads the registry, which has two images. */
  public long sizeBytes() {
    return 2
        * (subjects.sizeBytes()
            + ids.sizeBytes()
            + configs.sizeBytes()
            + modes.sizeBytes()
            + foreignKeys.sizeBytes());
  }

  private static long sizeOf(List<SchemaVersion> versions) {
    return versions.stream()
        .mapToLong(one -> OBJECT_BYTES + bytesOf(one.subject()) + one.others().length())
        .sum();
  }

  /** The versions of all subjects, ordered by name; those that are deleted are among them. */
  public Collection<List<SchemaVersion>> subjects() {
    return subjects.values();
  }

  /** All versions of a subject in ascending order; those that are deleted are among them. */
  public List<SchemaVersion> versions(String subject) {
    return subjects.get(subject).orElse(List.of());
  }

  /** The versions of a subject that are not deleted, in ascending order. */
  public List<SchemaVersion> liveVersions(String subject) {
    return versions(subject).stream().filter(version -> !version.deleted()).toList();
  }

  /** The versions in a context that have this schema; those that are deleted are among them. */
  public Stream<SchemaVersion> versions(String context, int id) {
    Optional<SchemaContent> schema = schema(context, id);
    return users(context, id).filter(version -> schema.equals(Optional.of(version.content())));
  }

  private Stream<SchemaVersion> users(String context, int id) {
    return subjects.values().stream()
        .flatMap(List::stream)
        .filter(
            version ->
                version.id() == id && SubjectName.of(version.subject()).context().equals(context));
  }

  /**
   * The context in which a subject has a schema with this id: the default one, or else the first
   * other one. Deserializers name the subject without its context.
   */
  public Optional<String> contextOf(String subjectName, int id) {
    Predicate<String> hasIt =
        context ->
            versions(new SubjectName(context, subjectName).toString()).stream()
                .anyMatch(version -> version.id() == id);
    return hasIt.test(SubjectName.DEFAULT_CONTEXT)
        ? Optional.of(SubjectName.DEFAULT_CONTEXT)
        : contexts().stream().filter(hasIt).findFirst();
  }

  /** The schemas that ids in records of a subject mean: {@link #contextOf} for all of them. */
  public Map<Integer, ContextId> idsOf(String subjectName) {
    Map<Integer, ContextId> found = new HashMap<>();
    // The default context is the first.
    for (String context : contexts()) {
      for (SchemaVersion version : versions(new SubjectName(context, subjectName).toString())) {
        found.putIfAbsent(version.id(), new ContextId(context, version.id()));
      }
    }
    return found;
  }

  /**
   * The version that a schema refers to, deleted or not.
   *
   * @param context of the schema
   */
  public Optional<SchemaVersion> referenced(String context, SchemaReference reference) {
    return versions(SubjectName.in(context, reference.subject()).toString()).stream()
        .filter(version -> version.version() == reference.version())
        .findFirst();
  }

  /** The versions whose schemas refer to this one; those that are deleted are among them. */
  public List<SchemaVersion> referencesTo(SchemaVersion target) {
    if (ids.referrers().get(target.subject()).isEmpty()) {
      return List.of();
    }
    return subjects.values().stream()
        .flatMap(List::stream)
        .filter(version -> refersTo(version, target))
        .toList();
  }

  private static boolean refersTo(SchemaVersion version, SchemaVersion target) {
    for (SchemaReference reference : version.content().references()) {
      String context = SubjectName.of(version.subject()).context();
      if (reference.version() == target.version()
          && SubjectName.in(context, reference.subject()).toString().equals(target.subject())) {
        return true;
      }
    }
    return false;
  }

  /** The schema with this id. */
  public Optional<SchemaContent> schema(String context, int id) {
    return ids.schema(context, id);
  }

  /** The id of a schema in a context; 0 if it has none. */
  public int idOf(String context, SchemaContent content) {
    return ids.idOf(context, content);
  }

  /** The ids of the schemas with this GUID and one of these types. */
  public List<ContextId> find(UUID guid, Collection<String> types) {
    return ids.find(guid, types);
  }

  /** The contexts that ever had a schema, and the default one, ordered by name. */
  public Collection<String> contexts() {
    Collection<String> contexts = new TreeSet<>(ids.highest().keySet());
    contexts.add(SubjectName.DEFAULT_CONTEXT);
    return contexts;
  }

  /** The highest id that a schema of the context ever had; 0 if there was none. */
  public int highestId(String context) {
    return ids.highest(context);
  }

  SchemaValue.HighestIds highestIds() {
    return new SchemaValue.HighestIds(ids.highest());
  }

  /** The settings that were made for exactly this subject, context or registry. */
  public Optional<SchemaValue.Config> config(String subject) {
    return configs.get(subject);
  }

  /** The settings that a subject has: each its own, or else that of its context or the registry. */
  public SubjectConfig effectiveConfig(String subject) {
    Function<String, Optional<SubjectConfig>> own =
        name -> config(name).map(SchemaValue.Config::config);
    boolean normalizes =
        effective(subject, name -> own.apply(name).filter(SubjectConfig::normalize)).isPresent();
    String level =
        effective(
                subject, name -> own.apply(name).filter(one -> !one.compatibilityLevel().isEmpty()))
            .orElse(DEFAULT_CONFIG)
            .compatibilityLevel();
    return new SubjectConfig(level, normalizes);
  }

  /** The same for {@code validateNewSchemas}; empty if it is set nowhere, and then it holds. */
  public Optional<Boolean> effectiveValidation(String subject) {
    return effective(subject, name -> config(name).map(SchemaValue.Config::validates));
  }

  /** The mode that was set for exactly this subject, context or registry. */
  public Optional<SchemaMode> mode(String subject) {
    return modes.get(subject);
  }

  /** The mode that a subject has: its own, or else that of its context or the registry. */
  public SchemaMode effectiveMode(String subject) {
    return effective(subject, this::mode).orElse(SchemaMode.READWRITE);
  }

  private static <T> Optional<T> effective(String subject, Function<String, Optional<T>> setting) {
    String context = new SubjectName(SubjectName.of(subject).context(), "").toString();
    return setting.apply(subject).or(() -> setting.apply(context)).or(() -> setting.apply(""));
  }

  /** What a new version of the subject is to be compared with. */
  public SchemaBasis basis(String subject, List<SchemaReference> references) {
    List<Integer> compared = new ArrayList<>();
    liveVersions(subject).forEach(version -> compared.add(version.id()));
    String context = SubjectName.of(subject).context();
    for (SchemaReference reference : references) {
      compared.add(referenced(context, reference).map(SchemaVersion::id).orElse(0));
    }
    return new SchemaBasis(effectiveConfig(subject).compatibilityLevel(), compared);
  }

  /** The keys that other registries have used for the same. */
  List<OpaqueBytes> foreignKeys(SchemaKey key) {
    return foreignKeys.of(key);
  }

  /** A copy to which the record is applied. */
  public SchemaImage with(SchemaRecord record) {
    SchemaImage known = new SchemaImage(subjects, ids, configs, modes, foreignKeys.with(record));
    SchemaKey key = record.key();
    SchemaValue value = record.value();
    if (!foreignKeys.allow(record)) {
      return known;
    }
    return switch (value) {
      case SchemaVersion version -> known.withVersion(key.subject(), key.version(), version);
      case SchemaValue.Config config ->
          known.withSettings(configs.with(key.subject(), config), modes);
      case SchemaValue.Mode mode ->
          known.withSettings(configs, modes.with(key.subject(), mode.mode()));
      case SchemaValue.DeletedVersions deleted ->
          known.withDeletedVersions(key.subject(), deleted.lastVersion());
      case SchemaValue.HighestIds highest ->
          new SchemaImage(
              subjects, ids.withHighest(highest.byContext()), configs, modes, known.foreignKeys);
      case null -> known.without(key);
    };
  }

  private SchemaImage without(SchemaKey key) {
    return switch (key.kind()) {
      case SCHEMA -> withVersion(key.subject(), key.version(), null);
      case CONFIG -> withSettings(configs.with(key.subject(), null), modes);
      case MODE -> withSettings(configs, modes.with(key.subject(), null));
      case DELETE_SUBJECT, NOOP -> this; // What they said stays true.
    };
  }

  private SchemaImage withSettings(
      TextMap<SchemaValue.Config> newConfigs, TextMap<SchemaMode> newModes) {
    return new SchemaImage(subjects, ids, newConfigs, newModes, foreignKeys);
  }

  private SchemaImage withDeletedVersions(String subject, int lastVersion) {
    SchemaImage next = this;
    for (SchemaVersion version : liveVersions(subject)) {
      if (version.version() <= lastVersion) {
        next = next.withVersion(subject, version.version(), version.toDeleted());
      }
    }
    return next;
  }

  private SchemaImage withVersion(String subject, int number, @Nullable SchemaVersion given) {
    String context = SubjectName.of(subject).context();
    SchemaVersion version = given == null ? null : given.with(shared(context, given));
    List<SchemaVersion> versions = new ArrayList<>();
    SchemaIds used = version == null ? ids : ids.withUse(context, version.id(), version.content());
    int replacedId = 0;
    for (SchemaVersion other : versions(subject)) {
      if (other.version() == number) {
        replacedId = other.id();
        used = used.withoutUse(context, other.id()).withReferrer(context, other.content(), -1);
      } else {
        versions.add(other);
      }
    }
    if (version != null) {
      versions.add(version);
      used = used.withReferrer(context, version.content(), 1);
    }
    versions.sort(Comparator.comparingInt(SchemaVersion::version));
    SchemaImage next =
        new SchemaImage(
                subjects.with(subject, versions.isEmpty() ? null : List.copyOf(versions)),
                used,
                configs,
                modes,
                foreignKeys)
            .withOwner(context, replacedId, null);
    return version == null ? next : next.withOwner(context, version.id(), version);
  }

  /**
   * Decides which schema an id stands for if versions with different ones have it. Confluent's
   * registry frees the ids of deleted versions when it begins to import, and keeps those versions
   * in its log. So a live version goes before a deleted one; among live ones the id stays where it
   * is, and among deleted ones the later record counts.
   *
   * @param written the version of the latest record, if it has this id
   */
  private SchemaImage withOwner(String context, int id, @Nullable SchemaVersion written) {
    if (!ids.isContested(context, id)) {
      return this;
    }
    SchemaContent present = schema(context, id).orElseThrow();
    SchemaVersion owner =
        users(context, id)
            .max(
                Comparator.comparing((SchemaVersion one) -> !one.deleted())
                    .thenComparing(one -> one.deleted() && one.equals(written))
                    .thenComparing(one -> one.content().equals(present)))
            .orElseThrow();
    return new SchemaImage(
        subjects, ids.withSchema(context, id, owner.content()), configs, modes, foreignKeys);
  }

  /**
   * The one instance of a version's content. Its text is also shared with the other image of the
   * node that leads the registry, which has that of the coordinator and that of its follower.
   */
  private SchemaContent shared(String context, SchemaVersion version) {
    SchemaContent content = version.content();
    return schema(context, version.id())
        .filter(content::equals)
        .orElseGet(
            () ->
                new SchemaContent(
                    content.type().intern(),
                    content.text().intern(),
                    content.references(),
                    content.metadata().intern(),
                    content.ruleSet().intern()));
  }
}
