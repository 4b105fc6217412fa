package io.millrace.cli.input;

import com.github.luben.zstd.ZstdInputStream;
import io.millrace.input.BinaryFile;
import io.millrace.input.Gzip;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** Decompression of gzip and zstd files, which are recognized by their first bytes. */
final class Decompression {
  private static final byte[] GZIP = {0x1f, (byte) 0x8b, 8};
  private static final byte[] ZSTD = {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd};
  private static final int ZSTD_SKIPPABLE = 0x184d2a50;
  private static final int SHORTEST_SIGNATURE_BYTES = 4;

  private Decompression() {}

  /**
   * The decompressed input; the input itself if it is not compressed. A note says so, unless the
   * name has told it already.
   */
  static InputStream of(BufferedInputStream input, String name, Consumer<String> notes)
      throws IOException {
    if (startsWith(input, GZIP)) {
      noteUnless(name.endsWith(".gz"), name + " is compressed (gzip); reading its content", notes);
      return Gzip.open(input);
    }
    if (startsWith(input, ZSTD) || startsWithSkippableFrame(input)) {
      noteUnless(name.endsWith(".zst"), name + " is compressed (zstd); reading its content", notes);
      return new ZstdInputStream(input);
    }
    return input;
  }

  /**
   * The kind of binary file that the input is, if any. It waits for only a few bytes, since the
   * input may be a pipe whose first line is short.
   */
  static Optional<BinaryFile> kindOf(BufferedInputStream input) throws IOException {
    byte[] first = new byte[BinaryFile.SIGNATURE_BYTES];
    input.mark(first.length);
    int length = 0;
    for (int added = 0;
        added >= 0 && length < SHORTEST_SIGNATURE_BYTES;
        length += Math.max(0, added)) {
      added = input.read(first, length, first.length - length);
    }
    input.reset();
    return BinaryFile.of(first, 0, length);
  }

  private static void noteUnless(boolean isExpected, String note, Consumer<String> notes) {
    if (!isExpected) {
      notes.accept(note);
    }
  }

  /** Looks at the first bytes and leaves them where they are. */
  static byte[] peek(BufferedInputStream input, int bytes) throws IOException {
    input.mark(bytes);
    byte[] first = input.readNBytes(bytes);
    input.reset();
    return first;
  }

  private static boolean startsWith(BufferedInputStream input, byte[] magic) throws IOException {
    return Arrays.equals(peek(input, magic.length), magic);
  }

  /** A zstd file of {@code pzstd} begins with a frame that has no content (RFC 8878, 3.1.2). */
  private static boolean startsWithSkippableFrame(BufferedInputStream input) throws IOException {
    byte[] first = peek(input, Integer.BYTES);
    return first.length == Integer.BYTES
        && (Integer.reverseBytes(ByteBuffer.wrap(first).getInt()) & ~0xf) == ZSTD_SKIPPABLE;
  }
}
