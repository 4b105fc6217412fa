package io.millrace.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.millrace.testing.SimulatedTime;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * The course of a simulation in lines: what the operator did, and what the nodes logged on this
 * thread, which reaches no console meanwhile. {@code -Dmillrace.operator.trace=true} prints them.
 */
final class Transcript extends TurboFilter implements AutoCloseable {
  private static final boolean PRINTS = Boolean.getBoolean("millrace.operator.trace");

  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final Thread thread = Thread.currentThread();
  private final SimulatedTime time;
  private final long beganNanos;
  private final Consumer<String> onBug;
  private Object speaker = "";
  private int digest;

  /**
   * @param onBug hears of each exception that the program logs as unexpected
   */
  Transcript(SimulatedTime time, Consumer<String> onBug) {
    this.time = time;
    this.beganNanos = time.monotonicNanos();
    this.onBug = onBug;
  }

  void open() {
    start();
    logging.addTurboFilter(this);
  }

  /** Names the author of the lines that are logged from now on. */
  void speaker(Object name) {
    speaker = name;
  }

  void add(String format, Object... values) {
    digest = 31 * (31 * digest + Long.hashCode(time.monotonicNanos())) + format.hashCode();
    if (PRINTS) {
      print(format.formatted(values));
    }
  }

  /** Differs between runs that took different courses. */
  int digest() {
    return digest;
  }

  private void print(String line) {
    if (PRINTS) {
      System.out.printf("%8.3f %s%n", (time.monotonicNanos() - beganNanos) / 1e9, line);
    }
  }

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
    if (SimulatedThreads.driver() != thread) {
      return FilterReply.NEUTRAL;
    }
    if (format != null
        && level.isGreaterOrEqual(Level.INFO)
        && logger.getName().startsWith("io.millrace")) {
      if (format.startsWith("unexpected error")) {
        onBug.accept(
            format + ": " + cause + " at " + (cause == null ? "" : List.of(cause.getStackTrace())));
      }
      if (PRINTS) {
        String text = MessageFormatter.arrayFormat(format, values).getMessage();
        print("    " + speaker + " " + level + " " + text + (cause == null ? "" : ": " + cause));
      }
    }
    return FilterReply.DENY;
  }

  @Override
  public void close() {
    logging.getTurboFilterList().remove(this);
  }
}
