package io.millrace.endpoint.session.group;

import io.millrace.endpoint.access.GroupAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.endpoint.session.read.StartResolver;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.endpoint.session.read.StreamCursor;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.OffsetsFetched;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.FetchOffsets;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The lookup of the positions at which a member starts to read its partitions: the group's
 * committed offset; without one, the start of the subscription; in partitions that were created
 * after the subscription, the group, or the group's first commit in their topic, their beginning,
 * so that no record is missed.
 *
 * <p>Threading: its session's.
 */
final class GroupStartResolver {
  private final RecordStream stream;
  private final SessionLoop loop;
  private final GroupAccess groups;
  private final String group;
  private final StartSpec start;
  private final boolean isReconnected;
  private final Map<TopicId, Integer> knownPartitions = new HashMap<>();

  GroupStartResolver(
      RecordStream stream,
      GroupAccess groups,
      GroupOptions options,
      StartSpec start,
      List<TopicImage> topics) {
    this.stream = stream;
    this.loop = stream.session().loop();
    this.groups = groups;
    this.group = options.group();
    this.isReconnected = options.memberEpoch() > MemberRequests.JOINING_EPOCH;
    this.start = start;
    topics.forEach(topic -> knownPartitions.put(topic.id(), topic.partitions().size()));
  }

  /**
   * Start positions.
   *
   * @param committed positions that the group has; a partition that is missing has none
   * @param skippedFrom the first offsets of partitions that begin at their end, although the group
   *     has read their topic before
   */
  record Found(
      Map<PartitionId, StartResolver.StartPosition> positions,
      Map<PartitionId, ResumeToken.Position> committed,
      Map<PartitionId, StartResolver.StartPosition> skippedFrom) {
    StartResolver.StartPosition place(PartitionId partition) {
      return Objects.requireNonNull(
          positions.get(partition), "a start position that was requested");
    }
  }

  /**
   * Finds the start positions; fails with StreamException if the coordinator or a partition cannot
   * answer.
   */
  Future<Found> find(List<StreamCursor> cursors) {
    List<TopicPartition> names = cursors.stream().map(StreamCursor::name).toList();
    FetchOffsets request = new FetchOffsets(group, null, GroupRequest.NO_GENERATION, names, true);
    return groups
        .ask(request, loop.requestDeadline())
        .answer()
        .compose(fetched -> findAdded(fetched).compose(added -> resolve(cursors, fetched, added)));
  }

  /**
   * The partitions without an offset that are newer than the group. A missing offset alone does not
   * show that: another member of a new group may have committed first.
   */
  private Future<Set<TopicPartition>> findAdded(OffsetsFetched fetched) {
    List<TopicPartition> open =
        fetched.offsets().stream()
            .filter(each -> each.offset() < 0)
            .map(CommittedOffset::partition)
            .filter(this::maySkipRecords)
            .toList();
    if (open.isEmpty() || !loop.image().supports(Feature.ADDED_PARTITIONS)) {
      return Future.succeededFuture(Set.of());
    }
    return groups
        .ask(new GroupRequest.FindAddedPartitions(group, open), loop.requestDeadline())
        .answer()
        .map(
            added -> {
              added.error().requireNone();
              return Set.copyOf(added.partitions());
            });
  }

  /**
   * False if the subscription starts at the first record, or at an offset of its own choice. The
   * offsets of a member that reconnects may be those of a deleted topic with the same name.
   */
  private boolean maySkipRecords(TopicPartition partition) {
    return start instanceof StartSpec.Offsets named
        ? isReconnected || !names(named, partition)
        : !(start instanceof StartSpec.Earliest || start instanceof StartSpec.Resume);
  }

  /**
   * True if the client knows its position in a child, for which the coordinator assumes offset 0.
   */
  private boolean hasOwnStartInChild(StreamCursor cursor) {
    return !loop.image().ancestorsOf(cursor.partition).isEmpty()
        && (start instanceof StartSpec.Resume
            || start instanceof StartSpec.Earliest
            || (start instanceof StartSpec.Offsets named && names(named, cursor.name())));
  }

  private static boolean names(StartSpec.Offsets named, TopicPartition partition) {
    return named
        .byTopic()
        .getOrDefault(partition.topic().value(), Map.of())
        .containsKey(partition.partition());
  }

  private Future<Found> resolve(
      List<StreamCursor> cursors, OffsetsFetched fetched, Set<TopicPartition> added) {
    fetched.error().requireNone();
    Map<PartitionId, ResumeToken.Position> committed = new HashMap<>();
    List<StreamCursor> resumed = new ArrayList<>();
    List<StreamCursor> asked = new ArrayList<>();
    for (int i = 0; i < cursors.size(); i++) {
      StreamCursor cursor = cursors.get(i);
      CommittedOffset found = fetched.offsets().get(i);
      boolean isNowhere = found.error().code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      if (found.error().isError() && !isNowhere) {
        throw new StreamException(found.error().code(), found.error().reason());
      }
      PartitionId partition = cursor.partition;
      if (found.offset() == 0 && hasOwnStartInChild(cursor)) {
        asked.add(cursor);
        continue;
      } else if (found.offset() >= 0) {
        committed.put(
            partition, new ResumeToken.Position(partition, found.offset(), found.leaderEpoch()));
      }
      // Resuming without a position reads a partition from its beginning.
      boolean isNew =
          added.contains(cursor.name())
              || partition.partition() >= knownPartitions.getOrDefault(partition.topicId(), 0);
      (found.offset() >= 0 || isNew ? resumed : asked).add(cursor);
    }
    StartResolver resolver = new StartResolver(stream);
    Map<PartitionId, StartResolver.StartPosition> positions = new HashMap<>();
    return resolver
        .resolve(new StartSpec.Resume(loop.image().clusterId(), committed), resumed)
        .onSuccess(positions::putAll)
        .compose(done -> resolver.resolve(start, asked))
        .onSuccess(positions::putAll)
        .compose(done -> inKnownTopics(start instanceof StartSpec.Latest ? asked : List.of()))
        .compose(skipping -> resolver.resolve(new StartSpec.Earliest(), skipping))
        .map(skippedFrom -> new Found(positions, committed, skippedFrom));
  }

  /**
   * The cursors in whose topic the group has an offset for partition 0, as when a member has
   * stopped before its first commit.
   */
  private Future<List<StreamCursor>> inKnownTopics(List<StreamCursor> cursors) {
    if (cursors.isEmpty()) {
      return Future.succeededFuture(cursors);
    }
    List<TopicPartition> firsts =
        cursors.stream()
            .map(cursor -> new TopicPartition(cursor.name().topic(), 0))
            .distinct()
            .toList();
    return groups
        .ask(
            new FetchOffsets(group, null, GroupRequest.NO_GENERATION, firsts, false),
            loop.requestDeadline())
        .answer()
        .map(
            fetched -> {
              fetched.error().requireNone();
              Set<TopicName> known =
                  fetched.offsets().stream()
                      .filter(each -> each.offset() >= 0)
                      .map(each -> each.partition().topic())
                      .collect(Collectors.toSet());
              return cursors.stream()
                  .filter(cursor -> known.contains(cursor.name().topic()))
                  .toList();
            });
  }
}
