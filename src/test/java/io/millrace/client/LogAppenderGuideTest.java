package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import io.millrace.testing.Await;
import io.millrace.testing.LogLines;
import io.vertx.core.Vertx;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The Logback appender of the guide, as it stands there. */
class LogAppenderGuideTest {
  private static final Path GUIDE = Path.of("docs/build/java-client.md");

  @TempDir private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }

  @Test
  void shouldNeitherWaitNorLoseALineWhileTheBrokerIsDown() throws Exception {
    // given
    SocketBroker broker = SocketBroker.withTopic(vertx, "logs");
    broker.down(true).await();
    Logger shop = (Logger) LoggerFactory.getLogger("example.Shop");
    shop.setLevel(Level.INFO);
    try (var classes = new URLClassLoader(new URL[] {compile().toUri().toURL()});
        var ofClient = new LogLines("io.millrace.client")) {
      Appender<ILoggingEvent> appender = start(classes, broker.tcpAddress());
      root.addAppender(appender);
      try {
        // when
        shop.info("opened");
        Await.until("the client's warning", () -> !ofClient.all().isEmpty());
        shop.info("sold");
        broker.down(false).await();
      } finally {
        root.detachAppender(appender);
        appender.stop();
      }
    }

    // then
    try (var reader = BlockingConsumer.open(Map.of("bootstrap.servers", broker.tcpAddress()))) {
      reader.subscribe(Subscription.topics("logs").from(StartPosition.earliest()));
      assertThat(reader.poll(Await.LIMIT))
          .map(ConsumerRecord::valueText)
          .isEqualTo(List.of("opened", "sold"));
    }
  }

  private Path compile() throws Exception {
    String source =
        Files.readString(GUIDE)
            .replaceFirst("(?s).*```java\n(import ch\\.qos\\.logback.*?)```.*", "$1");
    Path file = Files.writeString(folder.resolve("TopicAppender.java"), source);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", file.toString()))
        .isZero();
    return folder;
  }

  @SuppressWarnings("unchecked") // The class exists only in the guide.
  private Appender<ILoggingEvent> start(ClassLoader classes, String address) throws Exception {
    Class<?> type = classes.loadClass("TopicAppender");
    var appender = (Appender<ILoggingEvent>) type.getConstructor().newInstance();
    type.getMethod("setServers", String.class).invoke(appender, address);
    appender.setContext(root.getLoggerContext());
    appender.start();
    return appender;
  }
}
