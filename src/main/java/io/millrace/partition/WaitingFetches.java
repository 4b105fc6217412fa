package io.millrace.partition;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The waiting fetches of one partition, in order of arrival. Ended ones are removed when the next
 * are added or woken: a fetch of a thousand partitions does not visit each of them to leave.
 */
final class WaitingFetches {
  private static final int FEW = 4;

  private @Nullable List<Place> later;
  private int fullSize = FEW;

  // Mostly one fetch waits, which then needs no other object than this: fetches of many partitions
  // spend their time waiting for memory.
  private @Nullable FetchWatch first;
  private int firstEntry;

  /** The partition's number in a fetch. */
  private record Place(FetchWatch watch, int entry) {
    boolean isEnded() {
      return watch.isEnded();
    }
  }

  void add(FetchWatch watch, int entry) {
    if (later == null && (first == null || first.isEnded())) {
      first = watch;
      firstEntry = entry;
      return;
    }
    List<Place> places = later == null ? new ArrayList<>() : later;
    if (places.size() >= fullSize) {
      places.removeIf(Place::isEnded);
      fullSize = Math.max(FEW, 2 * places.size());
    }
    places.add(new Place(watch, entry));
    later = places;
  }

  void onCommitted(long bytes) {
    if (first == null && later == null) {
      return;
    }
    for (Place place : waiting()) {
      place.watch.onCommitted(place.entry, bytes);
    }
  }

  void fireAll() {
    for (Place place : waiting()) {
      place.watch.onLost(place.entry);
    }
  }

  /** A copy, since a fetch that is woken may be added again at once. */
  private List<Place> waiting() {
    if (first != null && first.isEnded()) {
      first = null;
    }
    if (later != null && later.removeIf(Place::isEnded) && later.isEmpty()) {
      later = null;
    }
    if (later == null) {
      return first == null ? List.of() : List.of(new Place(first, firstEntry));
    }
    List<Place> all = new ArrayList<>(later.size() + 1);
    if (first != null) {
      all.add(new Place(first, firstEntry));
    }
    all.addAll(later);
    return all;
  }
}
