package io.millrace.protocol.stream;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import io.millrace.protocol.stream.message.QueueCounted;
import io.millrace.protocol.stream.message.QueuePartitionEntry;
import io.millrace.protocol.stream.message.QueueRunEntry;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The partitions of queues as messages have them. */
public final class QueueEntries {
  private QueueEntries() {}

  public static DeadLetterAction action(String name) {
    return AclEntries.constant(DeadLetterAction.class, name);
  }

  public static List<QueuePartitionEntry> of(List<QueuePartition> partitions) {
    return partitions.stream().map(QueueEntries::entry).toList();
  }

  private static QueuePartitionEntry entry(QueuePartition partition) {
    ShareStatus status = partition.status();
    ShareCounts counts = status.counts();
    Map<String, String> obstacles = new TreeMap<>();
    status.obstacles().forEach((obstacle, sentence) -> obstacles.put(obstacle.name(), sentence));
    return new QueuePartitionEntry(
        partition.partition().topic().value(),
        partition.partition().partition(),
        status.error().id(),
        status.reason(),
        status.startOffset(),
        status.endOffset(),
        status.logEndOffset(),
        status.waitingOffset(),
        status.nextDueMs(),
        partition.behindMs(),
        counts.waiting(),
        counts.withheld(),
        counts.locked(),
        counts.delayed(),
        counts.moving(),
        counts.dead(),
        obstacles,
        status.runs().stream()
            .map(
                run ->
                    new QueueRunEntry(
                        run.firstOffset(),
                        run.lastOffset(),
                        run.state().name(),
                        run.deliveryCount(),
                        run.state().isTimed() ? run.dueMs() : 0))
            .toList(),
        status.purged());
  }

  public static List<QueuePartition> toPartitions(List<QueuePartitionEntry> entries) {
    return entries.stream()
        .map(entry -> toPartition(entry, ShareCounts.UNKNOWN, ShareCounts.UNKNOWN))
        .toList();
  }

  public static List<QueuePartition> toPartitions(QueueCounted reply) {
    Iterator<Long> present = reply.getDeadLetters().iterator();
    Iterator<Long> gone = reply.getGoneDeadLetters().iterator();
    return reply.getPartitions().stream()
        .map(entry -> toPartition(entry, present.next(), gone.next()))
        .toList();
  }

  /** Obstacles that a later release adds are left out. */
  private static QueuePartition toPartition(
      QueuePartitionEntry entry, long deadLetters, long goneDeadLetters) {
    Map<ShareObstacle, String> obstacles = new EnumMap<>(ShareObstacle.class);
    for (ShareObstacle obstacle : ShareObstacle.values()) {
      String sentence = entry.getObstacles().get(obstacle.name());
      if (sentence != null) {
        obstacles.put(obstacle, sentence);
      }
    }
    return new QueuePartition(
        TopicPartition.of(entry.getTopic(), entry.getPartition()),
        new ShareStatus(
            ErrorCode.of(entry.getErrorCode()),
            entry.getReason(),
            entry.getStartOffset(),
            entry.getEndOffset(),
            entry.getLogEndOffset(),
            entry.getWaitingOffset(),
            entry.getNextDueMs(),
            new ShareCounts(
                entry.getWaiting(),
                entry.getWithheld(),
                entry.getLocked(),
                entry.getDelayed(),
                entry.getMoving(),
                entry.getDead(),
                deadLetters,
                goneDeadLetters),
            obstacles,
            entry.getRuns().stream()
                .map(
                    run ->
                        new Run(
                            run.getFirstOffset(),
                            run.getLastOffset(),
                            AclEntries.constant(RecordState.class, run.getState()),
                            run.getDeliveryCount(),
                            run.getDueMs()))
                .toList(),
            entry.getPurged()),
        entry.getBehindMs());
  }
}
