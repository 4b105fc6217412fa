package io.millrace.endpoint;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the bytes that wait to be sent on a connection: {@code connection.outstanding.bytes},
 * and the connection's share of the node's {@link OutgoingMemory}. At the limit no more records are
 * written; requests are accepted up to twice the limit, so that a client that reads slowly can
 * still pause or unsubscribe, and then not until it has read.
 *
 * <p>Invariant, apart from the answers to requests in flight and one message of records: {@code
 * bytes waiting <= 2 * outstandingBytes}.
 *
 * <p>It is first in the pipeline, where every flush passes. The node's count follows in steps of
 * {@link #STEP_BYTES}, so small answers that leave at once cost it nothing.
 *
 * <p>Threading: its channel's event loop.
 */
public final class OutboundLimit extends ChannelDuplexHandler {
  /** Fewer bytes than this are neither counted nor a reason to stop writing. */
  static final int STEP_BYTES = 8 * 1024;

  /** How often a connection that does not drain is checked. */
  private static final int LOOK_AGAIN_MS = 200;

  private final Channel channel;
  private final OutgoingMemory memory;
  private final int outstandingBytes;
  private int highBytes;
  private long fileBytes;
  private long countedBytes;
  private boolean lookingAgain;
  private boolean awaitingRoom;
  private @Nullable Runnable whenWritable;

  private OutboundLimit(Channel channel, OutgoingMemory memory, long outstandingBytes) {
    this.channel = channel;
    this.memory = memory;
    this.outstandingBytes = (int) Math.min(Integer.MAX_VALUE, outstandingBytes);
    setHigh(this.outstandingBytes);
  }

  /**
   * Installs the limit on a channel. From then on the channel is unwritable when it has more to
   * send than it may, and writable again when that is down to half.
   *
   * @param outstandingBytes above 0; of no effect if the channel has a limit already
   */
  public static OutboundLimit of(Channel channel, OutgoingMemory memory, long outstandingBytes) {
    OutboundLimit there = channel.pipeline().get(OutboundLimit.class);
    if (there != null) {
      return there;
    }
    OutboundLimit limit = new OutboundLimit(channel, memory, outstandingBytes);
    channel.pipeline().addFirst("outbound-limit", limit);
    channel.closeFuture().addListener(closed -> limit.count(0));
    return limit;
  }

  private void setHigh(int bytes) {
    highBytes = bytes;
    channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(bytes / 2, bytes));
  }

  /**
   * Whether more records may be written; if not, the channel's writability changes once they may.
   */
  public boolean isWritable() {
    update();
    if (!channel.isWritable()) {
      return false;
    }
    if (memory.isUsedUp()) {
      awaitRoom();
      return false;
    }
    return true;
  }

  private void awaitRoom() {
    if (!awaitingRoom) {
      awaitingRoom = true;
      memory.awaitRoom(
          channel.eventLoop(),
          () -> {
            awaitingRoom = false;
            // Everything that waits to write listens for this event only.
            channel.pipeline().fireChannelWritabilityChanged();
          });
    }
  }

  /**
   * Runs an action once records may be written, at once if they may; keeps one action at a time.
   */
  public void whenWritable(Runnable action) {
    if (isWritable()) {
      action.run();
    } else {
      whenWritable = action;
    }
  }

  /** Whether no more requests may be read until {@link #isWritable} is true again. */
  public boolean isExceeded() {
    update();
    return waitingBytes() > 2L * highBytes;
  }

  /** The largest message of records that may be written now; at least {@link #STEP_BYTES}. */
  public int messageBytes() {
    return Math.max(STEP_BYTES, highBytes);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    Runnable waiting = whenWritable;
    if (waiting != null && isWritable()) {
      whenWritable = null;
      waiting.run();
    }
    context.fireChannelWritabilityChanged();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    context.flush();
    lookAgainUntilSent();
  }

  /** A channel sends no event while it drains below its low-water mark. */
  private void lookAgainUntilSent() {
    update();
    if (countedBytes > 0 && !lookingAgain) {
      lookingAgain = true;
      var _ =
          channel
              .eventLoop()
              .schedule(
                  () -> {
                    lookingAgain = false;
                    lookAgainUntilSent();
                  },
                  LOOK_AGAIN_MS,
                  TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Counts bytes of files that were written, which occupy no memory; negative once they are sent.
   */
  void fileBytesWritten(long bytes) {
    fileBytes += bytes;
  }

  /** The bytes that the socket has not taken yet. It takes them as fast as the peer does. */
  public long unsentBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null ? 0 : waiting.totalPendingWriteBytes() - waiting.currentProgress();
  }

  private long waitingBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null ? 0 : waiting.totalPendingWriteBytes();
  }

  private void update() {
    long memoryBytes = waitingBytes() - fileBytes;
    if (memoryBytes < STEP_BYTES) {
      count(0);
    } else if (Math.abs(memoryBytes - countedBytes) >= STEP_BYTES) {
      count(memoryBytes);
    }
    int share = shareBytes();
    if (share != highBytes) {
      setHigh(share);
    }
  }

  private void count(long memoryBytes) {
    long change = memoryBytes - countedBytes;
    if (change != 0) {
      countedBytes = memoryBytes;
      memory.add(change);
    }
  }

  /**
   * The connection's share, rounded to a power of two below the limit, so that the mark seldom
   * moves.
   */
  private int shareBytes() {
    long share = memory.shareBytes();
    if (share >= outstandingBytes) {
      return outstandingBytes;
    }
    return (int) Math.min(Long.highestOneBit(Math.max(share, STEP_BYTES)), outstandingBytes);
  }
}
