package io.millrace.server;

import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.file.FileMetadataLog;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.node.NodeFiles;
import io.millrace.verticle.controller.OwnerContext;
import io.vertx.core.Context;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The metadata log of a standalone node. It records the cluster id and node id before the data
 * directory does.
 */
final class StandaloneMetadataLog implements NodeMetadataLog {
  private static final long STOP_SECONDS = 10;

  private final NodeFiles files;
  private final SecureRandom random = new SecureRandom();
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "metadata-log"));
  private final OwnerContext owner = new OwnerContext();
  private final FileMetadataLog log;
  private final Membership membership;

  /** Reads the log; blocks. */
  StandaloneMetadataLog(NodeFiles files, SettingValues settings) throws IOException {
    this.files = files;
    this.log = files.openAlone(settings, worker, owner::execute);
    Optional<Membership> known =
        files.identity().map(identity -> new Membership(identity.clusterId(), identity.nodeId()));
    this.membership =
        Membership.decide(known, settings.get(ServerSettings.NODE_ID), log.recovered(), random);
  }

  @Override
  public MetadataLog log() {
    return log;
  }

  @Override
  public Membership membership() {
    return membership;
  }

  @Override
  public void ownedBy(Context context) {
    owner.ownedBy(context);
  }

  @Override
  public void keepMembership() throws IOException {
    files.keepAlone(membership, random);
  }

  @Override
  public void release() throws InterruptedException {
    worker.shutdown();
    if (!worker.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "the metadata log was not closed within " + STOP_SECONDS + " s");
    }
  }
}
