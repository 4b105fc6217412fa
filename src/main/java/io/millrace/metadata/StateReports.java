package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.Map;

/**
 * The figures of {@code state.memory.bytes} that brokers have sent to this controller, from which
 * each of them learns those of the cluster. They are not in the log: the next heartbeats bring
 * them.
 */
final class StateReports {
  private final Map<NodeId, Report> byNode = new HashMap<>();

  private record Report(long coordinatedBytes, long limitBytes) {}

  /**
   * The cluster as one broker must count it.
   *
   * @param otherBytes the state of the coordinators of all other brokers
   * @param smallestLimitBytes 0 if the figures are not known
   */
  record Totals(long otherBytes, long smallestLimitBytes) {
    static final Totals UNKNOWN = new Totals(0, 0);
  }

  void clear() {
    byNode.clear();
  }

  /** Takes the figures of a heartbeat; those of earlier releases have none. */
  void add(NodeId node, long coordinatedBytes, long limitBytes) {
    if (limitBytes > 0) {
      byNode.put(node, new Report(coordinatedBytes, limitBytes));
    }
  }

  /**
   * The totals, once every broker that serves has reported. The state of a fenced broker has moved
   * to others, but its limit counts until it is drained, since it will get its share back.
   */
  Totals totalsFor(NodeId asker, ClusterImage image) {
    long otherBytes = 0;
    long smallestBytes = Long.MAX_VALUE;
    for (BrokerImage broker : image.brokers()) {
      Report report = byNode.get(broker.id());
      if (report == null && !broker.fenced()) {
        return Totals.UNKNOWN;
      } else if (report != null) {
        otherBytes += broker.fenced() || broker.id().equals(asker) ? 0 : report.coordinatedBytes();
        smallestBytes =
            broker.draining() ? smallestBytes : Math.min(smallestBytes, report.limitBytes());
      }
    }
    return byNode.containsKey(asker) ? new Totals(otherBytes, smallestBytes) : Totals.UNKNOWN;
  }
}
