package io.millrace.record;

import io.millrace.model.MessageIdProducers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * The stored form of a message id: a header of the message's first record in a batch. It counts
 * only in batches of {@link MessageIdProducers}, so a client that copies or invents the header
 * suppresses no write. The header's value is the letter {@code 1} and 30 bytes in base64url:
 *
 * <pre>
 *   16 bytes   digest of the id and its owner
 *    8 bytes   digest of the keys and values
 *    6 bytes   the leader's time in ms since 1970
 * </pre>
 *
 * @param offset of the record that has the header; relative to the batch until that is appended
 */
public record MessageStamp(long idHigh, long idLow, long content, long timeMs, long offset) {
  public static final String HEADER = "millrace.message.id";

  private static final byte VERSION = '1';
  private static final int BYTES = 30;
  private static final int VALUE_BYTES = 1 + BYTES / 3 * 4;
  private static final int TIME_AT = 24;

  /** An upper bound for the bytes that the header adds to a record. */
  public static final int HEADER_BYTES = HEADER.length() + VALUE_BYTES + 8;

  /** The header of a message that no leader has seen yet. */
  public static RecordHeader header(long idHigh, long idLow, long content) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(idHigh).putLong(idLow).putLong(content);
    ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES).put(VERSION);
    return new RecordHeader(HEADER, value.put(Base64.getUrlEncoder().encode(bytes.array())).flip());
  }

  /** Whether the batch at this position has a whole header, which names such a producer. */
  public static boolean isStamped(ByteBuffer batch, int at) {
    return batch.limit() - at >= BatchHeader.SIZE_BYTES
        && MessageIdProducers.contains(BatchHeader.producerId(batch, at));
  }

  /**
   * The stamps of a batch, in order. With LogAppendTime, a stored batch gives them its own time.
   *
   * @throws io.millrace.model.StreamException as {@link RecordReader#of} does
   */
  public static List<MessageStamp> allOf(ByteBuffer batch, int at, long decompressionBytes) {
    List<MessageStamp> stamps = new ArrayList<>(1);
    forEach(
        batch,
        at,
        decompressionBytes,
        (text, offset) -> {
          ByteBuffer bytes = Base64.getUrlDecoder().decode(text);
          long timeMs =
              BatchHeader.isLogAppendTime(batch, at)
                  ? BatchHeader.maxTimestampMs(batch, at)
                  : bytes.getLong(BYTES - Long.BYTES) & 0xffff_ffff_ffffL;
          stamps.add(
              new MessageStamp(bytes.getLong(), bytes.getLong(), bytes.getLong(), timeMs, offset));
        });
    return stamps;
  }

  /** Sets the time of all stamps of an uncompressed batch in place. A corrupt batch stays so. */
  public static void setTime(ByteBuffer batch, long timeMs) {
    int at = batch.position();
    if (!BatchHeader.crcMatches(batch, at)) {
      return;
    }
    ByteBuffer time = ByteBuffer.allocate(Long.BYTES).putLong(timeMs).position(2);
    byte[] encoded = Base64.getUrlEncoder().encode(time).array();
    forEach(batch, at, 0, (text, offset) -> text.put(TIME_AT / 3 * 4, encoded));
    BatchHeader.updateCrc(batch, at);
  }

  /** Passes a view of each stamp's base64, with the offset of its record. */
  private static void forEach(
      ByteBuffer batch, int at, long decompressionBytes, ObjLongConsumer<ByteBuffer> action) {
    try (RecordReader record = RecordReader.of(batch, at, decompressionBytes)) {
      while (record.advance()) {
        for (RecordHeader header : record.headers()) {
          ByteBuffer value = header.value();
          if (header.key().equals(HEADER) && value != null && isWellFormed(value)) {
            action.accept(value.slice(1, VALUE_BYTES - 1), record.offset());
          }
        }
      }
    }
  }

  private static boolean isWellFormed(ByteBuffer value) {
    boolean isSo = value.remaining() == VALUE_BYTES && value.get(0) == VERSION;
    for (int at = 1; isSo && at < VALUE_BYTES; at++) {
      byte sign = value.get(at);
      isSo = sign > 0 && (Character.isLetterOrDigit(sign) || sign == '-' || sign == '_');
    }
    return isSo;
  }

  /** The same stamp at another time and offset. */
  public MessageStamp at(long newTimeMs, long newOffset) {
    return new MessageStamp(idHigh, idLow, content, newTimeMs, newOffset);
  }
}
