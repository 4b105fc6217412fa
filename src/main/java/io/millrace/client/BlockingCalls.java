package io.millrace.client;

import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The event loop of a blocking client, and the methods that wait for its futures. */
final class BlockingCalls {
  /** The shaded client has this name relocated, as its Netty has. */
  private static final String NETTY_EVENTS = "io.netty.jfr.enabled";

  private static boolean isNettyStarted; // Guarded by the class.

  private BlockingCalls() {}

  /** Makes a client with an event loop of its own. */
  static <T> T withOwnLoop(Function<Vertx, T> client) {
    try {
      startNetty();
      return leavingNoThreadLocals(() -> closingOnFailure(Vertx.vertx(options()), client));
    } catch (LinkageError e) {
      throw LibraryVersions.explain(e);
    }
  }

  /**
   * Starts Netty without its events for the flight recorder, unless it has started or the user has
   * decided. It registers them with the JVM, which then keeps the application's class loader.
   */
  private static synchronized void startNetty() {
    if (!isNettyStarted && System.getProperty(NETTY_EVENTS) == null) {
      System.setProperty(NETTY_EVENTS, "false");
      try {
        var _ = PlatformDependent.javaVersion();
      } finally {
        System.clearProperty(NETTY_EVENTS);
      }
    }
    isNettyStarted = true;
  }

  /**
   * Removes the thread-local values that Netty sets during a call, unless the thread had some. On a
   * servlet container's thread, they would keep the class loader of a stopped application.
   */
  private static <T> T leavingNoThreadLocals(Supplier<T> call) {
    boolean hadNone = FastThreadLocal.size() == 0;
    try {
      return call.get();
    } finally {
      if (hadNone) {
        FastThreadLocal.removeAll();
      }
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
              + " client there, or an asynchronous stage such as thenAcceptAsync");
    }
  }

  /** Waits for a future, and throws what it failed with. */
  static <T> T await(Future<T> future) throws InterruptedException {
    return await(future.toCompletionStage().toCompletableFuture());
  }

  static <T> T await(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw ClientExceptions.of(cause == null ? e : cause);
    }
  }

  /**
   * Waits for a client to be closed, and then for the threads of its event loop to stop. An
   * interrupt does not cut it short, and is kept.
   */
  static void awaitAndClose(Future<Void> closed, @Nullable Vertx owned) {
    try {
      awaitUninterruptibly(closed);
    } finally {
      if (owned != null) {
        awaitUninterruptibly(close(owned));
      }
    }
  }

  /**
   * Closes a client's own event loop; any thread. It does not fail, since the client's close has
   * reported what was left.
   */
  static Future<Void> close(Vertx owned) {
    return leavingNoThreadLocals(owned::close).otherwiseEmpty();
  }

  private static void awaitUninterruptibly(Future<Void> future) {
    try {
      future.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw ClientExceptions.of(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  /** True if the thread is in {@link System#exit}, where it waits for the shutdown hooks. */
  static boolean isEndingTheProcess(@Nullable Thread thread) {
    return thread != null
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }
}
