package io.millrace.endpoint.kafka;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The brokers as a Kafka client sees them. The client gets the address that it connected to for
 * this broker, and the registered addresses of the same listener for the others.
 */
public final class Brokers {
  private final ClusterImage image;
  private final int self;
  private final ClientAddress connectedTo;
  private final ListenerView view;

  Brokers(ClusterImage image, int self, ClientAddress connectedTo, ListenerView view) {
    this.view = view;
    this.image = image;
    this.self = self;
    this.connectedTo = connectedTo;
  }

  public static Brokers of(KafkaCall call) {
    KafkaLoop loop = call.connection().loop();
    return new Brokers(loop.image(), loop.nodeId(), call.connection().address(), loop.view());
  }

  /** The node ids as Kafka's messages represent them. */
  public static List<Integer> numbers(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  /**
   * A broker.
   *
   * @param rack null if it has none
   */
  public record Broker(
      int id,
      ClientAddress address,
      @org.jspecify.annotations.Nullable String rack,
      boolean fenced) {}

  /**
   * The brokers that clients can reach; with {@code fenced} also those that the controller has
   * fenced.
   */
  public List<Broker> all(boolean fenced) {
    List<Broker> all = new ArrayList<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.id().value() == self || fenced || !broker.fenced()) {
        broker(broker).ifPresent(all::add);
      }
    }
    if (all.stream().noneMatch(broker -> broker.id() == self)) {
      all.add(new Broker(self, connectedTo, null, false));
    }
    return all;
  }

  private Optional<Broker> broker(BrokerImage broker) {
    return address(broker.id())
        .map(
            address ->
                new Broker(
                    broker.id().value(), address, broker.rack().orElse(null), broker.fenced()));
  }

  /** The address of a broker; empty if it lacks the client's listener. */
  public Optional<ClientAddress> address(NodeId node) {
    if (node.value() == self) {
      return Optional.of(connectedTo);
    }
    return image.broker(node).flatMap(view::of).map(Brokers::address);
  }

  private static ClientAddress address(BrokerEndpoint endpoint) {
    return new ClientAddress(endpoint.host(), endpoint.port());
  }

  /**
   * The broker to which a client sends requests for the controller. Any broker forwards them, so
   * this is the controller if the client can reach it, otherwise this broker.
   */
  public int controller() {
    return image
        .controller()
        .filter(node -> address(node).isPresent())
        .map(NodeId::value)
        .orElse(self);
  }

  /**
   * The leader of a partition.
   *
   * @param broker as in the metadata, since Kafka's clients take one with another rack for another
   *     broker; empty if it has no listener for them
   */
  public record Leader(int id, int epoch, Optional<Broker> broker) {}

  /** The leader of a partition in the newest image, if that is another broker. */
  public Optional<Leader> ledElsewhere(PartitionId partition) {
    PartitionImage known = image.partition(partition).orElse(null);
    if (known == null) {
      return Optional.empty();
    }
    return known
        .leader()
        .filter(node -> node.value() != self)
        .map(
            node ->
                new Leader(
                    node.value(), known.leaderEpoch(), image.broker(node).flatMap(this::broker)));
  }

  /** Whether a broker lacks the client's listener; false for -1, no broker. */
  public boolean lacksListener(int node) {
    return node >= 0 && address(new NodeId(node)).isEmpty();
  }

  /** The replicas on brokers that are not running, or lack the client's listener. */
  public List<Integer> offline(List<Integer> replicas) {
    return replicas.stream()
        .filter(node -> node != self)
        .filter(
            node ->
                image.broker(new NodeId(node)).map(BrokerImage::fenced).orElse(true)
                    || lacksListener(node))
        .toList();
  }
}
