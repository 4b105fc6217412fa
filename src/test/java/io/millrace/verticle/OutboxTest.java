package io.millrace.verticle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchReply.Result;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.log.Batches;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.record.BufferSlice;
import io.millrace.record.RecordSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replies to a follower for which its connection has no room. */
class OutboxTest {
  private final BufferSlice records = BufferSlice.of(Batches.of(0, "large"));
  private final ReplyBatch mail =
      new ReplyBatch(
          List.of(
              new ReplicaFetchReply(
                  7, 0, List.of(result(0, Optional.of(records)), result(1, Optional.empty())))));

  private static Result result(int partition, Optional<RecordSlice> slice) {
    return new Result(
        new PartitionId(new TopicId(1, 2), partition),
        ErrorCode.NONE,
        "",
        1,
        0,
        0,
        0,
        -1,
        ReplicaFetchReply.NOT_DIVERGING,
        slice);
  }

  @Test
  void shouldAnswerAFollowerWithoutTheRecordsThatDoNotFit() {
    // given
    List<BusReply> sent = new ArrayList<>();

    // when
    Outbox.deliver(
        (batch, whenLost) -> batch.sizeBytes() == 0 && sent.addAll(batch.replies()), mail);

    // then
    assertThat(sent).hasSize(1);
    ReplicaFetchReply reply = (ReplicaFetchReply) sent.get(0);
    assertThat(reply.correlationId()).isEqualTo(7);
    assertThat(reply.results())
        .extracting(Result::error)
        .containsExactly(ErrorCode.THROTTLED, ErrorCode.NONE);
    assertThat(records.references()).isZero();
  }

  @Test
  void shouldReleaseTheRecordsOnceIfNothingCanBeSent() {
    // when // then
    assertThat(Outbox.deliver((batch, whenLost) -> false, mail)).isFalse();
    assertThat(records.references()).isZero();
  }
}
