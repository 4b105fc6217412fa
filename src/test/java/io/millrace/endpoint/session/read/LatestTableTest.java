package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.StartOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables with {@code onSlow=latest}. */
final class LatestTableTest {
  private static final List<StartOffset> BEGINNING = List.of(new StartOffset("t", 0, 0L));

  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.indexedTopic("t", 1);

  private FilteredReader open(String where, List<StartOffset> offsets, long credit) {
    FilteredReader reader =
        new FilteredReader(
            fixture.another(),
            subscription("table", where)
                .setOnSlow("latest")
                .setOffsets(offsets)
                .setCreditRecords(credit));
    fixture.tasks.runAll();
    return reader;
  }

  private void append(String... records) {
    fixture.broker.appendKeyed(topic, 0, records);
    fixture.tasks.runAll();
  }

  @Test
  void shouldSendOneRecordForEachRowThatChangedDuringAnOutage() {
    // given
    for (int batch = 0; batch < 200; batch++) {
      String value = "=" + batch;
      append(IntStream.range(0, 1_000).mapToObj(i -> "k" + i % 20 + value).toArray(String[]::new));
      append("gone=1", "gone");
    }

    // when
    FilteredReader table = open("", BEGINNING, 1_000);

    // then
    assertThat(table.all())
        .hasSize(21)
        .contains("gone")
        .filteredOn(row -> !row.equals("gone"))
        .allMatch(row -> row.endsWith("=199"));
    assertThat(table.told(CaughtUp.class)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldPassOutdatedRecordsInFewScansWithLittleCredit(boolean isReturning) {
    // given
    for (int batch = 0; batch < 10; batch++) {
      append(IntStream.range(0, 1_000).mapToObj(i -> "a=" + i).toArray(String[]::new));
    }
    int scans = fixture.tasks.onWorkers;

    // when
    FilteredReader table =
        new FilteredReader(
            fixture.another(),
            subscription("table", "")
                .setOnSlow("latest")
                .setOffsets(isReturning ? BEGINNING : List.of())
                .setCreditRecords(1L)
                .setCreditBytes(100L));
    fixture.tasks.runAll();

    // then
    assertThat(table.all()).containsExactly("a=999");
    assertThat(fixture.tasks.onWorkers - scans).isLessThanOrEqualTo(3);
  }

  @Test
  void shouldSendEveryRecordToATableThatKeepsUp() {
    // given
    append("a=0", "a=1");
    FilteredReader table = open("", List.of(), 1_000);
    int scans = fixture.tasks.onWorkers;

    // when
    append("a=2", "a=3", "a");

    // then
    assertThat(table.all()).containsExactly("a=1", "a=2", "a=3", "a");
    assertThat(fixture.tasks.onWorkers).isEqualTo(scans);
  }

  @Test
  void shouldReportATruncationOfARecordThatItAwaits() {
    // given
    append("a=1", "b=1");
    append("c=1");
    append("a=2");
    FilteredReader table = open("", BEGINNING, 1);

    // when
    fixture.broker.log(topic, 0).truncate(3);
    fixture.broker.publishEpochs();
    table.client.send(new Credit(1, 10L, 0L));
    fixture.tasks.runAll();

    // then
    assertThat(table.told(Gap.class)).map(Gap::getCause).containsExactly("truncation");
  }

  @Test
  void shouldRemoveTheRowsOfALiveViewInAnAddedPartition() {
    // given
    FilteredReader view = open("value = 1", List.of(), 1_000);
    fixture.broker.growTopic("t", 2);
    TopicImage grown = fixture.broker.image().topic(topic.id()).orElseThrow();
    fixture.tasks.runAll();

    // when
    for (String record : List.of("a=1", "a=0")) {
      fixture.broker.appendKeyed(grown, 1, record);
      fixture.tasks.runAll();
    }

    // then
    assertThat(view.all()).containsExactly("a=1", "a");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5_000})
  void shouldFollowAListOfKeys(int keys) {
    // given
    append("k0=1", "other=1");
    String list =
        IntStream.range(0, keys).mapToObj(i -> "'k" + i + "'").collect(Collectors.joining(","));

    // when
    FilteredReader table = open("key IN (" + list + ")", List.of(), 1_000);
    append("k4999=1", "k5000=1");

    // then
    assertThat(table.all()).isEqualTo(keys == 0 ? List.of() : List.of("k0=1", "k4999=1"));
    assertThat(table.told(CaughtUp.class)).hasSize(1);
  }

  @Test
  void shouldRefuseItForAStreamThatIsNoTable() {
    // when
    FilteredReader stream =
        new FilteredReader(fixture.another(), subscription("earliest", "").setOnSlow("latest"));

    // then
    assertThat(stream.told(Error.class)).singleElement().asString().contains("the start table");
  }
}
