package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ReplicationSummary;
import io.millrace.model.status.DiskHang;
import io.millrace.model.status.DiskLatency;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules that find disks that hang, and whether this node's disk is slow.
 *
 * @param latency of this node's disk
 * @param passesProbes whether this disk is known to respond, although a call may be running long
 * @param notices the hangs that nodes have just told of
 */
public record DiskLatencyProblems(
    NodeId self, DiskLatency latency, boolean passesProbes, List<DiskHang> notices) {
  private static final long HUNG_MS = 3_000;

  /** Above the fsync of a spinning disk, and of any cloud volume in order. */
  private static final long SLOW_MS = 40;

  private static final String NODES = "millrace cluster nodes";

  /** The problems that there are now. */
  public List<Problem> problems(ClusterImage image, long nowMs) {
    Map<NodeId, DiskHang> hangs = new LinkedHashMap<>();
    if (latency.runningMs() >= HUNG_MS && !passesProbes) {
      hangs.put(self, new DiskHang(self, latency.runningMs(), false));
    }
    for (DiskHang hang : notices) {
      if (image.isFenced(hang.node()) || (!hang.isOver() && hang.ageMs() >= HUNG_MS)) {
        hangs.put(hang.node(), hang);
      }
    }
    List<Problem> problems = new ArrayList<>();
    hangs.values().forEach(hang -> problems.add(hung(hang, image, nowMs)));
    if (latency.quickestSyncMs() >= SLOW_MS && !hangs.containsKey(self)) {
      problems.add(slow());
    }
    return problems;
  }

  private static Problem hung(DiskHang hang, ClusterImage image, long nowMs) {
    return new Problem(
        Kind.DISK_HUNG,
        List.of("node " + hang.node()),
        nowMs - hang.ageMs(),
        (hang.isOver()
                    ? "The disk of node %s has hung, and responds again. "
                    : "The disk of node %s hangs. ")
                .formatted(hang.node())
            + consequence(hang.node(), image),
        "An fsync or a write stopped responding %s ago.".formatted(duration(hang.ageMs())),
        List.of(new Evidence("fenced", image.isFenced(hang.node()) ? "yes" : "no")),
        hang.isOver()
            ? "No action is needed. The node returns once its fsyncs have stayed quick."
            : "Check its volume and its kernel log. The node continues automatically when the disk"
                + " responds. Otherwise replace the disk.",
        NODES,
        List.of(Resource.CLUSTER));
  }

  private static String consequence(NodeId node, ClusterImage image) {
    if (!image.isFenced(node)) {
      return "Writes that need this disk wait.";
    }
    int replicas = ReplicationSummary.of(image, Set.of()).of(node).replicas();
    return "The node is fenced, so %s %s unavailable."
        .formatted("its " + count(replicas, "replica"), replicas == 1 ? "is" : "are");
  }

  private Problem slow() {
    return new Problem(
        Kind.DISK_SLOW,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        "The disk of node %s is slow: an fsync takes at least %s ms."
            .formatted(self, latency.quickestSyncMs()),
        "With flush.mode=ack, a write waits for the fsync of its leader, and with acks=all for that"
            + " of every in-sync replica.",
        List.of(new Evidence("quickest recent fsyncs", latency.quickestSyncMs() + " ms")),
        "Check whether the volume has reached its limit of IOPS or throughput, or is shared with"
            + " other programs. Otherwise use a faster disk.",
        NODES,
        List.of(Resource.CLUSTER));
  }
}
