package io.millrace.cli.input;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reader of lines as bytes. A line ends with LF, which is not part of it, and neither is a CR
 * before that, a byte-order mark at its start or a Ctrl-Z in place of a last line, unless every
 * byte is to be kept.
 */
final class LineReader implements Closeable {
  private static final int CHUNK_BYTES = 1 << 16;
  private static final byte[] MARK =
      String.valueOf(TextEncoding.MARK).getBytes(StandardCharsets.UTF_8);

  private final InputStream input;
  private final int maxLineBytes;
  private final boolean keepsAllBytes;
  private final byte[] chunk = new byte[CHUNK_BYTES];
  private int at;
  private int end;
  private long lineNumber;

  LineReader(InputStream input, int maxLineBytes, boolean keepsAllBytes) {
    this.input = input;
    this.maxLineBytes = maxLineBytes;
    this.keepsAllBytes = keepsAllBytes;
  }

  /** The number of the line that was read last, from 1. */
  long lineNumber() {
    return lineNumber;
  }

  /**
   * The next line; null at the end.
   *
   * @throws io.millrace.model.StreamException MESSAGE_TOO_LARGE for a line longer than the limit
   */
  byte @Nullable [] next() throws IOException {
    byte[] line = new byte[0];
    while (at < end || fill()) {
      int lineEnd = at;
      while (lineEnd < end && chunk[lineEnd] != '\n') {
        lineEnd++;
      }
      line = joined(line, lineEnd);
      boolean complete = lineEnd < end;
      at = complete ? lineEnd + 1 : lineEnd;
      if (complete) {
        lineNumber++;
        return withoutMark(ended(line));
      }
    }
    if (line.length == 0
        || (!keepsAllBytes && line.length == 1 && line[0] == TextEncoding.END_OF_TEXT)) {
      return null;
    }
    lineNumber++;
    return withoutMark(line);
  }

  /** Passes the lines before this one, however long they are. */
  void skipTo(long line) throws IOException {
    while (lineNumber + 1 < line && (at < end || fill())) {
      lineNumber += chunk[at++] == '\n' ? 1 : 0;
    }
  }

  private byte[] ended(byte[] line) {
    boolean isCut = !keepsAllBytes && line.length > 0 && line[line.length - 1] == '\r';
    return isCut ? Arrays.copyOf(line, line.length - 1) : line;
  }

  private byte[] withoutMark(byte[] line) {
    boolean isMarked =
        !keepsAllBytes
            && line.length >= MARK.length
            && Arrays.equals(line, 0, MARK.length, MARK, 0, MARK.length);
    return isMarked ? Arrays.copyOfRange(line, MARK.length, line.length) : line;
  }

  private byte[] joined(byte[] start, int lineEnd) {
    int length = start.length + lineEnd - at;
    if (length > maxLineBytes) {
      throw InputFormat.tooLarge(lineNumber + 1, maxLineBytes);
    }
    byte[] whole = Arrays.copyOf(start, length);
    System.arraycopy(chunk, at, whole, start.length, lineEnd - at);
    return whole;
  }

  private boolean fill() throws IOException {
    at = 0;
    end = Math.max(0, input.read(chunk));
    return end > 0;
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
