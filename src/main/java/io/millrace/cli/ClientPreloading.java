package io.millrace.cli;

import java.util.List;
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
