package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions that start together, or while their partition is slow or changes its leader. */
final class CrowdStartTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.crowded(WireFormat.AVRO);
  private final FakeBroker broker = fixture.broker;
  private final TopicImage topic = broker.topic("t", 1);

  @Test
  void shouldShareOnlyALookupThatBeganAfterTheyArrived() {
    // given
    broker.holdsOffsets = true;
    FilteredReader first = open("latest", null);
    broker.appendKeyed(topic, 0, "k=between");

    // when
    List<FilteredReader> later = Stream.generate(() -> open("latest", null)).limit(20).toList();
    broker.answerOffsets();

    // then
    assertThat(broker.lookups).isEqualTo(2);
    assertThat(first.all()).containsExactly("k=between");
    assertThat(later).allMatch(one -> one.all().isEmpty() && one.told(CaughtUp.class).size() == 1);
  }

  @Test
  void shouldGiveASubscriberTheRecordThatItWritesRightAfterwards() {
    // given
    broker.holdsOffsets = true;
    open("latest", null);
    FilteredReader writer = open("latest", null);

    // when
    writer.client.send(
        ProduceRecords.newBuilder()
            .setRequestId(1)
            .setTopic("t")
            .setRecords(List.of(SessionFixture.plain("k", "own")))
            .build());
    tick(1);
    broker.answerProduces();
    broker.answerOffsets();

    // then
    assertThat(writer.all()).containsExactly("k=own");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_LEADER_OR_FOLLOWER", "REQUEST_TIMED_OUT", "THROTTLED"})
  void shouldWaitForALeaderThatAnswers(ErrorCode error) {
    // given
    broker.appendKeyed(topic, 0, "k=1");
    broker.lookupErrors.addAll(Collections.nCopies(60, error));

    // when
    FilteredReader reader = open("earliest", null);
    tick(60);

    // then
    assertThat(reader.told(Error.class)).isEmpty();
    assertThat(reader.all()).containsExactly("k=1");
  }

  @Test
  void shouldReportAPartitionThatStaysOffline() {
    // given
    broker.lookupErrors.addAll(Collections.nCopies(1_000, ErrorCode.LEADER_NOT_AVAILABLE));

    // when
    FilteredReader reader = open("earliest", null);
    tick(150);

    // then
    assertThat(reader.told(Error.class))
        .map(Error::getName)
        .containsExactly("LEADER_NOT_AVAILABLE");
  }

  @Test
  void shouldServeAReaderBehindReadsThatGetNoAnswer() {
    // given
    broker.appendKeyed(topic, 0, "k=1");
    List<Runnable> unanswered = new ArrayList<>();
    broker.replies = unanswered::add;
    for (int i = 0; i < 3; i++) {
      new FilteredReader(
          fixture.another(),
          subscription("offsets", null).setOffsets(List.of(new StartOffset("t", 0, 0L))));
    }
    broker.replies = Runnable::run;
    FilteredReader innocent = open("earliest", null);
    assertThat(innocent.all()).isEmpty();

    // when
    tick(2);

    // then
    assertThat(innocent.all()).containsExactly("k=1");
    unanswered.forEach(Runnable::run);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReadABacklogOnceForThoseThatWaitedTogether(boolean hasOutputs) {
    // given
    broker.removeTopic("t");
    String isOn = Boolean.toString(hasOutputs);
    TopicImage topic =
        broker.topic("t", 1, Map.of("output.enable", isOn, "key.history.enable", isOn));
    broker.appendKeyed(
        topic, 0, IntStream.range(0, 40).mapToObj(i -> "k" + i + "=v").toArray(String[]::new));
    ArrayDeque<Promise<Void>> admitted = new ArrayDeque<>();
    IntStream.range(0, 42).forEach(i -> fixture.loop.queues().arrivals.hold(admitted::add));
    List<FilteredReader> crowd = new ArrayList<>();

    // when
    for (int i = 0; i < 40; i++) {
      crowd.add(open("earliest", "key = 'k" + i + "'"));
      fixture.tasks.runAll();
      admitted.remove().complete();
    }
    tick(1);

    // then
    assertThat(crowd).allMatch(one -> one.all().size() == 1);
    assertThat(broker.fetchedBytes).isEqualTo(broker.log(topic, 0).batches.get(0).limit());
  }

  @Test
  void shouldNotFetchALargeBatchForEachPageThatWantsItsLastRecords() {
    try (SessionFixture json = SessionFixture.crowded(WireFormat.JSON)) {
      // given
      TopicImage feed = json.broker.topic("t", 1);
      json.broker.append(
          feed, 0, IntStream.range(0, 1_000).mapToObj(i -> "v" + i).toArray(String[]::new));
      json.broker.replies = json.tasks::later;
      Subscribe last = SessionFixture.subscribe(1, "t", "last");
      last.put("lastRecords", 2L);

      // when
      var pages =
          Stream.generate(
                  () -> json.byUrl(last, null, new UrlOptions(4_096, UrlOptions.Tokens.PERIODIC)))
              .limit(100)
              .toList();
      json.tasks.runAll();

      // then
      assertThat(pages)
          .allSatisfy(
              page ->
                  assertThat(String.join("", page.transport.takeText()))
                      .containsSubsequence("v998", "v999", "caughtUp")
                      .doesNotContain("v997"));
      assertThat(json.broker.fetchedBytes)
          .isLessThan(10L * json.broker.log(feed, 0).batches.get(0).limit());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldShareRecordsUntilTheyAreDeleted(boolean isDeleted) {
    try (SessionFixture json = SessionFixture.crowded(WireFormat.JSON)) {
      // given
      TopicImage feed = json.broker.topic("t", 1);
      json.broker.append(feed, 0, "v0", "v1", "v2");
      json.pass(SessionLoop.TICK_MS);
      IntStream.range(0, 20).forEach(i -> json.loop.queues().arrivals.hold(turn -> {}));
      SessionFixture.Client page = json.another();
      page.send(SessionFixture.subscribe(1, "t", "earliest"));
      page.send(new Credit(1, 1L, 100_000L));
      json.tasks.runAll();
      assertThat(String.join("", page.transport.takeText())).contains("v0").doesNotContain("v1");
      long fetchedBytes = json.broker.fetchedBytes;

      // when
      json.broker.log(feed, 0).start = isDeleted ? 2 : 0;
      json.pass(SessionLoop.TICK_MS);
      json.tasks.runAll();
      page.send(new Credit(1, 2L, 100_000L));
      json.tasks.runAll();

      // then
      String received = String.join("", page.transport.takeText());
      if (isDeleted) {
        assertThat(received).doesNotContain("v1").containsSubsequence("retention", "v2");
      } else {
        assertThat(received).containsSubsequence("v1", "v2");
        assertThat(json.broker.fetchedBytes).isEqualTo(fetchedBytes);
      }
    }
  }

  private FilteredReader open(String start, String where) {
    return new FilteredReader(fixture.another(), subscription(start, where));
  }

  private void tick(int times) {
    for (int i = 0; i < times; i++) {
      fixture.pass(SessionLoop.TICK_MS);
      fixture.tasks.runAll();
    }
  }
}
