package io.millrace.endpoint.websocket;

import io.millrace.bus.MemoryBudget;
import io.millrace.endpoint.IncomingRequest;
import io.millrace.endpoint.IncomingRequests;
import io.millrace.endpoint.ReceivedBytes;
import io.millrace.endpoint.RequestMemory;
import io.millrace.endpoint.UnreadRequests;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A decoder of WebSocket frames (RFC 6455) that checks the size of a frame and reserves memory for
 * it as soon as its header has arrived. A fragmented message is one request: its frames keep their
 * memory, and together they have the time that one request has. A compressed message is passed on
 * inflated, once there is memory for that too.
 *
 * <p>Frames that still wait when the channel closes are decoded afterwards, without the pipeline.
 *
 * <p>Threading: its channel's event loop.
 */
final class BoundedFrameDecoder extends WebSocket13FrameDecoder implements IncomingRequest {
  private static final int FINAL = 0x80;
  private static final int CONTROL = 0x08;
  private static final int RESERVED = 0x70;
  private static final int OPCODE = 0x0F;
  private static final int INCOMPLETE = -1;

  private final WebSocketTransport transport;
  private final StreamSession session;
  private final WebSocketInboundHandler inbound;
  private final Inputs inputs;
  private final RequestMemory memory;
  private @Nullable ChannelHandlerContext context;
  private boolean inFrame;
  private boolean control;
  private boolean last;
  private boolean messageOpen;
  private long fragmentBytes;
  private boolean broken;
  private boolean isWatched;
  private @Nullable DeflatedMessage deflated;

  /** Whether that message is complete, so that later frames wait for it. */
  private boolean isInflating;

  /** Its size, once memory was requested for it. */
  private int inflatedBytes = INCOMPLETE;

  /** The bytes that a closed channel has left, behind those of {@code lateBytes}. */
  private @Nullable ReceivedBytes remainder;

  private ByteBuf lateBytes = Unpooled.EMPTY_BUFFER;

  /**
   * The limits that the decoders of an event loop share.
   *
   * @param watcher has a decoder only during an unfinished message, so that its ticks do not visit
   *     thousands of clients that only listen
   */
  record Inputs(MemoryBudget memory, IncomingRequests watcher, UnreadRequests unread) {}

  BoundedFrameDecoder(
      WebSocketTransport transport,
      StreamSession session,
      WebSocketInboundHandler inbound,
      Inputs inputs) {
    super(
        WebSocketDecoderConfig.newBuilder()
            .allowExtensions(transport.isCompressed())
            .maxFramePayloadLength(Integer.MAX_VALUE)
            .closeOnProtocolViolation(false)
            .build());
    this.transport = transport;
    this.session = session;
    this.inbound = inbound;
    this.inputs = inputs;
    this.memory =
        new RequestMemory(inputs.memory(), transport.channel().executor(), this::onHeldUp);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
    transport.onReadable(
        () -> {
          inbound.readWaiting();
          if (isInflating || remainder != null) {
            resume();
          }
        });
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
      inputs.watcher().add(this);
    } else if (!wanted && isWatched) {
      inputs.watcher().remove(this);
    }
    isWatched = wanted;
  }

  private boolean hasUnfinishedMessage() {
    return inFrame || messageOpen || actualReadableBytes() > 0;
  }

  private void onHeldUp(boolean heldUp) {
    transport.setHeldUp(heldUp);
    if (!heldUp) {
      resume();
    }
  }

  private void resume() {
    ChannelHandlerContext channel = context;
    if (channel == null || broken) {
      return;
    }
    try {
      inflate(channel, inbound::accept);
      if (remainder != null) {
        drain(channel, remainder);
      } else if (!channel.isRemoved()) {
        // Bytes that were received already are only decoded when something is read, and no more may
        // arrive.
        channelRead(channel, Unpooled.EMPTY_BUFFER);
        channelReadComplete(channel);
      }
    } catch (Exception e) {
      toBroken();
      inbound.exceptionCaught(channel, e instanceof StreamException ? new DecoderException(e) : e);
    }
  }

  /** Decodes what a closed channel has left, as fast as the session and the memory allow. */
  private void drain(ChannelHandlerContext channel, ReceivedBytes rest) throws Exception {
    List<Object> frames = new ArrayList<>(1);
    while (!broken && transport.isReading() && !isWaiting()) {
      int unreadBytes = lateBytes.readableBytes();
      decode(channel, lateBytes, frames);
      frames.forEach(inbound::accept);
      frames.clear();
      boolean needsBytes = lateBytes.readableBytes() == unreadBytes && !isWaiting();
      if (needsBytes && rest.isEmpty()) {
        toBroken();
      } else if (needsBytes) {
        lateBytes = MERGE_CUMULATOR.cumulate(channel.alloc(), lateBytes, rest.readBuffer());
      }
    }
  }

  private boolean isWaiting() {
    return isInflating || memory.isAsking();
  }

  @Override
  protected void decode(ChannelHandlerContext channel, ByteBuf in, List<Object> out)
      throws Exception {
    if (broken) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (isInflating || (!inFrame && !begin(in))) {
      return;
    }
    if (memory.isAsking() || (memory.isYielded() && !memory.askAgain())) {
      return;
    }
    int before = out.size();
    try {
      super.decode(channel, in, out);
      if (out.size() > before) {
        end(channel, out);
      }
    } catch (Exception e) {
      toBroken();
      throw e;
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
    if (length > session.maxFrameBytes()) {
      toBroken();
      throw new TooLongFrameException(
          "a frame of " + length + " bytes is announced, the limit is " + session.maxFrameBytes());
    }
    boolean beginsMessage = !control && (first & OPCODE) != 0;
    int allowedBits = beginsMessage ? FrameHeader.COMPRESSED : 0;
    // With extensions, Netty accepts all reserved bits.
    if (transport.isCompressed() && (first & RESERVED & ~allowedBits) != 0) {
      toBroken();
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a frame breaks RFC 7692: it has a reserved bit set");
    }
    inFrame = true;
    if (!control) {
      messageOpen = true;
      // If the memory is not granted now, decode() returns until it is.
      var _ = memory.begin(length);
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
    WebSocketFrame frame = (WebSocketFrame) out.remove(out.size() - 1);
    fragmentBytes += frame.content().readableBytes();
    ByteBuf content = memory.end(channel.alloc(), frame.content());
    if (frame.rsv() != 0) {
      deflated = new DeflatedMessage(frame instanceof TextWebSocketFrame);
    }
    if (deflated == null) {
      out.add(frame.replace(content));
      if (last) {
        endMessage();
      }
    } else if (deflated.add(content) > WebSocketInboundHandler.MAX_FRAGMENTS
        || fragmentBytes > session.maxFrameBytes()) {
      throw WebSocketInboundHandler.tooManyFragments(session.maxFrameBytes());
    } else {
      isInflating = last;
      inflate(channel, out::add);
    }
  }

  /**
   * Passes on the compressed message that waits, if it can. One read can bring hundreds of them, so
   * none is inflated while a quota or a limit pauses the session.
   */
  private void inflate(ChannelHandlerContext channel, Consumer<WebSocketFrame> receiver) {
    DeflatedMessage message = deflated;
    if (message == null || !isInflating || memory.isAsking()) {
      return;
    }
    if (inflatedBytes == INCOMPLETE) {
      if (!transport.isReading()) {
        return;
      }
      inflatedBytes = message.measure(session.maxFrameBytes());
      if (!memory.begin(inflatedBytes)) {
        return;
      }
    }
    ByteBuf plain = memory.end(channel.alloc(), message.inflate(channel.alloc(), inflatedBytes));
    session.throttle().onInflated(inflatedBytes - fragmentBytes);
    endMessage();
    receiver.accept(message.toFrame(plain));
  }

  private void endMessage() {
    messageOpen = false;
    fragmentBytes = 0;
    memory.restartClock();
    if (deflated != null) {
      deflated.release();
      deflated = null;
    }
    isInflating = false;
    inflatedBytes = INCOMPLETE;
  }

  private void toBroken() {
    broken = true;
    inFrame = false;
    memory.close();
    endMessage();
    setWatched(false);
    ReceivedBytes rest = remainder;
    if (rest != null) {
      remainder = null;
      rest.release();
      inputs.unread().release(rest);
      lateBytes.release();
      lateBytes = Unpooled.EMPTY_BUFFER;
      inbound.onInputEnded();
    }
  }

  @Override
  public RequestMemory memory() {
    return memory;
  }

  @Override
  public boolean isIncomplete() {
    return !broken && transport.isReading() && !isWaiting() && hasUnfinishedMessage();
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
    inbound.refuse(reason);
    if (remainder != null) {
      onDropped("its requests are dropped: it has disconnected, and " + reason.getMessage());
    }
    if (remainder != null || deflated != null) {
      toBroken();
    }
  }

  private void onDropped(String reason) {
    inputs.unread().reportDropped(session.origin().clientHost(), reason);
  }

  @Override
  public String peer() {
    return context == null ? "" : String.valueOf(context.channel().remoteAddress());
  }

  @Override
  public void channelInactive(ChannelHandlerContext channel) throws Exception {
    ReceivedBytes rest = new ReceivedBytes();
    remainder = rest;
    rest.add(internalBuffer().readRetainedSlice(actualReadableBytes()));
    boolean hasFrames = isWaiting();
    super.channelInactive(channel);
    if (hasFrames
        && session.takesLateWrites()
        && inputs.unread().keep(rest, rest.sizeBytes(), this::toBroken, this::onDropped)) {
      setWatched(true);
    } else {
      toBroken();
    }
  }
}
