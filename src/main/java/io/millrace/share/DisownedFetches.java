package io.millrace.share;

import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.Worker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The latest fetches that workers have disowned in a partition. A node may not know yet that a
 * worker has left it, and continue to fetch for it. They are in memory only.
 */
final class DisownedFetches {
  private static final int MAX_ENTRIES = 1_000;
  private static final int ENTRY_BYTES = 200;
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A record that ends every connection that carries it must still use up its attempts. */
  static final int MAX_RETURNS = 20;

  private final Map<String, Acknowledgement> byMember = new LinkedHashMap<>();
  private final Map<Long, Integer> returnsByOffset = new LinkedHashMap<>();
  private long addedNanos;

  void add(Worker worker, Acknowledgement fetches, long nowNanos) {
    addedNanos = nowNanos;
    byMember.merge(
        worker.memberId(),
        fetches,
        (known, next) -> next.lastOffset() > known.lastOffset() ? next : known);
    trim(byMember);
  }

  boolean contains(Worker fetch) {
    Acknowledgement fetches = byMember.get(fetch.memberId());
    return fetches != null && covers(fetches, fetch);
  }

  static boolean covers(Acknowledgement fetches, @Nullable Worker fetch) {
    return fetch != null
        && fetches.firstOffset() <= fetch.connectionId()
        && fetch.connectionId() <= fetches.lastOffset();
  }

  /** Whether the worker has continued on another stream. */
  boolean isReplaced(Worker worker) {
    return contains(worker.inFetch(Acknowledgement.LAST_FETCH));
  }

  /** Counts a return of the records from this offset on; false if there have been too many. */
  boolean countReturn(long offset) {
    int count = returnsByOffset.merge(offset, 1, Integer::sum);
    trim(returnsByOffset);
    return count <= MAX_RETURNS;
  }

  /** Forgets all, when the streams that they are about have long timed out. */
  void expire(long nowNanos) {
    if (nowNanos - addedNanos > KEPT_NANOS) {
      byMember.clear();
      returnsByOffset.clear();
    }
  }

  long sizeBytes() {
    return (long) ENTRY_BYTES * (byMember.size() + returnsByOffset.size());
  }

  private static <K> void trim(Map<K, ?> entries) {
    if (entries.size() > MAX_ENTRIES) {
      entries.remove(entries.keySet().iterator().next());
    }
  }
}
