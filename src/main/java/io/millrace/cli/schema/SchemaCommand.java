package io.millrace.cli.schema;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.InputFile;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.RegistryOptions;
import io.millrace.cli.common.Table;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import io.millrace.schema.format.SchemaFormat;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code schema} command, with a method for each of its subcommands. */
@Command(
    name = "schema",
    description = "List, register, check and delete schemas in the schema registry.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class SchemaCommand extends CommandGroup {
  private static final String SUBJECT = "The subject, such as orders-value.";

  /** The option that names the registry. */
  static final class Address {
    @Option(
        names = "--registry",
        paramLabel = "URL",
        description =
            "The registry (default: $${MILLRACE_REGISTRY}, that of -b or the profile, or else http://127.0.0.1:8080/registry).")
    private @Nullable String url;
  }

  /** A schema in a file. */
  static final class SchemaFile {
    @Parameters(index = "0", paramLabel = "SUBJECT", description = SUBJECT)
    private String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema.")
    private Path file;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description =
            "The schema type: avro, json or protobuf (default: protobuf for .proto, json for"
                + " .json that is not an Avro record or enum, else avro).")
    private @Nullable SchemaFormat type;

    @Option(
        names = "--reference",
        paramLabel = "NAME=SUBJECT:VERSION",
        description = "A schema reference; may be repeated.")
    private Map<String, String> references = new LinkedHashMap<>();

    @Option(
        names = "--force",
        description =
            "Accept a compatible change that Avro's readers misread, such as a decimal's scale.")
    private boolean force;

    /** The reason why this schema needs {@code --force}; empty if it does not, or has it. */
    Optional<String> refusal(SchemaReaders readers, JsonObject body) throws InterruptedException {
      return force
          ? Optional.empty()
          : readers.misreading(body).map(change -> change + "; to accept that, add --force");
    }

    String path() {
      return "/subjects/" + RegistryOptions.segment(subject) + "/versions";
    }

    JsonObject body() {
      JsonArray all = new JsonArray();
      references.forEach(
          (reference, target) -> {
            int colon = target.lastIndexOf(':');
            all.add(
                new JsonObject()
                    .put("name", reference)
                    .put("subject", target.substring(0, Math.max(0, colon)))
                    .put("version", number(target.substring(colon + 1))));
          });
      String text = text();
      return new JsonObject()
          .put("schemaType", (type == null ? guessedType(text) : type).name())
          .put("references", all)
          .put("schema", text);
    }

    private SchemaFormat guessedType(String text) {
      String name = file.toString().toLowerCase(Locale.ROOT);
      if (name.endsWith(".proto")) {
        return SchemaFormat.PROTOBUF;
      }
      return name.endsWith(".json") && !SchemaFormat.isNamedAvroType(text)
          ? SchemaFormat.JSON
          : SchemaFormat.AVRO;
    }

    /** Posts the schema; a refusal of its text says as what that was read. */
    JsonObject post(RegistryOptions registry, String path, JsonObject body)
        throws InterruptedException {
      try {
        return new JsonObject(registry.send("POST", path, body));
      } catch (StreamException e) {
        if (!String.valueOf(e.getMessage()).endsWith("(42201)")) {
          throw e;
        }
        throw new StreamException(e.code(), e.getMessage() + "; " + readAs(body), e);
      }
    }

    private String readAs(JsonObject body) {
      String format =
          switch (SchemaFormat.valueOf(body.getString("schemaType"))) {
            case AVRO -> "Avro";
            case JSON -> "JSON Schema";
            case PROTOBUF -> "Protobuf";
          };
      return file + " was read as " + format + "; --type names another format";
    }

    /** The text in whatever Unicode encoding the file has. */
    private String text() {
      try {
        return UserText.read(InputFile.of(file.toString()).open());
      } catch (CharacterCodingException e) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST, file + ": " + e.getMessage() + "; save it as UTF-8", e);
      } catch (IOException e) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST, "cannot read " + file + ": " + e.getMessage(), e);
      }
    }

    private static int number(String version) {
      try {
        return version.equals("latest") ? -1 : Integer.parseInt(version);
      } catch (NumberFormatException e) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "'" + version + "' is not a version; write --reference NAME=SUBJECT:VERSION",
            e);
      }
    }
  }

  public SchemaCommand() {
    super("list, get, register, check, delete, compatibility or adopt");
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "List the subjects with their latest versions.",
      sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin Address address, @Mixin OutputOption output)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    String latest = registry.send("GET", "/schemas?latestOnly=true", null);
    if (output.isJson()) {
      print(latest);
      return;
    }
    Table table = new Table("SUBJECT", "VERSION", "ID", "TYPE");
    for (Object each : new JsonArray(latest)) {
      JsonObject version = (JsonObject) each;
      table.row(
          version.getString("subject"),
          version.getInteger("version").toString(),
          version.getInteger("id").toString(),
          version.getString("schemaType", "AVRO"));
    }
    table.lines().forEach(this::print);
  }

  @Command(name = "get", description = "Print a schema.", sortOptions = false)
  void get(
      @Mixin ClientOptions client,
      @Mixin Address address,
      @Parameters(paramLabel = "SUBJECT", description = SUBJECT) String subject,
      @Option(
              names = "--version",
              paramLabel = "N",
              description = "The version (default: ${DEFAULT-VALUE}).",
              defaultValue = "latest")
          String version)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    print(
        registry.send(
            "GET",
            "/subjects/%s/versions/%s/schema"
                .formatted(RegistryOptions.segment(subject), RegistryOptions.segment(version)),
            null));
  }

  @Command(
      name = "register",
      description = "Register a schema as the next version of a subject, and print its id.",
      sortOptions = false)
  void register(@Mixin ClientOptions client, @Mixin Address address, @Mixin SchemaFile schema)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    JsonObject body = schema.body();
    SchemaReaders readers = new SchemaReaders(registry, schema.subject);
    Optional<String> refusal = schema.refusal(readers, body);
    if (refusal.isPresent()) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, refusal.get());
    }
    JsonObject answer = schema.post(registry, schema.path(), body);
    print("id " + answer.getInteger("id"));
    warnOfChanges(readers, body);
  }

  private void warnOfChanges(SchemaReaders readers, JsonObject body) throws InterruptedException {
    readers.warnings(body).forEach(warning -> err().println("warning: " + Escapes.show(warning)));
  }

  @Command(
      name = "check",
      description =
          "Check a schema's compatibility with each version of a subject, and list the topic's"
              + " consumer groups.",
      sortOptions = false)
  int check(@Mixin ClientOptions client, @Mixin Address address, @Mixin SchemaFile schema)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    JsonObject body = schema.body();
    JsonArray versions = new JsonArray(registry.send("GET", schema.path(), null));
    for (Object version : versions) {
      JsonObject answer = check(registry, schema, "/" + version, body);
      print("version " + version + ": " + (isCompatible(answer) ? "compatible" : "incompatible"));
      answer.getJsonArray("messages").forEach(message -> print("  " + message));
    }
    JsonObject verdict = check(registry, schema, "", body);
    SchemaReaders readers = new SchemaReaders(registry, schema.subject);
    Optional<String> refusal =
        isCompatible(verdict) ? schema.refusal(readers, body) : Optional.empty();
    boolean allowed = isCompatible(verdict) && refusal.isEmpty();
    print(allowed ? "may be registered" : "may not be registered");
    refusal.ifPresent(reason -> print("  " + Escapes.show(reason)));
    if (verdict.getJsonArray("messages").encode().contains("the schema is not ")) {
      print(schema.readAs(body));
    }
    if (allowed) {
      warnOfChanges(readers, body);
    }
    readers.broken(body, versions).forEach(this::print);
    readers.groups().forEach(this::print);
    return allowed ? ExitCode.OK : ExitCode.FAILED;
  }

  private static JsonObject check(
      RegistryOptions registry, SchemaFile schema, String version, JsonObject body)
      throws InterruptedException {
    String path = "/compatibility" + schema.path() + version + "?verbose=true";
    return schema.post(registry, path, body);
  }

  private static boolean isCompatible(JsonObject answer) {
    return answer.getBoolean("is_compatible");
  }

  @Command(
      name = "delete",
      description = "Soft-delete a subject or one of its versions. Records stay readable.",
      sortOptions = false)
  void delete(
      @Mixin ClientOptions client,
      @Mixin Address address,
      @Parameters(paramLabel = "SUBJECT", description = SUBJECT) String subject,
      @Option(names = "--version", paramLabel = "N", description = "Delete only this version.")
          @Nullable String version,
      @Option(
              names = "--permanent",
              description =
                  "Permanently remove soft-deleted schemas. Records that use them can no longer"
                      + " be deserialized.")
          boolean permanent)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    String path =
        "/subjects/"
            + RegistryOptions.segment(subject)
            + (version == null ? "" : "/versions/" + RegistryOptions.segment(version))
            + "?permanent="
            + permanent;
    print("deleted: " + registry.send("DELETE", path, null));
  }

  @Command(
      name = "compatibility",
      description = "Show or set the compatibility level.",
      sortOptions = false)
  void compatibility(
      @Mixin ClientOptions client,
      @Mixin Address address,
      @Option(
              names = "--subject",
              paramLabel = "SUBJECT",
              description = "Apply to this subject instead of the whole registry.")
          @Nullable String subject,
      @Parameters(
              arity = "0..1",
              paramLabel = "LEVEL",
              description =
                  "none, backward, forward or full. Append _transitive to check against all"
                      + " versions instead of the latest.")
          @Nullable String level)
      throws InterruptedException {
    RegistryOptions registry = client.registry(address.url);
    String path = "/config" + (subject == null ? "" : "/" + RegistryOptions.segment(subject));
    if (level != null) {
      var _ = registry.send("PUT", path, new JsonObject().put("compatibility", level));
    }
    String config = registry.send("GET", path + "?defaultToGlobal=true", null);
    print(new JsonObject(config).getString("compatibilityLevel"));
  }

  @Command(
      name = "adopt",
      description = "Take over the schemas topic of another registry, which must be stopped first.",
      sortOptions = false)
  void adopt(@Mixin ClientOptions client) throws InterruptedException {
    AdminSession.ask(
        client,
        admin -> admin.alterTopic(InternalTopics.SCHEMAS, Map.of("schema.registry", "true")));
    print("adopted: only this server's registry writes to " + InternalTopics.SCHEMAS + " now");
  }
}
