package io.millrace.protocol.stream;

import io.millrace.avro.BoundedDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.apache.avro.util.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * A decoder of Avro's binary encoding for the messages of clients, which may have only so many list
 * entries, and text only in UTF-8. {@code bytes} fields are views of the input, not copies.
 *
 * <p>Threading: one thread.
 */
final class AvroInput extends BoundedDecoder {
  private static final byte[] NOTHING = {};

  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
  private final int maxItems;
  private int itemsLeft;

  AvroInput(int maxItems) {
    super(NOTHING, 0, 0);
    this.maxItems = maxItems;
  }

  @Override
  public void reset(ByteBuffer body) {
    super.reset(body);
    itemsLeft = maxItems;
  }

  /** Drops the reference to the input. */
  void clear() {
    reset(NOTHING, 0, 0);
  }

  @Override
  public Utf8 readString(@Nullable Utf8 old) throws IOException {
    return new Utf8(readString());
  }

  @Override
  public String readString() throws IOException {
    long sizeBytes = readLong();
    try {
      return sizeBytes == 0 ? "" : utf8.decode(take(sizeBytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IOException("a string is not UTF-8", e);
    }
  }

  @Override
  public ByteBuffer readBytes(@Nullable ByteBuffer old) throws IOException {
    return take(readLong());
  }

  @Override
  protected long blockCount() throws IOException {
    long count = super.blockCount();
    if (count > itemsLeft) {
      throw new IOException("its lists have more than " + maxItems + " entries");
    }
    itemsLeft -= (int) count;
    return count;
  }
}
