package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.bus.Ticks;
import io.millrace.cluster.ClusterJoiner;
import io.millrace.cluster.ClusterNode;
import io.millrace.cluster.Founding;
import io.millrace.cluster.JoinDecision;
import io.millrace.cluster.MemberAttributes;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.NodeIdentity;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.node.ClusterStart;
import io.millrace.verticle.HelloVerticle;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step that joins the cluster: it determines whether this node founds a cluster, joins
 * one or resumes in its own, and with which identity. It also answers other nodes that ask for this
 * node's identity. It does nothing on a standalone node.
 */
final class JoinStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(JoinStep.class);
  private static final long TIMEOUT_MS = 10_000;
  private static final long ASK_MEMBERS_MS = 200;

  private final SettingValues settings;
  private final Founding founding;
  private final DataDirectoryStep data;
  private final VertxStep loops;
  private final BusLimits limits;
  private final Supplier<ClusterImage> latest;
  private volatile @Nullable ClusterIdentity identity;
  private @Nullable RegistrationRecord registration;
  private @Nullable String deployment;
  private @Nullable Ticks asking;

  /**
   * @param origins where each given setting came from
   * @param latest the newest metadata image of this node, for its replies to other nodes
   */
  JoinStep(
      SettingValues settings,
      Map<String, String> origins,
      DataDirectoryStep data,
      VertxStep loops,
      BusLimits limits,
      Supplier<ClusterImage> latest) {
    this.settings = settings;

    String origin = origins.get(ClusterSettings.CLUSTER_BOOTSTRAP.name());
    this.founding = Founding.of(settings, origin != null && !origin.startsWith("--set "));
    this.data = data;
    this.loops = loops;
    this.limits = limits;
    this.latest = latest;
  }

  @Override
  public String name() {
    return "joining";
  }

  /** This node's identity in its cluster; empty if it is standalone. */
  Optional<ClusterIdentity> identity() {
    return Optional.ofNullable(identity);
  }

  @Override
  public void start() throws Exception {
    Optional<ClusterNode> cluster = loops.cluster();
    if (cluster.isEmpty()) {
      return;
    }
    ClusterNode node = cluster.get();
    MemberAttributes self = node.self();
    deployment =
        loops.deploy(
            new HelloVerticle(loops.bus(), "d-" + self.directoryId(), () -> identity(self)),
            "answering who this node is");
    JoinClient client = new JoinClient(loops, node, limits);
    ClusterStart start = loops.clusterStart();
    JoinDecision decided =
        new ClusterJoiner(node, founding, client::hello, client::pause).decide(start.rejoins());
    LOG.info("joining: {}", decided);
    SecureRandom random = new SecureRandom();
    identity =
        ClusterIdentity.settle(
            decided, start, settings.get(ServerSettings.NODE_ID), client::allocate, random);
    node.clusters().joined(start.clusterId().orElseThrow());
    loops.vertx().runOnContext(now -> client.askUnknownMembers());
    asking = Ticks.every(loops.vertx(), ASK_MEMBERS_MS, client::askUnknownMembers);
    if (decided instanceof JoinDecision.Resume) {
      client.awaitPeers(start::mayOpenLog);
    }
    registration = start.registration(random);
    data.partitions().inUseBeforeRecovery();
  }

  /** The record of this node's registrations; only in a cluster. */
  RegistrationRecord registration() {
    return Objects.requireNonNull(registration, "this node has joined no cluster");
  }

  private NodeIdentity identity(MemberAttributes self) {
    ClusterImage image = latest.get();
    Optional<ClusterIdentity> known = identity();
    return new NodeIdentity(
        known.map(mine -> mine.membership().clusterId()).or(self::clusterId),
        known.map(mine -> mine.membership().nodeId()).or(self::nodeId),
        self.directoryId(),
        image.controller(),
        Set.copyOf(image.voters()),
        known.map(mine -> mine.founder().key()).orElse(""),
        told(image.brokers().isEmpty() ? loops.clusterStart().brokers() : image.brokers()));
  }

  private static List<NodeIdentity.Broker> told(Collection<BrokerImage> brokers) {
    return brokers.stream()
        .flatMap(broker -> broker.endpoint(BrokerListener.BUS).stream().map(at -> told(broker, at)))
        .toList();
  }

  private static NodeIdentity.Broker told(BrokerImage broker, BrokerEndpoint at) {
    return new NodeIdentity.Broker(
        broker.id(), broker.directoryId(), broker.incarnation(), at.host(), at.port());
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      if (asking != null) {
        asking.cancel();
      }
      Futures.await(
          loops.vertx().undeploy(deployment), TIMEOUT_MS, "undeploying the hello verticle");
    }
  }
}
