package io.millrace.verticle.backup;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** The threads of the backup's loops and all their waiting, which a simulation replaces. */
@FunctionalInterface
public interface BackupThreads {
  /** Starts a loop on a thread of that name. */
  void start(String name, Runnable loop);

  /** Blocks the calling loop until the result is complete. */
  default <T> T await(CompletableFuture<T> result) throws ExecutionException, InterruptedException {
    return result.get();
  }

  /** A result that completes after this time. */
  default CompletableFuture<Long> timer(long ms) {
    return new CompletableFuture<Long>().completeOnTimeout(ms, ms, TimeUnit.MILLISECONDS);
  }
}
