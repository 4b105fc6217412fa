package io.millrace.bus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.ReadArrival;
import io.millrace.bus.TypedBus;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.wire.HeldSlice;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.record.ReadResult;
import io.millrace.testing.TestLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against shards that answer as each test says, on one event loop and on two. */
class BusPartitionClientIT {
  private static final long FAR_MS = 60_000;
  private static final int GRACE_MS = 500;
  private static final TopicId TOPIC = new TopicId(7, 11);

  private final List<ByteBuf> buffers = new ArrayList<>();
  private final List<Admission> admissions =
      List.of(new Admission(4, 1_000), new Admission(4, 1_000));
  private final List<ScriptedShard> shards = new ArrayList<>();
  private final ManualTime time = new ManualTime();
  private final long sessionDeadlineNanos = inMs(FAR_MS);
  private Vertx vertx;
  private TestLoop loop;
  private LoopBus loopBus;
  private PartitionClient client;

  private void start(int loops) {
    vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(loops));
    TypedBus bus = new TypedBus(vertx);
    loop = new TestLoop(vertx);
    for (int shard = 0; shard < admissions.size(); shard++) {
      shards.add(new ScriptedShard(vertx, bus, shard));
    }
    loopBus = loop.call(() -> LoopBus.open(vertx, bus, time, new BusLimits(4, 1_000, 5, GRACE_MS)));
    client = loop.call(() -> new BusPartitionClient(loopBus, admissions, () -> 1));
  }

  @AfterEach
  void stop() throws Exception {
    if (vertx != null) {
      vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
    assertThat(buffers).allSatisfy(buffer -> assertThat(buffer.refCnt()).isZero());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldGatherInOrderWhateverOrderTheShardsAnswerIn(int loops) {
    // given
    start(loops);
    List<PartitionId> partitions = List.of(on(1), on(0), on(1));
    CompletableFuture<ProduceReply> reply = produce(Acks.LEADER, FAR_MS, partitions, 10);
    ShardRequest.Append first = shards.get(0).next(ShardRequest.Append.class);
    ShardRequest.Append second = shards.get(1).next(ShardRequest.Append.class);

    // when
    shards.get(1).reply(second, appended(second, 100, 200));
    shards.get(0).reply(first, appended(first, 300));

    // then
    assertThat(TestLoop.get(reply).results())
        .extracting(BatchResult::baseOffset)
        .containsExactly(100L, 300L, 200L);
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldSayWhetherATimedOutBatchMayBeWritten(int loops) {
    // given
    start(loops);
    CompletableFuture<ProduceReply> reply = produce(Acks.ALL, 200, List.of(on(0), on(1)), 10);
    ShardRequest.Append taken = shards.get(0).next(ShardRequest.Append.class);
    ShardRequest.Append queued = shards.get(1).next(ShardRequest.Append.class);
    assertThat(taken.entries().get(0).batch().take()).isTrue();

    // when
    advanceMs(200);
    List<BatchResult> results = TestLoop.get(reply).results();

    // then
    assertThat(results)
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.REQUEST_TIMED_OUT);
    assertThat(queued.entries().get(0).batch().take()).isFalse();
    assertThat(admissions).extracting(Admission::messages).containsExactly(1, 1);

    // when
    taken.entries().get(0).batch().release();
    shards.get(0).reply(taken, appended(taken, 1));
    shards.get(1).reply(queued, new ShardReply.Appended(queued.correlationId(), List.of()));

    // then
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldNoticeEachDeadlineHoweverFarTheFirstOneIs(int loops) {
    // given
    start(loops);
    CompletableFuture<ProduceReply> far = produce(Acks.ALL, FAR_MS, List.of(on(0)), 10);

    // when
    ProduceReply near = produceUntilDeadline();
    ProduceReply next = produceUntilDeadline();

    // then
    assertThat(List.of(near.results().get(0).error(), next.results().get(0).error()))
        .containsOnly(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(far).isNotDone();

    // when
    answerAppends(0, 1);
    for (int i = 0; i < 2; i++) {
      ShardRequest.Append late = shards.get(1).next(ShardRequest.Append.class);
      shards.get(1).reply(late, new ShardReply.Appended(late.correlationId(), List.of()));
    }

    // then
    assertThat(TestLoop.get(far).results().get(0).error()).isEqualTo(ErrorCode.NONE);
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldThrottleBeyondTheMessagesAndBytesOfAShard(int loops) {
    // given
    start(loops);
    List<CompletableFuture<ProduceReply>> admitted =
        IntStream.range(0, 4).mapToObj(i -> produce(Acks.ALL, FAR_MS, List.of(on(0)), 10)).toList();

    // when
    ProduceReply fifth = TestLoop.get(produce(Acks.ALL, FAR_MS, List.of(on(0)), 10));

    // then
    assertThat(fifth.results().get(0).error()).isEqualTo(ErrorCode.THROTTLED);
    answerAppends(0, 4);
    admitted.forEach(reply -> assertThat(TestLoop.get(reply).results()).hasSize(1));

    // when
    CompletableFuture<ProduceReply> large = produce(Acks.ALL, FAR_MS, List.of(on(0)), 900);
    ProduceReply tooMuch = TestLoop.get(produce(Acks.ALL, FAR_MS, List.of(on(0)), 200));

    // then
    assertThat(tooMuch.results().get(0).error()).isEqualTo(ErrorCode.THROTTLED);
    answerAppends(0, 1);
    assertThat(TestLoop.get(large).results().get(0).error()).isEqualTo(ErrorCode.NONE);
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldAdmitWritesWithoutAcksToAFullShardAndAnswerWithItsResults(int loops) {
    // given
    start(loops);

    // when
    List<CompletableFuture<ProduceReply>> replies =
        IntStream.range(0, 6)
            .mapToObj(i -> produce(Acks.NONE, FAR_MS, List.of(on(0)), 400))
            .toList();

    // then
    assertThat(replies).noneMatch(CompletableFuture::isDone);
    assertThat(loop.<Boolean>call(() -> client.isCrowded(on(0)))).isTrue();
    assertThat(loop.<Boolean>call(() -> client.isCrowded(on(1)))).isFalse();
    answerAppends(0, 6);
    assertThat(replies)
        .map(reply -> TestLoop.get(reply).results().get(0).baseOffset())
        .containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldWaitAtTheOnlyShardAndPassOnWhatItReadsAnew(int loops) {
    // given
    start(loops);
    CompletableFuture<FetchReply> reply = fetch(1, FAR_MS, List.of(on(0)));
    ShardRequest.Read read = shards.get(0).next(ShardRequest.Read.class);
    assertThat(read.waitFor().sole()).isTrue();
    shards.get(0).reply(read, readDone(read, true, (HeldSlice) null));
    assertThat(admissionsLeft()).containsExactly(0, 0);
    assertThat(reply).isNotDone();

    // when
    HeldSlice news = new HeldSlice(5);
    shards.get(0).reply(read, readDone(read, false, news));

    // then
    FetchReply answered = TestLoop.get(reply);
    assertThat(answered.results().get(0).slice()).containsSame(news);
    assertThat(news.references()).isOne();
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldReadAllShardsAgainOnNewsFromOneIfTheOthersMayHaveTooLittleToWake(int loops) {
    // given
    start(loops);
    CompletableFuture<FetchReply> reply = fetch(4, FAR_MS, List.of(on(1), on(0)));
    ShardRequest.Read first = shards.get(0).next(ShardRequest.Read.class);
    ShardRequest.Read second = shards.get(1).next(ShardRequest.Read.class);
    assertThat(first.waitFor().sole()).isFalse();
    shards.get(0).reply(first, readDone(first, true, (HeldSlice) null));
    shards.get(1).reply(second, readDone(second, true, (HeldSlice) null));

    // when
    shards.get(0).reply(first, new ShardReply.Woken(first.correlationId()));

    // then
    ShardRequest.Forget forgotten = shards.get(1).next(ShardRequest.Forget.class);
    assertThat(forgotten.correlationId()).isEqualTo(second.correlationId());
    ShardRequest.Read again = shards.get(0).next(ShardRequest.Read.class);
    ShardRequest.Read other = shards.get(1).next(ShardRequest.Read.class);
    HeldSlice news = new HeldSlice(5);
    shards.get(0).reply(again, readDone(again, false, news));
    shards.get(1).reply(other, readDone(other, true, (HeldSlice) null));
    assertThat(TestLoop.get(reply).results().get(1).slice()).containsSame(news);
    assertThat(shards.get(1).next(ShardRequest.Forget.class).correlationId())
        .isEqualTo(other.correlationId());
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldReadOnceMoreAtTheDeadlineAndAnswerWithWhatThereIs(int loops) {
    // given
    start(loops);
    CompletableFuture<FetchReply> reply = fetch(100, 100, List.of(on(0)));
    ShardRequest.Read read = shards.get(0).next(ShardRequest.Read.class);
    HeldSlice little = new HeldSlice(5);

    // when
    shards.get(0).reply(read, readDone(read, true, little));
    advanceMs(100);

    // then
    shards.get(0).next(ShardRequest.Forget.class);
    assertThat(little.references()).isZero();
    ShardRequest.Read last = shards.get(0).next(ShardRequest.Read.class);
    assertThat(last.waitFor()).isEqualTo(ShardRequest.WaitFor.NOTHING);
    HeldSlice rest = new HeldSlice(6);
    shards.get(0).reply(last, readDone(last, false, rest));
    assertThat(TestLoop.get(reply).results().get(0).slice()).containsSame(rest);
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldAnswerAFetchWhoseShardIsSilent(int loops) {
    // given
    start(loops);

    // when
    CompletableFuture<FetchReply> reply = fetch(1, 10, List.of(on(0), on(1)));
    ShardRequest.Read silent = shards.get(0).next(ShardRequest.Read.class);
    ShardRequest.Read quick = shards.get(1).next(ShardRequest.Read.class);
    HeldSlice found = new HeldSlice(5);
    shards.get(1).reply(quick, readDone(quick, false, found));
    advanceMs(10 + GRACE_MS);

    // then
    FetchReply answered = TestLoop.get(reply);
    assertThat(answered.results())
        .extracting(ReadResult::error)
        .containsExactly(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NONE);

    // when
    HeldSlice late = new HeldSlice(5);
    shards.get(0).reply(silent, readDone(silent, false, late));

    // then
    assertNothingPending();
    assertThat(late.references()).isZero();
    assertThat(found.references()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldCallASessionWatchedOnlyIfEveryShardHasAnswered(int answering) {
    // given
    start(1);
    Optional<FetchRequest.Session> session = Optional.of(new FetchRequest.Session(1, List.of()));
    long deadlineNanos = inMs(answering == 2 ? FAR_MS : 10);
    FetchRequest request = new FetchRequest(List.of(), 0, 1_000, 1, deadlineNanos, session);
    CompletableFuture<FetchReply> reply = new CompletableFuture<>();
    loop.run(() -> client.fetch(request, reply::complete));

    // when
    for (ScriptedShard shard : shards.subList(0, answering)) {
      ShardRequest.SessionRead read = shard.next(ShardRequest.SessionRead.class);
      ShardReply.ReadDone done = new ShardReply.ReadDone(read.correlationId(), List.of(), false);
      shard.reply(read, new ShardReply.SessionReadDone(done, List.of()));
    }
    advanceMs(10 + GRACE_MS);

    // then
    assertThat(TestLoop.get(reply).isWatched()).isEqualTo(answering == 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldForgetACancelledFetchAndReleaseWhatIsUnderWay(int loops) {
    // given
    start(loops);
    CompletableFuture<FetchReply> reply = new CompletableFuture<>();
    PartitionClient.Waiting waiting =
        loop.call(() -> client.fetch(request(1, FAR_MS, List.of(on(0))), reply::complete));
    ShardRequest.Read read = shards.get(0).next(ShardRequest.Read.class);
    HeldSlice underWay = new HeldSlice(5);

    // when
    loop.run(waiting::cancel);
    shards.get(0).reply(read, readDone(read, true, underWay));

    // then
    assertThat(shards.get(0).next(ShardRequest.Forget.class).correlationId())
        .isEqualTo(read.correlationId());
    assertNothingPending();
    assertThat(underWay.references()).isZero();
    assertThat(reply).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldKeepOnlyWhatFitsInMaxBytesButAlwaysOneSlice(int loops) {
    // given
    start(loops);
    CompletableFuture<FetchReply> reply = fetch(1, FAR_MS, List.of(on(0), on(1)));
    ShardRequest.Read first = shards.get(0).next(ShardRequest.Read.class);
    ShardRequest.Read second = shards.get(1).next(ShardRequest.Read.class);
    HeldSlice larger = new HeldSlice(1_500);
    HeldSlice surplus = new HeldSlice(5);

    // when
    shards.get(0).reply(first, readDone(first, false, larger));
    shards.get(1).reply(second, readDone(second, false, surplus));

    // then
    assertThat(TestLoop.get(reply).results())
        .extracting(ReadResult::slice)
        .containsExactly(Optional.of(larger), Optional.empty());
    assertThat(surplus.references()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldAnswerEverythingWhenTheLoopCloses(int loops) {
    // given
    start(loops);
    CompletableFuture<ProduceReply> produced = produce(Acks.ALL, FAR_MS, List.of(on(0)), 10);
    CompletableFuture<FetchReply> fetched = fetch(1, FAR_MS, List.of(on(1)));
    ShardRequest.Read read = shards.get(1).next(ShardRequest.Read.class);
    shards.get(1).reply(read, readDone(read, true, (HeldSlice) null));

    // when
    loop.run(loopBus::close);

    // then
    assertThat(TestLoop.get(produced).results().get(0).error())
        .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(TestLoop.get(fetched).results().get(0).error()).isEqualTo(ErrorCode.SHUTTING_DOWN);
  }

  private void answerAppends(int shard, int count) {
    for (int i = 0; i < count; i++) {
      ShardRequest.Append append = shards.get(shard).next(ShardRequest.Append.class);
      append.entries().forEach(entry -> assertThat(entry.batch().take()).isTrue());
      append.entries().forEach(entry -> entry.batch().release());
      shards.get(shard).reply(append, appended(append, i));
    }
  }

  /** Two turns of the loop: mail that was sent before has arrived. */
  private List<Integer> admissionsLeft() {
    loop.run(() -> {});
    loop.run(() -> {});
    return admissions.stream().map(Admission::messages).toList();
  }

  @Test
  void shouldAskAQuietShardOnceForSeveralFetchesOfASession() {
    // given
    start(2);
    ShardRequest.SessionRead quiet = leaveWatchAtSecondShard();

    // when
    CompletableFuture<FetchReply> second = fetchInSession(List.of(on(0)), List.of());
    answerInSession(0, new HeldSlice(5));

    // then
    assertThat(TestLoop.get(second).isWatched()).isTrue();
    loop.run(() -> client.endSession(1));
    assertThat(shards.get(1).next(ShardRequest.Forget.class).correlationId())
        .isEqualTo(quiet.correlationId());
    shards.forEach(shard -> shard.next(ShardRequest.EndSession.class));
    assertNothingPending();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldAskAQuietShardAgainOnceItHasNews(boolean isBetweenFetches) {
    // given
    start(1);
    ShardRequest.SessionRead quiet = leaveWatchAtSecondShard();
    ShardReply news = new ShardReply.Woken(quiet.correlationId());

    // when
    if (isBetweenFetches) {
      shards.get(1).reply(quiet, news);
    }
    CompletableFuture<FetchReply> second = fetchInSession(List.of(on(0)), List.of());
    answerInSession(0, null);
    if (!isBetweenFetches) {
      shards.get(1).reply(quiet, news);
    }
    answerInSession(1, new HeldSlice(5));

    // then
    assertThat(TestLoop.get(second).news())
        .extracting(FetchRequest.Entry::partition)
        .containsExactly(on(1));
    assertThat(shards.get(0).isIdle()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldTellAQuietShardOfAPartitionThatIsListedOrForgotten(boolean isListed) {
    // given
    start(1);
    leaveWatchAtSecondShard();

    // when
    var unused =
        isListed
            ? fetchInSession(List.of(on(1)), List.of())
            : fetchInSession(List.of(), List.of(on(1)));

    // then
    shards.get(1).next(ShardRequest.Forget.class);
    assertThat(shards.get(1).next(ShardRequest.SessionRead.class).read().entries())
        .hasSize(isListed ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGetTheAnswersOfAllShardsWithOneMessage(boolean isFetch) {
    // given
    start(2);
    AtomicInteger messages = new AtomicInteger();
    List<PartitionId> both = List.of(on(0), on(1));
    CompletableFuture<?> reply =
        isFetch ? fetchInSession(both, List.of()) : produce(Acks.ALL, FAR_MS, both, 10);
    assertThat(admissionsLeft()).containsExactly(1, 1); // The requests have left by now.
    vertx
        .eventBus()
        .addOutboundInterceptor(
            sending -> {
              messages.incrementAndGet();
              sending.next();
            });

    // when
    for (int shard = 0; shard < 2; shard++) {
      if (isFetch) {
        answerInSession(shard, new HeldSlice(5));
      } else {
        answerAppends(shard, 1);
      }
    }

    // then
    TestLoop.get(reply);
    assertThat(messages).hasValue(1);
    assertNothingPending();
  }

  @Test
  void shouldNeitherThrottleNorFailAShardBecauseAnotherIsSilent() {
    // given
    start(2);
    CompletableFuture<ProduceReply> reply = produce(Acks.ALL, FAR_MS, List.of(on(0), on(1)), 10);

    // when
    answerAppends(0, 1);

    // then
    assertThat(admissionsLeft()).containsExactly(0, 1);
    loop.run(loopBus::close);
    assertThat(TestLoop.get(reply).results())
        .extracting(BatchResult::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void shouldAddAShardThatGetsRecordsToTheRoundUnderWay() {
    // given
    start(1);
    ShardRequest.SessionRead quiet = leaveWatchAtSecondShard();
    CompletableFuture<FetchReply> reply = fetchInSession(List.of(on(0)), List.of());

    // when
    shards.get(1).reply(quiet, new ShardReply.Woken(quiet.correlationId()));
    answerInSession(0, new HeldSlice(5));

    // then
    assertThat(admissionsLeft()).containsExactly(0, 1);
    answerInSession(1, new HeldSlice(6));
    assertThat(TestLoop.get(reply).results()).map(FetchCall::sizeBytes).containsExactly(5, 6);
    assertNothingPending();
  }

  @Test
  void shouldFetchAgainIfTheRecordsHadNoRoom() {
    // given
    start(1);
    CompletableFuture<FetchReply> reply = fetch(0, 1, List.of(on(0)));

    // when
    answerWithNoRoom();

    // then
    ShardRequest.Read again = shards.get(0).next(ShardRequest.Read.class);
    assertThat(loopBus.bus().workMemory().usedBytes()).isEqualTo(5);
    shards.get(0).reply(again, readDone(again, false, new HeldSlice(5)));
    assertThat(TestLoop.get(reply).results()).map(FetchCall::sizeBytes).containsExactly(5);
    assertThat(loopBus.bus().workMemory().usedBytes()).isZero();
    assertNothingPending();
  }

  @Test
  void shouldNotWaitForRoomBeyondTheDeadline() {
    // given
    start(1);
    CompletableFuture<FetchReply> reply = fetch(0, 1, List.of(on(0)));
    advanceMs(GRACE_MS - 1);

    // when
    answerWithNoRoom();

    // then
    assertThat(TestLoop.get(reply).results()).containsExactly(ReadArrival.dropped(5));
    assertNothingPending();
  }

  private void answerWithNoRoom() {
    ShardRequest.Read read = shards.get(0).next(ShardRequest.Read.class);
    shards
        .get(0)
        .reply(
            read,
            new ShardReply.ReadDone(read.correlationId(), List.of(ReadArrival.dropped(5)), false));
  }

  /** Runs a fetch of both shards that the first one wakes; returns the read at the second. */
  private ShardRequest.SessionRead leaveWatchAtSecondShard() {
    CompletableFuture<FetchReply> reply = fetchInSession(List.of(on(0), on(1)), List.of());
    ShardRequest.SessionRead busy = answerInSession(0, null);
    ShardRequest.SessionRead quiet = answerInSession(1, null);
    shards.get(0).reply(busy, new ShardReply.Woken(busy.correlationId()));
    answerInSession(0, new HeldSlice(5));
    assertThat(TestLoop.get(reply).results())
        .extracting(ReadResult::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.NONE);
    return quiet;
  }

  private CompletableFuture<FetchReply> fetchInSession(
      List<PartitionId> listed, List<PartitionId> forgotten) {
    FetchRequest request =
        new FetchRequest(
            request(1, FAR_MS, listed).entries(),
            1,
            1_000,
            1,
            sessionDeadlineNanos,
            Optional.of(new FetchRequest.Session(1, forgotten)));
    CompletableFuture<FetchReply> reply = new CompletableFuture<>();
    loop.run(() -> client.fetch(request, reply::complete));
    return reply;
  }

  /** Answers a shard's next read with these records, or with a watch for null. */
  private ShardRequest.SessionRead answerInSession(int shard, HeldSlice slice) {
    ShardRequest.SessionRead read = shards.get(shard).next(ShardRequest.SessionRead.class);
    List<FetchRequest.Entry> news =
        read.read().entries().isEmpty()
            ? List.of(new FetchRequest.Entry(on(shard), 0, -1, 1_000))
            : List.of();
    shards
        .get(shard)
        .reply(
            read,
            new ShardReply.SessionReadDone(readDone(read.read(), slice == null, slice), news));
    return read;
  }

  private void assertNothingPending() {
    assertThat(admissionsLeft()).containsExactly(0, 0);
    assertThat(admissions).extracting(Admission::bytes).containsExactly(0L, 0L);
    assertThat(loop.<Integer>call(loopBus::pendingCalls)).isZero();
    assertThat(shards).allMatch(ScriptedShard::isIdle);
  }

  private CompletableFuture<ProduceReply> produce(
      Acks acks, long timeoutMs, List<PartitionId> partitions, int sizeBytes) {
    CompletableFuture<ProduceReply> reply = new CompletableFuture<>();
    List<ProduceRequest.Entry> entries =
        partitions.stream()
            .map(partition -> new ProduceRequest.Entry(partition, batch(sizeBytes)))
            .toList();
    ProduceRequest request = new ProduceRequest(entries, acks, 1, inMs(timeoutMs));
    loop.run(() -> client.produce(request, reply::complete));
    return reply;
  }

  private CompletableFuture<FetchReply> fetch(
      int minBytes, long timeoutMs, List<PartitionId> partitions) {
    CompletableFuture<FetchReply> reply = new CompletableFuture<>();
    FetchRequest request = request(minBytes, timeoutMs, partitions);
    loop.run(() -> client.fetch(request, reply::complete));
    return reply;
  }

  private FetchRequest request(int minBytes, long timeoutMs, List<PartitionId> partitions) {
    return new FetchRequest(
        partitions.stream().map(p -> new FetchRequest.Entry(p, 0, -1, 1_000)).toList(),
        minBytes,
        1_000,
        1,
        inMs(timeoutMs));
  }

  private OwnedBuffer batch(int sizeBytes) {
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(sizeBytes).writeZero(sizeBytes);
    buffers.add(buffer);
    return new OwnedBuffer(buffer);
  }

  private static PartitionId on(int shard) {
    return IntStream.range(0, 100)
        .mapToObj(partition -> new PartitionId(TOPIC, partition))
        .filter(id -> id.shard(2) == shard)
        .findFirst()
        .orElseThrow();
  }

  private static ShardReply.Appended appended(ShardRequest.Append to, long... baseOffsets) {
    List<BatchResult> results = new ArrayList<>();
    for (long offset : baseOffsets) {
      to.entries().forEach(entry -> entry.batch().cancel());
      results.add(new BatchResult(ErrorCode.NONE, "", offset, -1, 0, 0));
    }
    return new ShardReply.Appended(to.correlationId(), results);
  }

  private static ShardReply.ReadDone readDone(
      ShardRequest.Read to, boolean watching, HeldSlice slice) {
    return new ShardReply.ReadDone(
        to.correlationId(),
        List.of(
            new ReadResult(
                ErrorCode.NONE, "", Optional.ofNullable(slice), slice == null ? 0 : 10, 0, 0)),
        watching);
  }

  private ProduceReply produceUntilDeadline() {
    CompletableFuture<ProduceReply> reply = produce(Acks.ALL, 50, List.of(on(1)), 10);
    advanceMs(50);
    return TestLoop.get(reply);
  }

  /** Moves the clock on the loop that reads it. The loop notices when its alarm next fires. */
  private void advanceMs(long ms) {
    loop.run(() -> time.advanceMs(ms));
  }

  private long inMs(long ms) {
    return time.monotonicNanos() + ms * 1_000_000;
  }
}
