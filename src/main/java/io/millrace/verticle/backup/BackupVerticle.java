package io.millrace.verticle.backup;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.diagnosis.BackupStatus;
import io.millrace.model.NodeId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierImage;
import io.millrace.tier.backup.Ownership;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The verticle of the backup. It runs a {@link BackupTerm} while this node is the controller of a
 * cluster that has something in the object store, or a tiered topic. Otherwise it has no thread, no
 * timer and no request once it has started.
 */
public final class BackupVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(BackupVerticle.class);
  private static final long MAX_START_WAIT_MS = 10_000;

  private final Supplier<BackupEnvironment> environment;
  private MetadataClient.@Nullable Subscription images;
  private volatile @Nullable BackupTerm term;
  private volatile boolean mayBeBehindStore;

  /** The last image without a tiered topic, so that only later changes are looked at. */
  private ClusterImage untiered = ClusterImage.empty();

  /**
   * @param environment called once, on the verticle's context
   */
  public BackupVerticle(Supplier<BackupEnvironment> environment) {
    this.environment = environment;
  }

  @Override
  public Future<?> start() {
    BackupEnvironment node = environment.get();
    NodeSettings settings = new NodeSettings(node.settings(), node.clients()::image);
    images =
        node.clients()
            .metadata()
            .onImage(image -> follow(node, isWanted(node.self(), settings, image)));
    ClusterImage image = node.clients().image();
    boolean hasUploaded = image.tiers().pointerCount() > 0 && !image.tiers().owner().isReadOnly();
    return hasUploaded ? compareWithStore(node) : Future.succeededFuture();
  }

  /**
   * Holds the start up, so that an older copy of a data directory refuses even its first write. A
   * store that fails or is silent does not fail it.
   */
  private Future<?> compareWithStore(BackupEnvironment node) {
    BusClusterPort cluster = new BusClusterPort(context, node);
    ClusterImage image = node.clients().image();
    boolean takesWrites = !image.awaitsStoreTakeover() && !image.tiers().owner().isBehind();
    mayBeBehindStore = takesWrites;
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    node.threads()
        .start(
            "store-check",
            () -> {
              try {
                mayBeBehindStore =
                    !Ownership.awaitVerdict(node.store(), cluster, node.self()) && takesWrites;
              } catch (IOException e) {
                LOG.warn(
                    "started without knowing whether the object store is newer than the data directory: {}",
                    cluster.isClosed() ? "the comparison took too long" : e.getMessage());
              } finally {
                ended.complete(true);
              }
            });
    return Future.fromCompletionStage(
            CompletableFuture.anyOf(ended, node.threads().timer(MAX_START_WAIT_MS)), context)
        .compose(either -> cluster.close());
  }

  /**
   * Whether the start got no verdict from the store, and tiered topics take writes all the same.
   */
  public boolean mayBeBehindStore() {
    return mayBeBehindStore;
  }

  private void follow(BackupEnvironment node, boolean isWanted) {
    if (!isWanted) {
      endTerm();
    } else if (term == null) {
      BackupTerm next = new BackupTerm(context, node);
      term = next;
      next.start();
    }
  }

  private boolean isWanted(NodeId self, NodeSettings settings, ClusterImage image) {
    TierImage tiers = image.tiers();
    ClusterImage older = untiered;
    untiered = ClusterImage.empty();
    if (!image.controller().equals(Optional.of(self))
        || tiers.owner().isReadOnly()
        || tiers.owner().isRestoring()) {
      return false;
    } else if (tiers.pointerCount() > 0 || !tiers.releasedFolders().isEmpty()) {
      return true;
    }
    ImageChanges changes =
        image.changesSince(
            older.storedSettings() == image.storedSettings() ? older : ClusterImage.empty());
    boolean isTiered =
        Stream.concat(
                changes.created().stream(),
                changes.changed().stream().map(ImageChanges.Change::now))
            .anyMatch(topic -> settings.ofTopic(topic).get(TopicSettings.REMOTE_STORAGE_ENABLE));
    if (!isTiered) {
      untiered = image;
    }
    return isTiered;
  }

  /** Empty unless this node writes the backup; any thread. */
  public Optional<BackupStatus> status() {
    return Optional.ofNullable(term).map(BackupTerm::status);
  }

  /** Makes or repeats an operator's request; any thread. */
  public BackupReply request(BackupRequest request) {
    BackupTerm current = term;
    return current == null
        ? new BackupReply(request.correlationId(), false, -1, "a controller")
        : current.request(request);
  }

  private Future<?> endTerm() {
    BackupTerm ended = term;
    term = null;
    return ended == null ? Future.succeededFuture() : ended.stop();
  }

  @Override
  public Future<?> stop() {
    if (images != null) {
      images.close();
    }
    return endTerm();
  }
}
