package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rules that find nodes that are away, and partitions that nobody serves or that lack replicas,
 * in the metadata of the cluster.
 */
public final class ReplicationRules {
  private static final String NODES = "millrace cluster nodes";

  private final ClusterImage image;
  private final Set<PartitionId> unserved;
  private final NodeSettings settings;
  private final int maxProblems;

  /**
   * @param unserved the partitions that this node leads and cannot serve
   */
  public ReplicationRules(
      ClusterImage image, Set<PartitionId> unserved, NodeSettings settings, int maxProblems) {
    this.image = image;
    this.settings = settings;
    this.unserved = unserved;
    this.maxProblems = maxProblems;
  }

  /**
   * The nodes that are away, and partitions in trouble.
   *
   * @param subject what is asked about; empty for all. Then replicas that are out of sync because
   *     their node is away are no problems of their own
   */
  public List<Problem> examine(String subject) {
    List<Problem> problems = new ArrayList<>();
    ReplicationSummary summary = ReplicationSummary.of(image, unserved);
    AwaitedNodes awaited = new AwaitedNodes(image);
    awaited
        .problem()
        .filter(all -> subject.isEmpty() || all.isAbout(subject))
        .ifPresent(problems::add);
    for (BrokerImage broker : image.brokers()) {
      if (isAway(broker.id()) && !broker.draining()) {
        problems.add(away(broker.id(), summary));
      }
    }
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (problems.size() >= maxProblems) {
          return problems;
        }
        if (!awaited.covers(partition)) {
          examine(topic, partition, subject, problems);
        } else if (!subject.isEmpty()) {
          Problem found = waiting(topic, partition, awaited.downOf(partition));
          if (found.isAbout(subject)) {
            problems.add(found);
          }
        }
      }
    }
    return problems;
  }

  private boolean isAway(NodeId node) {
    return image.broker(node).map(BrokerImage::fenced).orElse(true);
  }

  private Problem away(NodeId node, ReplicationSummary summary) {
    return new Problem(
        Kind.NODE_AWAY,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s is down. Until it returns, %s one replica fewer."
            .formatted(
                node,
                summary.of(node).outOfSync() == 1
                    ? "1 partition has"
                    : count(summary.of(node).outOfSync(), "partition") + " have"),
        "The cluster receives no heartbeats from it: it was stopped, has crashed or is"
            + " unreachable.",
        List.of(
            new Evidence("replicas on it", String.valueOf(summary.of(node).replicas())),
            new Evidence("partitions that nobody leads now", String.valueOf(summary.offline()))),
        ("No action is needed during a restart. Otherwise check its log and start it again. If"
                + " its disk is lost, start an empty node with node.id=%1$s, which replicates the"
                + " data from the others. Alternatively, add a new node and then run 'millrace"
                + " cluster forget %1$s'.")
            .formatted(node),
        NODES,
        List.of(Resource.CLUSTER));
  }

  private void examine(
      TopicImage topic, PartitionImage partition, String subject, List<Problem> problems) {
    List<NodeId> missing = ReplicationSummary.lagging(topic, partition);
    boolean isUnserved = unserved.contains(topic.partitionId(partition.partition()));
    if (missing.isEmpty() && partition.leader().isPresent() && !isUnserved) {
      return;
    }
    Problem found =
        isUnserved
            ? unserved(topic, partition)
            : partition.leader().isEmpty()
                ? withoutLeader(topic, partition)
                : outOfSync(topic, partition, missing);
    // By the node, which is a problem of its own.
    boolean isExplained =
        found.kind() == Kind.OUT_OF_SYNC && missing.stream().allMatch(this::isAway);
    if (subject.isEmpty() ? !isExplained : found.isAbout(subject)) {
      problems.add(found);
    }
  }

  private static Problem unserved(TopicImage topic, PartitionImage partition) {
    return problem(
        Kind.NO_LEADER,
        topic,
        partition,
        "is offline: its leader cannot use its log.",
        ("Node %s is the only eligible leader, and its log cannot be opened or its disk has"
                + " failed.")
            .formatted(partition.leader().map(NodeId::toString).orElse("?")),
        ("Repair the disk of that node, then restart it. 'millrace why node %s' shows the error."
                + " The restart restores records from the write-ahead log. Only if files are lost or"
                + " corrupt after it, 'millrace topic accept-loss %s"
                + " --partition %s' continues without their records.")
            .formatted(
                partition.leader().map(NodeId::toString).orElse("?"),
                topic.name(),
                partition.partition()));
  }

  /** One of the partitions that {@link AwaitedNodes} sums up. */
  private static Problem waiting(TopicImage topic, PartitionImage partition, List<NodeId> down) {
    return problem(
        Kind.NO_LEADER,
        topic,
        partition,
        "has no leader, so it is unavailable for reads and writes.",
        AwaitedNodes.cause(down),
        ("Start %s. If you cannot, '%s' accepts the loss of those records in all topics, and"
                + " 'millrace topic accept-loss %s --partition %s' only in this partition. --dry-run"
                + " lists the offsets.")
            .formatted(
                nodes(down), AwaitedNodes.command(down), topic.name(), partition.partition()));
  }

  private Problem withoutLeader(TopicImage topic, PartitionImage partition) {
    List<NodeId> able = new ArrayList<>(partition.lastKnownInSync());
    partition.replicas().stream()
        .filter(node -> partition.mayLead(node) && !able.contains(node))
        .forEach(able::add);
    String acceptLoss =
        "'millrace topic accept-loss %s --partition %s'"
            .formatted(topic.name(), partition.partition());
    if (partition.awaitsAcceptedLoss()) {
      return afterLoss(topic, partition, acceptLoss);
    }
    boolean isAnyBack = able.stream().anyMatch(node -> !isAway(node));
    return problem(
        Kind.NO_LEADER,
        topic,
        partition,
        "has no leader, so it is unavailable for reads and writes.",
        able.size() == 1
            ? "A complete copy of its records exists only on %s, which %s."
                .formatted(
                    nodes(able),
                    isAnyBack ? "cannot use its log, or has only just returned" : "is down")
            : "A complete copy of its records exists only on %s, which %s."
                .formatted(
                    nodes(able),
                    isAnyBack ? "cannot use their logs, or have only just returned" : "are down"),
        ("Restart %s, or repair %s. A node that fails to start logs the reason. Only if that data"
                    + " is permanently lost, accept the loss of the latest records")
                .formatted(
                    able.size() == 1 ? "that node" : "one of them",
                    able.size() == 1 ? "its disk" : "a disk")
            + " with "
            + acceptLoss
            + ".");
  }

  private Problem afterLoss(TopicImage topic, PartitionImage partition, String acceptLoss) {
    List<NodeId> emptied = partition.lastKnownInSync();
    List<NodeId> others =
        partition.replicas().stream().filter(node -> !emptied.contains(node)).toList();
    List<NodeId> away = others.stream().filter(this::isAway).toList();
    String cause;
    if (emptied.isEmpty()) {
      cause = "No replica is known to have all of its acknowledged records.";
    } else if (others.isEmpty()) {
      cause =
          ("A complete copy of its records existed only on %s, whose data directory has been"
                  + " replaced.")
              .formatted(nodes(emptied));
    } else {
      cause =
          ("It was last in sync on %s, whose data directory has been replaced. The data on %s may"
                  + " be missing the latest records.")
              .formatted(nodes(emptied), nodes(others));
    }
    String todo =
        ("If you can recover a disk that has the records, do that first. Otherwise %s continues"
                + " %s. --dry-run shows what would be lost.")
            .formatted(
                acceptLoss,
                others.isEmpty() ? "without them" : "with the longest log of a running node");
    return problem(
        Kind.NO_LEADER,
        topic,
        partition,
        "has no leader, so it is unavailable for reads and writes.",
        cause,
        away.isEmpty()
            ? todo
            : "Start %s, which may have some of its records. %s".formatted(nodes(away), todo));
  }

  private Problem outOfSync(TopicImage topic, PartitionImage partition, List<NodeId> missing) {
    List<NodeId> away = missing.stream().filter(this::isAway).toList();
    boolean isNew = partition.addingReplicas().containsAll(missing);
    int needed =
        TopicSettings.minInSyncReplicas(
            settings.ofTopic(topic),
            partition.replicas().size() - partition.addingReplicas().size());
    boolean isTooFew = partition.inSyncReplicas().size() < needed;
    return problem(
        isTooFew ? Kind.TOO_FEW_REPLICAS : Kind.OUT_OF_SYNC,
        topic,
        partition,
        "has %s of %s replicas in sync%s"
            .formatted(
                partition.inSyncReplicas().size(),
                partition.replicas().size(),
                isTooFew
                    ? ", and rejects writes with acks=all: min.insync.replicas is " + needed + "."
                    : "."),
        !away.isEmpty()
            ? "Its other %s on %s, currently down."
                .formatted(away.size() == 1 ? "replica is" : "replicas are", nodes(away))
            : isNew
                ? "Its new replica on " + nodes(missing) + " is still catching up."
                : ("Its replica on %s is lagging: that node, its disk or its network is too slow,"
                            + " or it has")
                        .formatted(nodes(missing))
                    + " just restarted.",
        !away.isEmpty()
            ? "Restart " + nodes(away) + ". The replica catches up automatically."
            : isNew
                ? "No action is needed. The replica joins the in-sync replicas once it has"
                    + " caught up."
                : "No action is needed if the node has just restarted. Otherwise check its log"
                    + " and the load on its machine.");
  }

  private static Problem problem(
      Kind kind,
      TopicImage topic,
      PartitionImage partition,
      String text,
      String cause,
      String todo) {
    String name = topic.name() + " " + partition.partition();
    return new Problem(
        kind,
        List.of("partition " + name, "topic " + topic.name()),
        Problem.SINCE_SEEN,
        "Partition " + name + " " + text,
        cause,
        List.of(
            new Evidence("replicas", numbers(partition.replicas())),
            new Evidence("in sync", numbers(partition.inSyncReplicas())),
            new Evidence("leader", partition.leader().map(NodeId::toString).orElse("none"))),
        todo,
        NODES,
        List.of(Resource.topic(topic.name().value())));
  }

  /** {@code node 2}, or {@code nodes 2, 3}. */
  static String nodes(Collection<NodeId> nodes) {
    return (nodes.size() == 1 ? "node " : "nodes ") + numbers(nodes);
  }

  private static String numbers(Collection<NodeId> nodes) {
    return nodes.isEmpty()
        ? "none"
        : nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
  }
}
