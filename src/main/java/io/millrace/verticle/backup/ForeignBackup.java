package io.millrace.verticle.backup;

import io.millrace.model.TimeSource;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest backup in a store that this cluster has not claimed, as after the loss of all disks.
 *
 * <p>Threading: thread-safe; the store is asked on a thread of its own.
 */
public final class ForeignBackup {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignBackup.class);
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Less than the time that a node has for its report. */
  private static final long FIRST_WAIT_MS = 500;

  private final Supplier<ObjectStore> store;
  private final BackupThreads threads;
  private final TimeSource time;
  private final CompletableFuture<@Nullable Void> firstListing = new CompletableFuture<>();
  private volatile OptionalLong newestMs = OptionalLong.empty();
  private volatile boolean isLooking;
  private long dueNanos;

  public ForeignBackup(Supplier<ObjectStore> store, BackupThreads threads, TimeSource time) {
    this.store = store;
    this.threads = threads;
    this.time = time;
    this.dueNanos = time.monotonicNanos();
  }

  /**
   * The time of the backup that the last listing has found. It begins the next listing if that is
   * due, and blocks briefly for the first one.
   */
  public OptionalLong newestMs() {
    lookIfDue();
    firstListing.completeOnTimeout(null, FIRST_WAIT_MS, TimeUnit.MILLISECONDS).join();
    return newestMs;
  }

  private synchronized void lookIfDue() {
    if (!isLooking && time.monotonicNanos() - dueNanos >= 0) {
      isLooking = true;
      dueNanos = time.monotonicNanos() + INTERVAL_NANOS;
      threads.start("backup-search", this::look);
    }
  }

  private void look() {
    try {
      newestMs = Catalogs.list(store.get()).stream().mapToLong(Catalog.Id::timeMs).findFirst();
    } catch (IOException e) {
      LOG.warn("cannot look for backups in the object store: {}", e.getMessage());
    } finally {
      isLooking = false;
      firstListing.complete(null);
    }
  }
}
