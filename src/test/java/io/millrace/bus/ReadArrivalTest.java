package io.millrace.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.memory.WorkMemory;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadArrivalTest {
  private static final int LIMIT_BYTES = 100;

  private final WorkMemory memory = new WorkMemory(() -> 4 * LIMIT_BYTES);
  private final List<Runnable> loopTasks = new ArrayList<>();

  @Test
  void shouldDropOnlyTheRecordsThatExceedTheLimit() {
    // given
    pass(read(records(LIMIT_BYTES)));
    ReadResult empty = records(1).releaseRecords();
    BusReply other = new ShardReply.Woken(2);

    // when
    List<BusReply> passed = pass(read(records(1), empty), other);

    // then
    assertThat(passed).containsExactly(read(ReadArrival.dropped(1), empty), other);
  }

  @Test
  void shouldPassAnOversizedReplyOnceTheLoopHasHandledTheOthers() {
    // given
    pass(read(records(LIMIT_BYTES)));
    BusReply oversized = read(records(2 * LIMIT_BYTES));

    // when
    loopTasks.forEach(Runnable::run);

    // then
    assertThat(pass(oversized)).containsExactly(oversized);
  }

  @Test
  void shouldPassTheReplyOfAFetchThatHasWaitedForItsMemory() {
    // given
    pass(read(records(LIMIT_BYTES)));

    // when
    BusReply reserved =
        new ShardReply.ReadDone(ReadArrival.HAS_MEMORY | 7, List.of(records(LIMIT_BYTES)), false);

    // then
    assertThat(pass(reserved)).containsExactly(reserved);
  }

  private List<BusReply> pass(BusReply... replies) {
    List<BusReply> passed = new ArrayList<>();
    ReadArrival.pass(
        memory,
        new ReplyBatch(List.of(replies)),
        mail -> passed.addAll(mail.replies()),
        loopTasks::add);
    return passed;
  }

  private static BusReply read(ReadResult... results) {
    return new ShardReply.ReadDone(1, List.of(results), true);
  }

  private static ReadResult records(int sizeBytes) {
    BufferSlice slice = BufferSlice.covering(ByteBuffer.allocate(sizeBytes), 0, 1, 1);
    return new ReadResult(ErrorCode.NONE, "", Optional.of(slice), 1, 0, 0);
  }
}
