package io.millrace.client;

import io.millrace.protocol.stream.message.Hello;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The loading of Avro and of all message classes, once in a process and on a thread of its own. It
 * takes up to a second of CPU time, for which the first client would block its event loop.
 *
 * <p>Threading: any.
 */
final class CodecLoading {
  private static @Nullable CompletableFuture<Void> loaded;

  private CodecLoading() {}

  /** Begins the loading, unless it has begun. */
  static synchronized CompletableFuture<Void> begin() {
    if (loaded == null) {
      loaded = CompletableFuture.runAsync(CodecLoading::load, CodecLoading::onOwnThread);
    }
    return loaded;
  }

  /** The application's worker pool may be full of threads that wait for this client. */
  private static void onOwnThread(Runnable task) {
    Thread thread = new Thread(task, "millrace-loading");
    thread.setDaemon(true);
    thread.start();
  }

  private static void load() {
    MessageFrames.prepare(
        new Hello(BrokerChannel.PROTOCOL_VERSION, BrokerChannel.PROTOCOL_VERSION, "", List.of()));
  }
}
