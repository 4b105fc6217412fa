package io.millrace.endpoint.session.feed;

import org.jspecify.annotations.Nullable;

/**
 * A feed's connection to one {@link FeedBuffer}, for one leader epoch. It wakes the buffer's loop
 * only for records. Offsets without any are collected, and sent with the next records or tick.
 *
 * <p>Threading: the feed's home.
 */
final class Outlet {
  final FeedBuffer buffer;
  final int leaderEpoch;

  /** Null before it has asked for records. */
  @Nullable Feed feed;

  /** Whether the reader has taken all records, and waits at {@link #wantedOffset}. */
  boolean isWaiting;

  long wantedOffset;

  private long sentOffset = -1;
  private @Nullable FeedBlock held;

  Outlet(FeedBuffer buffer, int leaderEpoch) {
    this.buffer = buffer;
    this.leaderEpoch = leaderEpoch;
  }

  /** Whether the reader's loop has room for another block. */
  boolean hasCredit() {
    return isWaiting || buffer.client.unreadBytes.get() < FeedClient.CREDIT_BYTES;
  }

  /** Sends a block, and takes over its reference. */
  void push(FeedClient home, FeedBlock block, boolean mayHold) {
    FeedBlock before = held;
    boolean continues =
        before != null
            && before.version() == block.version()
            && before.nextOffset() == block.fromOffset();
    if (!continues) {
      flush(home);
    }
    sentOffset = block.nextOffset();
    held =
        before != null && continues
            ? new FeedBlock(block.read(), before.fromOffset(), block.version())
            : block;
    if (!mayHold || !block.isOnlyProgress()) {
      isWaiting = false;
      flush(home);
    }
  }

  /** Sends the collected offsets. */
  void flush(FeedClient home) {
    FeedBlock block = held;
    held = null;
    if (block != null) {
      buffer.client.unreadBytes.addAndGet(block.heapBytes());
      if (!home.send(buffer.client, () -> buffer.onPushed(this, block))) {
        block.release();
      }
    }
  }

  /** Tells a waiting reader if it has missed records before the feed's next block. */
  void tellIfBehind(FeedClient home, long nextOffset) {
    if (wantedOffset < nextOffset && sentOffset < nextOffset) {
      sentOffset = nextOffset;
      isWaiting = false;
      flush(home);
      home.send(buffer.client, () -> buffer.onFeedAt(this, nextOffset));
    }
  }

  void end(FeedClient home) {
    home.send(buffer.client, () -> buffer.onEnded(this));
  }
}
