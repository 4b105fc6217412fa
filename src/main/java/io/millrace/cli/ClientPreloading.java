package io.millrace.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * The loading of a client's libraries on other threads, while the command line is parsed. Their
 * initialization ends before the command runs, because two threads can deadlock if they initialize
 * a library's classes in different orders.
 */
final class ClientPreloading {
  private static final List<String> MESSAGES =
      List.of(
          "io.millrace.protocol.stream.message.Hello", "io.millrace.protocol.stream.MessageType");
  private static final List<String> NETWORK =
      List.of(
          "io.vertx.core.VertxOptions",
          "io.vertx.core.transport.Transport",
          "io.vertx.core.impl.VertxImpl",
          "io.netty.buffer.ByteBufAllocator",
          "io.netty.channel.DefaultChannelId",
          "io.netty.channel.socket.nio.NioSocketChannel");

  private final CompletableFuture<?> logging =
      CompletableFuture.supplyAsync(LoggerFactory::getILoggerFactory, ClientPreloading::start);
  private final CompletableFuture<?> messages =
      logging.thenRunAsync(() -> initialize(MESSAGES), ClientPreloading::start);

  ClientPreloading() {
    start(() -> listedClasses().forEach(ClientPreloading::load));
  }

  /**
   * The classes that a command needs, in order. An outdated list only costs time. This prints it:
   *
   * <pre>{@code
   * java -Xlog:class+load -jar target/millrace.jar topic list |
   *   awk '/source: file/ && !/picocli|millrace.(cli|Main)/ { print $2 }'
   * }</pre>
   */
  static List<String> listedClasses() {
    try (InputStream list =
        Objects.requireNonNull(
            ClientPreloading.class.getResourceAsStream("preloaded-classes.txt"))) {
      return new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loads a class without initializing it, which is safe at any time; false if there is none. */
  static boolean load(String name) {
    return Class.forName(ClientPreloading.class.getModule(), name) != null;
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "preloading");
    thread.setDaemon(true);
    thread.start();
  }

  /** Loads the network classes on this thread, then waits for the second one. */
  void finish() {
    logging.join();
    initialize(NETWORK);
    messages.join();
  }

  private static void initialize(List<String> classes) {
    try {
      for (String name : classes) {
        Class.forName(name);
      }
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the jar is incomplete", e);
    }
  }
}
