package io.millrace.verticle;

import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The verticle that takes requests for backups, from this node's endpoints and from those of other
 * nodes.
 */
public final class BackupRequestVerticle extends VerticleBase {
  private final TypedBus bus;
  private final NodeId self;
  private final Function<BackupRequest, BackupReply> backups;
  private final Outbox outbox;
  private final List<TypedBus.Registration> registrations = new ArrayList<>();

  public BackupRequestVerticle(
      TypedBus bus, NodeId self, Function<BackupRequest, BackupReply> backups) {
    this.bus = bus;
    this.self = self;
    this.backups = backups;
    this.outbox = new Outbox(bus);
  }

  @Override
  public Future<?> start() {
    registrations.add(bus.consume(Addresses.backups(), this::answer));
    if (bus.selfKey().isPresent()) {
      registrations.add(bus.consume(Addresses.nodeBackups(self), this::answer));
    }
    return Future.succeededFuture();
  }

  private void answer(BackupRequest request) {
    outbox.send(request.replyTo(), backups.apply(request));
  }

  @Override
  public Future<?> stop() {
    registrations.forEach(TypedBus.Registration::close);
    return Future.succeededFuture();
  }
}
