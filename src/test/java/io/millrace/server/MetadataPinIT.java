package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.testing.TestNodes;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class MetadataPinIT {
  @Test
  void shouldWarnOfAUselessPinOnAStandaloneNode(@TempDir Path folder) throws Exception {
    // given
    Logger logger = (Logger) LoggerFactory.getLogger(MetadataStep.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);

    // when
    try {
      TestNodes.start(folder, 1, Map.of("metadata.version.max", "999")).close();
    } finally {
      logger.detachAppender(lines);
    }

    // then
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.startsWith("metadata.version.max=999 pins nothing"));
  }
}
