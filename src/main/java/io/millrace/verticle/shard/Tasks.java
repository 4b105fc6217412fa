package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The executor of blocking tasks of a shard. Exactly one of the two callbacks is called, on the
 * shard's thread, after {@link #run} has returned.
 */
interface Tasks {
  /** The most awaited fsyncs of single partitions that run at once; a disk overlaps them. */
  int MAX_AWAITED_FLUSHES = 32;

  /** The thread pools by purpose, so that a slow fsync does not delay reads. */
  enum Pool {
    READ,
    /** Validation and compression of records before their append. */
    PREPARE,
    /** Fsyncs in the background. */
    FLUSH,
    /** Fsyncs of single partitions for which acknowledgements wait. */
    AWAITED_FLUSH,
    MAINTENANCE,
    RECOVERY,
    UPLOAD,
    DOWNLOAD,
    /** One thread for the node, which bounds the memory for sorting keys. */
    KEY_HISTORY,
    /** One thread for the node, which keeps the order of the tasks on a partition's files. */
    KEY_INDEX
  }

  /**
   * Whether the pool accepts another waiting task. Callers that do not check this are limited in
   * other ways.
   */
  boolean hasRoom(Pool pool);

  <T extends @org.jspecify.annotations.Nullable Object> void run(
      Pool pool, LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed);

  /** Runs a callback on the shard's thread, after this call has returned; from any thread. */
  void handBack(Runnable callback);

  /** One of the pools. */
  default Workers on(Pool pool) {
    return new Workers() {
      @Override
      public <T extends @org.jspecify.annotations.Nullable Object> void run(
          LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
        Tasks.this.run(pool, task, whenDone, whenFailed);
      }
    };
  }
}
