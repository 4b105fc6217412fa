package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * The credit of a stream: how many more records and bytes it may be sent. One batch may overdraw
 * it; later grants pay the debt first.
 *
 * <p>Invariant: each side is at most {@link Long#MAX_VALUE}; adding saturates, so no grant can
 * overflow into debt.
 */
final class Credit {
  private long records;
  private long bytes;

  /**
   * @throws StreamException INVALID_REQUEST if a grant is negative
   */
  void grant(long moreRecords, long moreBytes) {
    if (moreRecords < 0 || moreBytes < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "credit of "
              + moreRecords
              + " records and "
              + moreBytes
              + " bytes: expected 0 or more of each, since credit can only be added");
    }
    records = saturatedSum(records, moreRecords);
    bytes = saturatedSum(bytes, moreBytes);
  }

  static long saturatedSum(long credit, long more) {
    long sum = credit + more;
    return credit > 0 && more > 0 && sum < credit ? Long.MAX_VALUE : sum;
  }

  void use(long usedRecords, long usedBytes) {
    records -= usedRecords;
    bytes -= usedBytes;
  }

  /** Whether there is any credit left. */
  boolean isOpen() {
    return records > 0 && bytes > 0;
  }

  /** Whether this much may be sent without debt. */
  boolean covers(long neededRecords, long neededBytes) {
    return records >= neededRecords && bytes >= neededBytes;
  }

  long records() {
    return records;
  }

  long bytes() {
    return bytes;
  }
}
