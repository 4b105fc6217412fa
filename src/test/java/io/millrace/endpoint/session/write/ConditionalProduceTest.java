package io.millrace.endpoint.session.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.RequestIds;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.StreamSessionTest;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.record.BatchHeader;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Conditional writes among the plain records of other clients. */
final class ConditionalProduceTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final FakeBroker broker = fixture.broker;
  private final TopicImage topic = broker.topic("t", 1);

  @BeforeEach
  void upgrade() {}

  private static List<PlainRecord> records(String... values) {
    return Stream.of(values).map(value -> SessionFixture.plain(null, value)).toList();
  }

  private void send(long requestId, String... values) {
    fixture.send(new ProduceRecords(requestId, "t", records(values), 1, 0));
  }

  private void sendIf(long requestId, String... values) {
    fixture.send(new ProduceIf(requestId, "t", records(values), null, 1L, 1_000));
  }

  /** Lets the broker answer for so long. */
  private void answerFor(int ms) {
    for (int left = ms; left > 0; left -= 10) {
      broker.answerProduces();
      fixture.pass(10);
    }
  }

  /** The sequence and the number of records of each batch in the log. */
  private List<String> batches() {
    return broker.log(topic, 0).batches.stream()
        .map(batch -> BatchHeader.baseSequence(batch, 0) + "+" + BatchHeader.recordCount(batch, 0))
        .toList();
  }

  private List<Object> answeredIds() {
    return fixture.transport.take().stream()
        .map(RequestIds::requestId)
        .map(Object.class::cast)
        .toList();
  }

  @Test
  void shouldSendItsRecordsAsOneBatchWithoutOthers() {
    // when
    send(1, "a");
    send(2, "b");
    sendIf(3, "c", "d");
    sendIf(4, "e");
    send(5, "f");
    send(6, "g");
    answerFor(100);

    // then
    assertThat(batches()).containsExactly("0+1", "1+1", "2+2", "4+1", "5+2");
    assertThat(broker.produces)
        .extracting(ProduceRequest::acks)
        .containsExactly(Acks.LEADER, Acks.LEADER, Acks.ALL, Acks.ALL, Acks.LEADER);
  }

  private void sendIfAbsent(long requestId, String key) {
    List<PlainRecord> records = List.of(SessionFixture.plain(key, "v"));
    fixture.send(new ProduceIf(requestId, "keyed", records, -1L, null, 1_000));
  }

  @Test
  void shouldSendConditionsOnDifferentKeysTogetherAndKeepTheOrder() {
    // given
    broker.indexedTopic("keyed", 1);

    // when
    sendIfAbsent(1, "a");
    sendIfAbsent(2, "b");
    sendIfAbsent(3, "a");
    sendIfAbsent(4, "c");
    fixture.send(new ProduceRecords(5L, "keyed", records("plain"), 1, 0));
    sendIfAbsent(6, "d");
    int together = broker.produces.size();
    answerFor(100);

    // then
    assertThat(together).isEqualTo(2);
    assertThat(answeredIds()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    assertThat(fixture.producers.size()).isZero();
    assertThat(fixture.producers.waitingBytes()).isZero();
  }

  @Test
  void shouldLetOtherKeysPassOneThatIsNotDecided() {
    // given
    broker.indexedTopic("keyed", 1);
    broker.refusals.add(ErrorCode.KEY_INDEX_BEHIND);

    // when
    sendIfAbsent(1, "a");
    sendIfAbsent(2, "b");
    answerFor(100);

    // then
    assertThat(answeredIds()).containsExactly(2L, 1L);
    assertThat(fixture.producers.size()).isZero();
  }

  @Test
  void shouldAnswerConditionsInFlightWhenTheServerStops() {
    // given
    broker.indexedTopic("keyed", 1);
    sendIfAbsent(1, "a");
    sendIfAbsent(2, "b");

    // when
    fixture.producers.close();

    // then
    assertThat(fixture.transport.take())
        .hasSize(2)
        .allSatisfy(
            answer -> StreamSessionTest.assertError(answer, ErrorCode.UNKNOWN_OUTCOME, "may"));
  }

  @Test
  void shouldNeverSplitItsRecords() {
    // when
    sendIf(1, "a".repeat(700_000), "b".repeat(700_000));
    answerFor(100);

    // then
    assertThat(batches()).containsExactly("0+2");
  }

  @Test
  void shouldLetOthersPassWhileTheIndexIsBehind() {
    // given
    broker.refusals.add(ErrorCode.KEY_INDEX_BEHIND);

    // when
    sendIf(1, "a", "b");
    send(2, "c");
    answerFor(100);

    // then
    assertThat(answeredIds()).containsExactly(2L, 1L);
    assertThat(batches()).containsExactly("0+1", "1+2");
  }

  @Test
  void shouldSayThatTheIndexStayedBehind() {
    // given
    broker.refusals.addAll(Collections.nCopies(100, ErrorCode.KEY_INDEX_BEHIND));

    // when
    sendIf(1, "a");
    answerFor(2_000);

    // then
    assertThat(fixture.transport.take())
        .singleElement()
        .satisfies(
            answer -> StreamSessionTest.assertError(answer, ErrorCode.KEY_INDEX_BEHIND, "refused"));
    assertThat(fixture.producers.waitingBytes()).isZero();
  }

  @Test
  void shouldReportNoConflictAfterAnAttemptThatMayHaveWon() {
    // given
    broker.refusals.addAll(List.of(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.APPEND_CONDITION_FAILED));

    // when
    sendIf(1, "a");
    answerFor(200);

    // then
    StreamSessionTest.assertError(
        fixture.transport.take().get(0), ErrorCode.UNKNOWN_OUTCOME, "may");
  }

  @Test
  void shouldAnswerAWaitingWriteWhenTheServerStops() {
    // given
    broker.refusals.add(ErrorCode.KEY_INDEX_BEHIND);
    sendIf(1, "a");
    broker.answerProduces();

    // when
    fixture.producers.close();

    // then
    StreamSessionTest.assertError(
        fixture.transport.take().get(0), ErrorCode.SHUTTING_DOWN, "shutting down");
  }
}
