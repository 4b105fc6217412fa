package io.millrace.client;

import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page of the records of one key. By default it asks for the newest 50.
 *
 * @param key its remaining bytes, as they are when the query is sent
 * @param isForward whether the oldest records come first
 * @param cursor of a {@link HistoryPage}, or {@link Consumer#startCursor()}; null to begin at an
 *     end
 * @param limit the maximum number of records, from 1 to 1,000
 * @param select as in a {@link Subscription}
 * @param from the earliest timestamp, inclusive; null for no bound
 * @param to the latest timestamp, exclusive; null for no bound
 */
public record HistoryQuery(
    String topic,
    ByteBuffer key,
    boolean isForward,
    @Nullable String cursor,
    int limit,
    @Nullable String select,
    @Nullable Instant from,
    @Nullable Instant to) {
  private static final int DEFAULT_LIMIT = 50;

  public HistoryQuery {
    Objects.requireNonNull(topic, "topic");
    Objects.requireNonNull(key, "key");
  }

  /** A query without time bounds. */
  public HistoryQuery(
      String topic,
      ByteBuffer key,
      boolean isForward,
      @Nullable String cursor,
      int limit,
      @Nullable String select) {
    this(topic, key, isForward, cursor, limit, select, null, null);
  }

  public static HistoryQuery of(String topic, ByteBuffer key) {
    return new HistoryQuery(topic, key, false, null, DEFAULT_LIMIT, null);
  }

  /** The key as UTF-8. */
  public static HistoryQuery of(String topic, String key) {
    return of(topic, ByteBuffer.wrap(RecordText.bytes("the key", key)));
  }

  /** Reads forward from the oldest record. */
  public HistoryQuery fromEarliest() {
    return new HistoryQuery(topic, key, true, null, limit, select, from, to);
  }

  /** Reads backward from a cursor. */
  public HistoryQuery before(String position) {
    return new HistoryQuery(
        topic, key, false, Objects.requireNonNull(position, "cursor"), limit, select, from, to);
  }

  /** Reads forward from a cursor. */
  public HistoryQuery after(String position) {
    return new HistoryQuery(
        topic, key, true, Objects.requireNonNull(position, "cursor"), limit, select, from, to);
  }

  /** Continues in the same direction where a page has ended. */
  public HistoryQuery following(HistoryPage page) {
    return isForward ? after(page.next()) : before(page.next());
  }

  public HistoryQuery limit(int maxRecords) {
    return new HistoryQuery(topic, key, isForward, cursor, maxRecords, select, from, to);
  }

  public HistoryQuery select(@Nullable String paths) {
    return new HistoryQuery(topic, key, isForward, cursor, limit, paths, from, to);
  }

  /** Leaves out the records whose timestamp is before this time. */
  public HistoryQuery from(@Nullable Instant inclusive) {
    return new HistoryQuery(topic, key, isForward, cursor, limit, select, inclusive, to);
  }

  /** Leaves out the records whose timestamp is this time or later. */
  public HistoryQuery to(@Nullable Instant exclusive) {
    return new HistoryQuery(topic, key, isForward, cursor, limit, select, from, exclusive);
  }

  /** An equal query with bytes of its own. */
  HistoryQuery detached() {
    return new HistoryQuery(topic, Buffers.copy(key), isForward, cursor, limit, select, from, to);
  }
}
