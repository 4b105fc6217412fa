package io.millrace.cli.common;

import io.millrace.client.ClientSettings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.BearerToken;
import io.millrace.model.system.ShellCommand;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Options that say who a command is: a file with a password, or a token. They win over the
 * environment's token, and that over saved settings.
 */
public final class LoginOptions {
  private static final String TOKEN_VARIABLE = "MILLRACE_TOKEN";
  private static final String FILE_VARIABLE = "MILLRACE_TOKEN_FILE";
  private static final String JAAS = ClientSettings.SASL_JAAS_CONFIG.name();
  private static final String TOKEN = ClientSettings.SASL_TOKEN.name();
  private static final String TOKEN_FILE = ClientSettings.SASL_TOKEN_FILE.name();
  private static final String USER = ClientSettings.SASL_USERNAME.name();
  private static final String PASSWORD = ClientSettings.SASL_PASSWORD.name();
  private static final List<List<String>> WAYS =
      List.of(List.of(USER, PASSWORD), List.of(JAAS), List.of(TOKEN), List.of(TOKEN_FILE));
  private static final Pattern CREDENTIALS =
      Pattern.compile("username=\"([^\"]*)\".*password=\"([^\"]*)\"", Pattern.DOTALL);

  @Option(
      names = {"--login", "--command-config"},
      paramLabel = "FILE",
      description =
          "A Kafka client properties file with a user name and password, such as a new broker's"
              + " admin.properties.")
  private @Nullable Path login;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "A file with an OAuth token or a ticket. It is reloaded before the token expires"
              + " (default: "
              + FILE_VARIABLE
              + ").")
  private @Nullable String tokenFile;

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "The token itself (default: "
              + TOKEN_VARIABLE
              + "). Prefer the variable: other users of this machine can see options.")
  private @Nullable String token;

  LoginOptions() {}

  public LoginOptions(@Nullable Path login) {
    this.login = login;
  }

  /** True if the settings have a way to log in. */
  static boolean areIn(Map<String, String> settings) {
    return WAYS.stream().flatMap(List::stream).anyMatch(settings::containsKey);
  }

  /**
   * These options, or the profile's file as that of {@code --login} if only the profile has
   * credentials.
   */
  LoginOptions orElse(Profiles.Profile profile) {
    return login == null && LoginFile.hasPassword(profile.settings())
        ? new LoginOptions(profile.file())
        : this;
  }

  /** Puts settings over others; a way to log in replaces an earlier one. */
  static void override(Map<String, String> settings, Map<String, String> stronger) {
    if (areIn(stronger)) {
      WAYS.stream()
          .filter(way -> way.stream().noneMatch(stronger::containsKey))
          .forEach(way -> way.forEach(settings::remove));
    }
    settings.putAll(stronger);
  }

  /**
   * The settings that the options ask for, or else the environment.
   *
   * @throws StreamException INVALID_CONFIG if there are several, or they cannot be read
   */
  public Map<String, String> settings(Map<String, String> environment) {
    long given = Stream.of(login, tokenFile, token).filter(Objects::nonNull).count();
    String file = environment.getOrDefault(FILE_VARIABLE, "");
    String text = environment.getOrDefault(TOKEN_VARIABLE, "");
    if (given > 1) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "give only one of --login, --token-file and --token");
    } else if (login != null) {
      return LoginFile.read(login);
    } else if (tokenFile != null) {
      return Map.of(TOKEN_FILE, tokenFile);
    } else if (token != null) {
      return Map.of(TOKEN, BearerToken.parse(token, "--token"));
    } else if (!file.isEmpty() && !text.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "set only one of " + FILE_VARIABLE + " and " + TOKEN_VARIABLE);
    } else if (!file.isEmpty()) {
      return Map.of(TOKEN_FILE, file);
    }
    return text.isEmpty() ? Map.of() : Map.of(TOKEN, BearerToken.parse(text, TOKEN_VARIABLE));
  }

  /**
   * The value of the header Authorization; empty for a client that does not log in.
   *
   * @param settings of the client, which may have a token
   * @throws StreamException INVALID_CONFIG if others could read the token on its way
   */
  Optional<String> authorization(Map<String, String> settings, URI target) {
    Map<String, String> own = new HashMap<>(settings);
    own.keySet().retainAll(List.of(TOKEN, TOKEN_FILE));
    Optional<String> bearer = ClientSettings.token(ClientSettings.of(own));
    if (bearer.isPresent() && !BearerToken.isSafeFor(target.toString())) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "a token is sent to other machines only over TLS, and %s://%s has none"
              .formatted(target.getScheme(), target.getHost()));
    }
    return bearer
        .map(one -> "Bearer " + one)
        .or(() -> Optional.ofNullable(login).map(LoginOptions::basic));
  }

  /** See {@link LoginFile#trust(Path)}. */
  Map<String, String> trust() {
    return login == null ? Map.of() : LoginFile.trust(login);
  }

  private static String basic(Path file) {
    Map<String, String> settings = LoginFile.read(file);
    if (settings.containsKey(USER)) {
      return basic(settings.get(USER) + ":" + settings.get(PASSWORD));
    }
    Matcher credentials = CREDENTIALS.matcher(settings.getOrDefault(JAAS, ""));
    if (!credentials.find()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " has no username and password in " + JAAS);
    }
    return basic(credentials.group(1) + ":" + credentials.group(2));
  }

  private static String basic(String pair) {
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
  }

  /** The options as they were given, each after a blank, but without the token. */
  String forCopying() {
    return (login == null ? "" : " --login " + ShellCommand.quoted(login.toString()))
        + (tokenFile == null ? "" : " --token-file " + ShellCommand.quoted(tokenFile))
        + (token == null ? "" : " --token TOKEN");
  }

  /** A client setting as it may be shown. */
  static String shown(String name, String value) {
    return name + "=" + (List.of(PASSWORD, JAAS, TOKEN).contains(name) ? "..." : value);
  }
}
