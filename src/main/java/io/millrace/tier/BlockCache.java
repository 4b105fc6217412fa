package io.millrace.tier;

import io.millrace.log.Workers;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocks that a node has in files, or is downloading. Space is reserved before a download. A
 * block that nobody has read to its end stays for 30 s after its last use, so that readers who wait
 * for space cannot take each other's.
 *
 * <p>Threading: thread-safe. Files are deleted by the workers of the shard that calls.
 */
final class BlockCache {
  private static final Logger LOG = LoggerFactory.getLogger(BlockCache.class);
  private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Files are not verified again, so none is served for longer. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A small block counts as this much, which limits their number. */
  private static final int MIN_BLOCK_BYTES = 64 << 10;

  private final NodeTier node;
  private final long maxBytes;
  private final Map<Manifest.Block, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long usedBytes;
  private long lastFile;
  private long expiredNanos;

  /** A block's place in the cache. */
  static final class Entry {
    final Path file;
    private final long reservedNanos;
    private long usedNanos;
    private boolean isDropped;

    /** Null while it is downloaded. */
    volatile @Nullable CachedBlock block;

    volatile boolean wasRead;

    // Workers set these two.
    volatile boolean isReadToEnd;
    volatile boolean isLost;

    private Entry(Path file, long nowNanos) {
      this.file = file;
      this.reservedNanos = nowNanos;
      this.usedNanos = nowNanos;
    }
  }

  BlockCache(NodeTier node, long maxBytes) {
    this.node = node;
    this.maxBytes = maxBytes;
    this.expiredNanos = node.time().monotonicNanos();
  }

  /** The entry of a block, which is then the last to be evicted; null if it has none. */
  synchronized @Nullable Entry use(Manifest.Block block, Workers workers) {
    Entry entry = entries.get(block);
    long now = node.time().monotonicNanos();
    if (entry != null && (entry.isLost || isOld(entry, now))) {
      remove(block, workers);
      return null;
    } else if (entry != null) {
      entry.usedNanos = now;
    }
    return entry;
  }

  private static boolean isOld(Entry entry, long nowNanos) {
    return entry.block != null
        && (entry.isDropped || nowNanos - entry.reservedNanos > MAX_AGE_NANOS);
  }

  /** Reserves the space for a block; null if there is none. An empty cache takes any block. */
  synchronized @Nullable Entry reserve(Manifest.Block block, Workers workers) {
    if (entries.containsKey(block)) {
      return null; // Another shard has just reserved it.
    }
    long now = node.time().monotonicNanos();
    evict(entry -> usedBytes + cost(block) > maxBytes && isEvictable(entry, now), workers);
    if (usedBytes + cost(block) > maxBytes && !entries.isEmpty()) {
      return null;
    }
    Entry entry = new Entry(node.cacheDirectory().resolve(++lastFile + ".block"), now);
    entries.put(block, entry);
    usedBytes += cost(block);
    return entry;
  }

  /**
   * Whether a block may be downloaded ahead: half of the space is for those that readers wait for.
   */
  synchronized boolean hasRoomAhead() {
    long now = node.time().monotonicNanos();
    long heldBytes = 0;
    for (Map.Entry<Manifest.Block, Entry> each : entries.entrySet()) {
      heldBytes += isEvictable(each.getValue(), now) ? 0 : cost(each.getKey());
    }
    return heldBytes + ObjectDraft.BLOCK_BYTES <= maxBytes / 2;
  }

  private static boolean isEvictable(Entry entry, long nowNanos) {
    return entry.block != null && (entry.isReadToEnd || nowNanos - entry.usedNanos > UNREAD_NANOS);
  }

  private static long cost(Manifest.Block block) {
    return Math.max(MIN_BLOCK_BYTES, block.sizeBytes());
  }

  /** Gives back the space of blocks that are too old to be served. */
  synchronized void expire(Workers workers) {
    long now = node.time().monotonicNanos();
    if (now - expiredNanos >= EXPIRY_INTERVAL_NANOS) {
      expiredNanos = now;
      evict(entry -> isOld(entry, now), workers);
    }
  }

  /** Deletes the blocks of a folder; those being downloaded expire when they arrive. */
  synchronized void drop(String folder, Workers workers) {
    String prefix = folder + "/";
    entries.forEach((block, entry) -> entry.isDropped |= block.object().startsWith(prefix));
    long now = node.time().monotonicNanos();
    evict(entry -> isOld(entry, now), workers);
  }

  private void evict(Predicate<Entry> which, Workers workers) {
    Iterator<Map.Entry<Manifest.Block, Entry>> oldest = entries.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<Manifest.Block, Entry> next = oldest.next();
      if (which.test(next.getValue())) {
        oldest.remove();
        delete(next.getKey(), next.getValue(), workers);
      }
    }
  }

  synchronized void remove(Manifest.Block block, Workers workers) {
    delete(block, Objects.requireNonNull(entries.remove(block)), workers);
  }

  private void delete(Manifest.Block block, Entry entry, Workers workers) {
    usedBytes -= cost(block);
    workers.run(
        () -> {
          node.disk().delete(entry.file);
          return entry;
        },
        deleted -> {},
        failure -> LOG.warn("cannot delete {}: cause={}", entry.file, failure.getMessage()));
  }
}
