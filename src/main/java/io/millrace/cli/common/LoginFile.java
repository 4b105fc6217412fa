package io.millrace.cli.common;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;

/**
 * The log-in in a properties file of Kafka clients: {@code security.protocol}, {@code sasl.*} and
 * trusted certificates in PEM. Its other properties mean Kafka's protocol and are ignored, except
 * {@code tls.enabled}, which says whether the TCP port has TLS if Kafka's port differs. The file
 * may instead have the Java client's {@code sasl.username}, {@code sasl.password} and {@code
 * tls.trust.pem}.
 */
public final class LoginFile {
  private LoginFile() {}

  /**
   * The file's properties as settings of this client.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be read or has no log-in
   */
  public static Map<String, String> read(Path file) {
    Properties given = properties(file);
    Map<String, String> settings = new HashMap<>();
    copy(given, "sasl.jaas.config", settings, "sasl.jaas.config");
    copy(given, "sasl.mechanism", settings, "sasl.mechanism");
    if (!settings.containsKey("sasl.jaas.config")) {
      copy(given, "sasl.username", settings, "sasl.username");
      copy(given, "sasl.password", settings, "sasl.password");
    }
    if (!hasPassword(settings)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          file
              + " has no sasl.mechanism and sasl.jaas.config, nor sasl.username and sasl.password");
    }
    if (word(given, "security.protocol").endsWith("ssl")) {
      settings.put("tls.enabled", "true");
    }
    if (given.containsKey("tls.enabled")) {
      settings.put("tls.enabled", word(given, "tls.enabled"));
    }
    if ("true".equals(settings.get("tls.enabled"))) {
      settings.putAll(trust(file, given));
    }
    return settings;
  }

  /** True if a file with these settings has a user name and a password. */
  static boolean hasPassword(Map<String, String> settings) {
    return settings.keySet().containsAll(List.of("sasl.mechanism", "sasl.jaas.config"))
        || settings.keySet().containsAll(List.of("sasl.username", "sasl.password"));
  }

  /** The setting of the file's trusted certificates, whether or not the TCP port has TLS. */
  static Map<String, String> trust(Path file) {
    return trust(file, properties(file));
  }

  private static Map<String, String> trust(Path file, Properties given) {
    Map<String, String> settings = new HashMap<>();
    if (word(given, "ssl.truststore.type").equals("pem")) {
      copy(given, "ssl.truststore.location", settings, "tls.trust.pem");
    }
    copy(given, "tls.trust.pem", settings, "tls.trust.pem");
    settings.replaceAll((name, path) -> located(path, file));
    return settings;
  }

  /**
   * The path of the CA file. If nothing is there, the properties may have been copied with it: to
   * the same folder, or with the folder that has it, as in a setup's directory.
   */
  private static String located(String path, Path file) {
    try {
      if (path.isEmpty() || Files.exists(Path.of(path))) {
        return path;
      }
      // The file may have been written on another operating system.
      List<String> names = List.of(path.split("[/\\\\]", -1));
      for (int count = Math.min(2, names.size()); count > 0; count--) {
        Path copy =
            file.resolveSibling(
                String.join("/", names.subList(names.size() - count, names.size())));
        if (Files.isRegularFile(copy)) {
          return copy.toString();
        }
      }
      return path;
    } catch (InvalidPathException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " has an invalid path: " + e.getMessage(), e);
    }
  }

  /** A value that Kafka's clients compare without case and surrounding spaces. */
  private static String word(Properties given, String name) {
    return given.getProperty(name, "").strip().toLowerCase(Locale.ROOT);
  }

  private static Properties properties(Path file) {
    try {
      return UserText.properties(file);
    } catch (IOException | IllegalArgumentException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, file + " cannot be read: " + e, e);
    }
  }

  private static void copy(Properties from, String name, Map<String, String> to, String newName) {
    String value = from.getProperty(name);
    if (value != null) {
      to.put(newName, name.equals("sasl.password") ? value : value.strip());
    }
  }
}
