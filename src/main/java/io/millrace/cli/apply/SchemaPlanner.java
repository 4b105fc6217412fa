package io.millrace.cli.apply;

import io.millrace.cli.apply.SchemasSection.Reference;
import io.millrace.cli.apply.SchemasSection.Subject;
import io.millrace.cli.apply.SchemasSection.Version;
import io.millrace.model.StreamException;
import io.millrace.model.schema.SchemaMode;
import io.millrace.schema.format.CompatibilityLevel;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaWarnings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The planner of changes to the registry. It parses and compares schemas itself, since the registry
 * cannot check one against versions and references that it does not have yet.
 */
final class SchemaPlanner {
  private static final String HOW_TO_BREAK = "; to register it anyway, give it 'breaking: true'";

  private static final int NOT_REGISTERED = 0;

  /** A schema, whose number is known once it is found or registered. */
  private static final class Planned {
    final SchemaText text;
    int number;

    Planned(SchemaText text, int number) {
      this.text = text;
      this.number = number;
    }
  }

  private final Registry registry;
  private final Plan plan;
  private final Subject allSubjects;
  private final Map<String, Subject> subjects;
  private final Map<String, List<Planned>> planned = new HashMap<>();
  private final Set<String> underWay = new HashSet<>();

  SchemaPlanner(Registry registry, Plan plan, Subject allSubjects, Map<String, Subject> subjects) {
    this.registry = registry;
    this.plan = plan;
    this.allSubjects = allSubjects;
    this.subjects = subjects;
  }

  void planAll() {
    planLevel(allSubjects, "~ schemas");
    subjects.values().forEach(subject -> planLevel(subject, "~ subject " + subject.name()));
    subjects.values().forEach(subject -> planFirst(subject, subject.versions().size()));
    planned.forEach(this::warnOfLaterVersion);
    if (!subjects.isEmpty()) {
      plan.onUnnamed("subjects", registry.subjects(), subjects.keySet());
    }
  }

  /**
   * A schema that is put back to an earlier text is found, and does not become the latest again.
   */
  private void warnOfLaterVersion(String subject, List<Planned> versions) {
    int last = versions.isEmpty() ? NOT_REGISTERED : versions.get(versions.size() - 1).number;
    if (last != NOT_REGISTERED) {
      registry.versions(subject).stream()
          .filter(number -> number > last)
          .max(Integer::compare)
          .ifPresent(
              latest ->
                  plan.warn(
                      "the latest version of subject %s is %s, and the file ends with version %s"
                          .formatted(subject, latest, last)));
    }
  }

  private void planLevel(Subject subject, String title) {
    subject
        .level()
        .ifPresent(
            level -> {
              Optional<CompatibilityLevel> now =
                  subject.source().check(() -> registry.level(subject.name()));
              if (!now.equals(subject.level())) {
                plan.add(
                    Plan.Stage.SCHEMAS,
                    subject.source(),
                    title,
                    List.of(
                        SettingChanges.line(
                            "compatibility",
                            now.map(YamlValue::spelled).orElse(""),
                            YamlValue.spelled(level))),
                    () -> registry.setLevel(subject.name(), level));
              }
            });
  }

  /** Plans so many versions of a subject, each after all that it refers to. */
  private List<Planned> planFirst(Subject subject, int count) {
    List<Planned> done = planned.computeIfAbsent(subject.name(), first -> new ArrayList<>());
    while (done.size() < count) {
      Version version = subject.versions().get(done.size());
      if (!underWay.add(subject.name())) {
        throw version.source().invalid("the references of this version lead back to it");
      }
      done.add(version.source().check(() -> planVersion(subject, version, done)));
      underWay.remove(subject.name());
    }
    return done;
  }

  private Planned planVersion(Subject subject, Version version, List<Planned> earlier) {
    Map<Reference, Planned> targets = new LinkedHashMap<>();
    version
        .references()
        .forEach(each -> targets.put(each, each.source().check(() -> target(subject, each))));
    Map<String, SchemaText> direct = new LinkedHashMap<>();
    targets.forEach((reference, target) -> direct.put(reference.name(), target.text));
    SchemaText text = SchemaText.of(version.format(), version.text(), direct);
    Optional<Integer> found =
        targets.values().stream().anyMatch(target -> target.number == NOT_REGISTERED)
            ? Optional.empty()
            : registry.find(subject.name(), request(version, targets));
    List<Planned> pending = earlier.stream().filter(each -> each.number == NOT_REGISTERED).toList();
    if (found.isPresent()) {
      if (!pending.isEmpty()) {
        throw version
            .source()
            .invalid(
                "this version is registered, but one before it is not, and would become the latest; add new versions at the end");
      }
      return new Planned(text, found.get());
    }
    CompatibilityLevel level =
        subject
            .level()
            .or(() -> registry.level(subject.name()))
            .or(allSubjects::level)
            .orElseGet(() -> registry.levelInForce(subject.name()));
    check(subject.name(), version, text.parse(false), level, pending);
    Planned next = new Planned(text, NOT_REGISTERED);
    plan.add(
        Plan.Stage.SCHEMAS,
        version.source(),
        (version.isBreaking() ? "+ breaking version of subject " : "+ version of subject ")
            + subject.name(),
        version.text().lines().toList(),
        () ->
            next.number =
                version.isBreaking()
                    ? registerUnchecked(subject.name(), request(version, targets), level)
                    : registry.register(subject.name(), request(version, targets)));
    return next;
  }

  private Planned target(Subject from, Reference reference) {
    String name = Registry.referred(from.name(), reference.subject());
    Subject subject = subjects.get(name);
    if (subject == null || subject.versions().isEmpty()) {
      return new Planned(registry.text(name, reference.version()), reference.version());
    } else if (reference.version() > subject.versions().size()) {
      throw reference
          .source()
          .invalid(
              "version is %s, but the file lists only %s of subject %s"
                  .formatted(reference.version(), subject.versions().size(), name));
    }
    return planFirst(subject, reference.version()).get(reference.version() - 1);
  }

  private void check(
      String subject,
      Version version,
      ParsedSchema schema,
      CompatibilityLevel level,
      List<Planned> pending) {
    String mode = registry.mode(subject);
    if (!mode.equals(SchemaMode.READWRITE.name())) {
      throw version
          .source()
          .invalid("subject %s takes no new version in mode %s".formatted(subject, mode));
    }
    List<Integer> numbers = new ArrayList<>(registry.versions(subject));
    int last = numbers.isEmpty() ? 0 : Collections.max(numbers);
    IntStream.rangeClosed(last + 1, last + pending.size()).forEach(numbers::add);
    IntFunction<ParsedSchema> earlier =
        number ->
            (number > last ? pending.get(number - last - 1).text : registry.text(subject, number))
                .parse(true);
    List<String> problems = level.problems(schema, numbers, earlier);
    if (version.isBreaking()) {
      return;
    } else if (!problems.isEmpty()) {
      throw version.source().invalid(problems.get(0) + HOW_TO_BREAK);
    }
    Optional<String> misreading = Optional.empty();
    try {
      misreading = SchemaWarnings.misreading(schema, numbers, earlier::apply);
      SchemaWarnings.of(schema, numbers, earlier::apply)
          .forEach(warning -> plan.warn("subject %s: %s".formatted(subject, warning)));
    } catch (StreamException e) {
      plan.warn("subject %s: not all versions are compared: %s".formatted(subject, e.getMessage()));
    }
    if (misreading.isPresent()) {
      throw version.source().invalid(misreading.get() + HOW_TO_BREAK);
    }
  }

  private int registerUnchecked(String subject, JsonObject request, CompatibilityLevel level) {
    registry.setLevel(subject, CompatibilityLevel.NONE);
    try {
      return registry.register(subject, request);
    } finally {
      registry.setLevel(subject, level);
    }
  }

  private static JsonObject request(Version version, Map<Reference, Planned> targets) {
    JsonArray references = new JsonArray();
    targets.forEach(
        (each, target) ->
            references.add(
                JsonObject.of(
                    "name", each.name(), "subject", each.subject(), "version", target.number)));
    return version
        .contract()
        .copy()
        .put("schemaType", version.format().name())
        .put("schema", version.text())
        .put("references", references);
  }
}
