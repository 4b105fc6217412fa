package io.millrace.cli.apply;

import io.millrace.model.ErrorCode;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.format.CompatibilityLevel;
import io.millrace.schema.format.SchemaFormat;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests to a cluster's schema registry that an export and a plan need. */
final class Registry {
  /** The name that stands for the whole registry in requests about compatibility. */
  static final String ALL_SUBJECTS = "";

  /** The members of a version beside its schema, by their keys in the file. */
  static final Map<String, String> CONTRACT = Map.of("metadata", "metadata", "rule-set", "ruleSet");

  private final Cluster cluster;
  private final Map<String, JsonObject> fetched = new HashMap<>();

  Registry(Cluster cluster) {
    this.cluster = cluster;
  }

  /** The subjects of all contexts. */
  List<String> subjects() {
    return new JsonArray(get("/subjects?subjectPrefix=:*:"))
        .stream().map(String.class::cast).toList();
  }

  /** The numbers of the versions that are not deleted, ascending. */
  List<Integer> versions(String subject) {
    return Replies.unless(
            ErrorCode.NOT_FOUND, () -> new JsonArray(get(path(subject) + "/versions")))
        .orElseGet(JsonArray::new)
        .stream()
        .map(Integer.class::cast)
        .toList();
  }

  JsonObject version(String subject, int number) {
    return fetched.computeIfAbsent(
        path(subject) + "/versions/" + number + "?deleted=true", path -> new JsonObject(get(path)));
  }

  SchemaText text(String subject, int number) {
    JsonObject version = version(subject, number);
    Map<String, SchemaText> direct = new LinkedHashMap<>();
    for (JsonObject each : references(version)) {
      direct.put(
          each.getString("name"),
          text(referred(subject, each.getString("subject")), each.getInteger("version")));
    }
    return SchemaText.of(
        SchemaFormat.valueOf(version.getString("schemaType", "AVRO")),
        version.getString("schema"),
        direct);
  }

  static List<JsonObject> references(JsonObject version) {
    return version.getJsonArray("references", new JsonArray()).stream()
        .map(JsonObject.class::cast)
        .toList();
  }

  /** The full name of a subject in a reference, which is in the context of its schema. */
  static String referred(String from, String subject) {
    return SubjectName.in(SubjectName.of(from).context(), subject).toString();
  }

  /** The number of the version that has this schema. */
  Optional<Integer> find(String subject, JsonObject schema) {
    return Replies.unless(
        ErrorCode.NOT_FOUND,
        () ->
            new JsonObject(cluster.registry("POST", path(subject), schema)).getInteger("version"));
  }

  /** Registers a schema, and returns the number of its version. */
  int register(String subject, JsonObject schema) {
    cluster.registry("POST", path(subject) + "/versions", schema);
    return new JsonObject(cluster.registry("POST", path(subject), schema)).getInteger("version");
  }

  /** The level that is set for the subject itself. */
  Optional<CompatibilityLevel> level(String subject) {
    return Replies.unless(
            ErrorCode.NOT_FOUND, () -> new JsonObject(get("/config" + segment(subject))))
        .map(config -> config.getString("compatibilityLevel"))
        .map(CompatibilityLevel::valueOf);
  }

  CompatibilityLevel levelInForce(String subject) {
    return CompatibilityLevel.valueOf(
        new JsonObject(get("/config" + segment(subject) + "?defaultToGlobal=true"))
            .getString("compatibilityLevel"));
  }

  void setLevel(String subject, CompatibilityLevel level) {
    cluster.registry(
        "PUT", "/config" + segment(subject), new JsonObject().put("compatibility", level.name()));
  }

  String mode(String subject) {
    return new JsonObject(get("/mode" + segment(subject) + "?defaultToGlobal=true"))
        .getString("mode");
  }

  private String get(String path) {
    return cluster.registry("GET", path, null);
  }

  private static String path(String subject) {
    return "/subjects" + segment(subject);
  }

  private static String segment(String subject) {
    return subject.equals(ALL_SUBJECTS)
        ? ""
        : "/" + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
