package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.QuorumImage;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The choice of voters and learners of the metadata log: 1 voter on one node; 1 voter and a learner
 * on two, since two voters would stop if either failed; 3 voters on three or four nodes; 5 from
 * five nodes on. The number is always odd, because an even one tolerates no more failures than one
 * less. Offline nodes add no voters, but neither do they cause fewer: a voter that is being drained
 * stays until one of them can take its place. An available voter stays; an unavailable one is
 * replaced once another node is available, but never just removed, since it may return with entries
 * of the majority. The log promotes learners to voters only when they have caught up, and an
 * initial member of the log never becomes a learner again.
 */
final class VoterPlan {
  private VoterPlan() {}

  /**
   * The voters and learners to use; the present ones if nothing is to change.
   *
   * @param founders initial members of the log, which cannot be learners: of two nodes, such a one
   *     is the voter
   */
  static QuorumImage next(ClusterImage image, Set<MemberId> founders) {
    QuorumImage now = image.quorum();
    List<NodeId> healthy =
        image.brokers().stream()
            .filter(BrokerImage::isUsable)
            .filter(broker -> !broker.directoryId().isEmpty())
            .map(BrokerImage::id)
            .toList();
    if (healthy.isEmpty() || now.voters().isEmpty()) {
      return now;
    }
    Set<NodeId> candidates = new HashSet<>(now.voters());
    candidates.removeIf(node -> isDraining(image, node));
    candidates.addAll(healthy);
    int staying = (int) image.brokers().stream().filter(BrokerImage::isStaying).count();
    int wanted = QuorumImage.votersFor(candidates.size(), now.voters().size(), staying);
    Set<NodeId> voters = new LinkedHashSet<>();
    Set<NodeId> unableToLearn = nodesOf(image, founders);
    if (wanted == 1) {
      addFrom(voters, unableToLearn, healthy, wanted);
      // A controller is fenced while it starts, and the other node may be down without being so.
      addFrom(voters, now.controller().stream().toList(), candidates, wanted);
    }
    addFrom(voters, now.controller().stream().toList(), healthy, wanted);
    addFrom(voters, now.voters(), healthy, wanted);
    addFrom(voters, now.learners(), healthy, wanted);
    addFrom(voters, healthy, healthy, wanted);
    // Without an available replacement the offline voters stay.
    addFrom(voters, now.voters(), candidates, wanted);
    addFrom(voters, now.voters(), running(image), wanted);
    addFrom(voters, now.voters(), now.voters(), wanted);
    Set<NodeId> learners = wanted == 1 ? learners(now, healthy, voters, unableToLearn) : Set.of();
    return new QuorumImage(now.controller(), voters, learners);
  }

  /** One of the nodes that are not voters, preferably the present learner. */
  private static Set<NodeId> learners(
      QuorumImage now, List<NodeId> healthy, Set<NodeId> voters, Set<NodeId> unableToLearn) {
    Set<NodeId> others = new LinkedHashSet<>(healthy);
    others.removeAll(voters);
    others.removeAll(unableToLearn);
    Set<NodeId> learners = new LinkedHashSet<>();
    addFrom(learners, now.learners(), others, 1);
    addFrom(learners, others, others, 1);
    return learners;
  }

  /** The nodes that have these members, in the same directory. */
  static Set<NodeId> nodesOf(ClusterImage image, Set<MemberId> members) {
    Set<NodeId> nodes = new LinkedHashSet<>();
    for (MemberId member : members) {
      image
          .lastRegistration(member.nodeId())
          .filter(broker -> broker.directoryId().equals(member.directoryId()))
          .ifPresent(broker -> nodes.add(broker.id()));
    }
    return nodes;
  }

  private static boolean isDraining(ClusterImage image, NodeId node) {
    return image.broker(node).map(BrokerImage::draining).orElse(true);
  }

  /** The brokers that are not fenced. */
  private static List<NodeId> running(ClusterImage image) {
    return image.brokers().stream()
        .filter(broker -> !broker.fenced())
        .map(BrokerImage::id)
        .toList();
  }

  private static void addFrom(
      Set<NodeId> chosen, Collection<NodeId> some, Collection<NodeId> allowed, int most) {
    for (NodeId node : some) {
      if (chosen.size() < most && allowed.contains(node)) {
        chosen.add(node);
      }
    }
  }
}
