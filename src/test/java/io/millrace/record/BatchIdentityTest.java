package io.millrace.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class BatchIdentityTest {
  @Test
  void shouldTakeEveryRewrittenFormForTheSameBatch() {
    // given
    ByteBuffer batch = batch(7, "a", "b");
    ByteBuffer anonymous = batch(7, "a", "b");
    BatchHeader.removeProducer(anonymous, 0);

    // when
    List<ByteBuffer> forms =
        List.of(
            batch,
            anonymous,
            keeping(batch, 0b01, OptionalLong.empty()),
            keeping(batch, 0b11, OptionalLong.of(9_000)),
            BatchRewriter.from(batch, 1),
            BatchRewriter.withoutRecords(batch, 0),
            BatchRewriter.inPlaceOf(0, 20, 0, -1));

    // then
    forms.forEach(form -> assertThat(forms).noneMatch(other -> contradict(form, other)));
  }

  @Test
  void shouldTellOtherRecordsAndTheRestOfAnotherProducersBatch() {
    // when
    List<ByteBuffer> others =
        List.of(
            batch(7, "a", "c"),
            batch(7, "a"),
            keeping(batch(8, "a", "b"), 0b01, OptionalLong.empty()));

    // then
    assertThat(others).allMatch(other -> contradict(batch(7, "a", "b"), other));
  }

  private static ByteBuffer batch(long producerId, String... values) {
    ByteBuffer batch = Batches.of(1_000, values);
    BatchHeader.setLeaderEpoch(batch, 0, 0);
    BatchHeader.setProducer(batch, 0, producerId, (short) 0, 0);
    BatchHeader.updateCrc(batch, 0);
    return batch;
  }

  private static ByteBuffer keeping(ByteBuffer batch, long records, OptionalLong horizonMs) {
    return BatchRewriter.keeping(batch, 0, BitSet.valueOf(new long[] {records}), horizonMs, 1_000);
  }

  private static boolean contradict(ByteBuffer one, ByteBuffer other) {
    return BatchIdentity.of(one, 0).contradicts(BatchIdentity.of(other, 0));
  }
}
