package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Welcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;

/**
 * A producer's extra connections to the leaders that it writes to. Its first connection takes the
 * batches of every leader without a ready route, and its node forwards them.
 *
 * <p>Threading: the loop.
 */
final class LeaderRoutes {
  static final int NO_LEADER = -1;
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(3);

  private final SettingValues settings;
  private final EventLoop loop;
  private final Wire.Opener opener;
  private final RandomGenerator random;
  private final Connection first;
  private final KnownNodes nodes;
  private final RecordSender sender;
  private final Map<Integer, Route> routes = new TreeMap<>();

  LeaderRoutes(
      SettingValues settings,
      EventLoop loop,
      Wire.Opener opener,
      RandomGenerator random,
      Connection first,
      RecordSender sender) {
    this.settings = settings;
    this.loop = loop;
    this.opener = opener;
    this.random = random;
    this.first = first;
    this.nodes = first.channel().nodes();
    this.sender = sender;
  }

  /** The connection for a leader's batches now. */
  Connection to(int leader) {
    Route route = isElsewhere(leader) ? routes.get(leader) : null;
    return route != null && route.connection.isReady() ? route.connection : first;
  }

  private boolean isElsewhere(int leader) {
    Welcome broker = first.channel().welcome();
    return leader != NO_LEADER
        && (broker == null || broker.getNodeId() != leader)
        && nodes.isUsable(leader);
  }

  /** A batch for this leader is sent: opens its route in the background, or keeps it open. */
  void onUsed(int leader) {
    if (!isElsewhere(leader)) {
      return;
    }
    Route route = routes.get(leader);
    if (route == null) {
      route = new Route(leader);
      routes.put(leader, route);
      route.open();
    }
    route.usedNanos = loop.nanoTime();
  }

  void flush() {
    if (!routes.isEmpty()) {
      List.copyOf(routes.values()).forEach(route -> route.connection.flush());
    }
  }

  /** Drops the routes into another cluster than that of the first connection. */
  void retainCluster(String clusterId) {
    for (Route route : List.copyOf(routes.values())) {
      if (!route.clusterId.equals(clusterId)) {
        route.connection.reset("bootstrap.servers leads to another cluster now");
      }
    }
  }

  /**
   * Closes the routes that are not used any more. A fenced node may still answer, so only batches
   * with a sequence are taken from it.
   */
  void expire() {
    for (Route route : List.copyOf(routes.values())) {
      if (route.connection.isIdle()
          && (!nodes.isUsable(route.nodeId) || loop.nanoTime() - route.usedNanos >= IDLE_NANOS)) {
        route.close();
        sender.onWritable();
      } else if (nodes.isFenced(route.nodeId) && SendSettings.of(settings).idempotent()) {
        route.connection.reset("the node is fenced");
      }
    }
  }

  void close() {
    List.copyOf(routes.values()).forEach(Route::close);
  }

  private final class Route implements Connection.Listener {
    private final int nodeId;
    private final Connection connection = new Connection(settings, loop, opener, random, this);
    private String clusterId = "";
    private long usedNanos;

    Route(int nodeId) {
      this.nodeId = nodeId;
    }

    void open() {
      nodes
          .open(nodeId, settings.get(ClientSettings.CONNECTION_SETUP_TIMEOUT_MS))
          .onComplete(this::onIdentified, failure -> close());
    }

    private void onIdentified(NodeProbe probe) {
      if (routes.get(nodeId) == this) {
        clusterId = probe.identity().getClusterId();
        connection.startAsRoute(probe);
      } else {
        probe.close();
      }
    }

    void close() {
      routes.remove(nodeId, this);
      connection.close();
    }

    @Override
    public void onReady(Welcome welcome) {
      if (first.isReady() && welcome.getMaxFrameBytes() < first.maxFrameBytes()) {
        connection.reset("the leader accepts only smaller requests");
      }
      sender.onWritable();
    }

    @Override
    public void onLost(StreamException cause) {
      nodes.onFailed(nodeId, ClientExceptions.reason(cause));
      close();
      sender.onWritable();
    }

    @Override
    public void onMessage(SpecificRecord message) {
      sender.onMessage(message);
    }

    @Override
    public void onWritable() {
      sender.onWritable();
    }
  }
}
