package io.millrace.verticle.shard;

import io.millrace.model.TopicId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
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
  record Place(HostedPartition hosted, Route route, long dueNanos, long number)
      implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      return dueNanos == other.dueNanos
          ? Long.compare(number, other.number)
          : Long.signum(dueNanos - other.dueNanos);
    }
  }

  /** The partitions on an awaited route, by topic. */
  private static final class Lane {
    private final Map<TopicId, ArrayDeque<HostedPartition>> byTopic = new HashMap<>();
    private final ArrayDeque<ArrayDeque<HostedPartition>> turns = new ArrayDeque<>();

    void add(HostedPartition hosted) {
      ArrayDeque<HostedPartition> ofTopic =
          byTopic.computeIfAbsent(topicOf(hosted), _ -> new ArrayDeque<>(2));
      if (ofTopic.isEmpty()) {
        turns.add(ofTopic);
      }
      ofTopic.add(hosted);
    }

    /** Both searches end at once for the partition whose turn it is. */
    void remove(HostedPartition hosted) {
      ArrayDeque<HostedPartition> ofTopic = Objects.requireNonNull(byTopic.get(topicOf(hosted)));
      ofTopic.remove(hosted);
      turns.remove(ofTopic);
      if (ofTopic.isEmpty()) {
        byTopic.remove(topicOf(hosted));
      } else {
        turns.add(ofTopic);
      }
    }

    @Nullable HostedPartition first() {
      return turns.isEmpty() ? null : turns.element().element();
    }
  }

  private final Lane shared = new Lane();
  private final Lane own = new Lane();
  private final NavigableSet<Place> later = new TreeSet<>();
  private long lastNumber;
  private int size;

  /** Adds or moves a partition. It keeps its place while its route and its time stay the same. */
  void put(HostedPartition hosted, Route route) {
    long dueNanos = route == Route.LATER ? hosted.partition().flushDueNanos() : 0;
    Place before = hosted.flushPlace;
    if (before != null && before.route() == route && before.dueNanos() == dueNanos) {
      return;
    }
    remove(hosted);
    Place place = new Place(hosted, route, dueNanos, ++lastNumber);
    hosted.flushPlace = place;
    size++;
    if (route == Route.LATER) {
      later.add(place);
    } else {
      lane(route).add(hosted);
    }
  }

  /** Removes a partition, and passes the turn to the next topic. */
  void remove(HostedPartition hosted) {
    Place place = hosted.flushPlace;
    if (place == null) {
      return;
    }
    hosted.flushPlace = null;
    size--;
    if (place.route() == Route.LATER) {
      later.remove(place);
    } else {
      lane(place.route()).remove(hosted);
    }
  }

  /** The partition whose turn it is on a route; null if there is none. */
  @Nullable HostedPartition first(Route route) {
    if (route == Route.LATER) {
      return later.isEmpty() ? null : later.first().hosted();
    }
    return lane(route).first();
  }

  /** Whether another partition waits on an awaited route. */
  boolean hasAwaitedBesides(HostedPartition hosted) {
    Place place = hosted.flushPlace;
    return size - later.size() > (place == null || place.route() == Route.LATER ? 0 : 1);
  }

  int size() {
    return size;
  }

  private Lane lane(Route route) {
    return route == Route.SHARED ? shared : own;
  }

  private static TopicId topicOf(HostedPartition hosted) {
    return hosted.partition().id().topicId();
  }
}
