package io.millrace.protocol.stream;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** Writes fields in Avro's binary encoding, for messages that are written without an object. */
final class AvroPrimitives {
  private AvroPrimitives() {}

  /** Writes a number: zigzag, then 7 bits per byte, lowest first. */
  static void writeLong(ByteBuf output, long value) {
    long rest = (value << 1) ^ (value >> 63);
    while ((rest & ~0x7FL) != 0) {
      output.writeByte((int) ((rest & 0x7F) | 0x80));
      rest >>>= 7;
    }
    output.writeByte((int) rest);
  }

  /** Writes a string: its length in bytes, then UTF-8. */
  static void writeString(ByteBuf output, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    writeLong(output, bytes.length);
    output.writeBytes(bytes);
  }
}
