package io.millrace.endpoint.session.feed;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The feeds of one topic and isolation level, and the interests of the node's streams in it.
 *
 * <p>Threading: its home.
 */
final class TopicFeeds {
  final NodeFeeds.Key key;
  final TopicName name;
  final FeedClient home;
  final WantedKeys keys;
  final WantedQueries queries = new WantedQueries();

  /** The interests and buffers that have it. {@link NodeFeeds} guards the count. */
  int users;

  private final Map<PartitionId, Feed> feeds = new HashMap<>(2);
  private long version;
  private boolean isClosed;

  TopicFeeds(FeedClient home, NodeFeeds.Key key, TopicName name) {

    this.home = home;
    this.key = key;
    this.name = name;
    this.keys = new WantedKeys(home.loop, this::version);
  }

  /** The number of interests that were added or removed. */
  long version() {
    return version;
  }

  void add(Interest interest) {
    boolean couldSieve = keys.canSieve();
    interest.version = ++version;
    queries.add(interest);
    keys.count(interest.keys, 1);
    if (couldSieve && !keys.canSieve()) {
      List.copyOf(feeds.values()).forEach(Feed::onAllKeysWanted);
    }
  }

  void remove(Interest interest) {
    version++;
    queries.remove(interest);
    keys.count(interest.keys, -1);
  }

  /** Called when a reader waits at an offset. Its first call may start the partition's feed. */
  void onDemand(Outlet outlet, long offset) {
    Feed feed = outlet.feed == null ? feedFor(outlet, offset) : outlet.feed;
    if (feed == null) {
      outlet.end(home);
    } else {
      feed.onDemand(outlet, offset);
    }
  }

  /** Null if the outlet's loop has not heard of the newest leader, or if the home has closed. */
  private @Nullable Feed feedFor(Outlet outlet, long offset) {
    PartitionId partition = outlet.buffer.partition;
    Feed known = feeds.get(partition);
    if (isClosed || (known != null && known.leaderEpoch >= outlet.leaderEpoch)) {
      return known != null && known.leaderEpoch == outlet.leaderEpoch ? known : null;
    }
    Feed feed = new Feed(this, partition, outlet.leaderEpoch, offset);
    feeds.put(partition, feed);
    home.node.countFeeds(1);
    if (known != null) {
      known.close();
    }
    return feeds.get(partition) == feed ? feed : null;
  }

  void remove(Outlet outlet) {
    if (outlet.feed != null) {
      outlet.feed.remove(outlet);
    }
  }

  void remove(Feed feed) {
    feeds.remove(feed.partition, feed);
    home.node.countFeeds(-1);
  }

  void close() {
    isClosed = true;
    List.copyOf(feeds.values()).forEach(Feed::close);
  }
}
