package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.LogLines;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a, b and c in one batch of partition 0, and then x in partition 1. */
class UnconfirmedRecordsTest {
  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();
  private static final TopicPartition FIRST = TopicPartition.of("t", 0);
  private static final TopicPartition SECOND = TopicPartition.of("t", 1);
  private static final Subscription TOPIC = Subscription.topics("t");

  private final Vertx vertx = Vertx.vertx();
  private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();
  private volatile Records ofFirst = records(0, 0, "a", "b", "c");
  private final AtomicInteger failures = new AtomicInteger();

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof Subscribe) {
      return List.of(
          new Subscribed(1, List.of()),
          new Assigned(1, "m", 1, List.of(at(0, 0), at(1, 0))),
          ofFirst,
          records(1, 0, "x"));
    } else if (message instanceof Seek seek) {
      List<Position> moved =
          seek.getOffsets().stream().map(to -> at(to.getPartition(), to.getOffset())).toList();
      Sought sought = new Sought(seek.getRequestId(), 1, moved);
      return moved.contains(at(0, 2)) ? List.of(sought, records(0, 2, "c")) : List.of(sought);
    } else if (message instanceof Commit commit) {
      commit.getOffsets().forEach(each -> committed.put(each.getPartition(), each.getOffset()));
      return List.of(new Committed(commit.getRequestId(), 1, List.of()));
    }
    return message instanceof ListOffsets request
        ? List.of(new OffsetsListed(request.getRequestId(), List.of()))
        : List.of();
  }

  private static Position at(int partition, long offset) {
    return new Position("t", TOPIC_ID, partition, offset, 0);
  }

  private static Records records(int partition, long offset, String... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    for (String value : values) {
      builder.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    ByteBuffer batch = builder.build().putLong(0, offset);
    long count = values.length;
    long bytes = batch.remaining();
    return new Records(
        1, "t", TOPIC_ID, partition, offset, offset + count, 0, count, bytes, false, batch);
  }

  private Consumer member(boolean onWorker, String backoffMs) {
    VertxInternal inner = (VertxInternal) vertx;
    EventLoop loop =
        VertxEventLoop.following(
            vertx, onWorker ? inner.createWorkerContext() : inner.createEventLoopContext());
    Map<String, String> settings =
        Map.of("group.id", "g", "handler.backoff.ms", backoffMs, "handler.backoff.max.ms", "1h");
    return new Consumer(
            ConsumerSettings.of(settings),
            loop,
            new ScriptedBroker(loop, this::answer),
            new Random(1))
        .exceptionHandler(failure -> {});
  }

  /** A handler that consumes each value's buffer, and fails so many times at b. */
  private Handler<ConsumerRecord> failing(int times) {
    return record -> {
      String value = StandardCharsets.UTF_8.decode(record.value()).toString();
      if (value.equals("b") && failures.getAndIncrement() < times) {
        if (failures.get() == 2) {
          throw new NoClassDefFoundError("Printer");
        }
        throw new IllegalStateException("the printer is down");
      }
      handled.add(value);
    };
  }

  @ParameterizedTest
  @CsvSource({"false, false, 1", "true, false, 1", "false, true, 0", "true, true, 0"})
  void shouldHoldOnlyThePartitionOfAFailedRecord(
      boolean onWorker, boolean inChunks, long expected) {
    // given
    Consumer consumer = member(onWorker, "1h");
    Handler<ConsumerRecord> work = failing(Integer.MAX_VALUE);
    consumer.handler(work).chunkHandler(inChunks ? chunk -> chunk.forEach(work::handle) : null);

    // when
    consumer.subscribe(TOPIC);
    Await.until("the other partition", () -> handled.contains("x"));
    consumer.close().await();

    // then
    assertThat(handled).containsExactly("a", "x");
    assertThat(committed).isEqualTo(Map.of(0, expected, 1, 1L));
  }

  @ParameterizedTest
  @CsvSource({"false, false, abc", "true, false, abc", "false, true, aaabc", "true, true, aaabc"})
  void shouldRetryUntilTheHandlerReturns(boolean onWorker, boolean inChunks, String expected) {
    // given
    Consumer consumer = member(onWorker, "1");
    Handler<ConsumerRecord> work = failing(2);
    consumer.handler(work).chunkHandler(inChunks ? chunk -> chunk.forEach(work::handle) : null);

    // when
    consumer.subscribe(TOPIC);
    Await.until("the last records", () -> handled.containsAll(List.of("c", "x")));
    consumer.close().await();

    // then
    assertThat(String.join("", handled).replace("x", "")).isEqualTo(expected);
    assertThat(committed).isEqualTo(Map.of(0, 3L, 1, 1L));
    assertThat(consumer.metrics().retries()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotCommitTheRecordWhenTheExceptionHandlerCloses(boolean onWorker) {
    // given
    Consumer consumer = member(onWorker, "1h").handler(failing(1));
    Promise<Void> closed = Promise.promise();
    consumer.exceptionHandler(failure -> consumer.close().onComplete(closed));

    // when
    consumer.subscribe(TOPIC);
    closed.future().await();

    // then
    assertThat(committed).containsEntry(0, 1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldPassADamagedBatchInAChunkWithAGap(boolean onWorker) {
    // given
    ByteBuffer batches = ConsumerTest.batchesWithDamage();
    long bytes = batches.remaining();
    ofFirst = new Records(1, "t", TOPIC_ID, 0, 0L, 3L, 0, 3L, bytes, false, batches);
    Consumer consumer =
        member(onWorker, "1")
            .gapHandler(gap -> handled.add(gap.fromOffset() + " to " + gap.toOffset()))
            .chunkHandler(chunk -> chunk.forEach(record -> handled.add(record.valueText())));

    // when
    consumer.subscribe(TOPIC);
    Await.until("the last records", () -> handled.containsAll(List.of("c", "x")));
    consumer.close().await();

    // then
    assertThat(handled)
        .filteredOn(each -> !each.equals("x"))
        .containsExactly("a", "a", "1 to 2", "c");
    assertThat(committed).containsEntry(0, 3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldSkipAFailedRecordAtOnceWithASeek(boolean onWorker) {
    // given
    Consumer consumer = member(onWorker, "1h").handler(failing(1));
    consumer.exceptionHandler(failure -> consumer.seek(StartPosition.offsets(Map.of(FIRST, 2L))));

    // when
    consumer.subscribe(TOPIC);
    Await.until("the last records", () -> handled.containsAll(List.of("c", "x")));
    consumer.close().await();

    // then
    assertThat(handled).containsExactlyInAnyOrder("a", "c", "x");
    assertThat(committed).containsEntry(0, 3L);
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, 0, true",
    "poll, 3, false",
    "commit, 3, false",
    "commit-offset, 2, true",
    "seek, 1, false",
    "seek-elsewhere, 0, true",
    "positions-of-a-transaction, 0, true"
  })
  void shouldCommitAtItsCloseOnlyThePollsThatWereConfirmed(
      String action, long expected, boolean warns) throws InterruptedException {
    try (LogLines log = new LogLines(BlockingConsumer.class.getName())) {
      // given
      BlockingConsumer consumer = BlockingConsumer.of(member(false, "1"));
      consumer.subscribe(TOPIC);
      consumer.pause(List.of(SECOND));
      assertThat(consumer.poll(Await.LIMIT).stream().map(ConsumerRecord::valueText).toList())
          .containsExactly("a", "b", "c");
      switch (action) {
        case "poll" -> consumer.poll(Duration.ZERO);
        case "commit" -> consumer.commit();
        case "commit-offset" -> consumer.commit(Map.of(FIRST, CommittedOffset.at(2)));
        case "seek" -> consumer.seek(StartPosition.offsets(Map.of(FIRST, 1L)));
        case "seek-elsewhere" -> consumer.seek(StartPosition.offsets(Map.of(SECOND, 0L)));
        case "positions-of-a-transaction" ->
            assertThatThrownBy(consumer::groupPositions).hasMessageContaining("enable.auto.commit");
        default -> {}
      }

      // when
      consumer.close();

      // then
      assertThat(committed).isEqualTo(Map.of(0, expected, 1, 0L));
      assertThat(log.all().toString().contains("Call commit() before close()")).isEqualTo(warns);
    }
  }

  @Test
  void shouldReturnNoPrefetchedRecordAfterItsClose() throws InterruptedException {
    // given
    BlockingConsumer consumer = BlockingConsumer.of(member(false, "1"));
    consumer.subscribe(TOPIC);
    assertThat(consumer.poll(Await.LIMIT, 1)).hasSize(1);

    // when
    consumer.close();

    // then
    assertThatThrownBy(() -> consumer.poll(Await.LIMIT)).hasMessageContaining("has ended");
  }

  private static void assertRefusedOn(EventLoop loop, Callable<?> wait) {
    FutureTask<?> waiting = new FutureTask<>(wait);
    loop.execute(waiting);
    assertThat(waiting)
        .failsWithin(Await.LIMIT)
        .withThrowableThat()
        .withMessageContaining("would deadlock");
  }

  @Test
  void shouldRefuseToWaitForAStageOfACommitOnTheLoop() throws InterruptedException {
    // given
    Consumer reactive = member(false, "1");
    try (BlockingConsumer consumer = BlockingConsumer.of(reactive)) {
      consumer.subscribe(TOPIC);

      // when
      var stage = consumer.commitAsync().thenCompose(done -> new CompletableFuture<>());

      // then
      assertRefusedOn(reactive.loop(), stage::join);
    }
  }

  @Test
  void shouldRefuseToWaitForAnAdminOnItsLoop() throws InterruptedException {
    // given
    var settings = Map.of("bootstrap.servers", "127.0.0.1:" + FreePorts.next());
    try (BlockingAdmin admin = BlockingAdmin.open(settings)) {
      EventLoop loop = admin.call(inner -> Future.succeededFuture(inner.loop()));

      // when // then
      assertRefusedOn(loop, () -> admin.describeGroup("g"));
    }
  }
}
