package io.millrace.verticle.coordinator;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.coordinator.Coordinator;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.Permits;
import io.millrace.verticle.Outbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The runtime of replicated state machines that each own one partition of an internal topic.
 *
 * <p>A {@link Coordinator} decides on requests by the state that it has in memory. The state is
 * durable because each decision is a list of records in the coordinator's partition: whoever leads
 * the partition next replays them and continues. This node runs a coordinator for each partition
 * that it leads:
 *
 * <ol>
 *   <li><b>Load.</b> When the node becomes leader, a new coordinator replays the partition from its
 *       start to its end. Requests are refused meanwhile.
 *   <li><b>Decide.</b> Each event (a request, an image, a timeout) is one call, and its records are
 *       replayed before the next, so that each decision is based on all earlier ones.
 *   <li><b>Commit.</b> The records are appended on condition that the partition still has the
 *       leader epoch and the end that the coordinator knows. Those of one pass of the event loop
 *       share a batch.
 *   <li><b>Release.</b> Replies and effects leave once their records, and all earlier ones, are on
 *       all in-sync replicas. Nobody outside sees a decision that could still be lost.
 * </ol>
 *
 * <p>If an append fails, the state in memory is ahead of the log. The runtime then discards the
 * coordinator, fails what waits for it, and loads a new one.
 *
 * <p>Threading: the verticle's context; all events go through {@link #run}.
 *
 * @param <C> the coordinators
 * @param <R> the records of their log
 * @param <T> their replies
 */
public final class CoordinatorRuntime<C extends Coordinator<R, T>, R, T> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorRuntime.class);

  private final CoordinatorType<C, R, T> type;
  private final NodeId self;
  private final Supplier<ClusterImage> latest;
  private final TimeSource time;
  private final Outbox outbox;
  private final Executor nextPass;
  private final Function<PartitionId, CoordinatorLog<R>> logs;
  private final PendingCoordinatorRequests<T> pending;
  private final RuntimeParts<C, R, T> parts;
  private final Map<Integer, CoordinatorShard<C, R, T>> shards = new HashMap<>();
  private final Set<CoordinatorShard<C, R, T>> touched = new LinkedHashSet<>();
  private Optional<TopicImage> topic = Optional.empty();
  private ClusterImage image = ClusterImage.empty();
  private boolean passEndDue;
  private boolean stopped;

  /**
   * Creates the runtime without coordinators.
   *
   * @param latest the newest image on this node
   * @param nextPass runs a task on the verticle's context after other waiting events
   * @param logs returns the log of a coordinator
   */
  CoordinatorRuntime(
      CoordinatorType<C, R, T> type,
      NodeId self,
      Supplier<ClusterImage> latest,
      Outbox outbox,
      Executor nextPass,
      Function<PartitionId, CoordinatorLog<R>> logs,
      TimeSource time) {
    this.type = type;
    this.self = self;
    this.latest = latest;
    this.time = time;
    this.outbox = outbox;
    this.nextPass = nextPass;
    this.logs = logs;
    this.pending = new PendingCoordinatorRequests<>(type.kind(), outbox);
    this.parts =
        new RuntimeParts<>(
            type,
            () -> image,
            pending,
            new Permits(type.limits().loadThreads()),
            this::runLater,
            touched::add,
            time);
  }

  /** Runs an event, and appends its records and sends its replies at the end of the pass. */
  void run(Runnable event) {
    try {
      event.run();
    } catch (RuntimeException e) {
      // A failed event must not stop the others.
      LOG.error("unexpected error in an event of the {} coordinators", type.kind().label(), e);
    }
    if (!passEndDue) {
      passEndDue = true;
      nextPass.execute(this::endPass);
    }
  }

  /** Like {@link #run}, but after other waiting events. */
  void runLater(Runnable event) {
    nextPass.execute(() -> run(event));
  }

  private void endPass() {
    passEndDue = false;
    List<CoordinatorShard<C, R, T>> due = List.copyOf(touched);
    touched.clear();
    due.forEach(CoordinatorShard::flush);
    outbox.flush();
  }

  /**
   * Calls a coordinator for a request. The caller gets the reply, or {@link
   * CoordinatorReply.Failed} if no coordinator handled the request or its outcome is unknown.
   *
   * @param deadlineNanos monotonic; after it the request is refused, not executed
   */
  public void call(
      Caller caller, int partition, long deadlineNanos, CoordinatorMethod<C, R, T> call) {
    applyLatestImage();
    long id = pending.open(caller, partition);
    CoordinatorShard<C, R, T> shard = shards.get(partition);
    if (stopped) {
      pending.fail(id, ErrorCode.SHUTTING_DOWN, "the server is shutting down");
    } else if (topic.isEmpty()) {
      pending.fail(
          id,
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          "topic " + type.topic() + " does not exist yet; find the coordinator first");
    } else if (shard == null) {
      pending.fail(
          id,
          ErrorCode.NOT_COORDINATOR,
          "this node does not lead partition %s of %s; find the coordinator again"
              .formatted(partition, type.topic()));
    } else if (deadlineNanos - time.monotonicNanos() < 0) {
      pending.fail(
          id, ErrorCode.REQUEST_TIMED_OUT, "the deadline passed before the request was handled");
    } else {
      shard.call(id, call);
    }
  }

  /** Handles a request that coordinators of every type have. */
  public void onRequest(CoordinatorRequest request) {
    Caller caller = Caller.of(request);
    if (request instanceof CoordinatorRequest.AwaitLoaded await) {
      awaitLoaded(caller, await.partition());
    } else if (request instanceof CoordinatorRequest.Forget) {
      forget(caller);
    } else {
      throw new IllegalArgumentException(
          "not a request to " + type.kind().label() + " coordinators: " + request);
    }
  }

  private void awaitLoaded(Caller caller, int partition) {
    applyLatestImage();
    long id = pending.open(caller, partition);
    CoordinatorShard<C, R, T> shard = shards.get(partition);
    if (stopped) {
      pending.fail(id, ErrorCode.SHUTTING_DOWN, "the server is shutting down");
    } else if (shard == null) {
      pending.loaded(id);
    } else {
      shard.awaitLoaded(id);
    }
  }

  private void forget(Caller caller) {
    pending
        .forget(caller)
        .ifPresent(
            forgotten -> {
              CoordinatorShard<C, R, T> shard = shards.get(forgotten.partition());
              if (shard != null) {
                shard.forget(forgotten.id());
              }
            });
  }

  /** All coordinators of this node, for reading only; empty while some are loading. */
  public Optional<List<C>> loaded() {
    applyLatestImage();
    List<C> all = new ArrayList<>();
    for (CoordinatorShard<C, R, T> shard : shards.values()) {
      Optional<C> one = shard.loaded();
      if (one.isEmpty()) {
        return Optional.empty();
      }
      all.add(one.get());
    }
    return Optional.of(all);
  }

  /** Sends a reply that depends on no record. */
  public void reply(Caller caller, CoordinatorReply reply) {
    outbox.reply(caller.replyTo(), reply);
  }

  /** The sender of a request may have seen an image that was not announced here yet. */
  private void applyLatestImage() {
    onImage(latest.get());
  }

  /** Applies an image if it is newer: starts and stops coordinators, and passes it on to them. */
  void onImage(ClusterImage newer) {
    if (stopped || newer.version() <= image.version()) {
      return;
    }
    image = newer;
    Optional<TopicImage> now = newer.topic(type.topic()).filter(type.isOurs());
    if (!now.map(TopicImage::id).equals(topic.map(TopicImage::id))) {
      closeAll(
          ErrorCode.NOT_COORDINATOR,
          "topic " + type.topic() + " was created again; find the coordinator again");
    }
    topic = now;
    now.ifPresent(this::followLeaders);
    List.copyOf(shards.values()).forEach(shard -> shard.onImage(newer));
  }

  private void followLeaders(TopicImage now) {
    for (PartitionImage partition : now.partitions()) {
      int number = partition.partition();
      if (partition.leader().filter(self::equals).isPresent()) {
        shards
            .computeIfAbsent(
                number, p -> new CoordinatorShard<>(p, logs.apply(now.partitionId(p)), parts))
            .lead(partition.leaderEpoch());
      } else {
        CoordinatorShard<C, R, T> lost = shards.remove(number);
        if (lost != null) {
          lost.close(
              ErrorCode.NOT_COORDINATOR,
              "another node leads the coordinator's partition; find the coordinator again");
        }
      }
    }
  }

  private void closeAll(ErrorCode error, String reason) {
    shards.values().forEach(shard -> shard.close(error, reason));
    shards.clear();
    touched.clear();
  }

  /** When {@link #tick} is due at the latest, monotonic; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineNanos() {
    long earliest = Long.MAX_VALUE;
    for (CoordinatorShard<C, R, T> shard : shards.values()) {
      long nanos = shard.nextDeadlineNanos();
      if (earliest == Long.MAX_VALUE || (nanos != Long.MAX_VALUE && nanos - earliest < 0)) {
        earliest = nanos;
      }
    }
    return earliest;
  }

  /** Runs due timeouts and load retries; safe to call at any time. */
  void tick() {
    long now = time.monotonicNanos();
    shards.values().forEach(shard -> shard.tick(now));
  }

  /** Fails all waiting requests and stops the coordinators. */
  void stop() {
    stopped = true;
    // Not SHUTTING_DOWN, which promises that nothing was done: records may be on their way.
    closeAll(
        ErrorCode.NOT_COORDINATOR,
        "the coordinator's node is shutting down; find the coordinator again");
    outbox.flush();
  }
}
