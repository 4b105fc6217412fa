package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.JsonMap;
import io.millrace.schema.format.CompatibilityLevel;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaWarnings;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** The export of a registry, without ids and numbers of versions: each registry gives its own. */
final class SchemasExport {
  private final Registry registry;
  private final CompatibilityLevel common;

  SchemasExport(Registry registry) {
    this.registry = registry;
    this.common = registry.levelInForce(Registry.ALL_SUBJECTS);
  }

  Map<String, Object> all() {
    Map<String, Object> subjects = new TreeMap<>();
    registry.subjects().forEach(name -> subjects.put(name, subject(name)));
    Map<String, Object> all = new TreeMap<>();
    if (common != CompatibilityLevel.BACKWARD) {
      all.put("compatibility", YamlValue.spelled(common));
    }
    if (!subjects.isEmpty()) {
      all.put("subjects", subjects);
    }
    return all;
  }

  private Map<String, Object> subject(String name) {
    CompatibilityLevel level = registry.levelInForce(name);
    boolean hasLevel = level != common || registry.level(name).isPresent();
    List<Object> versions = new ArrayList<>();
    List<Integer> earlier = new ArrayList<>();
    for (int number : registry.versions(name)) {
      Map<String, Object> version = version(name, number);
      // The level may have been another when the version was registered.
      if (!earlier.isEmpty() && isBreaking(name, number, earlier, level)) {
        version.put("breaking", true);
        hasLevel = true;
      }
      earlier.add(number);
      versions.add(version);
    }
    return hasLevel
        ? JsonMap.of("compatibility", YamlValue.spelled(level), "versions", versions)
        : Map.of("versions", versions);
  }

  private boolean isBreaking(
      String subject, int number, List<Integer> earlier, CompatibilityLevel level) {
    IntFunction<ParsedSchema> versions = each -> registry.text(subject, each).parse(true);
    ParsedSchema schema = versions.apply(number);
    return !level.problems(schema, earlier, versions).isEmpty()
        || SchemaWarnings.misreading(schema, earlier, versions::apply).isPresent();
  }

  private Map<String, Object> version(String subject, int number) {
    JsonObject stored = registry.version(subject, number);
    SchemaText text = registry.text(subject, number);
    Map<String, Object> version = new TreeMap<>(Comparator.reverseOrder());
    version.put("type", YamlValue.spelled(text.format()));
    version.put("schema", text.text());
    if (!text.references().isEmpty()) {
      version.put(
          "references",
          Registry.references(stored).stream().map(each -> reference(subject, each)).toList());
    }
    Registry.CONTRACT.forEach(
        (key, member) ->
            Optional.ofNullable(stored.getJsonObject(member))
                .ifPresent(json -> version.put(key, json.encode())));
    return version;
  }

  private Map<String, Object> reference(String from, JsonObject stored) {
    String subject = stored.getString("subject");
    int index =
        registry.versions(Registry.referred(from, subject)).indexOf(stored.getInteger("version"));
    if (index < 0) {
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          "subject %s refers to a deleted version of %s, which a file cannot hold"
              .formatted(from, subject));
    }
    return JsonMap.of("name", stored.getString("name"), "subject", subject, "version", index + 1);
  }
}
