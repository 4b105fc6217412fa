package io.millrace.cli.queue;

import io.millrace.cli.records.RecordLookup;
import io.millrace.client.Admin;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.record.Erasure;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The erasure markers of the partitions that dead letters come from. Each offset is searched once.
 */
final class ErasedOriginals {

  private final Supplier<RecordLookup> lookup;
  private final Consumer<String> warn;
  private final Map<TopicPartition, Markers> byPartition = new HashMap<>();
  private final Set<TopicName> warned = new HashSet<>();

  /** The markers in a range of offsets. */
  private static final class Markers {
    final Map<ByteBuffer, Long> lastOfKey = new HashMap<>();
    final Set<Long> erasedOffsets = new HashSet<>();
    long fromOffset;
    long endOffset;

    Markers(long offset) {
      fromOffset = offset;
      endOffset = offset;
    }

    void add(Erasure erasure) {
      if (!erasure.isOfWholeKey()) {
        erasedOffsets.add(erasure.erasedOffset());
      } else if (erasure.key() != null) {
        lastOfKey.merge(erasure.key(), erasure.markerOffset(), Math::max);
      }
    }

    boolean erases(@Nullable ByteBuffer key, long offset) {
      return erasedOffsets.contains(offset)
          || (key != null && lastOfKey.getOrDefault(key, -1L) > offset);
    }
  }

  /**
   * @param lookup a reader of uncommitted records too, since a marker counts behind an open
   *     transaction
   */
  ErasedOriginals(Supplier<RecordLookup> lookup, Consumer<String> warn) {
    this.lookup = lookup;
    this.warn = warn;
  }

  /** Whether a marker names this record, which its partition no longer has. */
  boolean includes(TopicPartition partition, long offset, @Nullable ByteBuffer key)
      throws InterruptedException {
    long start = lookup.get().offset(partition, Admin.EARLIEST);
    long end = lookup.get().offset(partition, Admin.LATEST);
    Markers known = byPartition.computeIfAbsent(partition, first -> new Markers(offset));
    search(partition, Math.max(start, offset), Math.min(end, known.fromOffset), known);
    search(partition, Math.max(start, known.endOffset), end, known);
    known.fromOffset = Math.min(known.fromOffset, offset);
    known.endOffset = Math.max(known.endOffset, end);
    boolean isErased = known.erases(key, offset);
    if (!isErased && offset + 1 < start && warned.add(partition.topic())) {
      warn.accept(
          "some dead letters are older than the first record of '%s', so they are checked only for the erasures since then"
              .formatted(partition.topic()));
    }
    return isErased;
  }

  private void search(TopicPartition partition, long from, long end, Markers found)
      throws InterruptedException {
    if (from < end) {
      lookup.get().erasures(partition, from, end).forEach(found::add);
    }
  }
}
