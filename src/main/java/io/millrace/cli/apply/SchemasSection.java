package io.millrace.cli.apply;

import io.millrace.model.config.Setting;
import io.millrace.model.schema.SchemaException;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.format.CompatibilityLevel;
import io.millrace.schema.format.SchemaFormat;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The subjects of a file, each with its versions from the oldest to the newest. */
final class SchemasSection implements Section {
  private static final String COMPATIBILITY = "compatibility";
  private static final Setting<Boolean> BREAKING = Setting.bool("breaking", false);

  record Subject(
      YamlValue source, String name, Optional<CompatibilityLevel> level, List<Version> versions) {}

  /**
   * A version of a subject.
   *
   * @param contract its metadata and rules, as members of a request
   */
  record Version(
      YamlValue source,
      SchemaFormat format,
      String text,
      List<Reference> references,
      JsonObject contract,
      boolean isBreaking) {}

  /**
   * A reference to another schema.
   *
   * @param version for a subject whose versions are in the file, the place in that list, from 1
   */
  record Reference(YamlValue source, String name, String subject, int version) {}

  private final Subject allSubjects;
  private final Map<String, Subject> subjects = new LinkedHashMap<>();

  SchemasSection(YamlValue source, Surroundings surroundings) {
    source.allow(List.of(COMPATIBILITY, "subjects"));
    allSubjects = new Subject(source, Registry.ALL_SUBJECTS, level(source), List.of());
    for (YamlValue entry : source.entries("subjects")) {
      entry.allow(List.of(COMPATIBILITY, "versions"));
      List<Version> versions =
          entry.find("versions").map(YamlValue::elements).orElse(List.of()).stream()
              .map(each -> version(each, surroundings))
              .toList();
      if (level(entry).isEmpty() && versions.stream().anyMatch(Version::isBreaking)) {
        throw entry.invalid(
            "a subject with a breaking version must name its compatibility, which is set again afterwards");
      }
      String name = name(entry);
      if (subjects.put(name, new Subject(entry, name, level(entry), versions)) != null) {
        throw entry.invalid(name + " is given twice");
      }
    }
  }

  private static String name(YamlValue entry) {
    try {
      return SubjectName.of(entry.name()).requireValid().toString();
    } catch (SchemaException e) {
      throw entry.invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<CompatibilityLevel> level(YamlValue entry) {
    return entry.find(COMPATIBILITY).map(at -> at.oneOf(CompatibilityLevel.values()));
  }

  private static Version version(YamlValue entry, Surroundings surroundings) {
    entry.allow(
        List.of("type", "schema", "file", "references", "breaking", "metadata", "rule-set"));
    if (entry.find("schema").isPresent() == entry.find("file").isPresent()) {
      throw entry.invalid("a version needs exactly one of schema and file");
    }
    JsonObject contract = new JsonObject();
    Registry.CONTRACT.forEach(
        (key, member) -> entry.find(key).ifPresent(at -> contract.put(member, json(at))));
    return new Version(
        entry,
        entry.require("type").oneOf(SchemaFormat.values()),
        entry
            .find("schema")
            .map(YamlValue::text)
            .orElseGet(
                () ->
                    entry
                        .require("file")
                        .as(surroundings.of(entry.file())::file)
                        .replace("\r\n", "\n")),
        entry.find("references").map(YamlValue::elements).orElse(List.of()).stream()
            .map(SchemasSection::reference)
            .toList(),
        contract,
        entry.find("breaking").map(at -> at.as(BREAKING::parse)).orElse(false));
  }

  private static JsonObject json(YamlValue value) {
    try {
      return new JsonObject(value.text());
    } catch (DecodeException e) {
      throw value.invalid(value.name() + " must be the text of a JSON object");
    }
  }

  private static Reference reference(YamlValue entry) {
    entry.allow(List.of("name", "subject", "version"));
    return new Reference(
        entry,
        entry.require("name").text(),
        entry.require("subject").text(),
        entry.require("version").count());
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    new SchemaPlanner(new Registry(cluster), plan, allSubjects, subjects).planAll();
  }
}
