package io.millrace.model.group;

/**
 * The result of a search for the first record that a reader will get. Markers are no records, nor,
 * for a reader of committed records, are the batches of aborted transactions.
 *
 * @param offset no record lies between the start of the search and this offset
 * @param timestampMs of the record's batch; {@link #UNKNOWN_MS} if none was found
 */
public record FirstRecord(long offset, long timestampMs) {
  public static final long UNKNOWN_MS = Long.MAX_VALUE;

  /** Before any search. */
  public static final FirstRecord UNKNOWN = new FirstRecord(-1, UNKNOWN_MS);

  public boolean isFound() {
    return timestampMs != UNKNOWN_MS;
  }

  /**
   * The lag of a reader: the offsets from its first unread one to the end, or 0 if none of them is
   * a record.
   */
  public long lag(long firstUnread, long endOffset) {
    return !isFound() && offset >= endOffset ? 0 : Math.max(0, endOffset - firstUnread);
  }
}
