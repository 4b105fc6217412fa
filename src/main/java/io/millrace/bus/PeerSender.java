package io.millrace.bus;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.OutboundMessage;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageProducer;
import java.util.Map;
import java.util.Objects;

/**
 * A sender to one address of another node. It limits the bytes that are not written to the
 * connection yet, since Vert.x queues messages for a new connection or a slow node without limit.
 *
 * @param <M> the type of the messages
 */
final class PeerSender<M extends BusMessage> implements Sender<M> {
  /** The assumed size of a message without its records. */
  private static final int ENVELOPE_BYTES = 512;

  private final String key;
  private final Peers peers;
  private final Map<Lane, Admission> lanes;
  private final MessageProducer<Object> producer;
  private final BusMeters meters;
  private final PeerOutage outage;

  PeerSender(String key, PeerLinks links, MessageProducer<Object> producer) {
    this.key = key;
    this.peers = links.peers();
    this.lanes = links.inFlight(key);
    this.producer = producer;
    this.meters = links.meters();
    this.outage = links.outage(key);
  }

  @Override
  public boolean send(M message, Lost whenLost) {
    long sizeBytes = ENVELOPE_BYTES + message.sizeBytes();
    if (!peers.hasRoute(key)) {
      meters.onNoRoute();
      return false;
    }
    Admission inFlight = Objects.requireNonNull(lanes.get(Lane.of(message)));
    if (!inFlight.tryTake(sizeBytes)) {
      meters.onNoRoom();
      return false;
    }
    OutboundMessage outboundMessage = new OutboundMessage(message);
    Future<Void> written = producer.write(outboundMessage);
    if (written.failed() && !outboundMessage.isOpened()) {
      inFlight.release(sizeBytes);
      outage.onFailed(written.cause());
      return false;
    }
    written.onComplete(
        done -> {
          inFlight.release(sizeBytes);
          if (outboundMessage.hasFailed()) {
            lost(outboundMessage, whenLost); // Not a failure of the other node.
          } else if (done.failed()) {
            outage.onFailed(done.cause());
            lost(outboundMessage, whenLost);
          } else {
            outage.onWritten();
          }
        });
    return true;
  }

  private void lost(OutboundMessage outboundMessage, Lost whenLost) {
    meters.onLost();
    if (!outboundMessage.isOpened()) {
      outboundMessage.message().discard();
    }
    whenLost.lost(outboundMessage.mayHaveLeft());
  }
}
