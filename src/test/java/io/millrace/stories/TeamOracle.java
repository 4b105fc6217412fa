package io.millrace.stories;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The expectations of a service with several instances. One of them handles each record that met
 * the service's condition when it was written. Outside a queue, that is in the order of its
 * partition. No record is handled twice, unless a connection may have been lost.
 */
final class TeamOracle extends Judge {
  final List<Log> logs = new ArrayList<>();

  /** The condition of the newest release that was started, and of the newest that has joined. */
  Condition allowed = Condition.NONE;

  Condition owed = Condition.NONE;
  boolean mayRepeat;
  private final boolean isOrdered;
  private final Set<Written> due = new HashSet<>();
  private final Set<Written> handled = new HashSet<>();

  TeamOracle(boolean isOrdered) {
    this.isOrdered = isOrdered;
  }

  synchronized void onWriting(Written record) {
    Log log = logs.get(record.partition());
    note("  write %s@%s %s".formatted(log, log.size(), record.value()));
    log.records.add(record);
    if (owed.matches(record)) {
      due.add(record);
    }
  }

  synchronized void onHandled(String instance, int partition, int offset) {
    List<Written> records = logs.get(partition).records;
    Written record = records.get(offset);
    note("    %s has handled %s@%s %s".formatted(instance, partition, offset, record.value()));
    require(allowed.matches(record), "this record does not meet the condition");
    require(handled.add(record) || mayRepeat, "this record is a repeat");
    due.remove(record);
    require(
        !isOrdered || records.subList(0, offset).stream().noneMatch(due::contains),
        "an earlier record was skipped");
    notifyAll();
  }

  /** The offsets that a service has stored with its results. */
  synchronized List<Integer> offsets() {
    return logs.stream()
        .map(
            log ->
                IntStream.range(0, log.size())
                        .filter(at -> handled.contains(log.records.get(at)))
                        .max()
                        .orElse(-1)
                    + 1)
        .toList();
  }

  synchronized int handledCount() {
    return handled.size();
  }

  @Override
  String missing() {
    return due.stream().map(Written::toString).findFirst().orElse(null);
  }
}
