package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.ListedNode;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes that a client has learned from its broker. Their addresses are only hints: each is
 * tried in the background, and each connection to one begins as a {@link NodeProbe}.
 *
 * <p>Threading: the loop.
 */
final class KnownNodes {
  private static final Logger LOG = LoggerFactory.getLogger(KnownNodes.class);

  /** The time over which the clients of a cluster spread their probes of a new node. */
  private static final int SPREAD_MS = 1_000;

  private static final int RETRY_MAX_MS = 300_000;

  private final EventLoop loop;
  private final Wire.Opener opener;
  private final RandomGenerator random;
  private final JitteredBackoff backoff;
  private final int setupTimeoutMs;
  private final boolean allowsLoopback;
  private final boolean allowsRemote;
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private String clusterId = "";
  private String clientAddress = "";

  /** The reached nodes as the broker knows them; null if it has listed none. */
  private @Nullable List<Integer> reported;

  private boolean hasNews;

  private static final class Node {
    private ListedNode listed;
    private boolean isReached;
    private int probes;
    private int failures;
    private long sinceNanos;
    private long delayMs;

    Node(ListedNode listed) {
      this.listed = listed;
    }
  }

  KnownNodes(SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.opener = opener;
    this.random = random;
    this.backoff = new JitteredBackoff(SPREAD_MS, RETRY_MAX_MS, random);
    this.setupTimeoutMs = settings.get(ClientSettings.CONNECTION_SETUP_TIMEOUT_MS);
    this.allowsLoopback =
        BrokerAddress.listOf(settings).stream().anyMatch(BrokerAddress::isLoopback);
    // Loopback without TLS may be a tunnel, beside which nothing must travel in the clear.
    this.allowsRemote = !allowsLoopback || settings.get(ClientSettings.TLS_ENABLED);
  }

  /** A connection is up. The configured addresses may lead to another cluster than before. */
  void onWelcome(Welcome welcome) {
    retainCluster(welcome.getClusterId());
    clusterId = welcome.getClusterId();
    reported = null;
  }

  /** Forgets the nodes unless they are of this cluster. */
  void retainCluster(String id) {
    if (!isOfCluster(id)) {
      nodes.clear();
    }
  }

  boolean isOfCluster(String id) {
    return id.equals(clusterId);
  }

  boolean isFenced(int nodeId) {
    Node node = nodes.get(nodeId);
    return node != null && node.listed.getFenced();
  }

  boolean isFencedOrDraining(int nodeId) {
    Node node = nodes.get(nodeId);
    return node != null && (node.listed.getFenced() || node.listed.getDraining());
  }

  void onList(NodeList list) {
    Map<Integer, Node> before =
        clientAddress.equals(list.getClientAddress()) ? Map.copyOf(nodes) : Map.of();
    clientAddress = list.getClientAddress();
    nodes.clear();
    for (ListedNode listed : list.getNodes()) {
      Node node = before.get(listed.getNodeId());
      if (node == null
          || !address(node.listed).equals(address(listed))
          || node.listed.getFenced() != listed.getFenced()) {
        node = new Node(listed);
        node.sinceNanos = loop.nanoTime();
        node.delayMs = random.nextInt(SPREAD_MS);
      }
      node.listed = listed;
      if (address(listed).isLoopback() ? allowsLoopback : allowsRemote) {
        nodes.put(listed.getNodeId(), node);
      }
    }
    reported = reported == null ? List.of() : reported;
    hasNews = true;
  }

  private static BrokerAddress address(ListedNode node) {
    return new BrokerAddress(node.getHost(), node.getPort());
  }

  /** Probes the nodes that are due, and tells the broker which were reached. */
  void tick(Connection connection) {
    if (nodes.isEmpty()) {
      return;
    }
    boolean isConnected = connection.isReady();
    for (Node node : nodes.values()) {
      // Without a connection the list may be out of date, and any node is needed soon.
      boolean isDue =
          isConnected
              ? !node.listed.getFenced() && waitedMs(node) >= node.delayMs
              : waitedMs(node) >= Math.min(node.delayMs, SPREAD_MS);
      if (isDue && !node.isReached && node.probes == 0) {
        open(node.listed.getNodeId(), setupTimeoutMs).onSuccess(NodeProbe::close);
      }
    }
    if (hasNews && isConnected && reported != null) {
      hasNews = false;
      if (!reached().equals(reported)) {
        reported = reached();
        connection.send(new NodesReached(reported));
      }
    }
  }

  private long waitedMs(Node node) {
    return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - node.sinceNanos);
  }

  /** The nodes that have identified themselves, and not failed since. */
  List<Integer> reached() {
    return nodes.values().stream()
        .filter(node -> node.isReached)
        .map(node -> node.listed.getNodeId())
        .toList();
  }

  /**
   * One of the reached nodes that pass a test, at random; a draining one only for want of others.
   */
  OptionalInt choose(IntPredicate test) {
    return pick(node -> node.isReached && test.test(node.listed.getNodeId()));
  }

  /** Like {@link #choose}, but a client that has only just connected may get an untried node. */
  OptionalInt chooseUsable(IntPredicate test) {
    OptionalInt reached = choose(test);
    return reached.isPresent()
        ? reached
        : pick(node -> isUsable(node.listed.getNodeId()) && test.test(node.listed.getNodeId()));
  }

  private OptionalInt pick(Predicate<Node> test) {
    List<ListedNode> all = nodes.values().stream().filter(test).map(node -> node.listed).toList();
    List<ListedNode> staying = all.stream().filter(node -> !node.getDraining()).toList();
    List<ListedNode> best = staying.isEmpty() ? all : staying;
    return best.isEmpty()
        ? OptionalInt.empty()
        : OptionalInt.of(best.get(random.nextInt(best.size())).getNodeId());
  }

  /**
   * True if the node is known and runs, and no backoff after a failure forbids to connect to it.
   */
  boolean isUsable(int nodeId) {
    Node node = nodes.get(nodeId);
    return node != null && !node.listed.getFenced() && (node.isReached || node.failures == 0);
  }

  /** Connects to a known node; fails unless its address leads to that node of this cluster. */
  Future<NodeProbe> open(int nodeId, long timeoutMs) {
    Node node = Objects.requireNonNull(nodes.get(nodeId));
    NodeProbe probe = new NodeProbe(address(node.listed));
    node.probes++;
    return probe
        .start(loop, opener, timeoutMs)
        .transform(
            answer -> {
              node.probes--;
              if (answer.succeeded() && isExpected(answer.result(), nodeId)) {
                node.isReached = true;
                hasNews = true;
                return Future.succeededFuture(probe);
              }
              probe.close();
              String reason =
                  answer.failed()
                      ? ClientExceptions.reason(answer.cause())
                      : "the answer is " + answer.result();
              onFailed(node, reason);
              return Future.failedFuture(reason);
            });
  }

  private boolean isExpected(Identified peer, int nodeId) {
    return peer.getClusterId().equals(clusterId)
        && peer.getNodeId() == nodeId
        && (clientAddress.isEmpty() || clientAddress.equals(peer.getClientAddress()));
  }

  /** A connection to the node was refused or lost. It is probed again after a backoff. */
  void onFailed(int nodeId, String reason) {
    Node node = nodes.get(nodeId);
    if (node != null) {
      onFailed(node, reason);
    }
  }

  private void onFailed(Node node, String reason) {
    LOG.debug(
        "Node {} is not used at {}: {}", node.listed.getNodeId(), address(node.listed), reason);
    node.failures = node.isReached && waitedMs(node) > 2 * RETRY_MAX_MS ? 1 : node.failures + 1;
    node.isReached = false;
    node.sinceNanos = loop.nanoTime();
    node.delayMs = backoff.delayMs(node.failures);
    hasNews = true;
  }
}
