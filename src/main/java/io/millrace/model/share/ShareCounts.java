package io.millrace.model.share;

import java.util.LinkedHashMap;
import java.util.Map;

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
 * @param deadLetters those that can be delivered again now; {@link #UNKNOWN} in the result of a
 *     change, and while a node of 0.11.0 is in the cluster
 * @param goneDeadLetters those that the log has deleted or the queue has forgotten
 */
public record ShareCounts(
    long waiting,
    long withheld,
    long locked,
    long delayed,
    long moving,
    long dead,
    long deadLetters,
    long goneDeadLetters) {
  public static final long UNKNOWN = -1;
  public static final ShareCounts NONE = new ShareCounts(0, 0, 0, 0, 0, 0, 0, 0);

  /** Counts without the present dead letters. */
  public ShareCounts(
      long waiting, long withheld, long locked, long delayed, long moving, long dead) {
    this(waiting, withheld, locked, delayed, moving, dead, UNKNOWN, UNKNOWN);
  }

  /** The same counts with the present dead letters. */
  public ShareCounts withDeadLetters(long present, long gone) {
    return new ShareCounts(waiting, withheld, locked, delayed, moving, dead, present, gone);
  }

  /** The number of records that are not finished. */
  public long lag() {
    return waiting + withheld + locked + delayed + moving;
  }

  public ShareCounts plus(ShareCounts other) {
    return new ShareCounts(
        waiting + other.waiting,
        withheld + other.withheld,
        locked + other.locked,
        delayed + other.delayed,
        moving + other.moving,
        dead + other.dead,
        sum(deadLetters, other.deadLetters),
        sum(goneDeadLetters, other.goneDeadLetters));
  }

  private static long sum(long one, long other) {
    return one == UNKNOWN || other == UNKNOWN ? UNKNOWN : one + other;
  }

  /** The parts of the lag by their names. */
  public Map<String, Long> unfinished() {
    Map<String, Long> parts = new LinkedHashMap<>();
    parts.put("waiting", waiting);
    parts.put("withheld", withheld);
    parts.put("locked", locked);
    parts.put("delayed", delayed);
    parts.put("moving", moving);
    return parts;
  }
}
