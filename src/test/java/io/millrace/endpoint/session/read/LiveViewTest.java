package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.cursor.LiveViews;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Unsubscribed;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that are filtered by value, with memory for three rows a connection and five in all. */
final class LiveViewTest {
  private static final int ROW_BYTES = LiveViews.ROW_BYTES + 2;

  @AutoClose
  private final SessionFixture fixture =
      new SessionFixture(
          WireFormat.AVRO,
          "stream.table.connection.bytes",
          "" + 3 * ROW_BYTES,
          "stream.table.memory.bytes",
          "" + 5 * ROW_BYTES);

  private final TopicImage topic = fixture.broker.indexedTopic("t", 1);

  private FilteredReader open(String where, List<StartOffset> offsets) {
    FilteredReader reader =
        new FilteredReader(fixture.another(), subscription("table", where).setOffsets(offsets));
    fixture.tasks.runAll();
    return reader;
  }

  private FilteredReader open(String where) {
    return open(where, List.of());
  }

  private void append(String... records) {
    fixture.broker.appendKeyed(topic, 0, records);
    fixture.tasks.runAll();
  }

  @Test
  void shouldRemoveOnlyRowsThatTheClientHas() {
    // given
    append("a=1", "b=1", "c=1", "c=0", "d=0");
    FilteredReader view = open("value = 1 OR value IS NULL");

    // when
    append("a=0", "a=2", "b", "c", "d=2", "e=1", "e=0");

    // then
    assertThat(view.all()).containsExactly("a=1", "b=1", "a", "b", "e=1", "e");
    assertThat(fixture.tableMemory.usedBytes()).isZero();
  }

  @Test
  void shouldVisitOnlyTheViewsThatGainOrLoseARow() {
    // given
    List<FilteredReader> views =
        IntStream.range(0, 200).mapToObj(i -> open("value = " + i)).toList();
    append("a=7");
    long before = fixture.quotas.looks(); // Each visit charges its stream for the work.

    // when
    append("a=8");

    // then
    assertThat(fixture.quotas.looks() - before).isBetween(2L, 18L);
    assertThat(views.get(7).all()).containsExactly("a=7", "a");
    assertThat(views.get(8).all()).containsExactly("a=8");
  }

  @ParameterizedTest
  @EnumSource(WireFormat.class)
  void shouldKnowTheRowsOfAClientWhoseSocketFillsWithinABlock(WireFormat format) {
    try (SessionFixture slow = SessionFixture.greeted(format)) {
      // given
      TopicImage rows = slow.broker.indexedTopic("t", 1);
      slow.broker.appendKeyed(rows, 0, "early=1");
      slow.send(subscription("table", "value STARTS WITH '1'").build());
      slow.tasks.runAll();
      slow.transport.writable = false;
      slow.broker.appendKeyed(rows, 0, "large=" + "1".repeat(100_000), "early=0");

      // when
      for (int messages : new int[] {1, -1}) {
        slow.transport.messagesUntilFull = messages;
        slow.transport.writable = true;
        slow.session.onWritable();
        slow.tasks.runAll();
      }
      slow.broker.appendKeyed(rows, 0, "large=0");
      slow.tasks.runAll();

      // then
      String sent = String.join("", slow.transport.takeText());
      assertThat(Pattern.compile("early|large").matcher(sent).results().map(MatchResult::group))
          .containsExactly("early", "large", "early", "large");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"key STARTS WITH 'a'", "value = 1"})
  void shouldNotStartAtAListedKeyThatTheTicketHides(String allowed) {
    // given
    append("x=0", "hidden=0", "a=1");
    Scope ticket = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), allowed);
    List<FilteredReader> tables = new ArrayList<>();

    // when
    for (String guess : List.of("hidden", "absent")) {
      SessionFixture.Client page = fixture.another();
      page.session.onLoggedIn(new Identity(new Principal("ann"), Identity.NEVER, ticket, null));
      tables.add(new FilteredReader(page, subscription("table", "key IN ('a', '" + guess + "')")));
      fixture.tasks.runAll();
    }

    // then
    assertThat(tables).allSatisfy(table -> assertThat(table.all()).containsExactly("a=1"));
    // A token has the digest of the reader's own condition.
    assertThat(tables.get(0).others)
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("resumeToken")
        .isEqualTo(tables.get(1).others);
  }

  @Test
  void shouldShareTheRowsOfEqualViewsThatAreAtDifferentPositions() {
    // given
    append("a=1");
    List<FilteredReader> views = IntStream.range(0, 128).mapToObj(i -> open("value = 1")).toList();
    FilteredReader slow = views.get(63);
    slow.client.transport.writable = false;
    views.get(0).client.session.onClosed();

    // when
    append("a=0", "b=1");
    FilteredReader late = open("value = 1");
    slow.client.transport.writable = true;
    slow.client.session.onWritable();
    append("a=2");

    // then
    assertThat(views.subList(1, 128))
        .allSatisfy(view -> assertThat(view.all()).containsExactly("a=1", "a", "b=1"));
    assertThat(late.all()).containsExactly("b=1");
    assertThat(fixture.tableMemory.usedBytes()).isEqualTo(2 * ROW_BYTES);
  }

  @Test
  void shouldResetAViewThatWantsToContinue() {
    // given
    append("a=1", "b=1");
    List<StartOffset> left = open("value = 1").offsets();
    append("a=0");

    // when
    FilteredReader again = open("value = 1", left);

    // then
    assertThat(again.told(Gap.class)).map(Gap::getCause).containsExactly("reset");
    assertThat(again.all()).containsExactly("b=1");
  }

  @Test
  void shouldRefuseToSeekAndGoOn() {
    // given
    append("a=1");
    FilteredReader view = open("value = 1");

    // when
    view.client.send(
        Seek.newBuilder()
            .setRequestId(1)
            .setStreamId(1)
            .setStart("latest")
            .setOffsets(List.of())
            .build());
    append("a=0");

    // then
    assertThat(view.told(Error.class)).singleElement().asString().contains("cannot seek");
    assertThat(view.all()).containsExactly("a=1", "a");
  }

  @Test
  void shouldNotCompleteAViewBeyondTheLimitOfItsConnection() {
    // given
    append("a=1", "b=1", "c=1", "d=1");

    // when
    FilteredReader view = open("value = 1");

    // then
    assertEnded(view, "stream.table.connection.bytes");
    assertThat(view.told(CaughtUp.class)).isEmpty();
    assertThat(open("key != 'x'").told(CaughtUp.class)).hasSize(1);
  }

  @Test
  void shouldEndOnlyTheViewThatOutgrowsTheNode() {
    // given
    append("a=1", "b=1", "c=1", "d=2", "e=2");
    FilteredReader steady = open("value = 1");
    FilteredReader growing = open("value = 2");

    // when
    append("a=1", "f=2");

    // then
    assertEnded(growing, "stream.table.memory.bytes");
    assertThat(fixture.loop.services().journal().refusals().problems("", user -> true))
        .singleElement()
        .asString()
        .contains("live view of 't'");
    assertThat(steady.told(Error.class)).isEmpty();
    assertThat(fixture.tableMemory.usedBytes()).isEqualTo(3 * ROW_BYTES);
  }

  @ParameterizedTest
  @CsvSource({"1, 400, stream.table.client.bytes", "8, 20, stream.table.memory.bytes"})
  void shouldLeaveMemoryForOthersBesideEightFullConnections(int tickets, int rows, String limit) {
    int rowBytes = LiveViews.ROW_BYTES + 8;
    try (SessionFixture node =
        new SessionFixture(WireFormat.AVRO, "stream.table.memory.bytes", "" + 8 * 400 * rowBytes)) {
      // given
      node.broker.appendKeyed(
          node.broker.indexedTopic("t", 1),
          0,
          IntStream.range(0, 400).mapToObj(i -> (1000 + i) + "=" + i).toArray(String[]::new));
      List<FilteredReader> greedy =
          IntStream.range(0, 8)
              .mapToObj(i -> page(node, "value < " + (500 + i % tickets), "value >= " + -i))
              .toList();

      // when
      FilteredReader other = page(node, "value < " + rows);

      // then
      assertThat(other.told(Error.class)).isEmpty();
      assertThat(other.all()).hasSize(rows);
      assertEnded(greedy.get(7), limit);
      greedy.forEach(view -> view.client.session.onClosed());
      assertThat(page(node, "value < 500").told(CaughtUp.class)).hasSize(1);
    }
  }

  private static FilteredReader page(SessionFixture node, String allowed) {
    return page(node, allowed, "value >= 0");
  }

  private static FilteredReader page(SessionFixture node, String allowed, String where) {
    Scope ticket = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), allowed);
    SessionFixture.Client page = node.another();
    page.session.onLoggedIn(new Identity(new Principal("shop"), Identity.NEVER, ticket, null));
    FilteredReader view = new FilteredReader(page, subscription("table", where));
    node.tasks.runAll();
    return view;
  }

  private static void assertEnded(FilteredReader view, String setting) {
    assertThat(view.told(Error.class))
        .singleElement()
        .asString()
        .contains("LIMIT_EXCEEDED", setting);
    assertThat(view.told(Unsubscribed.class)).hasSize(1);
  }
}
