package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.tail.Tail;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Gap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Many filtered streams at a change of leader, and when they return together. */
final class CrowdFailoverTest {
  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.topic("t", 1);

  @Test
  void shouldFollowANewLeaderWithAFewFetches() {
    // given
    List<FilteredReader> crowd = open("latest");
    append("k=1", "other=2");
    fixture.broker.fetches.set(0);

    // when
    electLeaderWith(2, "k=3");

    // then
    assertThat(fixture.broker.fetches).hasValueLessThan(10);
    assertThat(crowd).allSatisfy(one -> assertThat(one.all()).containsExactly("k=1", "k=3"));
    assertThat(crowd).allMatch(one -> one.told(Gap.class).isEmpty());
  }

  @Test
  void shouldGoBackIfTheNewLeaderLacksASkippedRecord() {
    // given
    List<FilteredReader> crowd = open("latest");
    append("k=1", "other=lost");

    // when
    electLeaderWith(1, "k=2", "k=3");

    // then
    assertThat(crowd).allSatisfy(one -> assertThat(one.all()).containsExactly("k=1", "k=2", "k=3"));
    assertThat(crowd).allMatch(one -> one.told(Gap.class).size() == 1);
  }

  @Test
  void shouldNotMergeWithTheReadersOfANewLeaderBeforeTheComparison() {
    // given
    List<FilteredReader> crowd = open("latest");
    append("k=1", "other=lost", "other=lost");
    fixture.broker.log(topic, 0).truncate(1);
    fixture.broker.endWaits();
    fixture.broker.publishEpochs();

    // when
    open("latest");
    open("latest");
    append("k=2", "k=3", "k=4");
    tick();

    // then
    assertThat(crowd)
        .allSatisfy(one -> assertThat(one.all()).containsExactly("k=1", "k=2", "k=3", "k=4"));
  }

  @Test
  void shouldLeaveALongOutageToTheStreams() {
    // given
    open("latest");
    fixture.broker.log(topic, 0).truncate(0);
    fixture.broker.endWaits();

    // when
    LongStream.range(0, Tail.PATIENCE_MS / SessionLoop.TICK_MS).forEach(retry -> tick());

    // then
    assertThat(fixture.reads.scans.size()).isZero();
  }

  @Test
  void shouldNotFetchABlockForEachStreamThatReturns() {
    // given
    IntStream.range(0, 300).forEach(i -> append("other=" + "v".repeat(1_000)));
    append("k=1");

    // when
    List<FilteredReader> crowd = open("earliest");

    // then
    assertThat(crowd).allSatisfy(one -> assertThat(one.all()).containsExactly("k=1"));
    assertThat(fixture.broker.fetchedBytes).isLessThan(10L * Scan.BLOCK_BYTES);
    assertThat(fixture.reads.filteredReads).isZero();
  }

  private List<FilteredReader> open(String start) {
    List<FilteredReader> crowd =
        IntStream.range(0, 50)
            .mapToObj(i -> new FilteredReader(fixture.another(), subscription(start, "key = 'k'")))
            .toList();
    fixture.tasks.runAll();
    return crowd;
  }

  private void electLeaderWith(long keptRecords, String... newRecords) {
    fixture.broker.log(topic, 0).truncate(keptRecords);
    fixture.broker.endWaits();
    append(newRecords);
    fixture.broker.publishEpochs();
    tick();
  }

  private void append(String... records) {
    for (String record : records) {
      fixture.broker.appendKeyed(topic, 0, record);
      fixture.tasks.runAll();
    }
  }

  private void tick() {
    fixture.pass(SessionLoop.TICK_MS);
    fixture.tasks.runAll();
  }
}
