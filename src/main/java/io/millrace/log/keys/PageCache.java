package io.millrace.log.keys;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a node's index files that stay in memory. A cached page hangs in a slot of its
 * parent, so lookups take no lock. Leaves are evicted before inner pages, whose filters save the
 * reads for new keys. A new leaf displaces others only if it is used again soon; otherwise random
 * lookups would fill the old generation with garbage.
 *
 * <p>Threading: any thread.
 */
final class PageCache {
  /** One conditional write uses a leaf up to three times. */
  private static final int HOT_USES = 4;

  private static final long MAX_TRIAL_BYTES = 1 << 20;

  private final KeyMemory memory;
  private final ArrayDeque<Held> inner = new ArrayDeque<>();
  private final ArrayDeque<Held> leaves = new ArrayDeque<>();
  private final ArrayDeque<Held> onTrial = new ArrayDeque<>();
  private long trialBytes;

  @SuppressWarnings("ArrayRecordComponent")
  private record Held(KeyFile file, @Nullable IndexPage[] slots, int slot, IndexPage page) {}

  PageCache(KeyMemory memory) {
    this.memory = memory;
  }

  synchronized void add(KeyFile file, @Nullable IndexPage[] slots, int slot, IndexPage page) {
    if (file.isDropped() || slots[slot] != null) {
      return;
    }
    slots[slot] = page;
    memory.addCached(page.heapBytes());
    (page.level() == 0 ? onTrial : inner).add(new Held(file, slots, slot, page));
    trialBytes += page.level() == 0 ? page.heapBytes() : 0;
    while (trialBytes > Math.min(MAX_TRIAL_BYTES, memory.limitBytes() / 16)) {
      Held oldest = endTrial();
      if (oldest.page().takeUses() >= HOT_USES || !memory.isShort()) {
        leaves.add(oldest);
      } else {
        evict(oldest);
      }
    }
    trim();
  }

  private Held endTrial() {
    Held oldest = onTrial.remove();
    trialBytes -= oldest.page().heapBytes();
    return oldest;
  }

  /** Evicts pages while memory is short. */
  synchronized void trim() {
    while (memory.isShort()) {
      if (!leaves.isEmpty()) {
        evictUnused(leaves);
      } else if (!onTrial.isEmpty()) {
        evict(endTrial());
      } else if (!inner.isEmpty()) {
        evictUnused(inner);
      } else {
        return;
      }
    }
  }

  /** The CLOCK algorithm: a page that was used goes to the end of the queue. */
  private void evictUnused(ArrayDeque<Held> queue) {
    for (int left = queue.size(); left > 0 && queue.element().page().takeUses() > 0; left--) {
      queue.add(queue.remove());
    }
    evict(queue.remove());
  }

  private void evict(Held held) {
    held.slots()[held.slot()] = null;
    memory.addCached(-held.page().heapBytes());
  }

  /** Evicts the pages of files that no index uses any more. */
  synchronized void drop(List<KeyFile> files) {
    files.forEach(KeyFile::drop);
    if (files.isEmpty()) {
      return;
    }
    for (ArrayDeque<Held> queue : List.of(inner, leaves, onTrial)) {
      for (int left = queue.size(); left > 0; left--) {
        Held held = queue.remove();
        if (held.file().isDropped()) {
          evict(held);
        } else {
          queue.add(held);
        }
      }
    }
    trialBytes = onTrial.stream().mapToLong(held -> held.page().heapBytes()).sum();
  }
}
