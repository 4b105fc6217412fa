package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.ProgressFinder;
import io.millrace.bus.client.QueueFinder;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupType;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * One search among a node's groups for the Kafka groups and the ordered queues of a topic.
 *
 * <p>Threading: one event loop.
 */
final class TopicGroupSearch {
  private static final String STREAMS_ASSIGNOR = "stream";

  private final DiagnosisEnvironment node;
  private final ProgressFinder progress;
  private final QueueFinder queues;
  private final TopicName topic;
  private final long deadlineNanos;
  private final List<String> kafkaGroups = new ArrayList<>();
  private final List<String> streamsGroups = new ArrayList<>();
  private final List<String> idleGroups = new ArrayList<>();
  private final List<String> orderedQueues = new ArrayList<>();

  TopicGroupSearch(
      DiagnosisEnvironment node,
      ProgressFinder progress,
      QueueFinder queues,
      TopicName topic,
      long deadlineNanos) {
    this.node = node;
    this.progress = progress;
    this.queues = queues;
    this.topic = topic;
    this.deadlineNanos = deadlineNanos;
  }

  /** Completes with true if the group is one of them. */
  Future<Boolean> examine(String groupId) {
    return ask(new GroupRequest.Describe(groupId))
        .compose(
            group -> {
              boolean isQueue = group.type() == GroupType.SHARE;
              return (isQueue ? isOrdered(groupId) : isOfKafka(group))
                  ? readsTopic(group)
                      .map(
                          reads ->
                              reads && (isQueue ? orderedQueues.add(groupId) : addKafka(group)))
                  : Future.succeededFuture(false);
            });
  }

  private boolean addKafka(Described group) {
    if (isOfStreams(group)) {
      streamsGroups.add(group.groupId());
    } else if (group.type() == GroupType.CLASSIC
        && !group.members().stream().allMatch(this::hasPartition)) {
      idleGroups.add(group.groupId());
    }
    return kafkaGroups.add(group.groupId());
  }

  /** A stopped application of the classic protocol is known only by its internal topics. */
  private boolean isOfStreams(Described group) {
    return group.type() == GroupType.STREAMS
        || group.protocolName().equals(STREAMS_ASSIGNOR)
        || (group.members().isEmpty()
            && node.clients().image().topics().stream()
                .map(each -> each.name().value())
                .filter(name -> name.startsWith(group.groupId() + "-"))
                .anyMatch(name -> name.endsWith("-changelog") || name.endsWith("-repartition")));
  }

  private boolean hasPartition(DescribedMember member) {
    return progress.assigned(member, topic::equals).stream()
        .anyMatch(each -> each.topic().equals(topic));
  }

  TopicClientsReport report(List<SplitRisk.Client> clients, boolean isComplete) {
    return new TopicClientsReport(
        texts(clients, true),
        kafkaGroups,
        orderedQueues,
        isComplete,
        new TopicClientsReport.Details(streamsGroups, idleGroups, texts(clients, false)));
  }

  private static List<String> texts(List<SplitRisk.Client> clients, boolean needsForce) {
    return clients.stream()
        .filter(each -> each.risk().needsForce() == needsForce)
        .map(SplitRisk.Client::text)
        .toList();
  }

  private boolean isOrdered(String queue) {
    return node.nodeSettings()
            .ofGroup(node.clients().image().group(queue))
            .get(OwnShareSettings.ORDER)
        == ShareSettings.Order.KEY;
  }

  /**
   * Only Kafka's members have a slash before their address. A group that only has offsets, as after
   * a reset, is classic without a protocol.
   */
  private static boolean isOfKafka(Described group) {
    return group.type() == GroupType.STREAMS
        || (group.type() == GroupType.CLASSIC && !group.protocolType().isEmpty())
        || group.members().stream()
            .anyMatch(member -> member.origin().clientHost().startsWith("/"));
  }

  private Future<Boolean> readsTopic(Described group) {
    if (group.members().stream()
        .anyMatch(
            member ->
                member.subscribedTopicNames().contains(topic.value()) || hasPartition(member))) {
      return Future.succeededFuture(true);
    }
    return group.type() == GroupType.SHARE
        ? ask(new GroupRequest.DescribeShareOffsets(group.groupId()))
            .map(
                stored ->
                    queues.named(stored.offsets()).keySet().stream()
                        .anyMatch(each -> each.topic().equals(topic)))
        : ask(new GroupRequest.FetchOffsets(
                group.groupId(), null, GroupRequest.NO_GENERATION, null, false))
            .map(
                stored ->
                    stored.offsets().stream()
                        .anyMatch(each -> each.partition().topic().equals(topic)));
  }

  private <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    return node.clients()
        .localGroups()
        .ask(request, deadlineNanos)
        .answer()
        .map(GroupReply::requireSuccess);
  }
}
