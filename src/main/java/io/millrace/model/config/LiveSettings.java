package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The broker settings that change while it runs: their names, and the check of a change. */
public final class LiveSettings {
  /** So that the metadata stays small; the longest real values are lists of addresses. */
  private static final int MAX_VALUE_LENGTH = 10_000;

  private static final int MAX_NAME_LENGTH = 255;

  private LiveSettings() {}

  /** The broker setting or log level of this name, whether it is live or not. */
  public static Optional<Setting<?>> named(String name) {
    return LoggerSettings.loggerOf(name)
        .<Setting<?>>map(LoggerSettings::of)
        .or(() -> BrokerSettings.named(name));
  }

  /**
   * The setting with this name here or in Kafka.
   *
   * @throws StreamException INVALID_CONFIG if there is none
   */
  public static Setting<?> require(String name) {
    return named(KafkaNames.here(name)).orElseThrow(() -> unknown(name));
  }

  private static StreamException unknown(String name) {
    String shown = name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    Optional<String> inMs = KafkaNames.inOtherUnit(shown);
    if (inMs.isPresent()) {
      return invalid("%s cannot be set; give %s, in milliseconds".formatted(shown, inMs.get()));
    }
    List<String> similar =
        BrokerSettings.named(TopicDefaults.PREFIX + shown)
            .map(setting -> List.of(setting.name()))
            .orElseGet(() -> BrokerSettings.similarNames(shown));
    return invalid(
        "unknown setting '%s'; %s"
            .formatted(
                shown,
                similar.isEmpty()
                    ? "'millrace config list --all' shows them all"
                    : "did you mean " + String.join(", ", similar) + "?"));
  }

  /**
   * Checks each change by itself.
   *
   * @param changes by their names here or in Kafka; an empty text removes a value
   * @param forNode whether they are for one node, not for the cluster
   * @return the changes by their names here, each value in its canonical form
   * @throws StreamException INVALID_CONFIG with the reason
   */
  public static Map<String, String> checked(Map<String, String> changes, boolean forNode) {
    Map<String, String> checked = new TreeMap<>();
    changes.forEach(
        (name, text) -> {
          Setting<?> setting = require(name);
          checkScope(setting, forNode);
          if (text.length() > MAX_VALUE_LENGTH) {
            throw invalid(
                "%s has %s characters, expected at most %s"
                    .formatted(name, text.length(), MAX_VALUE_LENGTH));
          }
          String value = text.isEmpty() ? text : setting.normalized(text);
          if (value.isEmpty() && !text.isEmpty()) {
            throw invalid(
                "%s is '%s', which lists nothing; unset it instead".formatted(name, text));
          }
          String other = checked.put(setting.name(), value);
          if (other != null && !other.equals(value)) {
            throw invalid("%s is given under two names, with different values".formatted(setting));
          }
        });
    return checked;
  }

  private static void checkScope(Setting<?> setting, boolean forNode) {
    if (setting.scope() == SettingScope.RESTART) {
      throw invalid(
          "%s needs a restart: set it in the node's file, as %s or with --set"
              .formatted(setting, setting.environmentName()));
    }
    if (forNode && setting.scope() == SettingScope.CLUSTER) {
      throw invalid(
          "%s must be the same on all nodes; set it for the cluster, without naming a node"
              .formatted(setting));
    }
  }

  private static StreamException invalid(String reason) {
    return new StreamException(ErrorCode.INVALID_CONFIG, reason);
  }
}
