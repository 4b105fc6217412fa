package io.millrace.server;

import io.millrace.diagnosis.BackupStatus;
import io.millrace.model.NodeId;
import io.millrace.model.StateMemory;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.verticle.backup.BackupEnvironment;
import io.millrace.verticle.backup.BackupVerticle;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of the backup. */
final class BackupStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final VertxStep loops;
  private final BackupVerticle verticle;
  private @Nullable String deployment;

  /**
   * @param clients of the context that calls it
   */
  BackupStep(
      SettingValues settings,
      VertxStep loops,
      StoreStep store,
      StateMemory memory,
      Supplier<NodeId> self,
      Supplier<EventLoopClients.Clients> clients) {
    this.loops = loops;
    this.verticle =
        new BackupVerticle(
            () ->
                new BackupEnvironment(
                    self.get(),
                    settings,
                    clients.get().metadata(),
                    clients.get().partitions(),
                    clients.get().groups(),
                    store.store().uploads(),
                    memory.ownLimitBytes(),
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

  @Override
  public void start() throws Exception {
    deployment = loops.deploy(verticle, "starting the backup");
  }

  @Override
  public void stop() throws Exception {
    if (deployment != null) {
      Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the backup");
    }
  }
}
