package io.millrace.verticle.shard;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.Lease;
import io.millrace.model.PartitionId;
import io.millrace.partition.Partition;
import io.millrace.partition.SessionWatch;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The watches of the fetch sessions that read from a shard. Their number and size are limited by
 * the slots of the Kafka endpoint.
 *
 * <p>Threading: the shard's thread.
 */
final class WatchedSessions {
  /** Far longer than an endpoint relies on a watch: after this it has listed everything again. */
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(3);

  private final Function<PartitionId, Optional<Partition>> partitions;
  private final Lease lease;
  private final Map<Caller, Session> sessions = new HashMap<>();

  private static final class Session {
    final SessionWatch<FetchRequest.Entry> watch = new SessionWatch<>();
    long deadlineNanos;
  }

  WatchedSessions(Function<PartitionId, Optional<Partition>> partitions, Lease lease) {
    this.partitions = partitions;
    this.lease = lease;
  }

  /** Applies a read's changes to its session's watch, which the first one creates. */
  SessionWatch<FetchRequest.Entry> update(ShardRequest.SessionRead request) {
    Session session =
        sessions.computeIfAbsent(
            new Caller(request.replyTo(), request.session().id()), none -> new Session());
    session.deadlineNanos = request.deadlineNanos();
    SessionWatch<FetchRequest.Entry> watch = session.watch;
    request.session().forgotten().forEach(watch::forget);
    for (FetchRequest.Entry entry : request.read().entries()) {
      partitions
          .apply(entry.partition())
          .ifPresentOrElse(
              partition -> watch.watch(partition, entry.isolation(), entry),
              () -> watch.forget(entry.partition()));
    }
    if (!lease.isValid()) {
      watch.onAllChanged(); // Their readers must hear of it, and look for the new leaders.
    }
    return watch;
  }

  void end(ShardRequest.EndSession request) {
    Session session = sessions.remove(Caller.of(request));
    if (session != null) {
      session.watch.end();
    }
  }

  /** Ends unused watches; a fetch that outlives its session begins one that nobody ends. */
  void expire(long nowNanos) {
    Iterator<Session> each = sessions.values().iterator();
    while (each.hasNext()) {
      Session session = each.next();
      if (nowNanos - session.deadlineNanos > UNUSED_NANOS) {
        session.watch.end();
        each.remove();
      }
    }
  }
}
