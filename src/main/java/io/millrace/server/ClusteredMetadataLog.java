package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.cluster.NodeStarts;
import io.millrace.cluster.RouteTable;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.metadata.raft.ClusterMetadataLog;
import io.millrace.metadata.raft.RaftConfig;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.verticle.controller.MetadataLinks;
import io.millrace.verticle.controller.OwnerContext;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a node in a cluster, whatever the node's role in it, with its links to other
 * nodes.
 */
final class ClusteredMetadataLog implements NodeMetadataLog {
  private static final Logger LOG = LoggerFactory.getLogger(ClusteredMetadataLog.class);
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

  /**
   * Opens the log in the directory and the links to other nodes; blocks.
   *
   * @throws StreamException STORAGE_ERROR if the directory had a copy of the log that is now
   *     missing
   */
  static ClusteredMetadataLog open(
      Path directory,
      SettingValues settings,
      VertxStep loops,
      BusLimits limits,
      ClusterIdentity identity,
      Supplier<ClusterImage> latest)
      throws Exception {
    requireLog(directory, loops.starts(), identity);
    RouteTable routes = loops.cluster().orElseThrow().routes();
    RaftConfig config =
        new RaftConfig(
            directory,
            identity.self(),
            new LogMembers(Set.of(identity.founder()), Set.of()),
            settings);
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
                                () -> others(latest.get(), identity, routes)))),
                "opening the connections of the metadata log");
    OwnerContext owner = new OwnerContext();
    ExecutorService worker =
        Executors.newSingleThreadExecutor(task -> new Thread(task, "metadata-log-open"));
    ClusterMetadataLog log =
        ClusterMetadataLog.open(
            config, links.transport(), links.source(), owner, worker, () -> rememberLog(directory));
    links.serve(log.source());
    return new ClusteredMetadataLog(identity, links, owner, worker, log);
  }

  /**
   * Refuses to start if this node's copy of the log is lost. A member that has lost its votes and
   * entries could vote twice, and the founder would found the cluster again, without its topics.
   */
  private static void requireLog(Path directory, NodeStarts starts, ClusterIdentity identity)
      throws IOException {
    if (starts.hadLog() && !SingleNodeLogFiles.isClustered(NioMetadataDirectory.open(directory))) {
      throw new StreamException(
          ErrorCode.STORAGE_ERROR,
          String.format(
              "the data directory belongs to cluster %s, but its copy of the metadata log is gone"
                  + " from %s; bring that directory back, or start with an empty data directory,"
                  + " which the other nodes fill",
              identity.membership().clusterId(), directory));
    }
  }

  private static void rememberLog(Path directory) {
    try {
      NodeStarts.keepsLog(directory.resolveSibling(""));
    } catch (IOException e) {
      LOG.warn(
          "cannot write {}; the loss of {} would not be noticed: {}",
          NodeStarts.FILE,
          directory,
          e.toString());
    }
  }

  /**
   * The nodes that may have the log: its voters, other brokers, and nodes with a route, which are
   * known before any of these.
   */
  private static Collection<NodeId> others(
      ClusterImage image, ClusterIdentity identity, RouteTable routes) {
    Set<NodeId> some = new LinkedHashSet<>(image.voters());
    image.brokers().stream().map(BrokerImage::id).forEach(some::add);
    some.addAll(routes.nodes());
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
