package io.millrace.verticle.shard;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * The node's count of files that are open for appends. Above the limit, the shards that have more
 * than an equal share close some.
 *
 * <p>Threading: thread-safe.
 */
final class AppendFiles {
  private final IntSupplier maxFiles;
  private final int shards;
  private final AtomicInteger open = new AtomicInteger();

  AppendFiles(IntSupplier maxFiles, int shards) {
    this.maxFiles = maxFiles;
    this.shards = shards;
  }

  /** Notes a shard's number of open files, and returns how many of them it should close. */
  int update(int before, int now) {
    int all = before == now ? open.get() : open.addAndGet(now - before);
    int most = maxFiles.getAsInt();
    int equalShare = Math.max(1, most / shards);
    return Math.max(0, Math.min(all - most, now - equalShare));
  }
}
