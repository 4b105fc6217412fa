package io.millrace.endpoint;

import io.millrace.bus.MemoryBudget;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A decoder that splits the bytes of a connection into frames: {@code int32 length | message}. It
 * checks the length as soon as it has arrived and reserves memory for the frame before it waits for
 * the frame's bytes; without memory the socket is not read ({@link RequestMemory}).
 *
 * <p>A frame that arrived in one piece is a view of the receive buffer, not a copy. For one that
 * did not there is a buffer of its size, and {@link #roomInFrame} has the rest of a large one
 * received right there. Its memory stays reserved until its last reference is released ({@link
 * ReservedFrame}), or the connection closes before it is whole. Receive buffers count beside their
 * frames, since one waiting frame keeps its whole buffer.
 *
 * <p>Threading: its channel's event loop.
 */
final class FrameDecoder extends ChannelInboundHandlerAdapter implements IncomingRequest {
  private static final int NO_LENGTH = -1;

  private final FrameSocket socket;
  private final MemoryBudget budget;
  private final RequestMemory memory;
  private final IntSupplier maxFrameBytes;
  private final Consumer<StreamException> onMalformed;
  private final ReceivedBytes received = new ReceivedBytes();
  private @Nullable ByteBuf frame;
  private int length = NO_LENGTH;
  private int lengthBytes;
  private int lengthSoFar;
  private boolean broken;
  private boolean progress;
  private @Nullable Remainder remainder;
  private Runnable whenInactive = this::giveUp;

  /** Null once a frame has begun. */
  private @Nullable Consumer<ForeignProtocol> whenForeign;

  /** The receiver of the frames that outlive the channel and its pipeline. */
  private record Remainder(Consumer<ByteBuf> frames, Runnable whenDone) {}

  FrameDecoder(
      FrameSocket socket,
      MemoryBudget memory,
      IntSupplier maxFrameBytes,
      Consumer<StreamException> onMalformed) {
    this.socket = socket;
    this.budget = memory;
    this.memory =
        new RequestMemory(memory, socket.executor(), heldUp -> socket.setMemoryGranted(!heldUp));
    this.maxFrameBytes = maxFrameBytes;
    this.onMalformed = onMalformed;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    socket.onReadable(
        () -> {
          // Whole frames may have been waiting for this memory only.
          cut(context);
          if (!socket.isDisconnected()) {
            context.fireChannelReadComplete();
          }
        });
  }

  /** The allocator of its channel's receive buffers, unless that has TLS. */
  FrameBufferAllocator newAllocator() {
    return new FrameBufferAllocator(
        this::roomInFrame, () -> isReadToEnd() ? Long.MAX_VALUE : budget.maxBufferBytes());
  }

  /**
   * Whether a read is one of those that empty the socket of a peer that has closed it, although
   * reading is paused. {@link UnreadRequests} counts those bytes.
   */
  private boolean isReadToEnd() {
    return !socket.mayRead() && !socket.isTls();
  }

  /**
   * One more reference of the incomplete frame, whose remaining bytes are to be received behind its
   * writer index and then passed to {@link #channelRead}; null if the next bytes need a buffer of
   * their own, or fewer than this are missing.
   */
  private @Nullable ByteBuf roomInFrame(int minBytes) {
    ByteBuf begun = frame;
    return begun != null && received.isEmpty() && begun.writableBytes() >= minBytes
        ? begun.retain()
        : null;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    progress |= bytes.isReadable();
    if (isFrame(bytes)) {
      bytes.release(); // The bytes were received in place.
    } else if (isReadToEnd()) {
      received.add(bytes);
    } else {
      received.add(ReservedFrame.ofReceived(context.alloc(), bytes, budget));
    }
    cut(context);
  }

  @SuppressWarnings("ReferenceEquality") // The same buffer, not an equal one.
  private boolean isFrame(ByteBuf bytes) {
    return bytes == frame;
  }

  private void cut(ChannelHandlerContext context) {
    boolean more = true;
    while (more && !broken && socket.mayRead()) {
      more = length == NO_LENGTH ? readLength() : readFrame(context);
    }
    if (broken) {
      received.release();
    }
    if (remainder != null && unreadBytes() == 0) {
      giveUp();
    }
  }

  /** Returns false if nothing more can be done now. */
  private boolean readLength() {
    while (lengthBytes < FrameSocket.LENGTH_BYTES && !received.isEmpty()) {
      lengthSoFar = lengthSoFar << Byte.SIZE | received.readByte();
      lengthBytes++;
    }
    if (lengthBytes < FrameSocket.LENGTH_BYTES) {
      return false;
    }
    lengthBytes = 0;
    return begin(lengthSoFar);
  }

  /** Returns false if nothing more can be done now. */
  private boolean readFrame(ChannelHandlerContext context) {
    if (memory.isYielded() && (received.isEmpty() || !memory.askAgain())) {
      return false;
    }
    ByteBuf whole = frame;
    if (whole == null && received.hasInOne(length)) {
      whole = received.readView(length);
    } else {
      if (whole == null) {
        whole = context.alloc().directBuffer(length, length);
        frame = whole;
      } else if (whole.capacity() < length) {
        whole.capacity(length);
      }
      received.moveTo(whole);
      if (whole.isWritable()) {
        return false;
      }
    }
    frame = null;
    length = NO_LENGTH;
    memory.restartClock();
    ByteBuf reserved = memory.end(context.alloc(), whole);
    socket.turns.beforeRequest();
    if (remainder == null) {
      context.fireChannelRead(reserved);
    } else {
      remainder.frames().accept(reserved);
    }
    socket.turns.afterRequest();
    return true;
  }

  @Override
  public RequestMemory memory() {
    return memory;
  }

  @Override
  public boolean isIncomplete() {
    return socket.mayRead()
        && !broken
        && (length != NO_LENGTH || lengthBytes > 0 || !received.isEmpty());
  }

  @Override
  public long receivedBytes() {
    ByteBuf begun = frame;
    return begun == null ? 0 : begun.writerIndex();
  }

  @Override
  public void releaseRest() {
    ByteBuf begun = frame;
    if (begun != null) {
      begun.capacity(begun.writerIndex());
    }
    memory.releaseRest(receivedBytes());
  }

  @Override
  public void refuse(StreamException reason) {
    onMalformed.accept(reason);
  }

  @Override
  public String peer() {
    return socket.peer();
  }

  /** Whether bytes arrived since the last call. */
  boolean takeProgress() {
    boolean came = progress;
    progress = false;
    return came;
  }

  /** Checks a frame's length and reserves its memory; false if reading must pause. */
  private boolean begin(int frameBytes) {
    int max = maxFrameBytes.getAsInt();
    if (frameBytes <= 0 || frameBytes > max) {
      broken = true;
      Optional<ForeignProtocol> foreign = ForeignProtocol.of(frameBytes);
      if (whenForeign != null && foreign.isPresent()) {
        whenForeign.accept(foreign.get());
        return false;
      }
      onMalformed.accept(
          frameBytes > 0
              ? new StreamException(
                  ErrorCode.FRAME_TOO_LARGE,
                  "a frame of " + frameBytes + " bytes is announced, the limit is " + max)
              : new StreamException(
                  ErrorCode.INVALID_REQUEST,
                  "a frame of "
                      + frameBytes
                      + " bytes is announced; a frame is a 32-bit big-endian length above 0,"
                      + " followed by that many bytes"));
      return false;
    }
    whenForeign = null;
    length = frameBytes;
    return memory.begin(frameBytes);
  }

  /** Sets the action for a connection that begins with another protocol, which must close it. */
  void onForeign(Consumer<ForeignProtocol> action) {
    whenForeign = action;
  }

  /**
   * Sets the action for the end of the channel, which must call {@link #drain} or {@link #giveUp}.
   */
  void onInactive(Runnable action) {
    whenInactive = action;
  }

  /** The received bytes that may still become frames. */
  long unreadBytes() {
    ByteBuf begun = frame;
    boolean isWhole = begun != null && begun.writerIndex() == length;
    return broken || !socket.isServed() ? 0 : received.sizeBytes() + (isWhole ? length : 0);
  }

  /** See {@link MemoryBudget#maxInFlightBytes}. */
  long maxInFlightBytes() {
    return budget.maxInFlightBytes();
  }

  ReceivedBytes received() {
    return received;
  }

  /** Passes on the remaining frames of a closed channel, as fast as their handler reads. */
  void drain(Consumer<ByteBuf> frames, Runnable whenDone) {
    remainder = new Remainder(frames, whenDone);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (remainder == null) {
      giveUp();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    socket.setDisconnected();
    whenInactive.run();
    context.fireChannelInactive();
  }

  /** Discards what has not been passed on. */
  void giveUp() {
    broken = true;
    received.release();
    ByteBuf begun = frame;
    frame = null;
    if (begun != null) {
      begun.release();
    }
    memory.close();
    Remainder ended = remainder;
    remainder = null;
    if (ended != null) {
      ended.whenDone().run();
    }
  }
}
