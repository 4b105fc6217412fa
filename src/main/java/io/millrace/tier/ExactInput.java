package io.millrace.tier;

import java.io.IOException;
import java.io.InputStream;

/** The next bytes of a stream, of a known number: it throws if the stream ends before them. */
public final class ExactInput extends BulkInput {
  private final InputStream in;
  private final long sizeBytes;
  private final String subject;
  private long leftBytes;

  /**
   * @param subject what the bytes are, as the start of a sentence
   */
  public ExactInput(InputStream in, long sizeBytes, String subject) {
    this.in = in;
    this.sizeBytes = sizeBytes;
    this.subject = subject;
    this.leftBytes = sizeBytes;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0 || leftBytes == 0) {
      return length == 0 ? 0 : -1;
    }
    int count;
    try {
      count = in.read(target, offset, (int) Math.min(length, leftBytes));
    } catch (IOException e) {
      throw new IOException(ended() + ": " + e.getMessage(), e);
    }
    if (count < 0) {
      throw new IOException(ended());
    }
    leftBytes -= count;
    return count;
  }

  public boolean isAtEnd() {
    return leftBytes == 0;
  }

  private String ended() {
    return "%s ended after %s of %s bytes".formatted(subject, sizeBytes - leftBytes, sizeBytes);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
