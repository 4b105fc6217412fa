package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.ProgressFinder;
import io.millrace.bus.client.QueueFinder;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.diagnosis.GroupLag;
import io.millrace.diagnosis.GroupSpread;
import io.millrace.diagnosis.GroupStatus;
import io.millrace.diagnosis.GroupStatus.Blocked;
import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Lists;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupReply.OffsetsFetched;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.MemberCondition;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.image.GroupCoordinators;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.ShareInspection;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the status of the groups that this node coordinates: what they have not read, since when
 * they have not moved, and who reads it.
 *
 * <p>Threading: one event loop.
 */
final class GroupExaminer {
  /** The groups that are examined together, so that clients' requests are not held up. */
  private static final int GROUPS_AT_ONCE = 50;

  /** The large lags of a group whose age is looked up in one examination. */
  private static final int TIMED_PARTITIONS = 3;

  /** As many as the description of one group has, so that the metrics agree with it. */
  private static final int TIMED_PARTITIONS_FOR_LAGS = 64;

  private static final long LAG_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String OUT_OF_TIME =
      "The examination exceeded its time limit, which is under a second.";

  private final DiagnosisEnvironment node;
  private final NodeSettings nodeSettings;
  private final ProgressFinder progress;
  private final QueueFinder queues;
  private final BacklogTimes times = new BacklogTimes();

  GroupExaminer(DiagnosisEnvironment node) {
    this.node = node;
    this.nodeSettings = node.nodeSettings();
    this.progress =
        new ProgressFinder(
            node.clients().partitions(), node.clients().metadata(), node.subscriptions());
    this.queues =
        new QueueFinder(
            node.clients().shares(),
            node.clients().partitions(),
            node.clients().metadata(),
            node.time());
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
        : "A coordinator or a partition returned %s.".formatted(code);
  }

  /** Whether this node coordinates the group; for any thread. */
  boolean isHere(String groupId) {
    return GroupCoordinators.nodeOf(node.clients().image(), groupId)
        .filter(node.self()::equals)
        .isPresent();
  }

  /** Examines one group, if this node coordinates it; never fails. */
  Future<Examined> examineOne(String groupId, long deadlineNanos) {
    return isHere(groupId)
        ? examine(groupId, deadlineNanos)
            .map(status -> new Examined(List.of(status), Optional.empty()))
            .otherwise(Examined::failed)
        : Future.succeededFuture(Examined.NONE);
  }

  /** Examines as many groups as the time allows; never fails. */
  Future<Examined> examineAll(long deadlineNanos) {
    List<GroupStatus> done = new ArrayList<>();
    return groupIds(deadlineNanos)
        .compose(all -> inBatches(all, group -> examine(group, deadlineNanos), done, deadlineNanos))
        .map(omission -> new Examined(done, omission))
        .otherwise(Examined::failed);
  }

  /**
   * The lags of this node's groups.
   *
   * @param unknownGroups the number of groups that were not reached in time, or have a partition
   *     that did not answer
   * @param emptyGroups the groups of the known lags that have no members
   */
  record Lags(List<GroupLag> known, int unknownGroups, Set<String> emptyGroups) {
    Lags(List<GroupLag> known, int unknownGroups) {
      this(known, unknownGroups, Set.of());
    }
  }

  /**
   * Finds the lags of as many groups as the time allows. A partition that does not answer uses up
   * only a part of it. Fails if the groups cannot be listed.
   */
  Future<Lags> findLags(long deadlineNanos) {
    List<LagsOfGroup> done = new ArrayList<>();
    return groupIds(deadlineNanos)
        .compose(
            all ->
                inBatches(all, this::lags, done, deadlineNanos)
                    .map(
                        omission ->
                            new Lags(
                                done.stream().flatMap(group -> group.lags().stream()).toList(),
                                all.size() - done.size(),
                                done.stream()
                                    .filter(LagsOfGroup::isEmpty)
                                    .map(LagsOfGroup::groupId)
                                    .collect(Collectors.toSet()))));
  }

  private record LagsOfGroup(String groupId, boolean isEmpty, List<GroupLag> lags) {}

  private Future<LagsOfGroup> lags(String groupId) {
    return find(
            groupId, TIMED_PARTITIONS_FOR_LAGS, node.time().monotonicNanos() + LAG_TIMEOUT_NANOS)
        .map(
            found ->
                new LagsOfGroup(
                    groupId,
                    found.group().state() == GroupState.EMPTY,
                    found.group().type() == GroupType.SHARE
                        ? GroupLag.ofQueue(groupId, found.queue())
                        : GroupLag.of(groupId, found.partitions(), node.time().wallClockMs())));
  }

  /** Finds the clients of a topic that a split would affect. It asks no partition. */
  Future<TopicClientsReport> clientsOf(TopicId id) {
    long nowNanos = node.time().monotonicNanos();
    long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(TopicClientsReport.WAIT_MS) / 2;
    TopicImage topic = node.clients().image().topic(id).orElse(null);
    if (topic == null) {
      return Future.succeededFuture(new TopicClientsReport(List.of(), List.of(), List.of(), true));
    }
    List<SplitRisk.Client> clients =
        new ArrayList<>(node.refusals().unfencedWriters().describe(id, nowNanos));
    TopicGroupSearch groups =
        new TopicGroupSearch(node, progress, queues, topic.name(), deadlineNanos);
    return Future.fromCompletionStage(
            node.readers().streams().risksOfSplit(topic), node.vertx().getOrCreateContext())
        .map(clients::addAll)
        .compose(added -> groupIds(deadlineNanos))
        .compose(all -> inBatches(all, groups::examine, new ArrayList<>(), deadlineNanos))
        .transform(
            done ->
                Future.succeededFuture(
                    groups.report(clients, done.succeeded() && done.result().isEmpty())));
  }

  /** The groups with members come first, so that abandoned ones do not use up their time. */
  private Future<List<String>> groupIds(long deadlineNanos) {
    return node.clients()
        .localGroups()
        .list(Set.of(), Set.of(), deadlineNanos)
        .map(
            listed -> {
              List<String> all =
                  listed.stream()
                      .sorted(Comparator.comparing(each -> each.state() == GroupState.EMPTY))
                      .map(Listed::groupId)
                      .toList();
              times.retainGroups(Set.copyOf(all));
              return all;
            });
  }

  /**
   * Adds what is found of each group to {@code done}.
   *
   * @return why some groups were left out
   */
  private <T> Future<Optional<String>> inBatches(
      List<String> groupIds,
      Function<String, Future<T>> examine,
      List<T> done,
      long deadlineNanos) {
    Future<Optional<String>> all = Future.succeededFuture(Optional.empty());
    for (List<String> batch : Lists.inParts(groupIds, GROUPS_AT_ONCE)) {
      all =
          all.compose(
              omission -> {
                if (node.time().monotonicNanos() - deadlineNanos >= 0) {
                  return Future.succeededFuture(Optional.of(OUT_OF_TIME));
                }
                List<Future<T>> some = batch.stream().map(examine).toList();
                return Future.join(some)
                    .transform(
                        joined -> {
                          some.stream()
                              .filter(Future::succeeded)
                              .map(Future::result)
                              .forEach(done::add);
                          return Future.succeededFuture(
                              joined.failed() ? Optional.of(reason(joined.cause())) : omission);
                        });
              });
    }
    return all;
  }

  private Future<GroupStatus> examine(String groupId, long deadlineNanos) {
    return find(groupId, TIMED_PARTITIONS, deadlineNanos)
        .compose(
            found -> blocked(found.unread(), deadlineNanos).map(blocked -> status(found, blocked)));
  }

  /** A group with all its partitions, and those in which records wait. */
  private record Found(
      Described group,
      List<PartitionProgress> partitions,
      List<Unread> unread,
      List<QueuePartition> queue) {}

  private Future<Found> find(String groupId, int timedPartitions, long deadlineNanos) {
    long nowMs = node.time().wallClockMs();
    Future<OffsetsFetched> offsets =
        node.clients()
            .localGroups()
            .ask(
                new GroupRequest.FetchOffsets(
                    groupId, null, GroupRequest.NO_GENERATION, null, false),
                deadlineNanos)
            .answer();
    Future<Described> group =
        node.clients()
            .localGroups()
            .ask(new GroupRequest.Describe(groupId), deadlineNanos)
            .answer();
    return Future.all(offsets, group)
        .compose(
            known ->
                group.result().type() == GroupType.SHARE
                    ? findQueue(group.result(), timedPartitions, deadlineNanos)
                    : partitions(group.result(), offsets.result(), timedPartitions, deadlineNanos)
                        .map(
                            all ->
                                new Found(
                                    group.result(),
                                    all,
                                    unread(group.result(), all, nowMs),
                                    List.of())));
  }

  private Future<Found> findQueue(Described group, int timedPartitions, long deadlineNanos) {
    return node.clients()
        .localGroups()
        .ask(new GroupRequest.DescribeShareOffsets(group.groupId()), deadlineNanos)
        .answer()
        .compose(
            stored -> {
              requireNone(stored.error().code());
              return queues.find(
                  group.groupId(),
                  queues.named(stored.offsets()),
                  ShareInspection::of,
                  timedPartitions,
                  deadlineNanos);
            })
        .compose(all -> new QueueExpiry(node).mark(all, timedPartitions, deadlineNanos))
        .compose(
            all ->
                new IgnoredSchedules(node, deadlineNanos)
                    .mark(group.groupId(), all, TIMED_PARTITIONS))
        .map(
            all -> {
              all.forEach(each -> requireNone(each.status().error()));
              long nowMs = node.time().wallClockMs();
              return new Found(
                  group,
                  List.of(),
                  all.stream().map(each -> unfinished(each, nowMs)).toList(),
                  all);
            });
  }

  private static Unread unfinished(QueuePartition at, long nowMs) {
    long firstMs = at.behindMs() > 0 ? nowMs - at.behindMs() : FirstRecord.UNKNOWN_MS;
    return new Unread(
        at.partition(),
        "",
        at.status().startOffset(),
        at.status().counts().lag(),
        0,
        0,
        firstMs,
        0,
        -1,
        Optional.empty());
  }

  private Future<List<PartitionProgress>> partitions(
      Described group, OffsetsFetched fetched, int timedPartitions, long deadlineNanos) {
    requireNone(fetched.error().code());
    return progress
        .find(group, fetched.offsets(), topic -> true, deadlineNanos)
        .compose(
            all -> {
              all.stream()
                  .filter(PartitionProgress::hasCommitted)
                  .forEach(each -> requireNone(each.end().error()));
              return progress.withFirstRecords(
                  all.stream().map(each -> times.recall(group.groupId(), each)).toList(),
                  timedPartitions,
                  deadlineNanos);
            });
  }

  /** A lag that is not known must not pass for none. */
  private static void requireNone(ErrorCode error) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error);
    }
  }

  private List<Unread> unread(Described group, List<PartitionProgress> all, long nowMs) {
    boolean neverCommits =
        group.state() == GroupState.STABLE
            && all.stream().noneMatch(PartitionProgress::hasCommitted);
    Predicate<PartitionProgress> isWaiting =
        each ->
            neverCommits || each.lag() > 0 || each.behindTransaction() > 0 || each.deleted() > 0;
    times.remember(group.groupId(), all, isWaiting, nowMs);
    return all.stream()
        .filter(isWaiting)
        .map(
            each ->
                new Unread(
                    each.partition(),
                    each.memberId(),
                    each.committed(),
                    each.lag(),
                    each.deleted(),
                    each.behindTransaction(),
                    each.first().timestampMs(),
                    times.standstillMs(group.groupId(), each, nowMs),
                    node.clients()
                        .image()
                        .topic(each.partition().topic())
                        .map(this::retentionMs)
                        .orElse(-1L),
                    Optional.empty()))
        .toList();
  }

  /** The transaction behind which the group has waited longest. */
  private Future<Optional<Blocked>> blocked(List<Unread> unread, long deadlineNanos) {
    TopicPartition waiting =
        unread.stream()
            .filter(Unread::isBlocked)
            .max(Comparator.comparingLong(Unread::unmovedMs))
            .map(Unread::partition)
            .orElse(null);
    TopicImage topic =
        waiting == null ? null : node.clients().image().topic(waiting.topic()).orElse(null);
    if (waiting == null || topic == null) {
      return Future.succeededFuture(Optional.empty());
    }
    return node.blocking()
        .find(topic, deadlineNanos)
        .map(
            found ->
                found.stream()
                    .filter(one -> one.partition() == waiting.partition())
                    .findFirst()
                    .map(one -> new Blocked(topic.name().value(), one)));
  }

  private GroupStatus status(Found found, Optional<Blocked> blocked) {
    Described group = found.group();
    List<PartitionProgress> all = found.partitions();
    Map<String, Long> positions =
        all.stream()
            .filter(PartitionProgress::hasCommitted)
            .collect(Collectors.groupingBy(PartitionProgress::memberId, Collectors.counting()));
    List<Member> members = new ArrayList<>();
    for (DescribedMember member : group.members()) {
      // Kafka's clients are stored with a slash before the address, as Kafka does it.
      String host = member.origin().clientHost().replaceFirst("^/", "");
      String id = member.member().memberId();
      List<String> subscribed = new ArrayList<>(member.subscribedTopicNames());
      if (!member.subscribedTopicRegex().isEmpty()) {
        subscribed.add(member.subscribedTopicRegex());
      }
      members.add(
          new Member(
              id,
              member.origin().clientId(),
              host,
              positions.getOrDefault(id, 0L),
              subscribed,
              MemberCondition.in(member.rackId())));
    }
    Set<String> topics =
        Stream.concat(
                all.stream().map(PartitionProgress::partition),
                found.queue().stream().map(QueuePartition::partition))
            .map(each -> each.topic().value())
            .collect(Collectors.toSet());
    return new GroupStatus(
        group.groupId(),
        group.state(),
        group.rebalanceCause(),
        members,
        topics,
        found.unread(),
        blocked,
        found.queue(),
        GroupSpread.of(
            members.stream().map(Member::memberId).toList(),
            all,
            group.type() == GroupType.CONSUMER,
            node.clients().image()));
  }

  private long retentionMs(TopicImage topic) {
    SettingValues settings = nodeSettings.ofTopic(topic);
    return settings.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.DELETE)
        ? settings.get(TopicSettings.RETENTION_MS)
        : -1;
  }
}
