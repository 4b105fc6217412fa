package io.millrace.endpoint.kafka;

import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import java.util.Optional;

/**
 * The choice of another broker's address for the clients of one listener.
 *
 * @param name empty if this node has no {@code listeners}
 * @param isFirst whether it is this node's first listener
 */
public record ListenerView(String name, boolean isFirst) {
  /** The broker's address; empty if it lacks the listener. */
  Optional<BrokerEndpoint> of(BrokerImage broker) {
    return broker.kafkaEndpoint(name, isFirst);
  }
}
