package io.millrace.bus;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.OutboundMessage;
import io.millrace.bus.request.RelayEnvelope;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageProducer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The node's part in detours around dead links. It runs a {@link PeerPath} to each other node, and
 * passes on the envelopes between two others. Those take the direct link, so there is one hop at
 * most.
 *
 * <p>Threading: the context that opened it, except where noted.
 */
public final class Relay implements AutoCloseable {
  private final ContextInternal context;
  private final TypedBus bus;
  private final NodeId self;
  private final Supplier<ClusterImage> image;
  private final TimeSource time;
  private final long process = UUID.randomUUID().getLeastSignificantBits();
  private final Map<NodeId, PeerPath> paths = new HashMap<>();
  private final Map<String, PeerPath> byKey = new ConcurrentHashMap<>();
  private final Map<Address<RelayEnvelope>, Sender<RelayEnvelope>> senders = new HashMap<>();
  private final List<TypedBus.Registration> registrations = new ArrayList<>();
  private long timer;

  private Relay(
      Vertx vertx, TypedBus bus, NodeId self, Supplier<ClusterImage> image, TimeSource time) {
    this.context = (ContextInternal) vertx.getOrCreateContext();
    this.bus = bus;
    this.self = self;
    this.image = image;
    this.time = time;
  }

  /** Starts to watch the links to the brokers of the newest image, on the calling context. */
  public static Relay open(
      Vertx vertx, TypedBus bus, NodeId self, Supplier<ClusterImage> image, TimeSource time) {
    Relay relay = new Relay(vertx, bus, self, image, time);
    relay.registrations.add(bus.consume(Addresses.relay(self), relay::onEnvelope));
    relay.registrations.add(bus.consume(Addresses.probes(self), relay::onEnvelope));
    bus.use(relay);
    relay.onTick();
    return relay;
  }

  private void onTick() {
    timer = context.setTimer(PeerPath.TICK_MS, due -> onTick());
    List<NodeId> active = new ArrayList<>();
    for (BrokerImage broker : image.get().brokers()) {
      if (!broker.fenced()) {
        active.add(broker.id());
      }
      if (!broker.id().equals(self)) {
        PeerPath path =
            paths.computeIfAbsent(
                broker.id(),
                peer -> new PeerPath(self, peer, process, bus.traffic(peer), time, new BusHost()));
        byKey.put(Addresses.keyOf(broker.id()), path);
        // A node that started without an id gets its replies under this key.
        byKey.put(Addresses.keyOfDirectory(broker.directoryId()), path);
      }
    }
    paths.values().forEach(path -> path.onTick(active));
  }

  private void onEnvelope(RelayEnvelope envelope) {
    PeerPath path = paths.get(envelope.from());
    if (path != null && envelope.to().equals(self)) {
      path.onEnvelope(envelope);
    } else if (envelope.via().equals(Optional.of(self)) && paths.containsKey(envelope.to())) {
      sendTo(envelope.to(), envelope);
    }
  }

  /** The ends of the path notice a lost envelope by its missing answer. */
  private void sendTo(NodeId node, RelayEnvelope envelope) {
    boolean isMessage = envelope.kind() == RelayEnvelope.Kind.MESSAGE;
    senders
        .computeIfAbsent(isMessage ? Addresses.relay(node) : Addresses.probes(node), bus::sender)
        .send(envelope);
  }

  /** Whether the link to the node with this key is known to be dead; any thread. */
  boolean isDead(String key) {
    PeerPath path = byKey.get(key);
    return path != null && path.isDead();
  }

  /** See {@link Sender#mayHaveLost}; any thread. */
  boolean mayHaveLost(String key, long sentNanos) {
    PeerPath path = byKey.get(key);
    return path != null && path.mayHaveLost(sentNanos);
  }

  /**
   * Writes a message to the current path to a node; any thread. On a detour the future waits for
   * the receipt, so that the sender's limit also bounds what the third node holds.
   */
  Future<Void> write(String key, MessageProducer<Object> direct, OutboundMessage message) {
    PeerPath path = byKey.get(key);
    if (path == null || !path.divert()) {
      return direct.write(message);
    }
    Promise<Void> written = context.owner().promise();
    context.runOnContext(now -> path.send(new BusParcel(bus, direct, message, written)));
    return written.future();
  }

  @Override
  public void close() {
    context.owner().cancelTimer(timer);
    registrations.forEach(TypedBus.Registration::close);
    paths.values().forEach(PeerPath::close);
  }

  private record BusParcel(
      TypedBus bus, MessageProducer<Object> direct, OutboundMessage message, Promise<Void> written)
      implements PeerPath.Parcel {
    @Override
    public String address() {
      return direct.address();
    }

    @Override
    public void sendDirectly() {
      direct.write(message).onComplete(written);
    }

    @Override
    public ByteBuffer encode() {
      return ByteBuffer.wrap(bus.encode(message).getBytes());
    }

    @Override
    public void onEnd(boolean hasArrived) {
      if (hasArrived) {
        written.complete();
      } else {
        written.fail("a message through a third node got no receipt");
      }
    }
  }

  private final class BusHost implements PeerPath.Host {
    @Override
    public void send(RelayEnvelope envelope) {
      sendTo(envelope.via().orElse(envelope.to()), envelope);
    }

    @Override
    public void deliver(String address, ByteBuffer frame) {
      if (Addresses.nodeKey(address).isEmpty()) {
        bus.meters().onUnreadable(); // Other nodes must not reach local addresses.
      } else {
        bus.deliver(address, BufferInternal.buffer(Unpooled.copiedBuffer(frame)));
      }
    }

    @Override
    public void onLoss() {
      bus.announceLoss();
    }
  }
}
