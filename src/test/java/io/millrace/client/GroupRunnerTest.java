package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The logic of a group worker, against a broker that says what the test wants. */
class GroupRunnerTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, this::answer);
  private final List<Runnable> turns = new ArrayList<>();
  private final List<String> handled = new ArrayList<>();
  private final Map<Integer, Long> committed = new HashMap<>();
  private final Map<String, Runnable> during = new HashMap<>();
  private String topicId = ModelStreams.TOPIC_ID.toString();
  private int streamId;

  private GroupRunner runner;

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof Subscribe subscribe) {
      streamId = subscribe.getStreamId();
      return List.of(new Subscribed(streamId, List.of()));
    } else if (message instanceof Commit commit) {
      commit.getOffsets().forEach(each -> committed.put(each.getPartition(), each.getOffset()));
      return List.of(
          new Committed(
              commit.getRequestId(),
              streamId,
              commit.getOffsets().stream()
                  .map(
                      each ->
                          new CommittedPosition(
                              "t", each.getPartition(), each.getOffset(), 0, "", 0, ""))
                  .toList()));
    }
    return List.of();
  }

  private void start(int maxRecords, GroupWorker.SkipPolicy policy) {
    GroupWorker.BatchHandler handler =
        records -> {
          // Reads the buffers themselves, which a retry must find whole again.
          List<String> values =
              records.stream()
                  .map(each -> StandardCharsets.UTF_8.decode(each.value()).toString())
                  .toList();
          values.forEach(value -> during.getOrDefault(value, () -> {}).run());
          handled.add(String.join("", values));
        };
    SettingValues settings =
        ConsumerSettings.of(
            Map.of("group.id", "g", "auto.commit.interval.ms", "5000", "fetch.max.bytes", "1kB"));
    Random random = new Random(1);
    ConsumerStream stream = new ConsumerStream(settings, loop, broker, random);
    runner =
        new GroupRunner(
            settings,
            loop,
            stream,
            random,
            turns::add,
            GroupWorker.handling(
                handler, 1, maxRecords, 4, policy, gap -> handled.add(gap.cause())),
            stream.group().offsets());
    runner.start(Subscription.topics("t"));
    loop.runFor(1);
    assign(0, 10);
  }

  private void tell(SpecificRecord message) {
    broker.tell(message);
    loop.runFor(1);
  }

  private void assign(int partition, long offset) {
    tell(new Assigned(streamId, "m", 1, List.of(new Position("t", topicId, partition, offset, 0))));
  }

  private void send(int partition, long offset, String... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    for (String value : values) {
      builder.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    ByteBuffer batch = builder.build().putLong(0, offset);

    tell(
        new Records(
            streamId,
            "t",
            topicId,
            partition,
            offset,
            offset + values.length,
            0,
            (long) values.length,
            (long) batch.remaining(),
            false,
            batch));
  }

  private void workFor(int ms) {
    for (int passed = 0; passed < ms; passed += 10) {
      while (!turns.isEmpty()) {
        turns.remove(0).run();
      }
      loop.runFor(10);
    }
    assertThat(loop.reported()).isEmpty();
  }

  private void reconnect() {
    broker.cut();
    loop.runFor(1_000);
  }

  private void failAt(String value) {
    during.put(
        value,
        () -> {
          throw new IllegalStateException("the database is down");
        });
  }

  @Test
  void shouldRetryWithBackoffWhileOtherPartitionsContinue() {
    // given
    start(1, null);
    assign(1, 0);
    failAt("b");

    // when
    send(0, 10, "a", "b", "c");
    send(1, 0, "x");
    workFor(6_000);

    // then
    assertThat(committed).isEqualTo(Map.of(0, 11L, 1, 1L));
    assertThat(runner.metrics().errors()).isBetween(5L, 6L);
    assertThat(broker.received(Pause.class)).isNotEmpty();
    during.clear();
    workFor(15_000);
    assertThat(handled).containsExactly("a", "x", "b", "c");
    assertThat(committed).containsEntry(0, 13L);
    assertThat(broker.received(Resume.class)).hasSameSizeAs(broker.received(Pause.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"encoding", "wrapped", "text", "broker", "lookup"})
  void shouldNotOfferAnotherInvalidRecordAsUndecodableInput(String failure) {
    // given
    start(1, (record, thrown, attempts) -> hasInvalidRecord(thrown));
    during.put("a", () -> decode(10));
    during.put("b", () -> failWith(failure));

    // when
    send(0, 10, "a", "b", "c");
    workFor(3_000);
    during.clear();
    workFor(10_000);

    // then
    assertThat(handled).containsExactly("b", "c");
    assertThatThrownBy(() -> failWith(failure)).matches(GroupRunnerTest::hasInvalidRecord);
  }

  private static boolean hasInvalidRecord(Throwable failure) {
    return failure != null
        && ((failure instanceof StreamException e && e.code() == ErrorCode.INVALID_RECORD)
            || hasInvalidRecord(failure.getCause()));
  }

  private static void decode(long offset) {
    new ConsumerRecord("t", 0, offset, 0, null, ByteBuffer.allocate(1), List.of())
        .value(Serde.json(Integer.class));
  }

  private static void failWith(String failure) {
    Serde<String> outdated =
        Serde.of(
            text -> {
              throw new IOException("the schema has no such field");
            },
            bytes -> "");
    switch (failure) {
      case "encoding" -> ProducerRecord.of("out", "k", "v", outdated);
      case "text" -> ProducerRecord.ofText("out", "k", "\ud800");
      case "lookup" -> decode(3);
      case "broker" -> {
        var error = new io.millrace.protocol.stream.message.Error();
        error.put("code", ErrorCode.INVALID_RECORD.id());
        error.put("message", "record 0 has no key");
        throw ReplyMessages.exception(error);
      }
      default -> {
        try {
          failWith("encoding");
        } catch (StreamException e) {
          throw new CompletionException(e);
        }
      }
    }
  }

  @Test
  void shouldResumeAPartitionWhosePauseHasCrossedItsLoss() {
    // given
    start(1, null);
    failAt("a");
    send(0, 10, "a");
    workFor(110);

    // when
    tell(new Revoked(streamId, List.of(new StreamPartition("t", 0)), 0, true));
    workFor(200);
    assign(0, 10);

    // then
    assertThat(broker.received(Resume.class)).hasSize(1);
  }

  @Test
  void shouldSkipOnlyTheFailingRecordOfABatch() {
    // given
    start(3, (record, failure, attempts) -> attempts == 2);
    failAt("b");

    // when
    send(0, 10, "a", "b", "c", "d", "e", "large", "f");
    tell(new Gap(streamId, "t", 0, 17L, 30L, "retention"));
    workFor(6_000);

    // then
    assertThat(handled).containsExactly("a", "c", "de", "large", "f", "retention");
    assertThat(committed).containsEntry(0, 30L);
    assertThat(runner.metrics().recordsSkipped()).isEqualTo(14);
  }

  @ParameterizedTest
  @CsvSource({"nothing, abc", "truncation, abxyz", "topic, ababc", "reset, ababc"})
  void shouldNotRepeatAfterALostConnectionUnlessTheRecordsMayBeOthers(
      String change, String expected) {
    // given
    start(1, null);
    during.put(
        "b",
        () -> {
          reconnect();
          during.clear();
          topicId = change.equals("topic") ? new TopicId(7, 7).toString() : topicId;
          long offset = change.equals("reset") ? 9 : 10;
          assign(0, offset);
          send(0, offset, (change.equals("truncation") ? "x y z" : "a b c").split(" "));
        });

    // when
    send(0, 10, "a", "b", "c");
    workFor(1_000);

    // then
    assertThat(String.join("", handled)).isEqualTo(expected);
  }

  @Test
  void shouldReleaseAPartitionWhenItsSlowCallIsCommitted() {
    // given
    start(1, null);
    List<Released> early = new ArrayList<>();
    during.put(
        "a",
        () -> {
          tell(new Revoked(streamId, List.of(new StreamPartition("t", 0)), 300_000, false));
          loop.runFor(75_000);
          early.addAll(broker.received(Released.class));
        });

    // when
    send(0, 10, "a", "b");
    workFor(10);

    // then
    assertThat(early).isEmpty();
    assertThat(handled).containsExactly("a");
    assertThat(committed).containsEntry(0, 11L);
    assertThat(broker.received()).last().isInstanceOf(Released.class);
  }

  @Test
  void shouldLeaveTheGroupWhileAHandlerHangs() {
    // given
    start(1, null);
    during.put("a", () -> loop.runFor(301_000));

    // when
    send(0, 10, "a", "b");
    workFor(200);
    assign(0, 10);

    // then
    assertThat(broker.received(Unsubscribe.class)).hasSize(1);
    assertThat(broker.received(Subscribe.class)).hasSize(2);
    assertThat(committed).containsEntry(0, 11L);
  }

  @Test
  void shouldWaitForABrokerToCommitWhenItStops() {
    // given
    start(1, null);
    during.put(
        "a",
        () -> {
          broker.cut();
          runner.stop();
        });

    // when
    send(0, 10, "a", "b");
    workFor(5_000);
    assign(0, 10);
    workFor(3_000);

    // then
    assertThat(handled).containsExactly("a");
    assertThat(committed).containsEntry(0, 11L);
    assertThat(runner.ended().succeeded()).isTrue();
  }

  @Test
  void shouldGrantNoCreditWhileItsBufferIsFull() {
    // given
    start(1, null);

    // when
    send(0, 10, "x".repeat(1_000));

    // then
    assertThat(broker.received(Credit.class)).isEmpty();
    workFor(10);
    assertThat(broker.received(Credit.class)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "MEMBER_TOO_SLOW, true, false",
    "TOPIC_AUTHORIZATION_FAILED, true, true",
    "OFFSET_OUT_OF_RANGE, false, true",
    "NOT_COORDINATOR, false, false"
  })
  void shouldEndOnlyForErrorsThatDoNotPass(ErrorCode code, boolean endsStream, boolean endsWorker) {
    // given
    start(1, null);

    // when
    broker.tell(new Error(null, streamId, code.id(), code.name(), code.retriable(), "no"));
    if (endsStream) {
      tell(new Unsubscribed(streamId, "no"));
    }
    workFor(3_000);

    // then
    assertThat(runner.ended().failed()).isEqualTo(endsWorker);
    assertThat(broker.received(Subscribe.class)).hasSize(endsStream && !endsWorker ? 2 : 1);
  }
}
