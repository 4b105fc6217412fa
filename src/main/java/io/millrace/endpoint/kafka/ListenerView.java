package io.millrace.endpoint.kafka;

import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import java.util.Optional;

/**
 * The choice of another broker's address for the clients of one listener: that of the listener with
 * the same name. A listener without a name matches the first one of other brokers, so that clients
 * keep working while the nodes get {@code listeners} in turn.
 *
 * @param name empty if this node has no {@code listeners}
 * @param isFirst whether it is this node's first listener
 */
public record ListenerView(String name, boolean isFirst) {
  /** The broker's address; empty if it lacks the listener. */
  Optional<BrokerEndpoint> of(BrokerImage broker) {
    return broker.endpoints().stream()
        .filter(at -> at.listener() == BrokerListener.KAFKA)
        .filter(at -> at.name().isEmpty() ? isFirst : (name.isEmpty() || name.equals(at.name())))
        .findFirst();
  }
}
