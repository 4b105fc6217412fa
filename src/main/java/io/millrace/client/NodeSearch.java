package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Hello;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The searches of a {@link BrokerChannel} for a node, among its configured addresses and its {@link
 * KnownNodes}. Each is a {@link ProbeRace}.
 *
 * <p>Threading: the loop.
 */
final class NodeSearch {
  /** The longest that an address may take while there are learned nodes to try. */
  private static final int LEARNED_TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final Wire.Opener opener;
  private final BootstrapAddresses addresses;
  private final KnownNodes nodes;
  private final int setupTimeoutMs;

  private final Set<Integer> triedNodes = new HashSet<>(); // In this round.
  private int probedAddresses; // The configured ones, in this round.

  private @Nullable ProbeRace greeting; // The newest race among the configured addresses.

  NodeSearch(
      EventLoop loop,
      Wire.Opener opener,
      BootstrapAddresses addresses,
      KnownNodes nodes,
      SettingValues settings) {
    this.loop = loop;
    this.opener = opener;
    this.addresses = addresses;
    this.nodes = nodes;
    this.setupTimeoutMs = settings.get(ClientSettings.CONNECTION_SETUP_TIMEOUT_MS);
  }

  void beginRound() {
    triedNodes.clear();
    probedAddresses = 0;
  }

  boolean hasUntriedNodes() {
    return !triedNodes.containsAll(nodes.reached());
  }

  /**
   * Continues the round with the configured addresses, or with the learned nodes once those have
   * failed. The two never compete, since only the former may lead to another cluster.
   */
  Future<NodeProbe> identifyNext(OptionalInt sentAwayBy, BooleanSupplier isWanted) {
    ProbeRace race = new ProbeRace(loop, isWanted);
    for (int i = probedAddresses; i < addresses.size(); i++) {
      race.add(() -> identifyConfigured(sentAwayBy));
    }
    if (probedAddresses >= addresses.size()) {
      nodes.reached().forEach(each -> race.add(() -> identifyLearned(triedNodes)));
    }
    return race.run();
  }

  private Future<NodeProbe> identifyLearned(Set<Integer> tried) {
    OptionalInt node = nodes.choose(id -> !tried.contains(id));
    node.ifPresent(tried::add);
    return node.isEmpty()
        ? Future.failedFuture("all learned nodes were tried")
        : nodes.open(node.getAsInt(), LEARNED_TIMEOUT_MS);
  }

  /** Fails if the address leads to a node that the client should leave. */
  private Future<NodeProbe> identifyConfigured(OptionalInt sentAwayBy) {
    probedAddresses++;
    NodeProbe probe = new NodeProbe(addresses.next());
    return probe
        .start(loop, opener, LEARNED_TIMEOUT_MS)
        .compose(
            peer -> {
              int nodeId = peer.getNodeId();
              boolean isUnwanted =
                  nodes.isFencedOrDraining(nodeId) || sentAwayBy.equals(OptionalInt.of(nodeId));
              return keepIf(probe, !isUnwanted || !nodes.isOfCluster(peer.getClusterId()));
            });
  }

  /**
   * Greets the configured addresses. An isolated node is taken only after all others were tried.
   */
  Future<NodeProbe> greetConfigured(Hello hello, BooleanSupplier isWanted) {
    ProbeRace race = new ProbeRace(loop, isWanted);
    for (BrokerAddress address : addresses.round()) {
      Supplier<Future<NodeProbe>> attempt = () -> greet(new NodeProbe(address), hello);
      race.add(
          () ->
              attempt
                  .get()
                  .compose(
                      probe ->
                          keepIf(probe, probe.isServing())
                              .onFailure(isolated -> race.add(attempt))));
    }
    greeting = race;
    return race.run();
  }

  /** Greets the remaining configured addresses too, while the earlier attempts continue. */
  void greetRemaining() {
    if (greeting != null) {
      greeting.liftLimit();
    }
  }

  /** Looks for a node that serves, for a client whose present one does not. */
  Future<NodeProbe> greetServing(int present, Hello hello, BooleanSupplier isWanted) {
    ProbeRace race = new ProbeRace(loop, isWanted);
    Function<NodeProbe, Future<NodeProbe>> check =
        probe ->
            greet(probe, hello)
                .compose(done -> keepIf(probe, probe.isServing() && !probe.isRefused()));
    addresses.round().forEach(address -> race.add(() -> check.apply(new NodeProbe(address))));
    Set<Integer> tried = new HashSet<>(Set.of(present));
    nodes.reached().forEach(each -> race.add(() -> identifyLearned(tried).compose(check)));
    return race.run();
  }

  /** Finds the node that answers first. The present one has a head start. */
  Future<NodeProbe> identifyAny(BrokerAddress present, int presentId, BooleanSupplier isWanted) {
    ProbeRace race = new ProbeRace(loop, isWanted);
    race.add(() -> identify(present));
    for (BrokerAddress address : addresses.round()) {
      // A single address may be a proxy's, and lead to other nodes too.
      if (!address.equals(present) || (addresses.size() == 1 && nodes.reached().isEmpty())) {
        race.add(() -> identify(address));
      }
    }
    Set<Integer> tried = new HashSet<>(Set.of(presentId));
    nodes.reached().forEach(each -> race.add(() -> identifyLearned(tried)));
    return race.run();
  }

  private Future<NodeProbe> identify(BrokerAddress address) {
    NodeProbe probe = new NodeProbe(address);
    return probe.start(loop, opener, LEARNED_TIMEOUT_MS).map(probe);
  }

  private Future<NodeProbe> greet(NodeProbe probe, Hello hello) {
    return probe.greet(hello, loop, opener, setupTimeoutMs);
  }

  private static Future<NodeProbe> keepIf(NodeProbe probe, boolean isUseful) {
    if (isUseful) {
      return Future.succeededFuture(probe);
    }
    probe.close();
    return Future.failedFuture(probe.address() + " leads to a node that wants no clients");
  }
}
