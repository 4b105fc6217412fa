package io.millrace.client;

import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * The moves of a connection to nodes that have too few clients. The present wire is given up only
 * once the next one has reached such a node, so a failed attempt disturbs nothing.
 *
 * <p>Threading: the loop.
 */
final class ConnectionMoves {
  private static final int PATIENCE_MS = 3_000;
  private static final int LOOK_MS = 20;

  /**
   * After so many attempts in vain, or one that led to the same node, configured addresses rest.
   */
  private static final int MAX_MISSES = 3;

  private static final long REST_NANOS = TimeUnit.HOURS.toNanos(1);

  private final EventLoop loop;
  private final Wire.Opener opener;
  private final Connection connection;
  private final Connection.Listener owner;
  private boolean isUnderWay;
  private int misses;
  private long missedNanos;

  ConnectionMoves(
      EventLoop loop, Wire.Opener opener, Connection connection, Connection.Listener owner) {
    this.loop = loop;
    this.opener = opener;
    this.connection = connection;
    this.owner = owner;
  }

  void onConnected() {
    misses = 0;
  }

  void onHint(List<Integer> targets) {
    Wire from = connection.channel().wire();
    if (from == null || isUnderWay || !owner.canMoveNow()) {
      return;
    }
    if (loop.nanoTime() - missedNanos >= REST_NANOS) {
      misses = 0;
    }
    KnownNodes nodes = connection.channel().nodes();
    OptionalInt node = nodes.chooseUsable(targets::contains);
    if (node.isPresent() || misses < MAX_MISSES) {
      isUnderWay = true;
      Future<NodeProbe> found =
          node.isPresent() ? nodes.open(node.getAsInt(), PATIENCE_MS) : tryConfigured(targets);
      found.onComplete(
          probe -> {
            owner.beforeMove();
            moveWhenIdle(from, probe, PATIENCE_MS);
          },
          failure -> isUnderWay = false);
    }
  }

  private Future<NodeProbe> tryConfigured(List<Integer> targets) {
    Welcome present = Objects.requireNonNull(connection.channel().welcome());
    NodeProbe probe = new NodeProbe(connection.channel().nextConfigured());
    misses++;
    missedNanos = loop.nanoTime();
    return probe
        .start(loop, opener, PATIENCE_MS)
        .compose(
            peer -> {
              if (peer.getClusterId().equals(present.getClusterId())
                  && targets.contains(peer.getNodeId())) {
                return Future.succeededFuture(probe);
              }
              misses = peer.getNodeId() == present.getNodeId() ? MAX_MISSES : misses;
              probe.close();
              return Future.failedFuture("the address leads to no node that needs clients");
            });
  }

  @SuppressWarnings("ReferenceEquality") // The same connection.
  private void moveWhenIdle(Wire from, NodeProbe probe, int leftMs) {
    if (leftMs <= 0
        || !probe.isOpen()
        || !connection.isReady()
        || connection.channel().wire() != from) {
      isUnderWay = false;
      probe.close();
    } else if (connection.isIdle() && owner.canMoveNow()) {
      isUnderWay = false;
      connection.channel().moveTo(probe);
      owner.onMoved();
    } else {
      loop.schedule(LOOK_MS, () -> moveWhenIdle(from, probe, leftMs - LOOK_MS));
    }
  }
}
