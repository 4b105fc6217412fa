package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.search.LastMatches;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.HistoryGap;
import io.millrace.protocol.stream.message.HistoryRecord;
import io.millrace.protocol.stream.message.HistoryReply;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pages of a key's history and the last records of a filtered stream, by scanning. */
final class HistoryReadTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", 6);

  private SpecificRecord ask(boolean isForward, String cursor, int limit) {
    fixture.send(
        new GetHistory(
            1L, "t", StandardCharsets.UTF_8.encode("k"), isForward, cursor, limit, null, false, 0));
    fixture.tasks.runAll();
    return fixture.transport.take().get(0);
  }

  private List<HistoryReply> pages(boolean isForward, String cursor, int limit) {
    List<HistoryReply> pages = new ArrayList<>();
    for (String next = cursor; ; ) {
      HistoryReply page = (HistoryReply) ask(isForward, next, limit);
      pages.add(page);
      if (!page.getMore()) {
        return pages;
      }
      assertThat(page.getNext()).isNotEqualTo(next);
      next = page.getNext();
    }
  }

  private static List<Long> times(List<HistoryReply> pages) {
    return pages.stream()
        .flatMap(page -> page.getRecords().stream())
        .map(HistoryRecord::getTimestampMs)
        .toList();
  }

  private void append(int partition, String key, long timestampMs, int valueBytes) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100);
    batch.append(
        timestampMs, key.getBytes(StandardCharsets.UTF_8), new byte[valueBytes], List.of());
    fixture.broker.log(topic, partition).append(batch.build());
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "10, 1000", "400000, 0", "600000, 1000"})
  void shouldMergePartitionsByTimeWhateverEndsThePages(int valueBytes, long msPerLook) {
    // given
    List<Long> written = LongStream.range(0, 18).boxed().toList();
    written.forEach(time -> append((int) (time * 5 % 6), "k", time, valueBytes));
    written.forEach(time -> append((int) (time % 2), "other", time, 100_000));
    fixture.nanosPerLook = msPerLook * 1_000_000;

    // when
    List<Long> forward = times(pages(true, null, 4));
    List<Long> backward = new ArrayList<>(times(pages(false, null, 4)));

    // then
    Collections.reverse(backward);
    assertThat(forward).isEqualTo(written).isEqualTo(backward);
  }

  @Test
  void shouldEndALongScanWithACursor() {
    // given
    append(0, "k", 7, 1);
    IntStream.range(0, 8).forEach(i -> append(0, "other", 8, 200_000));
    fixture.nanosPerLook = 1_000_000_000;

    // when
    List<HistoryReply> pages = pages(false, null, 50);

    // then
    assertThat(pages.get(0).getRecords()).isEmpty();
    assertThat(times(pages)).containsExactly(7L);
  }

  @Test
  void shouldReportOffsetsThatItCouldNotSearch() {
    // given
    String cursor = pages(true, null, 1).get(0).getNext();
    IntStream.range(0, 4).forEach(time -> append(0, "k", time, 10));
    fixture.broker.log(topic, 0).batches.get(2).put(70, (byte) 9);
    fixture.broker.deleteRecords(topic.partitionId(0), 1, 0);

    // when
    List<HistoryReply> pages = pages(true, cursor, 1);

    // then
    assertThat(times(pages)).containsExactly(1L, 3L);
    assertThat(pages)
        .flatMap(HistoryReply::getGaps)
        .containsExactly(
            new HistoryGap(0, 0L, 1L, "retention"), new HistoryGap(0, 2L, 3L, "damaged"));
    assertThat(pages(false, null, 9))
        .flatMap(HistoryReply::getGaps)
        .containsExactly(new HistoryGap(0, 2L, 3L, "damaged"));
  }

  @Test
  void shouldSayWhatIsWrongWithACursor() {
    // given
    append(0, "k", 1, 1);
    String cursor = pages(true, null, 1).get(0).getNext();

    // when
    Error cut = (Error) ask(false, cursor.substring(0, 20), 1);
    fixture.broker.log(topic, 0).end = 0;
    Error beyond = (Error) ask(false, cursor, 1);
    fixture.broker.removeTopic("t");
    fixture.broker.topic("t", 6);
    Error replaced = (Error) ask(false, cursor, 1);

    // then
    assertThat(cut.getMessage()).contains("cursor cannot be read");
    assertThat(beyond.getMessage()).contains("offset 1 of partition 0, which ends at 0");
    assertThat(replaced.getMessage()).contains("deleted and created again");
  }

  private FilteredReader last(long records) {
    FilteredReader reader =
        new FilteredReader(
            fixture.another(),
            FilteredReader.subscription("last", "key = 'k'").setLastRecords(records));
    fixture.tasks.runAll();
    return reader;
  }

  @Test
  void shouldCountOnlyMatchesAmongTheLastRecords() {
    // given
    fixture.broker.appendKeyed(topic, 0, "k=1", "k=2", "x=0", "k=3", "x=0", "x=0");
    fixture.broker.appendKeyed(topic, 1, "k=4", "x=0", "x=0");

    // when
    FilteredReader reader = last(2);

    // then
    assertThat(reader.all()).containsExactly("k=2", "k=3", "k=4");
    assertThat(reader.told(Gap.class)).isEmpty();
  }

  @Test
  void shouldSayThatTheStartIsIncompleteBeyondTheBudget() {
    // given
    fixture.broker.appendKeyed(topic, 0, "k=1");
    IntStream.range(0, 9).forEach(i -> append(0, "x", 1, LastMatches.MAX_SCAN_BYTES / 8));
    fixture.broker.appendKeyed(topic, 0, "k=2", "x=0");

    // when
    FilteredReader reader = last(2);

    // then
    assertThat(reader.all()).containsExactly("k=2");
    assertThat(reader.told(Gap.class)).containsExactly(new Gap(1, "t", 0, 0L, 10L, "incomplete"));
  }
}
