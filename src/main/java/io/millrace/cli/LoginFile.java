package io.millrace.cli;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * The log-in in a properties file of Kafka clients: {@code security.protocol}, {@code sasl.*} and
 * trusted certificates in PEM. Its other properties mean Kafka's protocol and are ignored, except
 * {@code tls.enabled}, which says whether the TCP port has TLS if Kafka's port differs.
 */
final class LoginFile {
  private LoginFile() {}

  /**
   * The file's properties as settings of this client.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be read or has no log-in
   */
  static Map<String, String> read(Path file) {
    Properties given;
    try {
      given = UserText.properties(file);
    } catch (IOException | IllegalArgumentException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, file + " cannot be read: " + e, e);
    }
    Map<String, String> settings = new HashMap<>();
    copy(given, "sasl.jaas.config", settings, "sasl.jaas.config");
    copy(given, "sasl.mechanism", settings, "sasl.mechanism");
    if (settings.size() < 2) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, file + " has no sasl.mechanism and sasl.jaas.config");
    }
    if (given.getProperty("security.protocol", "").endsWith("SSL")) {
      settings.put("tls.enabled", "true");
    }
    copy(given, "tls.enabled", settings, "tls.enabled");
    if ("true".equals(settings.get("tls.enabled"))
        && "PEM".equals(given.getProperty("ssl.truststore.type"))) {
      copy(given, "ssl.truststore.location", settings, "tls.trust.pem");
    }
    return settings;
  }

  private static void copy(Properties from, String name, Map<String, String> to, String newName) {
    String value = from.getProperty(name);
    if (value != null) {
      to.put(newName, value);
    }
  }
}
