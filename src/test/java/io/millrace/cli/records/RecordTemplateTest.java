package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.ConsumerRecord;
import io.millrace.model.TopicPartition;
import io.millrace.record.RecordHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The form and the end of what {@code consume} writes. */
class RecordTemplateTest {
  private static ConsumerRecord record(int partition, long offset) {
    return new ConsumerRecord(
        "flights",
        partition,
        offset,
        1_766_540_000_000L,
        ByteBuffer.wrap("ATL".getBytes(UTF_8)),
        null,
        List.of(RecordHeader.ofText("from", "tower"), RecordHeader.ofText("to", "gate")));
  }

  @Test
  void shouldWriteEachPartThatALetterNames() throws IOException {
    // given
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    // when
    RecordTemplate.parse("100%% %t %p@%o %T %k(%K)=%s(%S) %h|")
        .write(record(3, 17), out, new RecordFormat.View(false, false, false));

    // then
    assertThat(out.toString(UTF_8))
        .isEqualTo("100% flights 3@17 1766540000000 ATL(3)=(-1) from=tower,to=gate|");
  }

  @Test
  void shouldSayWhichLettersThereAre() {
    assertThatThrownBy(() -> RecordTemplate.parse("%x")).hasMessageContaining("expected %s value");
    assertThatThrownBy(() -> RecordTemplate.parse("50%")).hasMessageContaining("%% for itself");
  }

  @Test
  void shouldEndWhenEachPartitionWasReadUpToItsEnd() {
    // given
    ConsumeEnds ends =
        new ConsumeEnds(
            Map.of(
                TopicPartition.of("flights", 0), 2L,
                TopicPartition.of("flights", 1), 5L,
                TopicPartition.of("flights", 2), 0L));

    // when
    boolean first = ends.include(record(0, 1));
    boolean behind = ends.include(record(0, 2));
    boolean early = ends.areReached();
    boolean compacted = ends.include(record(1, 9));

    // then
    assertThat(first).isTrue();
    assertThat(behind).isFalse();
    assertThat(early).isFalse();
    assertThat(compacted).isFalse();
    assertThat(ends.areReached()).isTrue();
  }

  @Test
  void shouldEndWhereAPartitionHasNoRecordBeforeItsEnd() {
    // given
    TopicPartition marked = TopicPartition.of("flights", 0);
    TopicPartition other = TopicPartition.of("flights", 1);
    ConsumeEnds ends = new ConsumeEnds(Map.of(marked, 2L, other, 5L));

    // when
    ends.include(record(0, 0));
    ends.reach(Map.of(marked, 2L, other, 4L));
    ends.reach(Map.of(marked, 3L, other, 4L));
    boolean early = ends.areReached();
    ends.reach(Map.of(other, 9L));

    // then
    assertThat(early).isFalse();
    assertThat(ends.areReached()).isTrue();
  }
}
