package io.millrace.endpoint.admin;

import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.RestoreClient;
import io.millrace.model.Lease;
import io.millrace.model.TimeSource;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The dependencies of admin operations on one event loop. The clients are that loop's.
 *
 * @param nodeId this node's number, once it has one
 * @param requestTimeoutMs the time that a request has
 * @param timers run a task after so many milliseconds
 */
public record AdminServices(
    NodeClients clients,
    NodeSettings settings,
    LinkAdmin.SourceAcls sourceAcls,
    RestoreClient restores,
    SubscriptionCodec subscriptions,
    Lease lease,
    TimeSource time,
    IntSupplier nodeId,
    LongSupplier requestTimeoutMs,
    BiConsumer<Long, Runnable> timers) {

  ClusterImage image() {
    return clients.image();
  }

  /** The monotonic time this many milliseconds from now. */
  long inMs(long delayMs) {
    return time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }

  /** The deadline of a request that begins now. */
  long requestDeadline() {
    return inMs(requestTimeoutMs.getAsLong());
  }

  void after(long delayMs, Runnable task) {
    timers.accept(delayMs, task);
  }

  Future<Void> later(long delayMs) {
    return Future.future(due -> after(delayMs, due::complete));
  }
}
