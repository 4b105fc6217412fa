package io.millrace.verticle.replication;

import io.millrace.bus.ReplicaGateway;
import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Addresses;
import io.millrace.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;

/**
 * The verticle that receives other nodes' replica fetches. It passes each shard of this node its
 * part, which the shard answers itself. There is one per node.
 */
public final class ReplicationVerticle extends VerticleBase {
  private final TypedBus bus;
  private final NodeId self;
  private final ReplicaGateway gateway;
  private final List<TypedBus.Registration> registrations = new ArrayList<>();

  /** Creates the verticle for the given number of shards. */
  public ReplicationVerticle(TypedBus bus, NodeId self, int shards) {
    this.bus = bus;
    this.self = self;
    this.gateway = new ReplicaGateway(bus, shards);
  }

  @Override
  public Future<?> start() {
    registrations.add(bus.consume(Addresses.replicas(self), gateway::split));
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    registrations.forEach(TypedBus.Registration::close);
    return Future.succeededFuture();
  }
}
