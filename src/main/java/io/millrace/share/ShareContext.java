package io.millrace.share;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.limit.StateMemory;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The dependencies that the queues of one shard share.
 *
 * @param image returns the newest image
 * @param afterwards runs a task at the end of the present event
 * @param graceMs how long a replaced leader may still take itself for the leader
 */
public record ShareContext(
    NodeSettings settings,
    Supplier<ClusterImage> image,
    SharePeers peers,
    Workers threads,
    Executor afterwards,
    TimeSource time,
    StateMemory memory,
    ShareMeters meters,
    long graceMs) {

  ShareConfig configOf(String groupId) {
    return ShareConfig.of(settings.ofGroup(image.get().group(groupId)));
  }

  long decompressionBudgetBytes() {
    return settings.get(LogSettings.DECOMPRESSION_MAX_BYTES);
  }

  /** The monotonic time this many milliseconds from now. */
  long inMs(long delayMs) {
    return time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }

  boolean hasPassed(long nanos) {
    return time.monotonicNanos() - nanos >= 0;
  }

  /** Runs a task that reads records; whatever it throws is a failure with a code. */
  <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<StreamException> whenFailed) {
    threads.run(
        () -> {
          try {
            return task.run();
          } catch (StreamException e) {
            throw new IOException(e);
          }
        },
        whenDone,
        failure -> whenFailed.accept(unreadable(failure)));
  }

  static StreamException unreadable(IOException failure) {
    return failure.getCause() instanceof StreamException known
        ? known
        : new StreamException(
            ErrorCode.STORAGE_ERROR, "cannot read the records from disk", failure);
  }
}
