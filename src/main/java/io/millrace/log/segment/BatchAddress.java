package io.millrace.log.segment;

/**
 * The location of a batch as one number: its base offset relative to the segment's in the upper
 * half, and its position in the file in the lower half. Addresses sort in the order of the log.
 */
public final class BatchAddress {
  private BatchAddress() {}

  public static long of(long relativeOffset, int position) {
    return (relativeOffset << Integer.SIZE) | position;
  }

  public static long relativeOffset(long address) {
    return address >>> Integer.SIZE;
  }

  public static int position(long address) {
    return (int) address;
  }
}
