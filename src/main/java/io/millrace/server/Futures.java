package io.millrace.server;

import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocks the stopping thread until the event loops complete a future; see also {@link StartWait}.
 */
final class Futures {
  private Futures() {}

  /**
   * The future's value.
   *
   * @throws Exception the future's own failure, or a TimeoutException that names what took too long
   */
  static <T extends @org.jspecify.annotations.Nullable Object> T await(
      Future<T> future, long timeoutMs, String what) throws Exception {
    try {
      return future.toCompletionStage().toCompletableFuture().get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } catch (TimeoutException e) {
      throw new TimeoutException(what + " took longer than " + timeoutMs + " ms");
    }
  }
}
