package io.millrace.verticle.shard;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The node's count of files that are open for appends. Above the limit, the shards that have more
 * than an equal share close some.
 *
 * <p>Threading: thread-safe.
 */
final class AppendFiles {
  private final int maxFiles;
  private final int equalShare;
  private final AtomicInteger open = new AtomicInteger();

  AppendFiles(int maxFiles, int shards) {
    this.maxFiles = maxFiles;
    this.equalShare = Math.max(1, maxFiles / shards);
  }

  /** Notes a shard's number of open files, and returns how many of them it should close. */
  int update(int before, int now) {
    int all = before == now ? open.get() : open.addAndGet(now - before);
    return Math.max(0, Math.min(all - maxFiles, now - equalShare));
  }
}
