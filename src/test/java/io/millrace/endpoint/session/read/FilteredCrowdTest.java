package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many filtered streams at the end of one partition. */
final class FilteredCrowdTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);

  private final TopicImage topic = fixture.broker.topic("t", 1);

  @ParameterizedTest
  @CsvSource({"0, 256", "11000000, 1"})
  void shouldSpreadTheReportsOverTicksAndTurns(long nanosPerLook, int expectedAtOnce) {
    // given
    List<FilteredReader> readers = Stream.generate(this::reader).limit(500).toList();
    fixture.tasks.runAll();
    fixture.broker.appendKeyed(topic, 0, "other=skipped");

    // when
    fixture.nanosPerLook = nanosPerLook;
    fixture.pass(SharedReads.PROGRESS_MS);

    // then
    assertThat(readers).filteredOn(FilteredCrowdTest::isTold).hasSize(expectedAtOnce);
    fixture.nanosPerLook = 0;
    fixture.pass(SessionLoop.TICK_MS);
    fixture.tasks.runAll();
    assertThat(readers).allMatch(FilteredCrowdTest::isTold);
  }

  @Test
  void shouldLetNoRecordWaitAtAHighRate() {
    // given
    int recordsPerMs = 10;
    FilteredReader one = reader();
    fixture.tasks.runAll();

    // when
    for (int ms = 0; ms < 300; ms++) {
      for (int i = 0; i < recordsPerMs; i++) {
        fixture.broker.appendKeyed(topic, 0, "k=v");
      }
      fixture.pass(1);
      fixture.tasks.runAll();
    }

    // then
    assertThat(fixture.tasks.delayedNanos).isZero();
    assertThat(one.all()).hasSize(300 * recordsPerMs);
  }

  @Test
  void shouldSendLargerMessagesWhenManyKeyReadersAreBehind() {
    // given
    List<String> keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
    List<FilteredReader> readers = keys.stream().map(this::reader).toList();
    fixture.tasks.runAll();
    readers.forEach(FilteredReader::read);
    List<String> records =
        IntStream.range(0, 2_000).mapToObj(i -> keys.get(i % 200) + "=" + i).toList();

    // when
    fixture.nanosPerLook = 10_000; // A step matches 100 records.
    fixture.broker.appendKeyed(topic, 0, records.toArray(String[]::new));
    fixture.tasks.runAll();

    // then
    for (int i = 0; i < keys.size(); i++) {
      String start = keys.get(i) + "=";
      assertThat(readers.get(i).client.transport.frames).hasSizeLessThanOrEqualTo(2);
      assertThat(readers.get(i).all())
          .isEqualTo(records.stream().filter(one -> one.startsWith(start)).toList());
    }
  }

  private FilteredReader reader() {
    return reader("k");
  }

  private FilteredReader reader(String key) {
    return new FilteredReader(
        fixture.another(), FilteredReader.subscription("latest", "key = '" + key + "'"));
  }

  private static boolean isTold(FilteredReader reader) {
    return reader.read().positions.get(0) == 1;
  }
}
