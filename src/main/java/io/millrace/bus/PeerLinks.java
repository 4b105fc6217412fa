package io.millrace.bus;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The state that all senders to another node share: the limits of bytes in flight, one for each
 * {@link Lane}, and whether the node can be reached.
 *
 * <p>Threading: any thread.
 */
final class PeerLinks {
  private final Peers peers;
  private final long maxBytes;
  private final ReplyMemory replyMemory;
  private final BusMeters meters;
  private final TimeSource time;
  private final Map<String, PeerOutage> outages = new ConcurrentHashMap<>();
  private final Map<String, Map<Lane, Admission>> bounds = new ConcurrentHashMap<>();
  private final List<Metrics.Registration> shown = new CopyOnWriteArrayList<>();
  private volatile @Nullable Relay relay;

  /**
   * @param maxBytes the limit for records
   * @param replyBytes the size of the {@link ReplyMemory}
   */
  PeerLinks(Peers peers, long maxBytes, long replyBytes, BusMeters meters, TimeSource time) {
    this.peers = peers;
    this.maxBytes = maxBytes;
    this.meters = meters;
    this.time = time;
    this.replyMemory = new ReplyMemory(replyBytes);
    shown.add(meters.show(replyMemory.shared(), Lane.RECORDS));
  }

  /** Null until the node serves other nodes. */
  @Nullable Relay relay() {
    return relay;
  }

  boolean isDead(String key) {
    Relay known = relay;
    return known != null && known.isDead(key);
  }

  void use(Relay opened) {
    relay = opened;
  }

  ReplyMemory replyMemory() {
    return replyMemory;
  }

  BusMeters meters() {
    return meters;
  }

  Peers peers() {
    return peers;
  }

  /** The outage state of the node with this key, shared by every sender to it. */
  PeerOutage outage(String key) {
    return outages.computeIfAbsent(key, k -> new PeerOutage(k, time));
  }

  /** The limits for the node with this key, shared by every sender to it. */
  Map<Lane, Admission> inFlight(String key) {
    return bounds.computeIfAbsent(key, k -> newBounds());
  }

  private Map<Lane, Admission> newBounds() {
    Map<Lane, Admission> lanes = new EnumMap<>(Lane.class);
    for (Lane lane : Lane.values()) {
      Admission inFlight = new Admission(Integer.MAX_VALUE, lane.bytes(maxBytes));
      shown.add(meters.show(inFlight, lane));
      lanes.put(lane, inFlight);
    }
    return lanes;
  }
}
