package io.millrace.cli.schema;

import io.millrace.cli.common.RegistryOptions;
import io.millrace.cli.common.RegistrySchemas;
import io.millrace.cli.common.Table;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaWarnings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The readers of a subject, whom a new schema may break: which versions cannot read its records,
 * and which consumer groups read the topic, with the versions that their clients have looked up.
 */
final class SchemaReaders {
  private static final String NONE = "-";

  private final RegistryOptions registry;
  private final RegistrySchemas schemas;
  private final String subject;
  private final String topic;

  SchemaReaders(RegistryOptions registry, String subject) {
    this.registry = registry;
    this.schemas = new RegistrySchemas(registry);
    this.subject = "/subjects/" + RegistryOptions.segment(subject);
    this.topic = SubjectName.of(subject).topic();
  }

  /**
   * A line for each version with which nobody can read records of a new schema.
   *
   * @param schema as in a request to register it
   */
  List<String> broken(JsonObject schema, JsonArray versions) throws InterruptedException {
    ParsedSchema written;
    try {
      written = schemas.parsed("in the file", schema);
    } catch (StreamException e) {
      // Whoever asks has been told already why it is not valid.
      return new ArrayList<>();
    }
    List<String> lines = new ArrayList<>();
    for (Object version : versions) {
      ParsedSchema reader = schemas.schema(subject + "/versions/" + version);
      List<String> problems =
          reader.format() == written.format()
              ? reader.problemsReading(written)
              : List.of("they are " + written.format());
      if (!problems.isEmpty()) {
        lines.add(
            "readers with version %s cannot read new records: %s"
                .formatted(version, String.join("; ", problems)));
      }
    }
    return lines;
  }

  /**
   * The {@link SchemaWarnings} of a valid schema, or the reason that they are not known.
   *
   * @param schema as in a request to register it
   */
  List<String> warnings(JsonObject schema) throws InterruptedException {
    if (!SchemaFormat.AVRO.name().equals(schema.getString("schemaType"))) {
      return List.of();
    }
    try {
      return SchemaWarnings.of(schemas.parsed("in the file", schema), versions(), this::version);
    } catch (StreamException e) {
      return List.of("not all versions are compared: " + e.getMessage());
    }
  }

  /**
   * The {@link SchemaWarnings#misreading} of a schema that the subject does not have yet.
   *
   * @param schema as in a request to register it
   */
  Optional<String> misreading(JsonObject schema) throws InterruptedException {
    if (!SchemaFormat.AVRO.name().equals(schema.getString("schemaType"))) {
      return Optional.empty();
    }
    Optional<String> change;
    try {
      change =
          SchemaWarnings.misreading(
              schemas.parsed("in the file", schema), versions(), this::version);
    } catch (StreamException e) {
      if (e.code() == ErrorCode.CONNECTION_LOST) {
        throw e;
      }
      // A new subject, an invalid schema, or versions that cannot be read. The registry's refusal
      // or the warnings name the latter two.
      return Optional.empty();
    }
    return change.isEmpty() || isRegistered(schema) ? Optional.empty() : change;
  }

  private boolean isRegistered(JsonObject schema) throws InterruptedException {
    try {
      registry.send("POST", subject, schema);
      return true;
    } catch (StreamException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  private List<Integer> versions() throws InterruptedException {
    return new JsonArray(registry.send("GET", subject + "/versions", null))
        .stream().map(Integer.class::cast).toList();
  }

  private ParsedSchema version(int number) throws InterruptedException {
    return schemas.schema(subject + "/versions/" + number);
  }

  /** The consumer groups that read the topic, with their members' clients. */
  List<String> groups() throws InterruptedException {
    Table table = new Table("GROUP", "CLIENT", "HOST", "LOOKED UP");
    boolean any = false;
    try {
      Map<String, String> lookups = lookups();
      for (Object each : registry.askBroker("v1/groups").getJsonArray("groups")) {
        String name = ((JsonObject) each).getString("name");
        JsonObject group = registry.askBroker("v1/groups/" + RegistryOptions.segment(name));
        any |= add(name, group, lookups, table);
      }
    } catch (StreamException e) {
      return List.of("the groups that read " + topic + " are not known: " + e.getMessage());
    }
    return any ? table.lines() : List.of("no group reads " + topic);
  }

  /** The version that was last looked up from each host. */
  private Map<String, String> lookups() throws InterruptedException {
    Map<String, String> versions = new HashMap<>();
    for (Object each : new JsonArray(registry.send("GET", subject + "/lookups", null))) {
      JsonObject lookup = (JsonObject) each;
      versions.putIfAbsent(
          lookup.getString("clientHost"), "version " + lookup.getInteger("version"));
    }
    return versions;
  }

  /** Adds those members that read the topic; false if the group does not. */
  private boolean add(String name, JsonObject group, Map<String, String> lookups, Table table) {
    Set<String> readers =
        group.getJsonArray("partitions").stream()
            .map(JsonObject.class::cast)
            .filter(partition -> partition.getString("topic").equals(topic))
            .map(partition -> partition.getString("memberId", NONE))
            .collect(Collectors.toSet());
    boolean hasMembers = false;
    for (Object each : group.getJsonArray("members")) {
      JsonObject member = (JsonObject) each;
      if (readers.contains(member.getString("memberId"))) {
        String host = member.getString("clientHost");
        table.row(name, member.getString("clientId"), host, lookups.getOrDefault(host, NONE));
        hasMembers = true;
      }
    }
    if (!hasMembers && !readers.isEmpty()) {
      table.row(name, NONE, NONE, NONE);
    }
    return !readers.isEmpty();
  }
}
