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
 */
public record ShareCounts(
    long waiting, long withheld, long locked, long delayed, long moving, long dead) {
  public static final ShareCounts NONE = new ShareCounts(0, 0, 0, 0, 0, 0);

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
        dead + other.dead);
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
