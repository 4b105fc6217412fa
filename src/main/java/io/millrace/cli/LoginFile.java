package io.millrace.cli;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * The log-in in a properties file of Kafka clients: {@code security.protocol}, {@code sasl.*} and
 * trusted certificates in PEM. Its other properties mean Kafka's protocol and are ignored, except
 * {@code tls.enabled}, which says whether the TCP port has TLS if Kafka's port differs. The file
 * may instead have the Java client's {@code sasl.username}, {@code sasl.password} and {@code
 * tls.trust.pem}.
 */
final class LoginFile {
  private LoginFile() {}

  /**
   * The file's properties as settings of this client.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be read or has no log-in
   */
  static Map<String, String> read(Path file) {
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
    if (given.getProperty("security.protocol", "").endsWith("SSL")) {
      settings.put("tls.enabled", "true");
    }
    copy(given, "tls.enabled", settings, "tls.enabled");
    if ("true".equals(settings.get("tls.enabled"))) {
      settings.putAll(trust(given));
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
    return trust(properties(file));
  }

  private static Map<String, String> trust(Properties given) {
    Map<String, String> settings = new HashMap<>();
    if ("PEM".equals(given.getProperty("ssl.truststore.type"))) {
      copy(given, "ssl.truststore.location", settings, "tls.trust.pem");
    }
    copy(given, "tls.trust.pem", settings, "tls.trust.pem");
    return settings;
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
      to.put(newName, value);
    }
  }
}
