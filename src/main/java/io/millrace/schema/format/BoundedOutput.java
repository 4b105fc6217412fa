package io.millrace.schema.format;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Memory for bytes up to a limit: a short value can become a long one in another form. */
final class BoundedOutput extends OutputStream {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final int maxBytes;

  BoundedOutput(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public void write(int value) throws IOException {
    requireRoom(1);
    bytes.write(value);
  }

  @Override
  public void write(byte[] source, int from, int length) throws IOException {
    requireRoom(length);
    bytes.write(source, from, length);
  }

  private void requireRoom(int length) throws IOException {
    ValueTooLargeException.requireOutput((long) bytes.size() + length, maxBytes);
  }

  ByteBuffer toBuffer() {
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  byte[] toByteArray() {
    return bytes.toByteArray();
  }
}
