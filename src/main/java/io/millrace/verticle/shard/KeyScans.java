package io.millrace.verticle.shard;

import io.millrace.record.RecordSlice;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The blocks that reads by key have scanned in a topic without a key history index.
 *
 * <p>Threading: any thread.
 */
final class KeyScans {
  private static final int MIN_PASSES = 3;
  private static final long WINDOW_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Map<Integer, Span> spans = new HashMap<>();
  private long offsets;
  private long sizeBytes;
  private OptionalLong sinceNanos = OptionalLong.empty();

  private record Span(long from, long end) {
    Span plus(Span other) {
      return new Span(Math.min(from, other.from), Math.max(end, other.end));
    }
  }

  synchronized void add(int partition, RecordSlice block) {
    spans.merge(partition, new Span(block.baseOffset(), block.nextOffset()), Span::plus);
    offsets += block.nextOffset() - block.baseOffset();
    sizeBytes += block.sizeBytes();
  }

  /** The bytes scanned lately, if the same offsets were scanned several times; otherwise 0. */
  synchronized long repeatedBytes(long nowNanos) {
    long distinct = spans.values().stream().mapToLong(span -> span.end - span.from).sum();
    long repeated = offsets >= MIN_PASSES * distinct ? sizeBytes : 0;
    if (sinceNanos.isEmpty()) {
      sinceNanos = OptionalLong.of(nowNanos);
    } else if (nowNanos - sinceNanos.getAsLong() > WINDOW_NANOS) {
      sinceNanos = OptionalLong.of(nowNanos);
      spans.clear();
      offsets = 0;
      sizeBytes = 0;
    }
    return repeated;
  }
}
