package io.millrace.tier;

import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.Workers;
import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reads of history on one shard. None waits for the store: a read whose block is not in the
 * cache starts the download and is pending. Readers share blocks, but no position.
 *
 * <p>Threading: the shard's thread.
 */
public final class RemoteReads {
  /** The number of downloads that run at once on a node. */
  public static final int THREADS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(RemoteReads.class);
  private static final int BLOCKS_AHEAD = 8;
  private static final int MAX_DOWNLOADS = 8 * THREADS;
  private static final int MAX_FAILURES = 1_024;

  /** Smaller reads are taken for look-ups. */
  private static final int MIN_SEQUENTIAL_BYTES = 32 << 10;

  private final NodeTier node;
  private final Workers downloads;
  private final Workers local;
  private final BlockCache cache;
  private final AtomicInteger runningOnNode;

  /** Who waits for each download, by the name of a manifest or by a block. */
  private final Map<Object, Set<Runnable>> running = new HashMap<>();

  private final Map<Object, StoreRetries> failures = new LinkedHashMap<>();

  /**
   * @param local a pool that does not wait for the store
   */
  RemoteReads(NodeTier node, TierLimits limits, Workers downloads, Workers local) {
    this.node = node;
    this.downloads = downloads;
    this.local = local;
    this.cache = limits.cache;
    this.runningOnNode = limits.downloads;
  }

  /**
   * A read below the local log.
   *
   * @param limitOffset the end of what the reader sees
   * @param localStart nothing is downloaded ahead from this offset on
   */
  public record Read(long offset, int maxBytes, long limitOffset, long localStart) {}

  /**
   * Reads from an offset, or from the next one that the store has.
   *
   * @param wake called when a download ends that a pending read has waited for
   * @return Cold, Pending or Unreadable; Nothing if the store has no more records below the local
   *     log
   */
  public ReadOutcome read(TierPointer pointer, Read read, Runnable wake) {
    Manifests.Located next =
        node.manifests().locate(pointer.manifest(), read.offset(), 1 + BLOCKS_AHEAD);
    if (next.blocks().isEmpty()) {
      return next.missing() == null ? new ReadOutcome.Nothing() : await(load(next.missing()), wake);
    }
    Manifest.Block block = next.blocks().get(0);
    if (block.baseOffset() >= read.localStart()) {
      return new ReadOutcome.Nothing();
    }
    BlockCache.Entry entry = download(block, false);
    boolean goesOn = read.offset() <= block.baseOffset() || (entry != null && entry.wasRead);
    if (entry != null && goesOn && read.maxBytes() >= MIN_SEQUENTIAL_BYTES) {
      readAhead(next, read.localStart());
    }
    CachedBlock cached = entry == null ? null : entry.block;
    if (entry == null || cached == null) {
      return await(block, wake);
    }
    entry.wasRead = true;
    node.status().onRead(true);
    return new ReadOutcome.Cold(() -> read(block, entry, cached, read));
  }

  private static ReadOutcome read(
      Manifest.Block block, BlockCache.Entry entry, CachedBlock cached, Read read) {
    try {
      ReadOutcome.Batches batches = cached.read(read.offset(), read.maxBytes(), read.limitOffset());
      if (batches.slice().nextOffset() >= Math.min(block.nextOffset(), read.localStart())) {
        entry.isReadToEnd = true;
      }
      return batches;
    } catch (IOException | IndexOutOfBoundsException e) {
      entry.isLost = true;
      return new ReadOutcome.Pending("a cache file is missing or corrupt: " + e.getMessage());
    }
  }

  private void readAhead(Manifests.Located next, long localStart) {
    for (Manifest.Block block : next.blocks()) {
      if (block.baseOffset() >= localStart || download(block, true) == null) {
        return;
      }
    }
    if (next.missing() != null) {
      load(next.missing());
    }
  }

  /** About the time of a record, by the manifest alone; -1 until that is downloaded. */
  public long timeAt(TierPointer pointer, long offset) {
    Manifests.Located next = node.manifests().locate(pointer.manifest(), offset, 1);
    if (next.missing() != null) {
      load(next.missing());
    }
    return next.blocks().isEmpty() ? -1 : next.blocks().get(0).timeAt(offset);
  }

  private ReadOutcome await(Object wanted, Runnable wake) {
    node.status().onRead(false);
    Set<Runnable> waiting = running.get(wanted);
    if (waiting != null) {
      waiting.add(wake);
    }
    StoreRetries backoff = failures.get(wanted);
    if (backoff == null || backoff.failure() == null) {
      return new ReadOutcome.Pending(
          waiting == null
              ? "the records wait for room in the remote data cache (remote.cache.bytes)"
              : "the records are being downloaded from the object store");
    }
    return backoff.isLasting() && waiting == null
        ? new ReadOutcome.Unreadable(backoff.problem())
        : new ReadOutcome.Pending("the records cannot be downloaded: " + backoff.problem());
  }

  private boolean mayStart(Object wanted, int maxRunning) {
    StoreRetries backoff = failures.get(wanted);
    return runningOnNode.get() < maxRunning
        && !running.containsKey(wanted)
        && (backoff == null || backoff.isOver());
  }

  /** Starts to load a manifest or page if it may; returns its name. */
  private String load(String name) {
    if (mayStart(name, MAX_DOWNLOADS)) {
      start(name, () -> node.manifests().load(node.downloads(), name), loaded -> {}, () -> {});
    }
    return name;
  }

  /** The block's entry, whose download is started if need be; null if it cannot be started now. */
  private BlockCache.@Nullable Entry download(Manifest.Block block, boolean isAhead) {
    BlockCache.Entry known = cache.use(block, local);
    if (known != null
        || !mayStart(block, isAhead ? THREADS : MAX_DOWNLOADS)
        || (isAhead && !cache.hasRoomAhead())) {
      return known;
    }
    BlockCache.Entry entry = cache.reserve(block, local);
    if (entry != null) {
      start(
          block,
          () -> CachedBlock.download(node.downloads(), block, node.disk(), entry.file),
          cached -> entry.block = cached,
          () -> cache.remove(block, local));
    }
    return entry;
  }

  private <T> void start(Object wanted, LogTask<T> task, Consumer<T> take, Runnable undo) {
    running.put(wanted, new LinkedHashSet<>());
    runningOnNode.incrementAndGet();
    downloads.run(
        task,
        result -> {
          take.accept(result);
          failures.remove(wanted);
          end(wanted, null);
        },
        failure -> {
          undo.run();
          failures.computeIfAbsent(wanted, first -> new StoreRetries(node)).onFailed(failure);
          if (failures.size() > MAX_FAILURES) {
            failures.remove(failures.keySet().iterator().next());
          }
          end(wanted, failure);
        });
  }

  private void end(Object wanted, @Nullable IOException failure) {
    runningOnNode.decrementAndGet();
    if (node.status().onDownloaded(wanted.toString(), failure)) {
      LOG.error("cannot read remote data: cause={}", Objects.requireNonNull(failure).getMessage());
    }
    Objects.requireNonNull(running.remove(wanted)).forEach(Runnable::run);
  }

  /** Deletes the cached blocks of a partition's folder. */
  public void dropCached(String folder) {
    cache.drop(folder, local);
  }

  /** Called a few times a second. */
  public void onTick() {
    cache.expire(local);
  }
}
