package io.millrace.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;

/**
 * A stream that converts text of any encoding to UTF-8. It gives all that comes before bytes that
 * are no such text, and then fails with their line. Byte-order marks at the start of a line, and a
 * Ctrl-Z at the end of the text, are left out.
 */
final class TranscodedInput extends InputStream {
  private static final int CHARACTERS = 8 * 1024;

  private final InputStream input;
  private final CharsetDecoder decoder;
  private final ByteBuffer undecoded = ByteBuffer.allocate(CHARACTERS);
  private final CharsetEncoder utf8 = StandardCharsets.UTF_8.newEncoder();
  private final CharBuffer characters = CharBuffer.allocate(2 * CHARACTERS);
  private final ByteBuffer bytes = ByteBuffer.allocate(6 * CHARACTERS).limit(0);
  private boolean ended;
  private boolean isMalformed;
  private long line = 1;
  private char previous;

  TranscodedInput(InputStream input, Charset charset) {
    this.input = input;
    this.decoder = charset.newDecoder();
  }

  @Override
  public int read() throws IOException {
    return fill() ? bytes.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, bytes.remaining());
    bytes.get(target, offset, count);
    return count;
  }

  private boolean fill() throws IOException {
    while (!bytes.hasRemaining() && !ended && !isMalformed) {
      int count = input.read(undecoded.array(), undecoded.position(), undecoded.remaining());
      ended = count < 0;
      undecoded.position(undecoded.position() + Math.max(0, count)).flip();
      characters.clear();
      if (previous == TextEncoding.END_OF_TEXT && !ended) {
        characters.put(previous);
      }
      isMalformed = decoder.decode(undecoded, characters, ended).isError();
      if (ended && !isMalformed) {
        decoder.flush(characters);
      }
      // The first bytes of a character stay until the others are read.
      undecoded.compact();
      countLines(characters.flip());
      isMalformed |= utf8.reset().encode(characters, bytes.clear(), true).isError();
      bytes.flip();
    }
    if (isMalformed && !bytes.hasRemaining()) {
      throw InputFormat.invalid(
          line,
          "is not text in %s; say what it is with --encoding, such as --encoding windows-1252"
              .formatted(decoder.charset()));
    }
    return bytes.hasRemaining();
  }

  /** Counts lines and removes marks. A Ctrl-Z is held back until more is read. */
  private void countLines(CharBuffer text) {
    int kept = 0;
    for (int at = 0; at < text.limit(); at++) {
      char next = text.get(at);
      if (next != TextEncoding.MARK || (previous != '\n' && previous != '\r')) {
        text.put(kept++, next);
      }
      line += next == '\r' || (next == '\n' && previous != '\r') ? 1 : 0;
      previous = next;
    }
    text.limit(kept > 0 && previous == TextEncoding.END_OF_TEXT ? kept - 1 : kept);
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}
