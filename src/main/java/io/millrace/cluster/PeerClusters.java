package io.millrace.cluster;

import io.millrace.model.TimeSource;
import io.millrace.model.control.NodeIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clusters that other nodes belong to. Discovery and the bus connect nodes by their addresses,
 * and a node of another cluster may have taken over an address and a node id.
 *
 * <p>A node names its cluster on each connection ({@link BusGreeting}). Earlier releases do not, so
 * each discovered member is asked as well. One answer is enough: a process never changes its
 * cluster.
 *
 * <p>Threading: any thread.
 */
public final class PeerClusters {
  private static final Logger LOG = LoggerFactory.getLogger(PeerClusters.class);
  private static final long TELL_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long ADDRESSED_NANOS = TimeUnit.SECONDS.toNanos(15);

  private record Member(String directoryId, HostPort bus, Optional<String> clusterId) {}

  private final TimeSource time;
  private final Map<String, Member> bySender = new ConcurrentHashMap<>();

  /** Members of other clusters that are past their start, where they still need answers. */
  private final Set<String> shunned = ConcurrentHashMap.newKeySet();

  private volatile @Nullable String own;
  private volatile long addressedUntilNanos;
  private long tellAtNanos;

  PeerClusters(TimeSource time) {
    this.time = time;
    this.addressedUntilNanos = time.monotonicNanos();
    this.tellAtNanos = addressedUntilNanos;
  }

  /** Sets this node's cluster. Before this call the node must handle nothing but hellos. */
  public void joined(String clusterId) {
    own = clusterId;
  }

  Optional<String> own() {
    return Optional.ofNullable(own);
  }

  /**
   * Adds a discovered member.
   *
   * @param sender its name in the frames of the bus
   */
  void onMember(String sender, MemberAttributes member) {
    bySender.putIfAbsent(
        sender, new Member(member.directoryId(), member.bus(), member.clusterId()));
    member.clusterId().filter(this::isOther).ifPresent(other -> tell(member.bus(), other));
  }

  void onDeparture(String sender) {
    bySender.remove(sender);
    shunned.remove(sender);
  }

  /** The directory ids of the discovered members whose cluster is not known yet. */
  public List<String> unknown() {
    return bySender.values().stream()
        .filter(member -> member.clusterId().isEmpty())
        .map(Member::directoryId)
        .toList();
  }

  /** Takes a member's answer to a hello. */
  public void onAnswer(NodeIdentity answer) {
    bySender.forEach(
        (sender, member) -> {
          if (member.clusterId().isEmpty() && member.directoryId().equals(answer.directoryId())) {
            bySender.replace(
                sender, member, new Member(member.directoryId(), member.bus(), answer.clusterId()));
            answer
                .clusterId()
                .filter(this::isOther)
                .ifPresent(other -> shun(sender, member.bus(), other));
          }
        });
  }

  /**
   * Whether a member is discovered at this bus address, and none there is known to be of this
   * cluster.
   */
  boolean isDoubtful(HostPort bus) {
    List<Member> there =
        bySender.values().stream().filter(member -> member.bus().equals(bus)).toList();
    return !there.isEmpty() && there.stream().noneMatch(member -> member.clusterId().equals(own()));
  }

  boolean hasShunned() {
    return !shunned.isEmpty();
  }

  /**
   * Whether only members of other clusters are at this bus address, so that nothing is sent there.
   */
  boolean isShunned(HostPort bus) {
    List<String> there =
        bySender.entrySet().stream()
            .filter(member -> member.getValue().bus().equals(bus))
            .map(Map.Entry::getKey)
            .toList();
    return !there.isEmpty() && shunned.containsAll(there);
  }

  /** Whether a cluster has lately sent requests here, while this node belongs to none. */
  boolean isAddressed() {
    return addressedUntilNanos - time.monotonicNanos() > 0;
  }

  /**
   * The filter of one incoming connection, for its event loop.
   *
   * @param from the other end, for the log
   */
  BusFrameCheck.Senders filter(Object from) {
    return new BusFrameCheck.Senders() {
      private @Nullable String greeted;

      @Override
      public boolean admits(String sender, String address) {
        if (address.equals(BusGreeting.ADDRESS)) {
          greeted = sender;
          return true;
        }
        if (!address.startsWith("node.") || address.endsWith(".hello")) {
          return true;
        }
        if (address.endsWith(".mail")) {
          // The answer to a hello must pass until the sender's cluster is known from one.
          return admitsCluster(sender, clusterOf(sender), from);
        }
        if (own == null) {
          addressedUntilNanos = time.monotonicNanos() + ADDRESSED_NANOS;
        }
        return admitsCluster(sender, greeted == null ? clusterOf(sender) : greeted, from);
      }
    };
  }

  private @Nullable String clusterOf(String sender) {
    Member member = bySender.get(sender);
    return member == null ? null : member.clusterId().orElse(null);
  }

  private boolean admitsCluster(String sender, @Nullable String clusterId, Object from) {
    if (clusterId != null && isOther(clusterId)) {
      shun(sender, from, clusterId);
      return false;
    }
    return true;
  }

  private void shun(String sender, Object address, String other) {
    if (bySender.containsKey(sender)) {
      shunned.add(sender);
    }
    tell(address, other);
  }

  private boolean isOther(String clusterId) {
    return own != null && !clusterId.equals(own);
  }

  private synchronized void tell(Object address, String other) {
    long now = time.monotonicNanos();
    if (now - tellAtNanos >= 0) {
      tellAtNanos = now + TELL_EVERY_NANOS;
      LOG.warn(
          "the node at {} belongs to cluster {}, and this one to {}; its messages are ignored."
              + " Check cluster.seeds, or run 'millrace node rejoin' on the node that should join"
              + " the other cluster",
          address,
          other,
          own);
    }
  }
}
