package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.SocketMemory;
import io.millrace.filter.Query;
import io.millrace.filter.QuerySize;
import io.millrace.model.keys.KeyRanges;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The filters of one event loop's streams. Streams with equal queries on the same partitions have
 * one parsed query, and one entry in the index of each partition, or of each topic. So they count
 * once toward the {@link SocketMemory}.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedFilters {
  private static final int FILTER_BYTES = 200;

  /** The heap of a query in the feeds of a topic, without its entry in their index. */
  private static final int FEED_BYTES = 250;

  private final SocketMemory memory;
  private final Map<Key, Filter> filters = new HashMap<>();

  private record Key(Query query, Object source) {}

  public SharedFilters(SocketMemory memory) {
    this.memory = memory;
  }

  /**
   * The filter for a stream, which has to release it.
   *
   * @param source equal only for streams that follow the same partitions in the same way
   */
  public Filter acquire(Query query, Object source) {
    Filter filter = filters.computeIfAbsent(new Key(query, source), Filter::new);
    filter.streams++;
    return filter;
  }

  /** A query, and what is derived from it. */
  public final class Filter {
    public final Query searched;

    /** The query for following the log. */
    public final Query followed;

    public final @Nullable KeyRanges keys;

    private final Key key;
    private final QuerySize size;

    /**
     * The most terms of an entry so far; -1 before the first. A stream that is behind has no
     * entries, but room is kept for them, since a crowd would else be admitted and then not fit.
     */
    private int filedTerms = -1;

    private int streams;
    private long countedBytes;

    private Filter(Key key) {
      this.key = key;
      this.searched = key.query();
      this.followed = searched.tellingErasures();
      this.keys = searched.keyRanges().orElse(null);
      this.size = QuerySize.of(searched, keys);
    }

    /** Notes an entry that an index has for it. */
    void onFiled(int terms) {
      filedTerms = Math.max(filedTerms, terms);
    }

    /**
     * Counts its heap again, for streams whose query is in so many of the loop's indexes, and in
     * the feeds of so many topics.
     */
    public void count(int indexes, int topics) {
      long entryBytes = QuerySize.entryBytes(filedTerms < 0 ? size.maxTerms() : filedTerms);
      setCounted(
          FILTER_BYTES
              + size.ownBytes()
              + indexes * entryBytes
              + topics * (FEED_BYTES + entryBytes));
    }

    public void release() {
      if (--streams == 0) {
        filters.remove(key);
        setCounted(0);
      }
    }

    private void setCounted(long sizeBytes) {
      if (sizeBytes != countedBytes) {
        memory.add(sizeBytes - countedBytes);
        countedBytes = sizeBytes;
      }
    }
  }
}
