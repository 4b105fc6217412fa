package io.millrace.endpoint.http;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyHints;
import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Filtered;
import io.millrace.model.keys.KeyHint;
import io.millrace.model.quota.QuotaKey;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The matches of one read with a query, which it collects block by block until there are enough, or
 * it has scanned for a second.
 *
 * <p>Threading: one event loop.
 */
final class FilteredRead {
  private static final long MAX_SCAN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** About what a partition reads by its index in that time. */
  private static final long MAX_INDEXED_BYTES = 256 << 20;

  private final SessionLoop sessions;
  private final ReadQuery query;
  private final ClientAccess access;
  private final int maxBytes;
  private final KeyHints hints;
  private final ByteArrayOutputStream batches = new ByteArrayOutputStream();
  private final List<Gap> gaps = new ArrayList<>();
  private final long firstOffset;
  private long nextOffset;
  private long records;
  private long undecodable;
  private long scanNanos;
  private long indexedBytes;
  private boolean isBeforeDamage;

  /** The offsets of a damaged batch. */
  record Gap(long fromOffset, long toOffset) {}

  FilteredRead(
      SessionLoop sessions, ReadQuery query, ClientAccess access, long offset, int maxBytes) {
    this.sessions = sessions;
    this.query = query;
    this.access = access;
    this.hints = new KeyHints(sessions, access, query.filter());
    this.firstOffset = offset;
    this.nextOffset = offset;
    this.maxBytes = maxBytes;
  }

  /** The hint for the read of the next block. */
  Optional<KeyHint> hint() {
    return hints.of(query.partition(), Long.MAX_VALUE, false, query.maxRecords() - records);
  }

  /** Scans the next block, and releases it. */
  Future<?> scan(ReadResult result, RecordSlice block) {
    hints.count(result);
    indexedBytes += result.indexed().map(IndexedRead::readBytes).orElse(0L);
    long beganNanos = sessions.time().monotonicNanos();
    Scan scan =
        new Scan(
            query.filter().tellingErasures(),
            access,
            query.topic().name(),
            block,
            nextOffset,
            query.maxRecords() - records,
            maxBytes - batches.size());
    return sessions
        .scans()
        .scan(scan)
        .map(
            filtered -> {
              scanNanos += sessions.time().monotonicNanos() - beganNanos;
              add(filtered);
              return filtered;
            });
  }

  private void add(Filtered filtered) {
    ByteBuffer batch = filtered.batch();
    batches.write(batch.array(), batch.arrayOffset(), batch.limit());
    records += filtered.records();
    undecodable += filtered.undecodable();
    nextOffset = filtered.nextOffset();
    // Gaps come before the records of an answer.
    isBeforeDamage = filtered.damagedEndOffset() >= 0 && records > 0;
    if (filtered.damagedEndOffset() >= 0 && records == 0) {
      gaps.add(new Gap(nextOffset, filtered.damagedEndOffset()));
      nextOffset = filtered.damagedEndOffset();
    }
  }

  /** Whether it is answered now, though there may be more to scan. */
  boolean isOver() {
    return records >= query.maxRecords()
        || batches.size() >= maxBytes
        || isBeforeDamage
        || indexedBytes >= MAX_INDEXED_BYTES
        || scanNanos >= MAX_SCAN_NANOS
        || access.quotas().isExceeded(QuotaKey.CONSUMER_BYTE_RATE);
  }

  boolean isEmpty() {
    return records == 0 && gaps.isEmpty();
  }

  long firstOffset() {
    return firstOffset;
  }

  long nextOffset() {
    return nextOffset;
  }

  long undecodable() {
    return undecodable;
  }

  List<Gap> gaps() {
    return gaps;
  }

  int sizeBytes() {
    return batches.size();
  }

  /** A copy of the matches. */
  ByteBuffer batches() {
    return ByteBuffer.wrap(batches.toByteArray());
  }
}
