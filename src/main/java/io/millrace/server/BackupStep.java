package io.millrace.server;

import io.millrace.bus.client.NodeClients;
import io.millrace.diagnosis.BackupStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.verticle.BackupRequestVerticle;
import io.millrace.verticle.backup.BackupEnvironment;
import io.millrace.verticle.backup.BackupVerticle;
import io.millrace.verticle.backup.ForeignBackup;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The start step of the backup. */
final class BackupStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(BackupStep.class);
  private static final long TIMEOUT_MS = 10_000;

  private final DataDirectoryStep data;
  private final boolean trustsCopy;
  private final VertxStep loops;
  private final BackupVerticle verticle;
  private final Supplier<NodeId> self;
  private final ForeignBackup foreign;
  private final boolean hasStore;
  private @Nullable String deployment;
  private @Nullable String requests;

  /**
   * @param clients of the context that calls it
   */
  BackupStep(
      SettingValues settings,
      DataDirectoryStep data,
      VertxStep loops,
      StoreStep store,
      StateMemory memory,
      Supplier<NodeId> self,
      Supplier<NodeClients> clients) {
    this.data = data;
    this.trustsCopy = settings.get(RaftSettings.TRUST_COPY);
    this.loops = loops;
    this.self = self;
    this.hasStore = !settings.get(RemoteSettings.STORAGE_URL).isEmpty();
    this.foreign =
        new ForeignBackup(
            () -> store.store().uploads(), BackupStep::startThread, TimeSource.SYSTEM);
    this.verticle =
        new BackupVerticle(
            () ->
                new BackupEnvironment(
                    self.get(),
                    settings,
                    clients.get(),
                    store.store().uploads(),
                    memory.ceilingBytes(),
                    BackupStep::startThread,
                    TimeSource.SYSTEM));
  }

  private static void startThread(String name, Runnable loop) {
    Thread thread = new Thread(loop, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public String name() {
    return "backup";
  }

  Optional<BackupStatus> status() {
    return verticle.status();
  }

  /** The time of the newest backup in a store that this cluster has not claimed. */
  OptionalLong foreignBackupMs(ClusterImage image) {
    return hasStore && image.tiers().owner().isUnclaimed()
        ? foreign.newestMs()
        : OptionalLong.empty();
  }

  @Override
  public void start() throws Exception {
    deployment = loops.deploy(verticle, "starting the backup");
    if (verticle.mayBeBehindStore() && !trustsCopy && data.files().isUncomparedCopy()) {
      stop();
      throw new StreamException(
          ErrorCode.DATA_DIRECTORY_INVALID,
          "the data directory is a copy, and its object store is empty or does not answer. The store"
              + " may have later records, whose offsets new writes would take. Start the node when the"
              + " store is back. If the copy is up to date, start it with "
              + RaftSettings.TRUST_COPY.name()
              + "=true");
    }
    data.files().onCompared();
    requests =
        loops.deploy(
            new BackupRequestVerticle(loops.bus(), self.get(), verticle::request),
            "taking requests for backups");
  }

  @Override
  public void stop() throws Exception {
    if (requests != null) {
      if (hasStore && status().isPresent()) {
        LOG.info(
            "a stop writes no backup; before you give up the disks, run 'millrace cluster backup'");
      }
      Futures.await(loops.vertx().undeploy(requests), TIMEOUT_MS, "refusing further backups");
      requests = null;
    }
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the backup");
      deployment = null;
    }
  }
}
