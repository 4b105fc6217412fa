package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The event loop of a blocking client, and the methods that wait for its futures. */
final class BlockingCalls {
  private BlockingCalls() {}

  /** Makes a client with an event loop of its own. */
  static <T> T withOwnLoop(Function<Vertx, T> client) {
    try {
      return closingOnFailure(Vertx.vertx(options()), client);
    } catch (LinkageError e) {
      throw LibraryVersions.explain(e);
    }
  }

  private static <T> T closingOnFailure(Vertx vertx, Function<Vertx, T> client) {
    try {
      return client.apply(vertx);
    } catch (RuntimeException | LinkageError e) {
      vertx.close();
      throw e;
    }
  }

  private static VertxOptions options() {
    VertxOptions options = new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1);
    options.setInternalBlockingPoolSize(1);
    // The loop loads the classes, which takes seconds on a busy machine and deserves no warning.
    options.setMaxEventLoopExecuteTime(30).setMaxEventLoopExecuteTimeUnit(TimeUnit.SECONDS);
    options.getFileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    return options;
  }

  static void requireMayBlock(boolean onOwnLoop) {
    if (onOwnLoop) {
      throw new IllegalStateException(
          "a blocking call on the client's own event loop would deadlock; use the reactive"
              + " client there");
    }
  }

  /** Waits for a future, and throws what it failed with. */
  static <T> T await(Future<T> future) throws InterruptedException {
    try {
      return future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw ClientExceptions.of(cause == null ? e : cause);
    }
  }

  /**
   * Waits for a client to be closed, then closes its event loop. An interrupt does not cut it
   * short, and is kept.
   */
  static void awaitAndClose(Future<Void> closed, @Nullable Vertx owned) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          await(closed);
          return;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (owned != null) {
        owned.close();
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** True if the thread is in {@link System#exit}, where it waits for the shutdown hooks. */
  static boolean isEndingTheProcess(@Nullable Thread thread) {
    return thread != null
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }
}
