package io.millrace.verticle;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Relay;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.request.Addresses;
import io.millrace.model.memory.Budget;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A verticle that receives other nodes' requests to this node's shards. A node has one for each
 * event loop, and each serves all shards. A sender stays with one gateway, so its requests keep
 * their order. Not deployed on a single-node cluster; otherwise deployed once the shards run.
 */
public final class NodeGateway extends VerticleBase {
  /** The sieves of all other nodes may take a sixteenth of the heap. */
  private final GatewayEnvironment environment;

  private final int index;
  private final int count;
  private final AtomicLong sieveBytes;
  private final List<TypedBus.Registration> registrations = new ArrayList<>();
  private @Nullable LoopBus loop;
  private @Nullable Relay relay;
  private @Nullable PeerOutbox peerOutbox;
  private @Nullable PeerRequests requests;

  /** A node's only gateway. */
  public NodeGateway(GatewayEnvironment environment) {
    this(environment, 0, 1, new AtomicLong());
  }

  private NodeGateway(GatewayEnvironment environment, int index, int count, AtomicLong sieveBytes) {
    this.environment = environment;
    this.index = index;
    this.count = count;
    this.sieveBytes = sieveBytes;
  }

  /** The gateways of a node with so many event loops. */
  public static List<NodeGateway> forLoops(GatewayEnvironment environment, int loops) {
    int count = Math.min(loops, Addresses.GATEWAY_ADDRESSES);
    AtomicLong sieveBytes = new AtomicLong();
    environment.memory().register(Budget.SIEVES, sieveBytes::get);
    return IntStream.range(0, count)
        .mapToObj(index -> new NodeGateway(environment, index, count, sieveBytes))
        .toList();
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
                sieveBytes,
                () -> environment.memory().limitBytes(Budget.SIEVES)),
            new Outbox(toPeers),
            environment.time());
    requests = taken;
    if (index == 0) {
      opened.onImage(changed -> environment.onImage().accept(changed.image()));
      environment.onImage().accept(environment.latest().get());
      relay =
          Relay.open(vertx, bus, environment.self(), environment.latest()::get, environment.time());
    }
    for (int number = index; number < Addresses.GATEWAY_ADDRESSES; number += count) {
      registrations.add(bus.consume(Addresses.shards(environment.self(), number), taken::handle));
    }
    return Future.succeededFuture();
  }

  private <T> Future<T> onWorker(Callable<T> task) {
    return vertx.executeBlocking(task, false);
  }

  @Override
  public Future<?> stop() {
    registrations.forEach(TypedBus.Registration::close);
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
