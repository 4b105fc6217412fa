package io.millrace.client;

import io.millrace.record.RecordText;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request for a page of a table's current rows. By default it asks for the first 50 keys.
 *
 * @param prefix the bytes with which the stored keys begin, as they are when the query is sent
 * @param cursor the {@link RowPage#next} of an earlier page; null to begin at the first key
 * @param limit the maximum number of rows, from 1 to 1,000
 * @param select as in a {@link Subscription}
 */
public record RowQuery(
    String topic, ByteBuffer prefix, @Nullable String cursor, int limit, @Nullable String select) {
  private static final int DEFAULT_LIMIT = 50;

  public RowQuery {
    Objects.requireNonNull(topic, "topic");
    Objects.requireNonNull(prefix, "prefix");
  }

  public static RowQuery of(String topic) {
    return new RowQuery(topic, ByteBuffer.allocate(0), null, DEFAULT_LIMIT, null);
  }

  public RowQuery prefix(ByteBuffer bytes) {
    return new RowQuery(topic, bytes, cursor, limit, select);
  }

  /** The prefix as UTF-8. */
  public RowQuery prefix(String text) {
    return prefix(ByteBuffer.wrap(RecordText.bytes("the prefix", text)));
  }

  /** Continues at a cursor. */
  public RowQuery after(String position) {
    return new RowQuery(topic, prefix, Objects.requireNonNull(position, "cursor"), limit, select);
  }

  public RowQuery limit(int maxRows) {
    return new RowQuery(topic, prefix, cursor, maxRows, select);
  }

  public RowQuery select(@Nullable String paths) {
    return new RowQuery(topic, prefix, cursor, limit, paths);
  }
}
