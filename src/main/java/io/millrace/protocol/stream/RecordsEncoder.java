package io.millrace.protocol.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

/**
 * An encoder that writes records messages in two parts, so that the part that is the same for a
 * thousand subscribers is encoded once: a prefix with the stream's id, then the body with
 * everything else. In Avro the body ends with the stored batches, which need not pass through this
 * class.
 *
 * <p>Threading: stateless.
 */
public final class RecordsEncoder {
  /** The largest size of a prefix. */
  public static final int MAX_PREFIX_BYTES = 48;

  /** The most bytes of an Avro message besides its topic's name and its batches. */
  private static final int MAX_AVRO_FIELDS_BYTES = 104;

  private RecordsEncoder() {}

  /** The room for batches in an Avro message of this size. */
  public static int avroBatchesBytes(int messageBytes, String topic) {
    return messageBytes - MAX_AVRO_FIELDS_BYTES - topic.length();
  }

  /** Writes everything up to and including the stream's id. */
  public static void encodePrefix(WireFormat format, int streamId, ByteBuf target) {
    if (format == WireFormat.AVRO) {
      AvroCodec.writeHeader(MessageType.RECORDS, target);
      AvroPrimitives.writeLong(target, streamId);
    } else {
      ByteBufUtil.writeAscii(target, "{\"type\":\"records\",\"streamId\":");
      JsonText.writeLong(target, streamId);
    }
  }

  /**
   * Writes the body of a binary message without its batches, which the caller writes after it.
   *
   * @param batchesSizeBytes the size of the batches
   */
  public static void encodeAvroBody(RecordsRange range, int batchesSizeBytes, ByteBuf target) {
    AvroPrimitives.writeString(target, range.topic());
    AvroPrimitives.writeString(target, range.topicId());
    AvroPrimitives.writeLong(target, range.partition());
    AvroPrimitives.writeLong(target, range.firstOffset());
    AvroPrimitives.writeLong(target, range.nextOffset());
    AvroPrimitives.writeLong(target, range.leaderEpoch());
    AvroPrimitives.writeLong(target, range.creditRecords());
    AvroPrimitives.writeLong(target, range.creditBytes());
    target.writeByte(range.more() ? 1 : 0);
    AvroPrimitives.writeLong(target, batchesSizeBytes);
  }
}
