package io.millrace.bus.wire;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.record.RecordSlice;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.avro.io.BinaryData;

/**
 * The envelope that is being written, in Avro's binary form, and the content that follows it.
 *
 * <p>Threading: one thread.
 */
final class WireOutput {
  /** The size of a batch that its sender cancelled. */
  static final int CANCELLED = -1;

  private static final int LONGEST_NUMBER_BYTES = 10;

  private final RemainingTime time;
  private final List<Consumer<Buffer>> contents = new ArrayList<>();
  private final List<OwnedBuffer> taken = new ArrayList<>();
  private byte[] envelope = new byte[256];
  private int length;
  private int contentBytes;

  WireOutput(RemainingTime time) {
    this.time = time;
  }

  void writeInt(int value) {
    reserve(LONGEST_NUMBER_BYTES);
    length += BinaryData.encodeInt(value, envelope, length);
  }

  void writeLong(long value) {
    reserve(LONGEST_NUMBER_BYTES);
    length += BinaryData.encodeLong(value, envelope, length);
  }

  void writeDouble(double value) {
    reserve(Double.BYTES);
    length += BinaryData.encodeDouble(value, envelope, length);
  }

  void writeBoolean(boolean value) {
    reserve(1);
    length += BinaryData.encodeBoolean(value, envelope, length);
  }

  void writeString(String value) {
    writeBytes(value.getBytes(StandardCharsets.UTF_8));
  }

  void writeBytes(byte[] value) {
    writeInt(value.length);
    reserve(value.length);
    System.arraycopy(value, 0, envelope, length, value.length);
    length += value.length;
  }

  /** Writes a list as one block, and the empty one that ends it. */
  <T> void writeItems(Collection<T> items, Consumer<T> writer) {
    if (!items.isEmpty()) {
      writeInt(items.size());
      items.forEach(writer);
    }
    writeInt(0);
  }

  /** Writes a monotonic time as the time until then, since nodes do not share a clock. */
  void writeDeadline(long nanos) {
    writeInt(time.leftMs(nanos));
  }

  private void reserve(int count) {
    if (envelope.length - length < count) {
      envelope = Arrays.copyOf(envelope, Math.max(2 * envelope.length, length + count));
    }
  }

  /** Takes a batch; one that was cancelled before is sent as cancelled, without its bytes. */
  void writeBatch(OwnedBuffer batch) {
    if (batch.take()) {
      taken.add(batch);
      writeContent(batch.bytes());
    } else {
      writeInt(CANCELLED);
    }
  }

  /** Writes the size of bytes that follow the envelope. */
  void writeContent(ByteBuffer bytes) {
    writeContentSize(bytes.remaining());
    contents.add(
        frame ->
            BusCodec.appendInPieces(
                frame,
                bytes.remaining(),
                (target, at) -> {
                  int count = target.remaining();
                  target.put(bytes.slice(bytes.position() + at, count));
                  return count;
                }));
  }

  /** Writes the size of record batches that follow the envelope; their owner releases them. */
  void writeRecords(Optional<RecordSlice> slice) {
    writeContentSize(slice.map(RecordSlice::sizeBytes).orElse(0));
    slice.ifPresent(records -> contents.add(frame -> BusCodec.appendRecords(frame, records)));
  }

  private void writeContentSize(int sizeBytes) {
    writeInt(sizeBytes);
    contentBytes = Math.addExact(contentBytes, sizeBytes);
  }

  byte[] toByteArray() {
    return Arrays.copyOf(envelope, length);
  }

  /** Appends the whole message as a frame of this kind. */
  void appendTo(Buffer frame, WireKind kind) {
    BusCodec.reserve(frame, length, contentBytes);
    BusCodec.appendHeader(frame, kind, envelope, length);
    contents.forEach(content -> content.accept(frame));
  }

  /** Releases the batches that were taken; called once. */
  void release() {
    taken.forEach(OwnedBuffer::release);
  }
}
