package io.millrace.cli.config;

import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.CommandVariables;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Profiles;
import io.millrace.cli.common.RegistryTls;
import io.millrace.cli.common.SavedClientSettings;
import io.millrace.cli.common.Table;
import io.millrace.client.ClientSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code profile} command, with a method for each of its subcommands. */
@Command(
    name = "profile",
    description = "Manage profiles, which store a cluster's address and credentials.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class ProfileCommand extends CommandGroup {
  public ProfileCommand() {
    super("create, list, use, clear or delete");
  }

  private Profiles profiles() {
    return new Profiles(CommandVariables.of(spec));
  }

  @Command(
      name = "create",
      description = "Save these options as a profile, without connecting.",
      sortOptions = false)
  void create(
      @Mixin ClientOptions client,
      @Option(
              names = "--registry",
              paramLabel = "URL",
              description = "The schema registry (default: that of the broker).")
          @Nullable String registry,
      @Parameters(paramLabel = "NAME", description = "The profile's name, such as prod.")
          String name)
      throws IOException {
    Map<String, String> settings = client.givenSettings();
    if (!settings.containsKey(Profiles.ADDRESS)) {
      throw usageError("a profile needs an address: give --bootstrap-server");
    }
    var _ = SettingValues.of(ClientSettings.all(), settings);
    if (settings.containsKey(ClientSettings.SASL_JAAS_CONFIG.name())) {
      settings.putIfAbsent(
          ClientSettings.SASL_MECHANISM.name(), ClientSettings.SASL_MECHANISM.defaultValue());
    }
    // Later commands run in other folders.
    settings.replaceAll(
        (setting, value) ->
            !value.isEmpty()
                    && (RegistryTls.FILES.contains(setting)
                        || setting.equals(ClientSettings.SASL_TOKEN_FILE.name()))
                ? Path.of(value).toAbsolutePath().toString()
                : value);
    if (registry != null) {
      settings.put(Profiles.REGISTRY, registry);
    }
    print("created: " + name + " in " + profiles().create(name, settings));
    for (String setting : RegistryTls.FILES) {
      String file = settings.getOrDefault(setting, "");
      if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
        err()
            .println(
                Escapes.show(
                    "millrace: %s is '%s', which is not a file that can be read"
                        .formatted(setting, file)));
      }
    }
  }

  @Command(name = "list", aliases = "ls", description = "List all profiles.", sortOptions = false)
  void list(@Mixin OutputOption output) throws IOException {
    String current = profiles().current();
    Table table = new Table("PROFILE", "ADDRESS", "CURRENT");
    JsonArray json = new JsonArray();
    for (Profiles.Profile each : profiles().all()) {
      boolean isCurrent = each.name().equals(current);
      table.row(each.name(), each.address(), isCurrent ? "yes" : "no");
      json.add(
          new JsonObject()
              .put("name", each.name())
              .put("address", each.address())
              .put("current", isCurrent));
    }
    (output.isJson() ? List.of(json.encode()) : table.lines()).forEach(this::print);
  }

  @Command(
      name = "use",
      description = "Set the default profile for commands without an address.",
      sortOptions = false)
  void use(@Parameters(paramLabel = "NAME", description = "The profile's name.") String name)
      throws IOException {
    String address = profiles().read(name).address();
    profiles().use(name);
    print("current profile: " + name + " (" + address + ")");
    noteVariables();
  }

  @Command(name = "clear", description = "Stop using the current profile.", sortOptions = false)
  void clear() throws IOException {
    profiles().use("");
    print("no current profile");
    noteVariables();
  }

  private void noteVariables() {
    for (String variable : List.of(Profiles.VARIABLE, SavedClientSettings.ADDRESS)) {
      if (!CommandVariables.of(spec).getOrDefault(variable, "").isBlank()) {
        err().println("millrace: " + variable + " is set, and overrides this");
      }
    }
  }

  @Command(name = "delete", description = "Delete a profile.", sortOptions = false)
  void delete(@Parameters(paramLabel = "NAME", description = "The profile's name.") String name)
      throws IOException {
    profiles().delete(name);
    print("deleted: " + name);
  }
}
