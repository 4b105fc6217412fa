package io.millrace.log.directory;

import io.millrace.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The facts about replicas that the checkpoints hold beside their offsets.
 *
 * @param synced the replicas whose records count towards a commit only once they are fsynced
 * @param unacknowledgedTails the leaders that stopped cleanly, and had acknowledged no record above
 *     their high watermark
 */
record ReplicaMarks(Set<PartitionId> synced, Set<PartitionId> unacknowledgedTails) {
  private static final long SYNCED = 1;
  private static final long UNACKNOWLEDGED_TAIL = 2;

  static ReplicaMarks none() {
    return new ReplicaMarks(new LinkedHashSet<>(), new LinkedHashSet<>());
  }

  /** Moves the marks out of the entries of a file. */
  static ReplicaMarks takeFrom(Map<PartitionId, PartitionCheckpoint> entries) {
    ReplicaMarks marks = none();
    entries.forEach(
        (id, entry) -> {
          if (isMark(id) && (entry.recoveryPoint() & SYNCED) != 0) {
            marks.synced.add(counterpart(id));
          }
          if (isMark(id) && (entry.recoveryPoint() & UNACKNOWLEDGED_TAIL) != 0) {
            marks.unacknowledgedTails.add(counterpart(id));
          }
        });
    entries.keySet().removeIf(ReplicaMarks::isMark);
    return marks;
  }

  /** The entries of a file with these checkpoints and their marks. */
  Map<PartitionId, PartitionCheckpoint> addedTo(Map<PartitionId, PartitionCheckpoint> checkpoints) {
    Map<PartitionId, PartitionCheckpoint> entries = new LinkedHashMap<>(checkpoints);
    for (PartitionId id : checkpoints.keySet()) {
      long flags =
          (synced.contains(id) ? SYNCED : 0)
              | (unacknowledgedTails.contains(id) ? UNACKNOWLEDGED_TAIL : 0);
      if (flags != 0) {
        entries.put(counterpart(id), new PartitionCheckpoint(flags, 0, 0));
      }
    }
    return entries;
  }

  private static boolean isMark(PartitionId id) {
    return id.partition() < -1;
  }

  private static PartitionId counterpart(PartitionId id) {
    return new PartitionId(id.topicId(), -2 - id.partition());
  }
}
