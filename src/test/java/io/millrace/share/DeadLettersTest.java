package io.millrace.share;

import static io.millrace.model.share.AcknowledgeType.ACCEPT;
import static io.millrace.model.share.AcknowledgeType.REJECT;
import static io.millrace.model.share.AcknowledgeType.RELEASE;
import static io.millrace.model.share.DeadLetterAction.REDELIVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueHeaders;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.model.share.ShareStatus;
import io.millrace.model.share.Worker;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The dead letters and the losses that a queue remembers, and the records that it needs. */
class DeadLettersTest {
  private static final PartitionId PARTITION = QueueCluster.partition(0);
  private static final JobLog.Job OF_KEY = new JobLog.Job("key", null, 1);

  private final List<QueueCluster.DeadLetter> copies = new ArrayList<>();
  private final QueueCluster cluster =
      new QueueCluster(
          Seeds.random(1),
          1,
          Map.of(
              "group.share.auto.offset.reset",
              "earliest",
              "group.share.delivery.count.limit",
              "2",
              "share.dead.letters.max.bytes",
              "65536"),
          new QueueCluster.Observer() {
            @Override
            public void onDeadLetter(QueueCluster.DeadLetter letter) {
              copies.add(letter);
            }
          });
  private final JobLog log = cluster.logs.get(0);

  private void produce(int count, JobLog.Job job) {
    log.append(Collections.nCopies(count, job), cluster.leaderEpoch());
  }

  private <T> T ask(BiConsumer<QueueNode, Consumer<T>> request) {
    List<T> answers = new ArrayList<>();
    QueueNode leader = cluster.node(cluster.leader());
    leader.after(2, () -> request.accept(leader, answers::add));
    assertThat(cluster.time.runUntil(() -> !answers.isEmpty(), 20_000)).isTrue();
    return answers.get(0);
  }

  private ShareResult send(List<Acknowledgement> answers, ShareRequest.Action action) {
    ShareRequest request =
        new ShareRequest(
            new Worker(QueueCluster.GROUP, "worker", 1),
            List.of(new ShareRequest.Entry(PARTITION, answers, action)),
            ShareLimits.of(2_000, 1 << 20),
            0,
            0,
            cluster.time.monotonicNanos() + TimeUnit.MINUTES.toNanos(1));
    List<ShareResult> results = ask((node, done) -> node.exchange(request, done));
    results.get(0).release();
    return results.get(0);
  }

  private List<AcquiredRecords> take() {
    return send(List.of(), ShareRequest.Action.FETCH).fetched().acquired();
  }

  /** Returns the refused answers. */
  private List<Acknowledgement> answer(List<AcquiredRecords> records, AcknowledgeType type) {
    return send(
            records.stream().map(each -> each.acknowledge(type)).toList(), ShareRequest.Action.NONE)
        .acknowledged()
        .refused();
  }

  private List<AcquiredRecords> drain(AcknowledgeType type) {
    List<AcquiredRecords> all = new ArrayList<>();
    for (List<AcquiredRecords> taken = take(); !taken.isEmpty(); taken = take()) {
      all.addAll(taken);
      answer(taken, type);
    }
    cluster.time.runMs(100);
    return all;
  }

  private ShareStatus order(DeadLetterAction action, long first, long last) {
    return ask(
        (node, done) ->
            node.inspect(
                new ShareInspection(PARTITION, first, last, 10, false, action, 1, 0), done));
  }

  private ShareStatus order(DeadLetterAction action) {
    return order(action, 0, ShareInspection.ALL);
  }

  private Map<ShareObstacle, String> obstacles() {
    return order(DeadLetterAction.NONE).obstacles();
  }

  private void restart() {
    cluster.failOver(0);
    cluster.kill(cluster.leader());
  }

  private void alterTopic(int partitions, Map<String, String> settings) {
    cluster.changeImage(
        image ->
            image.withTopic(
                TestImage.topic(
                    PARTITION.topicId(), QueueCluster.TOPIC.value(), partitions, settings)));
  }

  private Map<PartitionId, Long> needed() {
    ClusterImage image =
        cluster
            .image()
            .withTopic(
                TestImage.topic(
                    new TopicId(1, 3),
                    InternalTopics.SHARE_STATE.value(),
                    2,
                    Map.of(
                        "cleanup.policy",
                        "compact",
                        "message.timestamp.after.max.ms",
                        "" + Long.MAX_VALUE)));
    return ask(
        (node, done) ->
            NeededOffsets.find(
                cluster.peersOf(node), image, Set.of(PARTITION, QueueCluster.partition(1)), done));
  }

  @Test
  void shouldRedeliverAChosenLetterOnceWithNewAttempts() {
    // given
    produce(3, JobLog.Job.PLAIN);
    drain(RELEASE);
    restart();

    // when
    long first = order(REDELIVER, 1, 1).purged();
    restart();
    long repeated = order(REDELIVER, 1, 1).purged();

    // then
    assertThat(List.of(first, repeated)).containsExactly(1L, 0L);
    assertThat(drain(RELEASE))
        .containsExactly(new AcquiredRecords(1, 1, 3), new AcquiredRecords(1, 1, 4));
    assertThat(obstacles().get(ShareObstacle.DEAD_LETTERS)).startsWith("3 dead letters");
  }

  @Test
  void shouldRefuseALateAnswerFromBeforeARedelivery() {
    // given
    produce(1, JobLog.Job.PLAIN);
    List<AcquiredRecords> earlier = drain(REJECT);
    order(REDELIVER);
    assertThat(take()).hasSize(1);

    // when
    List<Acknowledgement> refused = answer(earlier, RELEASE);

    // then
    assertThat(refused).hasSize(1);
    assertThat(take()).isEmpty();
  }

  @Test
  void shouldRedeliverTheLettersOfAKeyInOrderAfterItsRunningJob() {
    // given
    cluster.configure(Map.of("share.order", "key"));
    produce(2, OF_KEY);
    drain(REJECT);
    produce(2, OF_KEY);
    List<AcquiredRecords> running = take();

    // when
    order(REDELIVER);

    // then
    assertThat(take()).isEmpty();
    answer(running, ACCEPT);
    assertThat(drain(ACCEPT)).extracting(AcquiredRecords::firstOffset).containsExactly(0L, 1L, 3L);
  }

  @Test
  void shouldRedeliverALetterBeforeLaterJobsOfItsKeyThatFillTheWindow() {
    // given
    cluster.configure(Map.of("share.order", "key", "share.key.window", "20"));
    JobLog.Job ofOtherKey = new JobLog.Job("other", null, 1);
    produce(1, ofOtherKey);
    produce(1, OF_KEY);
    drain(REJECT);
    produce(1, ofOtherKey);
    assertThat(take()).hasSize(1);
    produce(30, OF_KEY);
    List<AcquiredRecords> running = take();

    // when
    order(REDELIVER);
    answer(running, ACCEPT);

    // then
    assertThat(drain(ACCEPT))
        .extracting(AcquiredRecords::firstOffset)
        .startsWith(1L, 4L)
        .hasSize(30)
        .isSorted();
  }

  @Test
  void shouldGrantAClaimOnALetterThatTheLogRemovedAfterItsRedelivery() {
    // given
    produce(1, JobLog.Job.PLAIN);
    drain(REJECT);
    order(REDELIVER);

    // when
    log.deleteBefore(1);

    // then
    assertThat(drain(ACCEPT)).isEmpty();
    assertThat(claim(7)).isEqualTo(RecordState.REQUEUED);
  }

  @Test
  void shouldSettleALetterOfACompactedTopicOnlyOnceItsJobIsDone() {
    // given
    alterTopic(1, Map.of("cleanup.policy", "compact"));
    produce(1, OF_KEY);
    drain(REJECT);

    // when
    ShareStatus redelivered = order(REDELIVER);

    // then
    assertThat(redelivered.obstacles().get(ShareObstacle.GONE_DEAD_LETTERS)).contains("compacted");
    assertThat(claim(7)).isEqualTo(RecordState.AVAILABLE);
    assertThat(drain(ACCEPT)).hasSize(1);
    assertThat(claim(7)).isEqualTo(RecordState.SETTLED);
  }

  @Test
  void shouldRedeliverKeysThatMayHaveMovedOnlyByForce() {
    // given
    cluster.configure(Map.of("share.order", "key"));
    produce(1, OF_KEY);
    drain(REJECT);

    // when
    alterTopic(4, Map.of());
    restart();

    // then
    assertThat(order(REDELIVER).reason()).contains("more partitions", "--force");
    assertThat(order(DeadLetterAction.FORCE_REDELIVER).purged()).isEqualTo(1);
  }

  @Test
  void shouldRedeliverOnlyByForceWhatAnEarlierReleaseHasRequeued() {
    // given
    produce(1, OF_KEY);
    drain(REJECT);

    // when
    order(DeadLetterAction.NOTE_REQUEUE);
    restart();

    // then
    assertThat(order(REDELIVER).reason()).contains("below offset 1", "--force");
    assertThat(order(DeadLetterAction.FORCE_REDELIVER).purged()).isEqualTo(1);
  }

  @Test
  void shouldRedeliverALetterWhoseDueTimeIsInvalid() {
    // given
    cluster.configure(
        Map.of(
            "share.schedule.enable",
            "true",
            "errors.deadletterqueue.topic.name",
            QueueCluster.DEAD_LETTER_TOPIC));
    produce(1, new JobLog.Job(null, "soon", 1));
    assertThat(drain(ACCEPT)).isEmpty();

    // when
    order(REDELIVER);

    // then
    assertThat(take()).containsExactly(new AcquiredRecords(0, 0, 1));
  }

  @Test
  void shouldRunNoJobEarlyWithoutADeadLetterTopic() {
    // given
    cluster.retentionMs = 10_000;
    cluster.configure(Map.of("share.schedule.enable", "true"));
    produce(1, new JobLog.Job(null, "" + (cluster.time.wallClockMs() + 60_000), 1));
    produce(1, new JobLog.Job(null, "soon", 1));
    assertThat(drain(ACCEPT)).isEmpty();

    // when
    cluster.retentionMs = -1;
    assertThat(order(REDELIVER).purged()).isEqualTo(2);

    // then
    assertThat(drain(ACCEPT)).hasSize(1);
    cluster.time.runMs(60_000);
    assertThat(take()).containsExactly(new AcquiredRecords(0, 0, 1));
  }

  @Test
  void shouldForgetTheOldestLettersAtItsLimitAndSaySo() {
    // given
    int count = 60_000;
    produce(1, JobLog.Job.PLAIN);
    drain(REJECT);
    order(DeadLetterAction.PURGE);
    IntStream.range(0, count / 2_000).forEach(batch -> produce(2_000, JobLog.Job.PLAIN));
    drain(REJECT);

    // when
    ShareStatus status = order(REDELIVER);

    // then
    assertThat(status.purged()).isBetween(40_000L, count - 1L).isEqualTo(status.counts().waiting());
    assertThat(status.obstacles().get(ShareObstacle.GONE_DEAD_LETTERS))
        .contains(": " + (count - status.purged()) + ";");
    assertThat(order(DeadLetterAction.CLAIM, 0, 0).runs())
        .extracting(Run::state)
        .containsExactly(RecordState.UNREAD);
    assertThat(order(DeadLetterAction.CLAIM, 1, 9).runs()).isEmpty();
  }

  @Test
  void shouldGrantAClaimToOnlyOneCopyOfALetter() {
    // given
    produce(1, JobLog.Job.PLAIN);
    drain(REJECT);
    assertThat(claim(-7)).isEqualTo(RecordState.REQUEUED);

    // when
    restart();

    // then
    assertThat(claim(8)).isEqualTo(RecordState.SETTLED);
    assertThat(claim(-7)).isEqualTo(RecordState.REQUEUED);
    assertThat(order(DeadLetterAction.UNCLAIM).purged()).isZero();
    assertThat(order(REDELIVER).purged()).isZero();
  }

  private RecordState claim(long claim) {
    ShareStatus status =
        ask(
            (node, done) ->
                node.inspect(
                    new ShareInspection(
                        PARTITION, 0, 0, 0, false, DeadLetterAction.CLAIM, 1, claim),
                    done));
    return status.runs().get(0).state();
  }

  @Test
  void shouldKeepOnlyTheLettersBelowAReset() {
    // given
    produce(4, JobLog.Job.PLAIN);
    drain(REJECT);

    // when
    cluster.store.ask(
        new ShareStateRequest.Reset(QueueCluster.GROUP, Map.of(PARTITION, 2L)),
        cluster.time.wallClockMs());

    // then
    assertThat(order(DeadLetterAction.LIST).runs())
        .containsExactly(new Run(0, 1, RecordState.DEAD, 1));
    assertThat(order(DeadLetterAction.CLAIM, 1, 3).runs())
        .containsExactly(
            new Run(1, 1, RecordState.REQUEUED, 1), new Run(2, 3, RecordState.UNREAD, 0));
  }

  @Test
  void shouldMarkTheCopiesOfUncommittedRecords() {
    // given
    cluster.configure(Map.of("errors.deadletterqueue.topic.name", QueueCluster.DEAD_LETTER_TOPIC));
    log.begin(List.of(OF_KEY), false, 0);
    log.begin(List.of(OF_KEY), true, 0);
    log.endTransactions(0);
    log.begin(List.of(OF_KEY), true, 0);

    // when
    drain(REJECT);

    // then
    assertThat(copies)
        .extracting(copy -> copy.headers().getOrDefault(QueueHeaders.TRANSACTION, ""))
        .containsExactly("", "aborted", "undecided");
    assertThat(obstacles()).doesNotContainKey(ShareObstacle.REMOVED_RECORDS);
  }

  @Test
  void shouldAnnounceAndCountWhatTheLogRemoves() {
    // given
    cluster.configure(Map.of("share.schedule.enable", "true"));
    alterTopic(1, Map.of("cleanup.policy", "compact,delete"));
    produce(
        3,
        new JobLog.Job("key", "" + (cluster.time.wallClockMs() + TimeUnit.DAYS.toMillis(30)), 1));
    take();
    cluster.retentionMs = TimeUnit.DAYS.toMillis(7);
    produce(50, OF_KEY);
    produce(2, OF_KEY);
    assertThat(obstacles()).containsOnlyKeys(ShareObstacle.RETENTION, ShareObstacle.COMPACTION);

    // when
    log.deleteBefore(3);
    int compacted = log.compact(3, cluster.random).size();
    drain(ACCEPT);
    restart();

    // then
    assertThat(compacted).isPositive();
    assertThat(obstacles().get(ShareObstacle.REMOVED_RECORDS))
        .contains("removed " + (3 + compacted) + " unfinished");
  }

  @Test
  void shouldNeedDeadLettersAndUnfinishedRecordsWithoutALoadedLeader() {
    // given
    assertThat(needed()).isEmpty();
    produce(2, JobLog.Job.PLAIN);
    drain(ACCEPT);
    produce(3, JobLog.Job.PLAIN);
    drain(REJECT);
    produce(1, JobLog.Job.PLAIN);

    // when
    restart();

    // then
    assertThat(needed()).isEqualTo(Map.of(PARTITION, 2L, QueueCluster.partition(1), 0L));
    order(DeadLetterAction.PURGE);
    assertThat(needed()).containsEntry(PARTITION, 5L);
    cluster.failOver(60_000);
    assertThat(needed()).isEmpty();
  }
}
