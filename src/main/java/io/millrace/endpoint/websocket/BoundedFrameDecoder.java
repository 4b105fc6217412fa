package io.millrace.endpoint.websocket;

import io.millrace.bus.MemoryBudget;
import io.millrace.endpoint.IncomingRequest;
import io.millrace.endpoint.IncomingRequests;
import io.millrace.endpoint.RequestMemory;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A decoder of WebSocket frames (RFC 6455) that checks the size of a frame and reserves memory for
 * it as soon as its header has arrived. A fragmented message is one request: its frames keep their
 * memory, and together they have the time that one request has.
 *
 * <p>Threading: its channel's event loop.
 */
final class BoundedFrameDecoder extends WebSocket13FrameDecoder implements IncomingRequest {
  private static final int FINAL = 0x80;
  private static final int CONTROL = 0x08;
  private static final int INCOMPLETE = -1;

  private final WebSocketTransport transport;
  private final IntSupplier maxFrameBytes;
  private final Consumer<StreamException> onRefused;
  private final RequestMemory memory;
  private final IncomingRequests watcher;
  private @Nullable ChannelHandlerContext context;
  private boolean inFrame;
  private boolean control;
  private boolean last;
  private boolean messageOpen;
  private long fragmentBytes;
  private boolean broken;
  private boolean isWatched;

  /**
   * Creates a decoder.
   *
   * @param maxFrameBytes what the client may send at the moment
   * @param watcher has this decoder only during an unfinished message, so that its ticks do not
   *     visit thousands of clients that only listen
   * @param onRefused called with the reason when an incomplete message is refused
   */
  BoundedFrameDecoder(
      WebSocketTransport transport,
      IntSupplier maxFrameBytes,
      MemoryBudget memory,
      IncomingRequests watcher,
      Consumer<StreamException> onRefused) {
    super(
        WebSocketDecoderConfig.newBuilder()
            .allowExtensions(false)
            .maxFramePayloadLength(Integer.MAX_VALUE)
            .closeOnProtocolViolation(false)
            .build());
    this.transport = transport;
    this.maxFrameBytes = maxFrameBytes;
    this.memory = new RequestMemory(memory, transport.channel().executor(), this::onHeldUp);
    this.watcher = watcher;
    this.onRefused = onRefused;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelRead(ChannelHandlerContext channel, Object bytes) throws Exception {
    try {
      super.channelRead(channel, bytes);
    } finally {
      setWatched(hasUnfinishedMessage() && channel.channel().isOpen());
    }
  }

  private void setWatched(boolean wanted) {
    if (wanted && !isWatched) {
      watcher.add(this);
    } else if (!wanted && isWatched) {
      watcher.remove(this);
    }
    isWatched = wanted;
  }

  private boolean hasUnfinishedMessage() {
    return inFrame || messageOpen || actualReadableBytes() > 0;
  }

  private void onHeldUp(boolean heldUp) {
    transport.setHeldUp(heldUp);
    ChannelHandlerContext channel = context;
    if (heldUp || channel == null || channel.isRemoved()) {
      return;
    }
    try {
      // Bytes that were received already are only decoded when something is read, and no more may
      // arrive.
      channelRead(channel, Unpooled.EMPTY_BUFFER);
      channelReadComplete(channel);
    } catch (Exception e) {
      channel.fireExceptionCaught(e);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext channel, ByteBuf in, List<Object> out)
      throws Exception {
    if (broken) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (!inFrame && !begin(in)) {
      return;
    }
    if (memory.isAsking() || (memory.isYielded() && !memory.askAgain())) {
      return;
    }
    int before = out.size();
    try {
      super.decode(channel, in, out);
    } catch (Exception e) {
      toBroken();
      throw e;
    }
    if (out.size() > before) {
      end(channel, out);
    }
  }

  /** Checks the frame's header without consuming it; false if it is incomplete. */
  private boolean begin(ByteBuf in) {
    int first = in.readableBytes() < 2 ? 0 : in.getUnsignedByte(in.readerIndex());
    long length = lengthOf(in);
    if (length == INCOMPLETE) {
      return false;
    }
    control = (first & CONTROL) != 0;
    last = (first & FINAL) != 0;
    if (length > maxFrameBytes.getAsInt()) {
      toBroken();
      throw new TooLongFrameException(
          "a frame of " + length + " bytes is announced, the limit is " + maxFrameBytes.getAsInt());
    }
    inFrame = true;
    if (!control) {
      messageOpen = true;
      // If the memory is not granted now, decode() returns until it is.
      boolean unused = memory.begin(length);
    }
    return true;
  }

  private static long lengthOf(ByteBuf in) {
    int at = in.readerIndex();
    if (in.readableBytes() < 2) {
      return INCOMPLETE;
    }
    int length = in.getByte(at + 1) & 0x7F;
    if (length < 126) {
      return length;
    }
    int bytes = length == 126 ? Short.BYTES : Long.BYTES;
    if (in.readableBytes() < 2 + bytes) {
      return INCOMPLETE;
    }
    // A length with the sign bit set is invalid; the frame decoder reports it.
    return bytes == Short.BYTES ? in.getUnsignedShort(at + 2) : in.getLong(at + 2) & Long.MAX_VALUE;
  }

  private void end(ChannelHandlerContext channel, List<Object> out) {
    inFrame = false;
    if (control) {
      return;
    }
    int index = out.size() - 1;
    WebSocketFrame frame = (WebSocketFrame) out.get(index);
    fragmentBytes += frame.content().readableBytes();
    out.set(index, frame.replace(memory.end(channel.alloc(), frame.content())));
    if (last) {
      messageOpen = false;
      fragmentBytes = 0;
      memory.restartClock();
    }
  }

  private void toBroken() {
    broken = true;
    inFrame = false;
    messageOpen = false;
    memory.close();
  }

  @Override
  public RequestMemory memory() {
    return memory;
  }

  @Override
  public boolean isIncomplete() {
    return !broken && transport.isReading() && !memory.isAsking() && hasUnfinishedMessage();
  }

  @Override
  public long receivedBytes() {
    return inFrame && !control ? actualReadableBytes() : 0;
  }

  @Override
  public long heldBytes() {
    return fragmentBytes + IncomingRequest.super.heldBytes();
  }

  @Override
  public void releaseRest() {
    memory.releaseRest(receivedBytes());
  }

  @Override
  public void refuse(StreamException reason) {
    onRefused.accept(reason);
  }

  @Override
  public String peer() {
    return context == null ? "" : String.valueOf(context.channel().remoteAddress());
  }

  @Override
  public void channelInactive(ChannelHandlerContext channel) throws Exception {
    toBroken();
    super.channelInactive(channel);
  }
}
