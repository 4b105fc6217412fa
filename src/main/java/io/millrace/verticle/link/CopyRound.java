package io.millrace.verticle.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One copying of a link's groups and queues: the ends of the mirrors, and what was not copied.
 *
 * <p>Threading: the verticle's context.
 */
final class CopyRound {
  private static final Set<ErrorCode> HAS_MEMBERS =
      Set.of(
          ErrorCode.UNKNOWN_MEMBER_ID,
          ErrorCode.ILLEGAL_GENERATION,
          ErrorCode.STALE_MEMBER_EPOCH,
          ErrorCode.NON_EMPTY_GROUP);

  private final Map<TopicPartition, End> ends;
  private final Map<String, Set<TopicName>> held = new TreeMap<>();
  private final Map<String, String> notCopied = new TreeMap<>();
  private String problem = "";

  /**
   * The end of a mirror's partition.
   *
   * @param offset -1 if its leader does not tell it
   * @param isOfSource whether the records below it are known to be the source's
   */
  record End(TopicPartition partition, PartitionId id, long offset, boolean isOfSource) {}

  /**
   * @param ends by the partitions of the source
   */
  CopyRound(Map<TopicPartition, End> ends) {
    this.ends = ends;
  }

  /** The end here of a partition that a group reads; if it is unknown, the group is not copied. */
  Optional<End> end(String group, TopicPartition ofSource) {
    End end = ends.get(ofSource);
    if (end == null) {
      notCopied.put(group, "offsets not copied while " + ofSource + " has no mirror");
    } else if (end.offset() < 0) {
      onFailed(group, "the leader of " + end.partition() + " here does not answer");
    } else if (!end.isOfSource()) {
      notCopied.put(
          group, "offsets not copied until " + end.partition() + " agrees with the source's log");
    }
    return Optional.ofNullable(end).filter(known -> known.offset() >= 0 && known.isOfSource());
  }

  /** The ends here, by the partitions of the source; 0 where they are unknown. */
  Map<TopicPartition, Long> endOffsets() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    ends.forEach(
        (name, end) -> offsets.put(name, end.isOfSource() ? Math.max(0, end.offset()) : 0));
    return offsets;
  }

  void onAhead(String group, TopicPartition partition, long here, long theirs) {
    notCopied.putIfAbsent(
        group,
        "offsets not copied: it has read %s up to offset %s here, and up to %s at the source"
            .formatted(partition, here, theirs));
  }

  /**
   * Notes a group whose members keep it from being moved in these partitions; passes other failures
   * on.
   */
  Future<Void> onRefused(String group, Throwable failure, List<TopicPartition> partitions) {
    if (!HAS_MEMBERS.contains(StreamException.of(failure).code())) {
      return Future.failedFuture(failure);
    }
    for (TopicPartition partition : partitions) {
      held.computeIfAbsent(group, first -> new HashSet<>()).add(partition.topic());
      notCopied.put(group, "offsets not copied while it has members here");
    }
    return Future.succeededFuture();
  }

  void onFailed(String group, String reason) {
    notCopied.put(group, "not copied: " + reason);
    onProblem("group '%s' is not copied: %s".formatted(group, reason));
  }

  /** Keeps the first sentence that is not empty. */
  void onProblem(String sentence) {
    problem = problem.isEmpty() ? sentence : problem;
  }

  /**
   * Keeps the notes on the groups that a failing source did not list, because a failover prints
   * them. Call it before any group is copied.
   */
  void keepUnlisted(CopyRound earlier, Set<String> listed) {
    if (!problem.isEmpty()) {
      notCopied.putAll(earlier.notCopied);
      notCopied.keySet().removeAll(listed);
    }
  }

  String problem() {
    return problem;
  }

  /** The groups that have members here, with the mirrors in which they were to be moved. */
  Map<String, Set<TopicName>> held() {
    return held;
  }

  Map<String, String> notCopied() {
    return notCopied;
  }
}
