package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.model.NodeId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.node.NodeFiles;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step of the metadata log, which determines or confirms this node's cluster id and node
 * id.
 */
final class MetadataLogStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataLogStep.class);
  private static final long MANIFEST_SYNC_MS = 5_000;

  private final SettingValues settings;
  private final DataDirectoryStep data;
  private final VertxStep loops;
  private final JoinStep joining;
  private final BusLimits limits;
  private final Supplier<ClusterImage> latest;
  private @Nullable NodeMetadataLog opened;
  private Future<?> sync = Future.succeededFuture();
  private long syncTimer;

  /**
   * @param latest the newest metadata image of this node
   */
  MetadataLogStep(
      SettingValues settings,
      DataDirectoryStep data,
      VertxStep loops,
      JoinStep joining,
      BusLimits limits,
      Supplier<ClusterImage> latest) {
    this.settings = settings;
    this.data = data;
    this.loops = loops;
    this.joining = joining;
    this.limits = limits;
    this.latest = latest;
  }

  @Override
  public String name() {
    return "metadata log";
  }

  @Override
  public void start() throws Exception {
    NodeFiles files = data.files();
    Optional<ClusterIdentity> identity = joining.identity();
    opened =
        identity.isEmpty()
            ? new StandaloneMetadataLog(files, settings)
            : ClusteredMetadataLog.open(files, settings, loops, limits, identity.get(), latest);
    loops.knownAs(self());
    syncTimer = loops.vertx().setPeriodic(MANIFEST_SYNC_MS, timer -> syncManifest());
  }

  private void syncManifest() {
    NodeFiles files = data.files();
    if (!files.isSynced() && sync.isComplete()) {
      sync =
          loops
              .vertx()
              .executeBlocking(
                  () -> {
                    files.sync();
                    return files;
                  },
                  false)
              .onFailure(error -> LOG.warn("cannot sync the manifest: {}", error.toString()));
    }
  }

  /** From here on the log's callbacks run on this context. */
  void ownedBy(Context context) {
    node().ownedBy(context);
  }

  MetadataLog log() {
    return node().log();
  }

  Membership membership() {
    return node().membership();
  }

  NodeId self() {
    return membership().nodeId();
  }

  /**
   * Writes the cluster id and node id into the data directory, once the metadata log has recorded
   * them.
   */
  void keepMembership() throws IOException {
    node().keepMembership();
  }

  private NodeMetadataLog node() {
    return Objects.requireNonNull(opened, "the metadata log is not open");
  }

  /** The log itself is closed by the verticle that owns it. */
  @Override
  public void stop() throws Exception {
    loops.vertx().cancelTimer(syncTimer);
    node().release();
  }
}
