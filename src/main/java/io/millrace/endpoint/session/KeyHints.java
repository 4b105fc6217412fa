package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.filter.Query;
import io.millrace.model.PartitionId;
import io.millrace.model.keys.KeyHint;
import io.millrace.model.keys.KeyRanges;
import io.millrace.model.quota.QuotaKey;
import io.millrace.record.ReadResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The source of the hints by which the reads of one query can skip other keys.
 *
 * <p>Threading: its loop's event loop.
 */
public final class KeyHints {
  /** The most bytes of keys in one fetch, unless one entry has more. */
  private static final int MAX_REQUEST_BYTES = 128 << 10;

  /** The rest of the query may drop records, so a read for fewer would mean many round trips. */
  private static final int MIN_RECORDS = 32;

  private final SessionLoop loop;
  private final ClientAccess access;
  private final @Nullable KeyRanges keys;

  public KeyHints(SessionLoop loop, ClientAccess access, Query query) {
    this(loop, access, query.keyRanges().orElse(null));
  }

  /**
   * @param keys see {@link Query#keyRanges}
   */
  public KeyHints(SessionLoop loop, ClientAccess access, @Nullable KeyRanges keys) {
    this.loop = loop;
    this.access = access;
    this.keys = keys;
  }

  /** Whether the reads of a partition can use an index. */
  public boolean isIndexed(PartitionId partition) {
    return keys != null && loop.image().hasKeyHistory(partition.topicId());
  }

  /** The most entries with these hints that one fetch should have. */
  public int maxEntries(int usual) {
    return keys == null ? usual : Math.min(usual, 1 + MAX_REQUEST_BYTES / (1 + keys.sizeBytes()));
  }

  /** The hint for one read; see {@link KeyHint}. */
  public Optional<KeyHint> of(
      PartitionId partition, long endOffset, boolean isBackward, long records) {
    if (keys == null) {
      return Optional.empty();
    }
    // A partition without an index only counts the read, for which it needs no keys.
    return Optional.of(
        new KeyHint(
            isIndexed(partition) ? keys : KeyRanges.ALL,
            endOffset,
            isBackward,
            Math.max(MIN_RECORDS, records)));
  }

  /**
   * Counts the bytes that the partition has read and left out for the client's quota, as a scan
   * does.
   */
  public void count(ReadResult result) {
    if (result.indexed().isPresent()) {
      long leftOut = result.indexed().get().readBytes() - result.slice().orElseThrow().sizeBytes();
      access.quotas().use(QuotaKey.CONSUMER_BYTE_RATE, (double) Math.max(0, leftOut));
    }
  }
}
