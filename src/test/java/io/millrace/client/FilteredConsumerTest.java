package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;

/** Filters and tables of a consumer, against a broker that says what the test wants. */
class FilteredConsumerTest {
  private static final String TOPIC = "flights";
  private static final Subscription LATE = Subscription.topics(TOPIC).where("value.delay > 15");
  private static final Subscription TABLE = Subscription.topics(TOPIC).from(StartPosition.table());

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, FilteredConsumerTest::answer);
  private final List<String> events = new ArrayList<>();
  private final TableListener listener =
      new TableListener() {
        @Override
        public void onComplete() {
          events.add("complete");
        }

        @Override
        public void onReset() {
          events.add("reset");
        }
      };

  private static List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof SubscribeFiltered subscribe) {
      return List.of(
          new Subscribed(
              subscribe.getStreamId(), subscribe.getGroup() == null ? List.of(at(0)) : List.of()));
    } else if (message instanceof Commit commit) {
      return List.of(new Committed(commit.getRequestId(), commit.getStreamId(), List.of()));
    }
    return List.of();
  }

  private static Position at(long offset) {
    return new Position(TOPIC, ModelStreams.TOPIC_ID.toString(), 0, offset, 0);
  }

  private Consumer consumer(String... settings) {
    return new Consumer(ConsumerSettings.of(SettingPairs.of(settings)), loop, broker, new Random(9))
        .handler(record -> events.add("record " + record.offset()))
        .endHandler(nothing -> events.add("end"))
        .exceptionHandler(failure -> events.add("error " + ((StreamException) failure).code()));
  }

  private <T> Future<T> done(Future<T> future) {
    assertThat(loop.runUntil(future::isComplete, 10_000)).isTrue();
    return future;
  }

  private SubscribeFiltered lastSubscription() {
    List<SubscribeFiltered> all = broker.received(SubscribeFiltered.class);
    return all.get(all.size() - 1);
  }

  private int streamId() {
    return lastSubscription().getStreamId();
  }

  private void tell(SpecificRecord message) {
    broker.tell(message);
    loop.runFor(1);
  }

  /** Sends one record, in a message that has skipped those from the first offset on. */
  private void send(long firstOffset, long offset) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(0, null, new byte[1], List.of());
    ByteBuffer batch = builder.build().putLong(0, offset);
    tell(
        new Records(
            streamId(),
            TOPIC,
            at(0).getTopicId(),
            0,
            firstOffset,
            offset + 1,
            0,
            1L,
            (long) batch.remaining(),
            false,
            batch));
  }

  private void progress(long offset, long undecodable) {
    tell(new Progress(streamId(), List.of(at(offset)), "", undecodable));
  }

  private void catchUp() {
    tell(new CaughtUp(streamId(), "", 0L, 0L));
  }

  private void reconnect() {
    int before = streamId();
    broker.cut();
    assertThat(loop.runUntil(() -> streamId() != before, 10_000)).isTrue();
    loop.runFor(1);
  }

  private long resumedAt() {
    return ResumeToken.parse(lastSubscription().getResumeToken()).positions().get(0).nextOffset();
  }

  private List<Long> commits() {
    return broker.received(Commit.class).stream()
        .map(commit -> commit.getOffsets().get(0).getOffset())
        .toList();
  }

  @Test
  void shouldCommitProgressOnlyBehindRecordsThatWereHandled() {
    // given
    Consumer consumer = consumer("group.id", "delays", "auto.commit.interval.ms", "1000");
    done(consumer.subscribe(LATE));
    tell(new Assigned(streamId(), "m", 1, List.of(at(10))));
    consumer.pause();

    // when
    send(10, 20);
    progress(100, 0);
    loop.runFor(1_000);
    consumer.resume();
    loop.runFor(1_000);

    // then
    assertThat(commits()).containsExactly(10L, 100L);
    assertThat(events).containsExactly("record 20");
  }

  @Test
  void shouldCommitProgressOnlyBehindRecordsThatWereProcessed() {
    // given
    Consumer consumer = consumer("group.id", "delays", "auto.commit.interval.ms", "1000");
    PolledProgress polled = new PolledProgress();
    consumer.deliverTo(
        new PollBuffer(
            new PollQueue<>(), polled, consumer.settings(), consumer.loop(), consumer.stream()));
    done(consumer.subscribe(LATE));
    tell(new Assigned(streamId(), "m", 1, List.of(at(10))));
    polled.begin(Map.of(TopicPartition.of(TOPIC, 0), 10L));

    // when
    send(10, 20);
    progress(100, 0);
    loop.runFor(1_000);
    polled.reached(Map.of(TopicPartition.of(TOPIC, 0), 21L));
    loop.runFor(1_000);

    // then
    assertThat(commits()).containsExactly(10L, 100L);
  }

  @Test
  void shouldForgetTheProgressOfAPartitionThatIsRevoked() {
    // given
    Consumer consumer = consumer("group.id", "delays");
    done(consumer.subscribe(LATE));
    tell(new Assigned(streamId(), "m", 1, List.of(at(10))));
    consumer.pause();
    send(10, 20);
    progress(100, 0);

    // when
    broker.tell(new Revoked(streamId(), List.of(new StreamPartition(TOPIC, 0)), 60_000, false));
    progress(200, 0);
    consumer.resume();
    loop.runFor(10_000);

    // then
    assertThat(commits()).containsExactly(10L);
    assertThat(done(consumer.positions()).result()).isEmpty();
  }

  @Test
  void shouldResumeBehindSkippedRecordsWithItsCondition() {
    // given
    Consumer consumer = consumer();
    done(consumer.subscribe(LATE.select("delay")));
    progress(50, 2);
    progress(100, 3);

    // when
    reconnect();
    progress(120, 1);

    // then
    assertThat(resumedAt()).isEqualTo(100);
    assertThat(lastSubscription())
        .extracting("start", "where", "select")
        .containsExactly("resume", "value.delay > 15", "delay");
    assertThat(consumer.undecodableRecords()).isEqualTo(4);
  }

  @Test
  void shouldNotCountSkippedRecordsAsDemand() {
    // given
    Consumer consumer = consumer().chunkHandler(chunk -> events.add("chunk")).pause().fetch(2);
    done(consumer.subscribe(LATE));

    // when
    send(0, 500);
    send(501, 900);

    // then
    assertThat(events).containsExactly("chunk", "chunk");
  }

  @Test
  void shouldResumeATableAndBeginItAfreshAfterAGap() {
    // given
    Consumer consumer = consumer().tableListener(listener);
    done(consumer.subscribe(TABLE));
    send(0, 5);
    reconnect();
    assertThat(lastSubscription().getStart()).isEqualTo("table");
    assertThat(resumedAt()).isEqualTo(6);
    catchUp();
    catchUp();
    consumer.pause();
    send(6, 7);
    int before = streamId();

    // when
    tell(new Gap(before, TOPIC, 0, 8L, 30L, "compaction"));
    consumer.resume();
    send(0, 31);
    catchUp();

    // then
    assertThat(events).containsExactly("record 5", "complete", "reset", "record 31", "complete");
    assertThat(broker.received(Unsubscribe.class)).containsExactly(new Unsubscribe(before));
    assertThat(lastSubscription())
        .extracting("start", "resumeToken")
        .containsExactly("table", null);
  }

  @Test
  void shouldReportADamagedBatchOfATableAndGoOn() {
    // given
    Consumer consumer =
        consumer().tableListener(listener).gapHandler(gap -> events.add(gap.cause()));
    done(consumer.subscribe(TABLE));

    // when
    tell(new Gap(streamId(), TOPIC, 0, 0L, 2L, "damaged"));
    send(2, 2);
    catchUp();

    // then
    assertThat(events).containsExactly("damaged", "record 2", "complete");
  }

  @Test
  void shouldEndATableThatNobodyWouldClear() {
    // given
    done(consumer().subscribe(TABLE));

    // when
    tell(new Gap(streamId(), TOPIC, 0, 0L, 30L, "retention"));

    // then
    assertThat(events).containsExactly("error OFFSET_OUT_OF_RANGE", "end");
  }

  @Test
  void shouldCallBackBetweenThePollsAroundIt() throws InterruptedException {
    // given
    PollQueue<String> queue = new PollQueue<>();
    queue.addAll(List.of("a", "b", "c"));
    queue.callAfterRecords(listener::onComplete);
    queue.addAll(List.of("d"));

    // when
    for (int i = 0; i < 4; i++) {
      events.add(queue.poll(0, 2).toString());
    }

    // then
    assertThat(events).containsExactly("[a, b]", "[c]", "complete", "[]", "[d]");
  }
}
