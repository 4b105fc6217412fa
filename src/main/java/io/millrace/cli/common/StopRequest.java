package io.millrace.cli.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request to end a command early: Ctrl-C, or SIGTERM. The process then stays alive until this is
 * closed, so that the command can finish what it does and print its result.
 *
 * <p>Threading: the request completes on a thread of its own.
 */
public final class StopRequest implements AutoCloseable {
  private final CompletableFuture<@Nullable Void> wanted = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Void> over = new CompletableFuture<>();

  public StopRequest() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "early-end"));
  }

  private void onShutdown() {
    if (!over.isDone()) {
      wanted.complete(null);
      over.join();
    }
  }

  /**
   * A request after which the process waits only for so long, since a command may be stuck in its
   * output.
   */
  public static StopRequest within(Duration limit) {
    StopRequest request = new StopRequest();
    var _ =
        request.wanted.thenCompose(
            now -> request.over.completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS));
    return request;
  }

  public boolean isWanted() {
    return wanted.isDone();
  }

  public CompletionStage<@Nullable Void> wanted() {
    return wanted;
  }

  @Override
  public void close() {
    over.complete(null);
  }
}
