package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.Feature;
import io.millrace.model.MoveProgress;
import io.millrace.model.MoveProgress.Move;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The notes on drains, moves, racks, voters and upgrades. The node that is asked makes them, since
 * earlier releases would take them for warnings if they came in another node's report.
 */
public final class ClusterNotes {
  private ClusterNotes() {}

  /**
   * The notes about a subject, or all if it is empty.
   *
   * @param moves see {@link PendingMoves#of}
   */
  public static List<Problem> about(String subject, ClusterImage image, List<Move> moves) {
    List<Problem> notes = new ArrayList<>();
    Set<Integer> drained = new HashSet<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.draining()) {
        drained.add(broker.id().value());
        drain(broker.id(), moves).ifPresent(notes::add);
      }
    }
    moves.stream()
        .filter(move -> !subject.isEmpty() || move.removing().stream().noneMatch(drained::contains))
        .collect(Collectors.groupingBy(Move::topic, TreeMap::new, Collectors.toList()))
        .forEach((topic, some) -> notes.add(moving(topic, some)));
    long racks =
        racks(
            image,
            image.brokers().stream().filter(BrokerImage::isStaying).map(BrokerImage::id).toList());
    if (image.brokers().stream().anyMatch(broker -> broker.rack().isPresent())) {
      image.topics().forEach(topic -> sharedRacks(image, topic, racks).ifPresent(notes::add));
    }
    if (areVotersChanging(image)) {
      image.learners().forEach(node -> notes.add(learner(node)));
    }
    upgrade(image).ifPresent(notes::add);
    return notes.stream().filter(note -> subject.isEmpty() || note.isAbout(subject)).toList();
  }

  /** Whether a learner is to become a voter; the second of two nodes never is. */
  static boolean areVotersChanging(ClusterImage image) {
    List<NodeId> staying =
        image.brokers().stream().filter(BrokerImage::isStaying).map(BrokerImage::id).toList();
    boolean isPair =
        staying.size() == 2 && image.voters().size() == 1 && staying.containsAll(image.voters());
    return !image.learners().isEmpty() && !isPair;
  }

  private static Optional<Problem> drain(NodeId node, List<Move> moves) {
    List<Move> own = moves.stream().filter(move -> move.removing().contains(node.value())).toList();
    return own.isEmpty()
        ? Optional.empty()
        : Optional.of(
            progress(
                Kind.DRAINING,
                List.of("node " + node),
                "Node " + node + " is being drained",
                own,
                Resource.CLUSTER));
  }

  private static Problem moving(String topic, List<Move> moves) {
    return progress(
        Kind.MOVING,
        subjects(topic, moves.stream().map(Move::partition).toList()),
        "Replicas of topic " + topic + " are moving",
        moves,
        Resource.topic(topic));
  }

  private static Problem progress(
      Kind kind, List<String> subjects, String text, List<Move> moves, Resource resource) {
    MoveProgress sum = MoveProgress.of(moves, topic -> false);
    boolean isKnown = moves.stream().allMatch(move -> move.bytesLeft() >= 0);
    List<Evidence> states = new ArrayList<>();
    moves.stream()
        .collect(Collectors.groupingBy(Move::state, TreeMap::new, Collectors.counting()))
        .forEach(
            (state, count) ->
                states.add(new Evidence(state, Quantities.count(count, "partition"))));
    return new Problem(
        kind,
        subjects,
        Problem.SINCE_SEEN,
        "%s: %s and %s%s are left, at %s/s."
            .formatted(
                text,
                Quantities.count(sum.count(), "partition"),
                isKnown ? "" : "at least ",
                Quantities.bytes(sum.bytesLeft()),
                Quantities.bytes(sum.bytesPerSecond())),
        "The next move waits for " + moves.get(0).waitsFor() + ".",
        states,
        "No action is needed while the remaining bytes decrease. Otherwise start the nodes that"
            + " are down, add the disk space that is missing, and check whether replication.throttle.bytes.per.sec is too low.",
        "millrace cluster moves",
        List.of(resource));
  }

  private static Optional<Problem> sharedRacks(ClusterImage image, TopicImage topic, long racks) {
    List<Integer> exposed =
        topic.partitions().stream()
            .filter(
                each ->
                    !each.isMoving()
                        && racks(image, each.replicas()) < Math.min(racks, each.replicas().size()))
            .map(PartitionImage::partition)
            .toList();
    if (exposed.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            Kind.SHARED_RACK,
            subjects(topic.name().value(), exposed),
            Problem.SINCE_SEEN,
            "Topic %s has %s with several replicas in one rack and none in another."
                .formatted(topic.name(), Quantities.count(exposed.size(), "partition")),
            topic.placedByHand()
                ? "Its replicas were assigned manually."
                : "Its replicas were placed before the racks were set, or while a rack was down.",
            List.of(new Evidence("racks", String.valueOf(racks))),
            "Start the nodes that are down. Then rebalance the cluster until nothing moves.",
            "millrace cluster rebalance",
            List.of(Resource.topic(topic.name().value()))));
  }

  /** The number of racks; as in the placement, a node without one is a rack of its own. */
  private static long racks(ClusterImage image, List<NodeId> nodes) {
    List<String> named =
        nodes.stream()
            .flatMap(node -> image.broker(node).flatMap(BrokerImage::rack).stream())
            .toList();
    return named.stream().distinct().count() + nodes.size() - named.size();
  }

  private static List<String> subjects(String topic, List<Integer> partitions) {
    return Stream.concat(
            Stream.of("topic " + topic),
            partitions.stream().map(each -> "partition " + topic + " " + each))
        .toList();
  }

  private static Problem learner(NodeId node) {
    return new Problem(
        Kind.LEARNER,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node " + node + " is not a voter yet.",
        "A node becomes a voter once it has replicated the metadata log and enough nodes are"
            + " running for an odd number of voters.",
        List.of(),
        "Start the nodes that are down. Do not stop a voter in the meantime.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }

  private static Optional<Problem> upgrade(ClusterImage image) {
    int version = image.metadataVersion();
    List<NodeId> holding =
        image.brokers().stream()
            .filter(broker -> broker.hasRegistered() && broker.supportedVersion() <= version)
            .map(BrokerImage::id)
            .toList();
    if (version >= Feature.latestVersion() || holding.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            Kind.UPGRADE_PENDING,
            holding.stream().map(node -> "node " + node).toList(),
            Problem.SINCE_SEEN,
            "The metadata stays at version %s, so the features of version %s are disabled."
                .formatted(version, Feature.latestVersion()),
            "An older release or metadata.version.max blocks the upgrade on "
                + ReplicationRules.nodes(holding)
                + ".",
            List.of(),
            "Restart each of these nodes with the new release and without that setting. After"
                + " the last one, you cannot downgrade.",
            "",
            List.of(Resource.CLUSTER)));
  }
}
