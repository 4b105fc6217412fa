package io.millrace.cli.common;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;

/**
 * Client settings that a user has saved, so that commands need no {@code --bootstrap-server}: the
 * file {@code millrace/client.properties} in the user's configuration folder ({@code
 * XDG_CONFIG_HOME}, or {@code ~/.config}). The variable {@code MILLRACE_BOOTSTRAP_SERVER} overrides
 * the address in it.
 */
public final class SavedClientSettings {
  public static final String ADDRESS = "MILLRACE_BOOTSTRAP_SERVER";

  private SavedClientSettings() {}

  /**
   * The settings; none if the user keeps none.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be read
   */
  static Map<String, String> read(Map<String, String> environment) {
    Path file = file(environment);
    Map<String, String> settings =
        Files.isRegularFile(file) ? readFile(file) : new LinkedHashMap<>();
    String address = environment.getOrDefault(ADDRESS, "");
    if (!address.isBlank()) {
      settings.put("bootstrap.servers", address.strip());
    }
    return settings;
  }

  static Map<String, String> readFile(Path file) {
    try {
      Properties lines = UserText.properties(file);
      Map<String, String> settings = new LinkedHashMap<>();
      lines.stringPropertyNames().forEach(name -> settings.put(name, lines.getProperty(name)));
      return settings;
    } catch (IOException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** False for a user without a home directory, for which Java has the name "?". */
  static boolean hasPlace(Map<String, String> environment) {
    return !environment.getOrDefault("XDG_CONFIG_HOME", "").isEmpty()
        || file(environment).isAbsolute();
  }

  static Path file(Map<String, String> environment) {
    String configured = environment.getOrDefault("XDG_CONFIG_HOME", "");
    Path folder =
        configured.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".config")
            : Path.of(configured);
    return folder.resolve("millrace").resolve("client.properties");
  }
}
