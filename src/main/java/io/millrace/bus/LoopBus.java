package io.millrace.bus;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.ReplyRoute;
import io.millrace.model.TimeSource;
import io.netty.util.collection.LongObjectHashMap;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An event loop's connection to the bus: its reply address, its pending calls, and one alarm for
 * their deadlines. All clients on the loop share it.
 *
 * <p>Threading: belongs to the event loop that opened it.
 */
public final class LoopBus implements AutoCloseable {
  /** The correlation id of notifications, which have no request. */
  public static final long UNASKED = 0;

  private final ContextInternal context;
  private final TypedBus bus;
  private final TimeSource time;
  private final BusLimits limits;
  private final Address<ReplyBatch> address;
  private final TypedBus.Registration registration;
  private final Optional<Address<ReplyBatch>> nodeAddress;
  private final int number;
  private final Map<ReplyRoute, Address<ReplyBatch>> routed = new HashMap<>();
  private final List<TypedBus.Registration> nodeRegistrations = new ArrayList<>();
  private final LongObjectHashMap<Pending> pending = new LongObjectHashMap<>();
  private final List<Consumer<MetadataReply.ImageChanged>> imageListeners = new ArrayList<>();
  private final HeldReplies held = new HeldReplies();
  private final Alarm alarm;
  private long nextId = UNASKED + 1;
  private boolean closed;

  private LoopBus(Vertx vertx, TypedBus bus, TimeSource time, BusLimits limits) {
    this.context = (ContextInternal) vertx.getOrCreateContext();
    this.bus = bus;
    this.time = time;
    this.limits = limits;
    this.number = bus.nextLoop();
    this.address = Addresses.loop(number);
    this.registration = bus.consume(address, this::onMail);
    this.nodeAddress = bus.selfKey().map(key -> Addresses.nodeLoop(key, number));
    if (nodeAddress.isPresent()) {
      nodeRegistrations.add(bus.consume(nodeAddress.get(), this::onMail));
      routed.put(ReplyRoute.CONTROL, listen(ReplyRoute.CONTROL));
      nodeRegistrations.add(bus.onLoss(() -> context.runOnContext(now -> endHopelessCalls())));
    }
    bus.openLoop(address, held);
    this.alarm = new Alarm(vertx, time, limits.tickMs(), this::expire);
  }

  /** Opens the bus for the event loop that this is called on. */
  public static LoopBus open(Vertx vertx, TypedBus bus, TimeSource time, BusLimits limits) {
    return new LoopBus(vertx, bus, time, limits);
  }

  /** The address for replies to this loop. */
  public Address<ReplyBatch> address() {
    return address;
  }

  /** The number of this loop, which is unique on its node. */
  public int number() {
    return number;
  }

  /** A future that completes after this delay. */
  public Future<Long> later(long delayMs) {
    Promise<Long> promise = Promise.promise();
    context.setTimer(delayMs, promise::complete);
    return promise.future();
  }

  /** Runs a task on this loop; any thread may call it. */
  public void execute(Runnable task) {
    context.runOnContext(now -> task.run());
  }

  /** The address for replies of other nodes to this loop. */
  public Address<ReplyBatch> nodeAddress() {
    return nodeAddress.orElseThrow(
        () -> new IllegalStateException("a single-node bus has no address for other nodes"));
  }

  /** The address for replies of other nodes that are to take this route. */
  public Address<ReplyBatch> nodeAddress(ReplyRoute route) {
    return routed.computeIfAbsent(route, this::listen);
  }

  private Address<ReplyBatch> listen(ReplyRoute route) {
    Address<ReplyBatch> mine =
        Addresses.nodeLoop(Addresses.nodeKey(nodeAddress().value()), number, route);
    nodeRegistrations.add(bus.consume(mine, this::onMail));
    return mine;
  }

  public TypedBus bus() {
    return bus;
  }

  public BusLimits limits() {
    return limits;
  }

  public long nowNanos() {
    return time.monotonicNanos();
  }

  public boolean isClosed() {
    return closed;
  }

  /** The number of registered calls: in flight, waiting, or timed out without a reply so far. */
  public int pendingCalls() {
    return pending.size();
  }

  /**
   * Registers a call until {@link #forget}; returns the correlation id that its reply must have.
   */
  public long await(Pending call) {
    long id = nextId++ | (call.hasMemory() ? ReadArrival.HAS_MEMORY : 0);
    pending.put(id, call);
    checkAt(call.deadlineNanos());
    return id;
  }

  /**
   * Lets a call's first reply wait for the others of its group, so that they wake the loop once.
   *
   * @param whenReplied runs on the replying thread before the loop gets the reply, and never after
   *     {@link #leaveGroup}
   */
  public void joinGroup(long correlationId, HeldReplies.Group group, Runnable whenReplied) {
    held.expect(correlationId, group, whenReplied);
  }

  /** Ends the wait of a call's group for its reply. */
  public void leaveGroup(long correlationId) {
    if (held.leave(correlationId)) {
      context.runOnContext(ignored -> deliver(held.take()));
    }
  }

  /** Makes the loop check deadlines once this one has passed, or a tick later. */
  public void checkAt(long deadlineNanos) {
    if (!closed) {
      alarm.by(deadlineNanos);
    }
  }

  public void forget(long correlationId) {
    pending.remove(correlationId);
  }

  /** Registers a listener for every newer image. */
  public void onImage(Consumer<MetadataReply.ImageChanged> listener) {
    imageListeners.add(listener);
  }

  private void onMail(ReplyBatch mail) {
    deliver(held.take());
    deliver(mail.replies());
  }

  private void deliver(List<BusReply> replies) {
    for (BusReply reply : replies) {
      if (reply.correlationId() == UNASKED) {
        onNews(reply);
        continue;
      }
      Pending call = pending.get(reply.correlationId());
      if (call == null) {
        reply.discard();
      } else {
        call.onReply(reply);
      }
    }
  }

  private void onNews(BusReply reply) {
    if (reply instanceof MetadataReply.ImageChanged changed) {
      imageListeners.forEach(listener -> listener.accept(changed));
      endHopelessCalls();
    } else {
      reply.discard();
    }
  }

  private void endHopelessCalls() {
    List.copyOf(pending.values()).forEach(Pending::endIfFenced);
  }

  private void expire() {
    deliver(held.take());
    long now = time.monotonicNanos();
    List<Pending> due = new ArrayList<>();
    long leastLeftNanos = Long.MAX_VALUE;
    for (Pending call : pending.values()) {
      if (!call.expires()) {
        continue;
      }
      long leftNanos = call.deadlineNanos() - now;
      if (leftNanos <= 0) {
        due.add(call);
      } else {
        leastLeftNanos = Math.min(leastLeftNanos, leftNanos);
      }
    }
    if (leastLeftNanos != Long.MAX_VALUE) {
      checkAt(now + leastLeftNanos);
    }
    due.forEach(Pending::onDeadline);
  }

  /** Ends all pending calls as if their deadline had passed; later replies are discarded. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    alarm.cancel();
    held.close();
    deliver(held.take());
    List<Pending> open = new ArrayList<>(pending.values());
    open.stream().filter(Pending::expires).forEach(Pending::onDeadline);
    bus.closeLoop(address);
    registration.close();
    nodeRegistrations.forEach(TypedBus.Registration::close);
  }

  /** A call that waits for replies. */
  public interface Pending {
    /** Called for each reply. The call unregisters itself when no more replies can come. */
    void onReply(BusReply reply);

    /** The time at which {@link #onDeadline} is due, monotonic. */
    long deadlineNanos();

    /** Whether the deadline still matters; false once the call was answered without a reply. */
    boolean expires();

    /**
     * Ends the call for its caller. It stays registered until its reply arrives, because that ends
     * its admission.
     */
    void onDeadline();

    /**
     * Ends the call if it waits for a node that the newest image has fenced. A frozen or dead node
     * would hold it until its deadline, long after another one has taken over. The same holds if a
     * broken link may have lost its request or reply.
     */
    default void endIfFenced() {}

    /** Whether it has reserved the memory for the records of its reply. */
    default boolean hasMemory() {
      return false;
    }
  }
}
