package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The finder of this node's advertised Kafka addresses that do not fit those of the others. */
public final class ListenerProblems implements ProblemSource {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.[0-9]+){3}|[0:]+:1");

  private final NodeId self;

  public ListenerProblems(NodeId self) {
    this.self = self;
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    BrokerImage own = image.broker(self).orElse(null);
    if (own == null || kafka(own).isEmpty()) {
      return List.of();
    }
    return image.brokers().stream()
        .filter(other -> !other.id().equals(self) && !other.fenced())
        .flatMap(
            other ->
                shared(own, other)
                    .or(() -> local(own, other))
                    .or(() -> lacking(own, other))
                    .stream())
        .limit(1)
        .toList();
  }

  private Optional<Problem> shared(BrokerImage own, BrokerImage other) {
    return kafka(own).stream()
        .map(BrokerEndpoint::address)
        .filter(at -> kafka(other).stream().anyMatch(its -> its.address().equalsIgnoreCase(at)))
        .findFirst()
        .map(
            at ->
                problem(
                    "Nodes %s and %s both advertise %s to Kafka clients."
                        .formatted(self, other.id(), at),
                    "Give each node its own address in advertised.listeners."));
  }

  /** Loopback beside another listener is usual, for the published ports of containers. */
  private Optional<Problem> local(BrokerImage own, BrokerImage other) {
    boolean isElsewhere = !busHost(own).equals(busHost(other)) && !isLoopback(busHost(other));
    return isElsewhere && kafka(own).stream().allMatch(at -> isLoopback(at.host()))
        ? Optional.of(
            problem(
                "Node %s advertises %s to Kafka clients, while node %s is on another host."
                    .formatted(self, kafka(own).get(0).address(), other.id()),
                "Unless the ports of all nodes are forwarded to the clients' machine, name this host"
                    + " in kafka.host or listeners, and in advertised.listeners if that is set."))
        : Optional.empty();
  }

  private Optional<Problem> lacking(BrokerImage own, BrokerImage other) {
    List<BrokerEndpoint> listeners = kafka(own);
    return listeners.stream()
        .filter(at -> !at.name().isEmpty())
        .filter(at -> other.kafkaEndpoint(at.name(), at.equals(listeners.get(0))).isEmpty())
        .findFirst()
        .map(
            at ->
                problem(
                    "Node %s is missing the listener %s of node %s."
                        .formatted(other.id(), at.name(), self),
                    "Configure the same listener names on all nodes."));
  }

  private Problem problem(String text, String todo) {
    return new Problem(
        Problem.Kind.ADVERTISED_ADDRESS,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        text,
        "A Kafka client must reach the leader of each partition at that node's own address.",
        List.of(),
        todo,
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }

  private static List<BrokerEndpoint> kafka(BrokerImage broker) {
    return broker.endpoints().stream().filter(at -> at.listener() == BrokerListener.KAFKA).toList();
  }

  private static String busHost(BrokerImage broker) {
    return broker.endpoint(BrokerListener.BUS).map(BrokerEndpoint::host).orElse("");
  }

  private static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }
}
