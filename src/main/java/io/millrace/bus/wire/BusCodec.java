package io.millrace.bus.wire;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.OutboundMessage;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.model.TimeSource;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The codec for all messages on the bus. Within a process a message is passed by reference. Between
 * nodes it is a frame:
 *
 * <pre>
 *   int8   version, 1
 *   int8   kind ({@link WireKind})
 *   int32  length of the envelope in bytes
 *   ...    envelope: an Avro record ({@link BusSchemas})
 *   ...    record batches, raw, back to back; their lengths are in the envelope
 * </pre>
 *
 * <p>A batch of replies is a frame of kind MAIL with an empty envelope, followed by an int32 count
 * and, for each reply, an int32 length and its frame. A message or reply that cannot be encoded
 * becomes a frame of kind VOID, because an exception in a codec would block the connection. Every
 * length and count is checked against the remaining bytes before it is used. Records are read
 * straight into the message, and not copied at all when a message is read.
 *
 * <p>Threading: any thread.
 */
public final class BusCodec implements MessageCodec<BusMessage, BusMessage> {
  static final byte VERSION = 1;
  private static final int HEADER_BYTES = 6;
  private static final int PIECE_BYTES = 64 * 1024;
  private static final byte[] NOTHING = {};
  private static final Logger LOG = LoggerFactory.getLogger(BusCodec.class);

  private final RemainingTime time;

  public BusCodec(TimeSource time) {
    this.time = new RemainingTime(time);
  }

  /** Builds the converters of the messages that every node of a cluster sends during its start. */
  public static void preload() {
    List.of(
            WireKind.HELLO,
            WireKind.HELLO_ANSWER,
            WireKind.CONTROLLER_QUESTION,
            WireKind.CONTROLLER_ANSWER,
            WireKind.METADATA_FETCH,
            WireKind.METADATA_FETCHED,
            WireKind.RAFT_MAIL)
        .forEach(FrameCodec::shapeOf);
  }

  @Override
  public BusMessage transform(BusMessage message) {
    return message instanceof OutboundMessage outboundMessage ? outboundMessage.message() : message;
  }

  @Override
  public void encodeToWire(Buffer buffer, BusMessage message) {
    if (message instanceof OutboundMessage outboundMessage) {
      encodeParcel(buffer, outboundMessage);
    } else {
      encode(buffer, message);
    }
  }

  private void encodeParcel(Buffer out, OutboundMessage outboundMessage) {
    int start = out.length();
    outboundMessage.open();
    try {
      encode(out, outboundMessage.message());
    } catch (RuntimeException e) {
      outboundMessage.encodingFailed(e);
      voidFrom(out, start);
    }
  }

  private void encode(Buffer out, BusMessage message) {
    if (message instanceof ReplyBatch mail) {
      encodeMail(out, mail);
    } else {
      FrameCodec.encode(out, message, time);
    }
  }

  private void encodeMail(Buffer out, ReplyBatch mail) {
    appendHeader(out, WireKind.MAIL, NOTHING);
    out.appendInt(mail.replies().size());
    for (BusReply reply : mail.replies()) {
      int lengthAt = out.length();
      out.appendInt(0);
      encodeReply(out, reply);
      out.setInt(lengthAt, out.length() - lengthAt - Integer.BYTES);
    }
  }

  private void encodeReply(Buffer out, BusReply reply) {
    int start = out.length();
    try {
      FrameCodec.encode(out, reply, time);
    } catch (RuntimeException e) {
      LOG.error(
          "cannot encode a reply to another node, sending an empty frame instead: {}",
          reply.getClass().getSimpleName(),
          e);
      voidFrom(out, start);
    }
  }

  /**
   * Turns everything written from this position on into a VOID frame, since a buffer cannot shrink.
   */
  private static void voidFrom(Buffer out, int start) {
    while (out.length() < start + HEADER_BYTES) {
      out.appendByte((byte) 0);
    }
    out.setByte(start, VERSION);
    out.setByte(start + 1, (byte) WireKind.VOID.id());
  }

  static void appendHeader(Buffer out, WireKind kind, byte[] envelope) {
    appendHeader(out, kind, envelope, envelope.length);
  }

  static void appendHeader(Buffer out, WireKind kind, byte[] envelope, int length) {
    out.appendByte(VERSION);
    out.appendByte((byte) kind.id());
    out.appendInt(length);
    out.appendBytes(envelope, 0, length);
  }

  /** Makes room for a whole frame, since a buffer that grows copies the records that it has. */
  static void reserve(Buffer out, int envelopeBytes, int contentBytes) {
    ByteBuf frame = ((BufferInternal) out).unwrap();
    int sizeBytes = HEADER_BYTES + envelopeBytes + contentBytes;
    if (frame.writableBytes() < sizeBytes) {
      // Netty would round up to a power of two, and a full reply is just above one.
      frame.capacity(Math.max(frame.writerIndex() + sizeBytes, 2 * frame.capacity()));
    }
  }

  /**
   * Appends bytes to the room that was reserved for them, without a copy in between. In pieces,
   * because the JDK reads a file into the heap through a buffer of the same size, which the thread
   * keeps.
   */
  static void appendInPieces(Buffer out, int sizeBytes, PieceReader reader) {
    ByteBuf frame = ((BufferInternal) out).unwrap();
    int copied = 0;
    while (copied < sizeBytes) {
      int length = Math.min(PIECE_BYTES, sizeBytes - copied);
      int count = reader.read(frame.nioBuffer(frame.writerIndex(), length), copied);
      frame.writerIndex(frame.writerIndex() + count);
      copied += count;
    }
  }

  /**
   * Appends the records of a slice, in pieces.
   *
   * @throws UncheckedIOException if they cannot be read
   */
  static void appendRecords(Buffer out, RecordSlice slice) {
    appendInPieces(out, slice.sizeBytes(), (target, position) -> read(slice, target, position));
  }

  private static int read(RecordSlice slice, ByteBuffer target, int position) {
    try {
      int count = slice.read(target, position);
      if (count <= 0) {
        throw new IOException("a slice of " + slice.sizeBytes() + " bytes ended at " + position);
      }
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the records to send to another node", e);
    }
  }

  /** The source of a message's bytes. */
  @FunctionalInterface
  interface PieceReader {
    /**
     * Copies at least one byte from this position on into the target; returns the number of bytes.
     */
    int read(ByteBuffer target, int position);
  }

  /**
   * @throws io.millrace.model.StreamException INVALID_REQUEST or CORRUPT_MESSAGE if the bytes are
   *     not what this codec writes
   */
  @Override
  public BusMessage decodeFromWire(int position, Buffer buffer) {
    ByteBuf all = ((BufferInternal) buffer).getByteBuf();
    if (position < 0 || position > all.writerIndex()) {
      throw WireFormatError.of(
          "the message starts at position %s of %s bytes".formatted(position, all.writerIndex()));
    }
    return decode(all.slice(position, all.writerIndex() - position), true);
  }

  private BusMessage decode(ByteBuf frame, boolean mailAllowed) {
    WireKind kind = readKind(frame);
    ByteBuf envelope = readSlice(frame, frame.readInt());
    BusMessage message =
        kind == WireKind.MAIL && mailAllowed
            ? decodeMail(frame)
            : FrameCodec.decode(kind, envelope, frame, time);
    if (envelope.isReadable() || frame.isReadable()) {
      throw WireFormatError.of(
          "%s unexpected bytes after a message"
              .formatted(envelope.readableBytes() + frame.readableBytes()));
    }
    return message;
  }

  private static WireKind readKind(ByteBuf frame) {
    if (frame.readableBytes() < HEADER_BYTES) {
      throw WireFormatError.of(
          "the message has %s bytes, expected at least %s"
              .formatted(frame.readableBytes(), HEADER_BYTES));
    }
    byte version = frame.readByte();
    if (version != VERSION) {
      throw WireFormatError.of("message version %s, expected %s".formatted(version, VERSION));
    }
    return WireKind.of(frame.readByte());
  }

  private ReplyBatch decodeMail(ByteBuf frame) {
    int count = frame.readableBytes() < Integer.BYTES ? -1 : frame.readInt();
    if (count < 0 || count > frame.readableBytes() / (Integer.BYTES + HEADER_BYTES)) {
      throw WireFormatError.of(
          "impossible count: %s replies in %s bytes".formatted(count, frame.readableBytes()));
    }
    List<BusReply> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int length = frame.readableBytes() < Integer.BYTES ? -1 : frame.readInt();
      ByteBuf reply = readSlice(frame, length);
      if (isVoid(reply)) {
        continue;
      }
      if (!(decode(reply, false) instanceof BusReply read)) {
        throw WireFormatError.of("a batch of replies contains another message");
      }
      all.add(read);
    }
    return new ReplyBatch(all);
  }

  private static boolean isVoid(ByteBuf frame) {
    return frame.readableBytes() >= HEADER_BYTES
        && frame.getByte(frame.readerIndex() + 1) == WireKind.VOID.id();
  }

  /** Reads a slice of this length without copying. */
  static ByteBuf readSlice(ByteBuf frame, int length) {
    if (length < 0 || length > frame.readableBytes()) {
      throw WireFormatError.of(
          "length %s, but only %s bytes remain".formatted(length, frame.readableBytes()));
    }
    return frame.readSlice(length);
  }

  @Override
  public String name() {
    return "millrace";
  }

  @Override
  public byte systemCodecID() {
    return -1; // The value that Vert.x requires of user codecs.
  }
}
