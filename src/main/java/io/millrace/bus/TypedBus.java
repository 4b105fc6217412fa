package io.millrace.bus;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.bus.wire.BusCodec;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.memory.WorkMemory;
import io.millrace.model.status.PeerTraffic;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.MessageProducer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's event bus with typed addresses and a single codec. There is one per Vert.x instance.
 *
 * <p>Threading: any thread; a consumer is called on the context that registered it.
 */
public final class TypedBus {
  private static final Logger LOG = LoggerFactory.getLogger(TypedBus.class);

  private final Vertx vertx;
  private final BusCodec codec;
  private final @Nullable PeerLinks links;
  private final Map<String, Context> consumed = new ConcurrentHashMap<>();
  private final WorkMemory workMemory;
  private final Map<Address<ReplyBatch>, HeldReplies> loops = new ConcurrentHashMap<>();
  private final Set<Runnable> lossListeners = ConcurrentHashMap.newKeySet();
  private final AtomicInteger nextLoop = new AtomicInteger();

  /** Creates the bus of a single-node cluster. */
  public TypedBus(Vertx vertx) {
    this(vertx, null, WorkMemory.unlimited());
  }

  /**
   * Creates the bus of a node in a cluster; the Vert.x instance must be clustered.
   *
   * @param peerInFlightBytes the most bytes to one other node that are not written yet
   */
  public TypedBus(Vertx vertx, Peers peers, long peerInFlightBytes, Metrics metrics) {
    this(vertx, peers, peerInFlightBytes, peerInFlightBytes, WorkMemory.unlimited(), metrics);
  }

  /**
   * The same within a node's memory.
   *
   * @param replyBytes for the unwritten replies to all followers together
   */
  public TypedBus(
      Vertx vertx,
      Peers peers,
      long peerInFlightBytes,
      long replyBytes,
      WorkMemory workMemory,
      Metrics metrics) {
    this(
        vertx,
        new PeerLinks(
            peers, peerInFlightBytes, replyBytes, new BusMeters(metrics), TimeSource.SYSTEM),
        workMemory);
  }

  private TypedBus(Vertx vertx, @Nullable PeerLinks links, WorkMemory workMemory) {
    this.workMemory = workMemory;
    this.vertx = vertx;
    this.links = links;
    this.codec = new BusCodec(TimeSource.SYSTEM);
    vertx.eventBus().registerCodec(codec);
  }

  /** The pool in which records from other nodes count. */
  public WorkMemory workMemory() {
    return workMemory;
  }

  /** The metrics of the bus between nodes. */
  public BusMeters meters() {
    PeerLinks known = links;
    return known == null ? BusMeters.NONE : known.meters();
  }

  /** The measurements of the network to another node. */
  public PeerTraffic traffic(NodeId node) {
    return links == null ? new PeerTraffic() : links.peers().traffic(Addresses.keyOf(node));
  }

  /** Whether the direct link to a node is dead, while that node answers through a third. */
  public boolean isLinkDead(NodeId node) {
    return links != null && links.isDead(Addresses.keyOf(node));
  }

  void use(Relay relay) {
    if (links != null) {
      links.use(relay);
    }
  }

  /** Registers a listener for changes of {@link Sender#mayHaveLost}, called on any thread. */
  Registration onLoss(Runnable listener) {
    lossListeners.add(listener);
    return () -> lossListeners.remove(listener);
  }

  void announceLoss() {
    lossListeners.forEach(Runnable::run);
  }

  /** The frame of a message, as {@link #deliver} takes it. */
  Buffer encode(BusMessage message) {
    Buffer frame = Buffer.buffer();
    codec.encodeToWire(frame, message);
    return frame;
  }

  /** The memory that is free for replies to followers. */
  long freeReplyBytes() {
    return links == null ? Long.MAX_VALUE : links.replyMemory().freeBytes();
  }

  /** This node's key; empty in a single-node cluster. */
  public Optional<String> selfKey() {
    return Optional.ofNullable(links).map(known -> known.peers().selfKey());
  }

  /**
   * Registers the consumer of an address, which is called on the calling context.
   *
   * @throws IllegalStateException if the address already has a consumer
   */
  public <M extends BusMessage> Registration consume(Address<M> address, Consumer<M> consumer) {
    if (consumed.putIfAbsent(address.value(), vertx.getOrCreateContext()) != null) {
      throw new IllegalStateException("address " + address + " already has a consumer");
    }
    MessageConsumer<Object> registered;
    if (address.scope() == Scope.LOCAL) {
      registered = vertx.eventBus().localConsumer(address.value());
      registered.handler(message -> consumer.accept(address.messageType().cast(message.body())));
    } else {
      registered = vertx.eventBus().consumer(address.value());
      registered.handler(message -> fromPeer(address, message, consumer));
    }
    return () -> {
      registered.unregister();
      consumed.remove(address.value());
    };
  }

  /**
   * Passes a message of another node to the consumer. One that cannot be decoded is dropped, as
   * at-most-once delivery allows.
   */
  private <M extends BusMessage> void fromPeer(
      Address<M> address, Message<Object> message, Consumer<M> consumer) {
    M body;
    try {
      body = address.messageType().cast(message.body());
    } catch (StreamException | ClassCastException e) {
      onUnreadable(address.value(), e);
      return;
    }
    consumer.accept(body);
  }

  /** Passes an encoded message of another node to its consumer; the message keeps the buffer. */
  public void deliver(String address, Buffer encoded) {
    try {
      BusMessage message = codec.decodeFromWire(0, encoded);
      Consumer<BusMessage> send = passed -> vertx.eventBus().send(address, passed, options(true));
      Context consumer = consumed.get(address);
      if (consumer != null && message instanceof ReplyBatch mail) {
        ReadArrival.pass(
            workMemory, mail, send::accept, task -> consumer.runOnContext(now -> task.run()));
      } else {
        send.accept(message);
      }
    } catch (StreamException e) {
      onUnreadable(address, e);
    }
  }

  private void onUnreadable(String address, RuntimeException cause) {
    meters().onUnreadable();
    LOG.warn(
        "dropping an unreadable message from another node: address={} cause={}",
        address,
        cause.getMessage());
  }

  private DeliveryOptions options(boolean isLocal) {
    return new DeliveryOptions()
        .setCodecName(codec.name())
        .setLocalOnly(isLocal)
        .setTracingPolicy(TracingPolicy.IGNORE);
  }

  /** Creates a sender to this address, to be kept and reused. */
  public <M extends BusMessage> Sender<M> sender(Address<M> address) {
    DeliveryOptions options = options(address.scope() == Scope.LOCAL);
    MessageProducer<Object> producer = vertx.eventBus().sender(address.value(), options);
    if (address.scope() == Scope.LOCAL) {
      return new LocalSender<>(producer, loops.get(address));
    }
    String key = Addresses.nodeKey(address.value());
    PeerLinks known = links;
    if (known == null || key.isEmpty()) {
      return (message, whenLost) -> false; // A single-node bus, or an address without a node.
    }
    return new PeerSender<>(key, address.value(), known, producer);
  }

  /** The addresses that have a consumer now. */
  public Set<String> consumedAddresses() {
    return Set.copyOf(consumed.keySet());
  }

  /** The addresses of all open loops, which receive every new image. */
  public Set<Address<ReplyBatch>> loops() {
    return Set.copyOf(loops.keySet());
  }

  /** A unique number for a new loop of this node. */
  int nextLoop() {
    return nextLoop.getAndIncrement();
  }

  void openLoop(Address<ReplyBatch> address, HeldReplies held) {
    loops.put(address, held);
  }

  void closeLoop(Address<ReplyBatch> address) {
    loops.remove(address);
  }

  /** A registered consumer, ended by closing it. */
  public interface Registration extends AutoCloseable {
    @Override
    void close();
  }
}
