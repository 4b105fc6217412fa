package io.millrace.endpoint.session.feed;

import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocks that a feed has pushed to one reader of its partition. The reader takes a block only
 * if that continues at its offset, in its leader epoch, and was sieved for all its streams. In any
 * other case it reads the log. So a late or lost message costs a read, and never a record.
 *
 * <p>Threading: the reader's event loop.
 */
public final class FeedBuffer {
  final FeedClient client;
  final PartitionId partition;
  final boolean isFiltered;

  private final TopicFeeds feeds;
  private final ArrayDeque<FeedBlock> blocks = new ArrayDeque<>(2);
  private @Nullable Outlet outlet;
  private boolean hasEnded;

  /** The offset up to which the feed is known to have read. */
  private long feedOffset;

  private @Nullable Consumer<Optional<ReadResult>> reader;
  private long wantedOffset;

  /** The newest interest that no sieved block has had yet. */
  private @Nullable Interest newest;

  /** The lowest offset from which the streams with such interests need their records. */
  private long newestFromOffset;

  /** The version that the other streams need. */
  private long leastVersion;

  private long takenVersion = FeedBlock.WHOLE;
  private long takenEndOffset;

  FeedBuffer(FeedClient client, TopicFeeds feeds, PartitionId partition, boolean isFiltered) {
    this.client = client;
    this.feeds = feeds;
    this.partition = partition;
    this.isFiltered = isFiltered;
  }

  /** Notes that the reader serves a stream from this offset on. */
  public void require(Interest interest, long fromOffset) {
    if (interest.version > leastVersion) {
      newestFromOffset = newest == null ? fromOffset : Math.min(newestFromOffset, fromOffset);
      newest = newest == null || newest.number < interest.number ? interest : newest;
    }
  }

  /** Whether the block that was taken last has a stream's records from this offset on. */
  public boolean hasTakenFor(Interest interest, long fromOffset) {
    return takenVersion >= interest.version || fromOffset >= takenEndOffset;
  }

  /**
   * Waits for the records from an offset on.
   *
   * @param whenKnown called once, possibly before this returns; with nothing if the reader has to
   *     read the log
   */
  public void next(long offset, Consumer<Optional<ReadResult>> whenKnown) {
    if (outlet != null && outlet.leaderEpoch != client.loop.leaderEpoch(partition)) {
      unsubscribe();
    }
    reader = whenKnown;
    wantedOffset = offset;
    serve();
  }

  /** Sends a waiting reader to the log. */
  public void stopWaiting() {
    answer(Optional.empty());
  }

  private void serve() {
    if (reader == null) {
      return;
    }
    while (!blocks.isEmpty() && blocks.element().nextOffset() <= wantedOffset) {
      take().release();
    }
    if (!blocks.isEmpty() && blocks.element().fromOffset() <= wantedOffset) {
      offer(take());
    } else if (hasEnded || wantedOffset < feedOffset) {
      hasEnded = false;
      stopWaiting();
    } else {
      ask();
    }
  }

  private void offer(FeedBlock block) {
    if (!isComplete(block)) {
      block.release();
      stopWaiting();
      return;
    }
    if (newest != null && block.version() != FeedBlock.WHOLE && block.version() >= newest.version) {
      leastVersion = block.version();
      newest = null;
    }
    takenVersion = block.version();
    takenEndOffset = block.nextOffset();
    answer(Optional.of(block.read()));
  }

  private boolean isComplete(FeedBlock block) {
    return block.version() == FeedBlock.WHOLE
        || (isFiltered
            && block.version() >= leastVersion
            && (newest == null
                || block.version() >= newest.version
                || block.nextOffset() <= newestFromOffset));
  }

  private void answer(Optional<ReadResult> records) {
    Consumer<Optional<ReadResult>> waiting = reader;
    reader = null;
    if (waiting != null) {
      waiting.accept(records);
    }
  }

  private void ask() {
    Outlet own = outlet == null ? new Outlet(this, client.loop.leaderEpoch(partition)) : outlet;
    long offset = wantedOffset;
    outlet = own;
    if (!client.send(feeds.home, () -> feeds.onDemand(own, offset))) {
      onEnded(own);
    }
  }

  private FeedBlock take() {
    FeedBlock block = blocks.remove();
    client.unreadBytes.addAndGet(-block.heapBytes());
    return block;
  }

  void onPushed(Outlet from, FeedBlock block) {
    if (from == outlet) {
      blocks.add(block);
      onFeedAt(from, block.nextOffset());
    } else {
      client.unreadBytes.addAndGet(-block.heapBytes());
      block.release();
    }
  }

  void onFeedAt(Outlet from, long offset) {
    if (from == outlet) {
      feedOffset = Math.max(feedOffset, offset);
      serve();
    }
  }

  /** The reader then reads the log once before it asks again, so a failing feed cannot spin. */
  void onEnded(Outlet from) {
    if (from == outlet) {
      unsubscribe();
      hasEnded = true;
      serve();
    }
  }

  private void unsubscribe() {
    Outlet own = outlet;
    outlet = null;
    feedOffset = 0;
    while (!blocks.isEmpty()) {
      take().release();
    }
    if (own != null) {
      client.send(feeds.home, () -> feeds.remove(own));
    }
  }

  public void close() {
    reader = null;
    unsubscribe();
    client.node.release(feeds);
  }
}
