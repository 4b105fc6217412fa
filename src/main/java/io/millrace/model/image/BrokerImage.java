package io.millrace.model.image;

import io.millrace.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A registered broker in the metadata image.
 *
 * @param directoryId identifies the data directory, so that a wiped disk is recognised as another
 *     member; empty for registrations from before directories had ids
 * @param incarnation the broker epoch of Kafka: grows with each registration, so that messages for
 *     an earlier one are recognised
 * @param fenced whether the broker is fenced: it can neither lead nor be in sync
 * @param draining whether the broker is being drained: its replicas move to other brokers, and it
 *     gets no new ones
 * @param rack the broker's location, for the placement of replicas; Kafka's {@code broker.rack}
 * @param endpoints at most one for each listener
 * @param supportedVersion the highest metadata version that the broker can read
 * @param life the process that registered
 */
public record BrokerImage(
    NodeId id,
    String directoryId,
    long incarnation,
    boolean fenced,
    boolean draining,
    Optional<String> rack,
    List<BrokerEndpoint> endpoints,
    int supportedVersion,
    ProcessIncarnation life) {
  public BrokerImage {
    endpoints = List.copyOf(endpoints);
  }

  /** Whether the broker can lead, be in sync and get new replicas. */
  public boolean isUsable() {
    return !fenced && !draining;
  }

  /** Whether the broker has ever registered, and does not only have a node id. */
  public boolean hasRegistered() {
    return !endpoints.isEmpty() || !fenced;
  }

  /** Whether the broker has registered and is not being drained, although it may be away. */
  public boolean isStaying() {
    return hasRegistered() && !draining;
  }

  public Optional<BrokerEndpoint> endpoint(BrokerListener listener) {
    return endpoints.stream().filter(endpoint -> endpoint.listener() == listener).findFirst();
  }

  /**
   * The address for the Kafka clients of another broker's listener: that with the same name. A
   * listener without a name matches the first one, so that clients keep working while the nodes get
   * names in turn.
   *
   * @param isFirst whether it is the other broker's first listener
   */
  public Optional<BrokerEndpoint> kafkaEndpoint(String name, boolean isFirst) {
    return endpoints.stream()
        .filter(at -> at.listener() == BrokerListener.KAFKA)
        .filter(at -> at.name().isEmpty() ? isFirst : (name.isEmpty() || name.equals(at.name())))
        .findFirst();
  }

  /** The same registration with these states. */
  public BrokerImage marked(boolean nowFenced, boolean nowDraining) {
    return new BrokerImage(
        id,
        directoryId,
        incarnation,
        nowFenced,
        nowDraining,
        rack,
        endpoints,
        supportedVersion,
        life);
  }

  /** The same registration with these endpoints. */
  public BrokerImage at(List<BrokerEndpoint> next) {
    return new BrokerImage(
        id, directoryId, incarnation, fenced, draining, rack, next, supportedVersion, life);
  }
}
