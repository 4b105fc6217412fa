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
public final class Credit {
  private long records;
  private long bytes;
  private long mostRecords;

  /**
   * @throws StreamException INVALID_REQUEST if a grant is negative
   */
  public void grant(long moreRecords, long moreBytes) {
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
    mostRecords = Math.max(mostRecords, records);
  }

  public static long saturatedSum(long credit, long more) {
    long sum = credit + more;
    return credit > 0 && more > 0 && sum < credit ? Long.MAX_VALUE : sum;
  }

  public void use(long usedRecords, long usedBytes) {
    records -= usedRecords;
    bytes -= usedBytes;
  }

  /** Whether there is any credit left. */
  public boolean isOpen() {
    return records > 0 && bytes > 0;
  }

  /**
   * Whether over half of the credit of records is left. An idle client may keep the rest, to return
   * it in one step.
   */
  public boolean isMostlyLeft() {
    return records > mostRecords / 2;
  }

  /** Whether this much may be sent without debt. */
  public boolean covers(long neededRecords, long neededBytes) {
    return records >= neededRecords && bytes >= neededBytes;
  }

  public long records() {
    return records;
  }

  public long bytes() {
    return bytes;
  }
}
