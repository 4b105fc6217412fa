package io.millrace.share;

import io.millrace.model.Metrics;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The counters of what happens to the records of all queues on a node. */
public final class ShareMeters {
  private final Map<Event, Metrics.Counter> counters = new EnumMap<>(Event.class);

  enum Event {
    DELIVERED,
    ACCEPTED,
    RELEASED,
    REJECTED,
    /** Its lock has ended without an acknowledgement. */
    EXPIRED,
    /** It has ended as a dead letter. */
    DEAD,
    PURGED,
    /** The log has deleted it unfinished. */
    DELETED,
    INVALID_DUE_TIME
  }

  public ShareMeters(Metrics metrics) {
    for (Event event : Event.values()) {
      counters.put(
          event,
          metrics.counter(
              "millrace.queue.records",
              "Queue records at this leader, by outcome.",
              "event",
              event.name().toLowerCase(Locale.ROOT)));
    }
  }

  void add(Event event, long count) {
    Objects.requireNonNull(counters.get(event)).add(count);
  }
}
