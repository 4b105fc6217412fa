package io.millrace.endpoint.websocket;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.Deflater;

/**
 * The compressor of all WebSockets of one event loop ({@code permessage-deflate}, RFC 7692). No
 * message refers to an earlier one, so a socket needs no state. Netty's encoder is not used,
 * because it would compress a shared message again for each socket.
 *
 * <p>Threading: its event loop.
 */
final class MessageDeflater {
  /** The response to an offer that {@link #isOffered} has found. */
  static final String ACCEPTED =
      "permessage-deflate; server_no_context_takeover; client_no_context_takeover";

  /** A smaller message gains too little. */
  static final int MIN_BYTES = 512;

  /** The most bytes of {@link #writeStored}. */
  static final int MAX_STORED_BYTES = 0xFFFF;

  /** Without server_max_window_bits, since the JDK cannot compress with a smaller window. */
  private static final Pattern PARAMETER =
      Pattern.compile(
          "(?:server|client)_no_context_takeover|client_max_window_bits(?:\\s*=\\s*(\"?)(?:[89]|1[0-5])\\1)?");

  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);

  /** Whether the values of {@code Sec-WebSocket-Extensions} have an offer that can be accepted. */
  static boolean isOffered(List<String> headers) {
    return headers.stream()
        .flatMap(header -> Arrays.stream(header.split(",")))
        .anyMatch(MessageDeflater::isAcceptable);
  }

  /** An offer with an unknown, invalid or repeated parameter must be declined (section 7). */
  private static boolean isAcceptable(String offer) {
    String[] parts = offer.split(";", -1);
    Set<String> names = new HashSet<>();
    for (int i = 1; i < parts.length; i++) {
      if (!PARAMETER.matcher(parts[i].strip()).matches()
          || !names.add(parts[i].split("=", 2)[0].strip())) {
        return false;
      }
    }
    return parts[0].strip().equals("permessage-deflate");
  }

  /** Appends the compressed form of a message, or of its last part; consumes nothing. */
  ByteBuf deflate(ByteBuf plain, ByteBuf target) {
    try {
      deflater.setInput(plain.nioBuffer());
      do {
        target.ensureWritable(MIN_BYTES);
        ByteBuffer room = target.nioBuffer(target.writerIndex(), target.writableBytes());
        target.writerIndex(target.writerIndex() + deflater.deflate(room, Deflater.SYNC_FLUSH));
      } while (!target.isWritable());
      // A flush ends with 00 00 ff ff, which the receiver adds again.
      return target.writerIndex(target.writerIndex() - Integer.BYTES);
    } finally {
      deflater.reset();
    }
  }

  /**
   * Appends the first part of a message as an uncompressed block (RFC 1951, section 3.2.4). A part
   * that was compressed by itself can follow it.
   */
  static ByteBuf writeStored(ByteBuf plain, ByteBuf target) {
    int sizeBytes = plain.readableBytes();
    return target.writeByte(0).writeShortLE(sizeBytes).writeShortLE(~sizeBytes).writeBytes(plain);
  }
}
