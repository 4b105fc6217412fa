package io.millrace.avro;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.avro.io.Decoder;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * A decoder of Avro's binary form that checks every length and count against the bytes that remain
 * before anything of that size is made: damaged bytes are refused and cannot use up the memory.
 *
 * <p>Threading: one thread.
 */
public class BoundedDecoder extends Decoder {
  private ByteBuffer in;

  public BoundedDecoder(byte[] bytes, int offset, int length) {
    this(ByteBuffer.wrap(bytes, offset, length));
  }

  /** A decoder of the remaining bytes of a buffer, which moves on as they are read. */
  public BoundedDecoder(ByteBuffer bytes) {
    this.in = bytes;
  }

  /** Starts again with other bytes, as a new decoder would. */
  public void reset(byte[] bytes, int offset, int length) {
    reset(ByteBuffer.wrap(bytes, offset, length));
  }

  /** Starts again with the remaining bytes of a buffer, which moves on as they are read. */
  public void reset(ByteBuffer bytes) {
    in = bytes;
  }

  /** Another decoder of the remaining bytes, with a position of its own. */
  public BoundedDecoder duplicate() {
    return new BoundedDecoder(in.duplicate().order(in.order()));
  }

  /** Whether all bytes were read. */
  public boolean isEnd() throws IOException {
    return !in.hasRemaining();
  }

  /** How many bytes were not read yet. */
  public int remaining() throws IOException {
    return in.remaining();
  }

  /** Checks a length or count against the remaining bytes; each item takes at least one byte. */
  private int bounded(long count) throws IOException {
    if (count < 0 || count > in.remaining()) {
      throw new EOFException(
          "a length or count of " + count + " where " + in.remaining() + " bytes are left");
    }
    return (int) count;
  }

  /** A view of the next bytes, which are then read. */
  protected final ByteBuffer take(long length) throws IOException {
    ByteBuffer view = in.slice(in.position(), bounded(length));
    in.position(in.position() + view.remaining());
    return view;
  }

  /** Reads the number of items in a block, which may give its size in bytes too. */
  protected long blockCount() throws IOException {
    long count = readLong();
    if (count < 0) {
      bounded(readLong());
      count = -count;
    }
    return bounded(count);
  }

  /**
   * Skips the blocks that give their size; returns the number of items in the first that does not.
   */
  private long skipBlocks() throws IOException {
    long count = readLong();
    while (count < 0) {
      skipBytes();
      count = readLong();
    }
    return bounded(count);
  }

  private byte[] readLengthAndBytes() throws IOException {
    byte[] bytes = new byte[bounded(readLong())];
    in.get(bytes);
    return bytes;
  }

  private byte readByte() throws IOException {
    if (!in.hasRemaining()) {
      throw new EOFException("the bytes end in the middle of a field");
    }
    return in.get();
  }

  @Override
  public void readNull() {}

  @Override
  public boolean readBoolean() throws IOException {
    byte value = readByte();
    if (value != 0 && value != 1) {
      throw new IOException("a boolean is " + value + ", expected 0 or 1");
    }
    return value == 1;
  }

  @Override
  public int readInt() throws IOException {
    long value = readLong();
    if (value != (int) value) {
      throw new IOException(value + " is not a 32-bit number");
    }
    return (int) value;
  }

  @Override
  public long readLong() throws IOException {
    byte next = readByte();
    long value = next & 0x7F;
    for (int shift = 7; next < 0 && shift < Long.SIZE; shift += 7) {
      next = readByte();
      value |= (next & 0x7FL) << shift;
    }
    if (next >= 0) {
      return (value >>> 1) ^ -(value & 1);
    }
    throw new IOException("a number is longer than 10 bytes");
  }

  @Override
  public float readFloat() throws IOException {
    return Float.intBitsToFloat(Integer.reverseBytes(take(Float.BYTES).getInt()));
  }

  @Override
  public double readDouble() throws IOException {
    return Double.longBitsToDouble(Long.reverseBytes(take(Double.BYTES).getLong()));
  }

  @Override
  public Utf8 readString(@Nullable Utf8 old) throws IOException {
    return new Utf8(readLengthAndBytes());
  }

  @Override
  public String readString() throws IOException {
    return new String(readLengthAndBytes(), StandardCharsets.UTF_8);
  }

  @Override
  public void skipString() throws IOException {
    skipBytes();
  }

  @Override
  public ByteBuffer readBytes(@Nullable ByteBuffer old) throws IOException {
    return ByteBuffer.wrap(readLengthAndBytes());
  }

  @Override
  public void skipBytes() throws IOException {
    take(readLong());
  }

  @Override
  public void readFixed(byte[] bytes, int start, int length) throws IOException {
    take(length).get(bytes, start, length);
  }

  @Override
  public void skipFixed(int length) throws IOException {
    take(length);
  }

  @Override
  public int readEnum() throws IOException {
    return readInt();
  }

  @Override
  public long readArrayStart() throws IOException {
    return blockCount();
  }

  @Override
  public long arrayNext() throws IOException {
    return blockCount();
  }

  @Override
  public long skipArray() throws IOException {
    return skipBlocks();
  }

  @Override
  public long readMapStart() throws IOException {
    return blockCount();
  }

  @Override
  public long mapNext() throws IOException {
    return blockCount();
  }

  @Override
  public long skipMap() throws IOException {
    return skipBlocks();
  }

  @Override
  public int readIndex() throws IOException {
    return readInt();
  }
}
