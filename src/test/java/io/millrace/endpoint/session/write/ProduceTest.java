package io.millrace.endpoint.session.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.StreamSessionTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.RoundBatch;
import io.millrace.protocol.stream.message.RoundProduced;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ProduceTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);
  private final FakeBroker broker = fixture.broker;
  private final TopicImage topic = broker.topic("t", 1);

  @Test
  void shouldAppendABatchAsItIs() {
    // when
    fixture.send(new Produce(1L, "t", 0, -1, 0, batch("a", "b")));
    fixture.send(new Produce(2L, "t", 0, 1, 0, batch("c")));
    fixture.send(new Produce(3L, "t", 0, 0, 0, batch("d")));
    broker.answerProduces();

    // then
    assertThat(take())
        .containsExactly(
            new Produced(1L, List.of(new ProducedRange(0, 0L, 0, -1L, List.of()))),
            new Produced(2L, List.of(new ProducedRange(0, 2L, 0, -1L, List.of()))));
    assertThat(logged()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void shouldAnswerEachBatchOfARoundByItself() {
    // given
    broker.refusals.add(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    List<RoundBatch> batches =
        List.of(
            new RoundBatch("t", 0, 0, batch("refused")),
            new RoundBatch("", 5, 0, batch("nowhere")),
            new RoundBatch("", 0, 1, batch("a", "b")),
            new RoundBatch("missing", 0, 0, batch("nowhere")),
            new RoundBatch("t", 1, 1, batch("nowhere")),
            new RoundBatch("", 0, 0, batch("c")));

    // when
    fixture.send(new ProduceRound(10L, -1, 0, batches));
    broker.answerProduces();

    // then
    assertThat(answersById())
        .containsOnly(
            Map.entry(10L, "NOT_LEADER_OR_FOLLOWER"),
            Map.entry(11L, "UNKNOWN_TOPIC_OR_PARTITION"),
            Map.entry(12L, "offset 0"),
            Map.entry(13L, "UNKNOWN_TOPIC_OR_PARTITION"),
            Map.entry(14L, "INVALID_REQUEST"),
            Map.entry(15L, "offset 2"));
    assertThat(logged()).containsExactly("a", "b", "c");
  }

  @Test
  void shouldRefuseEveryBatchOfARoundThatFailsAsAWhole() {
    // given
    RoundBatch batch = new RoundBatch("t", 0, 0, batch("a"));

    // when
    fixture.send(new ProduceRound(1L, 0, 0, List.of(batch, batch)));
    fixture.send(new ProduceRound(3L, -1, 0, List.of()));

    // then
    assertThat(answersById())
        .containsOnlyKeys(1L, 2L, 3L)
        .allSatisfy((id, answer) -> assertThat(answer).isEqualTo("INVALID_REQUEST"));
    assertThat(broker.produces).isEmpty();
  }

  @Test
  void shouldKeepTheOrderOfARoundWithoutSequencesAtAFullShard() {
    // given
    broker.isCrowded = true;
    broker.refusals.add(ErrorCode.THROTTLED);
    broker.topic("u", 1);
    List<RoundBatch> batches =
        List.of(new RoundBatch("t", 0, 0, batch("a")), new RoundBatch("u", 0, 0, batch("b")));

    // when
    fixture.send(new ProduceRound(1L, 1, 0, batches));
    broker.answerProduces();

    // then
    assertThat(fixture.transport.reading).isFalse();
    fixture.pass(100);
    broker.answerProduces();
    assertThat(answersById()).containsOnly(Map.entry(1L, "offset 0"), Map.entry(2L, "offset 0"));
    assertThat(fixture.transport.reading).isTrue();
  }

  private Map<Long, String> answersById() {
    return take().stream()
        .flatMap(
            message ->
                message instanceof RoundProduced produced
                    ? produced.getBatches().stream()
                        .map(
                            each ->
                                Map.entry(each.getRequestId(), "offset " + each.getBaseOffset()))
                    : Stream.of(Map.entry((Long) message.get(0), (String) message.get(3))))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @Test
  void shouldNotResendABatchOnItsOwn() {
    // given
    broker.refusals.add(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    // when
    fixture.send(new Produce(1L, "t", 0, -1, 0, batch("a")));
    broker.answerProduces();
    fixture.pass(1_000);

    // then
    error(take().get(0), ErrorCode.NOT_LEADER_OR_FOLLOWER, "refused");
    assertThat(broker.produces).hasSize(1);
  }

  @Test
  void shouldReadNothingUntilAThrottledBatchWithoutSequenceIsTaken() {
    // given
    broker.topic("busy", 1, Map.of());
    broker.isCrowded = true;
    broker.refusals.add(ErrorCode.THROTTLED);

    // when
    fixture.send(new Produce(1L, "busy", 0, -1, 0, batch("a")));
    broker.answerProduces();

    // then
    assertThat(fixture.transport.reading).isFalse();
    fixture.pass(100);
    broker.answerProduces();
    assertThat(take()).singleElement().isInstanceOf(Produced.class);
    assertThat(fixture.transport.reading).isTrue();
  }

  @Test
  void shouldKeepReadingBatchesForATopicWithSchemaValidation() {
    // given
    broker.topic("typed", 1, Map.of("confluent.value.schema.validation", "true"));

    // when
    fixture.send(new Produce(1L, "typed", 0, -1, 0, batch("a")));

    // then
    boolean wasReading = fixture.transport.reading;
    broker.answerProduces();
    assertThat(wasReading).isTrue();
  }

  @Test
  void shouldStopResendingBeforeTheClientGivesUp() {
    // given
    broker.topic("busy", 1, Map.of());
    broker.isCrowded = true;
    broker.refusals.add(ErrorCode.THROTTLED);
    fixture.send(new Produce(1L, "busy", 0, -1, 0, batch("a")));

    // when
    fixture.pass(20_000);
    broker.answerProduces();

    // then
    error(take().get(0), ErrorCode.THROTTLED, "refused");
  }

  @Test
  void shouldRefuseWhatNamesNothing() {
    // when
    fixture.send(new Produce(1L, "missing", 0, -1, 0, batch("a")));
    fixture.send(new Produce(2L, "t", 5, -1, 0, batch("a")));
    fixture.send(new Produce(3L, "t", 0, 7, 0, batch("a")));
    fixture.send(new Produce(4L, "no/name", 0, 1, 0, batch("a")));
    fixture.send(new ProduceRecords(5L, "t", List.of(), 1, 0));

    // then
    List<SpecificRecord> answers = take();
    error(answers.get(0), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "'missing'");
    error(answers.get(1), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "not 5");
    error(answers.get(2), ErrorCode.INVALID_REQUEST, "acks is 7");
    error(answers.get(3), ErrorCode.INVALID_TOPIC, "no/name");
    error(answers.get(4), ErrorCode.INVALID_REQUEST, "no record");
  }

  @Test
  void shouldGatherPlainRecordsBehindTheBatchInFlight() {
    // when
    fixture.send(plain(1, "a"));
    fixture.send(plain(2, "b", "c"));
    fixture.send(plain(3, "d"));
    broker.answerProduces();
    broker.answerProduces();

    // then
    assertThat(take())
        .containsExactly(
            new Produced(1L, List.of(new ProducedRange(0, 0L, 1, -1L, List.of()))),
            new Produced(2L, List.of(new ProducedRange(0, 1L, 2, -1L, List.of()))),
            new Produced(3L, List.of(new ProducedRange(0, 3L, 1, -1L, List.of()))));
    assertThat(broker.produces).hasSize(2);
    assertThat(logged()).containsExactly("a", "b", "c", "d");
    assertThat(broker.log(topic, 0).batches)
        .allMatch(batch -> BatchHeader.producerId(batch, 0) == 1)
        .extracting(batch -> BatchHeader.baseSequence(batch, 0))
        .containsExactly(0, 1);
  }

  @Test
  void shouldRefuseOnlyTheRequestWhoseRecordsAreWrong() {
    // given
    fixture.send(plain(1, "a"));
    fixture.send(plain(2, "b", "c"));
    fixture.send(plain(3, "wrong"));
    fixture.send(plain(4, "d"));
    broker.refusals.add(ErrorCode.INVALID_RECORD);
    broker.answerProduces(); // The first; the others are sent in one batch.
    broker.answerProduces(); // That is refused; each is sent by itself.
    broker.refusals.add(ErrorCode.INVALID_RECORD);

    // when
    for (int i = 0; i < 3; i++) {
      broker.answerProduces();
    }

    // then
    List<SpecificRecord> answers = take();
    assertThat(answers.subList(0, 2))
        .containsExactly(
            new Produced(1L, List.of(new ProducedRange(0, 0L, 1, -1L, List.of()))),
            new Produced(2L, List.of(new ProducedRange(0, 1L, 2, -1L, List.of()))));
    error(answers.get(2), ErrorCode.INVALID_RECORD, "refused");
    assertThat(answers.get(3))
        .isEqualTo(new Produced(4L, List.of(new ProducedRange(0, 3L, 1, -1L, List.of()))));
    assertThat(logged()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void shouldNotSayThatNothingWasWrittenOfAPartialWrite() {
    // given
    broker.topic("two", 2);
    List<PlainRecord> records =
        IntStream.range(0, 2)
            .mapToObj(
                partition ->
                    new PlainRecord(null, ByteBuffer.allocate(1), List.of(), null, partition))
            .toList();
    broker.refusals.add(ErrorCode.DISK_FULL);

    // when
    fixture.send(new ProduceRecords(1L, "two", records, -1, 0));
    broker.answerProduces();

    // then
    error(take().get(0), ErrorCode.DISK_FULL, "refused (1 of 2 records are written)");
  }

  @Test
  void shouldResendPlainRecordsUntilTheyAreIn() {
    // given
    broker.refusals.addAll(List.of(ErrorCode.THROTTLED, ErrorCode.NOT_LEADER_OR_FOLLOWER));

    // when
    fixture.send(plain(1, "a"));
    for (int i = 0; i < 3; i++) {
      broker.answerProduces();
      fixture.pass(100);
    }

    // then
    assertThat(take()).hasSize(1).first().isInstanceOf(Produced.class);
    assertThat(logged()).containsExactly("a");
  }

  @Test
  void shouldNotWriteTwiceWhatHadNoClearAnswer() {
    // given
    broker.refusals.add(ErrorCode.UNKNOWN_OUTCOME);

    // when
    fixture.send(plain(1, "a"));
    broker.answerProduces();
    fixture.pass(100);
    broker.answerProduces();
    fixture.send(plain(2, "b"));
    broker.answerProduces();

    // then
    assertThat(take())
        .containsExactly(
            new Produced(1L, List.of(new ProducedRange(0, 0L, 1, -1L, List.of()))),
            new Produced(2L, List.of(new ProducedRange(0, 1L, 1, -1L, List.of()))));
    assertThat(logged()).containsExactly("a", "b");
  }

  @Test
  void shouldSayThatTheOutcomeIsUnknownWhenTimeIsUpAndBeginWithANewProducer() {
    // given
    fixture.send(new ProduceRecords(1L, "t", List.of(SessionFixture.plain(null, "a")), -1, 1_000));

    // when
    fixture.pass(1_100);
    List<SpecificRecord> answers = take();
    broker.refusals.add(ErrorCode.UNKNOWN_OUTCOME);
    broker.answerProduces();

    // then
    error(answers.get(0), ErrorCode.UNKNOWN_OUTCOME, "may or may not have been applied");
    assertThat(take()).isEmpty();
  }

  @Test
  void shouldTakeANewProducerIdWhenThePartitionForgotTheOldOne() {
    // given
    fixture.send(plain(1, "a"));
    broker.answerProduces();
    take();
    broker.refusals.add(ErrorCode.UNKNOWN_PRODUCER_ID);

    // when
    fixture.send(plain(2, "b"));
    broker.answerProduces();
    broker.answerProduces();

    // then
    assertThat(take()).hasSize(1).first().isInstanceOf(Produced.class);
    assertThat(logged()).containsExactly("a", "b");
    assertThat(BatchHeader.producerId(broker.log(topic, 0).batches.get(1), 0)).isEqualTo(2);
  }

  @Test
  void shouldSpreadRecordsByKeyAndSayWhichWentWhere() {
    // given
    broker.topic("many", 8);
    List<PlainRecord> records = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      records.add(SessionFixture.plain("key" + i % 4, "v" + i));
    }

    // when
    fixture.send(new ProduceRecords(1L, "many", records, -1, 0));
    broker.answerProduces();

    // then
    Produced produced = (Produced) take().get(0);
    List<Integer> indexes = new ArrayList<>();
    produced.getResults().forEach(range -> indexes.addAll(range.getIndexes()));
    assertThat(indexes).hasSize(20).doesNotHaveDuplicates();
    assertThat(produced.getResults()).hasSizeBetween(2, 4);
  }

  @Test
  void shouldStopReadingWhileTooMuchWaits() {
    try (SessionFixture small =
        SessionFixture.greeted(WireFormat.AVRO, "stream.batch.buffer.bytes", "1024")) {
      // given
      small.broker.topic("t", 1);

      // when
      small.send(plain(1, "x".repeat(900)));
      small.send(plain(2, "y".repeat(900)));

      // then
      assertThat(small.transport.reading).isFalse();
      small.broker.answerProduces();
      small.pass(100);
      small.broker.answerProduces();
      assertThat(small.transport.take()).hasSize(2).hasOnlyElementsOfType(Produced.class);
      assertThat(small.transport.reading).isTrue();
    }
  }

  @Test
  void shouldHoldNothingOfWhatIsAnswered() {
    // given
    fixture.send(plain(1, "a"));
    fixture.send(plain(2, "b"));

    // when
    broker.answerProduces();
    broker.answerProduces();

    // then
    assertThat(take()).hasSize(2);
    assertThat(fixture.loop.timers().size()).isZero();
    assertThat(fixture.producers.openParts()).isZero();
  }

  @Test
  void shouldFailEachRequestAtItsOwnDeadline() {
    // given
    fixture.send(withTimeout(1, 3_000));
    fixture.send(withTimeout(2, 1_000));
    fixture.send(withTimeout(3, 2_000));

    // when
    fixture.pass(1_500);
    List<SpecificRecord> first = take();
    fixture.pass(1_000);
    List<SpecificRecord> second = take();
    fixture.pass(1_000);

    // then
    assertThat(first).hasSize(1);
    error(first.get(0), ErrorCode.REQUEST_TIMED_OUT, "timed out while waiting");
    assertThat(second).hasSize(1);
    assertThat(take()).hasSize(1);
    assertThat(fixture.producers.openParts()).isZero();
  }

  private static ProduceRecords withTimeout(long requestId, int timeoutMs) {
    return new ProduceRecords(
        requestId, "t", List.of(SessionFixture.plain(null, "v")), -1, timeoutMs);
  }

  @Test
  void shouldWaitWithOneTimerForRecordsThatShareABatch() {
    try (SessionFixture slow =
        SessionFixture.greeted(WireFormat.AVRO, "stream.batch.linger.ms", "500")) {
      // given
      slow.broker.topic("t", 1);
      slow.send(plain(1, "a"));
      slow.send(plain(2, "b"));

      // when
      int timers = slow.loop.timers().size();
      slow.pass(600);
      slow.broker.answerProduces();

      // then
      assertThat(timers).isEqualTo(1);
      assertThat(slow.broker.produces).hasSize(1);
      assertThat(slow.transport.take()).hasSize(2);
    }
  }

  @Test
  void shouldForgetTopicsThatAreDeleted() {
    // given
    for (int i = 0; i < 5; i++) {
      broker.topic("gone" + i, 1);
      fixture.send(
          new ProduceRecords(
              (long) i, "gone" + i, List.of(SessionFixture.plain(null, "v")), -1, 0));
    }
    broker.answerProduces();

    // when
    for (int i = 0; i < 5; i++) {
      broker.removeTopic("gone" + i);
    }

    // then
    assertThat(fixture.producers.size()).isZero();
    assertThat(fixture.producers.turnsKept()).isZero();
  }

  @Test
  void shouldCountWhatManySmallRecordsTake() {
    // given
    String[] values = new String[1_000];
    java.util.Arrays.fill(values, "");

    // when
    fixture.send(plain(1, values));

    // then
    assertThat(fixture.producers.waitingBytes()).isGreaterThan(200_000);
  }

  @Test
  void shouldSplitARequestIntoBatchesOfTheLogsSize() {
    // given
    String[] values = new String[5];
    for (int i = 0; i < values.length; i++) {
      values[i] = i + "x".repeat(400_000);
    }

    // when
    fixture.send(plain(1, values));
    for (int i = 0; i < 4; i++) {
      broker.answerProduces();
    }

    // then
    Produced produced = (Produced) take().get(0);
    assertThat(produced.getResults()).extracting(ProducedRange::getCount).containsExactly(2, 2, 1);
    assertThat(logged()).containsExactly(values);
  }

  private static ProduceRecords plain(long requestId, String... values) {
    List<PlainRecord> records = new ArrayList<>();
    for (String value : values) {
      records.add(SessionFixture.plain(null, value));
    }
    return new ProduceRecords(requestId, "t", records, -1, 0);
  }

  private static ByteBuffer batch(String... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 100);
    for (String value : values) {
      builder.append(1, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    return builder.build();
  }

  private List<String> logged() {
    List<String> values = new ArrayList<>();
    for (ByteBuffer batch : broker.log(topic, 0).batches) {
      try (RecordReader reader = RecordReader.of(batch, 0, 1 << 20)) {
        while (reader.advance()) {
          values.add(StandardCharsets.UTF_8.decode(reader.value()).toString());
        }
      }
    }
    return values;
  }

  private List<SpecificRecord> take() {
    return fixture.transport.take();
  }

  private static void error(SpecificRecord message, ErrorCode code, String text) {
    StreamSessionTest.assertError(message, code, text);
  }
}
