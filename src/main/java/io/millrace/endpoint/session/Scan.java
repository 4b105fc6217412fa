package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.filter.Query;
import io.millrace.filter.ScanOutput;
import io.millrace.model.TopicName;
import io.millrace.record.RecordSlice;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The task to filter one block of records for one client.
 *
 * @param records those that the client's isolation level shows
 * @param endOffset behind the last offset that is looked at
 * @param maxBytes of the result; the record that reaches it is the last one
 * @param output returns the maker of the result for each attempt; null if that is the matches
 */
public record Scan(
    Query query,
    ClientAccess access,
    TopicName topic,
    RecordSlice records,
    long fromOffset,
    long endOffset,
    long maxRecords,
    int maxBytes,
    @Nullable Supplier<ScanOutput> output) {
  /** The size of a block. */
  public static final int BLOCK_BYTES = 256 << 10;

  /** A scan to the end of the records. */
  public Scan(
      Query query,
      ClientAccess access,
      TopicName topic,
      RecordSlice records,
      long fromOffset,
      long maxRecords,
      int maxBytes) {
    this(query, access, topic, records, fromOffset, Long.MAX_VALUE, maxRecords, maxBytes, null);
  }
}
