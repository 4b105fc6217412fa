package io.millrace.cluster;

import io.millrace.model.TimeSource;
import io.millrace.model.control.NodeIdentity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the seeds until it is clear whether this node founds a cluster or joins one, and logs what
 * it is waiting for.
 *
 * <p>Threading: the starting thread.
 */
public final class ClusterJoiner {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);
  private static final long TELL_EVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final ClusterNode node;
  private final Founding founding;
  private final Function<String, Optional<NodeIdentity>> identify;
  private final Pause pause;

  /** Waits a little before the next round. */
  @FunctionalInterface
  public interface Pause {
    void take() throws Exception;
  }

  /**
   * @param identify asks the node of this key who it is, and waits for the answer; empty if there
   *     is none in time
   * @param pause up to half a second
   */
  public ClusterJoiner(
      ClusterNode node,
      Founding founding,
      Function<String, Optional<NodeIdentity>> identify,
      Pause pause) {
    this.node = node;
    this.founding = founding;
    this.identify = identify;
    this.pause = pause;
  }

  /**
   * Asks until the decision is Found, Join or Resume, and returns it.
   *
   * @param rejoins whether the node must not found a cluster
   * @throws io.millrace.model.StreamException CLUSTER_ID_MISMATCH if this node must not start
   */
  public JoinDecision decide(boolean rejoins) throws Exception {
    long beganNanos = TimeSource.SYSTEM.monotonicNanos();
    long toldNanos = beganNanos - TELL_EVERY_NANOS;
    while (true) {
      Map<HostPort, NodeIdentity> answers = answers();
      ClusterConfig config = node.config();
      Map<HostPort, NodeIdentity> bySeed = new HashMap<>();
      answers.forEach((address, answer) -> bySeed.put(config.asConfigured(address), answer));
      JoinDecision decision =
          JoinDecision.decide(
              node.self().clusterId(),
              founding.bootstrap(),
              config.asConfigured(config.discovery()),
              config.seeds().stream().map(config::asConfigured).toList(),
              bySeed);
      if (rejoins) {
        decision = decision.toRejoin();
      } else if (decision instanceof JoinDecision.Found) {
        long listenedMs =
            TimeUnit.NANOSECONDS.toMillis(TimeSource.SYSTEM.monotonicNanos() - beganNanos);
        decision = founding.decide(listenedMs, node.clusters().isAddressed(), mute(answers));
      }
      if (!(decision instanceof JoinDecision.Wait wait)) {
        return decision;
      }
      if (TimeSource.SYSTEM.monotonicNanos() - toldNanos >= TELL_EVERY_NANOS) {
        toldNanos = TimeSource.SYSTEM.monotonicNanos();
        LOG.info("waiting to join: {}", node.twinAdvice().orElse(wait.reason()));
      }
      pause.take();
    }
  }

  /**
   * The answers of the seeds, and if they know no cluster, of members that have found this node.
   */
  private Map<HostPort, NodeIdentity> answers() {
    Map<HostPort, NodeIdentity> answers = new HashMap<>();
    ask(node.config().seeds(), answers);
    if (node.self().clusterId().isEmpty()
        && answers.values().stream().allMatch(answer -> answer.clusterId().isEmpty())) {
      ask(node.members(), answers);
    }
    return answers;
  }

  private void ask(List<HostPort> addresses, Map<HostPort, NodeIdentity> answers) {
    for (HostPort address : unanswered(addresses, answers)) {
      node.keyOfMember(address).flatMap(identify).ifPresent(answer -> answers.put(address, answer));
    }
  }

  private List<HostPort> mute(Map<HostPort, NodeIdentity> answers) {
    return unanswered(node.config().seeds(), answers).stream()
        .filter(HostPort::isListening)
        .toList();
  }

  private List<HostPort> unanswered(List<HostPort> addresses, Map<HostPort, NodeIdentity> answers) {
    return addresses.stream()
        .filter(
            address -> !address.equals(node.config().discovery()) && !answers.containsKey(address))
        .toList();
  }
}
