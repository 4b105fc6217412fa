package io.millrace.protocol.stream;

import io.millrace.protocol.stream.message.QueueRecords;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.apache.avro.specific.SpecificRecord;

/**
 * The codec for messages of protocol version 1 in both formats. A message is an object of one of
 * the classes in {@code protocol.stream.message}, one class per {@link MessageType}.
 *
 * <p>In Avro, the {@code bytes} fields of a decoded message are views of the frame: they are valid
 * as long as the frame is. {@code Produce.batch} and {@code Records.batches} come last in their
 * messages, so they are exactly the frame's last {@code remaining()} bytes.
 *
 * <p>Threading: a codec belongs to one thread; it keeps no state between messages.
 */
public final class MessageCodec {
  private final AvroCodec avro;
  private final JsonCodec json;

  public MessageCodec(DecodeLimits limits) {
    this.avro = new AvroCodec(limits);
    this.json = new JsonCodec(limits);
  }

  /**
   * Decodes the remaining bytes of a frame as one message.
   *
   * @throws io.millrace.model.StreamException UNKNOWN_MESSAGE if the type is not known,
   *     INVALID_REQUEST if the bytes are malformed, incomplete, or followed by more
   */
  public SpecificRecord decode(WireFormat format, ByteBuffer frame) {
    return format == WireFormat.AVRO ? avro.decode(frame) : json.decode(frame);
  }

  /** Appends one message to the buffer. */
  public void encode(WireFormat format, SpecificRecord message, ByteBuf target) {
    if (format == WireFormat.AVRO) {
      avro.encode(message, target);
    } else {
      json.encode(message, target);
    }
  }

  /**
   * Appends a message in Avro up to its batches, which the caller writes after it.
   *
   * @param message its own batches are empty
   */
  public void encodeBeforeBatches(QueueRecords message, int batchesSizeBytes, ByteBuf target) {
    avro.encode(message, target);
    target.writerIndex(target.writerIndex() - 1); // The length 0.
    AvroPrimitives.writeLong(target, batchesSizeBytes);
  }

  /**
   * Appends a Produce message without its batch, which the caller writes after it.
   *
   * @param partitionCount above 0 for a ProducePlaced
   * @param batchSizeBytes the size of the batch
   */
  public static void encodeProduceHeader(
      long requestId,
      String topic,
      int partition,
      int partitionCount,
      int acks,
      int timeoutMs,
      int batchSizeBytes,
      ByteBuf target) {
    AvroCodec.writeHeader(
        partitionCount > 0 ? MessageType.PRODUCE_PLACED : MessageType.PRODUCE, target);
    AvroPrimitives.writeLong(target, requestId);
    AvroPrimitives.writeString(target, topic);
    AvroPrimitives.writeLong(target, partition);
    if (partitionCount > 0) {
      AvroPrimitives.writeLong(target, partitionCount);
    }
    AvroPrimitives.writeLong(target, acks);
    AvroPrimitives.writeLong(target, timeoutMs);
    AvroPrimitives.writeLong(target, batchSizeBytes);
  }
}
