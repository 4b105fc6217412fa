package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.millrace.model.config.LoggerSettings.LogLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogLevelsTest {
  @Test
  void shouldGiveALoggerItsFormerLevelBack() {
    // given
    LoggerContext context = new LoggerContext();
    context.getLogger("ROOT").setLevel(Level.INFO);
    context.getLogger("a.quiet").setLevel(Level.WARN);
    LogLevels levels = new LogLevels(context);
    levels.follow(Map.of("root", LogLevel.ERROR, "a", LogLevel.FATAL, "a.quiet", LogLevel.DEBUG));
    levels.follow(Map.of("root", LogLevel.DEBUG, "a", LogLevel.FATAL, "a.quiet", LogLevel.TRACE));
    assertThat(context.getLogger("a").isErrorEnabled()).isFalse();
    assertThat(context.getLogger("a.quiet").isTraceEnabled()).isTrue();

    // when
    levels.follow(Map.of());

    // then
    assertThat(levels.all())
        .isEqualTo(Map.of("root", LogLevel.INFO, "a", LogLevel.INFO, "a.quiet", LogLevel.WARN));
  }
}
