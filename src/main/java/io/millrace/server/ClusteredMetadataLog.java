package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.cluster.ClusterNode;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.raft.ClusterMetadataLog;
import io.millrace.metadata.raft.RaftConfig;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.node.NodeFiles;
import io.millrace.verticle.controller.MetadataLinks;
import io.millrace.verticle.controller.OwnerContext;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The metadata log of a node in a cluster, whatever the node's role in it, with its links to other
 * nodes.
 */
final class ClusteredMetadataLog implements NodeMetadataLog {
  private static final long TIMEOUT_MS = 10_000;

  private final ClusterIdentity identity;
  private final MetadataLinks links;
  private final OwnerContext owner;
  private final ExecutorService worker;
  private final ClusterMetadataLog log;

  private ClusteredMetadataLog(
      ClusterIdentity identity,
      MetadataLinks links,
      OwnerContext owner,
      ExecutorService worker,
      ClusterMetadataLog log) {
    this.identity = identity;
    this.links = links;
    this.owner = owner;
    this.worker = worker;
    this.log = log;
  }

  /** Opens the log in the directory and the links to other nodes; blocks. */
  static ClusteredMetadataLog open(
      NodeFiles files,
      SettingValues settings,
      VertxStep loops,
      BusLimits limits,
      ClusterIdentity identity,
      Supplier<ClusterImage> latest)
      throws Exception {
    ClusterNode node = loops.cluster().orElseThrow();
    RaftConfig config =
        new RaftConfig(
            files.place().metadataPath(),
            identity.self(),
            new LogMembers(Set.of(identity.founder()), Set.of()),
            settings,
            loops.clusterStart().history(settings));
    MetadataLinks links =
        loops
            .startWait()
            .await(
                loops.call(
                    context ->
                        Future.succeededFuture(
                            new MetadataLinks(
                                loops.vertx(),
                                loops.bus(),
                                limits,
                                TimeSource.SYSTEM,
                                identity.self(),
                                () -> others(latest.get(), identity, node)))),
                "opening the connections of the metadata log");
    OwnerContext owner = new OwnerContext();
    ExecutorService worker =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "metadata-log-open"));
    ClusterMetadataLog log =
        ClusterMetadataLog.open(
            config, files.metadata(), links.transport(), links.source(), owner, worker);
    links.serve(log.source());
    return new ClusteredMetadataLog(identity, links, owner, worker, log);
  }

  /**
   * The nodes that may have the log: its voters, other brokers, and nodes with a route, which are
   * known before any of these. The founder is the first of those: a node that is joining too drops
   * a fetch, which then costs its whole deadline.
   */
  private static Collection<NodeId> others(
      ClusterImage image, ClusterIdentity identity, ClusterNode node) {
    Set<NodeId> some = new LinkedHashSet<>(image.voters());
    image.brokers().stream().map(BrokerImage::id).forEach(some::add);
    Set<NodeId> routed = node.routes().nodes();
    if (routed.contains(identity.founder().nodeId())) {
      some.add(identity.founder().nodeId());
    }
    some.addAll(routed);
    some.removeIf(node::isDoubtful);
    some.remove(identity.self().nodeId());
    return some;
  }

  @Override
  public MetadataLog log() {
    return log;
  }

  @Override
  public Membership membership() {
    return identity.membership();
  }

  @Override
  public void ownedBy(Context context) {
    owner.ownedBy(context);
  }

  /** Does nothing: the directory has had its identity since this node joined. */
  @Override
  public void keepMembership() {}

  @Override
  public void release() throws Exception {
    Futures.await(links.close(), TIMEOUT_MS, "closing the connections of the metadata log");
    worker.shutdown();
    if (!worker.awaitTermination(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(
          "the metadata log was not opened or closed within " + TIMEOUT_MS + " ms");
    }
  }
}
