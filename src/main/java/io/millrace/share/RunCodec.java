package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored form of the runs of a page, in ascending order and big-endian:
 *
 * <pre>
 * +-----------+------------+----------+--------------------+-------------------------------+
 * | first (1) | length - 1 | state    | delivery count     | due time (6), if the state is |
 * | in page   | (1)        | (4 bits) | (12 bits)          | timed, MOVING or REQUEUED     |
 * +-----------+------------+----------+--------------------+-------------------------------+
 * </pre>
 *
 * Another layout needs another field in the stored records.
 */
final class RunCodec {
  static final int MAX_DELIVERY_COUNT = 0xFFF;
  static final long MAX_DUE_MS = (1L << 48) - 1;

  private static final int COUNT_BITS = 12;
  private static final int RUN_BYTES = 4;
  private static final int DUE_BYTES = 6;
  private static final RecordState[] STATES = RecordState.values();

  private RunCodec() {}

  static OpaqueBytes encode(List<Run> runs) {
    int sizeBytes = 0;
    for (Run run : runs) {
      sizeBytes += RUN_BYTES + (hasDue(run.state()) ? DUE_BYTES : 0);
    }
    ByteBuffer out = ByteBuffer.allocate(sizeBytes);
    for (Run run : runs) {
      out.put((byte) run.firstOffset()).put((byte) (run.length() - 1));
      out.putShort((short) (run.state().id() << COUNT_BITS | run.deliveryCount()));
      if (hasDue(run.state())) {
        out.putShort((short) (run.dueMs() >>> Integer.SIZE)).putInt((int) run.dueMs());
      }
    }
    return OpaqueBytes.of(out.array());
  }

  /**
   * @throws StreamException CORRUPT_MESSAGE if the bytes are not what {@link #encode} writes
   */
  static List<Run> decode(long number, OpaqueBytes bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes.array());
    List<Run> runs = new ArrayList<>();
    long base = number * SharePage.OFFSETS;
    int next = 0;
    while (in.hasRemaining()) {
      require(in.remaining() >= RUN_BYTES, number);
      int first = Byte.toUnsignedInt(in.get());
      int last = first + Byte.toUnsignedInt(in.get());
      int stateAndCount = Short.toUnsignedInt(in.getShort());
      require(
          first >= next && last < SharePage.OFFSETS && stateAndCount >>> COUNT_BITS < STATES.length,
          number);
      RecordState state = STATES[stateAndCount >>> COUNT_BITS];
      long dueMs = 0;
      if (hasDue(state)) {
        require(in.remaining() >= DUE_BYTES, number);
        dueMs =
            Short.toUnsignedLong(in.getShort()) << Integer.SIZE
                | Integer.toUnsignedLong(in.getInt());
        require(state != RecordState.MOVING || DeadLetterCause.of(dueMs).isPresent(), number);
      }
      runs.add(
          new Run(base + first, base + last, state, stateAndCount & MAX_DELIVERY_COUNT, dueMs));
      next = last + 1;
    }
    return runs;
  }

  private static boolean hasDue(RecordState state) {
    return state.isTimed() || state == RecordState.MOVING || state == RecordState.REQUEUED;
  }

  private static void require(boolean holds, long number) {
    if (!holds) {
      throw new StreamException(
          ErrorCode.CORRUPT_MESSAGE,
          ("the stored state of the offsets from %s on is corrupt, or of a later release; reset"
                  + " the queue's offsets")
              .formatted(number * SharePage.OFFSETS));
    }
  }
}
