package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The warning that the cluster's state has nearly used up {@code state.memory.bytes}, from the
 * nodes that have the least.
 */
public final class StateNearBudget implements ProblemSource {
  private final StateMemory memory;
  private final Supplier<NodeId> self;

  public StateNearBudget(StateMemory memory, Supplier<NodeId> self) {
    this.self = self;
    this.memory = memory;
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    // The cluster's limit follows this node's a heartbeat later.
    long slackBytes = memory.ownLimitBytes() < memory.ceilingBytes() ? memory.limitBytes() / 20 : 0;
    if (!memory.isNearLimit() || memory.ownLimitBytes() - slackBytes > memory.limitBytes()) {
      return List.of();
    }
    List<Evidence> evidence = new ArrayList<>();
    for (StateMemory.Kind kind : StateMemory.Kind.values()) {
      evidence.add(new Evidence(kind.toString(), bytes(memory.bytes(kind))));
    }
    if (image.brokers().size() > 1) {
      evidence.add(
          new Evidence("groups and transactions of other nodes", bytes(memory.otherBytes())));
    }
    return List.of(
        new Problem(
            Problem.Kind.STATE_NEAR_BUDGET,
            List.of("node " + self.get()),
            Problem.SINCE_SEEN,
            (memory.ownLimitBytes() < memory.ceilingBytes()
                    ? "The cluster's state takes %s of the %s that the other budgets of node %s leave."
                    : "The cluster's state takes %s of the %s that state.memory.bytes of node %s allows.")
                .formatted(bytes(memory.usedBytes()), bytes(memory.limitBytes()), self.get()),
            "Topics, groups, offsets, transactional ids and schemas stay in memory, and must fit on"
                + " the smallest node. At the limit, new ones are refused with POLICY_VIOLATION.",
            evidence,
            (memory.bytes(StateMemory.Kind.TRANSACTIONS) > memory.limitBytes() / 10
                    ? "Let producers use their transactional ids again, or lower transactional.id.expiration.ms. "
                    : "")
                + "Delete topics, groups and schemas that are not needed, or raise state.memory.bytes, which is half of the heap by default.",
            "millrace group list",
            List.of()));
  }
}
