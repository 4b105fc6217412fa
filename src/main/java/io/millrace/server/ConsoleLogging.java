package io.millrace.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.joran.spi.ConsoleTarget;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import io.millrace.model.Metrics;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The default logging configuration: standard error, one line an event. It is written as code
 * because reading a configuration file costs a tenth of the start-up time; a {@code logback.xml}
 * named by {@code -Dlogback.configurationFile} or a test's {@code logback-test.xml} takes over.
 * {@code MILLRACE_LOG_LEVEL} sets the level of Millrace's own loggers (default: info, for the
 * client's warn), {@code MILLRACE_LOG_FORMAT=json} another form of the lines.
 */
public final class ConsoleLogging extends ContextAwareBase implements Configurator {
  /** One line a message: names that clients choose may have line breaks and escape sequences. */
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level [%thread] %logger{0} -"
          + " %replace(%msg){'[\\x00-\\x1f]', ' '}%n%ex{short}";

  private static final String APPENDER = "millrace-console";
  private static final long QUEUE_BYTES = 1 << 20;
  private static final long FLUSH_TIMEOUT_MS = 2_000;

  private static final List<String> QUIET =
      List.of(
          "io.netty",
          "io.vertx",
          "io.micrometer",
          "org.apache.kafka",
          "org.apache.avro",
          "org.apache.hc",
          "software.amazon.awssdk",
          "com.hazelcast",
          "io.microraft");

  /** Loggers that warn about what is configured on purpose, or that channel ids are random. */
  private static final List<String> SILENT =
      List.of("io.micrometer", "com.hazelcast.cp", "io.netty.util.internal.MacAddressUtil");

  /**
   * Loggers that warn, with stack traces, about every broken connection, every failed attempt to
   * connect to an unreachable node, and members that join or leave. The bus itself logs once that a
   * node is unreachable, with the cause, and once that it is back. At level debug these loggers are
   * on.
   */
  private static final List<String> OF_PEERS =
      List.of(
          "io.vertx.core.eventbus.impl.clustered.ClusteredEventBus",
          "io.vertx.core.eventbus.impl.MessageConsumerImpl",
          "com.hazelcast.internal.cluster",
          "com.hazelcast.internal.partition",
          "com.hazelcast.internal.server.tcp.TcpServerConnection",
          "com.hazelcast.internal.server.tcp.TcpServerConnectionErrorHandler",
          "com.hazelcast.spi.impl.operationservice",
          "io.microraft.RaftNode");

  /**
   * Logs an error when a peer or a client disconnects, which the connection's owner is told anyway.
   */
  private static final String CONNECTIONS = "io.vertx.core.net.impl.ConnectionBase";

  /**
   * Logs an error when an event loop has stopped before everybody was told that a connection is
   * closed, as happens at the end of a command.
   */
  private static final String STOPPED_LOOPS =
      "io.netty.util.concurrent.DefaultPromise.rejectedExecution";

  /**
   * Loggers that report each failed connection and log-in of a link, every two seconds while its
   * source is away. The link logs its problem once, and shows it as long as it lasts.
   */
  private static final List<String> OF_SOURCES =
      List.of("org.apache.kafka.clients.NetworkClient", "org.apache.kafka.common.network.Selector");

  /**
   * The filter for Netty's warning about a connection that no event loop takes. Vert.x gives a port
   * its loops just after binding it, and takes them away just before closing it. The connection is
   * closed, and its client tries again as after a refused one.
   */
  private static final class EarlyConnections extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      boolean isEarly =
          event.getLoggerName().equals("io.netty.bootstrap.ServerBootstrap")
              && event.getThrowableProxy() instanceof ThrowableProxy thrown
              && Stream.of(thrown.getThrowable().getStackTrace())
                  .limit(1)
                  .anyMatch(top -> top.getClassName().endsWith(".VertxEventLoopGroup"));
      return isEarly ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
  }

  /**
   * The filter for MicroRaft's warnings about a response that arrives after an election, as in a
   * clean stop of the controller. The library drops it, and the node logs the election itself.
   */
  private static final class LateRaftResponses extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      boolean isLate =
          event.getLoggerName().startsWith("io.microraft.")
              && event.getLoggerName().endsWith("ResponseHandler")
              && Stream.of("not LEADER", "Stale").anyMatch(event.getMessage()::contains);
      return isLate ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
  }

  private static PatternLayoutEncoder text() {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setPattern(PATTERN);
    return encoder;
  }

  @Override
  public ExecutionStatus configure(LoggerContext context) {
    if (System.getProperty("logback.configurationFile") != null
        || ConsoleLogging.class.getResource("/logback-test.xml") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    configure(context, System.getenv("MILLRACE_LOG_LEVEL"), System.getenv("MILLRACE_LOG_FORMAT"));
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /**
   * @param level null if none is set
   * @param format json, or null or anything else for text
   */
  static void configure(LoggerContext context, @Nullable String level, @Nullable String format) {
    Encoder<ILoggingEvent> encoder =
        "json".equalsIgnoreCase(format) ? new JsonLogEncoder() : text();
    encoder.setContext(context);
    encoder.start();
    ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
    appender.setContext(context);
    appender.setName(APPENDER);
    appender.setTarget("System.err");
    appender.setEncoder(encoder);
    appender.addFilter(new EarlyConnections());
    appender.addFilter(new LateRaftResponses());
    appender.start();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    root.setLevel(Level.toLevel(level, Level.INFO));
    if (level == null) {
      // A command prints its own outcome, in one line.
      context.getLogger("io.millrace.client").setLevel(Level.WARN);
    }
    QUIET.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
    SILENT.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
    if (root.getLevel().isGreaterOrEqual(Level.INFO)) {
      OF_PEERS.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
      OF_SOURCES.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
      context.getLogger(CONNECTIONS).setLevel(Level.OFF);
      context.getLogger(STOPPED_LOOPS).setLevel(Level.OFF);
    }
  }

  /** The default appender; empty if a configuration file has taken over. */
  private static Optional<ConsoleAppender<ILoggingEvent>> appender() {
    return LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root
            && root.getAppender(APPENDER) instanceof ConsoleAppender<ILoggingEvent> console
        ? Optional.of(console)
        : Optional.empty();
  }

  private static Optional<QueuedOutput> queue() {
    return appender()
        .map(ConsoleAppender::getOutputStream)
        .filter(QueuedOutput.class::isInstance)
        .map(QueuedOutput.class::cast);
  }

  /** Makes the lines of this process wait in a queue. A command writes its own in order instead. */
  static void useQueue() {
    org.slf4j.Logger log = LoggerFactory.getLogger(ConsoleLogging.class);
    QueuedOutput queue =
        new QueuedOutput(
            new PrintStream(ConsoleTarget.SystemErr.getStream()),
            QUEUE_BYTES,
            lines -> log.warn("standard error was not read; lines are missing: dropped={}", lines));
    appender()
        .ifPresent(
            console -> {
              queue.start();
              console.setOutputStream(queue);
            });
  }

  static void measure(Metrics metrics) {
    Metrics.Counter dropped =
        metrics.counter(
            "millrace.logging.lines.dropped",
            "Log lines that were dropped since their reader stalled.");
    queue().ifPresent(queue -> queue.countIn(dropped));
  }

  /** Waits for the queued lines, but only briefly if nobody reads them. */
  static void flush() {
    queue().ifPresent(queue -> queue.awaitWritten(FLUSH_TIMEOUT_MS));
  }

  /** Standard output, for the audit log; the node's own log goes to standard error. */
  static OutputStream standardOutput() {
    return ConsoleTarget.SystemOut.getStream();
  }
}
