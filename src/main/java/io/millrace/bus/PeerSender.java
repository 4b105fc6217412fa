package io.millrace.bus;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.OutboundMessage;
import io.millrace.model.ReplyRoute;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageProducer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
  private final PeerLinks links;
  private final Peers peers;
  private final Map<Lane, Admission> lanes;
  private final MessageProducer<Object> producer;
  private final BusMeters meters;
  private final PeerOutage outage;
  private final ReplyMemory replyMemory;
  private final Optional<ReplyRoute> toReplica;

  PeerSender(String key, String address, PeerLinks links, MessageProducer<Object> producer) {
    this.key = key;
    this.links = links;
    this.peers = links.peers();
    this.lanes = links.inFlight(key);
    this.producer = producer;
    this.meters = links.meters();
    this.outage = links.outage(key);
    this.replyMemory = links.replyMemory();
    this.toReplica = ReplyRoute.of(address).filter(route -> route.leader().isPresent());
  }

  @Override
  public boolean send(M message, Lost whenLost) {
    long sizeBytes = ENVELOPE_BYTES + message.sizeBytes();
    if (!peers.hasRoute(key)) {
      meters.onNoRoute();
      return false;
    }
    Admission inFlight = tryTake(message, sizeBytes);
    if (inFlight == null) {
      meters.onNoRoom();
      return false;
    }
    OutboundMessage outboundMessage = new OutboundMessage(message);
    Future<Void> written = write(outboundMessage);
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
          } else if (!links.isDead(key)) {
            outage.onWritten();
          }
        });
    return true;
  }

  private Future<Void> write(OutboundMessage outbound) {
    Relay relay = links.relay();
    return relay != null && toReplica.isEmpty() && Lane.of(outbound.message()) == Lane.RECORDS
        ? relay.write(key, producer, outbound)
        : producer.write(outbound);
  }

  @Override
  public boolean mayHaveLost(long sentNanos) {
    Relay relay = links.relay();
    return relay != null && relay.mayHaveLost(key, sentNanos);
  }

  private @Nullable Admission tryTake(M message, long sizeBytes) {
    if (toReplica.isPresent()) {
      return replyMemory.tryTake(toReplica.get(), sizeBytes, lanes);
    }
    Admission lane = Objects.requireNonNull(lanes.get(Lane.of(message)));
    return lane.tryTake(sizeBytes) ? lane : null;
  }

  private void lost(OutboundMessage outboundMessage, Lost whenLost) {
    meters.onLost();
    if (!outboundMessage.isOpened()) {
      outboundMessage.message().discard();
    }
    whenLost.lost(outboundMessage.mayHaveLeft());
  }
}
