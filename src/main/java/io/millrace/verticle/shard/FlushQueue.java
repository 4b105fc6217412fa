package io.millrace.verticle.shard;

import io.millrace.model.TopicId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a shard that wait for a flush, each under its route. On an awaited route the
 * topics take turns, so that a quiet topic does not wait behind all partitions of a busy one.
 *
 * <p>Threading: the shard's thread.
 */
final class FlushQueue {
  /** The ways of a partition's new records to the disk. */
  enum Route {
    /** One fsync of the write-ahead log, together with other partitions. */
    SHARED,
    /** An fsync of its own files, as soon as a thread is free. */
    OWN,
    /** The same in the background, once it is due. */
    LATER
  }

  /** A partition's place; the number keeps equal times in order. */
  private record Place(HostedPartition hosted, Route route, long dueNanos, long number)
      implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      return dueNanos == other.dueNanos
          ? Long.compare(number, other.number)
          : Long.signum(dueNanos - other.dueNanos);
    }
  }

  private final Map<HostedPartition, Place> places = new HashMap<>();
  private final SequencedMap<TopicId, SequencedSet<HostedPartition>> shared = new LinkedHashMap<>();
  private final SequencedMap<TopicId, SequencedSet<HostedPartition>> own = new LinkedHashMap<>();
  private final NavigableSet<Place> later = new TreeSet<>();
  private long lastNumber;

  /** Adds or moves a partition. It keeps its place while its route and its time stay the same. */
  void put(HostedPartition hosted, Route route) {
    long dueNanos = route == Route.LATER ? hosted.partition().flushDueNanos() : 0;
    Place before = places.get(hosted);
    if (before != null && before.route() == route && before.dueNanos() == dueNanos) {
      return;
    }
    remove(hosted);
    Place place = new Place(hosted, route, dueNanos, ++lastNumber);
    places.put(hosted, place);
    if (route == Route.LATER) {
      later.add(place);
    } else {
      turns(route).computeIfAbsent(topicOf(hosted), _ -> new LinkedHashSet<>()).add(hosted);
    }
  }

  /** Removes a partition, and passes the turn to the next topic. */
  void remove(HostedPartition hosted) {
    Place place = places.remove(hosted);
    if (place != null && place.route() == Route.LATER) {
      later.remove(place);
    } else if (place != null) {
      SequencedSet<HostedPartition> ofTopic = turns(place.route()).remove(topicOf(hosted));
      if (ofTopic != null && ofTopic.remove(hosted) && !ofTopic.isEmpty()) {
        turns(place.route()).put(topicOf(hosted), ofTopic);
      }
    }
  }

  /** The partition whose turn it is on a route; null if there is none. */
  @Nullable HostedPartition first(Route route) {
    if (route == Route.LATER) {
      return later.isEmpty() ? null : later.first().hosted();
    }
    return turns(route).isEmpty() ? null : turns(route).firstEntry().getValue().getFirst();
  }

  /** Whether another partition waits on an awaited route. */
  boolean hasAwaitedBesides(HostedPartition hosted) {
    Place place = places.get(hosted);
    return places.size() - later.size() > (place == null || place.route() == Route.LATER ? 0 : 1);
  }

  int size() {
    return places.size();
  }

  private SequencedMap<TopicId, SequencedSet<HostedPartition>> turns(Route route) {
    return route == Route.SHARED ? shared : own;
  }

  private static TopicId topicOf(HostedPartition hosted) {
    return hosted.partition().id().topicId();
  }
}
