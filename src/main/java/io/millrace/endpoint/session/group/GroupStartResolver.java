package io.millrace.endpoint.session.group;

import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.FirstAttempt;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.endpoint.session.read.StartResolver;
import io.millrace.endpoint.session.read.StartResolver.GroupPast;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.endpoint.session.read.SubscribedTopics;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.PartitionOrigin;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.FetchOffsets;
import io.millrace.model.group.GroupRequest.FindOrigins;
import io.millrace.model.image.DeletedTopics;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The lookup of the positions at which a member starts to read its partitions. It gathers the
 * group's past for {@link StartRule}: its commits, and the origins of the partitions.
 *
 * <p>Threading: its session's.
 */
final class GroupStartResolver {
  private final RecordStream stream;
  private final SessionLoop loop;
  private final GroupRequests requests;
  private final String group;
  private final StartSpec start;
  private final boolean isReconnected;
  private final FindOrigins subscription;
  private final Map<TopicId, Integer> knownPartitions = new HashMap<>();
  private Future<?> stored = Future.succeededFuture();

  GroupStartResolver(
      RecordStream stream,
      GroupRequests requests,
      GroupOptions options,
      StartSpec start,
      SubscribedTopics subscribed) {
    this.stream = stream;
    this.loop = stream.session().loop();
    this.requests = requests;
    this.group = options.group();
    this.isReconnected = options.memberEpoch() > MemberRequests.JOINING_EPOCH;
    this.start = start;
    List<TopicImage> found = subscribed.topics();
    List<String> names = found.stream().map(topic -> topic.name().value()).toList();
    this.subscription =
        new FindOrigins(group, loop.image().version(), names, subscribed.patternText());
    found.forEach(topic -> knownPartitions.put(topic.id(), topic.partitions().size()));
  }

  /**
   * Start positions.
   *
   * @param committed the partitions in which the group has an offset
   * @param fresh those without one that are new to the group, whose first records it must be told
   *     of
   */
  record Found(
      Map<PartitionId, StartPosition> positions,
      Set<PartitionId> committed,
      Set<PartitionId> fresh) {
    StartPosition place(PartitionId partition) {
      return Objects.requireNonNull(
          positions.get(partition), "a start position that was requested");
    }
  }

  /** Tells the coordinator of the subscription. If that fails, {@link #find} tells it. */
  void storeSubscription() {

    stored =
        FirstAttempt.store(loop, requests, stream.session().isolation(), subscription)
            .otherwiseEmpty();
  }

  /**
   * Finds the start positions; fails with StreamException if the coordinator or a partition cannot
   * answer.
   */
  Future<Found> find(List<StreamCursor> cursors) {
    List<TopicPartition> names = cursors.stream().map(StreamCursor::name).toList();
    return fetchOffsets(names, true)
        .compose(
            offsets ->
                findOrigins(cursors, offsets)
                    .compose(origins -> resolve(cursors, offsets, origins)));
  }

  private Future<List<CommittedOffset>> fetchOffsets(List<TopicPartition> names, boolean isStable) {
    return ask(new FetchOffsets(group, null, GroupRequest.NO_GENERATION, names, isStable))
        .map(GroupReply.OffsetsFetched::offsets);
  }

  private <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    return requests
        .groups()
        .ask(request, loop.requestDeadline())
        .answer()
        .map(GroupReply::requireSuccess);
  }

  /**
   * The origins of the partitions that may lack a commit. A missing offset alone does not show that
   * a partition is new: another member of a new group may have committed first.
   */
  private Future<Map<PartitionId, PartitionOrigin>> findOrigins(
      List<StreamCursor> cursors, List<CommittedOffset> offsets) {
    List<StreamCursor> open =
        IntStream.range(0, cursors.size())
            .filter(i -> offsets.get(i).offset() <= 0)
            .mapToObj(cursors::get)
            .toList();
    if (open.isEmpty()) {
      return Future.succeededFuture(Map.of());
    }
    List<PartitionId> ids = open.stream().map(cursor -> cursor.partition()).toList();
    return stored
        .compose(done -> ask(subscription.of(ids)))
        .map(
            reply ->
                IntStream.range(0, ids.size())
                    .boxed()
                    .collect(Collectors.toMap(ids::get, reply.partitions()::get)));
  }

  private Future<Found> resolve(
      List<StreamCursor> cursors,
      List<CommittedOffset> offsets,
      Map<PartitionId, PartitionOrigin> origins) {
    Map<PartitionId, GroupPast> pasts = new HashMap<>();
    for (int i = 0; i < cursors.size(); i++) {
      PartitionId partition = cursors.get(i).partition();
      pasts.put(partition, pastOf(partition, offsets.get(i), origins.get(partition)));
    }
    Set<PartitionId> committed = new HashSet<>(pasts.keySet());
    committed.removeIf(partition -> Objects.requireNonNull(pasts.get(partition)).commit() == null);
    Set<PartitionId> fresh = new HashSet<>();
    pasts.forEach(
        (id, past) -> {
          if (past.commit() == null && past.origin() != Origin.OLD) {
            fresh.add(id);
          }
        });
    StartResolver resolver = new StartResolver(stream);
    List<StreamCursor> atEnd = new ArrayList<>();
    return resolver
        .resolve(start, cursors, pasts, atEnd)
        .compose(positions -> fromFirstEnds(resolver, atEnd, origins, positions))
        .map(positions -> new Found(positions, committed, fresh));
  }

  private GroupPast pastOf(
      PartitionId partition, CommittedOffset fetched, @Nullable PartitionOrigin found) {
    if (fetched.error().code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      fetched.error().requireNone();
    }
    boolean isAssumed =
        fetched.offset() == 0
            && !loop.image().ancestorsOf(partition).isEmpty()
            && (found == null || !found.isCommitted());
    Origin stored = found == null ? Origin.OLD : found.origin();
    boolean isLaterTopic = !knownPartitions.containsKey(partition.topicId());
    boolean isAdded =
        isAssumed || partition.partition() >= knownPartitions.getOrDefault(partition.topicId(), 0);
    return new GroupPast(
        fetched.offset() < 0 || isAssumed
            ? null
            : new ResumeToken.Position(partition, fetched.offset(), fetched.leaderEpoch()),
        found != null && found.hasStartExpired() ? Origin.OLD : isAdded ? Origin.ADDED : stored,
        start instanceof StartSpec.Resume || !(isLaterTopic || mayBeReplaced(partition, stored)));
  }

  /** True if the member's own offset may be one of a deleted topic with the same name. */
  private boolean mayBeReplaced(PartitionId partition, Origin origin) {
    if (origin == Origin.OLD || !(start instanceof StartSpec.Offsets own)) {
      return false;
    }
    DeletedTopics deleted = loop.image().deletedTopics();
    return own.readIn()
        .map(
            known ->
                !known.contains(partition)
                    && known.stream().map(PartitionId::topicId).anyMatch(deleted::contains))
        .orElse(isReconnected && origin == Origin.REPLACED_TOPIC);
  }

  /**
   * Moves the starts at the end back to where the group first subscribed. If that start has
   * expired, they get a gap instead.
   */
  private Future<Map<PartitionId, StartPosition>> fromFirstEnds(
      StartResolver resolver,
      List<StreamCursor> atEnd,
      Map<PartitionId, PartitionOrigin> origins,
      Map<PartitionId, StartPosition> positions) {
    List<StreamCursor> unknown = new ArrayList<>();
    for (StreamCursor cursor : atEnd) {
      PartitionOrigin past = origins.get(cursor.partition());
      if (past == null || past.firstEndOffset() < 0) {
        unknown.add(cursor);
      } else {
        long first = past.firstEndOffset();
        positions.computeIfPresent(
            cursor.partition(),
            (id, end) ->
                past.isStartKept() && first < end.offset()
                    ? StartPosition.at(first)
                    : end.afterGap(first, GapCause.RESET));
      }
    }
    if (unknown.isEmpty()) {
      return Future.succeededFuture(positions);
    }
    // A commit in the topic shows that the group has asked for it, but not when.
    return committedTopics(unknown)
        .map(topics -> unknown.stream().filter(each -> topics.contains(each.name().topic())))
        .compose(skipping -> resolver.find(new StartSpec.Earliest(), skipping.toList()))
        .onSuccess(
            oldest ->
                oldest.forEach(
                    (partition, first) ->
                        positions.computeIfPresent(
                            partition, (id, end) -> end.afterGap(first.offset(), GapCause.RESET))))
        .map(positions);
  }

  /** The topics of these cursors in which the group has an offset for partition 0. */
  private Future<Set<TopicName>> committedTopics(List<StreamCursor> cursors) {
    List<TopicPartition> firsts =
        cursors.stream()
            .map(cursor -> new TopicPartition(cursor.name().topic(), 0))
            .distinct()
            .toList();
    return fetchOffsets(firsts, false)
        .map(
            offsets ->
                offsets.stream()
                    .filter(each -> each.offset() >= 0)
                    .map(each -> each.partition().topic())
                    .collect(Collectors.toSet()));
  }
}
