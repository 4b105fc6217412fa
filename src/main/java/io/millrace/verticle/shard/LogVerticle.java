package io.millrace.verticle.shard;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Ticks;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.Addresses;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.verticle.Outbox;
import io.millrace.verticle.PeerOutbox;
import io.millrace.verticle.replication.ReplicaPeers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of one log shard: passes messages and timer ticks to it, and sends its replies. It
 * is deployed on an event loop; the shard itself runs on the thread that {@code log.threading}
 * determines.
 *
 * <p>Its deployment completes when it accepts messages. Its undeployment completes when all logs
 * are closed and durable; it fails if one of them could not be closed.
 */
public final class LogVerticle extends VerticleBase {
  private static final long UPKEEP_MS = 1_000;

  private final ShardEnvironment environment;
  private final TimeSource time;
  private final Metrics.Timer loopLag;
  private final List<TypedBus.Registration> registrations = new ArrayList<>();
  private @Nullable Ticks upkeep;
  private @Nullable LoopBus replicaLoop;
  private @Nullable PeerOutbox peerOutbox;

  // Set when it is deployed; an undeployed verticle is not used.
  @SuppressWarnings("NullAway.Init")
  private WorkerExecutor worker;

  @SuppressWarnings("NullAway.Init")
  private ShardThread thread;

  @SuppressWarnings("NullAway.Init")
  private WorkerTasks tasks;

  @SuppressWarnings("NullAway.Init")
  private Shard shard;

  @SuppressWarnings("NullAway.Init")
  private ShardTicker ticker;

  public LogVerticle(ShardEnvironment environment) {
    this.environment = environment;
    this.time = environment.time();
    this.loopLag =
        environment
            .metrics()
            .timer(
                "millrace.event.loop.lag",
                "Delay of an event loop's timer, caused by other work on the loop.",
                "loop",
                Integer.toString(environment.shard()));
  }

  @Override
  public Future<?> start() {
    SettingValues settings = environment.settings();
    ticker = new ShardTicker(context, time, this::onFlushTick);
    worker = vertx.createSharedWorkerExecutor("log-shard-" + environment.shard(), 1);
    thread =
        new ShardThread(
            environment.shard(),
            settings.get(LogSettings.LOG_THREADING),
            settings.get(LogSettings.LOG_THREADING_STALL_MS),
            settings.get(LogSettings.LOG_THREADING_QUIET_MS),
            worker);
    tasks = new WorkerTasks(vertx, context, this::onTaskDone, settings, environment.limits());
    shard =
        new Shard(
            environment,
            openOutbox(),
            tasks,
            nanos -> thread.onWrite(nanos, time.monotonicNanos()),
            environment.isAlone() ? (leader, question, nobody) -> nobody.onEnd() : openPeers(),
            this::askCoordinator,
            new BusSharePeers(
                environment, task -> context.runOnContext(v -> task.run()), this::run),
            event -> context.runOnContext(v -> run(event)),
            this::runAfterOthers);
    int number = environment.shard();
    if (!environment.isAlone()) {
      registrations.add(
          environment
              .bus()
              .consume(
                  Addresses.shardReplicas(number), r -> runRoutine(() -> shard.onReplicaFetch(r))));
    }
    registrations.add(
        environment.bus().consume(Addresses.shard(number), r -> run(() -> shard.onRequest(r))));
    registrations.add(
        environment.bus().consume(Addresses.shardImages(number), i -> run(() -> shard.onImage(i))));
    upkeep = Ticks.every(vertx, time, UPKEEP_MS, () -> runRoutine(shard::onUpkeepTick));
    return Future.succeededFuture();
  }

  /**
   * Creates the outbox. It retries replies to other nodes on a full connection, since a follower
   * would otherwise wait until its deadline.
   */
  private Outbox openOutbox() {
    if (environment.isAlone()) {
      return new Outbox(environment.bus());
    }
    PeerOutbox toPeers = new PeerOutbox(environment.bus(), this::later);
    peerOutbox = toPeers;
    return new Outbox(toPeers);
  }

  private void later(long delayMs, Runnable task) {
    context.runOnContext(v -> vertx.setTimer(delayMs, id -> run(task)));
  }

  /**
   * Connects the shard to other nodes' leaders. The bus belongs to the event loop, while the shard
   * may run on another thread.
   */
  private ReplicaPeers openPeers() {
    LoopBus loop =
        LoopBus.open(vertx, environment.bus(), time, BusLimits.of(environment.settings()));
    replicaLoop = loop;
    // The shard sends its fetches after each event.
    environment
        .limits()
        .fetchWindows()
        .wakeWith(environment.shard(), () -> context.runOnContext(v -> runRoutine(() -> {})));
    ReplicaClient client = new ReplicaClient(loop);
    ArrivedReplies replies =
        new ArrivedReplies(event -> context.runOnContext(v -> runRoutine(event)), ticker::onWork);
    return (leader, question, listener) ->
        context.runOnContext(v -> client.fetch(leader, question, replies.passingTo(listener)));
  }

  /** Asks on the event loop, which the clients belong to. */
  private void askCoordinator(
      TransactionRequest<TransactionReply.Done> request,
      long deadlineNanos,
      Consumer<TransactionReply.Done> whenAnswered) {
    context.runOnContext(
        v ->
            Future.succeededFuture(environment.transactions())
                .compose(clients -> clients.get().ask(request, deadlineNanos))
                .otherwise(LogVerticle::undecided)
                .onSuccess(answer -> run(() -> whenAnswered.accept(answer))));
  }

  private static TransactionReply.Done undecided(Throwable failure) {
    ErrorCode error =
        failure instanceof StreamException refused
            ? refused.code()
            : ErrorCode.COORDINATOR_NOT_AVAILABLE;
    return new TransactionReply.Done(error, String.valueOf(failure.getMessage()));
  }

  private void run(Runnable event) {
    ticker.onWork();
    runRoutine(event);
  }

  /** Runs an event that an idle shard has too, and that therefore leaves its ticks slow. */
  private void runRoutine(Runnable event) {
    thread.execute(() -> shard.run(event));
  }

  /** Called on the shard's thread; runs an event after those that wait. */
  private void runAfterOthers(Runnable event) {
    if (!thread.tryQueueOnWorker(() -> shard.run(event))) {
      context.runOnContext(v -> run(event));
    }
  }

  private void onTaskDone(Runnable callback) {
    ticker.onTaskDone();
    runRoutine(callback);
  }

  private void onFlushTick(long lateNanos) {
    loopLag.recordNanos(lateNanos);
    thread.tick(time.monotonicNanos());
    runRoutine(shard::onFlushTick);
  }

  @Override
  public Future<?> stop() {
    registrations.forEach(TypedBus.Registration::close);
    ticker.stop();
    if (upkeep != null) {
      upkeep.cancel();
    }
    if (replicaLoop != null) {
      replicaLoop.close();
    }
    Promise<Void> stopped = Promise.promise();
    PeerOutbox toPeers = peerOutbox;
    if (toPeers != null) {
      run(toPeers::close);
    }
    run(() -> shard.stop(failures -> context.runOnContext(v -> end(failures, stopped))));
    return stopped.future();
  }

  private void end(List<String> failures, Promise<Void> stopped) {
    tasks.close();
    worker.close();
    if (failures.isEmpty()) {
      stopped.complete();
    } else {
      stopped.fail(new IOException("cannot close cleanly: " + String.join("; ", failures)));
    }
  }
}
