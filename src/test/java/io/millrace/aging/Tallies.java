package io.millrace.aging;

import io.millrace.testing.Await;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The counts of a run's events and of the records that were read. Thread-safe. */
final class Tallies {
  static final String READ = "read: ";
  static final String MISSING = "missing: ";

  private final Map<Event, Long> counts = new EnumMap<>(Event.class);
  private final Map<Event, Set<?>> present = new EnumMap<>(Event.class);
  private final List<Ledger.Reader> readers = new ArrayList<>();

  synchronized Ledger.Reader reader(Ledger ledger, String name) {
    Ledger.Reader reader = ledger.new Reader(name);
    readers.add(reader);
    return reader;
  }

  synchronized void count(Event event) {
    counts.merge(event, 1L, Long::sum);
  }

  /** Counts the event for each thing of the last call that is no longer there. */
  synchronized void countGone(Event event, Collection<?> things) {
    Set<?> now = Set.copyOf(things);
    long gone = present.getOrDefault(event, now).stream().filter(old -> !now.contains(old)).count();
    present.put(event, now);
    counts.merge(event, gone, Long::sum);
  }

  synchronized Tallies requireAllRead() {
    readers.forEach(each -> Await.require(each.missing() == 0, each.name() + " lacks records"));
    return this;
  }

  synchronized void writeTo(Journal journal) {
    for (Event event : Event.values()) {
      journal.add(event.name(), counts.getOrDefault(event, 0L));
    }
    for (Ledger.Reader reader : readers) {
      journal.add(READ + reader.name(), reader.read());
      journal.add(MISSING + reader.name(), reader.missing());
    }
  }
}
