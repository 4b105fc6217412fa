package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The log levels as broker settings: {@code logger.<name>} for a class or package, and {@code
 * logger.root} for all loggers without a level of their own. They are set only while a broker runs.
 */
public final class LoggerSettings {
  public static final String ROOT = "root";

  private static final String PREFIX = "logger.";
  private static final Pattern NAME = Pattern.compile("logger\\.[\\w$][\\w$.-]{0,199}");

  private static final Setting<LogLevel> LEVEL =
      Setting.choice(PREFIX + ROOT, LogLevel.INFO)
          .inAnyCase()
          .live(SettingScope.NODE)
          .doc("Log level of this logger and its descendants.");

  /** The levels, with Kafka's FATAL, which no message has. */
  public enum LogLevel {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR,
    FATAL,
    OFF
  }

  private LoggerSettings() {}

  /** The name of the setting for a logger. */
  public static String nameOf(String logger) {
    return PREFIX + logger;
  }

  /** The logger that a setting is for; empty if the name is that of another setting. */
  public static Optional<String> loggerOf(String name) {
    return NAME.matcher(name).matches()
        ? Optional.of(name.substring(PREFIX.length()))
        : Optional.empty();
  }

  /** The setting for a logger. */
  public static Setting<LogLevel> of(String logger) {
    return LEVEL.renamed(nameOf(logger));
  }

  /**
   * Checks that the loggers exist to which these changes give a level.
   *
   * @throws StreamException INVALID_CONFIG for one that is not among the known
   */
  public static void checkKnown(Map<String, String> changes, Collection<String> known) {
    changes.forEach(
        (name, text) -> {
          String logger = loggerOf(name).orElse(ROOT);
          if (!text.isEmpty() && !logger.equals(ROOT) && !known.contains(logger)) {
            List<String> similar = SimilarNames.meant(logger, known);
            throw new StreamException(
                ErrorCode.INVALID_CONFIG,
                "there is no logger '%s'; expected root, or a package or class that is in use, such as %s"
                    .formatted(
                        logger,
                        similar.isEmpty() ? "io.millrace.metadata" : String.join(", ", similar)));
          }
        });
  }
}
