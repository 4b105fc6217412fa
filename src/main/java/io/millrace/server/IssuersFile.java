package io.millrace.server;

import io.millrace.access.login.TokenIssuers;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reader of {@code sasl.oauthbearer.issuers.file}. An issuer in it takes nothing from the
 * node's settings, and its name is the default prefix of its users and groups.
 *
 * <pre>
 * partners:
 *   jwks.endpoint.url: https://login.example.org/jwks
 *   expected.issuer: https://login.example.org
 *   expected.audience: millrace
 * </pre>
 */
final class IssuersFile {
  private static final String AREA = "sasl.oauthbearer.";
  private static final Pattern KEY =
      Pattern.compile("([A-Za-z0-9_-]+)\\.(?:sasl\\.oauthbearer\\.)?(.+)");

  private final Path file;
  private final Map<String, Map<String, String>> byIssuer = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();

  private IssuersFile(Path file) {
    this.file = file;
  }

  /**
   * The issuer in the node's settings, and those in its file.
   *
   * @throws StreamException INVALID_CONFIG with a line for each problem
   */
  static TokenIssuers issuers(SettingValues settings) {
    String file = settings.get(SecuritySettings.OAUTH_ISSUERS_FILE);
    List<SettingValues> others = file.isEmpty() ? List.of() : new IssuersFile(Path.of(file)).read();
    return new TokenIssuers(settings, others, TimeSource.SYSTEM);
  }

  private List<SettingValues> read() {
    SettingsFile.read(file, problems).forEach(this::add);
    if (problems.isEmpty()) {
      byIssuer.forEach(this::check);
    }
    if (!problems.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, String.join("\n", problems));
    }
    return byIssuer.values().stream().map(BrokerSettings::of).toList();
  }

  private void add(String key, SettingsFile.Entry entry) {
    String where = file + ":" + entry.line() + ": ";
    Matcher parts = KEY.matcher(key);
    if (!parts.matches() || key.startsWith(AREA) || key.endsWith(".issuers.file")) {
      problems.add(
          where
              + "'"
              + key
              + "', expected an issuer's name of letters, digits, - and _, and below it its settings");
      return;
    }
    String name = AREA + parts.group(2);
    try {
      BrokerSettings.of(Map.of(name, entry.text()));
      byIssuer.computeIfAbsent(parts.group(1), IssuersFile::defaults).put(name, entry.text());
    } catch (StreamException e) {
      problems.add(where + e.getMessage());
    }
  }

  private static Map<String, String> defaults(String issuer) {
    return new HashMap<>(
        Map.of(
            SecuritySettings.OAUTH_USER_PREFIX.name(), issuer + ":",
            SecuritySettings.OAUTH_GROUPS_PREFIX.name(), issuer + ":"));
  }

  private void check(String issuer, Map<String, String> given) {
    String where = file + ": issuer '" + issuer + "': ";
    try {
      if (new TokenIssuers(BrokerSettings.of(given), List.of(), TimeSource.SYSTEM)
          .all()
          .isEmpty()) {
        problems.add(where + SecuritySettings.OAUTH_JWKS_URL + " is not set");
      }
    } catch (StreamException e) {
      problems.add(where + e.getMessage());
    }
  }
}
