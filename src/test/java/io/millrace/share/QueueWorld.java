package io.millrace.share;

import static io.millrace.share.QueueModel.require;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.model.share.ShareStatus;
import io.millrace.record.RecordSlice;
import io.millrace.share.state.ShareStateRecord;
import io.millrace.testing.Seeds;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One course of {@link QueueSimulationTest}: producers, workers, an operator and faults for a
 * while, and then a calm in which the queue must drain.
 */
final class QueueWorld implements QueueCluster.Observer {
  static final int MAX_BATCH_RECORDS = 100;
  static final String NO_TIME = "soon";

  private static final int STEPS = 150;
  private static final int FLOOD_BATCHES = 80;
  private static final long DRAIN_MS = 600_000;

  private final long seed;
  private final Random random;
  private final QueueCluster cluster;
  private final SimulatedTime time;
  private final QueueModel.Rules rules = new QueueModel.Rules();
  private final List<QueueModel> models;
  private final List<SimulatedWorker> workers = new ArrayList<>();
  private final int keyCount;

  /** Whether records are lost or removed, and the operator resets the queue or switches rules. */
  private final boolean isRough;

  private int hired;
  private int generation;
  private boolean isCalm;

  /** Whether the leader stalls between its next write and the answer. */
  private boolean isStallDue;

  QueueWorld(long seed) {
    this.seed = seed;
    this.random = Seeds.random(seed);
    this.keyCount = oneOf(2, 8, 200);
    this.isRough = random.nextBoolean();
    rules.hasSmallStateLimit = random.nextInt(4) == 0;
    this.cluster =
        new QueueCluster(
            random,
            oneOf(1, 2),
            rules.hasSmallStateLimit ? Map.of("share.state.max.bytes", "1024") : Map.of(),
            this);
    this.time = cluster.time;
    this.models = cluster.logs.stream().map(log -> new QueueModel(time, rules)).toList();
  }

  void run() {
    try {
      begin();
      for (int step = 0; step < STEPS; step++) {
        act();
        time.runMs(random.nextInt(250));
      }
      drain();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e, e);
    }
  }

  int oneOf(int... values) {
    return values[random.nextInt(values.length)];
  }

  /** The number of resets and losses; workers forget their records with each. */
  int generation() {
    return generation;
  }

  boolean isCalm() {
    return isCalm;
  }

  private void begin() {
    rules.isByKey = random.nextBoolean();
    rules.schedules = random.nextBoolean();
    rules.skipsAborted = random.nextBoolean();
    rules.hasDeadLetterTopic = random.nextInt(4) > 0;
    rules.backoffMs = oneOf(0, 100);
    rules.maxBackoffMs = 700;
    applyRules();
    changeLimits();
    cluster.configure(Map.of("share.auto.offset.reset", isRough ? "latest" : "earliest"));
    cluster.setFaultPercent(oneOf(0, 1, 3, 8));
    hire();
    hire();
    if (rules.hasSmallStateLimit && rules.schedules && random.nextBoolean()) {
      flood();
    }
  }

  private void applyRules() {
    cluster.configure(
        Map.of(
            "share.order",
            rules.isByKey ? "key" : "none",
            "share.schedule.enable",
            Boolean.toString(rules.schedules),
            "share.isolation.level",
            rules.skipsAborted ? "read_committed" : "read_uncommitted",
            "share.retry.backoff.ms",
            Long.toString(rules.backoffMs),
            "share.retry.backoff.max.ms",
            Long.toString(rules.maxBackoffMs),
            "errors.deadletterqueue.topic.name",
            rules.hasDeadLetterTopic ? QueueCluster.DEAD_LETTER_TOPIC : ""));
  }

  private void changeLimits() {
    int deliveryLimit = oneOf(1, 2, 3, 5, 20);
    rules.deliveryLimit = deliveryLimit;
    rules.limitChangedMs = time.wallClockMs();
    rules.lowestDeliveryLimit = Math.min(rules.lowestDeliveryLimit, deliveryLimit);
    cluster.configure(
        Map.of(
            "share.delivery.count.limit", Integer.toString(deliveryLimit),
            "share.record.lock.duration.ms", Integer.toString(oneOf(300, 1_000, 2_500)),
            "share.partition.max.record.locks", Integer.toString(oneOf(5, 100, 2_000)),
            "share.key.window", Integer.toString(oneOf(1, 20, 100_000))));
  }

  /** Schedules more records than a small state limit has room for. */
  private void flood() {
    for (int batch = 0; batch < FLOOD_BATCHES; batch++) {
      append(
          0,
          IntStream.range(0, MAX_BATCH_RECORDS)
              .mapToObj(
                  i -> new JobLog.Job(null, Long.toString(time.wallClockMs() + 25_000 + i), 1))
              .toList());
    }
  }

  private void act() {
    int partition = random.nextInt(models.size());
    int node = random.nextInt(QueueCluster.NODES);
    switch (random.nextInt(60)) {
      case 0, 1 ->
          cluster.elect(node, oneOf(0, 300, QueueCluster.GRACE_MS), oneOf(1, 500, 2_000, 8_000));
      case 2 -> cluster.kill(node);
      case 3 -> cluster.node(node).pause(random.nextInt(3_000));
      case 4 -> cluster.failOver(oneOf(0, 100, 1_500));
      case 5 -> cluster.refuseDeadLetters(random.nextInt(4_000));
      case 6, 7, 8 -> hire();
      case 9, 10 -> dismiss();
      case 11 -> changeLimits();
      case 12 -> cluster.node(node).after(0, cluster.node(node)::forgetOldestRequest);
      case 13, 14 -> inspect(partition, random.nextInt(3) == 0);
      case 15, 16, 17 -> beginTransaction(partition);
      case 18, 19, 20, 21 -> cluster.logs.get(partition).endTransactions(cluster.leaderEpoch());
      case 22, 23, 24, 25, 26 -> {
        if (isRough) {
          upset(partition);
        }
      }
      case 27 -> isStallDue = true;
      default -> append(partition, jobs());
    }
  }

  private void upset(int partition) {
    JobLog log = cluster.logs.get(partition);
    QueueModel model = models.get(partition);
    long offset = someOffset(partition);
    switch (random.nextInt(12)) {
      case 0, 1 -> {
        log.deleteBefore(offset);
        model.onRemoved(0, offset - 1);
      }
      case 2 -> loseTail(partition, offset);
      case 3 -> {
        cluster.store.send(
            new ShareStateRequest.Reset(
                QueueCluster.GROUP,
                Map.of(QueueCluster.partition(partition), random.nextBoolean() ? offset : 0)),
            time.wallClockMs(),
            reply -> require(reply.error() == ErrorCode.NONE, "Reset", reply.reason()));
        time.afterMs(cluster.delayMs(), cluster.store::commitNext);
      }
      case 4, 5 -> switchRule();
      default -> log.compact(offset, random).forEach(gone -> model.onRemoved(gone, gone));
    }
  }

  /** An offset of the log that the queue has not finished, or its end. */
  private long someOffset(int partition) {
    JobLog log = cluster.logs.get(partition);
    long first = Math.min(log.end(), Math.max(log.start(), models.get(partition).start()));
    return first + random.nextInt((int) Math.min(400, log.end() - first) + 1);
  }

  private void loseTail(int partition, long offset) {
    generation++;
    IntStream.range(0, QueueCluster.NODES).forEach(cluster::kill);
    JobLog log = cluster.logs.get(partition);
    log.loseAfter(offset);
    models.get(partition).onLost(log.end(), cluster.leaderEpoch());
  }

  private void switchRule() {
    switch (random.nextInt(5)) {
      case 0 -> rules.schedules ^= true;
      case 1 -> rules.skipsAborted ^= true;
      case 2 -> rules.hasDeadLetterTopic ^= true;
      default -> rules.isByKey ^= true;
    }
    models.forEach(QueueModel::onRulesSwitched);
    applyRules();
  }

  private List<JobLog.Job> jobs() {
    List<JobLog.Job> jobs = new ArrayList<>();
    for (int left = oneOf(1, 1, 2, 5, 12, 40); left > 0; left--) {
      String due =
          switch (random.nextInt(40)) {
            case 0 -> NO_TIME;
            case 1, 2, 3, 4, 5 -> Long.toString(time.wallClockMs() + random.nextInt(6_000) - 1_000);
            default -> null;
          };
      jobs.add(
          new JobLog.Job(
              random.nextInt(8) == 0 ? null : "key" + random.nextInt(keyCount),
              due,
              random.nextInt(100) == 0 ? QueueCluster.MAX_DEAD_LETTER_BYTES : oneOf(1, 100)));
    }
    return jobs;
  }

  private void append(int partition, List<JobLog.Job> jobs) {
    JobLog log = cluster.logs.get(partition);
    models.get(partition).onProduced(log.end(), jobs, false);
    log.append(jobs, cluster.leaderEpoch());
    QueueNode leader = cluster.node(cluster.leader());
    leader.after(0, () -> leader.onAppended(QueueCluster.partition(partition)));
  }

  private void beginTransaction(int partition) {
    JobLog log = cluster.logs.get(partition);
    List<JobLog.Job> jobs = jobs();
    boolean aborts = random.nextBoolean();
    models.get(partition).onProduced(log.end(), jobs, aborts);
    log.begin(jobs, aborts, cluster.leaderEpoch());
  }

  private void hire() {
    if (workers.size() < 5) {
      workers.add(new SimulatedWorker(this, cluster, new UUID(1, hired++).toString()));
    }
  }

  private void dismiss() {
    if (!workers.isEmpty()) {
      List<ShareRequest.Action> ways =
          List.of(
              ShareRequest.Action.NONE, ShareRequest.Action.LEAVE, ShareRequest.Action.DISCONNECT);
      workers.remove(random.nextInt(workers.size())).stop(ways.get(random.nextInt(ways.size())));
    }
  }

  private void inspect(int partition, boolean purges) {
    long first = someOffset(partition);
    long last = Math.min(first + random.nextInt(10), cluster.logs.get(partition).end() - 1);
    if (purges) {
      models.get(partition).onPurgeAsked(first, last);
    }
    ShareInspection inspection =
        new ShareInspection(QueueCluster.partition(partition), first, last, 10, purges);
    QueueNode node = cluster.node(cluster.leader());
    node.after(cluster.delayMs(), () -> node.inspect(inspection, status -> check(status, purges)));
  }

  private static void check(ShareStatus status, boolean isPurged) {
    for (Run run : status.runs()) {
      require(
          !isPurged
              || run.firstOffset() >= status.logEndOffset()
              || SharePartition.IN_HAND.contains(run.state()),
          "Purge",
          "it leaves " + run);
    }
  }

  /** Replaces a leader that stands still, and lets it go on while it has its lease. */
  private void stall() {
    cluster.node(cluster.leader()).pause(QueueCluster.GRACE_MS - 100);
    cluster.elect((cluster.leader() + 1) % QueueCluster.NODES, QueueCluster.GRACE_MS, 2_000);
    IntStream.range(0, models.size()).forEach(partition -> inspect(partition, false));
  }

  /** Carries a worker's request and its answer, unless the worker's records are of the past. */
  void send(int index, int ofGeneration, ShareRequest request, Consumer<List<ShareResult>> reply) {
    // Endpoints repeat any request but one that returns records.
    boolean returns =
        request.entries().stream()
            .anyMatch(entry -> Acknowledgement.anyReturns(entry.acknowledgements()));
    AtomicBoolean hasArrived = new AtomicBoolean();
    cluster.carry(
        () -> {
          QueueNode node = cluster.node(index);
          node.after(
              0,
              () -> {
                if (ofGeneration == generation && !(hasArrived.getAndSet(true) && returns)) {
                  exchange(node, request, reply);
                }
              });
        });
  }

  private void exchange(QueueNode node, ShareRequest request, Consumer<List<ShareResult>> reply) {
    long askedMs = time.wallClockMs();
    int askedGeneration = generation;
    request.entries().forEach(entry -> modelOf(entry.partition()).onAsked(request.worker(), entry));
    node.exchange(
        request,
        results -> {
          if (askedGeneration == generation) {
            onAnswered(request, results, askedMs);
            cluster.carry(() -> reply.accept(results));
          }
          results.forEach(ShareResult::release);
        });
  }

  private void onAnswered(ShareRequest request, List<ShareResult> results, long askedMs) {
    // The records of one partition leave at once; with several they wait for the others.
    long earliestMs = results.size() == 1 ? time.wallClockMs() : askedMs;
    int count = 0;
    for (int i = 0; i < results.size(); i++) {
      ShareRequest.Entry entry = request.entries().get(i);
      ShareResult.Fetched fetched = results.get(i).fetched();
      QueueModel model = modelOf(entry.partition());
      model.onAcknowledged(request.worker(), entry, results.get(i).acknowledged(), askedMs);
      if (fetched.error() != ErrorCode.NONE || model.isDisowned(request.worker())) {
        continue;
      }
      Set<Long> sent = fetched.slice().map(QueueWorld::offsetsIn).orElse(Set.of());
      for (AcquiredRecords range : fetched.acquired()) {
        require(
            LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                .allMatch(sent::contains),
            "OnlyRecords",
            "the batches lack some of " + range);
        model.onDelivered(request.worker(), range, fetched.lockMs(), askedMs, earliestMs);
        checkLastAttempt(model, request.limits().hand(), range, results, askedMs);
        count += range.count();
      }
    }
    require(
        request.limits().wholeBatches() || count <= request.limits().maxRecords(),
        "WithinLimits",
        count + " records are delivered");
  }

  private void checkLastAttempt(
      QueueModel model, Hand hand, AcquiredRecords range, List<ShareResult> results, long askedMs) {
    if (hand == Hand.UNKNOWN || askedMs <= rules.limitChangedMs) {
      return;
    }
    boolean isAlone = results.stream().anyMatch(each -> each.fetched().isLastAttempt());
    int ranges = results.stream().mapToInt(each -> each.fetched().acquired().size()).sum();
    require(
        !isAlone || (hand == Hand.EMPTY && range.count() == 1 && ranges == 1),
        "LastAttemptAlone",
        range + " has neighbours");
    model.checkIsolation(range, isAlone);
  }

  private static Set<Long> offsetsIn(RecordSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      slice.readFully(bytes, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new HashSet<>(JobLog.offsetsIn(bytes.flip()));
  }

  private QueueModel modelOf(PartitionId partition) {
    return models.get(partition.partition());
  }

  @Override
  public void onCommitted(ShareStateRequest<?> request, List<ShareStateRecord> records) {
    boolean isReset = request instanceof ShareStateRequest.Reset;
    generation += isReset ? 1 : 0;
    records.forEach(record -> modelOf(record.partition()).onStored(record, isReset));
    if (isStallDue && request instanceof ShareStateRequest.Write) {
      isStallDue = false;
      stall();
    }
  }

  @Override
  public void onDeadLetter(QueueCluster.DeadLetter letter) {
    models.get(letter.partition()).onDeadLetter(letter.offset());
  }

  private void drain() {
    isCalm = true;
    cluster.setFaultPercent(0);
    cluster.configure(
        Map.of("share.partition.max.record.locks", "2000", "share.key.window", "100000"));
    hire();
    time.runMs(5_000);
    for (int partition = 0; partition < models.size(); partition++) {
      cluster.logs.get(partition).endTransactions(cluster.leaderEpoch());
      // After a read without records, the queue reads there again only when the log has grown.
      append(partition, List.of(JobLog.Job.PLAIN));
    }
    boolean isDrained =
        time.runUntil(
            () ->
                IntStream.range(0, models.size())
                    .allMatch(i -> models.get(i).start() >= cluster.logs.get(i).end()),
            DRAIN_MS);
    require(isDrained, "Drains", "it stays at " + models.stream().map(QueueModel::start).toList());
    workers.forEach(worker -> worker.stop(ShareRequest.Action.LEAVE));
    time.runMs(6_000);
    IntStream.range(0, QueueCluster.NODES).forEach(index -> cluster.node(index).finish());
  }
}
