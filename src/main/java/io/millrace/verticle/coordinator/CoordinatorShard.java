package io.millrace.verticle.coordinator;

import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.Effect;
import io.millrace.coordinator.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.image.ClusterImage;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The coordinator of one partition of the internal topic that this node leads, with its life cycle:
 *
 * <pre>
 *   Loading --loaded--> Active --append refused, call failed, new epoch--> Loading
 *   Loading --failed--> Delayed --delay is over--> Loading
 *   any --close--> Closed
 * </pre>
 *
 * All transitions are here; loads, calls and commits are in classes of their own.
 *
 * <p>Threading: the verticle's context.
 */
final class CoordinatorShard<C extends Coordinator<R, T>, R, T> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorShard.class);

  /** The request id of calls that nobody waits for. */
  private static final long NO_REQUEST = -1;

  private final int partition;
  private final CoordinatorLog<R> log;
  private final RuntimeParts<C, R, T> parts;
  private final String name;
  private final LoadRetries retries = new LoadRetries();
  private final Set<Long> awaitingLoad = new LinkedHashSet<>();
  private State state = new Closed();
  private @Nullable Outcomes outcomes;
  private int leaderEpoch;

  CoordinatorShard(int partition, CoordinatorLog<R> log, RuntimeParts<C, R, T> parts) {
    this.partition = partition;
    this.log = log;
    this.parts = parts;
    this.name = parts.type().kind().label();
  }

  @SuppressWarnings("ClassCanBeStatic") // records and static classes do not see C, R and T
  private abstract sealed class State {}

  private final class Active extends State {
    private final ActiveCoordinator<C, R, T> coordinator;

    Active(ActiveCoordinator<C, R, T> coordinator) {
      this.coordinator = coordinator;
    }
  }

  /** A load failed; the next one is scheduled. */
  private final class Delayed extends State {
    private final long untilNanos;

    Delayed(long untilNanos) {
      this.untilNanos = untilNanos;
    }
  }

  private final class Closed extends State {}

  /**
   * Called when this node leads the partition in this epoch; loads the coordinator if the epoch is
   * new.
   */
  void lead(int epoch) {
    if (state instanceof Closed || epoch > leaderEpoch) {
      leaderEpoch = epoch;
      retries.reset();
      unload("the leader epoch of the coordinator's partition has changed");
      toLoading();
    }
  }

  /** Called when this node no longer leads the partition. */
  void close(ErrorCode error, String reason) {
    end();
    state = new Closed();
    failAll(error, reason);
  }

  private void unload(String reason) {
    end();
    failAll(ErrorCode.NOT_COORDINATOR, reason + "; find the coordinator again");
  }

  private void failAll(ErrorCode error, String reason) {
    awaitingLoad.clear();
    parts.pending().failAll(partition, error, reason);
  }

  private void end() {
    if (state instanceof Active active) {
      active.coordinator.end();
    } else if (state instanceof Loading loading) {
      loading.load.cancel();
    }
  }

  private void toLoading() {
    Loading loading = new Loading();
    state = loading;
    loading.load.start();
  }

  private void toActive(CoordinatorLoad.Loaded<C, R> loaded, CommitQueue<R, T> commits) {
    state =
        new Active(
            new ActiveCoordinator<>(
                loaded.coordinator(), commits, parts.time(), parts.image().get()));
    parts.touched().accept(this);
    awaitingLoad.forEach(parts.pending()::loaded);
    awaitingLoad.clear();
  }

  private void toDelayed(String reason) {
    long now = parts.time().monotonicNanos();
    long delayNanos = retries.failed(now);
    if (retries.isNews(reason)) {
      LOG.warn(
          "cannot load {} coordinator, retrying with increasing delays: partition={}"
              + " leaderEpoch={} cause={}",
          name,
          partition,
          leaderEpoch,
          reason);
    }
    state = new Delayed(now + delayNanos);
  }

  /** Handles a request, or fails it if the coordinator is not loaded. */
  void call(long requestId, CoordinatorMethod<C, R, T> call) {
    if (state instanceof Active active) {
      guarded(() -> active.coordinator.call(requestId, call));
    } else {
      parts
          .pending()
          .fail(
              requestId,
              ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
              "the " + name + " coordinator is loading; retry shortly");
    }
  }

  /** Answers once the coordinator is loaded. */
  void awaitLoaded(long requestId) {
    if (state instanceof Active) {
      parts.pending().loaded(requestId);
    } else {
      awaitingLoad.add(requestId);
    }
  }

  void forget(long requestId) {
    awaitingLoad.remove(requestId);
    if (state instanceof Active active) {
      guarded(() -> active.coordinator.forget(requestId));
    }
  }

  void onImage(ClusterImage image) {
    if (state instanceof Active active) {
      guarded(() -> active.coordinator.onImage(image));
    }
  }

  /** When {@link #tick} is due at the latest, monotonic; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineNanos() {
    if (state instanceof Active active) {
      return active.coordinator.nextDeadlineNanos();
    }
    return state instanceof Delayed delayed ? delayed.untilNanos : Long.MAX_VALUE;
  }

  void tick(long nowNanos) {
    if (state instanceof Active active) {
      guarded(() -> active.coordinator.tick(nowNanos));
    } else if (state instanceof Delayed delayed && delayed.untilNanos - nowNanos <= 0) {
      toLoading();
    }
  }

  /** The coordinator, for reading only; empty while it is not loaded. */
  Optional<C> loaded() {
    return state instanceof Active active
        ? Optional.of(active.coordinator.coordinator())
        : Optional.empty();
  }

  /** Appends the records of all decisions since the last flush. */
  void flush() {
    if (state instanceof Active active) {
      guarded(() -> active.coordinator.flush());
    }
  }

  /**
   * Runs a call on the coordinator. If it throws, the coordinator is reloaded, since its state may
   * be inconsistent.
   */
  private void guarded(Runnable call) {
    try {
      call.run();
      if (state instanceof Active active && active.coordinator.isFlushDue()) {
        parts.touched().accept(this);
      }
    } catch (RuntimeException e) {
      LOG.error("{} coordinator failed, reloading it: partition={}", name, partition, e);
      unload("the coordinator failed");
      toDelayed("a call failed: " + e);
    }
  }

  /** One load, and the change of state at its end. */
  private final class Loading extends State implements CoordinatorLoad.Listener<C, R> {
    private final CoordinatorLoad<C, R> load =
        new CoordinatorLoad<>(
            log, leaderEpoch, parts.type().factory(), parts.slots(), parts.nextPass(), this);
    private final long begunNanos = parts.time().monotonicNanos();

    @Override
    public void onLoaded(CoordinatorLoad.Loaded<C, R> loaded) {
      long now = parts.time().monotonicNanos();
      long tookNanos = now - begunNanos;
      int failures = retries.loaded(now);
      if (failures > 0) {
        LOG.info(
            "{} coordinator loaded after retries: partition={} leaderEpoch={} failures={}",
            name,
            partition,
            leaderEpoch,
            failures);
      }
      parts.type().loadTimer().recordNanos(tookNanos);
      LOG.debug(
          "{} coordinator loaded: partition={} leaderEpoch={} records={} ms={}",
          name,
          partition,
          leaderEpoch,
          loaded.recordCount(),
          tookNanos / 1_000_000);
      if (loaded.startOffset() > 0) {
        LOG.error(
            "the start of a {} coordinator's log is missing, and with it all state that was not"
                + " written again later; check the topic's cleanup.policy, which must be compact:"
                + " topic={} partition={} logStartOffset={}",
            name,
            parts.type().topic(),
            partition,
            loaded.startOffset());
      }
      if (loaded.unknownCount() > 0) {
        LOG.warn(
            "skipped {} records written by a newer release: partition={} records={}",
            name,
            partition,
            loaded.unknownCount());
      }
      Outcomes receiver = new Outcomes();
      outcomes = receiver;
      CommitQueue<R, T> commits =
          new CommitQueue<>(
              log, parts.type().codec(), loaded.end(), parts.type().limits(), receiver);
      guarded(() -> toActive(loaded, commits));
    }

    @Override
    public void onFailed(String reason) {
      toDelayed(reason);
    }
  }

  /** The receiver of what one loaded coordinator has decided. */
  private final class Outcomes implements CommitQueue.Listener<T>, EffectOrigin<C, R, T> {
    private final int decidedInEpoch = leaderEpoch;

    @Override
    public void onCommitted(Reply<T> reply) {
      parts.pending().answer(reply.requestId(), reply.response());
    }

    @Override
    public void onCommitted(Effect effect) {
      parts.type().effects().carryOut(effect, this);
    }

    @Override
    public void onRefused(ErrorCode error, String reason) {
      LOG.warn(
          "{} coordinator cannot append to its log, reloading it: partition={} leaderEpoch={}"
              + " error={} {}",
          name,
          partition,
          leaderEpoch,
          error,
          reason);
      unload("the coordinator could not write to its log");
      toDelayed("an append was refused");
    }

    @Override
    public int leaderEpoch() {
      return decidedInEpoch;
    }

    @Override
    public void report(CoordinatorMethod<C, R, T> method) {
      parts
          .nextPass()
          .execute(
              () -> {
                if (outcomes == this && state instanceof Active active) {
                  guarded(() -> active.coordinator.call(NO_REQUEST, method));
                }
              });
    }
  }
}
