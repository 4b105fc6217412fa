package io.millrace.model.share;

/**
 * The numbers of a queue's records in one partition, by what they wait for.
 *
 * @param waiting for a worker; those that were not looked at yet count by their offsets, although
 *     some may be markers, aborted or not due
 * @param withheld for an earlier record with their key
 * @param locked for the acknowledgement of a worker
 * @param delayed for their due time
 * @param moving for the dead-letter topic
 * @param dead all that have ended as dead letters since the queue began or was reset
 */
public record ShareCounts(
    long waiting, long withheld, long locked, long delayed, long moving, long dead) {
  public static final ShareCounts NONE = new ShareCounts(0, 0, 0, 0, 0, 0);

  /** The number of records that are not finished. */
  public long lag() {
    return waiting + withheld + locked + delayed + moving;
  }
}
