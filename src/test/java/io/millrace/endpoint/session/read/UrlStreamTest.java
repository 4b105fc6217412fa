package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.FakeTransport;
import io.millrace.endpoint.session.Pace;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.endpoint.session.UrlOptions.Tokens;
import io.millrace.endpoint.session.tail.SharedRecords;
import io.millrace.filter.Query;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The sizes and the resume tokens of the messages that a reader by URL gets. */
final class UrlStreamTest {
  private static final int MAX_BYTES = 8_192;
  private static final Pace FULL =
      new Pace() {
        @Override
        public boolean hasRoom() {
          return false;
        }

        @Override
        public boolean hasRoomAtEnd(long sizeBytes) {
          return sizeBytes < MAX_BYTES;
        }
      };

  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON);

  @ParameterizedTest
  @CsvSource({"PERIODIC,12", "EACH_MESSAGE,12", "EACH_MESSAGE,800"})
  void shouldExceedTheSizeOnlyWithASingleRecord(Tokens tokens, int partitions) {
    // given
    TopicImage topic = fixture.broker.topic("t", partitions);
    fixture.broker.append(topic, 0, values(300));
    FakeTransport reader = read("earliest", tokens);

    // when
    fixture.broker.append(topic, 1, values(300));
    fixture.broker.append(topic, 2, "before", "x".repeat(MAX_BYTES), "after");
    fixture.pass(SharedReads.PROGRESS_MS);

    // then
    List<String> texts = reader.takeText();
    assertThat(texts.stream().mapToInt(UrlStreamTest::countRecords).sum()).isEqualTo(603);
    assertThat(texts)
        .filteredOn(text -> text.length() > MAX_BYTES)
        .map(UrlStreamTest::countRecords)
        .containsExactly(1);
    assertThat(texts).filteredOn(text -> text.length() > MAX_BYTES * 7 / 8).hasSizeGreaterThan(5);
  }

  @ParameterizedTest
  @EnumSource(WireFormat.class)
  void shouldCountTheEnvelopeInTheSetting(WireFormat format) {
    try (SessionFixture own = SessionFixture.greeted(format, "stream.message.max.bytes", "4096")) {
      // given
      TopicImage topic = own.broker.topic("t", 1);
      own.broker.append(topic, 0, values(300));
      own.send(SessionFixture.subscribe(1, "t", "earliest"));

      // when
      own.send(new Credit(1, 1_000L, 1_000_000L));
      own.broker.append(topic, 0, values(300));

      // then
      assertThat(own.transport.frames).hasSizeGreaterThan(10).allMatch(one -> one.length <= 4_096);
    }
  }

  @Test
  void shouldGiveEachMessageTheTokenAfterIt() {
    // given
    TopicImage topic = fixture.broker.topic("t", 2);
    fixture.broker.append(topic, 0, values(300));
    FakeTransport reader = read("earliest", Tokens.EACH_MESSAGE);

    // when
    fixture.broker.append(topic, 1, values(300));

    // then
    long received = 0;
    for (String text : reader.takeText()) {
      received += countRecords(text);
      assertThat(offsetsOfToken(text)).isEqualTo(received);
    }
    assertThat(received).isEqualTo(600);
  }

  @Test
  void shouldShareTheBodiesOfMessagesWithTokens() {
    // given
    TopicImage topic = fixture.broker.topic("t", 2);
    FakeTransport one = read("latest", Tokens.EACH_MESSAGE);
    FakeTransport other = read("latest", Tokens.EACH_MESSAGE);

    // when
    fixture.broker.append(topic, 1, values(300));

    // then
    assertThat(one.sharedBodies).hasSizeGreaterThan(1).isEqualTo(other.sharedBodies);
  }

  @ParameterizedTest
  @CsvSource({",", "key IS NULL"})
  void shouldSendOneFreshTokenAfterRecords(String where) {
    // given
    TopicImage topic = fixture.broker.topic("t", 3);
    Query query = where == null ? null : Query.of(where, null);
    FakeTransport reader =
        fixture.byUrl("latest", query, new UrlOptions(MAX_BYTES, Tokens.PERIODIC)).transport;
    fixture.broker.append(topic, 1, values(7));
    fixture.tasks.runAll();
    reader.takeText();

    // when
    fixture.pass(SharedReads.PROGRESS_MS);
    fixture.pass(SharedReads.PROGRESS_MS);

    // then
    List<String> texts = reader.takeText();
    assertThat(texts).map(UrlStreamTest::offsetsOfToken).containsExactly(7L);
    assertThat(texts.get(0)).contains("caughtUp");
  }

  @Test
  void shouldAddATokenToOneMessageOfABacklogInEachRound() {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    var reader = fixture.byUrl("latest", null, new UrlOptions(MAX_BYTES, Tokens.PERIODIC));
    reader.transport.messagesUntilFull = 1;
    fixture.broker.append(topic, 0, "first");
    fixture.broker.append(topic, 0, values(300));
    reader.transport.takeText();

    // when
    fixture.pass(SharedReads.PROGRESS_MS);
    reader.transport.writable = true;
    reader.session.onWritable();

    // then
    List<String> texts = reader.transport.takeText();
    assertThat(offsetsOfToken(texts.get(0))).isEqualTo(1 + countRecords(texts.get(0)));
    assertThat(texts.get(0)).hasSizeBetween(MAX_BYTES / 2, MAX_BYTES);
    assertThat(texts.get(1)).doesNotContain("resumeToken");
  }

  @Test
  void shouldContinueATablesSnapshotWithoutReplacedValues() {
    // given
    TopicImage topic = fixture.broker.indexedTopic("t", 2);
    fixture.broker.appendKeyed(topic, 0, "a=1", "a=2");
    fixture.broker.appendKeyed(topic, 1, "b=1", "b=2");
    UrlOptions options = new UrlOptions(MAX_BYTES, Tokens.EACH_MESSAGE);
    FakeTransport first = fixture.byUrl("table", Query.EVERYTHING, options).transport;
    fixture.tasks.runAll();
    List<String> texts = first.takeText();
    fixture.broker.appendKeyed(topic, 0, "a=3", "a=4");

    // when
    Subscribe again = SessionFixture.subscribe(1, "t", "table");
    again.put("resumeToken", new JsonObject(texts.get(1)).getString("resumeToken"));
    FakeTransport second = fixture.byUrl(again, Query.EVERYTHING, options).transport;
    fixture.tasks.runAll();

    // then
    assertThat(new JsonObject(texts.get(0)).getString("topicId")).isEqualTo(topic.id().toString());
    assertThat(second.takeText())
        .flatMap(text -> Http.objects(new JsonObject(text), "records"))
        .map(record -> record.getString("key") + "=" + record.getString("value"))
        .containsExactlyInAnyOrder("a=3", "a=4", "b=2");
  }

  @ParameterizedTest
  @CsvSource({"wait,2,300", "skip,1,300", "skip,2,0"})
  void shouldKeepABurstInTheLogUntilThePaceHasRoom(String onSlow, int rounds, int records) {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    Subscribe subscribe = SessionFixture.subscribe(1, "t", "latest");
    subscribe.put("onSlow", onSlow);
    var reader = fixture.byUrl(subscribe, null, new UrlOptions(MAX_BYTES, Tokens.EACH_MESSAGE));
    reader.transport.takeText();
    reader.transport.pace = FULL;
    fixture.broker.append(topic, 0, values(300));
    IntStream.range(0, rounds).forEach(round -> fixture.pass(SharedReads.PROGRESS_MS));
    List<String> held = reader.transport.takeText();

    // when
    reader.transport.pace = Pace.UNLIMITED;
    reader.session.onWritable();

    // then
    assertThat(held).isEmpty();
    assertThat(reader.transport.takeText().stream().mapToInt(UrlStreamTest::countRecords).sum())
        .isEqualTo(records);
  }

  @Test
  void shouldKeepACrowdOnItsSharedMessagesWhenItsPongsAreLate() {
    // given
    TopicImage topic = fixture.broker.topic("t", 1);
    List<FakeTransport> crowd =
        IntStream.rangeClosed(0, SharedRecords.MAX_PACED_READERS)
            .mapToObj(i -> read("latest", Tokens.PERIODIC))
            .toList();
    crowd.forEach(reader -> reader.pace = FULL);

    // when
    fixture.broker.append(topic, 0, values(300));

    // then
    assertThat(crowd)
        .allSatisfy(
            reader ->
                assertThat(reader.sharedBodies).isNotEmpty().isEqualTo(crowd.get(0).sharedBodies));
  }

  @Test
  void shouldCloseOnlyTheSilentReaderWhoseSocketDoesNotDrain() {
    // given
    fixture.broker.topic("t", 1);
    FakeTransport stopped = read("latest", Tokens.PERIODIC);
    var reading = fixture.byUrl("latest", null, new UrlOptions(MAX_BYTES, Tokens.PERIODIC));

    // when
    for (int minute = 0; minute < 60; minute++) {
      reading.session.onWritable();
      fixture.pass(60_000);
    }

    // then
    assertThat(stopped.closedWith).isEqualTo(CloseCode.IDLE_TIMEOUT);
    assertThat(reading.transport.closedWith).isNull();
  }

  @ParameterizedTest
  @CsvSource({"0,0,1", "10,0,1", "1,1000,0"})
  void shouldExplainOnceThatAStreamNeverHadCredit(long records, long bytes, int hints) {
    // given
    fixture.broker.append(fixture.broker.topic("t", 1), 0, values(3));
    fixture.send(SessionFixture.subscribe(1, "t", "earliest"));
    fixture.send(new Credit(1, records, bytes));

    // when
    fixture.pass(2_000);
    fixture.pass(2_000);

    // then
    assertThat(fixture.transport.takeText())
        .filteredOn(text -> text.contains("stream 1 gets no records until it has credit"))
        .hasSize(hints);
  }

  private FakeTransport read(String start, Tokens tokens) {
    return fixture.byUrl(start, null, new UrlOptions(MAX_BYTES, tokens)).transport;
  }

  private static String[] values(int count) {
    return IntStream.range(0, count).mapToObj(i -> "\"v".repeat(i % 90)).toArray(String[]::new);
  }

  private static int countRecords(String text) {
    return new JsonObject(text).getJsonArray("records", new JsonArray()).size();
  }

  private static long offsetsOfToken(String text) {
    return ResumeToken.parse(new JsonObject(text).getString("resumeToken")).positions().stream()
        .mapToLong(ResumeToken.Position::nextOffset)
        .sum();
  }
}
