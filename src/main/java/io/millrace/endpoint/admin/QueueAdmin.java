package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.client.QueueFinder;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.Topics;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.PartitionResult;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The operations that describe and configure queues, and look at and purge their records. */
public final class QueueAdmin {
  public static final Needs TO_DESCRIBE =
      Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC).and(DESCRIBE_CONFIGS, GROUP);
  public static final Needs TO_PEEK = GroupAdmin.TO_DESCRIBE;
  public static final Needs TO_PURGE = GroupAdmin.TO_RESET;
  public static final Needs TO_HANDLE_DEAD_LETTERS = TO_PURGE.and(Operation.WRITE, TOPIC);
  public static final Needs TO_ALTER = Needs.to(ALTER_CONFIGS, GROUP);

  private static final int TIMED_PARTITIONS = 64;

  /** The time that leaders have for figures, so that one which is away does not hide the others. */
  private static final long FIGURES_TIMEOUT_MS = 3_000;

  private final AdminServices services;
  private final ClientAccess access;
  private final GroupAdmin groups;
  private final GroupRequests requests;
  private final QueueFinder finder;

  public QueueAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
    this.groups = new GroupAdmin(services, access);
    this.requests = new GroupRequests(services, access);
    this.finder =
        new QueueFinder(
            services.clients().shares(),
            services.clients().partitions(),
            services.clients().metadata(),
            services.time());
  }

  /**
   * Describes a queue; fails with GROUP_ID_NOT_FOUND if there are not even its settings, or the
   * group is no queue.
   */
  public Future<QueueDescription> describe(String group) {
    access.require(DESCRIBE, GROUP, group);
    Map<String, String> settings =
        access.allows(DESCRIBE_CONFIGS, GROUP, group)
            ? inOrder(access.group(DESCRIBE_CONFIGS, group).settings())
            : Map.of();
    return groups.whileLeased(
        requests
            .ask(new GroupRequest.Describe(group))
            .transform(
                asked -> {
                  if (asked.succeeded()) {
                    return describe(group, asked.result(), settings);
                  }
                  return StreamException.of(asked.cause()).code() == ErrorCode.GROUP_ID_NOT_FOUND
                          && !settings.isEmpty()
                      ? Future.succeededFuture(
                          new QueueDescription(
                              group, QueueDescription.NOT_STARTED, 0, settings, List.of()))
                      : Future.failedFuture(asked.cause());
                }));
  }

  private Future<QueueDescription> describe(
      String group, Described found, Map<String, String> settings) {
    return figures(group)
        .map(
            figures ->
                new QueueDescription(
                    group,
                    found.state().toString(),
                    found.members().size(),
                    settings,
                    figures.partitions(),
                    figures.hasHiddenTopics()));
  }

  /** The partitions of a queue that the client may describe, and whether it reads others. */
  public record Figures(List<QueuePartition> partitions, boolean hasHiddenTopics) {}

  public Future<Figures> figures(String group) {
    return partitions(group)
        .compose(
            all -> {
              boolean hasHidden = all.keySet().removeIf(each -> !isVisible(each));
              long deadline = services.inMs(FIGURES_TIMEOUT_MS);
              return finder
                  .find(group, all, ShareInspection::of, TIMED_PARTITIONS, deadline)
                  .map(found -> new Figures(found, hasHidden));
            });
  }

  private boolean isVisible(TopicPartition partition) {
    return NamedResources.isVisible(TOPIC, partition.topic().value(), access);
  }

  /**
   * Lists unfinished records by their offsets and states, and locks none.
   *
   * @param maxRecords in all partitions together
   */
  public Future<List<QueuePartition>> peek(String group, QueueRange range, int maxRecords) {
    return list(group, range, maxRecords, DeadLetterAction.NONE);
  }

  /**
   * Lists or changes the dead letters that a queue remembers; each partition has its own result.
   *
   * @param maxRecords to list
   * @param deliveryCount of those to claim
   * @param claim see {@link ShareInspection}
   */
  public Future<List<QueuePartition>> deadLetters(
      String group,
      QueueRange range,
      DeadLetterAction action,
      int maxRecords,
      int deliveryCount,
      long claim) {
    boolean lists = action == DeadLetterAction.LIST || action == DeadLetterAction.NONE;
    boolean claims = action == DeadLetterAction.CLAIM || action == DeadLetterAction.UNCLAIM;
    if (!claims || !access.allows(READ, GROUP, group + OwnShareSettings.REQUEUE_SUFFIX)) {
      access.require(lists ? DESCRIBE : READ, GROUP, group);
    }
    if (lists) {
      return list(group, range, maxRecords, action);
    } else if (claims && range.lastOffset() - range.firstOffset() >= ShareInspection.MAX_RECORDS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a claim needs a range of at most %s offsets".formatted(ShareInspection.MAX_RECORDS));
    }
    Future<List<QueuePartition>> changed =
        (claims ? claimed(range) : chosen(group, range, READ))
            .compose(
                chosen ->
                    finder.find(
                        group,
                        chosen,
                        id ->
                            new ShareInspection(
                                id,
                                range.firstOffset(),
                                range.lastOffset(),
                                0,
                                false,
                                action,
                                deliveryCount,
                                claim),
                        0,
                        services.requestDeadline()))
            .map(all -> claims ? all.stream().map(QueueAdmin::withoutFigures).toList() : all);
    return claims
        ? changed
        : access.audited("group:" + group, "DeadLetters[%s, %s]".formatted(action, range), changed);
  }

  /** The partition of a claim, whose client may have no right to describe the queue. */
  private Future<Map<TopicPartition, PartitionId>> claimed(QueueRange range) {
    TopicImage topic = access.requireTopic(Operation.WRITE, range.topic());
    PartitionId id = Topics.requirePartition(topic, range.partition());
    return Future.succeededFuture(Map.of(new TopicPartition(topic.name(), range.partition()), id));
  }

  private static QueuePartition withoutFigures(QueuePartition found) {
    ShareStatus all = found.status();
    return new QueuePartition(
        found.partition(),
        new ShareStatus(
            all.error(),
            all.reason(),
            -1,
            -1,
            -1,
            -1,
            -1,
            ShareCounts.NONE,
            all.obstacles(),
            all.runs(),
            all.purged()),
        QueuePartition.UNKNOWN);
  }

  private Future<List<QueuePartition>> list(
      String group, QueueRange range, int maxRecords, DeadLetterAction letters) {
    if (maxRecords < 1 || maxRecords > ShareInspection.MAX_RECORDS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the number of records is %s, expected 1 to %s"
              .formatted(maxRecords, ShareInspection.MAX_RECORDS));
    }
    return chosen(group, range, DESCRIBE)
        .compose(
            chosen ->
                finder
                    .find(group, chosen, ShareInspection::of, 0, services.inMs(FIGURES_TIMEOUT_MS))
                    .compose(
                        figures -> listed(group, chosen, figures, range, maxRecords, letters)));
  }

  /** Asks one partition after the other, so that the answers together keep to the limit. */
  private Future<List<QueuePartition>> listed(
      String group,
      Map<TopicPartition, PartitionId> chosen,
      List<QueuePartition> figures,
      QueueRange range,
      int maxRecords,
      DeadLetterAction letters) {
    List<QueuePartition> all = new ArrayList<>(figures);
    long deadline = services.requestDeadline();
    Future<Integer> room = Future.succeededFuture(maxRecords);
    for (int i = 0; i < all.size(); i++) {
      int index = i;
      TopicPartition name = all.get(i).partition();
      if (letters == DeadLetterAction.LIST
          ? all.get(i).isKnown()
          : all.get(i).status().counts().lag() > 0) {
        room =
            room.compose(
                left ->
                    left <= 0
                        ? Future.succeededFuture(0)
                        : finder
                            .find(
                                group,
                                Map.of(name, Objects.requireNonNull(chosen.get(name))),
                                id ->
                                    new ShareInspection(
                                        id,
                                        range.firstOffset(),
                                        range.lastOffset(),
                                        left,
                                        false,
                                        letters,
                                        0,
                                        0),
                                0,
                                deadline)
                            .map(
                                found -> {
                                  all.set(index, shown(found.get(0)));
                                  return left
                                      - (int)
                                          found.get(0).status().runs().stream()
                                              .mapToLong(Run::length)
                                              .sum();
                                }));
      }
    }
    return room.map(all);
  }

  /** A worker's reason for a dead letter often quotes the record, so it is only for readers. */
  private QueuePartition shown(QueuePartition listed) {
    return access.allowed(List.of(READ), TOPIC, listed.partition().topic().value()).isEmpty()
        ? new QueuePartition(
            listed.partition(), listed.status().withoutReasons(), listed.behindMs())
        : listed;
  }

  /** Finishes the records that no worker has; each partition has its own result. */
  public Future<List<QueuePartition>> purge(String group, QueueRange range) {
    access.require(READ, GROUP, group);
    Future<List<QueuePartition>> purged =
        chosen(group, range, READ)
            .compose(
                chosen ->
                    finder.find(
                        group,
                        chosen,
                        id ->
                            new ShareInspection(
                                id, range.firstOffset(), range.lastOffset(), 0, true),
                        0,
                        services.requestDeadline()));
    return access.audited("group:" + group, "PurgeQueue[" + range + "]", purged);
  }

  /**
   * The partitions of a range. Without a topic they are those on which the client has the right.
   */
  private Future<Map<TopicPartition, PartitionId>> chosen(
      String group, QueueRange range, Operation operation) {
    access.require(DESCRIBE, GROUP, group);
    boolean isOne = range.partition() != QueueRange.ALL_PARTITIONS;
    if (!range.topic().isEmpty()) {
      TopicImage topic = access.requireTopic(operation, range.topic());
      if (isOne) {
        Topics.requirePartition(topic, range.partition());
      }
    }
    return groups
        .whileLeased(partitions(group))
        .map(
            all -> {
              if (range.topic().isEmpty()) {
                all.keySet()
                    .removeIf(each -> !access.allows(operation, TOPIC, each.topic().value()));
                return all;
              }
              all.keySet()
                  .removeIf(
                      each ->
                          !each.topic().value().equals(range.topic())
                              || (isOne && each.partition() != range.partition()));
              if (all.isEmpty()) {
                throw new StreamException(
                    ErrorCode.NOT_FOUND,
                    "no worker of queue '%s' has asked for records of %s'%s' yet"
                        .formatted(
                            group,
                            isOne ? "partition " + range.partition() + " of " : "",
                            range.topic()));
              }
              return all;
            });
  }

  private Future<Map<TopicPartition, PartitionId>> partitions(String group) {
    return requests
        .ask(new GroupRequest.DescribeShareOffsets(group))
        .map(stored -> finder.named(stored.offsets()));
  }

  /**
   * Changes settings of a queue, which need not exist yet.
   *
   * @param changes an empty value removes one
   * @return its own settings afterwards
   */
  public Future<Map<String, String>> alter(String group, Map<String, String> changes) {
    access.require(ALTER_CONFIGS, GROUP, group);
    return new QueueDefaults(services)
        .withChanges(group, changes)
        .compose(all -> access.controller().execute(new ControllerCommand.AlterGroup(group, all)))
        .map(reply -> inOrder(access.group(ALTER_CONFIGS, group).settings().with(changes)));
  }

  private static Map<String, String> inOrder(SettingValues settings) {
    return new TreeMap<>(settings.given());
  }

  /** Lists unfinished records from an offset on, in those of the partitions that a queue reads. */
  Future<Map<TopicPartition, ShareStatus>> unfinished(
      String group, Map<TopicPartition, PartitionId> chosen, ToLongFunction<PartitionId> first) {
    return finder
        .find(
            group,
            chosen,
            id ->
                new ShareInspection(
                    id,
                    first.applyAsLong(id),
                    ShareInspection.ALL,
                    ShareInspection.MAX_RECORDS,
                    false),
            0,
            services.inMs(FIGURES_TIMEOUT_MS))
        .map(
            all ->
                all.stream()
                    .filter(each -> each.status().error() != ErrorCode.NOT_FOUND)
                    .collect(Collectors.toMap(QueuePartition::partition, QueuePartition::status)));
  }

  /** Makes a queue without members begin again at these offsets, all or none. */
  Future<List<PartitionResult>> reset(String group, List<OffsetCommit> offsets) {
    Map<PartitionId, Long> starts = new HashMap<>();
    for (OffsetCommit each : offsets) {
      if (each.offset() < 0) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "the offset of %s is %s, expected 0 or more"
                .formatted(each.partition(), each.offset()));
      }
      starts.put(idOf(each.partition()), each.offset());
    }
    return change(
        new GroupRequest.ResetShareOffsets(group, starts),
        starts.keySet(),
        offsets.stream().map(OffsetCommit::partition).toList());
  }

  /** Deletes the progress of a queue without members in whole topics. */
  Future<List<PartitionResult>> forget(String group, List<TopicPartition> partitions) {
    Set<PartitionId> ids = partitions.stream().map(this::idOf).collect(Collectors.toSet());
    for (TopicName name : partitions.stream().map(TopicPartition::topic).distinct().toList()) {
      TopicImage topic = access.requireTopic(READ, name.value());
      if (!topic.partitions().stream()
          .allMatch(each -> ids.contains(topic.partitionId(each.partition())))) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "'%s' is a queue, whose progress is deleted only in all partitions of a topic; reset single ones"
                .formatted(group));
      }
    }
    return change(
        new GroupRequest.DeleteShareOffsets(
            group, ids.stream().map(PartitionId::topicId).collect(Collectors.toSet())),
        ids,
        partitions);
  }

  private PartitionId idOf(TopicPartition partition) {
    return Topics.requirePartition(
        access.requireTopic(READ, partition.topic().value()), partition.partition());
  }

  /**
   * Leaders that are asked afterwards notice the change at once, and others at their next write.
   */
  private Future<List<PartitionResult>> change(
      GroupRequest<GroupReply.ShareOffsets> request,
      Set<PartitionId> ids,
      List<TopicPartition> partitions) {
    return requests
        .ask(request)
        .compose(
            done ->
                services
                    .clients()
                    .shares()
                    .inspect(
                        request.groupId(),
                        ids.stream().map(ShareInspection::of).toList(),
                        services.inMs(FIGURES_TIMEOUT_MS)))
        .map(
            noticed ->
                partitions.stream()
                    .map(each -> new PartitionResult(each, GroupError.NONE))
                    .toList());
  }
}
