package io.millrace.model.image;

import io.millrace.model.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The quorum of the metadata log: controller, voters and learners.
 *
 * @param controller the current controller, empty before the first election
 * @param voters nodes whose majority commits, as the log has committed; empty on a single node
 * @param learners nodes that replicate the log, or are about to, to become voters; disjoint from
 *     the voters
 */
public record QuorumImage(Optional<NodeId> controller, Set<NodeId> voters, Set<NodeId> learners) {
  public static final QuorumImage EMPTY = new QuorumImage(Optional.empty(), Set.of(), Set.of());

  public QuorumImage {
    voters = ordered(voters);
    learners = ordered(learners);
  }

  /**
   * The number of voters that a cluster is to have: 1, 3 or 5. Nodes that are away add none, but
   * keep the present number.
   *
   * @param candidates the nodes that stay, and run or vote
   * @param staying all nodes that stay
   */
  public static int votersFor(int candidates, int presentVoters, int staying) {
    int nodes = Math.max(candidates, Math.min(presentVoters, staying));
    return nodes < 3 ? 1 : nodes < 5 ? 3 : 5;
  }

  public QuorumImage withController(NodeId node) {
    return new QuorumImage(Optional.of(node), voters, learners);
  }

  private static Set<NodeId> ordered(Set<NodeId> nodes) {
    SortedSet<NodeId> sorted = new TreeSet<>(Comparator.comparingInt(NodeId::value));
    sorted.addAll(nodes);
    return Collections.unmodifiableSortedSet(sorted);
  }
}
