package io.millrace.share;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.Worker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A worker in a {@link QueueWorld}. It has one request under way, and acknowledges by owner, as
 * Kafka's clients do, or by delivery count. In the latter case it disowns the fetches that fail.
 */
final class SimulatedWorker {
  private static final int TIMEOUT_MS = 3_000;

  private final QueueWorld world;
  private final QueueCluster cluster;
  private final Random random;
  private final Worker self;
  private final boolean isByOwner;
  private final List<Held> held = new ArrayList<>();
  private final Map<Integer, Long> failedFetches = new HashMap<>();
  private int target;
  private int generation;
  private long lastRequest;
  private boolean isStopped;

  /** Records with which the worker is done at a time. */
  private record Held(int partition, AcquiredRecords records, long doneMs) {}

  SimulatedWorker(QueueWorld world, QueueCluster cluster, String memberId) {
    this.world = world;
    this.cluster = cluster;
    this.random = cluster.random;
    this.self = new Worker(QueueCluster.GROUP, memberId, 0);
    this.isByOwner = random.nextBoolean();
    this.target = cluster.leader();
    cluster.time.afterMs(0, this::ask);
  }

  /** Stops without a word (NONE), or releases its records. */
  void stop(ShareRequest.Action action) {
    isStopped = true;
    List<ShareRequest.Entry> entries =
        IntStream.range(0, cluster.logs.size())
            .mapToObj(number -> new ShareRequest.Entry(QueueCluster.partition(number), action))
            .toList();
    send(entries, ShareLimits.NONE, 0);
  }

  private void ask() {
    if (isStopped) {
      return;
    } else if (generation != world.generation()) {
      generation = world.generation();
      held.clear();
    }
    List<Integer> partitions =
        new ArrayList<>(IntStream.range(0, cluster.logs.size()).boxed().toList());
    Collections.shuffle(partitions, random);
    boolean fetches = held.size() < 8 || world.isCalm();
    List<ShareRequest.Entry> entries =
        partitions.stream()
            .limit(random.nextInt(3) == 0 ? partitions.size() : 1)
            .map(
                number ->
                    new ShareRequest.Entry(
                        QueueCluster.partition(number),
                        acknowledgements(number),
                        fetches ? ShareRequest.Action.FETCH : ShareRequest.Action.NONE))
            .toList();
    ShareLimits limits =
        world.isCalm()
            ? ShareLimits.of(500, 1 << 20)
            : new ShareLimits(
                world.oneOf(0, 1, 3, 10, 100),
                world.oneOf(1, 2_000, 1 << 20),
                random.nextBoolean(),
                world.oneOf(1, 5, 1_000),
                false,
                hand());
    send(entries, limits, held.isEmpty() ? world.oneOf(0, 100, 500) : 0);
  }

  private Hand hand() {
    if (isByOwner) {
      return Hand.UNKNOWN;
    }
    return held.isEmpty() ? Hand.EMPTY : Hand.HOLDING;
  }

  private List<Acknowledgement> acknowledgements(int partition) {
    List<Acknowledgement> all = new ArrayList<>();
    Long failed = failedFetches.get(partition);
    if (failed != null && !isByOwner && random.nextBoolean()) {
      all.add(Acknowledgement.disown(failed, failed));
    }
    for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
      Held next = each.next();
      boolean isDone = next.doneMs() <= cluster.time.wallClockMs();
      if (next.partition() == partition) {
        AcknowledgeType type = isDone ? outcome() : AcknowledgeType.RENEW;
        all.add(
            new Acknowledgement(
                next.records().firstOffset(),
                next.records().lastOffset(),
                type,
                isByOwner ? Acknowledgement.BY_OWNER : next.records().deliveryCount(),
                isByOwner || random.nextBoolean() ? Acknowledgement.BACKOFF : random.nextInt(900)));
        if (isDone) {
          each.remove();
        }
      }
    }
    return all;
  }

  private AcknowledgeType outcome() {
    return switch (world.isCalm() ? -1 : random.nextInt(12)) {
      case 0, 1, 2 -> AcknowledgeType.RELEASE;
      case 3 -> AcknowledgeType.REJECT;
      case 4, 5 -> isByOwner ? AcknowledgeType.ACCEPT : AcknowledgeType.UNDELIVERED;
      default -> AcknowledgeType.ACCEPT;
    };
  }

  private void send(List<ShareRequest.Entry> entries, ShareLimits limits, int waitMs) {
    long number = ++lastRequest;
    long deadlineNanos = cluster.time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    // A request over HTTP goes through any node, whose metadata may be old.
    int node = cluster.fails() ? random.nextInt(QueueCluster.NODES) : target;
    world.send(
        node,
        generation,
        new ShareRequest(
            isByOwner || isStopped ? self : self.inFetch(number),
            entries,
            limits,
            waitMs,
            0,
            deadlineNanos),
        results -> onAnswer(number, entries, results));
    cluster.time.afterMs(TIMEOUT_MS, () -> onAnswer(number, entries, List.of()));
  }

  /**
   * @param results empty after the timeout
   */
  private void onAnswer(long number, List<ShareRequest.Entry> entries, List<ShareResult> results) {
    if (number != lastRequest) {
      return;
    }
    lastRequest++;
    for (int i = 0; i < entries.size(); i++) {
      if (results.isEmpty() || results.get(i).fetched().error() != ErrorCode.NONE) {
        failedFetches.put(entries.get(i).partition().partition(), number);
      }
    }
    boolean hasFailed = results.isEmpty();
    for (int i = 0; i < results.size(); i++) {
      ShareResult result = results.get(i);
      hasFailed |=
          result.fetched().error() != ErrorCode.NONE
              || result.acknowledged().acknowledgeError() != ErrorCode.NONE;
      for (AcquiredRecords range : result.fetched().acquired()) {
        if (result.fetched().error() == ErrorCode.NONE) {
          hold(entries.get(i).partition().partition(), range);
        }
      }
    }
    if (hasFailed) {
      target = cluster.leader();
    }
    cluster.time.afterMs(random.nextInt(world.isCalm() ? 20 : 120), this::ask);
  }

  private void hold(int partition, AcquiredRecords range) {
    long first = range.firstOffset();
    while (first <= range.lastOffset()) {
      long last = Math.min(range.lastOffset(), first + (world.isCalm() ? 999 : random.nextInt(6)));
      int workMs = world.isCalm() ? 0 : world.oneOf(0, 0, 0, 0, 0, 200, 200, 4_000);
      held.add(
          new Held(
              partition,
              new AcquiredRecords(first, last, range.deliveryCount()),
              cluster.time.wallClockMs() + workMs));
      first = last + 1;
    }
  }
}
