package io.millrace.endpoint.admin;

import static io.millrace.model.ChangePreview.NO_OFFSET;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.model.ChangePreview;
import io.millrace.model.ChangePreview.Counts;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The counts of what a group or a queue would repeat or skip after a reset, or forget by its
 * deletion. Records that the log has deleted do not count.
 *
 * <p>Threading: one event loop.
 */
final class GroupEffects {
  private static final long STARTS_TIMEOUT_MS = 3_000;

  private final AdminServices services;
  private final ClientAccess access;
  private final GroupAdmin groups;
  private final QueueAdmin queues;

  GroupEffects(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
    this.groups = new GroupAdmin(services, access);
    this.queues = new QueueAdmin(services, access);
  }

  /** The effects of new offsets, in their order; the group need not exist. */
  Future<List<Seen>> ofReset(String group, Map<TopicPartition, Long> to) {
    Map<TopicPartition, PartitionId> ids = new LinkedHashMap<>();
    to.forEach(
        (name, offset) -> {
          TopicImage topic = access.requireTopic(Operation.DESCRIBE, name.topic().value());
          ids.put(name, Topics.requirePartition(topic, name.partition()));
          if (offset < 0) {
            throw new StreamException(
                ErrorCode.INVALID_REQUEST,
                "the offset of %s is %s, expected 0 or more".formatted(name, offset));
          }
        });
    return groups.whileLeased(
        groups
            .find(group)
            .compose(
                found ->
                    found.filter(each -> each.type() == GroupType.SHARE).isPresent()
                        ? ofQueueReset(group, ids, to)
                        : ofGroupReset(group, ids, to)));
  }

  private Future<List<Seen>> ofGroupReset(
      String group, Map<TopicPartition, PartitionId> ids, Map<TopicPartition, Long> to) {
    Future<Map<TopicPartition, OffsetResult>> logs = logs(ids);
    Future<List<CommittedOffset>> committed = groups.offsets(group, List.of());
    return Future.all(logs, committed)
        .map(
            answered -> {
              Map<TopicPartition, Long> from = new HashMap<>();
              committed.result().forEach(each -> from.put(each.partition(), each.offset()));
              List<Seen> seen = new ArrayList<>();
              ids.forEach(
                  (name, id) -> {
                    long now = from.getOrDefault(name, NO_OFFSET);
                    long next = at(to, name);
                    Counts counts =
                        now < 0 ? Counts.NONE : between(now, next, at(logs.result(), name));
                    seen.add(new Seen(name, id.topicId().toString(), now, next, counts));
                  });
              return seen;
            });
  }

  private static Counts between(long from, long to, OffsetResult log) {
    boolean isKnown = log.error() == ErrorCode.NONE;
    long start = isKnown ? log.logStartOffset() : 0;
    long end = isKnown ? Math.max(start, log.highWatermark()) : Long.MAX_VALUE;
    long forward = Math.clamp(to, start, end) - Math.clamp(from, start, end);
    return new Counts(Math.max(0, -forward), Math.max(0, forward), 0, 0, isKnown);
  }

  private Future<List<Seen>> ofQueueReset(
      String group, Map<TopicPartition, PartitionId> ids, Map<TopicPartition, Long> to) {
    Map<PartitionId, Long> next = new HashMap<>();
    ids.forEach((name, id) -> next.put(id, at(to, name)));
    Future<Map<TopicPartition, OffsetResult>> logs = logs(ids);
    Future<Map<TopicPartition, ShareStatus>> below = queues.unfinished(group, ids, id -> 0);
    Future<Map<TopicPartition, ShareStatus>> above =
        queues.unfinished(group, ids, id -> at(next, id));
    return Future.all(logs, below, above)
        .map(
            answered -> {
              List<Seen> seen = new ArrayList<>();
              ids.forEach(
                  (name, id) -> {
                    ShareStatus status = below.result().get(name);
                    ShareStatus rest = above.result().get(name);
                    String topicId = id.topicId().toString();
                    long offset = at(to, name);
                    if (status == null || rest == null) {
                      seen.add(new Seen(name, topicId, NO_OFFSET, offset, Counts.NONE));
                    } else if (status.error() != ErrorCode.NONE || rest.error() != ErrorCode.NONE) {
                      seen.add(new Seen(name, topicId, NO_OFFSET, offset, Counts.UNKNOWN));
                    } else {
                      Counts counts = ofQueue(status, rest, offset, at(logs.result(), name));
                      seen.add(new Seen(name, topicId, status.startOffset(), offset, counts));
                    }
                  });
              return seen;
            });
  }

  /**
   * A leader lists only so many unfinished records. If either side of the offset has fewer, the
   * total gives the other side. Otherwise both counts are upper bounds.
   *
   * @param first lists them from the start, and {@code rest} from the offset on
   */
  static Counts ofQueue(ShareStatus first, ShareStatus rest, long to, OffsetResult log) {
    long end = first.endOffset();
    boolean hasStart = log.error() == ErrorCode.NONE;
    if (to >= end) {
      return new Counts(0, first.unfinishedBelow(to), 0, 0, true);
    }
    long scanned = first.unfinishedBelow(end);
    long below = listed(first, to);
    long above = listed(rest, end);
    boolean isExact = true;
    if (below < ShareInspection.MAX_RECORDS) {
      above = scanned - below;
    } else {
      below = scanned - above;
      isExact = above < ShareInspection.MAX_RECORDS;
    }
    long finished = end - Math.max(to, log.logStartOffset()) - above;
    return new Counts(Math.max(0, finished), below, 0, 0, isExact && hasStart);
  }

  private static long listed(ShareStatus status, long endOffsetExclusive) {
    return status.runs().stream()
        .mapToLong(
            run ->
                Math.max(0, Math.min(run.lastOffset() + 1, endOffsetExclusive) - run.firstOffset()))
        .sum();
  }

  /** The progress that a deletion forgets, in the topics that the client may describe. */
  Future<ChangePreview> ofDeletion(String group) {
    return groups.whileLeased(
        groups
            .find(group)
            .compose(
                found ->
                    found.filter(each -> each.type() == GroupType.SHARE).isPresent()
                        ? queues.figures(group).compose(all -> ofQueueDeletion(group, all))
                        : ofGroupDeletion(group)));
  }

  private Future<ChangePreview> ofGroupDeletion(String group) {
    Future<List<CommittedOffset>> offsets = groups.offsets(group, List.of());
    Future<Boolean> hidden = groups.hasHiddenTopics(group);
    return Future.all(offsets, hidden)
        .map(
            _ ->
                offsets.result().stream()
                    .map(each -> forgotten(each.partition(), each.offset(), Counts.NONE))
                    .toList())
        .map(seen -> deletion(group, seen, hidden.result()));
  }

  private Future<ChangePreview> ofQueueDeletion(String group, QueueAdmin.Figures all) {
    List<QueuePartition> figures = all.partitions();
    Map<TopicPartition, PartitionId> ids = new LinkedHashMap<>();
    figures.forEach(each -> idOf(each.partition()).ifPresent(id -> ids.put(each.partition(), id)));
    return logs(ids)
        .map(
            logs ->
                figures.stream()
                    .filter(each -> ids.containsKey(each.partition()))
                    .map(each -> forgotten(each, at(logs, each.partition())))
                    .toList())
        .map(seen -> deletion(group, seen, all.hasHiddenTopics()));
  }

  private static ChangePreview deletion(String group, List<Seen> seen, boolean hasHiddenTopics) {
    String warning =
        "'%s' also loses its progress in topics that you may not describe".formatted(group);
    List<String> warnings = hasHiddenTopics ? List.of(warning) : List.of();
    return new ChangePreview(ChangePreview.Action.DELETE_GROUP, group, seen, List.of(), warnings);
  }

  private Seen forgotten(QueuePartition queue, OffsetResult log) {
    ShareStatus status = queue.status();
    if (!queue.isKnown()) {
      return forgotten(queue.partition(), NO_OFFSET, Counts.UNKNOWN);
    }
    ShareCounts counts = status.counts();
    long end = status.endOffset();
    long finished = end - Math.max(0, log.logStartOffset()) - status.unfinishedBelow(end);
    boolean hasCount = counts.deadLetters() != ShareCounts.UNKNOWN;
    return forgotten(
        queue.partition(),
        status.startOffset(),
        new Counts(
            Math.max(0, finished),
            counts.lag(),
            counts.delayed(),
            hasCount ? counts.deadLetters() : counts.dead(),
            hasCount && log.error() == ErrorCode.NONE));
  }

  private Seen forgotten(TopicPartition name, long offset, Counts counts) {
    String topicId = idOf(name).map(id -> id.topicId().toString()).orElse("");
    return new Seen(name, topicId, offset, NO_OFFSET, counts);
  }

  private Optional<PartitionId> idOf(TopicPartition name) {
    return Optional.ofNullable(access.topic(Operation.DESCRIBE, name.topic().value()))
        .map(topic -> topic.partitionId(name.partition()));
  }

  private Future<Map<TopicPartition, OffsetResult>> logs(Map<TopicPartition, PartitionId> ids) {
    if (ids.isEmpty()) {
      return Future.succeededFuture(Map.of());
    }
    return services
        .clients()
        .endOffsets(
            List.copyOf(ids.values()), Isolation.UNCOMMITTED, services.inMs(STARTS_TIMEOUT_MS))
        .map(
            ends -> {
              Iterator<OffsetResult> next = ends.iterator();
              Map<TopicPartition, OffsetResult> logs = new HashMap<>();
              ids.keySet().forEach(name -> logs.put(name, next.next()));
              return logs;
            });
  }

  private static <K, V> V at(Map<K, V> all, K key) {
    return Objects.requireNonNull(all.get(key));
  }
}
