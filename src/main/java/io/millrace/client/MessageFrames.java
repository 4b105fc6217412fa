package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.apache.avro.specific.SpecificRecord;

/**
 * The codec of a client: turns messages into Avro frames and back.
 *
 * <p>Threading: one thread.
 */
final class MessageFrames {
  /** An upper bound for the fields of a produce message other than its topic and batch. */
  private static final int PRODUCE_OVERHEAD_BYTES = 64;

  /** A broker may describe all its partitions in one message. */
  private static final DecodeLimits LIMITS = new DecodeLimits(4_000_000, 64);

  private final MessageCodec codec = new MessageCodec(LIMITS);

  /**
   * Loads the codec's classes by encoding a message. That takes half a second of CPU in a new
   * process, which must not be spent while the broker waits for the handshake.
   */
  static void prepare(SpecificRecord first) {
    MessageFrames frames = new MessageFrames();
    ByteBuf frame = Unpooled.buffer();
    try {
      frames.encode(first, frame);
      var _ = frames.decode(frame.nioBuffer());
    } finally {
      frame.release();
    }
  }

  SpecificRecord decode(ByteBuffer frame) {
    return codec.decode(WireFormat.AVRO, frame);
  }

  /** Passes on the message in a frame; one that cannot be read ends the connection. */
  void receive(ByteBuffer frame, Wire wire, Wire.Events events) {
    SpecificRecord message;
    try {
      message = decode(frame);
    } catch (StreamException e) {
      events.onClosed("a message could not be read: " + e.getMessage());
      wire.close();
      return;
    }
    events.onMessage(message);
  }

  void encode(SpecificRecord message, ByteBuf target) {
    codec.encode(WireFormat.AVRO, message, target);
  }

  static int produceSizeBound(String topic, ByteBuffer batch) {
    return PRODUCE_OVERHEAD_BYTES + topic.length() + batch.remaining();
  }

  void encodeProduce(
      long requestId,
      String topic,
      int partition,
      int partitionCount,
      int acks,
      int timeoutMs,
      ByteBuffer batch,
      ByteBuf target) {
    MessageCodec.encodeProduceHeader(
        requestId, topic, partition, partitionCount, acks, timeoutMs, batch.remaining(), target);
    target.writeBytes(batch.duplicate());
  }
}
