package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.ConsumerRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NumberedRecordsTest {
  private static final long MS = 1_000_000;

  /** Four records, one each millisecond. */
  private final NumberedRecords records = new NumberedRecords(7, 20, 1_000, 4, 0);

  @Test
  void shouldCountLostAndRepeatedRecordsAndSkipThoseOfOthers() throws InterruptedException {
    // given
    ByteBuffer ofAnotherRun = new NumberedRecords(8, 20, 1_000, 4, 0).value(3);

    // when
    receive(9 * MS, records.value(0), records.value(2), records.value(2), ofAnotherRun, null);
    records.awaitAll(1);

    // then
    assertThatThrownBy(records::requireCorrect)
        .hasMessageStartingWith("2 acknowledged records did not arrive, and 1 arrived again");
  }

  @Test
  void shouldFindARecordOutOfOrder() {
    // when
    receive(9 * MS, records.value(1), records.value(0), records.value(2), records.value(3));

    // then
    assertThatThrownBy(records::requireCorrect).hasMessageContaining("1 were out of order");
  }

  @Test
  void shouldAcceptAnyOrderBetweenPartitions() {
    // when
    records.onReceived(
        List.of(new ConsumerRecord("t", 5, 0, 0, null, records.value(3), List.of())), 9 * MS);
    receive(9 * MS, records.value(0), records.value(1), records.value(2));

    // then
    assertThatCode(records::requireCorrect).doesNotThrowAnyException();
  }

  @Test
  void shouldFindValuesThatWereNeverSent() {
    // when
    receive(9 * MS, records.value(0).put(19, (byte) 0), records.value(-1), records.value(4));

    // then
    assertThatThrownBy(records::requireCorrect).hasMessageEndingWith("and 3 corrupt");
  }

  @Test
  void shouldMeasureFromWhenARecordWasDue() throws IOException {
    // when
    receive(4 * MS, records.value(0), records.value(1), records.value(2), records.value(3));
    BenchResult result = records.result(BrokerCost.of(0));

    // then
    assertThat(result.records()).isEqualTo(4);
    assertThat(result.nanos()).isEqualTo(4 * MS);
    assertThat(result.latencyUs().getMinValue()).isEqualTo(1_000);
    assertThat(result.latencyUs().getMaxValue()).isBetween(4_000L, 4_001L);
  }

  private void receive(long nanos, ByteBuffer... values) {
    records.onReceived(
        Arrays.stream(values)
            .map(value -> new ConsumerRecord("t", 0, 0, 0, null, value, List.of()))
            .toList(),
        nanos);
  }
}
