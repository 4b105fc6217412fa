package io.millrace.verticle.coordinator;

import io.millrace.bus.Alarm;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.coordinator.Coordinator;
import io.millrace.model.PartitionId;
import io.millrace.model.config.ServerSettings;
import io.millrace.verticle.Outbox;
import io.millrace.verticle.PeerOutbox;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CoordinatorRuntime} connected to the event loop of a verticle: to the bus, to images and
 * to timers.
 *
 * <p>Threading: the verticle's context.
 *
 * @param <C> the coordinators
 * @param <R> the records of their log
 * @param <T> their replies
 */
public final class CoordinatorHost<C extends Coordinator<R, T>, R, T> {
  private static final long WARN_AFTER_MINUTES = 1;

  private final CoordinatorType<C, R, T> type;
  private final NodeEnvironment node;
  private final Context context;
  private final Alarm alarm;
  private final @Nullable PeerOutbox peerOutbox;
  private final CoordinatorRuntime<C, R, T> runtime;
  private final LoopBus loop;
  private final WorkerExecutor worker;
  private final PartitionClient partitions;
  private final List<TypedBus.Registration> registrations = new ArrayList<>();

  /**
   * Creates the runtime; its coordinators begin to load.
   *
   * @param loop the bus of the verticle's loop, which is closed with this host
   */
  public CoordinatorHost(
      Vertx vertx, LoopBus loop, NodeEnvironment node, CoordinatorType<C, R, T> type) {
    this.type = type;
    this.node = node;
    this.context = vertx.getOrCreateContext();
    this.alarm =
        new Alarm(
            vertx, node.time(), node.settings().get(ServerSettings.BUS_TICK_MS), this::onAlarm);
    TypedBus bus = node.bus();
    this.peerOutbox =
        bus.selfKey().isEmpty()
            ? null
            : new PeerOutbox(bus, (delayMs, task) -> vertx.setTimer(delayMs, id -> task.run()));
    this.runtime =
        new CoordinatorRuntime<>(
            type,
            node.self(),
            node.latest()::get,
            peerOutbox == null ? new Outbox(bus) : new Outbox(peerOutbox),
            this::runInNextPass,
            this::logOf,
            node.time());
    this.loop = loop;
    this.worker =
        vertx.createSharedWorkerExecutor(
            type.kind().label() + "-load",
            type.limits().loadThreads(),
            WARN_AFTER_MINUTES,
            TimeUnit.MINUTES);
    this.partitions = new BusPartitionClient(loop, node.admissions(), this::imageVersion);
    loop.onImage(changed -> runtime.run(() -> runtime.onImage(changed.image())));
    runtime.run(() -> runtime.onImage(node.latest().get()));
  }

  private CoordinatorLog<R> logOf(PartitionId partition) {
    return new BusCoordinatorLog<>(
        partition,
        partitions,
        type,
        worker,
        this::imageVersion,
        runtime::run,
        runtime::runLater,
        node.time(),
        node.settings());
  }

  private long imageVersion() {
    return node.latest().get().version();
  }

  private void onAlarm() {
    runtime.run(runtime::tick);
  }

  /** Runs a pass later, then sets the alarm to the next deadline. */
  private void runInNextPass(Runnable pass) {
    context.runOnContext(
        ignored -> {
          pass.run();
          long deadlineNanos = runtime.nextDeadlineNanos();
          if (deadlineNanos != Long.MAX_VALUE) {
            alarm.by(deadlineNanos);
          }
        });
  }

  public CoordinatorRuntime<C, R, T> runtime() {
    return runtime;
  }

  /**
   * Accepts requests of this node and, in a cluster, of the others, until this host is closed.
   *
   * @param handler gets each request as an event of the runtime
   */
  public void serve(Consumer<CoordinatorRequest> handler) {
    Consumer<CoordinatorRequest> consumer = request -> runtime.run(() -> handler.accept(request));
    TypedBus bus = node.bus();
    registrations.add(bus.consume(Addresses.coordinators(type.kind()), consumer));
    if (bus.selfKey().isPresent()) {
      registrations.add(
          bus.consume(Addresses.nodeCoordinators(node.self(), type.kind()), consumer));
    }
  }

  /** Accepts no more requests, fails all waiting ones and stops the coordinators. */
  public void close() {
    registrations.forEach(TypedBus.Registration::close);
    alarm.cancel();
    runtime.stop();
    if (peerOutbox != null) {
      peerOutbox.close();
    }
    loop.close();
    worker.close();
  }
}
