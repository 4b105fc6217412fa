package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.RemovalReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The consequences of draining or forgetting one node, as far as an image shows them. The
 * controller refuses by them, and the operator is told of them.
 */
public final class NodeRemoval {
  private static final int NAMED_TOPICS = 5;

  private final ClusterImage image;
  private final NodeId node;
  private final List<BrokerImage> staying;
  private final List<NodeId> away;

  public NodeRemoval(ClusterImage image, NodeId node) {
    this.image = image;
    this.node = node;
    this.staying =
        image.brokers().stream()
            .filter(broker -> broker.isStaying() && !broker.id().equals(node))
            .toList();
    this.away = staying.stream().filter(BrokerImage::fenced).map(BrokerImage::id).toList();
  }

  /** The reason not to drain the node, if there is one. */
  public Optional<StreamException> drainRefusal() {
    Optional<BrokerImage> broker = image.broker(node);
    if (broker.isEmpty()) {
      return Optional.of(
          new StreamException(
              ErrorCode.BROKER_NOT_FOUND,
              "there is no broker " + node + "; 'cluster nodes' lists all brokers"));
    }
    if (running() == 0) {
      return refused(
          "no other broker is available for the replicas of broker %s; start one first, or stop draining another broker"
              .formatted(node));
    }
    if (!broker.get().fenced() && 2 * running() <= voters()) {
      return refused(
          ("without broker %s, only %s of %s voters would run, which is no majority; first start,"
                  + " drain or forget the brokers that are down: %s")
              .formatted(node, running(), voters(), away));
    }
    return Optional.empty();
  }

  /** The reason not to forget the node, if there is one. */
  public Optional<StreamException> forgetRefusal() {
    if (image.broker(node).filter(broker -> !broker.fenced()).isPresent()) {
      return refused(
          "broker %s is running; drain it with 'millrace cluster drain %s', and stop it when it has no replicas; if it seems down, see 'millrace why'"
              .formatted(node, node));
    }
    List<TopicName> offline = offlineTopics();
    return offline.isEmpty()
        ? drainRefusal()
        : refused(
            "broker %s may hold the last copy of partitions that have no leader, in %s; 'millrace why' says how to bring them back, or else delete their topics"
                .formatted(node, topics(offline, name -> false)));
  }

  private static Optional<StreamException> refused(String reason) {
    return Optional.of(new StreamException(ErrorCode.POLICY_VIOLATION, reason));
  }

  private int running() {
    return staying.size() - away.size();
  }

  /** The number of voters without the node. */
  private int voters() {
    long candidates =
        staying.stream()
            .filter(broker -> !broker.fenced() || image.voters().contains(broker.id()))
            .count();
    return QuorumImage.votersFor((int) candidates, image.voters().size(), staying.size());
  }

  /** The topics that lose a replica for lack of nodes, by name. */
  private List<TopicName> reducedTopics() {
    return topicsWith(
        (topic, partition) ->
            Math.max(topic.replicationFactor(), partition.targetReplicas().size())
                > staying.size());
  }

  private List<TopicName> offlineTopics() {
    return topicsWith((topic, partition) -> partition.leader().isEmpty());
  }

  /** The topics with such a partition on the node. */
  private List<TopicName> topicsWith(BiPredicate<TopicImage, PartitionImage> some) {
    return image.topics().stream()
        .filter(
            topic ->
                topic.partitions().stream()
                    .anyMatch(each -> each.replicas().contains(node) && some.test(topic, each)))
        .map(TopicImage::name)
        .toList();
  }

  /**
   * The report for an operator.
   *
   * @param visible the topics that the operator may know by name
   */
  public RemovalReport report(Predicate<TopicName> visible) {
    return new RemovalReport(
        ReplicationSummary.of(image).of(node).replicas(),
        voters(),
        reducedTopics().stream()
            .filter(visible)
            .limit(RemovalReport.MAX_TOPICS)
            .map(TopicName::value)
            .toList(),
        warnings(visible));
  }

  private List<String> warnings(Predicate<TopicName> visible) {
    List<String> warnings = new ArrayList<>();
    List<TopicName> reduced = reducedTopics();
    if (!reduced.isEmpty()) {
      warnings.add(
          "Too few nodes remain for all replicas of %s: each partition keeps %s, until a node is added."
              .formatted(topics(reduced, visible), staying.size()));
    }
    if (voters() < image.voters().size()) {
      warnings.add(
          voters() == 1
              ? "1 of %s voters remains: the cluster stops whenever that node does."
                  .formatted(image.voters().size())
              : "%s of %s voters remain.".formatted(voters(), image.voters().size()));
    }
    List<TopicName> offline = offlineTopics();
    if (!offline.isEmpty()) {
      warnings.add(
          "Partitions without a leader stay on node %s until they have one, in %s."
              .formatted(node, topics(offline, visible)));
    }
    if (mayWaitForAway()) {
      warnings.add(
          ("Replicas or the vote of node %s may wait for the nodes that are down: %s. Start,"
                  + " drain or forget them.")
              .formatted(node, away));
    }
    return warnings;
  }

  private boolean mayWaitForAway() {
    return !away.isEmpty()
        && ((image.voters().contains(node) && voters() > running())
            || !topicsWith(
                    (topic, partition) ->
                        partition.targetReplicas().size() > running()
                            || partition.replicas().stream().anyMatch(away::contains))
                .isEmpty());
  }

  /** Such as "3 topics (a, b, ...)". */
  private static String topics(List<TopicName> topics, Predicate<TopicName> visible) {
    List<TopicName> named =
        topics.stream()
            .filter(visible)
            .sorted(Comparator.comparing(TopicName::isInternal))
            .limit(NAMED_TOPICS)
            .toList();
    String count = topics.size() == 1 ? "1 topic" : topics.size() + " topics";
    return named.isEmpty()
        ? count
        : named.stream()
            .map(TopicName::value)
            .collect(
                Collectors.joining(
                    ", ", count + " (", named.size() < topics.size() ? ", ...)" : ")"));
  }
}
