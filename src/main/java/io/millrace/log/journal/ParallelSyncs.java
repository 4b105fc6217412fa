package io.millrace.log.journal;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/**
 * The fsyncs of many files at once, which a disk overlaps.
 *
 * <p>Threading: safe from any thread that is not one of {@code threads}; blocking.
 */
public record ParallelSyncs(Executor threads) {
  /** The fsync of one file. */
  public interface Sync<T> {
    void run(T file) throws IOException;
  }

  /** Waits for all of them, and returns the failures in the order of the files. */
  public <T> Map<T, IOException> run(Collection<T> files, Sync<T> sync) {
    Map<T, FutureTask<T>> tasks = new LinkedHashMap<>();
    for (T file : files) {
      FutureTask<T> task =
          new FutureTask<>(
              () -> {
                sync.run(file);
                return file;
              });
      tasks.put(file, task);
      threads.execute(task);
    }
    Map<T, IOException> failures = new LinkedHashMap<>();
    tasks.forEach(
        (file, task) -> {
          try {
            task.get();
          } catch (ExecutionException e) {
            failures.put(file, causeOf(e));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failures.put(file, new InterruptedIOException("the fsync of " + file + " was left"));
          }
        });
    return failures;
  }

  private static IOException causeOf(ExecutionException failure) {
    if (failure.getCause() instanceof Error error) {
      throw error;
    }
    return failure.getCause() instanceof IOException cause ? cause : new IOException(failure);
  }
}
