package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.internal.MacAddressUtil;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.impl.VertxEventLoopGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.network.Selector;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleLoggingTest {
  private static final List<String> OF_PEERS =
      List.of(
          "io.vertx.core.eventbus.impl.clustered.ClusteredEventBus",
          "io.vertx.core.eventbus.impl.MessageConsumerImpl",
          "com.hazelcast.internal.cluster.ClusterService",
          "com.hazelcast.internal.cluster.impl.MembershipManager",
          "com.hazelcast.internal.partition.impl.MigrationManagerImpl",
          "com.hazelcast.internal.server.tcp.TcpServerConnection",
          "com.hazelcast.internal.server.tcp.TcpServerConnectionErrorHandler",
          "com.hazelcast.spi.impl.operationservice.OperationService",
          "com.hazelcast.spi.impl.operationservice.impl.InvokeOnPartitions",
          "io.microraft.RaftNode");
  private static final String CONNECTIONS = "io.vertx.core.net.impl.ConnectionBase";

  private final LoggerContext context = new LoggerContext();

  @AfterEach
  void stop() {
    context.stop();
  }

  private Level levelOf(String logger) {
    return context.getLogger(logger).getEffectiveLevel();
  }

  @Test
  void shouldLeaveItToTheBusToSayThatANodeIsAway() throws ClassNotFoundException {
    // when
    ConsoleLogging.configure(context, null, null);

    // then
    for (String name : OF_PEERS) {
      assertThat(levelOf(Class.forName(name).getName())).isEqualTo(Level.ERROR);
    }
    assertThat(levelOf(Class.forName(CONNECTIONS).getName())).isEqualTo(Level.OFF);
    assertThat(levelOf(DefaultPromise.class.getName() + ".rejectedExecution")).isEqualTo(Level.OFF);
    assertThat(levelOf("io.vertx.core.eventbus.impl.clustered.OutboundConnection"))
        .isEqualTo(Level.WARN);
    assertThat(levelOf("io.millrace.bus.PeerOutage")).isEqualTo(Level.INFO);
  }

  @Test
  void shouldLeaveItToALinkToSayThatItsSourceIsAwayOrRefusesIt() {
    // when
    ConsoleLogging.configure(context, null, null);

    // then
    assertThat(levelOf(NetworkClient.class.getName())).isEqualTo(Level.OFF);
    assertThat(levelOf(Selector.class.getName())).isEqualTo(Level.OFF);
  }

  @Test
  void shouldWriteOneLineWhateverClientsNameTheirThings() {
    // given
    ConsoleLogging.configure(context, null, null);

    // when
    String written = written(null);

    // then
    assertThat(written).endsWith("topic 'a b [2J'\n");
  }

  @Test
  void shouldWriteAnObjectALineForProgramsThatCollectLogs() {
    // given
    ConsoleLogging.configure(context, null, "json");

    // when
    String written = written(new IllegalStateException("broken"));

    // then
    assertThat(written).endsWith("}\n").containsOnlyOnce("\n");
    JsonObject line = new JsonObject(written);
    assertThat(Instant.parse(line.getString("time"))).isBefore(Instant.MAX);
    assertThat(line.getString("level")).isEqualTo("INFO");
    assertThat(line.getString("message")).isEqualTo("topic 'a\nb\u001b[2J'");
    assertThat(line.getString("exception")).startsWith("java.lang.IllegalStateException: broken");
  }

  private String written(@Nullable Throwable thrown) {
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    ConsoleAppender<ILoggingEvent> console =
        (ConsoleAppender<ILoggingEvent>) root.iteratorForAppenders().next();
    Object[] arguments = {"a\nb\u001b[2J"};
    return new String(
        console
            .getEncoder()
            .encode(new LoggingEvent("", root, Level.INFO, "topic '{}'", thrown, arguments)),
        StandardCharsets.UTF_8);
  }

  @Test
  void shouldTellEveryTryToWhomAsksForMore() {
    // when
    ConsoleLogging.configure(context, "debug", null);

    // then
    assertThat(OF_PEERS).allMatch(name -> levelOf(name).equals(Level.WARN));
    assertThat(levelOf(CONNECTIONS)).isEqualTo(Level.WARN);
    assertThat(levelOf(NetworkClient.class.getName())).isEqualTo(Level.WARN);
    assertThat(levelOf("io.millrace.bus.PeerOutage")).isEqualTo(Level.DEBUG);
  }

  @Test
  void shouldNotWarnOfAConnectionThatComesBeforeAPortHasItsLoops() {
    // given
    ConsoleLogging.configure(context, null, null);

    // when
    Throwable early = catchThrowable(() -> new VertxEventLoopGroup().next());

    // then
    assertThat(decisionOn(early)).isEqualTo(FilterReply.DENY);
    assertThat(decisionOn(new IllegalStateException())).isEqualTo(FilterReply.NEUTRAL);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "AppendEntriesFailure|is ignored since we are not LEADER|DENY",
        "AppendEntriesSuccess|We are not LEADER anymore|DENY",
        "PreVote|Stale {} is received|DENY",
        "Vote|Stale {} is received|DENY",
        "AppendEntriesFailure|Cannot decrement next index|NEUTRAL",
        "AppendEntriesSuccess|Ignored invalid response|NEUTRAL"
      })
  void shouldNotWarnOfARaftResponseThatArrivesAfterAnElection(
      String response, String message, FilterReply expected) throws IOException {
    // given
    String handler = "io.microraft.impl.handler." + response + "ResponseHandler";
    try (InputStream code = getClass().getResourceAsStream(classFile(handler))) {
      assertThat(new String(code.readAllBytes(), StandardCharsets.ISO_8859_1)).contains(message);
    }
    ConsoleLogging.configure(context, null, null);

    // when
    FilterReply decision = decisionOn(context.getLogger(handler), message, null);

    // then
    assertThat(decision).isEqualTo(expected);
  }

  private static String classFile(String name) {
    return "/" + name.replace('.', '/') + ".class";
  }

  @Test
  void shouldNotWarnOnAMachineWithoutANetwork() {
    // when
    ConsoleLogging.configure(context, null, null);

    // then
    assertThat(levelOf(MacAddressUtil.class.getName())).isEqualTo(Level.ERROR);
  }

  private FilterReply decisionOn(Throwable cause) {
    return decisionOn(context.getLogger(ServerBootstrap.class), "", cause);
  }

  private FilterReply decisionOn(Logger logger, String message, @Nullable Throwable cause) {
    LoggingEvent event = new LoggingEvent("", logger, Level.WARN, message, cause, null);
    return context.getLogger("ROOT").iteratorForAppenders().next().getFilterChainDecision(event);
  }
}
