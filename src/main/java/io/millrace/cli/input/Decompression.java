package io.millrace.cli.input;

import com.github.luben.zstd.ZstdInputStream;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/** Decompression of gzip and zstd files, which are recognized by their first bytes. */
final class Decompression {
  private static final byte[] GZIP = {0x1f, (byte) 0x8b, 8};
  private static final byte[] ZSTD = {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd};
  private static final byte[] ZIP = {'P', 'K', 3, 4};
  private static final byte[] OLD_EXCEL = {(byte) 0xd0, (byte) 0xcf, 0x11, (byte) 0xe0};

  private Decompression() {}

  /**
   * The decompressed input; the input itself if it is not compressed. A note says so, unless the
   * name has told it already.
   */
  static InputStream of(BufferedInputStream input, String name, Consumer<String> notes)
      throws IOException {
    if (startsWith(input, GZIP)) {
      noteUnless(name.endsWith(".gz"), name + " is compressed (gzip); reading its content", notes);
      return new GZIPInputStream(input);
    }
    if (startsWith(input, ZSTD)) {
      noteUnless(name.endsWith(".zst"), name + " is compressed (zstd); reading its content", notes);
      return new ZstdInputStream(input);
    }
    return input;
  }

  /** Refuses a spreadsheet's own file, which would only seem to be in another encoding. */
  static void refuseWorkbook(BufferedInputStream input) throws IOException {
    if (startsWith(input, ZIP) || startsWith(input, OLD_EXCEL)) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "this is a workbook, as of Excel, or a ZIP archive; save it as CSV, or unpack it");
    }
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
}
