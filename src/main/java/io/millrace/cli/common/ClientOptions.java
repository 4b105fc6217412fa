package io.millrace.cli.common;

import io.millrace.cli.common.Profiles.Profile;
import io.millrace.client.Admin;
import io.millrace.client.ClientSettings;
import io.millrace.client.ClusterDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.ShellCommand;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Options of every command that talks to a broker: its address, and settings of the client. */
public final class ClientOptions {
  private static final String PROGRAM = "millrace ";

  /** The commands that can delete something, and so say which profile they use. */
  private static final Pattern DELETING =
      Pattern.compile(
          "delete.*|remove|purge|forget|accept-loss|alter|set|unset|reset|seek|apply|failover|claim-store");

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      description =
          "The broker's TCP address (default: MILLRACE_BOOTSTRAP_SERVER, or else 127.0.0.1:7070);"
              + " over WebSocket its HTTP address (default: 127.0.0.1:8080).")
  private @Nullable String bootstrapServer;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "A saved address and credentials (default: MILLRACE_PROFILE, or else the current profile).")
  private @Nullable String profileName;

  /**
   * Chosen once, so that a command stays with its cluster while another changes the current
   * profile.
   */
  private Optional<Profile> profile = Optional.empty();

  private boolean isProfileChosen;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Mixin private LoginOptions login = new LoginOptions();

  @Option(
      names = "--property",
      paramLabel = "NAME=VALUE",
      description = "A client setting, such as request.timeout.ms=5000; may be repeated.")
  private Map<String, String> properties = new LinkedHashMap<>();

  /**
   * Settings for a client: those that the command chooses, overridden by the profile or the user's
   * settings file, the environment, and what was given on the command line.
   */
  public Map<String, String> settings(Map<String, String> chosen) {
    Map<String, String> settings = new LinkedHashMap<>(chosen);
    settings.putIfAbsent("client.id", "millrace-cli");
    settings.putIfAbsent(ClientSettings.NODE_DISCOVERY_ENABLE.name(), "false");
    Optional<Profile> used = profile();
    boolean isWebSocket = "websocket".equals(chosen.get("via"));
    if (used.isPresent() && isWebSocket && givenAddress() == null) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "profile '%s' has a TCP address; for WebSocket, give --profile and the HTTP address with -b"
              .formatted(used.get().name()));
    } else if (used.isPresent()) {
      settings.putAll(used.get().settings());
    } else if (!isWebSocket) {
      // Both name the TCP address.
      settings.putAll(SavedClientSettings.read(environment()));
    }
    if (bootstrapServer != null) {
      settings.put("bootstrap.servers", bootstrapServer);
    }
    boolean hasOwnLogin = used.isPresent() && LoginOptions.areIn(used.get().settings());
    LoginOptions.override(settings, login.settings(hasOwnLogin ? Map.of() : environment()));
    LoginOptions.override(settings, properties);
    String tls = settings.get(ClientSettings.TLS_ENABLED.name());
    if (tls == null ? namesHttpsRegistry() : tls.equals("false")) {
      // They are for the registry alone. Otherwise the client takes them for a forgotten
      // tls.enabled.
      settings.keySet().removeAll(RegistryTls.FILES);
    }
    return settings;
  }

  /** The settings on the command line alone, over those of a profile that it names. */
  public Map<String, String> givenSettings() {
    Map<String, String> settings = new LinkedHashMap<>();
    if (profileName != null) {
      settings.putAll(new Profiles(environment()).read(profileName).settings());
    }
    if (bootstrapServer != null) {
      settings.put(Profiles.ADDRESS, bootstrapServer);
    }
    settings.putAll(login.trust());
    LoginOptions.override(settings, login.settings(Map.of()));
    LoginOptions.override(settings, properties);
    return settings;
  }

  private Map<String, String> environment() {
    return CommandVariables.of(command);
  }

  private @Nullable String givenAddress() {
    return properties.getOrDefault(Profiles.ADDRESS, bootstrapServer);
  }

  private Optional<Profile> profile() {
    return profile(false);
  }

  /**
   * The profile to use. The current one yields to any address, so that its credentials go to no
   * other cluster.
   *
   * @param hasOtherTarget true if the command talks only to a registry that the user has named
   */
  private Optional<Profile> profile(boolean hasOtherTarget) {
    if (!isProfileChosen) {
      Profiles all = new Profiles(environment());
      String name =
          profileName == null ? environment().getOrDefault(Profiles.VARIABLE, "") : profileName;
      if (profileName == null
          && name.isEmpty()
          && !hasOtherTarget
          && givenAddress() == null
          && environment().getOrDefault(SavedClientSettings.ADDRESS, "").isBlank()) {
        name = all.current();
      }
      profile =
          name.isEmpty() && profileName == null ? Optional.empty() : Optional.of(all.read(name));
      isProfileChosen = true;
      profile.ifPresent(this::announce);
    }
    return profile;
  }

  private void announce(Profile used) {
    if (command != null && DELETING.matcher(command.name()).matches()) {
      command
          .commandLine()
          .getErr()
          .printf(
              "millrace: using profile %s (%s)%n",
              used.name(), Objects.requireNonNullElse(givenAddress(), used.address()))
          .flush();
    }
  }

  /**
   * The registry of the option, or else of the profile or the environment; null if none names one.
   */
  private @Nullable String namedRegistry(@Nullable String option) {
    if (option != null) {
      return option;
    }
    return profile().isPresent()
        ? profile().get().registry()
        : environment().get(RegistryOptions.VARIABLE);
  }

  private LoginOptions httpLogin() {
    return profile().map(login::orElse).orElse(login);
  }

  private RegistryOptions registryAt(@Nullable String url, Map<String, String> settings) {
    Map<String, String> files =
        new LinkedHashMap<>(profile().map(Profile::settings).orElse(Map.of()));
    files.putAll(login.trust());
    files.putAll(properties);
    return new RegistryOptions(url, httpLogin(), settings, files);
  }

  /**
   * The registry for a command that needs no broker: a named one, that of {@code -b} or the
   * profile, or else this machine's.
   */
  public RegistryOptions registry(@Nullable String option) throws InterruptedException {
    boolean hasProfile =
        profile(option != null || environment().containsKey(RegistryOptions.VARIABLE)).isPresent();
    // A misspelt name is refused.
    var _ = SettingValues.of(ClientSettings.all(), properties);
    if (option == null
        && (bootstrapServer != null || (hasProfile && namedRegistry(null) == null))) {
      try (AdminSession session = new AdminSession(this)) {
        return brokersRegistry(null, session.admin());
      }
    }
    return registryAt(namedRegistry(option), settings(Map.of()));
  }

  private boolean namesHttpsRegistry() {
    OptionSpec option = command == null ? null : command.findOption("--registry");
    String named =
        option == null
            ? profile().map(Profile::registry).orElse(null)
            : namedRegistry(option.getValue());
    return named != null && RegistryOptions.isHttps(named);
  }

  /**
   * The registry, with the same login: the one that the user names, or else the broker's.
   *
   * @param settings with which {@code admin} is connected
   */
  public RegistrySchemas schemas(
      @Nullable String registry, Map<String, String> settings, Admin admin)
      throws InterruptedException {
    return new RegistrySchemas(
        namedRegistry(registry) == null
            ? BrokerRegistry.find(settings, admin, url -> registryAt(url, settings))
            : registryAt(namedRegistry(registry), settings));
  }

  /** The broker's own registry; one that the user names must belong to the same cluster. */
  public RegistryOptions brokersRegistry(@Nullable String registry, Admin admin)
      throws InterruptedException {
    Map<String, String> settings = settings(Map.of());
    if (namedRegistry(registry) == null) {
      return BrokerRegistry.find(settings, admin, url -> registryAt(url, settings));
    }
    RegistryOptions named = registryAt(namedRegistry(registry), settings);
    Optional<ClusterDetails> cluster =
        AdminSession.unless(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, admin.describeCluster());
    if (cluster.isPresent()) {
      BrokerRegistry.requireCluster(named, cluster.get().clusterId());
    }
    return named;
  }

  /** See {@link LoginOptions#authorization}. */
  public Optional<String> authorization(URI target) {
    return httpLogin().authorization(settings(Map.of()), target);
  }

  /** The address as the user gave it, without a port if none was given; by default this machine. */
  public String bootstrapServer() {
    return bootstrapServer == null ? "127.0.0.1" : bootstrapServer;
  }

  /**
   * A command for the same broker, for the user to copy: it begins with the program as the user
   * calls it, and has the options that were given.
   *
   * @param command of this program or another one, which stays as it is
   */
  public String forCopying(String command) {
    if (!command.startsWith(PROGRAM)) {
      return command;
    }
    StringBuilder options = new StringBuilder();
    profile().ifPresent(used -> options.append(" --profile ").append(used.name()));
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
}
