package io.millrace.server;

import io.millrace.diagnosis.Problem;
import io.millrace.endpoint.session.SimulatedWhy;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ReplicationSummary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The invariant ClaimsAreTrue: health and {@code why} say no more than is so. */
final class Claims {
  /** Longer than a pause, and than the controller takes to notice one. */
  private static final long NOTICED_MS = 8_000;

  private final OperatorWorld world;
  private final Map<PartitionId, Integer> epochs = new HashMap<>();

  /** The last time at which a partition was served or changed its leader. */
  private final Map<PartitionId, Long> lastSignMs = new HashMap<>();

  /** The processes that have not caught up yet, with the number of records before their start. */
  private final Map<NodeProcess, Integer> catchingUp = new LinkedHashMap<>();

  Claims(OperatorWorld world) {
    this.world = world;
  }

  void begin() {
    world.every(100, this::probeHealth);
    world.every(1_000, this::askWhy);
  }

  void onServed(PartitionId id) {
    lastSignMs.put(id, world.elapsedMs());
  }

  /** Whether nobody has served the partition in the last second. */
  boolean isUnserved(PartitionId id) {
    return world.elapsedMs() - lastSignMs.getOrDefault(id, 0L) > 1_000;
  }

  void onStart(NodeProcess process) {
    catchingUp.put(process, world.ledger().newest());
  }

  void probeHealth() {
    catchingUp.keySet().removeIf(process -> process.loop().hasEnded());
    for (OperatedNode node : world.nodes()) {
      NodeProcess process = node.serving().filter(catchingUp::containsKey).orElse(null);
      if (process != null
          && process.lease().isValid()
          && ReplicationSummary.isInSync(process.image(), node.id())) {
        requireCaughtUp(node, process.image(), catchingUp.remove(process));
      }
    }
  }

  private void requireCaughtUp(OperatedNode node, ClusterImage seen, int newestAtStart) {
    for (PartitionId id : world.partitions()) {
      PartitionImage partition = world.operator().partition(id);
      if (seen.partition(id).equals(Optional.of(partition))
          && partition.leader().filter(leader -> !leader.equals(node.id())).isPresent()
          && partition.replicas().contains(node.id())
          && !world.isMirror(id) // Its records are numbered before they arrive.
          && !partition.addingReplicas().contains(node.id())) {
        world.check(
            !world.ledger().lacksUpTo(node, id, newestAtStart),
            "ClaimsAreTrue: node %s says that it has caught up, and lacks records of %s",
            node.id(),
            world.describe(id));
      }
    }
  }

  private void askWhy() {
    List<PartitionId> unserved = new ArrayList<>();
    for (PartitionId id : world.partitions()) {
      int epoch = world.operator().partition(id).leaderEpoch();
      if (!Objects.equals(epochs.put(id, epoch), epoch)) {
        onServed(id);
      }
      if (world.elapsedMs() - lastSignMs.get(id) > NOTICED_MS) {
        unserved.add(id);
      }
    }
    OperatedNode asked = world.pick(world.nodes());
    if (!unserved.isEmpty() && claimsAllIsServed(asked)) {
      PartitionId id = unserved.get(0);
      long askedMs = world.elapsedMs();
      int epoch = epochs.get(id);
      // Shards report once a second, and the probes may not have seen yet that it is served.
      world.after(
          1_200,
          () -> {
            boolean isUnchanged =
                world.image().partition(id).filter(now -> now.leaderEpoch() == epoch).isPresent();
            world.check(
                !isUnchanged || lastSignMs.get(id) > askedMs || !claimsAllIsServed(asked),
                "ClaimsAreTrue: node %s says that every partition is served, despite %s",
                asked.id(),
                world.describe(id));
          });
    }
  }

  private boolean claimsAllIsServed(OperatedNode node) {
    return answers(node) && sentence(node).startsWith("Every partition is served");
  }

  private static boolean answers(OperatedNode node) {
    return node.serving().filter(process -> !process.loop().isPaused()).isPresent();
  }

  /** The first sentence of {@code why} on a running node. */
  private String sentence(OperatedNode asked) {
    Map<NodeId, List<Problem>> found = new HashMap<>();
    for (OperatedNode node : world.nodes()) {
      if (answers(node) && world.areLinked(asked, node)) {
        found.put(node.id(), node.serving().orElseThrow().problems());
      }
    }
    NodeProcess process = asked.serving().orElseThrow();
    return SimulatedWhy.sentence(process.image(), process.lease(), found);
  }
}
