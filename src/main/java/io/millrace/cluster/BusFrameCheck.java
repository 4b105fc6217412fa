package io.millrace.cluster;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A check of the frames that arrive on a bus connection, made before Vert.x reads them. Vert.x
 * believes every length: it would allocate an array of any size, and wait for any number of bytes.
 * Only frames as this server's own nodes write them pass: the one codec, or a ping; to an address
 * of a node; without a reply address or headers; not longer than the bound.
 *
 * <p>Threading: one connection's event loop.
 */
final class BusFrameCheck {
  /** The filter of a connection's frames by their origin. */
  @FunctionalInterface
  interface Senders {
    boolean admits(String sender, String address);
  }

  private enum Part {
    LENGTH(4),
    VERSION(1),
    CODEC(1),
    CODEC_LENGTH(4),
    CODEC_NAME(0),
    SEND(1),
    ADDRESS_LENGTH(4),
    ADDRESS(0),
    REPLY_LENGTH(4),
    SENDER_LENGTH(4),
    SENDER(0),
    HEADERS(4),
    BODY(0);

    private final int bytes;

    Part(int bytes) {
      this.bytes = bytes;
    }
  }

  static final int WIRE_VERSION = 2;
  static final int USER_CODEC = -1;
  static final int PING_CODEC = 1;
  static final int NO_HEADERS = 4;
  private static final int MAX_TEXT_BYTES = 512;

  private final int maxFrameBytes;
  private final Senders senders;
  private final ByteBuffer field = ByteBuffer.allocate(MAX_TEXT_BYTES);
  private Part part = Part.LENGTH;
  private int remaining;
  private String address = "";
  private boolean isAdmitted = true;
  private boolean wantsReceipts;
  private int frameIndex;
  private int bodyIndex;

  BusFrameCheck(int maxFrameBytes, Senders senders) {
    this.senders = senders;
    this.maxFrameBytes = maxFrameBytes;
    expect(Part.LENGTH, Part.LENGTH.bytes);
  }

  /**
   * Checks the readable bytes without consuming them.
   *
   * @throws IllegalArgumentException if they are not part of an allowed frame
   */
  void check(ByteBuf bytes) {
    int at = bytes.readerIndex();
    int end = bytes.writerIndex();
    frameIndex = -1;
    while (at < end) {
      if (part == Part.BODY) {
        int skipped = Math.min(remaining, end - at);
        at += skipped;
        remaining -= skipped;
        if (remaining == 0) {
          expect(Part.LENGTH, Part.LENGTH.bytes);
        }
        continue;
      }
      if (part == Part.LENGTH && field.position() == 0) {
        frameIndex = at;
      }
      int taken = Math.min(field.remaining(), end - at);
      for (int i = 0; i < taken; i++) {
        field.put(bytes.getByte(at + i));
      }
      at += taken;
      bodyIndex = at;
      if (!field.hasRemaining()) {
        field.flip();
        read();
      }
    }
  }

  /** Whether all frames so far had a sender that is admitted. */
  boolean isAdmitted() {
    return isAdmitted;
  }

  /** Whether the bytes so far end within the body of a frame. */
  boolean isInBody() {
    return part == Part.BODY;
  }

  /** A frame whose body continues in later reads, with the indexes of its parts in the last one. */
  record Unfinished(int index, int bodyIndex, int missingBytes) {}

  /** The unfinished frame whose whole header was in the last read; null if there is none. */
  @Nullable Unfinished unfinished() {
    return isInBody() && frameIndex >= 0 ? new Unfinished(frameIndex, bodyIndex, remaining) : null;
  }

  /** The address of the latest frame. */
  String address() {
    return address;
  }

  /** Whether the other node has asked for receipts. */
  boolean wantsReceipts() {
    return wantsReceipts;
  }

  private void expect(Part next, int bytes) {
    part = next;
    field.clear();
    field.limit(Math.max(bytes, 0));
    if (next != Part.LENGTH) {
      remaining -= bytes;
      require(remaining >= 0, "a field ends behind its frame");
    }
    if (next == Part.BODY && remaining == 0) {
      expect(Part.LENGTH, Part.LENGTH.bytes);
    }
  }

  private void expect(Part next) {
    expect(next, next.bytes);
  }

  private void expectText(Part next, int length, int least) {
    require(length >= least && length <= MAX_TEXT_BYTES, "a text of " + length + " bytes");
    expect(next, length);
  }

  private void read() {
    switch (part) {
      case LENGTH -> {
        remaining = field.getInt();
        require(remaining > 0 && remaining <= maxFrameBytes, "a length of " + remaining);
        expect(Part.VERSION);
      }
      case VERSION -> {
        require(field.get() == WIRE_VERSION, "an unknown version");
        expect(Part.CODEC);
      }
      case CODEC -> {
        int codec = field.get();
        require(codec == USER_CODEC || codec == PING_CODEC, "codec " + codec);
        expect(codec == USER_CODEC ? Part.CODEC_LENGTH : Part.SEND);
      }
      case CODEC_LENGTH -> expectText(Part.CODEC_NAME, field.getInt(), 1);
      case CODEC_NAME -> {
        require(text().equals("millrace"), "an unknown codec");
        expect(Part.SEND);
      }
      case SEND -> {
        require(field.get() == 0, "a broadcast");
        expect(Part.ADDRESS_LENGTH);
      }
      case ADDRESS_LENGTH -> expectText(Part.ADDRESS, field.getInt(), 1);
      case ADDRESS -> {
        address = text();
        wantsReceipts |= address.equals(BusPings.RECEIPTS_ADDRESS);
        require(address.startsWith("node.") || address.equals("__vertx_ping"), "a foreign address");
        expect(Part.REPLY_LENGTH);
      }
      case REPLY_LENGTH -> {
        require(field.getInt() == 0, "a reply address");
        expect(Part.SENDER_LENGTH);
      }
      case SENDER_LENGTH -> expectText(Part.SENDER, field.getInt(), 1);
      case SENDER -> {
        isAdmitted &= senders.admits(text(), address);
        expect(Part.HEADERS);
      }
      case HEADERS -> {
        require(field.getInt() == NO_HEADERS, "headers");
        expect(Part.BODY, 0);
      }
      case BODY -> throw new IllegalStateException("a body is not read");
    }
  }

  private String text() {
    return StandardCharsets.UTF_8.decode(field).toString();
  }

  private static void require(boolean condition, String what) {
    if (!condition) {
      throw new IllegalArgumentException(what);
    }
  }
}
