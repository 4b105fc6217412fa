package io.millrace.verticle.controller;

import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.ImagePublisher;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.ReplicaStartClient;
import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.VersionFloor;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of a single-node cluster's metadata: runs the metadata log and the controller,
 * answers requests and publishes images.
 *
 * <p>Its deployment completes when the shards have opened all partitions; it accepts metadata
 * changes from then on.
 */
public final class MetadataVerticle extends VerticleBase {
  private final MetadataEnvironment environment;
  private final ClusterMeters meters;
  private @Nullable LoopBus loop;
  private TypedBus.@Nullable Registration registration;

  public MetadataVerticle(MetadataEnvironment environment, Metrics metrics) {
    this.environment = environment;
    this.meters = new ClusterMeters(environment.membership().nodeId(), metrics);
  }

  @Override
  public Future<?> start() {
    environment.onOwner().accept(context);
    SettingValues settings = environment.settings();
    LoopBus opened =
        LoopBus.open(vertx, environment.bus(), environment.time(), environment.limits());
    loop = opened;
    ImagePublications publications =
        new ImagePublications(
            new ImagePublisher(opened, environment.latest(), environment.shards()));
    ControllerDriver driver =
        new ControllerDriver(
            environment.membership().nodeId(),
            environment.log(),
            new Controller(
                settings, environment.random(), environment.memory(), environment.ignoresCase()),
            state -> {
              environment.latest().setControllerTerm(state.controllerTerm());
              meters.onCommitted(state.cluster(), true);
              if (!VersionFloor.excludes(state.cluster())) {
                publications.committed(state.cluster());
              }
            },
            environment.onFailure());
    int sessionMs = settings.get(ControllerSettings.BROKER_SESSION_TIMEOUT_MS);
    ReplicaStartClient starts =
        new ReplicaStartClient(
            opened, environment.membership().nodeId(), environment.shards(), driver::committed);
    ControllerService service =
        new ControllerService(
            driver,
            new BrokerSupervisor(driver, sessionMs, sessionMs),
            environment.time(),
            new TierRemovals(settings, driver::committed, starts)::check);
    MetadataRequestHandler requests =
        new MetadataRequestHandler(
            withPositions(service, driver, opened),
            publications,
            environment.membership().nodeId(),
            settings.get(ServerSettings.METADATA_PENDING_MAX));
    driver.start();
    return Future.fromCompletionStage(driver.join(environment.membership()))
        .compose(joined -> publications.published())
        .onSuccess(published -> registration = requests.listen(environment.bus()));
  }

  /** A channel that, in place of heartbeats, reports the positions that a command waits for. */
  private ControllerChannel withPositions(
      ControllerService service, ControllerDriver driver, LoopBus opened) {
    PartitionClient shards =
        new BusPartitionClient(
            opened,
            Stream.generate(environment.limits()::newAdmission)
                .limit(environment.shards())
                .toList(),
            () -> 0);
    return (command, timeoutMs) ->
        execute(service, command)
            .recover(
                refusal -> {
                  BrokerImage self =
                      driver.committed().broker(environment.membership().nodeId()).orElseThrow();
                  List<PartitionId> wanted = driver.read(c -> c.brokers().positionsWanted(self));
                  if (wanted.isEmpty() || !needsPositions(command)) {
                    return Future.failedFuture(refusal);
                  }
                  return shards
                      .describeLogs(
                          wanted,
                          environment.time().monotonicNanos()
                              + TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                      .compose(
                          reply -> {
                            driver.inform(
                                c -> c.brokers().onPositions(self, reply.positions(wanted)));
                            return execute(service, command);
                          });
                });
  }

  private static boolean needsPositions(ControllerCommand<?> command) {
    return command instanceof ControllerCommand.AcceptLoss
        || command instanceof ControllerCommand.ElectLeaders;
  }

  private static Future<ControllerResult> execute(
      ControllerService service, ControllerCommand<?> command) {
    if (command instanceof ControllerCommand.DrainBroker
        || command instanceof ControllerCommand.Rebalance
        || command instanceof ControllerCommand.PlanMoves) {
      return Future.failedFuture(
          new StreamException(
              ErrorCode.POLICY_VIOLATION,
              "this is a single-node cluster, so nothing can be moved to another node; start nodes"
                  + " with cluster.seeds to form a cluster"));
    }
    return service.execute(command);
  }

  @Override
  public Future<?> stop() {
    meters.close();
    if (registration != null) {
      registration.close();
    }
    return Future.fromCompletionStage(environment.log().close())
        .onComplete(
            closed -> {
              if (loop != null) {
                loop.close();
              }
            });
  }
}
