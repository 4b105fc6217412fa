package io.millrace.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.LoggerSettings.LogLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.ILoggerFactory;

/**
 * The levels of this process's loggers, which follow the settings of its node. A logger whose
 * setting is removed gets back the level that it had before. In a program that logs with another
 * library than Logback, there are no loggers to change.
 *
 * <p>Threading: thread-safe.
 */
final class LogLevels {
  private final Optional<LoggerContext> context;
  private final Map<String, Optional<Level>> original = new HashMap<>();
  private Map<String, LogLevel> applied = Map.of();

  LogLevels(ILoggerFactory loggers) {
    this.context =
        loggers instanceof LoggerContext logback ? Optional.of(logback) : Optional.empty();
  }

  /** Sets these levels, and takes back all others that were set. */
  synchronized void follow(Map<String, LogLevel> levels) {
    if (context.isEmpty() || levels.equals(applied)) {
      return;
    }
    applied = levels;
    original.forEach(
        (name, level) -> {
          if (!levels.containsKey(name)) {
            context.get().getLogger(name).setLevel(level.orElse(null));
          }
        });
    original.keySet().retainAll(levels.keySet());
    levels.forEach(
        (name, level) -> {
          Logger logger = context.get().getLogger(name);
          original.putIfAbsent(name, Optional.ofNullable(logger.getLevel()));
          logger.setLevel(level == LogLevel.FATAL ? Level.OFF : Level.toLevel(level.name()));
        });
  }

  /** All loggers so far, with the levels in force, ordered by name. */
  synchronized Map<String, LogLevel> all() {
    Map<String, LogLevel> levels = new TreeMap<>();
    for (Logger logger : context.map(LoggerContext::getLoggerList).orElse(List.of())) {
      String name =
          logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? LoggerSettings.ROOT : logger.getName();
      levels.put(name, applied.getOrDefault(name, of(logger.getEffectiveLevel())));
    }
    return levels;
  }

  /** The level that the root logger has when none is set for it. */
  synchronized LogLevel rootAtStart() {
    return original
        .getOrDefault(
            LoggerSettings.ROOT, context.map(all -> all.getLogger(LoggerSettings.ROOT).getLevel()))
        .map(LogLevels::of)
        .orElse(LogLevel.INFO);
  }

  private static LogLevel of(Level level) {
    return level.toInt() < Level.TRACE_INT ? LogLevel.TRACE : LogLevel.valueOf(level.toString());
  }
}
