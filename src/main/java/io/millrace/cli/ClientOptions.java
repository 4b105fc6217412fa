package io.millrace.cli;

import io.millrace.client.Admin;
import io.millrace.client.ClientSettings;
import io.millrace.client.ClusterDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.ShellCommand;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of every command that talks to a broker: its address, and settings of the client. */
final class ClientOptions {
  private static final String PROGRAM = "millrace ";

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      description =
          "The broker's TCP address (default: MILLRACE_BOOTSTRAP_SERVER, or else 127.0.0.1:7070);"
              + " over WebSocket its HTTP address (default: 127.0.0.1:8080).")
  private @Nullable String bootstrapServer;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Mixin private LoginOptions login = new LoginOptions();

  @Option(
      names = "--property",
      paramLabel = "NAME=VALUE",
      description = "A client setting, such as request.timeout.ms=5000; may be repeated.")
  private Map<String, String> properties = new LinkedHashMap<>();

  /**
   * Settings for a client: those that the command chooses, overridden by the user's settings file,
   * the environment, and what was given on the command line.
   */
  Map<String, String> settings(Map<String, String> chosen) {
    Map<String, String> settings = new LinkedHashMap<>(chosen);
    settings.putIfAbsent("client.id", "millrace-cli");
    if (!"websocket".equals(chosen.get("via"))) {
      // Both name the TCP address.
      settings.putAll(SavedClientSettings.read(System.getenv()));
    }
    if (bootstrapServer != null) {
      settings.put("bootstrap.servers", bootstrapServer);
    }
    LoginOptions.override(settings, login.settings(System.getenv()));
    LoginOptions.override(settings, properties);
    String tls = settings.get(ClientSettings.TLS_ENABLED.name());
    if (tls == null ? namesHttpsRegistry() : tls.equals("false")) {
      // They are for the registry alone. Otherwise the client takes them for a forgotten
      // tls.enabled.
      settings.keySet().removeAll(RegistryTls.FILES);
    }
    return settings;
  }

  private boolean namesHttpsRegistry() {
    OptionSpec option = command == null ? null : command.findOption("--registry");
    return option != null && RegistryOptions.isHttps(RegistryOptions.url(option.getValue()));
  }

  /**
   * The registry, with the same login: the one that the user names, or else the broker's.
   *
   * @param settings with which {@code admin} is connected
   */
  RegistrySchemas schemas(@Nullable String registry, Map<String, String> settings, Admin admin)
      throws InterruptedException {
    return new RegistrySchemas(
        registry == null && System.getenv(RegistryOptions.VARIABLE) == null
            ? BrokerRegistry.find(
                settings, admin, url -> new RegistryOptions(url, login, settings, properties))
            : new RegistryOptions(registry, login, settings, properties));
  }

  /** The broker's own registry; one that the user names must belong to the same cluster. */
  RegistryOptions brokersRegistry(@Nullable String registry, Admin admin)
      throws InterruptedException {
    Map<String, String> settings = settings(Map.of());
    if (registry == null && System.getenv(RegistryOptions.VARIABLE) == null) {
      return BrokerRegistry.find(
          settings, admin, url -> new RegistryOptions(url, login, settings, properties));
    }
    RegistryOptions named = new RegistryOptions(registry, login, settings, properties);
    Optional<ClusterDetails> cluster =
        AdminSession.unless(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, admin.describeCluster());
    if (cluster.isPresent()) {
      BrokerRegistry.requireCluster(named, cluster.get().clusterId());
    }
    return named;
  }

  /** See {@link LoginOptions#authorization}. */
  Optional<String> authorization(URI target) {
    return login.authorization(settings(Map.of()), target);
  }

  /** The address as the user gave it, without a port if none was given; by default this machine. */
  String bootstrapServer() {
    return bootstrapServer == null ? "127.0.0.1" : bootstrapServer;
  }

  /**
   * A command for the same broker, for the user to copy: it begins with the program as the user
   * calls it, and has the options that were given.
   *
   * @param command of this program or another one, which stays as it is
   */
  String forCopying(String command) {
    if (!command.startsWith(PROGRAM)) {
      return command;
    }
    StringBuilder options = new StringBuilder();
    if (bootstrapServer != null) {
      options.append(" -b ").append(ShellCommand.quoted(bootstrapServer));
    }
    options.append(login.forCopying());
    properties.forEach(
        (name, value) ->
            options
                .append(" --property ")
                .append(ShellCommand.quoted(LoginOptions.shown(name, value))));
    // Behind a double dash there are no options.
    int end = command.indexOf(" -- ");
    return ShellCommand.quoted(System.getProperty("millrace.program", PROGRAM.strip()))
        + command.substring(PROGRAM.length() - 1, end < 0 ? command.length() : end)
        + (command.startsWith(PROGRAM + "log ") ? "" : options) // It reads files.
        + (end < 0 ? "" : command.substring(end));
  }

  /** The number of bootstrap servers, at least 1. */
  int addresses() {
    return Math.max(
        1, ClientSettings.of(settings(Map.of())).get(ClientSettings.BOOTSTRAP_SERVERS).size());
  }
}
