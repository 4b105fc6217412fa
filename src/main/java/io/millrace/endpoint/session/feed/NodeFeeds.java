package io.millrace.endpoint.session.feed;

import io.millrace.model.Isolation;
import io.millrace.model.Metrics;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The feeds of one node, by topic and isolation level. The loop of a topic's first reader is the
 * home of its feeds, until the last reader leaves.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeFeeds {
  private final Map<Key, TopicFeeds> topics = new ConcurrentHashMap<>();
  private final AtomicInteger open = new AtomicInteger();
  private volatile Map<Source, Metrics.Counter> bytes = Map.of();

  /** The origins of a feed's records. */
  enum Source {
    /** This node's replica. */
    LOCAL,
    /** Another node, which sends all records. */
    REMOTE,
    /** Another node, which sends the records of some keys. */
    SIEVED
  }

  record Key(TopicId topic, Isolation isolation) {}

  /** Adds the metrics of the feeds. */
  public void measure(Metrics metrics) {
    var _ =
        metrics.gauge(
            "millrace.feeds",
            "Partitions whose end this node follows for its subscribers, once for each isolation"
                + " level.",
            open::get);
    Map<Source, Metrics.Counter> counters = new EnumMap<>(Source.class);
    for (Source source : Source.values()) {
      counters.put(
          source,
          metrics.counter(
              "millrace.feed.bytes",
              "Bytes of record batches that this node's feeds have received.",
              "source",
              source.name().toLowerCase(Locale.ROOT)));
    }
    bytes = counters;
  }

  /** The number of feeds. */
  public int size() {
    return open.get();
  }

  /** Whether no loop uses a topic's feeds. */
  public boolean isUnused() {
    return topics.isEmpty();
  }

  /** The feeds of a topic, which the caller has to release. */
  TopicFeeds acquire(FeedClient client, Key key, TopicName name) {
    return topics.compute(
        key,
        (same, known) -> {
          TopicFeeds feeds = known == null ? new TopicFeeds(client, key, name) : known;
          feeds.users++;
          return feeds;
        });
  }

  void release(TopicFeeds feeds) {
    topics.compute(feeds.key, (same, known) -> --feeds.users == 0 ? null : known);
  }

  /** Ends the feeds whose home closes. */
  void onClosed(FeedClient home) {
    topics.values().stream().filter(feeds -> feeds.home == home).forEach(TopicFeeds::close);
  }

  void countFeeds(int change) {
    open.addAndGet(change);
  }

  void countBytes(Source source, int sizeBytes) {
    Metrics.Counter counter = bytes.get(source);
    if (counter != null) {
      counter.add(sizeBytes);
    }
  }
}
