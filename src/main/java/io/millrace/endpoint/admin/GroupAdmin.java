package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.ProgressFinder;
import io.millrace.bus.report.GroupReport;
import io.millrace.bus.report.Reports;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.GroupOverview.Figures;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupReply.PartitionResult;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.GroupCoordinators;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The operations that list, describe and delete groups, and read and change their offsets. */
public final class GroupAdmin {
  public static final Needs TO_LIST = Needs.to(DESCRIBE, GROUP).or(DESCRIBE, CLUSTER);
  public static final Needs TO_DESCRIBE = Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC);
  public static final Needs TO_DELETE = Needs.to(DELETE, GROUP);
  public static final Needs TO_RESET = Needs.to(READ, GROUP).and(READ, TOPIC);

  /** The large lags of a group whose age is looked up. */
  private static final int TIMED_PARTITIONS = 64;

  private static final long TIMING_TIMEOUT_MS = 1_000;

  /** The time that coordinators have to answer a node without a lease. */
  private static final long LEASE_CHECK_MS = 500;

  private final AdminServices services;
  private final ClientAccess access;
  private final GroupRequests requests;
  private final ProgressFinder finder;

  public GroupAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
    this.requests = new GroupRequests(services, access);
    this.finder =
        new ProgressFinder(
            services.clients().partitions(),
            services.clients().metadata(),
            services.subscriptions());
  }

  /**
   * A reset of a group's offsets in one topic.
   *
   * @param partitions all of the topic
   * @param memberCount the members that have to stop first; 0 if none reads the topic
   */
  public record Reset(List<Seen> partitions, int memberCount, boolean isOfQueue) {}

  /**
   * The groups that the client may describe, by id.
   *
   * @param states empty for all
   * @param types empty for all
   */
  public Future<List<Listed>> list(Set<GroupState> states, Set<GroupType> types) {
    long deadline = services.requestDeadline();
    return requests
        .retryUntil(
            deadline,
            GroupRequests.COORDINATOR_UNAVAILABLE::contains,
            () -> requests.groups().list(states, types, deadline))
        .map(all -> all.stream().sorted(Comparator.comparing(Listed::groupId)).toList());
  }

  /** Lists all groups with their lags; fails soon on a node that has lost its lease. */
  public Future<GroupOverview> overview() {
    return overview(Set.of());
  }

  /** The same for the groups of these types. */
  public Future<GroupOverview> overview(Set<GroupType> types) {
    return whileLeased(list(Set.of(), types))
        .compose(
            groups ->
                groups.isEmpty()
                    ? Future.succeededFuture(new GroupOverview(groups, Map.of(), List.of()))
                    : GroupReport.ask(services.clients().reports())
                        .map(reports -> overview(groups, reports)));
  }

  private GroupOverview overview(List<Listed> groups, Reports<GroupReport> reports) {
    Map<String, GroupReport.Group> examined = new HashMap<>();
    reports.byNode().values().forEach(report -> report.groups().forEach(examined::putIfAbsent));
    Map<String, Figures> figures = new HashMap<>();
    Set<NodeId> missing = new LinkedHashSet<>(reports.missing());
    for (Listed group : groups) {
      GroupReport.Group reported = examined.get(group.groupId());
      if (reported != null) {
        figures.put(group.groupId(), figures(reported));
      } else {
        GroupCoordinators.nodeOf(services.image(), group.groupId()).ifPresent(missing::add);
      }
    }
    return new GroupOverview(groups, figures, List.copyOf(missing));
  }

  private Figures figures(GroupReport.Group group) {
    Map<String, GroupReport.TopicLag> visible = new LinkedHashMap<>(group.topics());
    visible.keySet().removeIf(topic -> !NamedResources.isVisible(TOPIC, topic, access));
    return new Figures(
        group.memberCount(),
        List.copyOf(visible.keySet()),
        visible.values().stream().mapToLong(GroupReport.TopicLag::unread).sum(),
        visible.values().stream().mapToLong(GroupReport.TopicLag::behindMs).max().orElse(0),
        visible.values().stream().mapToLong(GroupReport.TopicLag::behindTransaction).sum(),
        visible.size() < group.topics().size());
  }

  /** Describes a group and its members; fails with GROUP_ID_NOT_FOUND if there is none. */
  public Future<GroupDescription> describe(String group) {
    return requests
        .ask(new GroupRequest.Describe(group))
        .map(
            described ->
                new GroupDescription(
                    described, described.members().stream().map(this::member).toList()));
  }

  private GroupDescription.Member member(DescribedMember member) {
    List<TopicPartition> assigned = finder.assigned(member, this::mayDescribe);
    List<String> topics =
        member.type() == GroupType.CLASSIC && member.subscribedTopicNames().isEmpty()
            ? services
                .subscriptions()
                .subscription(member.metadata())
                .map(SubscriptionCodec.Subscription::topics)
                .orElse(List.of())
            : member.subscribedTopicNames();
    return new GroupDescription.Member(
        member,
        topics.stream().filter(topic -> NamedResources.isVisible(TOPIC, topic, access)).toList(),
        assigned,
        member.targetAssignment().isEmpty()
            ? assigned
            : finder.named(member.targetAssignment(), this::mayDescribe));
  }

  private boolean mayDescribe(TopicName topic) {
    return NamedResources.isVisible(TOPIC, topic.value(), access);
  }

  /**
   * Describes a group with its lag in each partition; fails soon on a node that has lost its lease.
   */
  public Future<GroupProgress> progress(String group) {
    return whileLeased(
        describe(group)
            .compose(
                description ->
                    offsets(group, List.of())
                        .compose(
                            offsets ->
                                finder.findInWholeTopics(
                                    description.described(),
                                    offsets,
                                    this::mayDescribe,
                                    services.requestDeadline()))
                        .compose(
                            all ->
                                finder.withFirstRecords(
                                    all, TIMED_PARTITIONS, services.inMs(TIMING_TIMEOUT_MS)))
                        .map(
                            all ->
                                new GroupProgress(
                                    description, all, services.time().wallClockMs()))));
  }

  /** Whether a group has committed offsets in topics that the client may not describe. */
  public Future<Boolean> hasHiddenTopics(String group) {
    return requests
        .ask(new GroupRequest.FetchOffsets(group, null, GroupRequest.NO_GENERATION, null, false))
        .map(
            fetched ->
                !fetched.offsets().stream().allMatch(one -> mayDescribe(one.partition().topic())));
  }

  /**
   * The committed offsets of a group.
   *
   * @param partitions empty for all of the topics that the client may describe
   */
  public Future<List<CommittedOffset>> offsets(String group, List<TopicPartition> partitions) {
    require(DESCRIBE, partitions);
    return requests
        .ask(
            new GroupRequest.FetchOffsets(
                group,
                null,
                GroupRequest.NO_GENERATION,
                partitions.isEmpty() ? null : partitions,
                false))
        .map(
            fetched ->
                List.copyOf(
                    access.filter(
                        DESCRIBE,
                        TOPIC,
                        fetched.offsets(),
                        one -> one.partition().topic().value())));
  }

  /** Deletes a group without members. */
  public Future<Void> delete(String group) {
    return requests
        .ask(new GroupRequest.DeleteGroup(group))
        .compose(deleted -> new QueueDefaults(services).afterDeletion(group));
  }

  /** Deletes committed offsets of a group in topics that none of its members reads. */
  public Future<List<PartitionResult>> deleteOffsets(
      String group, List<TopicPartition> partitions) {
    require(READ, partitions);
    return requests
        .ask(new GroupRequest.DeleteOffsets(group, partitions))
        .map(GroupReply.OffsetsDeleted::partitions)
        .recover(cause -> ifQueue(group, cause, queues -> queues.forget(group, partitions)));
  }

  /**
   * Sets committed offsets, each with its own result; fails with NON_EMPTY_GROUP while a member
   * reads one of the topics.
   */
  public Future<List<PartitionResult>> reset(String group, List<OffsetCommit> offsets) {
    require(READ, offsets.stream().map(OffsetCommit::partition).toList());
    GroupRequest.Member nobody = new GroupRequest.Member("", Optional.empty());
    return requests
        .ask(new GroupRequest.CommitOffsets(group, nobody, GroupRequest.NO_GENERATION, offsets))
        .map(GroupReply.OffsetsCommitted::partitions)
        .recover(cause -> ifQueue(group, cause, queues -> queues.reset(group, offsets)))
        .recover(cause -> Future.failedFuture(hasMembers(group, StreamException.of(cause))));
  }

  /** Makes a change of offsets in the way of queues, if it was refused because the group is one. */
  private <T> Future<T> ifQueue(
      String group, Throwable refusal, Function<QueueAdmin, Future<T>> change) {
    if (StreamException.of(refusal).code() != ErrorCode.GROUP_ID_NOT_FOUND) {
      return Future.failedFuture(refusal);
    }
    return requests
        .ask(new GroupRequest.Describe(group))
        .transform(
            asked ->
                asked.succeeded() && asked.result().type() == GroupType.SHARE
                    ? change.apply(new QueueAdmin(services, access))
                    : Future.failedFuture(refusal));
  }

  private static StreamException hasMembers(String group, StreamException cause) {
    return switch (cause.code()) {
      case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, STALE_MEMBER_EPOCH ->
          new StreamException(
              ErrorCode.NON_EMPTY_GROUP,
              "group '%s' has active members, whose commits would overwrite the reset; stop them first"
                  .formatted(group));
      default -> cause;
    };
  }

  /**
   * Resets a group's offsets in all partitions of a topic; a group that does not exist is made.
   *
   * @param timestampMs to the first record that is not older, or a value of {@link OffsetsRequest}
   * @param validateOnly only tells, and changes nothing
   */
  public Future<Reset> resetToTime(
      String group, String topic, long timestampMs, boolean validateOnly) {
    Future<List<OffsetCommit>> to = offsetsAt(access.requireTopic(READ, topic), timestampMs);
    Future<Optional<GroupReply.Described>> described = find(group);
    Future<Reset> plan =
        whileLeased(Future.all(to, described))
            .compose(
                known -> {
                  Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
                  to.result().forEach(each -> offsets.put(each.partition(), each.offset()));
                  return new GroupEffects(services, access).ofReset(group, offsets);
                })
            .map(
                seen ->
                    new Reset(
                        seen,
                        described.result().map(found -> blockingMembers(found, topic)).orElse(0),
                        described
                            .result()
                            .filter(each -> each.type() == GroupType.SHARE)
                            .isPresent()));
    return validateOnly
        ? plan
        : plan.compose(
            wanted ->
                reset(group, to.result())
                    .map(
                        results -> {
                          results.forEach(GroupAdmin::requireMoved);
                          return wanted;
                        }));
  }

  /** Describes a group, if there is one. */
  Future<Optional<GroupReply.Described>> find(String group) {
    return requests
        .ask(new GroupRequest.Describe(group))
        .map(Optional::of)
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.GROUP_ID_NOT_FOUND
                    ? Future.succeededFuture(Optional.empty())
                    : Future.failedFuture(cause));
  }

  /** All members, unless they are consumers and none of them reads the topic. */
  private int blockingMembers(GroupReply.Described group, String topic) {
    boolean isRead =
        group.type() == GroupType.SHARE
            || group.members().stream()
                .map(this::member)
                .anyMatch(
                    each ->
                        each.topics().contains(topic)
                            || each.assigned().stream()
                                .anyMatch(partition -> partition.topic().value().equals(topic)));
    return isRead ? group.members().size() : 0;
  }

  private Future<List<OffsetCommit>> offsetsAt(TopicImage topic, long timestampMs) {
    List<OffsetsRequest.Entry> entries =
        topic.partitions().stream()
            .map(
                each ->
                    new OffsetsRequest.Entry(
                        topic.partitionId(each.partition()), timestampMs, -1, Isolation.COMMITTED))
            .toList();
    return services
        .clients()
        .offsets(entries, services.requestDeadline())
        .map(
            reply -> {
              List<OffsetCommit> offsets = new ArrayList<>();
              for (OffsetResult found : reply.results()) {
                if (found.error() != ErrorCode.NONE) {
                  throw new StreamException(
                      ErrorCode.LEADER_NOT_AVAILABLE,
                      "some partitions of '" + topic.name() + "' do not answer now; try again");
                }
                // Behind the last record of a partition nothing is found: that is its end.
                long offset = found.offset() < 0 ? found.highWatermark() : found.offset();
                offsets.add(
                    new OffsetCommit(
                        new TopicPartition(topic.name(), offsets.size()),
                        offset,
                        found.leaderEpoch(),
                        ""));
              }
              return offsets;
            });
  }

  /** A coordinator can refuse single offsets and take the others. */
  static void requireMoved(PartitionResult result) {
    if (result.error().isError()) {
      throw new StreamException(
          result.error().code(),
          "the committed offset in partition %s was not reset: %s"
              .formatted(result.partition().partition(), result.error().reason()));
    }
  }

  private void require(Operation operation, List<TopicPartition> partitions) {
    partitions.forEach(each -> access.require(operation, TOPIC, each.topic().value()));
  }

  /**
   * The same answer, or a refusal once this node has no lease: then no coordinator may ever answer.
   */
  <T> Future<T> whileLeased(Future<T> answer) {
    Promise<T> first = Promise.promise();
    answer.onSuccess(first::tryComplete).onFailure(first::tryFail);
    checkLeaseLater(first);
    return first.future();
  }

  private void checkLeaseLater(Promise<?> answer) {
    if (!answer.future().isComplete()) {
      services.after(
          LEASE_CHECK_MS,
          () -> {
            if (services.lease().lapsedMs() > 0) {
              answer.tryFail(
                  new StreamException(
                      ErrorCode.COORDINATOR_NOT_AVAILABLE,
                      "the coordinators of groups do not answer, and node %s has no lease from a controller: the cluster has no majority, or this node is cut off; ask another node, or see 'millrace why'"
                          .formatted(services.nodeId().getAsInt())));
            }
            checkLeaseLater(answer);
          });
    }
  }
}
