package io.millrace.diagnosis;

import io.millrace.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The state of the backup, as the controller knows it. Times are by the wall clock.
 *
 * @param sinceMs when this node began to write it
 * @param lastMs the time of the newest catalog; empty if none is known
 * @param late the partitions of which that catalog lacks records
 * @param problem why the last attempt failed; empty if it did not
 * @param isRefused whether that problem is that the store is not this cluster's
 * @param sweepProblem why the last sweep left something out; empty if it did not
 * @param unnamed the first folders that nothing names
 * @param erasedBelow by folder, the offset below which erasures had reached all backups at the last
 *     sweep
 */
public record BackupStatus(
    long sinceMs,
    OptionalLong lastMs,
    List<TopicPartition> late,
    String problem,
    boolean isRefused,
    String sweepProblem,
    List<String> unnamed,
    Map<String, Long> erasedBelow) {

  /** The age of the newest catalog; without one, the time since it was first due. */
  public long ageMs(long nowMs) {
    return Math.max(0, nowMs - lastMs.orElse(sinceMs));
  }
}
