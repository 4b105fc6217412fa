package io.millrace.share;

import static io.millrace.model.share.AcknowledgeType.ACCEPT;
import static io.millrace.model.share.AcknowledgeType.REJECT;
import static io.millrace.model.share.AcknowledgeType.RELEASE;
import static io.millrace.model.share.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.QueueHeaders;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.model.share.ShareStatus;
import io.millrace.model.share.Worker;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShareLeaderTest {
  private static final int LOCK_MS = 1_000;
  private static final PartitionId PARTITION = QueueCluster.partition(0);
  private static final Worker WORKER = new Worker(QueueCluster.GROUP, "worker", 1);

  private final List<QueueCluster.DeadLetter> deadLetters = new ArrayList<>();
  private final QueueCluster cluster =
      new QueueCluster(
          Seeds.random(1),
          1,
          Map.of(
              "group.share.auto.offset.reset",
              "earliest",
              "group.share.record.lock.duration.ms",
              Integer.toString(LOCK_MS)),
          new QueueCluster.Observer() {
            @Override
            public void onDeadLetter(QueueCluster.DeadLetter letter) {
              deadLetters.add(letter);
            }
          });

  private Hand hand = Hand.UNKNOWN;
  private Worker worker = WORKER;

  private void produce(int count, JobLog.Job job) {
    cluster.logs.get(0).append(Collections.nCopies(count, job), cluster.leaderEpoch());
  }

  private <T> Supplier<T> ask(Consumer<Consumer<T>> request) {
    List<T> answers = new ArrayList<>();
    leader().after(2, () -> request.accept(answers::add));
    return () -> {
      assertThat(cluster.time.runUntil(() -> !answers.isEmpty(), 20_000)).as("answered").isTrue();
      return answers.get(0);
    };
  }

  private QueueNode leader() {
    return cluster.node(cluster.leader());
  }

  private Supplier<ShareResult> send(List<Acknowledgement> acknowledgements, int maxRecords) {
    ShareRequest.Action action =
        maxRecords > 0 ? ShareRequest.Action.FETCH : ShareRequest.Action.NONE;
    ShareRequest request =
        new ShareRequest(
            worker,
            List.of(new ShareRequest.Entry(PARTITION, acknowledgements, action)),
            new ShareLimits(maxRecords, 1 << 20, false, Integer.MAX_VALUE, false, hand),
            0,
            0,
            cluster.time.monotonicNanos() + TimeUnit.MINUTES.toNanos(1));
    return ask(
        answer ->
            leader()
                .exchange(
                    request,
                    results -> {
                      results.get(0).release();
                      answer.accept(results.get(0));
                    }));
  }

  private List<AcquiredRecords> take(int maxRecords) {
    ShareResult.Fetched fetched = send(List.of(), maxRecords).get().fetched();
    assertThat(fetched.error()).isEqualTo(ErrorCode.NONE);
    return fetched.acquired();
  }

  private ShareResult.Acknowledged acknowledge(
      List<AcquiredRecords> records, AcknowledgeType type) {
    return send(records.stream().map(each -> each.acknowledge(type)).toList(), 0)
        .get()
        .acknowledged();
  }

  private ShareStatus status() {
    return this.<ShareStatus>ask(answer -> leader().inspect(ShareInspection.of(PARTITION), answer))
        .get();
  }

  private void useDeadLetterTopic() {
    cluster.configure(Map.of("errors.deadletterqueue.topic.name", QueueCluster.DEAD_LETTER_TOPIC));
  }

  @Test
  void shouldGiveUpOnlyTheRecordThatFailsItsBatches() {
    // given
    useDeadLetterTopic();
    produce(500, JobLog.Job.PLAIN);

    // when
    for (List<AcquiredRecords> taken = take(500); !taken.isEmpty(); taken = take(500)) {
      boolean hasBad =
          taken.stream().anyMatch(each -> each.firstOffset() <= 123 && 123 <= each.lastOffset());
      acknowledge(taken, hasBad ? RELEASE : ACCEPT);
    }

    // then
    assertThat(deadLetters).extracting(QueueCluster.DeadLetter::offset).containsExactly(123L);
    assertThat(status().startOffset()).isEqualTo(500);
  }

  @Test
  void shouldCopyADeadLetterOfTheLargestSizeWithoutItsValue() {
    // given
    useDeadLetterTopic();
    produce(1, new JobLog.Job("key", null, 10));
    produce(1, new JobLog.Job("key", null, QueueCluster.MAX_DEAD_LETTER_BYTES - 80));

    // when
    acknowledge(Stream.of(take(1), take(1)).flatMap(List::stream).toList(), REJECT);
    cluster.time.runMs(100);

    // then
    assertThat(deadLetters).extracting(QueueCluster.DeadLetter::valueBytes).containsExactly(10, -1);
    assertThat(deadLetters.get(1).headers()).containsEntry(QueueHeaders.OMITTED, "value");
    assertThat(status().counts()).isEqualTo(new ShareCounts(0, 0, 0, 0, 0, 2, 2, 0));
  }

  @Test
  void shouldRememberEverySecondRecordOfManyAfterAFailover() {
    // given
    int count = 100_000;
    IntStream.range(0, count / 1_000).forEach(batch -> produce(1_000, JobLog.Job.PLAIN));
    for (List<AcquiredRecords> taken = take(2_000); !taken.isEmpty(); taken = take(2_000)) {
      send(
              offsetsOf(taken)
                  .mapToObj(
                      at -> new Acknowledgement(at, at, at % 2 == 0 ? ACCEPT : RELEASE, 1, 60_000))
                  .toList(),
              0)
          .get();
    }

    // when
    cluster.failOver(0);
    cluster.kill(cluster.leader());
    cluster.time.runMs(60_000);
    List<Long> again = new ArrayList<>();
    for (List<AcquiredRecords> taken = take(2_000); !taken.isEmpty(); taken = take(2_000)) {
      offsetsOf(taken).forEach(again::add);
      acknowledge(taken, ACCEPT);
    }

    // then
    assertThat(again.stream().sorted().toList())
        .isEqualTo(LongStream.range(0, count).filter(at -> at % 2 == 1).boxed().toList());
    assertThat(cluster.store.keyCount()).as("only the head is left").isEqualTo(1);
  }

  private static LongStream offsetsOf(List<AcquiredRecords> ranges) {
    return ranges.stream()
        .flatMapToLong(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset()));
  }

  @Test
  void shouldMakeADeadLetterOfAJobThatIsDueAfterItsRetention() {
    // given
    cluster.retentionMs = 10_000;
    cluster.configure(Map.of("share.schedule.enable", "true"));
    long nowMs = cluster.time.wallClockMs();
    produce(1, new JobLog.Job(null, Long.toString(nowMs + 20_000), 1));
    produce(1, new JobLog.Job(null, Long.toString(nowMs + 9_000), 1));
    assertThat(take(10)).isEmpty();

    // when
    cluster.time.runMs(20_000);

    // then
    assertThat(offsetsOf(take(10))).containsExactly(1L);
  }

  @Test
  void shouldNotLetRecordsThatFallDueOvertakeThoseThatWereDueBefore() {
    // given
    cluster.configure(Map.of("share.schedule.enable", "true"));
    long nowMs = cluster.time.wallClockMs();
    int oneToAFetch = 600_000;
    for (long inMs : List.of(20_000L, 10_000L, 10_000L)) {
      produce(1, new JobLog.Job(null, Long.toString(nowMs + inMs), oneToAFetch));
    }
    assertThat(take(10)).isEmpty();
    cluster.time.runMs(10_000);
    acknowledge(take(10), ACCEPT);

    // when
    cluster.time.runMs(10_000);

    // then
    assertThat(offsetsOf(take(10))).containsExactly(2L);
    assertThat(offsetsOf(take(10))).containsExactly(0L);
  }

  @ParameterizedTest
  @CsvSource({"UNKNOWN, 3, false", "EMPTY, 1, true", "HOLDING, 0, true"})
  void shouldGiveALastAttemptAloneExceptByKafkasRules(Hand held, int count, boolean isTold) {
    // given
    cluster.configure(Map.of("share.delivery.count.limit", "1"));
    produce(3, JobLog.Job.PLAIN);
    hand = held;

    // when
    ShareResult.Fetched fetched = send(List.of(), 10).get().fetched();

    // then
    assertThat(offsetsOf(fetched.acquired())).hasSize(count);
    assertThat(fetched.isLastAttempt()).isEqualTo(isTold);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldGiveABusyWorkerTheLastAttemptOfAJobThatHasOnlyFailed(boolean leaderChanges) {
    // given
    cluster.configure(Map.of("share.delivery.count.limit", "2"));
    hand = Hand.HOLDING;
    produce(1, JobLog.Job.PLAIN);
    acknowledge(take(1), RELEASE);
    if (leaderChanges) {
      cluster.kill(cluster.leader());
      status();
    }

    // when
    ShareResult.Fetched fetched = send(List.of(), 10).get().fetched();

    // then
    assertThat(fetched.acquired()).containsExactly(new AcquiredRecords(0, 0, 2));
    assertThat(fetched.isLastAttempt()).as("comes alone").isFalse();
    acknowledge(fetched.acquired(), RELEASE);
    hand = Hand.EMPTY;
    assertThat(take(1)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "1, 3"})
  void shouldGiveUpAJobThatCrashesWorkersOnlyAfterItRanAlone(int failures, int lastCount) {
    // given
    cluster.configure(Map.of("share.delivery.count.limit", "2"));
    hand = Hand.HOLDING;
    produce(1, JobLog.Job.PLAIN);
    for (int i = 0; i < failures; i++) {
      acknowledge(take(1), RELEASE);
    }

    // when
    assertThat(take(1)).hasSize(1);
    cluster.time.runMs(2 * LOCK_MS);

    // then
    hand = Hand.EMPTY;
    assertThat(take(1)).containsExactly(new AcquiredRecords(0, 0, lastCount));
    cluster.time.runMs(2 * LOCK_MS);
    assertThat(take(1)).isEmpty();
  }

  /** Lets busy workers be lost with the first job, whose limit is 2. */
  private void loseWorkers(int count) {
    cluster.configure(Map.of("share.delivery.count.limit", "2"));
    hand = Hand.HOLDING;
    produce(1, JobLog.Job.PLAIN);
    for (int attempt = 1; attempt <= count; attempt++) {
      assertThat(take(1)).containsExactly(new AcquiredRecords(0, 0, attempt));
      cluster.time.runMs(2 * LOCK_MS);
    }
  }

  @Test
  void shouldGiveABusyWorkerTheJobsBehindOneThatMustRunAlone() {
    // given
    loseWorkers(2);
    produce(2, JobLog.Job.PLAIN);

    // when
    List<AcquiredRecords> others = take(10);

    // then
    assertThat(offsetsOf(others)).containsExactly(1L, 2L);
    hand = Hand.EMPTY;
    assertThat(take(10)).as("for an idle worker").containsExactly(new AcquiredRecords(0, 0, 3));
  }

  @Test
  void shouldNotLetBusyWorkersPassAJobForEver() {
    // given
    loseWorkers(2);
    assertThat(send(List.of(), 10).get().fetched().isLastAttempt()).isFalse();

    // when
    cluster.time.runMs(Postponements.MAX_WAIT_MS);

    // then
    assertThat(send(List.of(), 10).get().fetched())
        .isEqualTo(ShareResult.Fetched.LAST_ATTEMPT_IS_NEXT);
  }

  @Test
  void shouldSpareNeighboursWhenTheLimitIsLoweredDuringTheirLock() {
    // given
    hand = Hand.EMPTY;
    produce(3, JobLog.Job.PLAIN);
    take(3);

    // when
    cluster.configure(Map.of("share.delivery.count.limit", "1"));
    cluster.time.runMs(2 * LOCK_MS);

    // then
    assertThat(take(3)).containsExactly(new AcquiredRecords(0, 0, 2));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 3"})
  void shouldRepeatOnceALastAttemptWhoseLeaderDiedUnlessTheLimitIsOne(int limit, int expected) {
    // given
    cluster.configure(Map.of("share.delivery.count.limit", Integer.toString(limit)));
    produce(1, JobLog.Job.PLAIN);

    // when
    int deliveries = 0;
    for (int round = 0; round < 5; round++) {
      deliveries += take(1).size();
      cluster.kill(cluster.leader());
      status();
      cluster.time.runMs(2 * LOCK_MS + QueueCluster.GRACE_MS);
    }

    // then
    assertThat(deliveries).isEqualTo(expected);
  }

  @Test
  void shouldTakeBackOnlyOnceWhatAReplacedLeaderDidNotSend() {
    // given
    hand = Hand.EMPTY;
    produce(40, new JobLog.Job(null, null, 100));
    leader().slowThreads(500);
    Supplier<ShareResult> fetch = send(List.of(), 1);
    cluster.time.runMs(100);
    cluster.elect(1, 0, 0);
    List<AcquiredRecords> unsent = fetch.get().fetched().acquired();

    // when
    acknowledge(unsent, AcknowledgeType.UNSENT);

    // then
    assertThat(take(1)).containsExactly(new AcquiredRecords(0, 0, 1));
    assertThat(acknowledge(unsent, AcknowledgeType.UNSENT).refused()).hasSize(1);
  }

  private void become(int member, long fetch) {
    hand = Hand.HOLDING;
    worker = new Worker(QueueCluster.GROUP, new UUID(1, member).toString(), fetch);
  }

  private List<AcquiredRecords> takeAs(int member, long fetch) {
    become(member, fetch);
    return take(1);
  }

  private void disown(int member, long firstFetch, long lastFetch) {
    become(member, 0);
    ShareResult result = send(List.of(Acknowledgement.disown(firstFetch, lastFetch)), 0).get();
    assertThat(result.acknowledged().acknowledgeError()).isEqualTo(ErrorCode.NONE);
  }

  private void replaceLeader() {
    cluster.kill(cluster.leader());
    status();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void shouldFreeOnlyTheRecordsOfADisownedFetch(int leaderChanges) {
    // given
    produce(4, JobLog.Job.PLAIN);
    takeAs(1, 1);
    takeAs(1, 2);
    takeAs(1, 3);
    takeAs(2, 2);
    IntStream.range(0, leaderChanges).forEach(each -> replaceLeader());

    // when
    disown(1, 2, 2);

    // then
    assertThat(takeAs(1, 4)).containsExactly(new AcquiredRecords(1, 1, 1));
    disown(1, 2, 2);
    assertThat(takeAs(3, 1)).as("after a repetition").isEmpty();
  }

  @Test
  void shouldLetAReplacedStreamNeitherTakeNorFreeRecords() {
    // given
    produce(1, JobLog.Job.PLAIN);
    List<AcquiredRecords> lost = takeAs(1, 1);

    // when
    disown(1, 1, Acknowledgement.LAST_FETCH);

    // then
    become(1, 2);
    assertThat(send(List.of(), 1).get().fetched().error()).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(takeAs(2, 1)).isEqualTo(lost);
    become(1, 0);
    assertThat(acknowledge(lost, RELEASE).refused()).hasSize(1);
  }

  @Test
  void shouldCountTheAttemptsOfARecordThatNeverArrives() {
    // given
    produce(1, JobLog.Job.PLAIN);

    // when
    for (int member = 0; member <= DisownedFetches.MAX_RETURNS; member++) {
      assertThat(takeAs(member, 1)).containsExactly(new AcquiredRecords(0, 0, 1));
      disown(member, 1, Acknowledgement.LAST_FETCH);
    }

    // then
    cluster.time.runMs(2 * LOCK_MS);
    assertThat(takeAs(-1, 1)).containsExactly(new AcquiredRecords(0, 0, 2));
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 2_000})
  void shouldLetALockRunOutOnceHoweverOftenTheLeaderChanges(int leadsMs) {
    // given
    produce(1, JobLog.Job.PLAIN);
    take(1);
    long takenMs = cluster.time.wallClockMs();

    // when
    for (int i = 1; i < 200 && take(1).isEmpty(); i++) {
      cluster.time.runMs(50);
      if (i * 50 % leadsMs == 350) {
        replaceLeader();
      }
    }

    // then
    long onceMs = LOCK_MS + QueueCluster.GRACE_MS;
    assertThat(cluster.time.wallClockMs() - takenMs).isBetween(onceMs, onceMs + LOCK_MS);
  }

  @Test
  void shouldConfirmARepeatedAcceptOnlyOfARecordThatIsDone() {
    // given
    produce(4, JobLog.Job.PLAIN);
    take(1);
    List<Acknowledgement> accepts = new ArrayList<>();
    for (AcknowledgeType first : List.of(ACCEPT, REJECT, RELEASE)) {
      List<AcquiredRecords> taken = take(1);
      acknowledge(taken, first);
      accepts.add(taken.get(0).acknowledge(ACCEPT));
    }
    replaceLeader();

    // when
    ShareResult result = send(accepts.stream().map(Acknowledgement::repeated).toList(), 0).get();

    // then
    assertThat(result.acknowledged().refused())
        .extracting(Acknowledgement::firstOffset)
        .containsExactly(2L, 3L);
    assertThat(send(accepts, 0).get().acknowledged().refused()).as("unmarked").hasSize(3);
  }

  @Test
  void shouldKeepARenewedLockThroughAnOutage() {
    // given
    cluster.configure(Map.of("share.record.lock.duration.ms", "30000"));
    produce(1, JobLog.Job.PLAIN);
    List<AcquiredRecords> held = take(1);
    cluster.time.runMs(25_000);
    acknowledge(held, RENEW);

    // when
    cluster.kill(cluster.leader());
    cluster.time.runMs(60_000);

    // then
    status();
    cluster.time.runMs(29_000);
    assertThat(take(1)).isEmpty();
  }

  @Test
  void shouldBackOffAfterALockThatEndsUnanswered() {
    // given
    cluster.configure(Map.of("share.retry.backoff.ms", "5000"));
    produce(1, JobLog.Job.PLAIN);
    take(1);

    // when
    cluster.time.runMs(2 * LOCK_MS);

    // then
    assertThat(take(1)).isEmpty();
    cluster.time.runMs(5_000);
    assertThat(take(1)).containsExactly(new AcquiredRecords(0, 0, 2));
  }

  @Test
  void shouldKeepTheKeyOfAnAbortedRecordThatIsGiven() {
    // given
    cluster.configure(Map.of("share.order", "key"));
    JobLog.Job job = new JobLog.Job("k", null, 1);
    cluster.logs.get(0).begin(List.of(job), true, cluster.leaderEpoch());
    cluster.logs.get(0).endTransactions(cluster.leaderEpoch());
    produce(1, job);
    List<AcquiredRecords> aborted = take(10);

    // when
    cluster.configure(Map.of("share.isolation.level", "read_committed"));
    cluster.kill(cluster.leader());

    // then
    assertThat(take(10)).isEmpty();
    acknowledge(aborted, ACCEPT);
    assertThat(offsetsOf(take(10))).containsExactly(2L);
  }

  private JobLog.Job dueIn(String key, long ms) {
    return new JobLog.Job(key, Long.toString(cluster.time.wallClockMs() + ms), 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2", "100000"})
  void shouldKeepTheOrderOfTheLogAmongTheDueRecordsOfAKey(String window) {
    // given
    cluster.configure(
        Map.of("share.order", "key", "share.schedule.enable", "true", "share.key.window", window));
    produce(1, new JobLog.Job("k", null, 1));
    produce(3, dueIn("k", 500));
    produce(300, dueIn(null, 86_400_000));
    produce(1, dueIn("k", 400));
    produce(2, new JobLog.Job("k", null, 1));
    List<AcquiredRecords> taken = take(10);

    // when
    cluster.time.runMs(600);
    List<Long> order = new ArrayList<>();
    for (; !taken.isEmpty(); taken = take(1)) {
      offsetsOf(taken).forEach(order::add);
      acknowledge(taken, ACCEPT);
    }

    // then
    assertThat(order).containsExactly(0L, 1L, 2L, 3L, 304L, 305L, 306L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldHoldBackWaitingRecordsWhenSchedulesBegin(boolean isUnloaded) {
    // given
    produce(5, dueIn(null, 10_000));
    acknowledge(take(1), ACCEPT);
    if (isUnloaded) {
      cluster.kill(cluster.leader());
    }

    // when
    cluster.configure(Map.of("share.schedule.enable", "true"));

    // then
    assertThat(take(10)).isEmpty();
    cluster.time.runMs(10_000);
    assertThat(offsetsOf(take(10))).hasSize(4);
  }

  @Test
  void shouldEndLocksWhileNobodyFetches() {
    // given
    useDeadLetterTopic();
    cluster.configure(Map.of("share.delivery.count.limit", "1"));
    produce(1, JobLog.Job.PLAIN);
    take(1);

    // when
    cluster.time.runMs(60_000);

    // then
    assertThat(deadLetters).hasSize(1);
  }

  @Test
  void shouldStoreTheLatestOffsetBeforeTheFirstReply() {
    // given
    cluster.configure(Map.of("share.auto.offset.reset", "latest"));
    produce(3, JobLog.Job.PLAIN);
    assertThat(take(10)).isEmpty();

    // when
    cluster.failOver(0);
    produce(2, JobLog.Job.PLAIN);
    cluster.kill(cluster.leader());

    // then
    assertThat(take(10)).containsExactly(new AcquiredRecords(3, 4, 1));
  }

  @Test
  void shouldTakeRequestsFromItsOwnAnswers() {
    // given
    produce(200, JobLog.Job.PLAIN);

    // when
    leader().after(0, () -> acceptAndTake(List.of()));
    cluster.time.runMs(5_000);

    // then
    assertThat(status().startOffset()).isEqualTo(200);
  }

  private void acceptAndTake(List<AcquiredRecords> taken) {
    ShareRequest.Entry entry =
        new ShareRequest.Entry(
            PARTITION,
            taken.stream().map(each -> each.acknowledge(ACCEPT)).toList(),
            ShareRequest.Action.FETCH);
    leader()
        .exchange(
            new ShareRequest(WORKER, List.of(entry), ShareLimits.of(3, 1), 500, 0, Long.MAX_VALUE),
            results -> {
              results.get(0).release();
              acceptAndTake(results.get(0).fetched().acquired());
            });
  }

  @Test
  void shouldNotRenewByAStateThatAnotherLeaderHasLoadedMeanwhile() {
    // given
    produce(1, JobLog.Job.PLAIN);
    List<AcquiredRecords> held = take(1);
    cluster.elect(1, 0, 60_000);
    status();
    cluster.elect(0, 0, 60_000);

    // when
    for (int i = 0; i < 10; i++) {
      cluster.time.runMs(LOCK_MS / 2);
      assertThat(acknowledge(held, RENEW).refused()).isEmpty();
    }

    // then
    assertThat(status().counts().locked()).isEqualTo(1);
  }

  @Test
  void shouldNotShortenALockByItsRenewal() {
    // given
    produce(1, JobLog.Job.PLAIN);
    List<AcquiredRecords> held = take(1);
    cluster.configure(Map.of("share.record.lock.duration.ms", "100"));

    // when
    for (int i = 0; i < 4; i++) {
      assertThat(acknowledge(held, RENEW).refused()).isEmpty();
      cluster.time.runMs(LOCK_MS / 2);
    }

    // then
    assertThat(take(1)).isEmpty();
  }

  @Test
  void shouldNotSendRecordsWhoseStateWasReplacedWhileTheyWereCopied() {
    // given
    produce(40, new JobLog.Job(null, null, 100));
    leader().slowThreads(5_000);
    Supplier<ShareResult> fetch = send(List.of(), 1);
    cluster.time.runMs(100);

    // when
    cluster.store.ask(
        new ShareStateRequest.Reset(QueueCluster.GROUP, Map.of(PARTITION, 40L)),
        cluster.time.wallClockMs());
    assertThat(status().startOffset()).isEqualTo(40);

    // then
    assertThat(fetch.get().fetched().error()).isEqualTo(ErrorCode.FENCED_STATE_EPOCH);
  }

  @Test
  void shouldBeUnusedAtOnceIfTheQueueHasNoState() {
    // when
    acknowledge(List.of(new AcquiredRecords(0, 0, 1)), ACCEPT);

    // then
    assertThat(leader().leaderOf(PARTITION).isUnused()).isTrue();
  }
}
