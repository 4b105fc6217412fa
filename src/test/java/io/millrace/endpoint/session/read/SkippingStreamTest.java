package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.Pace;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.filter.Query;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Subscribe;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams with {@code onSlow=skip} that get a burst beyond their credit. */
final class SkippingStreamTest {
  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", 1);

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "key = 'k'")
  void shouldGiveAnIdleReaderByUrlTheWholeBurst(String where) {
    // given
    Subscribe skipping = SessionFixture.subscribe(1, "t", "latest");
    skipping.put("onSlow", "skip");
    var page =
        fixture.byUrl(
            skipping, Query.of(where, null), new UrlOptions(65_536, UrlOptions.Tokens.PERIODIC));

    // when
    burst();

    // then
    assertThat(SessionFixture.values(page.transport.take())).hasSize(2_000);
  }

  @ParameterizedTest
  @CsvSource({"0, 2000", "2, 1000"})
  void shouldSkipTheRestOnlyIfTheClientStaysBehind(int slowRounds, int expected) {
    // given
    FilteredReader reader = open("latest");
    burst();

    // when
    IntStream.range(0, slowRounds).forEach(round -> fixture.pass(SharedReads.PROGRESS_MS));
    reader.client.send(new Credit(1, 1_000L, 0L));
    fixture.tasks.runAll();

    // then
    assertThat(reader.all()).hasSize(expected);
  }

  @Test
  void shouldNotSkipForAClientThatReturnsItsCreditInSteps() {
    // given
    FilteredReader reader = open("latest");
    fixture.tasks.runAll();
    fixture.broker.appendKeyed(topic, 0, "k=earlier");
    burst();

    // when
    reader.client.send(new Credit(1, 2_000L, 0L));
    fixture.tasks.runAll();

    // then
    assertThat(reader.all().size()).isEqualTo(2_001);
  }

  @Test
  void shouldNotSkipTheBacklogThatAReaderHasAskedFor() {
    // given
    burst();
    FilteredReader reader = open("earliest");
    fixture.tasks.runAll();

    // when
    IntStream.range(0, 3).forEach(round -> fixture.pass(SharedReads.PROGRESS_MS));
    reader.client.send(new Credit(1, 1_000L, 0L));
    fixture.tasks.runAll();

    // then
    assertThat(reader.all().size()).isEqualTo(2_000);
  }

  @Test
  void shouldSkipWithAFilterOnALinkThatStaysSlow() {
    // given
    Subscribe skipping = SessionFixture.subscribe(1, "t", "latest");
    skipping.put("onSlow", "skip");
    var page =
        fixture.byUrl(
            skipping,
            Query.of("key = 'k'", null),
            new UrlOptions(65_536, UrlOptions.Tokens.PERIODIC));
    fixture.tasks.runAll();
    AtomicInteger refusals = new AtomicInteger();
    page.transport.pace =
        new Pace() {
          @Override
          public boolean hasRoom() {
            return refusals.get() < 2;
          }

          @Override
          public boolean hasRoomAtEnd(long sizeBytes) {
            refusals.incrementAndGet();
            return false;
          }
        };

    // when the link fills while the reader returns to the end
    fixture.broker.appendKeyed(topic, 0, "k=first");
    while (refusals.get() == 0) {
      fixture.tasks.waiting.remove(0).run();
    }
    fixture.broker.appendKeyed(topic, 0, "k=second");
    for (int round = 0; round < 3; round++) {
      burst();
      fixture.pass(SharedReads.PROGRESS_MS);
    }
    page.transport.pace = Pace.UNLIMITED;
    page.session.onWritable();
    fixture.tasks.runAll();

    // then
    assertThat(page.transport.take())
        .filteredOn(Gap.class::isInstance)
        .singleElement()
        .asString()
        .contains("skipped");
  }

  private FilteredReader open(String start) {
    return new FilteredReader(
        fixture.another(),
        FilteredReader.subscription(start, "key = 'k'").setOnSlow("skip").setCreditRecords(1_000));
  }

  private void burst() {
    fixture.tasks.runAll();
    fixture.broker.appendKeyed(topic, 0, Collections.nCopies(2_000, "k=v").toArray(String[]::new));
    fixture.tasks.runAll();
  }
}
