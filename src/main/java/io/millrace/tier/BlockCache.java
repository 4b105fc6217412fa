package io.millrace.tier;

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
 * The blocks that one shard has in files, or is downloading. Space is reserved before a download. A
 * block that nobody has read to its end stays for 30 s after its last use, so that readers who wait
 * for space cannot take each other's.
 *
 * <p>Threading: the shard's thread.
 */
final class BlockCache {
  private static final Logger LOG = LoggerFactory.getLogger(BlockCache.class);
  private static final long UNREAD_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Files are not verified again, so none is served for longer. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A small block counts as this much, which limits their number. */
  private static final int MIN_BLOCK_BYTES = 64 << 10;

  private final NodeTier node;
  private final Path directory;
  private final Workers workers;
  private final long maxBytes;
  private final Map<Manifest.Block, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long usedBytes;
  private long lastFile;

  /** A block's place in the cache. */
  static final class Entry {
    final Path file;
    private final long reservedNanos;
    private long usedNanos;

    /** Null while it is downloaded. */
    @Nullable CachedBlock block;

    int reads;

    // Workers set these two.
    volatile boolean isReadToEnd;
    volatile boolean isLost;

    private Entry(Path file, long nowNanos) {
      this.file = file;
      this.reservedNanos = nowNanos;
      this.usedNanos = nowNanos;
    }
  }

  /**
   * @param workers delete files
   */
  BlockCache(NodeTier node, Path directory, long maxBytes, Workers workers) {
    this.node = node;
    this.directory = directory;
    this.maxBytes = maxBytes;
    this.workers = workers;
  }

  /** The entry of a block, which is then the last to be evicted; null if it has none. */
  @Nullable Entry use(Manifest.Block block) {
    Entry entry = entries.get(block);
    long now = node.time().monotonicNanos();
    if (entry != null && (entry.isLost || isOld(entry, now))) {
      remove(block);
      return null;
    } else if (entry != null) {
      entry.usedNanos = now;
    }
    return entry;
  }

  private static boolean isOld(Entry entry, long nowNanos) {
    return entry.block != null && nowNanos - entry.reservedNanos > MAX_AGE_NANOS;
  }

  /** Reserves the space for a block; null if there is none. An empty cache takes any block. */
  @Nullable Entry reserve(Manifest.Block block) {
    long now = node.time().monotonicNanos();
    evict(entry -> usedBytes + cost(block) > maxBytes && isEvictable(entry, now));
    if (usedBytes + cost(block) > maxBytes && !entries.isEmpty()) {
      return null;
    }
    Entry entry = new Entry(directory.resolve(++lastFile + ".block"), now);
    entries.put(block, entry);
    usedBytes += cost(block);
    return entry;
  }

  /**
   * Whether a block may be downloaded ahead: half of the space is for those that readers wait for.
   */
  boolean hasRoomAhead() {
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
  void expire() {
    long now = node.time().monotonicNanos();
    evict(entry -> isOld(entry, now));
  }

  private void evict(Predicate<Entry> which) {
    Iterator<Map.Entry<Manifest.Block, Entry>> oldest = entries.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<Manifest.Block, Entry> next = oldest.next();
      if (which.test(next.getValue())) {
        oldest.remove();
        delete(next.getKey(), next.getValue());
      }
    }
  }

  void remove(Manifest.Block block) {
    delete(block, Objects.requireNonNull(entries.remove(block)));
  }

  private void delete(Manifest.Block block, Entry entry) {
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
