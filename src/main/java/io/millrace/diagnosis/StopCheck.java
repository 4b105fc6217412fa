package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The answer to whether the cluster serves all that it serves now if one node stops. */
public final class StopCheck {
  private static final int NAMED_PARTITIONS = 5;

  private final ClusterImage image;
  private final NodeSettings settings;
  private final NodeId node;
  private final Set<NodeId> others;

  /**
   * @param answering the nodes that have just answered; the image may not show a failure yet
   */
  public StopCheck(ClusterImage image, NodeSettings settings, NodeId node, Set<NodeId> answering) {
    this.image = image;
    this.settings = settings;
    this.node = node;
    this.others =
        image.brokers().stream()
            .filter(broker -> !broker.fenced())
            .map(BrokerImage::id)
            .filter(other -> answering.contains(other) && !other.equals(node))
            .collect(Collectors.toSet());
  }

  /**
   * The reasons not to stop the node now, as sentences; empty if it may stop.
   *
   * @param isVisible the topics that may be named
   */
  public List<String> objections(Predicate<String> isVisible) {
    if (others.isEmpty()) {
      return List.of("No other node is running.");
    }
    Map<String, List<TopicPartition>> harmed = new TreeMap<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        harm(topic, partition)
            .ifPresent(
                harm ->
                    harmed
                        .computeIfAbsent(harm, any -> new ArrayList<>())
                        .add(new TopicPartition(topic.name(), partition.partition())));
      }
    }
    List<String> objections = new ArrayList<>();
    ofVoters().ifPresent(objections::add);
    harmed.forEach((harm, partitions) -> objections.add(named(partitions, isVisible) + " " + harm));
    return Collections.unmodifiableList(objections);
  }

  private Optional<String> ofVoters() {
    Set<NodeId> voters = image.voters();
    if (ClusterNotes.areVotersChanging(image)
        && (voters.contains(node) || image.learners().contains(node))) {
      return Optional.of(
          "The voters are changing. Wait until 'millrace cluster status' lists no learner.");
    }
    long running = voters.stream().filter(others::contains).count();
    if (!voters.contains(node) || 2 * running > voters.size()) {
      return Optional.empty();
    }
    return Optional.of(
        voters.size() == 1
            ? "It is the only voter, so the whole cluster would stop. Three nodes have three voters."
            : "Only %s of %s voters would run, so the whole cluster would stop. Start the others first."
                .formatted(running, voters.size()));
  }

  private Optional<String> harm(TopicImage topic, PartitionImage partition) {
    if (partition.leader().isEmpty()) {
      return partition.mayLead(node) || partition.lastKnownInSync().contains(node)
          ? Optional.of("may need this node to get a leader again. 'millrace why' has the details.")
          : Optional.empty();
    } else if (!partition.inSyncReplicas().contains(node)) {
      return Optional.empty();
    }
    long left = partition.inSyncReplicas().stream().filter(others::contains).count();
    int needed =
        TopicSettings.minInSyncReplicas(settings.ofTopic(topic), partition.settledReplicas());
    if (left >= needed) {
      return Optional.empty();
    }
    return Optional.of(
        (left == 0
                ? "would have no in-sync replica. "
                : "would fall below min.insync.replicas, and reject writes with acks=all. ")
            + (partition.replicas().size() > needed
                ? "Wait until the other replicas are in sync."
                : "Waiting does not help: raise the replication factor, or drain the node."));
  }

  /** Such as "7 partitions (a-0, a-1, ...)". */
  private static String named(List<TopicPartition> partitions, Predicate<String> isVisible) {
    List<String> names =
        partitions.stream()
            .filter(each -> isVisible.test(each.topic().value()))
            .sorted(Comparator.comparing(each -> each.topic().isInternal()))
            .limit(NAMED_PARTITIONS)
            .map(each -> each.topic() + "-" + each.partition())
            .toList();
    String count = Quantities.count(partitions.size(), "partition");
    return names.isEmpty()
        ? count
        : count
            + " ("
            + String.join(", ", names)
            + (names.size() < partitions.size() ? ", ...)" : ")");
  }
}
