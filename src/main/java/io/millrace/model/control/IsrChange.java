package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.List;

/**
 * A change of a partition's in-sync replicas that its leader requests from the controller.
 *
 * @param leaderEpoch the epoch in which the sender leads
 * @param partitionEpoch the partition epoch that the change is based on
 * @param members the requested in-sync replicas; the leader is among them unless it resigns or
 *     hands over
 * @param lacking damaged replicas that lack committed records; the controller removes them from the
 *     in-sync and eligible leader replicas
 */
public record IsrChange(
    PartitionId partition,
    int leaderEpoch,
    int partitionEpoch,
    List<Member> members,
    List<NodeId> lacking) {
  /** The incarnation of a member that was in sync before, if the leader does not know it. */
  public static final long ANY_INCARNATION = -1;

  public IsrChange {
    members = List.copyOf(members);
    lacking = List.copyOf(lacking);
  }

  /**
   * A requested in-sync replica.
   *
   * @param incarnation the broker epoch under which the replica caught up
   */
  public record Member(NodeId node, long incarnation) {}

  /**
   * Whether the partition's leader asks for one of the members as its successor, and stays in sync.
   * One that resigns lists itself as lacking records.
   */
  public boolean isHandoverBy(NodeId leader) {
    return !members.isEmpty() && !nodes().contains(leader) && !lacking.contains(leader);
  }

  /** The members' node ids. */
  public List<NodeId> nodes() {
    return members.stream().map(Member::node).toList();
  }
}
