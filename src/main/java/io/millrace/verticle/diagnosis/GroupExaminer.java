package io.millrace.verticle.diagnosis;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.diagnosis.GroupStatus;
import io.millrace.diagnosis.GroupStatus.Blocked;
import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.GroupCoordinators;
import io.millrace.model.image.TopicImage;
import io.millrace.verticle.diagnosis.Backlog.Position;
import io.millrace.verticle.diagnosis.BacklogTimes.Arrival;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the status of the groups that this node coordinates: what they have not read, since when
 * they have not moved, and who reads it.
 *
 * <p>Threading: one event loop.
 */
final class GroupExaminer {
  /** The groups that are examined together, so that clients' requests are not held up. */
  private static final int GROUPS_AT_ONCE = 50;

  private static final String OUT_OF_TIME =
      "An examination has less than a second, and that was not enough.";

  private final DiagnosisEnvironment node;
  private final TopicDefaults defaults;
  private final BacklogTimes times;

  GroupExaminer(DiagnosisEnvironment node) {
    this.node = node;
    this.defaults = TopicDefaults.of(node.settings());
    this.times = new BacklogTimes(node.partitions());
  }

  /**
   * The result of an examination.
   *
   * @param omission why some groups are not among the statuses, one sentence; empty if all are
   */
  record Examined(List<GroupStatus> statuses, Optional<String> omission) {
    static final Examined NONE = new Examined(List.of(), Optional.empty());

    static Examined failed(Throwable cause) {
      return new Examined(List.of(), Optional.of(reason(cause)));
    }
  }

  /** A sentence without the error's message, which may name what the reader must not know. */
  static String reason(Throwable cause) {
    ErrorCode code = StreamException.of(cause).code();
    return code == ErrorCode.REQUEST_TIMED_OUT
        ? OUT_OF_TIME
        : "A coordinator or a partition answered %s.".formatted(code);
  }

  /** Examines one group, if this node coordinates it; never fails. */
  Future<Examined> examineOne(String groupId, long deadlineNanos) {
    boolean isHere =
        GroupCoordinators.nodeOf(node.metadata().image(), groupId)
            .filter(node.self()::equals)
            .isPresent();
    return isHere
        ? examine(groupId, deadlineNanos)
            .map(status -> new Examined(List.of(status), Optional.empty()))
            .otherwise(Examined::failed)
        : Future.succeededFuture(Examined.NONE);
  }

  /** Examines as many groups as the time allows; never fails. */
  Future<Examined> examineAll(long deadlineNanos) {
    return node.groups()
        .list(Set.of(), Set.of(), deadlineNanos)
        .compose(
            listed -> {
              List<String> all = listed.stream().map(Listed::groupId).toList();
              times.retainGroups(Set.copyOf(all));
              return examine(all, new ArrayList<>(), Optional.empty(), deadlineNanos);
            })
        .otherwise(Examined::failed);
  }

  private Future<Examined> examine(
      List<String> left, List<GroupStatus> done, Optional<String> omission, long deadlineNanos) {
    if (left.isEmpty()) {
      return Future.succeededFuture(new Examined(done, omission));
    }
    if (node.time().monotonicNanos() - deadlineNanos >= 0) {
      return Future.succeededFuture(new Examined(done, Optional.of(OUT_OF_TIME)));
    }
    int end = Math.min(left.size(), GROUPS_AT_ONCE);
    List<Future<GroupStatus>> some =
        left.subList(0, end).stream().map(group -> examine(group, deadlineNanos)).toList();
    return Future.join(some)
        .transform(
            joined -> {
              some.stream().filter(Future::succeeded).map(Future::result).forEach(done::add);
              return examine(
                  left.subList(end, left.size()),
                  done,
                  joined.failed() ? Optional.of(reason(joined.cause())) : omission,
                  deadlineNanos);
            });
  }

  private Future<GroupStatus> examine(String groupId, long deadlineNanos) {
    long nowMs = node.time().wallClockMs();
    GroupRequest.FetchOffsets positions =
        new GroupRequest.FetchOffsets(groupId, null, GroupRequest.NO_GENERATION, null, false);
    return node.groups()
        .ask(positions, deadlineNanos)
        .answer()
        .compose(
            fetched -> {
              requireNone(fetched.error().code());
              boolean hasNoPositions = fetched.offsets().isEmpty();
              Set<String> topics = new HashSet<>();
              fetched.offsets().forEach(each -> topics.add(each.partition().topic().value()));
              return backlogs(groupId, fetched.offsets(), nowMs, deadlineNanos)
                  .compose(
                      backlogs ->
                          status(groupId, topics, backlogs, hasNoPositions, nowMs, deadlineNanos));
            });
  }

  private Future<List<Backlog>> backlogs(
      String groupId, List<CommittedOffset> offsets, long nowMs, long deadlineNanos) {
    ClusterImage image = node.metadata().image();
    Isolation isolation = image.hasTransactions() ? Isolation.COMMITTED : Isolation.UNCOMMITTED;
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    List<CommittedOffset> known = new ArrayList<>();
    List<TopicImage> topics = new ArrayList<>();
    for (CommittedOffset each : offsets) {
      int partition = each.partition().partition();
      TopicImage topic = image.topic(each.partition().topic()).orElse(null);
      if (each.offset() >= 0 && topic != null && topic.hasPartition(partition)) {
        entries.add(
            new OffsetsRequest.Entry(
                topic.partitionId(partition), OffsetsRequest.LATEST, -1, isolation));
        known.add(each);
        topics.add(topic);
      }
    }
    return node.partitions()
        .offsets(new OffsetsRequest(entries, image.version(), deadlineNanos))
        .compose(
            ends -> {
              List<Backlog> backlogs = new ArrayList<>();
              for (int i = 0; i < known.size(); i++) {
                OffsetResult end = ends.results().get(i);
                long offset = known.get(i).offset();
                requireNone(end.error());
                if (offset < end.highWatermark()) {
                  Position position = new Position(groupId, known.get(i).partition(), offset);
                  backlogs.add(new Backlog(position, topics.get(i), end));
                }
              }
              return times.readTimes(backlogs, image.version(), nowMs, deadlineNanos);
            });
  }

  /** A lag that is not known must not pass for none. */
  private static void requireNone(ErrorCode error) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error);
    }
  }

  private Future<GroupStatus> status(
      String groupId,
      Set<String> topics,
      List<Backlog> backlogs,
      boolean hasNoPositions,
      long nowMs,
      long deadlineNanos) {
    Future<Described> described =
        node.groups().ask(new GroupRequest.Describe(groupId), deadlineNanos).answer();
    Optional<Backlog> waiting =
        backlogs.stream().filter(one -> one.records() > 0 && !one.isReadable()).findFirst();
    Future<Optional<Blocked>> blocked =
        waiting.isEmpty()
            ? Future.succeededFuture(Optional.empty())
            : blocked(waiting.get(), deadlineNanos);
    return Future.all(described, blocked)
        .map(
            known ->
                status(
                    described.result(), topics, backlogs, hasNoPositions, blocked.result(), nowMs));
  }

  private Future<Optional<Blocked>> blocked(Backlog backlog, long deadlineNanos) {
    return node.blocking()
        .find(backlog.topic(), deadlineNanos)
        .map(
            found ->
                found.stream()
                    .filter(one -> one.partition() == backlog.position().partition().partition())
                    .findFirst()
                    .map(one -> new Blocked(backlog.topic().name().value(), one)));
  }

  /**
   * @param topics in which the group has positions; those that its members read are added
   * @param hasNoPositions whether it has committed nothing at all
   */
  private GroupStatus status(
      Described group,
      Set<String> topics,
      List<Backlog> backlogs,
      boolean hasNoPositions,
      Optional<Blocked> blocked,
      long nowMs) {
    Map<TopicPartition, String> readers = new HashMap<>();
    List<Member> members = new ArrayList<>();
    for (DescribedMember member : group.members()) {
      String memberId = member.member().memberId();
      // Kafka's clients are stored with a slash before the address, as Kafka does it.
      String host = member.origin().clientHost().replaceFirst("^/", "");
      members.add(new Member(memberId, member.origin().clientId(), host));
      assigned(member)
          .forEach(
              partition -> {
                readers.put(partition, memberId);
                topics.add(partition.topic().value());
              });
    }
    List<Unread> unread = new ArrayList<>();
    Set<Position> positions = new HashSet<>();
    backlogs.forEach(one -> positions.add(one.position()));
    if (hasNoPositions && group.state() == GroupState.STABLE) {
      readers
          .keySet()
          .forEach(partition -> positions.add(new Position(group.groupId(), partition, -1)));
      readers.forEach(
          (partition, memberId) ->
              unread.add(withoutPosition(group.groupId(), partition, memberId, nowMs)));
    }
    for (Backlog one : backlogs) {
      TopicPartition partition = one.position().partition();
      Arrival arrival = times.arrivalAt(one.position(), nowMs);
      unread.add(
          new Unread(
              partition,
              readers.getOrDefault(partition, ""),
              one.position().offset(),
              one.records(),
              one.deleted(),
              one.isReadable(),
              arrival.recordMs(),
              arrival.standstillMs(nowMs),
              retentionMs(one.topic()),
              Optional.empty()));
    }
    times.retain(group.groupId(), positions);
    return new GroupStatus(
        group.groupId(), group.state(), group.rebalanceCause(), members, topics, unread, blocked);
  }

  private long retentionMs(TopicImage topic) {
    SettingValues settings = defaults.effective(topic.settings());
    return settings.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.DELETE)
        ? settings.get(TopicSettings.RETENTION_MS)
        : -1;
  }

  /** A partition that is read, and of which the group has committed nothing. */
  private Unread withoutPosition(
      String groupId, TopicPartition partition, String memberId, long nowMs) {
    Arrival arrival = times.arrivalAt(new Position(groupId, partition, -1), nowMs);
    return new Unread(
        partition,
        memberId,
        -1,
        0,
        0,
        true,
        Long.MAX_VALUE,
        arrival.standstillMs(nowMs),
        -1,
        Optional.empty());
  }

  private List<TopicPartition> assigned(DescribedMember member) {
    if (member.assignment().isEmpty()) {
      return node.subscriptions().assignedPartitions(member.classicAssignment()).orElse(List.of());
    }
    List<TopicPartition> assigned = new ArrayList<>();
    member
        .assignment()
        .forEach(
            ofTopic ->
                node.metadata()
                    .image()
                    .topic(ofTopic.topicId())
                    .ifPresent(
                        topic ->
                            ofTopic
                                .partitions()
                                .forEach(
                                    number ->
                                        assigned.add(new TopicPartition(topic.name(), number)))));
    return assigned;
  }
}
