package io.millrace.endpoint.session.feed;

import io.millrace.bus.client.StandingReads;
import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Query;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.keys.KeyRanges;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The access of one event loop to its node's feeds.
 *
 * <p>Threading: its loop's event loop, except where a method says otherwise.
 */
public final class FeedClient {
  private static final Logger LOG = LoggerFactory.getLogger(FeedClient.class);

  /** The most bytes that feeds push ahead to a loop which has not asked for more. */
  static final int CREDIT_BYTES = 4 << 20;

  final SessionLoop loop;
  final NodeFeeds node;

  /** The size of the blocks that this loop has been sent and has not taken; for any thread. */
  final AtomicLong unreadBytes = new AtomicLong();

  private final Optional<StandingReads> standingReads;
  private long interests;

  public FeedClient(SessionLoop loop, NodeFeeds node) {
    this.loop = loop;
    this.node = node;
    this.standingReads =
        loop.partitions().standingReads(task -> loop.schedule(Priority.LIVE, task));
  }

  /** The way of a feed to this node's replica; null if the node has no shards. */
  StandingReads.@Nullable Read openRead() {
    return standingReads.map(StandingReads::open).orElse(null);
  }

  /**
   * Tells a topic's feeds of a stream. The stream has to close the result.
   *
   * @param query the stream's; null if it gets the batches as they are stored
   * @param keys the keys outside which it needs no record; null if it may need any
   * @param needsMisses whether it also needs the records that its query does not match
   */
  public Interest announce(
      TopicId topic,
      TopicName name,
      Isolation isolation,
      @Nullable Query query,
      @Nullable KeyRanges keys,
      boolean needsMisses) {
    TopicFeeds feeds = node.acquire(this, new NodeFeeds.Key(topic, isolation), name);
    Interest interest = new Interest(this, feeds, ++interests, query, keys, needsMisses);
    send(feeds.home, () -> feeds.add(interest));
    return interest;
  }

  /**
   * A buffer for the records of a partition's feed. The caller has to close it.
   *
   * @param isFiltered whether its readers have queries, and so can do without the other records
   */
  public FeedBuffer open(
      PartitionId partition, TopicName name, Isolation isolation, boolean isFiltered) {
    NodeFeeds.Key key = new NodeFeeds.Key(partition.topicId(), isolation);
    return new FeedBuffer(this, node.acquire(this, key, name), partition, isFiltered);
  }

  /**
   * Runs a task on a loop: at once on this one, and otherwise after those sent before it.
   *
   * @return false if that loop has stopped
   */
  boolean send(FeedClient to, Runnable task) {
    if (to == this) {
      task.run();
      return true;
    }
    try {
      to.loop.tasks().later(task);
      return true;
    } catch (RejectedExecutionException e) {
      LOG.debug("a feed's message is for an event loop that has stopped", e);
      return false;
    }
  }

  /** Ends the feeds that run on this loop. Their readers on other loops continue from the log. */
  public void close() {
    node.onClosed(this);
  }
}
