package io.millrace.verticle;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Relay;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.request.Addresses;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The verticle that receives other nodes' requests to this node's shards. Not deployed on a
 * single-node cluster; otherwise deployed once the shards run.
 */
public final class NodeGateway extends VerticleBase {
  /** The sieves of all other nodes may take a sixteenth of the heap. */
  private static final int HEAP_PER_SIEVES = 16;

  private final GatewayEnvironment environment;
  private @Nullable LoopBus loop;
  private @Nullable Relay relay;
  private @Nullable PeerOutbox peerOutbox;
  private @Nullable PeerRequests requests;
  private TypedBus.@Nullable Registration registration;

  public NodeGateway(GatewayEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public Future<?> start() {
    TypedBus bus = environment.bus();
    LoopBus opened = LoopBus.open(vertx, bus, environment.time(), environment.limits());
    loop = opened;
    PeerOutbox.Later later = (delayMs, task) -> vertx.setTimer(delayMs, id -> task.run());
    PeerOutbox toPeers = new PeerOutbox(bus, later);
    peerOutbox = toPeers;
    BusPartitionClient partitions =
        new BusPartitionClient(
            opened, environment.admissions(), () -> environment.latest().get().version());
    PeerRequests taken =
        new PeerRequests(
            partitions,
            partitions.shares(environment.latest()::get),
            partitions.keys(),
            new SievedReads(
                partitions,
                new Outbox(toPeers),
                later,
                this::onWorker,
                environment.time(),
                Runtime.getRuntime().maxMemory() / HEAP_PER_SIEVES),
            new Outbox(toPeers),
            environment.time());
    requests = taken;
    opened.onImage(changed -> environment.onImage().accept(changed.image()));
    environment.onImage().accept(environment.latest().get());
    registration = bus.consume(Addresses.shards(environment.self()), taken::handle);
    relay =
        Relay.open(vertx, bus, environment.self(), environment.latest()::get, environment.time());
    return Future.succeededFuture();
  }

  private <T> Future<T> onWorker(Callable<T> task) {
    return vertx.executeBlocking(task, false);
  }

  @Override
  public Future<?> stop() {
    if (registration != null) {
      registration.close();
    }
    if (requests != null) {
      requests.close();
    }
    if (relay != null) {
      relay.close();
    }
    if (loop != null) {
      loop.close();
    }
    if (peerOutbox != null) {
      peerOutbox.close();
    }
    return Future.succeededFuture();
  }
}
