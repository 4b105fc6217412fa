package io.millrace.verticle.shard;

import io.millrace.log.Flush;
import io.millrace.log.LogTask;
import io.millrace.log.history.KeyHistoryIndex;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A partition on this shard with its background tasks: at most one fsync and one maintenance task
 * run at a time; further maintenance waits in order, and closing waits for both.
 */
final class HostedPartition {
  private final Partition partition;
  private final TopicMeters.Meters meters;
  private final Tasks tasks;
  private final ArrayDeque<Runnable> maintenance = new ArrayDeque<>();
  private boolean maintaining;
  private int startsBeingStored;
  private boolean hasStartFailed;
  private boolean flushing;
  private boolean closing;
  private boolean isErasing;
  private long meteredSizeBytes;
  private @Nullable KeyHistoryIndex keyHistory;

  /** Its place in the {@link FlushQueue}, which alone uses this field. */
  FlushQueue.@Nullable Place flushPlace;

  HostedPartition(Partition partition, TopicMeters.Meters meters, Tasks tasks) {
    this.partition = partition;
    this.meters = meters;
    this.tasks = tasks;
  }

  Partition partition() {
    return partition;
  }

  TopicMeters.Meters meters() {
    return meters;
  }

  /** Null unless the topic has key.history.enable. */
  @Nullable KeyHistoryIndex keyHistory() {
    return keyHistory;
  }

  void setKeyHistory(@Nullable KeyHistoryIndex index) {
    keyHistory = index;
  }

  /** Whether an erasure rewrites a segment, or waits to do so; then no compaction begins. */
  boolean isErasing() {
    return isErasing;
  }

  void setErasing(boolean isSo) {
    isErasing = isSo;
  }

  boolean isClosing() {
    return closing;
  }

  boolean isFlushing() {
    return flushing;
  }

  /** Begins a flush that is due; {@link #endFlush} must follow. */
  Flush beginFlush() {
    flushing = true;
    return partition.beginFlush();
  }

  /** Reports the outcome of the flush, and then runs what has waited for it. */
  void endFlush(Runnable report) {
    flushing = false;
    report.run();
    proceed();
  }

  /**
   * Creates and runs a maintenance task after those before it; fails if the partition is closing.
   */
  <T extends @org.jspecify.annotations.Nullable Object> void maintain(
      Supplier<LogTask<T>> maker, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    if (closing) {
      whenFailed.accept(new IOException("the partition is being closed"));
    } else {
      enqueue(maker, whenDone, whenFailed);
    }
  }

  private <T extends @org.jspecify.annotations.Nullable Object> void enqueue(
      Supplier<LogTask<T>> maker, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    maintenance.add(
        () ->
            tasks.run(
                Tasks.Pool.MAINTENANCE,
                createTask(maker),
                result -> {
                  maintaining = false;
                  whenDone.accept(result);
                  proceed();
                },
                failure -> {
                  maintaining = false;
                  whenFailed.accept(failure);
                  proceed();
                }));
    proceed();
  }

  /** Creates the task; an exception becomes a task that fails. */
  private static <T extends @org.jspecify.annotations.Nullable Object> LogTask<T> createTask(
      Supplier<LogTask<T>> maker) {
    try {
      return maker.get();
    } catch (RuntimeException e) {
      return () -> {
        throw new IOException("cannot create a log task: " + e, e);
      };
    }
  }

  boolean isMaintaining() {
    return maintaining || !maintenance.isEmpty();
  }

  /**
   * Closes the partition: waiting requests are answered now, and its files are closed after its
   * last task.
   */
  void close(Runnable whenDone, Consumer<IOException> whenFailed) {
    closing = true;
    partition.close();
    reportSize(0);
    meters.release();
    enqueue(() -> ignoringResult(partition.log().close()), done -> whenDone.run(), whenFailed);
  }

  /** Wraps the task that deletes the segments which the log has just given up. */
  LogTask<Boolean> deleting(PartitionLogs logs, LogTask<?> deletion) {
    return ignoringResult(
        logs.deletingBefore(partition.id(), partition.log().firstOffset(), deletion));
  }

  /**
   * Runs a deletion and stores the new start, also one within a segment: this replica may lead
   * after a crash.
   */
  void storeStart(
      PartitionLogs logs,
      LogTask<?> deletion,
      Consumer<Boolean> whenDone,
      Consumer<IOException> whenFailed) {
    LogTask<Boolean> task =
        ignoringResult(
            logs.deletingBefore(partition.id(), partition.log().startOffset(), deletion));
    startsBeingStored++;
    maintain(
        () -> task,
        done -> {
          startsBeingStored--;
          hasStartFailed = false;
          whenDone.accept(done);
        },
        failure -> {
          startsBeingStored--;
          hasStartFailed = true;
          whenFailed.accept(failure);
        });
  }

  boolean isStartStored() {
    return startsBeingStored == 0 && !hasStartFailed;
  }

  /** Whether {@link #storeStart} must be repeated. */
  boolean hasStartFailed() {
    return startsBeingStored == 0 && hasStartFailed;
  }

  /** Wraps a task whose result is not needed. */
  static LogTask<Boolean> ignoringResult(LogTask<?> task) {
    return () -> {
      task.run();
      return true;
    };
  }

  /** Updates the topic's size metric. */
  void reportSize() {
    if (!closing) {
      reportSize(partition.log().sizeBytes());
    }
  }

  private void reportSize(long sizeBytes) {
    meters.resized(sizeBytes - meteredSizeBytes);
    meteredSizeBytes = sizeBytes;
  }

  private void proceed() {
    boolean last = closing && maintenance.size() == 1;
    if (maintaining || maintenance.isEmpty() || (last && flushing)) {
      return;
    }
    maintaining = true;
    maintenance.remove().run();
  }
}
