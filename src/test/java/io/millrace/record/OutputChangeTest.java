package io.millrace.record;

import static io.millrace.model.OutputState.CANCELLED;
import static io.millrace.model.OutputState.FAILED;
import static io.millrace.model.OutputState.FINISHED;
import static io.millrace.model.OutputState.OPEN;
import static io.millrace.record.OutputRecord.NO_VALUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rules by which an output's latest record decides a change. */
final class OutputChangeTest {
  private static final long EPOCH = 10;

  @Test
  void shouldStoreOnlyThePiecesThatAreNew() {
    // when
    List<OutputRecord> records = write(1, FINISHED, "b", "c").after(latest(OPEN, 2));

    // then
    assertThat(records)
        .containsExactly(
            new OutputRecord(-1, OPEN, EPOCH, 3, text("c")),
            new OutputRecord(-1, FINISHED, EPOCH, 3, NO_VALUE));
  }

  @Test
  void shouldAcknowledgeRepeatsWithoutStoringThem() {
    assertThat(write(0, OPEN, "a").after(latest(OPEN, 2))).isEmpty();
    assertThat(write(1, OPEN, "b").after(latest(CANCELLED, 2))).isEmpty();
    assertThat(write(1, FINISHED, "b").after(latest(FINISHED, 2))).isEmpty();
  }

  @Test
  void shouldRefuseGapsOtherEpochsAndWritesAfterTheEnd() {
    assertRefused(write(3, OPEN, "d"), latest(OPEN, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertRefused(write(1, FINISHED), latest(OPEN, 2), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertRefused(write(0, OPEN, "a"), null, ErrorCode.OUTPUT_FENCED);
    assertRefused(
        write(0, OPEN, "a"), new OutputRecord(30, OPEN, 30, 0, NO_VALUE), ErrorCode.OUTPUT_FENCED);
    assertRefused(write(2, OPEN, "c"), latest(FAILED, 2), ErrorCode.OUTPUT_FENCED);
    assertRefused(write(2, OPEN, "c"), latest(CANCELLED, 2), ErrorCode.OUTPUT_ENDED);
    assertRefused(write(2, FAILED), latest(FINISHED, 2), ErrorCode.OUTPUT_ENDED);
  }

  @Test
  void shouldOpenAgainUnlessFinishedOrCancelled() {
    OutputChange open = new OutputChange.Open();
    assertThat(open.after(latest(OPEN, 2))).singleElement().matches(OutputRecord::isFirst);
    assertThat(open.after(latest(FAILED, 2))).singleElement().matches(OutputRecord::isOpen);
    assertRefused(open, latest(FINISHED, 2), ErrorCode.OUTPUT_ENDED);
    assertRefused(open, latest(CANCELLED, 2), ErrorCode.OUTPUT_ENDED);
  }

  @Test
  void shouldNeverReplaceAnEnd() {
    OutputChange abandon = new OutputChange.Abandon(text("dead"));
    assertThat(new OutputChange.Cancel().after(latest(FAILED, 2))).isEmpty();
    assertThat(abandon.after(latest(FINISHED, 2))).isEmpty();
    assertThat(abandon.after(latest(CANCELLED, 2))).isEmpty();
    assertThat(abandon.after(latest(FAILED, 2)))
        .containsExactly(new OutputRecord(-1, FAILED, EPOCH, 2, text("latest")));
  }

  private static void assertRefused(
      OutputChange change, @Nullable OutputRecord latest, ErrorCode code) {
    assertThatExceptionOfType(StreamException.class)
        .isThrownBy(() -> change.after(latest))
        .extracting(StreamException::code)
        .isEqualTo(code);
  }

  private static OutputRecord latest(OutputState state, long sequence) {
    return new OutputRecord(20, state, EPOCH, sequence, text("latest"));
  }

  private static OutputChange write(long sequence, OutputState state, String... pieces) {
    return new OutputChange.Write(
        EPOCH, sequence, Stream.of(pieces).map(OutputChangeTest::text).toList(), state, NO_VALUE);
  }

  private static ByteBuffer text(String text) {
    return StandardCharsets.UTF_8.encode(text);
  }
}
