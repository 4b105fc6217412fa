package io.millrace.endpoint.kafka;

import io.millrace.diagnosis.UnusedAddresses;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;

/**
 * One connection's reports to {@link UnusedAddresses}. They end with its first real request.
 *
 * <p>Threading: the connection's event loop.
 */
public final class AddressUse {
  /** The requests that clients also send to a bootstrap address. */
  private static final Set<ApiMessageType> OF_BOOTSTRAP =
      Set.of(
          ApiMessageType.API_VERSIONS,
          ApiMessageType.SASL_HANDSHAKE,
          ApiMessageType.SASL_AUTHENTICATE,
          ApiMessageType.METADATA,
          ApiMessageType.FIND_COORDINATOR,
          ApiMessageType.INIT_PRODUCER_ID);

  private final UnusedAddresses record;
  private final String listener;
  private final String peer;
  private final ClientAddress told;
  private boolean isReachable;

  AddressUse(KafkaLoop loop, String peer, ClientAddress told) {
    this.record = loop.logins().journal().refusals().addresses();
    this.listener = loop.listener().name();
    this.peer = peer;
    this.told = told;
    // A client on this machine can reach the address at which it has arrived.
    this.isReachable =
        loop.listener().advertised().isEmpty() && ClientLogins.isConfidential(false, peer);
  }

  void onRequest(ApiMessageType api) {
    if (!isReachable && !OF_BOOTSTRAP.contains(api)) {
      isReachable = true;
      record.onUsed(listener, peer);
    }
  }

  /** An answer sends the client to this node. */
  public void onTold() {
    if (!isReachable) {
      record.onTold(
          listener,
          peer,
          new BrokerEndpoint(BrokerListener.KAFKA, told.host(), told.port()).address());
    }
  }

  /** An answer lists all topics. */
  public void onListed() {
    if (!isReachable) {
      record.onListed(listener, peer);
    }
  }
}
