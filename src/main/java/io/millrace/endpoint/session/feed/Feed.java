package io.millrace.endpoint.session.feed;

import io.millrace.endpoint.session.Pump;
import io.millrace.endpoint.session.Scan;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.record.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The one reader of a node at the end of a partition, for one isolation level and leader epoch. It
 * reads on whenever one of its outlets waits, so a block grows with the load. The other outlets get
 * the block within their loop's credit. An outlet without credit is ended, and holds up nobody.
 *
 * <p>If several loops have queries, the feed matches each record once, and gives each loop its
 * matches. An error or another leader ends the feed.
 *
 * <p>Threading: its home.
 */
final class Feed {
  final PartitionId partition;
  final int leaderEpoch;

  private final TopicFeeds topic;
  private final FeedClient home;
  private final FeedSource source;
  private final List<Outlet> outlets = new ArrayList<>(1);
  private final Pump pump = new Pump(this::step);

  /** The blocks that outlets with queries have yet to get. The first is being matched. */
  private final ArrayDeque<FeedBlock> unmatched = new ArrayDeque<>(2);

  private int filteredOutlets;
  private long unmatchedBytes;
  private long position;
  private boolean isReading;
  private boolean isPushing;
  private boolean isMatching;
  private boolean isFlushDue;
  private boolean isClosed;

  Feed(TopicFeeds topic, PartitionId partition, int leaderEpoch, long position) {
    this.topic = topic;
    this.home = topic.home;
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.position = position;
    this.source = new FeedSource(topic, partition, leaderEpoch);
  }

  /** Called when an outlet's reader waits for the records from this offset on. */
  void onDemand(Outlet outlet, long offset) {
    if (outlet.feed == null) {
      outlet.feed = this;
      outlets.add(outlet);
      filteredOutlets += outlet.buffer.isFiltered ? 1 : 0;
    } else if (!outlets.contains(outlet)) {
      return;
    }
    outlet.isWaiting = true;
    outlet.wantedOffset = offset;
    boolean isQueued = outlet.buffer.isFiltered && !unmatched.isEmpty();
    outlet.tellIfBehind(home, isQueued ? unmatched.element().fromOffset() : position);
    pump.run();
  }

  void remove(Outlet outlet) {
    if (outlets.remove(outlet)) {
      filteredOutlets -= outlet.buffer.isFiltered ? 1 : 0;
      if (outlets.isEmpty()) {
        close();
      }
    }
  }

  /** Reads again without the sieve, which a new reader has made too narrow. */
  void onAllKeysWanted() {
    if (source.cancelIfSieved()) {
      isReading = false;
      pump.run();
    }
  }

  private void step() {
    if (isClosed || isPushing) {
      return;
    } else if (!isMatching && !unmatched.isEmpty()) {
      match(unmatched.element());
    }
    if (!isReading && !isClosed) {
      readIfWanted();
    }
  }

  private void readIfWanted() {
    long lowestOffset = Long.MAX_VALUE;
    boolean isWanted = false;
    boolean hasWholeBatches = outlets.size() > filteredOutlets;
    for (Outlet outlet : outlets) {
      if (outlet.isWaiting) {
        lowestOffset = Math.min(lowestOffset, outlet.wantedOffset);
        isWanted |= !outlet.buffer.isFiltered || unmatched.isEmpty();
      }
    }
    if (isWanted) {
      isReading = true;
      // Readers that have meanwhile read the log themselves are ahead.
      position = Math.max(position, lowestOffset);
      int maxBytes = hasWholeBatches ? home.loop.limits().messageMaxBytes() : Scan.BLOCK_BYTES;
      source.read(position, maxBytes, this::onRead);
    }
  }

  private void onRead(ReadResult result, long version) {
    isReading = false;
    boolean hasRecords = result.slice().isPresent();
    if (result.error() != ErrorCode.NONE
        || (hasRecords
            ? result.leaderEpoch() != leaderEpoch
            : result.leaderEpoch() > leaderEpoch)) {
      result.releaseRecords();
      close();
      return;
    }
    if (hasRecords) {
      FeedBlock block = new FeedBlock(result, position, version);
      position = block.nextOffset();
      enqueue(block);
      push(outletsThat(false), outlet -> block.retain(), false);
      block.release();
    }
    pump.run();
  }

  private List<Outlet> outletsThat(boolean areFiltered) {
    int count = areFiltered ? filteredOutlets : outlets.size() - filteredOutlets;
    List<Outlet> some = new ArrayList<>(count);
    if (count == 0) {
      return some;
    }
    for (Outlet outlet : outlets) {
      if (outlet.buffer.isFiltered == areFiltered) {
        some.add(outlet);
      }
    }
    return some;
  }

  /** Readers without a query do not wait for the matching, so that can fall behind. */
  private void enqueue(FeedBlock block) {
    List<Outlet> filtered = outletsThat(true);
    if (unmatchedBytes >= FeedClient.CREDIT_BYTES) {
      filtered.forEach(this::end);
    } else if (!filtered.isEmpty()) {
      unmatched.add(block.retain());
      unmatchedBytes += block.heapBytes();
    }
  }

  private void match(FeedBlock block) {
    isMatching = true;
    if (hasQueriesOfSeveralLoops() && !block.read().isSkipped()) {
      BlockMatch.start(topic, block, this::onMatched);
    } else {
      onMatched(loop -> block.retain());
    }
  }

  private boolean hasQueriesOfSeveralLoops() {
    return outlets.size() > 1
        && outletsThat(true).stream().map(outlet -> outlet.buffer.client).distinct().count() > 1;
  }

  private void onMatched(Function<FeedClient, FeedBlock> blockOfLoop) {
    FeedBlock block = unmatched.remove();
    unmatchedBytes -= block.heapBytes();
    isMatching = false; // First, since a push may close the feed.
    push(
        outletsThat(true),
        outlet -> blockOfLoop.apply(outlet.buffer.client),
        !block.read().isSkipped());
    block.release();
    pump.run();
  }

  /** A reader on the home loop may ask for more at once, but all get this block first. */
  private void push(List<Outlet> some, Function<Outlet, FeedBlock> blockOf, boolean mayHold) {
    isPushing = true;
    try {
      for (Outlet outlet : some) {
        if (!outlet.hasCredit()) {
          end(outlet);
        } else if (outlets.contains(outlet)) {
          FeedBlock block = blockOf.apply(outlet);
          if (mayHold && block.isOnlyProgress()) {
            flushAtNextTick();
          }
          outlet.push(home, block, mayHold);
        }
      }
    } finally {
      isPushing = false;
    }
  }

  private void flushAtNextTick() {
    if (!isFlushDue) {
      isFlushDue = true;
      home.loop.after(
          0,
          () -> {
            isFlushDue = false;
            List.copyOf(outlets).forEach(outlet -> outlet.flush(home));
          });
    }
  }

  private void end(Outlet outlet) {
    remove(outlet);
    outlet.end(home);
  }

  /** Stops reading, and sends the remaining readers to the log. */
  void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    topic.remove(this);
    source.cancel();
    while (unmatched.size() > (isMatching ? 1 : 0)) {
      unmatched.removeLast().release();
    }
    List.copyOf(outlets).forEach(this::end);
  }
}
