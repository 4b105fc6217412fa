package io.millrace.record;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Some erasures of one partition, as a filter of its batches. It removes only the records that they
 * name. A batch keeps its offsets and its producer, also if no record is left. Markers stay, those
 * of transactions too.
 *
 * <p>Threading: immutable.
 */
public final class ErasureFilter {
  /** The filter that removes nothing. */
  public static final ErasureFilter NONE = new ErasureFilter();

  /** The offset of each key's last marker. */
  private final Map<Key, Long> keys = new HashMap<>();

  private final NavigableSet<Long> offsets = new TreeSet<>();
  private long keysEndOffset;
  private boolean hasTags;

  private record Key(ByteBuffer bytes, Erasure.Tag tag) {}

  private ErasureFilter() {}

  public static ErasureFilter of(Collection<Erasure> erasures) {
    ErasureFilter filter = new ErasureFilter();
    for (Erasure erasure : erasures) {
      if (!erasure.isOfWholeKey()) {
        filter.offsets.add(erasure.erasedOffset());
      } else if (erasure.key() != null) {
        filter.keys.merge(new Key(erasure.key(), erasure.tag()), erasure.markerOffset(), Math::max);
        filter.hasTags |= erasure.tag() != Erasure.Tag.ANY;
        filter.keysEndOffset = Math.max(filter.keysEndOffset, erasure.markerOffset());
      }
    }
    return filter;
  }

  /** Whether the record with this key and offset is erased, whatever its headers are. */
  public boolean hides(@Nullable ByteBuffer key, long offset) {
    return hides(key, Erasure.Tag.ANY, offset) || (!offsets.isEmpty() && offsets.contains(offset));
  }

  private boolean hides(@Nullable ByteBuffer key, Erasure.Tag tag, long offset) {
    return key != null
        && offset < keysEndOffset
        && offset < keys.getOrDefault(new Key(key, tag), 0L);
  }

  private boolean hides(RecordReader record) {
    ByteBuffer key = record.key();
    return !record.isErasure()
        && (hides(key, record.offset())
            || (hasTags && hides(key, Erasure.Tag.of(record), record.offset())));
  }

  /** The first offset from this one on that may be erased; the largest long if none is. */
  public long nextCandidate(long offset) {
    Long single = offset < keysEndOffset ? Long.valueOf(offset) : offsets.ceiling(offset);
    return single == null ? Long.MAX_VALUE : single;
  }

  /**
   * The valid batch at this position without its erased records; null if it has none.
   *
   * @param decompressionBytes as for {@link RecordReader#of}
   * @throws io.millrace.model.StreamException if it may have some, and cannot be read
   */
  public @Nullable ByteBuffer apply(ByteBuffer buffer, int at, long decompressionBytes) {
    int count = BatchHeader.recordCount(buffer, at);
    if (count == 0
        || nextCandidate(BatchHeader.baseOffset(buffer, at)) >= BatchHeader.nextOffset(buffer, at)
        || BatchHeader.isControl(buffer, at)
        || ErasureMarker.isAt(buffer, at)) {
      return null;
    }
    BitSet kept = new BitSet();
    try (RecordReader record = RecordReader.of(buffer, at, decompressionBytes)) {
      for (int index = 0; record.advance(); index++) {
        kept.set(index, !hides(record));
      }
    }
    if (kept.cardinality() == count) {
      return null;
    }
    return kept.isEmpty()
        ? BatchRewriter.withoutRecords(buffer, at)
        : BatchRewriter.keeping(buffer, at, kept, OptionalLong.empty(), decompressionBytes);
  }
}
