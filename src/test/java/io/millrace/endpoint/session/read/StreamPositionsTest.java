package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.StreamSessionTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.GetPosition;
import io.millrace.protocol.stream.message.PositionReply;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a stream stands when the client says several things about it at once. */
final class StreamPositionsTest {
  private static final long MUCH = 1L << 40;

  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final FakeBroker broker = fixture.broker;
  private final TopicImage topic = broker.topic("t", 1);

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void shouldCompareAnOpenStreamWithTheLogOfANewLeader(long keptOffsets) {
    // given
    broker.append(topic, 0, "a");
    broker.append(topic, 0, "b");
    fixture.send(SessionFixture.subscribe(1, "t", "earliest"));
    fixture.send(new Credit(1, 2L, MUCH));
    assertThat(SessionFixture.values(take())).containsExactly("a", "b");

    // when
    broker.log(topic, 0).truncate(keptOffsets);
    broker.append(topic, 0, "x", "y", "z");
    broker.publishEpochs();
    credit();

    // then
    var messages = take();
    assertThat(SessionFixture.values(messages)).containsExactly("x", "y", "z");
    assertThat(messages)
        .filteredOn(Gap.class::isInstance)
        .isEqualTo(
            keptOffsets == 2 ? List.of() : List.of(new Gap(1, "t", 0, 2L, 1L, "truncation")));
  }

  @Test
  void shouldReadWhatCameIntoPartitionsThatWereAddedSinceItWasThere() {
    // given
    broker.append(topic, 0, "a", "b");
    broker.growTopic("t", 2);
    broker.append(topic, 1, "c");
    Subscribe subscribe = SessionFixture.subscribe(1, "t", "continue");
    subscribe.put("offsets", List.of(new StartOffset("t", 0, 1L)));

    // when
    fixture.send(subscribe);
    credit();

    // then
    assertThat(SessionFixture.values(take())).containsExactlyInAnyOrder("b", "c");
  }

  @Test
  void shouldGoBackToTheEndOfALogThatLostWhatTheReaderHad() {
    // given
    broker.append(topic, 0, "a", "b");
    Subscribe subscribe = SessionFixture.subscribe(1, "t", "continue");
    subscribe.put("offsets", List.of(new StartOffset("t", 0, 5L)));

    // when
    fixture.send(subscribe);
    credit();

    // then
    assertThat(take()).contains(new Gap(1, "t", 0, 5L, 2L, "truncation"));
  }

  @ParameterizedTest
  @CsvSource({
    "latest, offsets",
    "earliest, timestampMs",
    "offsets, resumeToken",
    "table, lastRecords"
  })
  void shouldRefuseAPositionThatTheStartDoesNotUse(String start, String member) {
    // given
    Subscribe subscribe = SessionFixture.subscribe(1, "t", start);
    subscribe.put(
        member,
        switch (member) {
          case "offsets" -> List.of(new StartOffset("t", 0, 0L));
          case "resumeToken" -> "token";
          default -> 5L;
        });

    // when
    fixture.send(subscribe);

    // then
    StreamSessionTest.assertError(
        take().get(0), ErrorCode.INVALID_START_OFFSET, member + " has no effect");
    assertThat(fixture.transport.closedWith).isNull();
  }

  @Test
  void shouldRefuseOffsetsForAMisspeltTopic() {
    // given
    Subscribe subscribe = SessionFixture.subscribe(1, "t", "offsets");
    subscribe.put("offsets", List.of(new StartOffset("tt", 0, 0L)));

    // when
    fixture.send(subscribe);

    // then
    StreamSessionTest.assertError(take().get(0), ErrorCode.INVALID_START_OFFSET, "'tt'");
  }

  @Test
  void shouldPassSurplusOffsetsButRefuseASeekInAMisspeltTopic() {
    // given
    StartOffset unknown = new StartOffset("tt", 0, 0L);
    Subscribe subscribe = SessionFixture.subscribe(1, "t", "offsets");
    subscribe.put("offsets", List.of(new StartOffset("t", 0, 0L), unknown));
    fixture.send(subscribe);
    assertThat(take().get(0)).isInstanceOf(Subscribed.class);

    // when
    fixture.send(new Seek(2L, 1, "offsets", List.of(unknown), null, null, null));

    // then
    StreamSessionTest.assertError(take().get(0), ErrorCode.INVALID_START_OFFSET, "'tt'");
  }

  @Test
  void shouldRefuseToSeekToWhereItGoesOn() {
    // given
    fixture.send(SessionFixture.subscribe(1, "t", "latest"));
    take();

    // when
    fixture.send(seek(1, "continue", 0));

    // then
    StreamSessionTest.assertError(
        take().get(0), ErrorCode.INVALID_START_OFFSET, "seek with start 'offsets'");
  }

  @Test
  void shouldSeekAfterTheStartThatWasAskedForBefore() {
    // given
    broker.append(topic, 0, "a", "b", "c");
    broker.holdsOffsets = true;

    // when
    fixture.send(SessionFixture.subscribe(1, "t", "earliest"));
    fixture.send(seek(1, "offsets", 2));
    credit();
    broker.answerOffsets();

    // then
    List<SpecificRecord> messages = take();
    assertThat(messages.get(0)).isInstanceOf(Subscribed.class);
    assertThat(messages).filteredOn(Sought.class::isInstance).hasSize(1);
    int sought = messages.indexOf(only(messages, Sought.class));
    assertThat(SessionFixture.values(messages.subList(sought, messages.size())))
        .containsExactly("c");
  }

  @Test
  void shouldEndWhereTheLastOfSeveralSeeksSent() {
    // given
    broker.append(topic, 0, "a", "b", "c");
    fixture.send(SessionFixture.subscribe(1, "t", "latest"));
    take();
    broker.holdsOffsets = true;

    // when
    fixture.send(seek(1, "earliest", 0));
    fixture.send(seek(2, "offsets", 2));
    fixture.send(seek(3, "earliest", 0));
    fixture.send(seek(4, "offsets", 1));
    broker.answerOffsets();

    // then
    assertThat(take()).extracting(m -> ((Sought) m).getRequestId()).containsExactly(1L, 2L, 3L, 4L);
    credit();
    assertThat(SessionFixture.values(take())).containsExactly("b", "c");
  }

  @Test
  void shouldTellThePositionThatTheStreamWillHave() {
    // given
    broker.append(topic, 0, "a", "b", "c");
    broker.holdsOffsets = true;

    // when
    fixture.send(SessionFixture.subscribe(1, "t", "latest"));
    fixture.send(new GetPosition(1L, 1));
    fixture.send(seek(2, "offsets", 1));
    fixture.send(new GetPosition(3L, 1));
    broker.answerOffsets();

    // then
    List<SpecificRecord> messages = take();
    assertThat(messages)
        .filteredOn(PositionReply.class::isInstance)
        .map(m -> ResumeToken.parse(((PositionReply) m).getResumeToken()))
        .map(token -> token.positions().get(0).nextOffset())
        .containsExactly(3L, 1L);
  }

  @Test
  void shouldAnswerWhatAStreamThatEndsHasNotDoneBeforeItsEnd() {
    // given
    broker.holdsOffsets = true;
    fixture.send(SessionFixture.subscribe(1, "t", "latest"));
    fixture.send(seek(1, "earliest", 0));
    fixture.send(new GetPosition(2L, 1));

    // when
    fixture.send(new Unsubscribe(1));
    broker.answerOffsets();

    // then
    List<SpecificRecord> messages = take();
    assertThat(messages).hasSize(3);
    StreamSessionTest.assertError(messages.get(0), ErrorCode.UNKNOWN_STREAM, "is closed");
    StreamSessionTest.assertError(messages.get(1), ErrorCode.UNKNOWN_STREAM, "is closed");
    assertThat(messages.get(2)).isEqualTo(new Unsubscribed(1, ""));
  }

  private static Seek seek(long requestId, String start, long offset) {
    List<StartOffset> offsets =
        start.equals("offsets") ? List.of(new StartOffset("t", 0, offset)) : List.of();
    return new Seek(requestId, 1, start, offsets, null, null, null);
  }

  private static <T> T only(List<SpecificRecord> messages, Class<T> type) {
    return messages.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  private void credit() {
    fixture.send(new Credit(1, MUCH, MUCH));
  }

  private List<SpecificRecord> take() {
    return fixture.transport.take();
  }
}
