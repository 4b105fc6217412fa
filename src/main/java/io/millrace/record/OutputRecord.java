package io.millrace.record;

import io.millrace.model.OutputState;
import io.millrace.model.collection.Buffers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One record of an output. Its headers hold the output's whole state after it, so the key's latest
 * record decides every write. Its value is never null, which would delete the key.
 *
 * <pre>
 *   record    millrace.state                millrace.epoch   millrace.sequence
 *   opening   open                          -                0
 *   piece     open                          the opening      1, 2, 3, ...
 *   end       finished, failed, cancelled   the opening      that of the last piece
 * </pre>
 *
 * <p>An end has no epoch if nothing was opened. A record without one is its own epoch.
 *
 * @param offset {@link #UNWRITTEN} before it is appended
 * @param epoch the offset of the attempt's first record, so equal to {@code offset} in that one
 * @param sequence the number of the attempt's pieces up to and including this record
 */
public record OutputRecord(
    long offset, OutputState state, long epoch, long sequence, ByteBuffer value) {
  public static final long UNWRITTEN = -1;
  public static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private static final String STATE = "millrace.state";
  private static final String EPOCH = "millrace.epoch";
  private static final String SEQUENCE = "millrace.sequence";

  /** The first record of an attempt, which is not written yet. */
  public static OutputRecord first(OutputState state, ByteBuffer value) {
    return new OutputRecord(UNWRITTEN, state, UNWRITTEN, 0, value);
  }

  /** The record with these headers; null if it is no output's, as an erasure's marker is not. */
  public static @Nullable OutputRecord of(
      long offset, Map<String, String> headers, ByteBuffer value) {
    String state = headers.get(STATE);
    String epoch = headers.get(EPOCH);
    return state == null
        ? null
        : new OutputRecord(
            offset,
            OutputState.of(state),
            epoch == null ? offset : Long.parseLong(epoch),
            Long.parseLong(headers.getOrDefault(SEQUENCE, "0")),
            value);
  }

  /** As above, with a copy of the reader's present value. */
  public static @Nullable OutputRecord of(RecordReader record) {
    ByteBuffer value = record.value();
    if (value == null) {
      return null;
    }
    ByteBuffer copy = Buffers.copy(value);
    Map<String, String> headers = new HashMap<>();
    for (RecordHeader header : record.headers()) {
      ByteBuffer text = Objects.requireNonNullElse(header.value(), NO_VALUE);
      headers.put(header.key(), new String(Buffers.toArray(text), StandardCharsets.UTF_8));
    }
    return of(record.offset(), headers, copy);
  }

  /** As above, for the first record of a batch. */
  public static @Nullable OutputRecord firstOf(ByteBuffer batch) {
    try (RecordReader record = RecordReader.of(batch, 0, Long.MAX_VALUE)) {
      return record.advance() ? of(record) : null;
    }
  }

  public List<RecordHeader> headers() {
    RecordHeader ofState = RecordHeader.ofText(STATE, state.text());
    RecordHeader ofSequence = RecordHeader.ofText(SEQUENCE, Long.toString(sequence));
    return isFirst()
        ? List.of(ofState, ofSequence)
        : List.of(ofState, RecordHeader.ofText(EPOCH, Long.toString(epoch)), ofSequence);
  }

  /** Whether an attempt begins with it. */
  public boolean isFirst() {
    return epoch == offset;
  }

  public boolean isOpen() {
    return state == OutputState.OPEN;
  }

  /** The end that follows it in the same attempt. */
  public OutputRecord end(OutputState end, ByteBuffer result) {
    return new OutputRecord(UNWRITTEN, end, epoch, sequence, result);
  }

  /** The same record once it is appended, without its value. */
  public OutputRecord writtenAt(long at) {
    return new OutputRecord(at, state, isFirst() ? at : epoch, sequence, NO_VALUE);
  }
}
