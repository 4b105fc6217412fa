package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;
import static io.millrace.diagnosis.Quantities.count;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.PeerTraffic;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The rule by which a follower names the network as the cause of its lagging replicas. It applies
 * when fetches spend most of their time on the network, and not at a disk or the throttle.
 *
 * @param loads the recent replication from each other node
 */
public record SlowNetwork(NodeId self, Function<NodeId, Optional<PeerTraffic.Load>> loads)
    implements ProblemSource {
  private static final double BUSY_SHARE = 0.7;

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<NodeId> leaders = new ArrayList<>();
    List<Evidence> evidence = new ArrayList<>();
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + self));
    long bytesPerSecond = 0;
    int replicas = 0;
    for (BrokerImage broker : image.brokers()) {
      PeerTraffic.Load load = loads.apply(broker.id()).orElse(null);
      if (load == null || load.busyShare() < BUSY_SHARE) {
        continue;
      }
      int lagging = addLagging(image, broker.id(), subjects);
      if (lagging > 0) {
        replicas += lagging;
        bytesPerSecond += load.bytesPerSecond();
        leaders.add(broker.id());
        evidence.add(new Evidence("from node " + broker.id(), describe(load)));
      }
    }
    if (leaders.isEmpty()) {
      return List.of();
    }
    return List.of(
        new Problem(
            Kind.SLOW_NETWORK,
            List.copyOf(subjects),
            Problem.SINCE_SEEN,
            "Node %s has %s, and its network link from %s carries only %s/s."
                .formatted(
                    self,
                    count(replicas, "lagging replica"),
                    ReplicationRules.nodes(leaders),
                    bytes(bytesPerSecond)),
            "The link is saturated or has high latency: fetches spend most of their time on the"
                + " network.",
            evidence,
            "No action is needed if producer throughput is lower than that: the replicas catch"
                + " up. Otherwise add bandwidth, or enable compression in the producers. If the"
                + " link is faster than shown, check the CPU load of both nodes, and raise"
                + " replica.fetch.response.max.bytes and replica.fetch.memory.bytes.",
            "millrace cluster nodes",
            List.of(Resource.CLUSTER)));
  }

  /** Adds the subjects of this node's lagging replicas of one leader, and returns their number. */
  private int addLagging(ClusterImage image, NodeId leader, Set<String> subjects) {
    int lagging = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isLedBy(leader)
            && ReplicationSummary.lagging(topic, partition).contains(self)) {
          subjects.add("topic " + topic.name());
          subjects.add("partition " + topic.name() + " " + partition.partition());
          lagging++;
        }
      }
    }
    return lagging;
  }

  private static String describe(PeerTraffic.Load load) {
    return String.format(
        Locale.ROOT,
        "%s/s, round trip %.1f ms, busy %.0f %% of the time",
        bytes(load.bytesPerSecond()),
        load.roundTripNanos() / 1e6,
        100 * load.busyShare());
  }
}
