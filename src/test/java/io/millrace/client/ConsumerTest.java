package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.record.BatchHeader;
import io.millrace.record.BrokenCodec;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerTest {
  private static final String TOPIC = "events";

  /** Where the bytes begin that a batch's checksum is made of. */
  private static final int CRC_END = 21;

  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelBroker broker = new ModelBroker(loop, new Random(5));
  private final List<String> events = new ArrayList<>();

  ConsumerTest() {
    broker.createTopic(TOPIC, 1);
  }

  private Consumer consumer(String... settings) {
    Map<String, String> given =
        SettingPairs.over(Map.of("auto.offset.reset", "earliest"), settings);
    Consumer consumer = new Consumer(ConsumerSettings.of(given), loop, broker, new Random(5));
    consumer.gapHandler(gap -> events.add("gap to " + gap.toOffset() + " " + gap.cause()));
    consumer.caughtUpHandler(caughtUp -> events.add("caught up"));
    consumer.endHandler(nothing -> events.add("end"));
    consumer.exceptionHandler(failure -> events.add("error " + ((StreamException) failure).code()));
    return consumer;
  }

  private <T> Future<T> settled(Future<T> future) {
    assertThat(loop.runUntil(future::isComplete, 60_000)).isTrue();
    return future;
  }

  @Test
  void shouldAskForNothingBeforeSomebodyHandlesRecords() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b"));
    Consumer consumer = consumer();
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(1_000);
    List<Object> before = List.copyOf(broker.wire().received());

    // when
    consumer.handler(record -> events.add(record.valueText()));
    loop.runFor(1_000);

    // then
    assertThat(before).noneMatch(Credit.class::isInstance);
    assertThat(events).containsExactly("a", "b", "caught up");
  }

  @Test
  void shouldHandleNoMoreThanIsFetched() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b", "c"));
    Consumer consumer = consumer();
    consumer.pause();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));

    // when
    consumer.fetch(2);
    loop.runFor(1_000);

    // then
    assertThat(events).containsExactly("a", "b");
    assertThat(settled(consumer.positions()).result())
        .containsExactlyEntriesOf(Map.of(TopicPartition.of(TOPIC, 0), 2L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldPrefetchOneWindowUnlessItSkipsWhenSlow(boolean skips) {
    // given
    for (int i = 0; i < 100; i++) {
      broker.write(TOPIC, 0, List.of("x".repeat(900)));
    }
    Consumer consumer =
        consumer("fetch.max.bytes", "10000").pause().handler(record -> events.add("record"));
    Subscription all = Subscription.topics(TOPIC);

    // when
    settled(consumer.subscribe(skips ? all.skippingWhenSlow() : all));
    loop.runFor(1_000);

    // then
    assertThat(events).isEmpty();
    assertThat(consumer.stream().delivery().credit().heldBytes() / 1_000).isEqualTo(skips ? 0 : 10);
  }

  @Test
  void shouldPrefetchLittleAfterASeekAndMoreAsItIsRead() {
    // given
    for (int i = 0; i < 400; i++) {
      broker.write(TOPIC, 0, List.of("x".repeat(900)));
    }
    Consumer consumer = consumer("fetch.max.bytes", "200000").pause().handler(record -> {});
    CreditWindow credit = consumer.stream().delivery().credit();
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(5_000);

    // when
    settled(consumer.seek(StartPosition.earliest()));
    loop.runFor(5_000);

    // then
    assertThat(credit.heldBytes()).isBetween(30_000L, 40_000L);
    consumer.fetch(100);
    loop.runFor(5_000);
    assertThat(credit.heldBytes()).isBetween(100_000L, 201_000L);
  }

  @Test
  void shouldResumeAtTheFirstUnfinishedWriteOfAPipe() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b", "c"));
    Consumer consumer = consumer();
    consumer.pipeTo(
        new RecordSink(
            record ->
                record.offset() == 1
                    ? Promise.<Void>promise().future()
                    : Future.succeededFuture()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(1_000);

    // when
    String token = settled(consumer.resumeToken()).result();

    // then
    assertThat(settled(consumer.positions()).result().values()).containsExactly(1L);
    assertThat(loop.runUntil(consumer.close()::isComplete, 100)).isTrue();
    events.clear();
    consumer()
        .handler(record -> events.add(record.valueText()))
        .subscribe(Subscription.topics(TOPIC).from(StartPosition.resume(token)));
    loop.runFor(1_000);
    assertThat(events).containsExactly("b", "c", "caught up");
  }

  @Test
  void shouldServeItsConnectionBetweenTheCallsOfASlowHandler() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b"));
    Consumer consumer =
        consumer()
            .handler(
                record -> {
                  events.add(record.valueText());
                  loop.execute(() -> events.add("other task"));
                  loop.spend(3_000);
                });

    // when
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(1_000);

    // then
    assertThat(events).startsWith("a", "other task", "b");
    assertThat(broker.connections()).isEqualTo(1);
  }

  @Test
  void shouldPingWhileRecordsArrive() {
    // given
    settled(consumer().handler(record -> {}).subscribe(Subscription.topics(TOPIC)));

    // when
    for (int i = 0; i < 10; i++) {
      broker.write(TOPIC, 0, List.of("a"));
      loop.runFor(500);
    }

    // then
    assertThat(broker.wire().received()).filteredOn(Ping.class::isInstance).hasSize(2);
  }

  @Test
  void shouldGiveUpWhenThereIsNoBrokerForTooLong() {
    // given
    broker.write(TOPIC, 0, List.of("a"));
    Consumer consumer = consumer("reconnect.timeout.ms", "3000");
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(1_000);
    broker.down(true);
    loop.runFor(2_000);
    broker.down(false);
    loop.runFor(5_000);
    List<String> before = List.copyOf(events);

    // when
    broker.down(true);
    loop.runFor(3_100);
    Future<Void> again = settled(consumer.subscribe(Subscription.topics(TOPIC)));

    // then
    assertThat(before).contains("a").doesNotContain("end");
    assertThat(events).endsWith("error CONNECTION_LOST", "end");
    assertThat(((StreamException) again.cause()).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(again.cause()).hasMessageContaining("reconnect.timeout.ms");
  }

  @Test
  void shouldStopInsideAChunkWhenItIsPausedByItsHandler() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b", "c"));
    Consumer consumer = consumer();
    consumer.handler(
        record -> {
          events.add(record.valueText());
          consumer.pause();
        });

    // when
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(1_000);

    // then
    assertThat(events).containsExactly("a");
  }

  @Test
  void shouldTellOfAGapInItsPlaceAndGoOnBehindItAfterAReconnect() {
    // given
    broker.write(TOPIC, 0, List.of("a"));
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // when
    broker.wire().toClient(new Gap(1, TOPIC, 0, 1L, 3L, "retention"), 0);
    loop.runFor(10);
    broker.write(TOPIC, 0, List.of("b", "c"));
    broker.down(true);
    broker.down(false);
    broker.write(TOPIC, 0, List.of("d"));
    loop.runFor(1_000);

    // then
    assertThat(events).startsWith("a", "caught up", "gap to 3 retention").contains("d");
    assertThat(settled(consumer.positions()).result().values()).containsExactly(4L);
  }

  @Test
  void shouldEndWhenTheTopicsAreGone() {
    // given
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // when
    broker.wire().toClient(new Unsubscribed(1, "its topics are deleted"), 0);
    loop.runFor(100);

    // then
    assertThat(events).containsExactly("caught up", "end");
  }

  @Test
  void shouldReportAnErrorOfTheStreamAndGoOn() {
    // given
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // when
    broker
        .wire()
        .toClient(
            new Error(null, 1, ErrorCode.LIMIT_EXCEEDED.id(), "LIMIT_EXCEEDED", false, "many"), 0);
    loop.runFor(10);
    broker.write(TOPIC, 0, List.of("a"));
    loop.runFor(100);

    // then
    assertThat(events).containsSubsequence("caught up", "error LIMIT_EXCEEDED", "a");
  }

  @Test
  void shouldReadABatchAgainThatArrivesDamaged() {
    // given
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);
    broker.log(TOPIC, 0).append(batch("a"));
    ByteBuffer damaged = batch("a");
    damaged.put(damaged.limit() - 2, (byte) 'x');

    // when
    broker
        .wire()
        .toClient(
            new Records(
                1,
                TOPIC,
                ModelStreams.TOPIC_ID.toString(),
                0,
                0L,
                1L,
                0,
                1L,
                (long) damaged.remaining(),
                false,
                damaged),
            0);
    loop.runFor(1_000);

    // then
    assertThat(events).containsSubsequence("error CORRUPT_MESSAGE", "a", "caught up");
    assertThat(broker.connections()).isEqualTo(2);
  }

  /** The batches of a, b and c. That of b is unreadable, but has the checksum of its producer. */
  static ByteBuffer batchesWithDamage() {
    ByteBuffer unreadable = batch("b");
    unreadable.put(BatchHeader.SIZE_BYTES, (byte) 1); // The length of a record is -1.
    CRC32C crc = new CRC32C();
    crc.update(unreadable.slice(CRC_END, unreadable.limit() - CRC_END));
    unreadable.putInt(CRC_END - Integer.BYTES, (int) crc.getValue());
    ByteBuffer batches = ByteBuffer.allocate(1_000);
    long offset = 0;
    for (ByteBuffer batch : List.of(batch("a"), unreadable, batch("c"))) {
      BatchHeader.setBaseOffset(batch, 0, offset++);
      batches.put(batch.duplicate());
    }
    return batches.flip();
  }

  @Test
  void shouldLeaveOutABatchThatNobodyCanRead() {
    // given
    ByteBuffer batches = batchesWithDamage();
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // when
    long size = batches.remaining();
    String id = ModelStreams.TOPIC_ID.toString();
    broker.wire().toClient(new Records(1, TOPIC, id, 0, 0L, 3L, 0, 3L, size, false, batches), 0);
    loop.runFor(10);

    // then
    assertThat(events).containsExactly("caught up", "a", "gap to 2 damaged", "c");
    assertThat(settled(consumer.positions()).result().values()).containsExactly(3L);
  }

  private static ByteBuffer batch(String value) {
    var builder =
        new io.millrace.record.RecordBatchBuilder(io.millrace.record.CompressionType.NONE, 100);
    builder.append(1L, (ByteBuffer) null, ByteBuffer.wrap(value.getBytes()), List.of());
    return builder.build();
  }

  @Test
  void shouldFailASubscriptionThatIsRefusedAndServeTheNextOne() {
    // given
    broker.write(TOPIC, 0, List.of("a"));
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));

    // when
    Future<Void> refused = settled(consumer.subscribe(Subscription.topics("missing")));
    Future<Void> accepted = settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // then
    assertThat(((StreamException) refused.cause()).code())
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(accepted.succeeded()).isTrue();
    assertThat(events).containsExactly("a", "caught up");
  }

  @Test
  void shouldSubscribeToATopicThatItsNodeHearsOfAMomentLater() {
    // given
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));

    // when
    Future<Void> subscribed = consumer.subscribe(Subscription.topics("new"));
    loop.runFor(50);
    broker.createTopic("new", 1);

    // then
    assertThat(settled(subscribed).succeeded()).isTrue();
  }

  @Test
  void shouldNeedAStartPositionIfThereIsNoDefault() {
    // given
    Consumer consumer = consumer("auto.offset.reset", "none");

    // when
    Future<Void> without = settled(consumer.subscribe(Subscription.topics(TOPIC)));
    Future<Void> with =
        settled(consumer.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest())));

    // then
    assertThat(((StreamException) without.cause()).code())
        .isEqualTo(ErrorCode.INVALID_START_OFFSET);
    assertThat(with.succeeded()).isTrue();
    assertThat(broker.wire().received())
        .filteredOn(Subscribe.class::isInstance)
        .singleElement()
        .satisfies(it -> assertThat(((Subscribe) it).getOnOutOfRange()).isEqualTo("error"));
  }

  @Test
  void shouldKeepItsPositionsWhenTheNextSubscriptionIsRefused() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b"));
    Consumer consumer = consumer("auto.offset.reset", "none");
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest())));
    loop.runFor(100);

    // when
    Future<Void> refused = settled(consumer.subscribe(Subscription.topics(TOPIC)));

    // then
    assertThat(refused.failed()).isTrue();
    assertThat(settled(consumer.positions()).result())
        .containsExactlyEntriesOf(Map.of(TopicPartition.of(TOPIC, 0), 2L));
  }

  @Test
  void shouldSeekOnTheNextConnectionIfTheBrokerAsksToLeave() {
    // given
    broker.write(TOPIC, 0, List.of("a"));
    broker.write(TOPIC, 0, List.of("b"));
    Consumer consumer = consumer();
    consumer.handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);
    events.clear();

    // when
    Future<Void> first = consumer.seek(StartPosition.latest());
    Future<Void> second =
        consumer.seek(StartPosition.offsets(Map.of(TopicPartition.of(TOPIC, 0), 1L)));
    broker.wire().toClient(new Goaway(10, "restart"), 0);

    // then
    assertThat(settled(first).succeeded()).isTrue();
    assertThat(settled(second).succeeded()).isTrue();
    loop.runFor(100);
    assertThat(events).contains("b").doesNotContain("a");
  }

  @Test
  void shouldLeaveNoConnectionBehindWhenItIsClosedAtOnce() {
    // when
    loop.execute(() -> consumer().close());
    loop.runFor(1_000);

    // then
    assertThat(loop.tasksAfter(0)).isZero();
  }

  @Test
  void shouldRetryARecordWhoseHandlerThrowsAndKeepItsPositionBeforeIt() {
    // given
    broker.write(TOPIC, 0, List.of("a", "b", "c"));
    AtomicBoolean isDown = new AtomicBoolean(true);
    Consumer consumer = consumer();
    consumer.handler(
        record -> {
          if (isDown.get() && record.offset() == 1) {
            throw new IllegalStateException("the application's");
          }
          events.add(record.valueText());
        });

    // when
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);

    // then
    assertThat(loop.reported()).isNotEmpty();
    Future<Map<TopicPartition, Long>> positions = consumer.positions();
    Future<String> token = consumer.resumeToken();
    loop.runFor(1);
    assertThat(positions.result()).containsEntry(TopicPartition.of(TOPIC, 0), 1L);
    assertThat(ResumeToken.parse(token.result()).positions().getFirst().nextOffset()).isEqualTo(1);
    isDown.set(false);
    loop.runFor(5_000);
    assertThat(events).filteredOn(each -> each.length() == 1).containsExactly("a", "b", "c");
  }

  private void sendCompressedAndPlain(Consumer consumer, ByteBuffer compressed) {
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);
    String id = ModelStreams.TOPIC_ID.toString();
    long at = 0;
    for (ByteBuffer batch : List.of(compressed, batch("later"))) {
      BatchHeader.setBaseOffset(batch, 0, at);
      long size = batch.remaining();
      broker
          .wire()
          .toClient(new Records(1, TOPIC, id, 0, at, at + 1, 0, 1L, size, false, batch), 0);
      at++;
    }
    loop.runFor(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldEndBeforeABatchWhoseCodecDoesNotLoad(boolean takesChunks) {
    // given
    ByteBuffer compressed = BrokenCodec.batch("k=v");
    Consumer consumer = consumer().handler(record -> events.add(record.valueText()));
    consumer.chunkHandler(takesChunks ? chunk -> events.add("chunk") : null);

    // when
    BrokenCodec.during(() -> sendCompressedAndPlain(consumer, compressed));

    // then
    assertThat(events).containsExactly("caught up", "error CODEC_UNAVAILABLE", "end");
    assertThat(settled(consumer.positions()).result().values()).containsExactly(0L);
  }

  @Test
  void shouldEndBeforeABatchThatIsTooLargeForIt() {
    // given
    Consumer consumer =
        consumer("decompression.max.bytes", "1024")
            .handler(record -> events.add(record.valueText()));

    // when
    sendCompressedAndPlain(consumer, BrokenCodec.batch("k=" + "x".repeat(2_000)));

    // then
    assertThat(events).containsExactly("caught up", "error MESSAGE_TOO_LARGE", "end");
    assertThat(settled(consumer.positions()).result().values()).containsExactly(0L);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void shouldReportItsPlaceAfterItsEndAndBeforeTheNextBegin(boolean byToken, boolean closes) {
    // given
    broker.write(TOPIC, 0, List.of("a", "b"));
    Consumer consumer = consumer().handler(record -> events.add(record.valueText()));
    settled(consumer.subscribe(Subscription.topics(TOPIC)));
    loop.runFor(100);
    broker.down(true);
    broker.write(TOPIC, 0, List.of("c"));
    loop.runFor(100);

    // when: it changes its subscription three times without a broker
    for (int change = 0; change < 3; change++) {
      settled(closes ? consumer.close() : consumer.unsubscribe());
      StartPosition place =
          byToken
              ? StartPosition.resume(settled(consumer.resumeToken()).result())
              : StartPosition.offsets(settled(consumer.positions()).result());
      consumer = closes ? consumer().handler(record -> events.add(record.valueText())) : consumer;
      consumer.subscribe(Subscription.topics(TOPIC).from(place));
    }
    broker.down(false);
    loop.runFor(3_000);

    // then
    assertThat(events).containsExactly("a", "b", "caught up", "c", "caught up");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReportNoPositionsThatWouldSkipToTheEnd(boolean closes) {
    // given
    broker.write(TOPIC, 0, List.of("a"));
    Consumer consumer = consumer();
    consumer.subscribe(Subscription.topics(TOPIC).from(StartPosition.earliest()));

    // when
    Future<Map<TopicPartition, Long>> positions = consumer.positions();
    if (closes) {
      consumer.close();
    }

    // then
    assertThat(settled(positions).result())
        .isEqualTo(closes ? null : Map.of(TopicPartition.of(TOPIC, 0), 0L));
  }

  @Test
  void shouldFailACallThatThrowsOnTheLoop() {
    // given
    Consumer consumer = consumer();

    // when
    Future<Void> subscribed = consumer.subscribe(null);
    loop.runFor(100);

    // then
    assertThat(subscribed.cause()).isInstanceOf(NullPointerException.class);
  }
}
