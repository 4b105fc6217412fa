package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.RecordTimes;
import io.millrace.model.Isolation;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The search for partitions in which retention by time is near a queue's first unfinished record.
 *
 * <p>Threading: the event loop of the diagnosis.
 */
final class QueueExpiry {
  private final DiagnosisEnvironment node;

  private record Candidate(int index, RecordTimes.Start start, long keptMs) {}

  QueueExpiry(DiagnosisEnvironment node) {
    this.node = node;
  }

  /**
   * The partitions, with an obstacle where that is so.
   *
   * @param timed the number of partitions, those with the longest unfinished stretch, in which a
   *     batch is read
   */
  Future<List<QueuePartition>> mark(List<QueuePartition> all, int timed, long deadlineNanos) {
    ClusterImage image = node.clients().image();
    List<Candidate> candidates =
        IntStream.range(0, all.size())
            .boxed()
            .sorted(
                Comparator.comparingLong(
                    i -> all.get(i).status().startOffset() - all.get(i).status().logEndOffset()))
            .flatMap(i -> candidate(image, i, all.get(i)).stream())
            .limit(timed)
            .toList();
    return new RecordTimes(node.clients().partitions(), image, deadlineNanos)
        .find(candidates.stream().map(Candidate::start).toList())
        .map(
            found -> {
              List<QueuePartition> marked = new ArrayList<>(all);
              for (int i = 0; i < found.size(); i++) {
                Candidate each = candidates.get(i);
                marked.set(
                    each.index(),
                    judged(all.get(each.index()), found.get(i).first(), each.keptMs()));
              }
              return marked;
            });
  }

  private Optional<Candidate> candidate(ClusterImage image, int index, QueuePartition at) {
    return image
        .topic(at.partition().topic())
        .map(
            topic ->
                new Candidate(
                    index,
                    new RecordTimes.Start(
                        topic.partitionId(at.partition().partition()),
                        at.status().startOffset(),
                        Isolation.UNCOMMITTED),
                    TopicSettings.queueRetentionMs(node.nodeSettings().ofTopic(topic))))
        .filter(each -> each.keptMs() >= 0 && at.status().counts().lag() > 0);
  }

  private QueuePartition judged(QueuePartition at, FirstRecord first, long keptMs) {
    if (!first.isFound() || first.timestampMs() < 0) {
      return at;
    }
    ShareStatus status = at.status();
    boolean isOld = node.time().wallClockMs() - first.timestampMs() > keptMs / 4 * 3;
    boolean isDueTooLate =
        status.counts().delayed() == status.counts().lag()
            && status.nextDueMs() - first.timestampMs() > keptMs;
    if (!isOld && !isDueTooLate) {
      return at;
    }
    String sentence =
        "offset %s is unfinished, and retention may delete it from %s on"
            .formatted(
                status.startOffset(), Instant.ofEpochMilli(first.timestampMs()).plusMillis(keptMs));
    return new QueuePartition(
        at.partition(), status.with(ShareObstacle.RETENTION, sentence), at.behindMs());
  }
}
