package io.millrace.endpoint;

import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that sends and receives length-prefixed messages. Everything written in one pass of
 * the event loop is sent with one flush. Large runs of records are sent as file regions; small ones
 * are copied after the bytes before them, since a separate system call costs more than the copy;
 * with TLS all records are copied.
 *
 * <p>Threading: its channel's event loop.
 */
public final class FrameSocket {
  /** Size of the length before each message. */
  public static final int LENGTH_BYTES = Integer.BYTES;

  private static final Logger LOG = LoggerFactory.getLogger(FrameSocket.class);
  private static final long CLOSE_TIMEOUT_MS = 2_000;

  /** Marks the end of everything that is to be sent before the connection closes. */
  private static final Object LAST = new Object();

  /** Records up to this size are copied: copying a few pages costs less than a separate send. */
  private static final int FEW_BYTES = 16 * 1024;

  /** At most this many bytes are copied for one flush, however small the pieces. */
  private static final int MOST_COPIED_BYTES = 256 * 1024;

  private final ChannelHandlerContext channel;
  private final @Nullable TlsWriteQueue ciphered;
  private final OutboundLimit outbound;
  final AnswerTurns turns;
  private @Nullable FrameDecoder decoder;
  private boolean flushScheduled;
  private boolean hasFileRegion;
  private int copiedBytes;
  private boolean reading = true;
  private boolean memoryGranted = true;
  private boolean closing;
  private boolean known;
  private boolean disconnected;
  private Runnable whenReadable = () -> {};
  private Runnable whenKnown = () -> {};
  private Consumer<Boolean> whenHeldUp = heldUp -> {};

  /**
   * @param outstandingBytes beyond it the socket is not writable
   */
  FrameSocket(
      ChannelHandlerContext channel, boolean tls, OutgoingMemory memory, long outstandingBytes) {
    this.channel = channel;
    this.turns = new AnswerTurns(channel.executor(), this::updateReading);
    channel.channel().config().setMessageSizeEstimator(new FileRegionSizeEstimator());
    this.outbound = OutboundLimit.of(channel.channel(), memory, outstandingBytes);
    this.ciphered =
        tls ? new TlsWriteQueue(channel, outbound, this::sendNow, this::closeUnreadable) : null;
  }

  void decodedBy(FrameDecoder frameDecoder) {
    this.decoder = frameDecoder;
  }

  /**
   * Whether the connection uses TLS, so that records are copied into memory before they are sent.
   */
  public boolean isTls() {
    return ciphered != null;
  }

  /** An empty message that starts with space for its length. */
  public ByteBuf newFrame(int sizeHintBytes) {
    return channel.alloc().directBuffer(LENGTH_BYTES + sizeHintBytes).writeZero(LENGTH_BYTES);
  }

  /** Sends a message made by {@link #newFrame}; takes it over. */
  public void write(ByteBuf frame) {
    begin(frame, 0);
  }

  /**
   * Sends the beginning of a message made by {@link #newFrame}; takes it over.
   *
   * @param moreBytes what {@link #append} will be given before the next message
   */
  public void begin(ByteBuf head, int moreBytes) {
    head.setInt(head.readerIndex(), head.readableBytes() - LENGTH_BYTES + moreBytes);
    turns.onWritten();
    send(head);
  }

  /** Continues the message that was begun; takes ownership of the bytes. */
  public void append(ByteBuf more) {
    send(more);
  }

  /** Continues the message that was begun; takes over one reference of the slice. */
  public void append(RecordSlice slice, int position, int sizeBytes) {
    FileChannel file = slice.file();
    if (ciphered != null) {
      ciphered.add(slice, position, sizeBytes);
    } else if (sizeBytes <= FEW_BYTES && copiedBytes + sizeBytes <= MOST_COPIED_BYTES) {
      appendCopy(slice, position, sizeBytes);
    } else if (file != null) {
      outbound.fileBytesWritten(sizeBytes);
      hasFileRegion = true;
      send(new FileSliceRegion(slice, file, position, sizeBytes, outbound));
    } else {
      send(new SliceRegion(slice, position, sizeBytes));
    }
  }

  /** Copies records into a pooled buffer. */
  private void appendCopy(RecordSlice slice, int position, int sizeBytes) {
    ByteBuf copy = channel.alloc().directBuffer(sizeBytes);
    try {
      slice.readFully(copy.nioBuffer(0, sizeBytes), position);
      copy.writerIndex(sizeBytes);
      copiedBytes += sizeBytes;
    } catch (IOException e) {
      copy.release();
      closeUnreadable(e);
      return;
    } finally {
      slice.release();
    }
    send(copy);
  }

  private void closeUnreadable(IOException cause) {
    LOG.warn(
        "cannot read records from the log; closing the connection of {}", channel.channel(), cause);
    closeNow();
  }

  private void send(Object message) {
    if (ciphered == null || ciphered.isEmpty()) {
      sendNow(message);
    } else {
      ciphered.add(message);
    }
  }

  private void sendNow(Object message) {
    if (message == LAST) {
      ChannelFuture written = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
      var _ = written.addListener(ChannelFutureListener.CLOSE);
      return;
    }
    // A failed write closes the connection, and that is how the failure is noticed.
    var _ = channel.write(message, channel.voidPromise());
    if (!flushScheduled) {
      flushScheduled = true;
      channel.executor().execute(this::flush);
    }
  }

  private void flush() {
    flushScheduled = false;
    turns.onFlushed();
    copiedBytes = 0;
    if (ciphered != null) {
      ciphered.onFlushed();
    }
    // The fields before and after a file region would each be a packet, and wake the reader.
    boolean isCorked = hasFileRegion && setCork(true);
    hasFileRegion = false;
    channel.flush();
    if (isCorked) {
      setCork(false);
    }
  }

  /** Holds back partial packets, or sends them; false if the transport or the socket cannot. */
  private boolean setCork(boolean isOn) {
    return channel.channel().isActive()
        && channel.channel().config().setOption(EpollChannelOption.TCP_CORK, isOn);
  }

  /** The largest message of records that may be written now. */
  public int messageBytes() {
    return outbound.messageBytes();
  }

  /** False while too much waits to be sent. */
  public boolean isWritable() {
    return (ciphered == null || ciphered.isEmpty()) && outbound.isWritable();
  }

  /** Whether so much waits to be sent that no more requests may be read. */
  public boolean isOverfull() {
    return outbound.isExceeded();
  }

  /** The bytes of requests in flight from which the node is too short of memory to read more. */
  public long maxInFlightBytes() {
    return decoder == null ? Long.MAX_VALUE : decoder.maxInFlightBytes();
  }

  /** Sets whether the handler wants more frames. */
  public void setReading(boolean wanted) {
    if (wanted != reading) {
      reading = wanted;
      updateReading();
    }
  }

  Executor executor() {
    return channel.executor();
  }

  /** The address at the other end, for logs. */
  String peer() {
    return String.valueOf(channel.channel().remoteAddress());
  }

  /** See {@link OutboundLimit#unsentBytes}. */
  public long unsentBytes() {
    return outbound.unsentBytes();
  }

  /** Sets whether the node has memory for the next frame. */
  void setMemoryGranted(boolean granted) {
    memoryGranted = granted;
    whenHeldUp.accept(!granted);
    updateReading();
  }

  private void updateReading() {
    if (disconnected) {
      channel.executor().execute(whenReadable);
      return;
    }
    boolean open = mayRead();
    boolean before = channel.channel().config().isAutoRead();
    channel.channel().config().setAutoRead(open);
    if (open && !before) {
      channel.executor().execute(whenReadable);
    }
  }

  void setDisconnected() {
    disconnected = true;
    updateReading();
  }

  /** Whether the channel is closed; {@link #setReading} then paces the frames that are left. */
  public boolean isDisconnected() {
    return disconnected;
  }

  /** Whether the client is known, and the server has not closed the connection. */
  boolean isServed() {
    return known && !closing;
  }

  /** Whether received bytes may be decoded now. */
  boolean mayRead() {
    return reading && memoryGranted && !closing && !turns.isWaiting();
  }

  /** Sets the action to run when reading resumes. */
  void onReadable(Runnable action) {
    whenReadable = action;
  }

  /**
   * Sets the listener that is told when reading stops for want of memory (true) and resumes
   * (false).
   */
  void onHeldUp(Consumer<Boolean> listener) {
    whenHeldUp = listener;
  }

  /** The client has logged in, or need not. */
  public void setKnown() {
    if (!known) {
      known = true;
      whenKnown.run();
    }
  }

  /** Sets the action to run when the client is known, or runs it if it is already. */
  void onKnown(Runnable action) {
    whenKnown = action;
    if (known) {
      action.run();
    }
  }

  /** Whether the peer has sent only part of a frame although the server was reading. */
  public boolean isMidFrame() {
    return decoder != null && decoder.isIncomplete();
  }

  /** Whether any byte arrived since the last call. */
  public boolean takeProgress() {
    return decoder != null && decoder.takeProgress();
  }

  /**
   * Stops reading, and closes once everything written so far is sent or the time for that is up.
   */
  public void close() {
    if (closing) {
      return;
    }
    closing = true;
    updateReading();
    if (disconnected) {
      return;
    }
    send(LAST);
    // A peer that does not read would keep the socket open for ever.
    ScheduledFuture<?> timer =
        channel.executor().schedule(this::closeNow, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    channel.channel().closeFuture().addListener(closed -> timer.cancel(false));
  }

  private void closeNow() {
    var _ = channel.close();
  }
}
