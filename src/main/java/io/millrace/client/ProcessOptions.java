package io.millrace.client;

import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@link Consumer#process(ProcessOptions, java.util.function.Function)}, and of
 * {@code processBatches} and {@code transform}.
 *
 * <p>Threading: one thread; the consumer reads them once.
 */
public final class ProcessOptions {
  private int concurrency = 1;
  private @Nullable SkipPolicy skipPolicy;

  /** The decision about a record whose handler has failed. It runs where the handler does. */
  @FunctionalInterface
  public interface SkipPolicy {
    /**
     * As {@link GroupWorker.SkipPolicy#shouldSkip}.
     *
     * @return true to continue without the record; after false or a failure, the record is retried
     */
    Future<Boolean> shouldSkip(ConsumerRecord record, Throwable failure, int attempts);
  }

  /** The defaults: one record at a time, and retries without a limit. */
  public ProcessOptions() {}

  /** Sets the number of partitions that may each have a record in progress; 1 by default. */
  public ProcessOptions concurrency(int partitions) {
    if (partitions < 1) {
      throw new IllegalArgumentException("a concurrency of " + partitions + ", expected 1 or more");
    }
    concurrency = partitions;
    return this;
  }

  /** Allows records to be skipped, for instance after they were copied to a dead-letter topic. */
  public ProcessOptions skipIf(SkipPolicy policy) {
    skipPolicy = policy;
    return this;
  }

  int concurrency() {
    return concurrency;
  }

  @Nullable SkipPolicy skipPolicy() {
    return skipPolicy;
  }
}
