package io.millrace.endpoint.session.feed;

import io.millrace.filter.Query;
import io.millrace.model.keys.KeyRanges;
import org.jspecify.annotations.Nullable;

/**
 * The records that one stream needs of a topic. Each interest that is added or removed gives the
 * topic's feeds a new version. A block that was sieved by an earlier version may lack its records.
 *
 * <p>Threading: its stream's event loop. The home of the feeds sets the volatile fields.
 */
public final class Interest {
  final FeedClient client;

  /** Its place among the interests of its loop, whose versions have the same order. */
  final long number;

  final @Nullable Query query;
  final @Nullable KeyRanges keys;
  final boolean needsMisses;

  /** The first version with this interest; the highest while the home has not heard of it. */
  volatile long version = Long.MAX_VALUE;

  volatile WantedQueries.@Nullable Wanted wanted;

  /** The evaluations of its query that it has paid for, or that came before it. */
  volatile long paidEvaluations;

  private final TopicFeeds feeds;

  Interest(
      FeedClient client,
      TopicFeeds feeds,
      long number,
      @Nullable Query query,
      @Nullable KeyRanges keys,
      boolean needsMisses) {
    this.client = client;
    this.feeds = feeds;
    this.number = number;
    this.query = query;
    this.keys = keys;
    this.needsMisses = needsMisses;
  }

  /** Its share of the time in which the feeds have evaluated its query since the last call. */
  public long takeNanos() {
    WantedQueries.Wanted shared = wanted;
    if (shared == null) {
      return 0;
    }
    long evaluations = shared.evaluations();
    long unpaid = evaluations - paidEvaluations;
    paidEvaluations = evaluations;
    return (long) (unpaid * shared.nanosPerStream());
  }

  public void close() {
    client.send(feeds.home, () -> feeds.remove(this));
    client.node.release(feeds);
  }
}
