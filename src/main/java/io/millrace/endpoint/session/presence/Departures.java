package io.millrace.endpoint.session.presence;

import io.millrace.bus.presence.NodePresence;
import io.millrace.bus.presence.RowWrites;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.limit.Permits;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of one loop that have no connection any more, until their deletion is committed. */
final class Departures {
  private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
  private static final int AT_ONCE = 64;
  private static final long RETRY_MS = 1_000;

  /** The time after which a row is looked up once more, in case a failed write has arrived late. */
  private static final long LATE_WRITE_MS = 30_000;

  private final SessionLoop loop;
  private final NodePresence node;
  private final RowWrites writes;
  private final Permits deletions = new Permits(AT_ONCE);

  private record Departure(HeldRow row, boolean isSecondLook) {}

  Departures(SessionLoop loop, NodePresence node, RowWrites writes) {
    this.loop = loop;
    this.node = node;
    this.writes = writes;
  }

  /** Deletes a row after a delay, and then releases its memory. */
  void add(HeldRow row, long delayMs) {
    schedule(new Departure(row, false), delayMs);
  }

  private void schedule(Departure departure, long delayMs) {
    loop.after(delayMs, () -> deletions.acquire(() -> delete(departure)));
  }

  private void delete(Departure departure) {
    loop.image()
        .partition(departure.row.partition)
        .map(exists -> departure.row.delete(writes))
        .orElse(Future.succeededFuture(false))
        .onComplete(result -> onDone(departure, result));
  }

  private void onDone(Departure departure, AsyncResult<Boolean> result) {
    HeldRow row = departure.row;
    if (result.failed()) {
      LOG.debug(
          "cannot delete a presence row, retrying: topic={} cause={}",
          row.name.topic(),
          result.cause().getMessage());
      schedule(departure, RETRY_MS);
    } else if (row.isInDoubt() && !departure.isSecondLook) {
      schedule(new Departure(row, true), LATE_WRITE_MS);
    } else {
      node.release(row.person, row.sizeBytes());
    }
    deletions.release();
  }
}
