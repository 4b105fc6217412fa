package io.millrace.partition;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The partitions of a fetch session on one owner thread, watched also between its fetches, so that
 * a fetch need only read those that have changed. A partition counts as changed until it is {@link
 * #watch watched} anew: a reply that never reaches the reader then hides nothing from it.
 *
 * @param <E> the reader's request for a partition
 */
public final class SessionWatch<E> {
  private final Map<PartitionId, Place> places = new HashMap<>();
  private final Set<Place> changed = new LinkedHashSet<>();
  private final WaitingFetches waiting = new WaitingFetches();
  private long changes;

  /** One partition of the session. */
  final class Place {
    private final Partition partition;
    private Isolation isolation;
    private E entry;

    private Place(Partition partition, Isolation isolation, E entry) {
      this.partition = partition;
      this.isolation = isolation;
      this.entry = entry;
    }

    /** Called when the high watermark has moved, with the new bytes for each kind of reader. */
    void onCommitted(long bytes, long decidedBytes) {
      onChanged();
      long readable = isolation == Isolation.COMMITTED ? decidedBytes : bytes;
      if (readable > 0) {
        waiting.onCommitted(readable);
      }
    }

    /** Called when the partition went away, changed its leader or lost records. */
    void onLost() {
      onChanged();
      waiting.fireAll();
    }

    /** Called when a read would have another result, for which no fetch need be woken. */
    void onChanged() {
      changed.add(this);
      changes++;
    }
  }

  /** Watches a partition from now on, as unchanged; the caller reads it next. */
  public void watch(Partition partition, Isolation isolation, E entry) {
    Place place = places.get(partition.id());
    if (place != null && place.partition == partition) {
      place.isolation = isolation;
      place.entry = entry;
      changed.remove(place);
      return;
    }
    forget(partition.id());
    place = new Place(partition, isolation, entry);
    places.put(partition.id(), place);
    partition.consumerFetches().add(place);
  }

  public void forget(PartitionId id) {
    Place place = places.remove(id);
    if (place != null) {
      changed.remove(place);
      place.partition.consumerFetches().remove(place);
    }
  }

  /** Ends the watch of all partitions. */
  public void end() {
    List.copyOf(places.keySet()).forEach(this::forget);
  }

  /** Counts all partitions as changed, for a cause that they do not report. */
  public void onAllChanged() {
    places.values().forEach(Place::onChanged);
  }

  /** The entries of the changed partitions, in the order of their first change. */
  public List<E> changed() {
    List<E> entries = new ArrayList<>(changed.size());
    for (Place place : changed) {
      entries.add(place.entry);
    }
    return entries;
  }

  /** Passes on the entries of the changed partitions, which then count as unchanged. */
  public void takeChanged(Consumer<E> receiver) {
    changed.forEach(place -> receiver.accept(place.entry));
    changed.clear();
  }

  /** The number of changes so far. */
  public long changes() {
    return changes;
  }

  WaitingFetches waiting() {
    return waiting;
  }
}
