package io.millrace.bus;

import io.millrace.bus.request.RelayEnvelope;
import io.millrace.bus.request.RelayEnvelope.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.status.PeerTraffic;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The path of forwarded requests and their replies to one other node. A link is dead only if it is
 * silent while that node answers through a third. No message is sent twice, and a new path is used
 * only when the messages on the old one have arrived or are given up.
 *
 * <pre>
 *   Direct  -> Suspect  silence, and an echo through a third node; messages wait
 *   Suspect -> Direct   the link answers, or the third node falls silent
 *   Suspect -> Detour   the silence lasts, and the direct connection is reset
 *   Detour  -> Direct   the link is stable and all receipts are in, or the third node falls silent
 * </pre>
 *
 * <p>Waits are counted in ticks, so that a pause of this node is no silence of the other.
 *
 * <p>Threading: the context of its {@link Relay}, except where noted.
 */
final class PeerPath {
  static final long TICK_MS = 250;

  private static final Logger LOG = LoggerFactory.getLogger(PeerPath.class);
  private static final long NANOS_PER_MS = 1_000_000;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /** More than the second between two pings, and than TCP takes to repeat a lost SYN. */
  private static final int SILENT_TICKS = 5;

  /** The time after which the bus drops a silent connection. */
  private static final int DEAD_TICKS = 12;

  /** Enough for followers to fetch again, and to keep a flapping link out of use. */
  private static final int STABLE_TICKS = 20;

  /** The longest wait for the last receipt of a detour. */
  private static final int DRAIN_TICKS = 40;

  /** The node's side of a path. */
  interface Host {
    /** Sends an envelope to its first hop; it may be lost. */
    void send(RelayEnvelope envelope);

    /** Passes a frame to the consumer of an address on this node. */
    void deliver(String address, ByteBuffer frame);

    /** Called when {@link #mayHaveLost} has changed. */
    void onLoss();
  }

  /** A message that waits for its path. */
  interface Parcel {
    String address();

    void sendDirectly();

    /** The frame for a detour; {@link #onEnd} follows. */
    ByteBuffer encode();

    void onEnd(boolean hasArrived);
  }

  private sealed interface State {}

  private record Direct() implements State {}

  private record Suspect(NodeId via, long sinceTick) implements State {}

  private record Detour(NodeId via) implements State {}

  /** The messages up to a number and a time, any of which may be lost. */
  private record Loss(long number, long untilNanos, long tick) {}

  private final NodeId self;
  private final NodeId peer;
  private final long process;
  private final PeerTraffic traffic;
  private final TimeSource time;
  private final Host host;
  private final ArrayDeque<Parcel> held = new ArrayDeque<>();
  private final TreeMap<Long, Parcel> unconfirmed = new TreeMap<>();
  private final AtomicInteger diverted = new AtomicInteger();
  private volatile State state = new Direct();
  private volatile int peerDetourTicks;
  private volatile OptionalLong lostUntilNanos = OptionalLong.empty();
  private @Nullable Loss loss;
  private long tick;
  private long heardTick;
  private long silentTick;
  private long echoTick;
  private long heldFromNanos;
  private long heldUntilNanos;
  private long number;
  private long parcelNumber;
  private long receiptNumber;
  private long peerProcess;
  private long peerNumber;
  private long peerLoss;

  PeerPath(
      NodeId self, NodeId peer, long process, PeerTraffic traffic, TimeSource time, Host host) {
    this.self = self;
    this.peer = peer;
    this.process = process;
    this.traffic = traffic;
    this.time = time;
    this.host = host;
  }

  /** Whether a message must go to {@link #send}, which the caller then owes; any thread. */
  boolean divert() {
    if (state instanceof Direct && diverted.get() == 0) {
      return false;
    }
    diverted.incrementAndGet();
    return true;
  }

  /** Whether either end has found the link dead; any thread. */
  boolean isDead() {
    return state instanceof Detour || peerDetourTicks > 0;
  }

  /** Whether a request of this time, or its reply, may be lost; any thread. */
  boolean mayHaveLost(long sentNanos) {
    OptionalLong until = lostUntilNanos;
    return until.isPresent() && sentNanos - until.getAsLong() <= 0;
  }

  void send(Parcel parcel) {
    held.add(parcel);
    release();
  }

  private void release() {
    if (state instanceof Detour && tick - silentTick >= STABLE_TICKS) {
      if (receiptNumber < parcelNumber) {
        return;
      }
      LOG.info("the link to a node works again: nodeId={}", peer);
      to(new Direct());
    }
    while (!held.isEmpty() && !(state instanceof Suspect)) {
      Parcel parcel = held.remove();
      if (state instanceof Detour detour) {
        parcelNumber = ++number;
        unconfirmed.put(number, parcel);
        host.send(
            new RelayEnvelope(
                Kind.MESSAGE,
                self,
                Optional.of(detour.via()),
                peer,
                process,
                number,
                0,
                parcel.address(),
                parcel.encode()));
      } else {
        parcel.sendDirectly();
      }
      diverted.decrementAndGet();
    }
  }

  /** Called every {@link #TICK_MS} with the nodes that are not fenced. */
  void onTick(List<NodeId> active) {
    tick++;
    peerDetourTicks = Math.max(0, peerDetourTicks - 1);
    if (traffic.link().takeHeard()) {
      onHeard();
    }
    if (isSilent()) {
      silentTick = tick;
    } else if (tick - silentTick >= SILENT_TICKS) {
      // A node that only paused has had time to answer what the closed connection brought it.
      traffic.link().takeClosedNanos().ifPresent(this::lose);
    }
    if (!(state instanceof Direct)
        && (tick - echoTick > DEAD_TICKS || tick - silentTick > STABLE_TICKS + DRAIN_TICKS)) {
      lose(time.monotonicNanos());
      to(new Direct());
    } else if (state instanceof Suspect suspect
        && tick - suspect.sinceTick() > SILENT_TICKS
        && !traffic.link().isOpen()) {
      LOG.warn(
          "the link to a node is dead, so requests go through another: nodeId={} via={}",
          peer,
          suspect.via());
      traffic.link().takeClosedNanos();
      lose(time.monotonicNanos());
      to(new Detour(suspect.via()));
    }
    probe(active);
    release();
  }

  private boolean isSilent() {
    return tick - heardTick >= SILENT_TICKS + traffic.roundTripNanos() / NANOS_PER_MS / TICK_MS;
  }

  private void onHeard() {
    heardTick = tick;
    if (state instanceof Suspect) {
      to(new Direct());
    }
  }

  private void to(State next) {
    if (state instanceof Suspect) {
      heldUntilNanos = time.monotonicNanos();
    }
    state = next;
    if (next instanceof Suspect) {
      heldFromNanos = time.monotonicNanos();
    }
  }

  private void probe(List<NodeId> active) {
    if (state instanceof Detour detour) {
      probe(Kind.DETOUR_PROBE, Optional.of(detour.via()));
      if (receiptNumber < parcelNumber) {
        // Only a later receipt can show that the last message is lost.
        signal(Kind.MESSAGE, Optional.of(detour.via()), ++number, 0);
      }
    } else if (state instanceof Suspect suspect) {
      probe(Kind.PROBE, Optional.of(suspect.via()));
    } else if (isSilent() && (active.contains(peer) || isDead())) {
      List<NodeId> others =
          active.stream().filter(node -> !node.equals(self) && !node.equals(peer)).toList();
      if (!others.isEmpty()) {
        probe(Kind.PROBE, Optional.of(others.get((int) (tick % others.size()))));
      }
    } else if (loss == null || tick - loss.tick() > STABLE_TICKS) {
      return;
    }
    probe(Kind.PROBE, Optional.empty());
  }

  private void probe(Kind kind, Optional<NodeId> via) {
    if (loss == null) {
      signal(kind, via, 0, 0);
    } else {
      signal(kind, via, loss.number(), (time.monotonicNanos() - loss.untilNanos()) / NANOS_PER_MS);
    }
  }

  private void signal(Kind kind, Optional<NodeId> via, long ofNumber, long ageMs) {
    host.send(new RelayEnvelope(kind, self, via, peer, process, ofNumber, ageMs, "", NOTHING));
  }

  /** Takes an envelope of the other node. */
  void onEnvelope(RelayEnvelope envelope) {
    if (envelope.process() != peerProcess) {
      peerProcess = envelope.process();
      peerNumber = 0;
      peerLoss = 0;
    }
    switch (envelope.kind()) {
      case PROBE, DETOUR_PROBE -> onProbe(envelope);
      case ECHO -> envelope.via().ifPresentOrElse(this::onEcho, this::onHeard);
      case MESSAGE -> onMessage(envelope);
      case RECEIPT -> onReceipt(envelope.number());
    }
    release();
  }

  private void onProbe(RelayEnvelope probe) {
    if (probe.kind() == Kind.DETOUR_PROBE) {
      peerDetourTicks = SILENT_TICKS;
    }
    if (probe.number() > peerLoss) {
      peerLoss = probe.number();
      peerNumber = Math.max(peerNumber, peerLoss);
      endCalls(lastSentBy(time.monotonicNanos() - probe.ageMs() * NANOS_PER_MS));
    }
    signal(Kind.ECHO, probe.via(), 0, 0);
  }

  private void onEcho(NodeId via) {
    if (state instanceof Direct && isSilent()) {
      silentTick = tick;
      to(new Suspect(via, tick));
    }
    if (state instanceof Suspect || state.equals(new Detour(via))) {
      echoTick = tick;
    }
  }

  private void onMessage(RelayEnvelope message) {
    if (message.number() > peerNumber) {
      peerNumber = message.number();
      if (!message.address().isEmpty()) {
        host.deliver(message.address(), message.bytes());
      }
      signal(Kind.RECEIPT, message.via(), message.number(), 0);
    }
  }

  private void onReceipt(long ofNumber) {
    receiptNumber = ofNumber;
    Parcel parcel = unconfirmed.remove(ofNumber);
    if (parcel != null) {
      parcel.onEnd(true);
    }
    if (unconfirmed.lowerKey(ofNumber) != null) {
      lose(time.monotonicNanos());
    }
  }

  /** Gives up what was sent until this time. Probes tell the other node, which awaits replies. */
  private void lose(long untilNanos) {
    long lastNanos = lastSentBy(unconfirmed.isEmpty() ? untilNanos : time.monotonicNanos());
    loss = new Loss(++number, lastNanos, tick);
    while (!unconfirmed.isEmpty()) {
      unconfirmed.pollFirstEntry().getValue().onEnd(false);
    }
    endCalls(lastNanos);
  }

  /** The time of the last message that had left by this time: those that waited are safe. */
  private long lastSentBy(long nanos) {
    boolean wasHeld =
        nanos - heldFromNanos > 0 && (state instanceof Suspect || nanos - heldUntilNanos < 0);
    return wasHeld ? heldFromNanos : nanos;
  }

  private void endCalls(long untilNanos) {
    if (!mayHaveLost(untilNanos)) {
      lostUntilNanos = OptionalLong.of(untilNanos);
      host.onLoss();
    }
  }

  /** Returns to the direct link, since the node stops. */
  void close() {
    if (!unconfirmed.isEmpty()) {
      lose(time.monotonicNanos());
    }
    to(new Direct());
    release();
  }
}
