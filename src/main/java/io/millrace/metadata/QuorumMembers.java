package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.QuorumImage;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The members of the metadata log, from which the controller decides which it should have, and what
 * the metadata says of them: a node is a voter there once the log has committed it. A node is
 * written down as a learner before it may become a member, since a member that the metadata does
 * not name takes itself for removed when its leader is gone.
 *
 * @param founders initial members, which the log does not accept as learners again
 * @param committed voters and learners; empty if the log has none, that of a standalone node
 * @param joining whoever a change under way makes a member
 */
record QuorumMembers(Set<MemberId> founders, LogMembers committed, Set<MemberId> joining) {
  static final QuorumMembers NONE =
      new QuorumMembers(Set.of(), new LogMembers(Set.of(), Set.of()), Set.of());

  QuorumMembers withFounders(Set<MemberId> newFounders) {
    return new QuorumMembers(Set.copyOf(newFounders), committed, joining);
  }

  QuorumMembers withCommitted(LogMembers newCommitted) {
    return new QuorumMembers(founders, newCommitted, joining);
  }

  QuorumMembers withJoining(Set<MemberId> newJoining) {
    return new QuorumMembers(founders, committed, Set.copyOf(newJoining));
  }

  boolean isEmpty() {
    return committed.voters().isEmpty();
  }

  /** The voters and learners that the log should have. */
  QuorumImage wanted(ClusterImage image) {
    QuorumImage now = image.quorum();
    if (isEmpty()) {
      return now.voters().isEmpty()
          ? new QuorumImage(
              now.controller(), Set.copyOf(now.controller().stream().toList()), Set.of())
          : VoterPlan.next(image, founders);
    }
    Set<NodeId> voters =
        committed.voters().stream().map(MemberId::nodeId).collect(Collectors.toSet());
    if (image.brokers().stream().noneMatch(BrokerImage::isUsable)) {
      // The metadata's learners are no plan: they include voters that it has yet to name.
      Set<NodeId> learners = VoterPlan.nodesOf(image, committed.learners());
      learners.removeAll(voters); // A node with a new disk learns while its old one is a voter.
      return new QuorumImage(now.controller(), voters, learners);
    }
    return VoterPlan.next(
        image.withQuorum(new QuorumImage(now.controller(), voters, now.learners())), founders);
  }

  /**
   * What the metadata should say: the committed voters, and as learners all who may become some.
   */
  QuorumImage toRecord(ClusterImage image) {
    QuorumImage wanted = wanted(image);
    if (isEmpty()) {
      return wanted;
    }
    Set<NodeId> voters = VoterPlan.nodesOf(image, committed.voters());
    Set<NodeId> others = VoterPlan.nodesOf(image, joining);
    others.addAll(wanted.voters());
    others.addAll(wanted.learners());
    others.removeAll(voters);
    return new QuorumImage(wanted.controller(), voters, others);
  }
}
