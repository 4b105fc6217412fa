package io.millrace.partition;

import io.millrace.record.MessageStamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of message stamps that forgets them in the order in which they were added. The
 * entries are numbered, and lie in chunks of longs, so the garbage collector has few objects to
 * visit. A bucket is a chain from its newest entry to older ones. An entry is removed by raising
 * {@code oldest}, which ends every chain that leads to it.
 *
 * <p>Threading: one thread at a time.
 */
final class MessageIdTable {
  private static final int ID_HIGH = 0;
  private static final int ID_LOW = 1;
  private static final int CONTENT = 2;
  private static final int TIME = 3;
  private static final int OFFSET = 4;
  private static final int OLDER = 5;
  private static final int WORDS = 6;
  private static final int CHUNK_ENTRIES = 64;

  /** The memory of an entry, with two buckets. */
  static final int ENTRY_BYTES = (WORDS + 2) * Long.BYTES;

  private final long secret;
  private final List<long[]> chunks = new ArrayList<>();
  private long[] buckets = new long[2];
  private long oldest = 1; // An empty bucket has 0.
  private long next = 1;

  /**
   * @param secret keeps clients from choosing ids that share a bucket
   */
  MessageIdTable(long secret) {
    this.secret = secret | 1;
  }

  long size() {
    return next - oldest;
  }

  /** The newest stamp with the same id; null if there is none. */
  @Nullable MessageStamp find(MessageStamp like) {
    for (long at = buckets[bucket(like.idLow())]; at >= oldest; at = word(at, OLDER)) {
      if (word(at, ID_LOW) == like.idLow() && word(at, ID_HIGH) == like.idHigh()) {
        return new MessageStamp(
            like.idHigh(), like.idLow(), word(at, CONTENT), word(at, TIME), word(at, OFFSET));
      }
    }
    return null;
  }

  void add(MessageStamp stamp) {
    if (chunkOf(next) == chunks.size()) {
      chunks.add(new long[CHUNK_ENTRIES * WORDS]);
    }
    long at = next++;
    set(at, ID_HIGH, stamp.idHigh());
    set(at, ID_LOW, stamp.idLow());
    set(at, CONTENT, stamp.content());
    set(at, TIME, stamp.timeMs());
    set(at, OFFSET, stamp.offset());
    link(at);
    if (size() > buckets.length) {
      rehash();
    }
  }

  /** Removes the entries before the first one whose time is at least this. */
  void removeBefore(long timeMs) {
    long kept = oldest;
    while (kept < next && word(kept, TIME) < timeMs) {
      kept++;
    }
    chunks.subList(0, kept == next ? chunks.size() : chunkOf(kept)).clear();
    oldest = kept;
    if (buckets.length > 4 * Math.max(1, size())) {
      rehash();
    }
  }

  private void rehash() {
    buckets = new long[2 * Integer.highestOneBit(Math.toIntExact(Math.max(1, size())))];
    for (long at = oldest; at < next; at++) {
      link(at);
    }
  }

  private void link(long at) {
    int bucket = bucket(word(at, ID_LOW));
    set(at, OLDER, buckets[bucket]);
    buckets[bucket] = at;
  }

  private int bucket(long id) {
    return (int) ((id * secret) >>> Long.numberOfLeadingZeros(buckets.length - 1L));
  }

  private int chunkOf(long at) {
    return (int) (at / CHUNK_ENTRIES - oldest / CHUNK_ENTRIES);
  }

  private long word(long at, int field) {
    return chunks.get(chunkOf(at))[(int) (at % CHUNK_ENTRIES) * WORDS + field];
  }

  private void set(long at, int field, long value) {
    chunks.get(chunkOf(at))[(int) (at % CHUNK_ENTRIES) * WORDS + field] = value;
  }
}
