package io.millrace.bus.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the figures of queues at the leaders of their partitions, for endpoints and for the
 * diagnosis.
 *
 * <p>Threading: the event loop of its clients.
 */
public final class QueueFinder {
  private final ShareClient shares;
  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final TimeSource time;

  public QueueFinder(
      ShareClient shares, PartitionClient partitions, MetadataClient metadata, TimeSource time) {
    this.shares = shares;
    this.partitions = partitions;
    this.metadata = metadata;
    this.time = time;
  }

  /**
   * All partitions of the topics with stored progress, by topic and number; none of deleted topics.
   */
  public Map<TopicPartition, PartitionId> named(List<ShareOffset> stored) {
    Map<TopicPartition, PartitionId> named = new TreeMap<>(ProgressFinder.BY_NAME);
    List<TopicImage> topics =
        stored.stream()
            .map(each -> each.partition().topicId())
            .distinct()
            .flatMap(id -> metadata.image().topic(id).stream())
            .toList();
    for (TopicImage topic : topics) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        named.put(new TopicPartition(topic.name(), i), topic.partitionId(i));
      }
    }
    return named;
  }

  /**
   * Asks the leaders; never fails. Of several partitions, those in which the queue has not begun
   * are left out.
   *
   * @param timed the number of partitions, those where most waits, in which the age is looked up;
   *     each costs the read of a batch
   */
  public Future<List<QueuePartition>> find(
      String groupId,
      Map<TopicPartition, PartitionId> chosen,
      Function<PartitionId, ShareInspection> question,
      int timed,
      long deadlineNanos) {
    if (chosen.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    List<TopicPartition> names = List.copyOf(chosen.keySet());
    List<ShareInspection> asked = chosen.values().stream().map(question).toList();
    return shares
        .inspect(groupId, asked, deadlineNanos)
        .compose(
            statuses ->
                ages(asked, statuses, timed, deadlineNanos)
                    .map(
                        ages ->
                            IntStream.range(0, names.size())
                                .filter(
                                    i ->
                                        names.size() == 1
                                            || statuses.get(i).error() != ErrorCode.NOT_FOUND)
                                .mapToObj(
                                    i -> new QueuePartition(names.get(i), statuses.get(i), ages[i]))
                                .toList()));
  }

  private Future<long[]> ages(
      List<ShareInspection> asked, List<ShareStatus> statuses, int timed, long deadlineNanos) {
    long[] ages =
        statuses.stream()
            .mapToLong(
                each ->
                    each.error() == ErrorCode.NONE && each.waitingOffset() < 0
                        ? 0
                        : QueuePartition.UNKNOWN)
            .toArray();
    List<Integer> wanted =
        IntStream.range(0, ages.length)
            .boxed()
            .filter(i -> statuses.get(i).waitingOffset() >= 0)
            .sorted(Comparator.comparingLong(i -> -statuses.get(i).counts().waiting()))
            .limit(timed)
            .toList();
    List<RecordTimes.Start> starts =
        wanted.stream()
            .map(
                i ->
                    new RecordTimes.Start(
                        asked.get(i).partition(),
                        statuses.get(i).waitingOffset(),
                        Isolation.UNCOMMITTED,
                        time.wallClockMs()))
            .toList();
    return new RecordTimes(partitions, metadata.image(), deadlineNanos)
        .find(starts)
        .map(
            found -> {
              for (int i = 0; i < found.size(); i++) {
                FirstRecord first = found.get(i).first();
                if (first.isFound()) {
                  ages[wanted.get(i)] = Math.max(0, time.wallClockMs() - first.timestampMs());
                }
              }
              return ages;
            });
  }
}
