package io.millrace.verticle.shard;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The numbered reads of the schema registry that a shard's postponed batches wait for. One read
 * settles all batches that arrived before it began, so many invalid batches delay their partition
 * no longer than one does.
 *
 * <p>Threading: the shard's thread.
 */
final class RegistryReads {
  private static final Logger LOGGER = LoggerFactory.getLogger(RegistryReads.class);

  private final BatchCheck check;
  private final Consumer<Runnable> handBack;
  private final Runnable onRead;
  private BatchCheck settled;
  private long begun;
  private long completed;
  private boolean isReading;

  /**
   * @param handBack runs a task on the shard's thread, as an event of its own
   */
  RegistryReads(BatchCheck check, Consumer<Runnable> handBack, Runnable onRead) {
    this.check = check;
    this.settled = check;
    this.handBack = handBack;
    this.onRead = onRead;
  }

  /** The first read that settles a batch which arrives now. */
  long next() {
    return begun + 1;
  }

  boolean hasCompleted(long read) {
    return completed >= read;
  }

  BatchCheck checkFor(long read) {
    return hasCompleted(read) ? settled : check;
  }

  /** Begins a read unless one is in progress. After a failure the caller asks again. */
  void ask() {
    if (isReading) {
      return;
    }
    CompletableFuture<BatchCheck> read = check.settled();
    isReading = true;
    begun++;
    CompletableFuture<?> _ =
        read.whenComplete(
            (result, failure) ->
                handBack.accept(
                    () -> {
                      isReading = false;
                      if (failure == null) {
                        settled = result;
                        completed = begun;
                        onRead.run();
                      } else {
                        LOGGER.debug("cannot read the schema registry: {}", failure.toString());
                      }
                    }));
  }
}
