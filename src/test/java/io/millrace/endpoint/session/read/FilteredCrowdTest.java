package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Many filtered streams at the end of one partition. */
final class FilteredCrowdTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);

  @ParameterizedTest
  @CsvSource({"0, 5", "11000000, 1"})
  void shouldStretchARoundWhileReportsAreSlow(long nanosPerLook, int expectedInOneTick) {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    List<FilteredReader> readers = Stream.generate(this::reader).limit(200).toList();
    fixture.tasks.runAll();
    fixture.broker.appendKeyed(topic, 0, "other=skipped");
    fixture.tasks.runAll();

    // when
    fixture.nanosPerLook = nanosPerLook;
    fixture.pass(ProgressRounds.ROUND_MS);

    // then
    assertThat(readers).filteredOn(FilteredCrowdTest::isTold).hasSize(expectedInOneTick);
    readers.forEach(each -> fixture.pass(SessionLoop.TICK_MS));
    assertThat(readers).allMatch(FilteredCrowdTest::isTold);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSpreadTheReportsOfATickAndFinishThemByTheNext(boolean isLoopBusy) {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    List<FilteredReader> readers = Stream.generate(this::reader).limit(2_000).toList();
    fixture.tasks.runAll();
    fixture.broker.appendKeyed(topic, 0, "other=skipped");
    fixture.tasks.runAll();

    // when
    fixture.pass(ProgressRounds.ROUND_MS);

    // then
    assertThat(readers).filteredOn(FilteredCrowdTest::isTold).hasSize(16);
    if (isLoopBusy) {
      fixture.pass(SessionLoop.TICK_MS);
    } else {
      fixture.tasks.runAll();
    }
    assertThat(readers).filteredOn(FilteredCrowdTest::isTold).hasSize(41);
  }

  @Test
  void shouldDeliverTheFirstRecordAtOnceAndGatherTheNext() {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    FilteredReader one = Stream.generate(this::reader).limit(FilteredTailer.CROWD).toList().get(0);
    fixture.tasks.runAll();

    // when
    List.of("k=1", "k=2", "k=3").forEach(record -> fixture.broker.appendKeyed(topic, 0, record));

    // then
    assertThat(one.all()).containsExactly("k=1");
    fixture.tasks.runAll();
    assertThat(one.all()).containsExactly("k=1", "k=2", "k=3");
  }

  private FilteredReader reader() {
    return new FilteredReader(
        fixture.another(), FilteredReader.subscription("latest", "key = 'k'"));
  }

  private static boolean isTold(FilteredReader reader) {
    return reader.read().positions.get(0) == 1;
  }
}
